package dev.swarm.core.loop.adopt;

import dev.swarm.core.PublicApi;
import java.util.List;

/**
 * The consequences of reverting an adoption. Contains no secret values, tokens or keys.
 *
 * @param manager whether the adopted node was Docker's manager, as opposed to a worker
 * @param directory the path to which Docker's swarm directory returns
 * @param compared false if {@code changes} is incomplete because the current state is unavailable
 * @param refusals the reasons why a revert would be rejected, each with its remedy
 * @param nextSteps what the operator must do after the revert, in order
 */
@PublicApi
public record RevertPreview(
    String nodeId,
    boolean manager,
    String directory,
    boolean compared,
    List<LostChange> changes,
    List<String> warnings,
    List<String> refusals,
    List<String> nextSteps) {
  public RevertPreview {
    changes = List.copyOf(changes);
    warnings = List.copyOf(warnings);
    refusals = List.copyOf(refusals);
    nextSteps = List.copyOf(nextSteps);
  }

  /** Whether nothing prevents the revert. */
  public boolean allowed() {
    return refusals.isEmpty();
  }
}

package dev.swarm.core.control;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.FencingTokens;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import java.util.List;

/** Issues a leader's fencing token. Like a task's, it derives from the index of a Raft entry. */
public final class LeaderToken {
  /** Only an entry with a change gets an index. Managers of every version apply this as a no-op. */
  private static final Change NO_OP = new Change.RemoveService(new ServiceId("leader-token"));

  private LeaderToken() {}

  /** Commits an entry that changes no object, and replies with a token above all earlier ones. */
  public static Decision<Long> issue() {
    return (draft, context) ->
        Verdict.accept(
            List.of(NO_OP), committed -> FencingTokens.at(committed.cluster(), context.index()));
  }
}

package dev.swarm.core.operation.deploy;

import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.progress.Progresses;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.Deployment.Outcome;
import dev.swarm.v1.Deployment.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the outcomes of a stack's earlier deploys in its newest one. */
final class DeployHistory {
  private static final int EARLIER_MAX = 32;

  /** Keeps the stored messages short, because each step of a deploy writes all outcomes again. */
  private static final int MESSAGE_BYTES_MAX = 300;

  private DeployHistory() {}

  /** Returns a deploy by its ID, or the newest if the ID is empty. An earlier one has no steps. */
  static Optional<Deployment> find(Snapshot snapshot, String stack, String id) {
    Optional<Deployment> newest = StoredDeploys.find(snapshot, stack);
    if (id.isEmpty() || newest.isEmpty() || newest.get().getId().equals(id)) {
      return newest;
    }
    return newest.get().getEarlierList().stream()
        .filter(outcome -> outcome.getId().equals(id))
        .findFirst()
        .map(outcome -> deployment(stack, outcome));
  }

  private static Deployment deployment(String stack, Outcome outcome) {
    Deployment.Builder deploy =
        Deployment.newBuilder().setStack(stack).setId(outcome.getId()).setState(outcome.getState());
    if (!outcome.getFailure().isEmpty()) {
      deploy.addFailuresBuilder().setProgress(Progresses.failed(outcome.getFailure()));
    }
    return deploy.build();
  }

  /** Returns the outcomes for a deploy that replaces the stack's stored one. */
  static List<Outcome> inherited(Snapshot snapshot, String stack) {
    return StoredDeploys.find(snapshot, stack).stream()
        .flatMap(old -> Stream.concat(Stream.of(outcome(old)), old.getEarlierList().stream()))
        .limit(EARLIER_MAX)
        .toList();
  }

  private static Outcome outcome(Deployment deploy) {
    Outcome.Builder outcome =
        Outcome.newBuilder()
            .setId(deploy.getId())
            .setState(DeployReport.isActive(deploy) ? State.SUPERSEDED : deploy.getState());
    if (deploy.getFailuresCount() > 0) {
      // The last warning says whether the stack was rolled back.
      outcome.setFailure(
          Stream.concat(
                  Stream.of(deploy.getFailures(0).getProgress().getMessage()),
                  deploy.getWarningsList().reversed().stream().limit(1))
              .map(text -> Excerpt.of(text, MESSAGE_BYTES_MAX))
              .collect(Collectors.joining("\n")));
    }
    return outcome.build();
  }
}

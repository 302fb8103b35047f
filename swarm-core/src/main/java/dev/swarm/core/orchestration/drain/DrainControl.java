package dev.swarm.core.orchestration.drain;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.volume.DataGate;
import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.orchestration.DrainPolicy;
import dev.swarm.core.orchestration.move.VolumeDrain;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DrainNodeRequest;
import docker.swarmkit.v1.NodeSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Handles requests to drain a node under each service's update policy. */
public final class DrainControl {
  private static final Duration DEADLINE_MAX = Duration.ofDays(7);

  /** Copying can take hours, and a task that is stopped meanwhile cannot start elsewhere. */
  private static final Duration DEADLINE_WITH_VOLUMES = Duration.ofHours(24);

  private DrainControl() {}

  /** The state that includes a drain, and the warnings about the data that the drain leaves. */
  public record Started(Snapshot state, List<String> warnings) {}

  /** Returns why the request is invalid, whatever the drain's effect on the tasks would be. */
  public static Optional<Rejection> check(Snapshot snapshot, DrainNodeRequest request) {
    boolean negative =
        request.getDeadline().getSeconds() < 0 || request.getDeadline().getNanos() < 0;
    if (negative || deadline(request).compareTo(DEADLINE_MAX) > 0) {
      return Optional.of(Refuse.invalid("the deadline of a drain must be from 0s to 168h"));
    }
    if (request.getStopPinned() && request.getLeaveVolumes()) {
      return Optional.of(
          Refuse.invalid(
              "--stop-pinned keeps tasks with their local volumes, and --leave-volumes moves them:"
                  + " use only one"));
    }
    if (request.getMoveVolumes() && request.getLeaveVolumes()) {
      return Optional.of(
          Refuse.invalid(
              "--move-volumes moves tasks with their local volumes, and --leave-volumes without:"
                  + " use only one"));
    }
    if (!snapshot.nodes().contains(new NodeId(request.getNodeId()))) {
      return Optional.of(Refuse.notFound("node", request.getNodeId()));
    }
    return OrchestrationPause.of(snapshot)
        .map(pause -> Refuse.precondition(pause.refusal("drain a node")))
        .or(() ->
            request.getMoveVolumes()
                ? new VolumeDrain(snapshot, new NodeId(request.getNodeId())).refusal()
                : Optional.empty());
  }

  /** Returns the request with {@code --move-volumes}, if it is silent about data that must move. */
  public static DrainNodeRequest completed(Snapshot snapshot, DrainNodeRequest request) {
    boolean moves =
        !DrainRisks.acceptsVolumes(request)
            && new VolumeDrain(snapshot, new NodeId(request.getNodeId())).isRequired();
    return moves ? request.toBuilder().setMoveVolumes(true).build() : request;
  }

  private static Duration deadline(DrainNodeRequest request) {
    if (request.hasDeadline()) {
      return Durations.toJava(request.getDeadline());
    }
    return request.getMoveVolumes() ? DEADLINE_WITH_VOLUMES : Drain.DEFAULT_DEADLINE;
  }

  /**
   * Starts the drain, or replaces the options and the deadline of one in progress. The caller must
   * have consulted {@link DrainRisks}.
   */
  public static Decision<Started> start(DrainNodeRequest request) {
    return (draft, context) -> {
      Optional<Rejection> wrong = check(draft, request);
      if (wrong.isPresent()) {
        return Verdict.reject(wrong.get());
      }
      Node node = draft.nodes().find(new NodeId(request.getNodeId())).orElseThrow();
      Instant now = context.now();
      Drain drain =
          new Drain(
              DrainPolicy.of(node)
                  .filter(old ->
                      !old.isOverdue(now)
                          && !(node.isDown() && draft.has(ClusterFeature.DATA_SAFETY)))
                  .map(Drain::startedAt)
                  .orElse(now),
              now.plus(deadline(request).truncatedTo(ChronoUnit.MILLIS)),
              /* paced= */ true,
              request.getAllowPending() || request.getStopPinned(),
              !request.getLeaveVolumes(),
              request.getMoveVolumes());
      NodeSpec spec = node.spec().toBuilder().setAvailability(NodeSpec.Availability.DRAIN).build();
      List<Change> changes = new ArrayList<>(VolumeChanges.forgetFailedMoves(draft, node.id()));
      changes.add(new Change.PutNode(node.withSpec(spec).withDrain(drain)));
      List<String> warnings = DataGate.warnings(draft, changes, node, now);
      return Verdict.accept(changes, after -> new Started(after, warnings));
    };
  }
}

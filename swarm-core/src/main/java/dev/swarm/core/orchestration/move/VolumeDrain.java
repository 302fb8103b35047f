package dev.swarm.core.orchestration.move;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeOperation.Phase;
import dev.swarm.core.orchestration.DrainPolicy;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.DrainStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Moves the volumes that a drain, an update or a deploy with {@code --move-volumes} takes off a
 * node, one group at a time. A move that fails is not repeated until the request is, unless the
 * node's engine has stopped, or its daemon has been upgraded.
 */
public record VolumeDrain(Snapshot snapshot, NodeId node) {
  /** Returns why no drain of the node can move volumes. */
  public Optional<Rejection> refusal() {
    return MoveObstacles.ofNode(snapshot, node)
        .filter(_ -> !evicted().isEmpty())
        .map(why -> Refuse.precondition("cannot move volumes: " + why));
  }

  /** Returns the volumes that have data of an existing service which the drain evicts. */
  private List<String> evicted() {
    return VolumeGroup.written(snapshot, node).stream()
        .filter(copy ->
            Stream.concat(
                    Volumes.services(snapshot, copy).stream(),
                    VolumeGroup.joining(snapshot, copy.name(), node).map(VolumeUsers.User::service))
                .anyMatch(service -> !DrainPolicy.exempts(service)))
        .map(NodeVolume::name)
        .toList();
  }

  /** Returns the volumes that the node's drain has yet to move. */
  private List<String> remaining() {
    VolumeRule rule = new VolumeRule(snapshot);
    Node drained = snapshot.nodes().find(node).orElseThrow();
    return evicted().stream().filter(name -> rule.drainMoves(drained, name)).toList();
  }

  /**
   * Whether a drain must move the node's volumes even without {@code --move-volumes}. That is so if
   * a service must not leave one of them ({@link VolumeRule#mustKeep}), the node can transfer
   * volumes, and no task uses any of the other volumes, about which the operator would have to
   * decide.
   */
  public boolean isRequired() {
    VolumeRule rule = new VolumeRule(snapshot);
    List<String> kept = evicted().stream().filter(name -> rule.mustKeep(name, node)).toList();
    return !kept.isEmpty()
        && refusal().isEmpty()
        && evicted().stream()
            .allMatch(
                name -> kept.contains(name) || Volumes.tasksUsing(snapshot, name, node).isEmpty());
  }

  private Optional<Drain> drain() {
    return snapshot.nodes().find(node).flatMap(DrainPolicy::of).filter(Drain::moveVolumes);
  }

  private List<String> requested() {
    return Volumes.on(snapshot, node).stream()
        .filter(copy -> Volumes.isAskedToMove(snapshot, copy))
        .map(NodeVolume::name)
        .toList();
  }

  boolean isActive() {
    return drain().isPresent() || !requested().isEmpty();
  }

  /** Plans the next move. */
  Plan plan(Instant now) {
    List<VolumeOperation> earlier = VolumeOperations.from(snapshot, node).toList();
    if (earlier.stream().anyMatch(one -> !one.hasEnded())) {
      return Plan.NOTHING;
    }
    if (awaitsEngine()) {
      return forgetFailures(earlier);
    }
    Plan retry =
        forgetFailures(
            earlier.stream()
                .filter(move -> MoveObstacles.isLifted(snapshot, node, move.message()))
                .toList());
    if (!retry.commands().isEmpty()) {
      return retry;
    }
    if (snapshot.has(ClusterFeature.DATA_SAFETY)
        && snapshot.down().contains(node)
        && drain().filter(found -> !found.paced()).isPresent()) {
      return Plan.NOTHING; // the volumes move if the node returns
    }
    return planNextGroup(earlier, now);
  }

  /**
   * Starts the move of the first group that has a destination, or else records why one has none.
   */
  private Plan planNextGroup(List<VolumeOperation> earlier, Instant now) {
    List<String> left = new ArrayList<>(drain().isPresent() ? remaining() : requested());
    Instant deadline = drain().map(Drain::deadline).orElse(Instant.MAX);
    earlier.stream()
        .filter(VolumeOperation::isUnsuccessful)
        .forEach(m -> left.removeAll(m.volumes()));
    Plan failure = Plan.NOTHING;
    boolean awaitsJob = false;
    // Record a failure only after all groups were tried. A group without a destination may get one
    // when another group has moved.
    while (!left.isEmpty()) {
      VolumeGroup group = new VolumeGroup(snapshot, List.of(left.getFirst()), node);
      Optional<VolumeOperation> failed =
          earlier.stream()
              .filter(move ->
                  move.isUnsuccessful() && !Collections.disjoint(move.volumes(), group.volumes()))
              .findFirst();
      if (failed.isPresent()) {
        // Fail this volume too. A new move would replace the record of the failed one, and the two
        // overlapping groups would then be tried in turn for ever.
        return add(List.of(left.getFirst()), NodeId.NONE, Phase.FAILED, failed.get().message());
      }
      left.removeAll(group.volumes());
      if (now.isBefore(deadline) && group.tasks().anyMatch(DrainPolicy::isRunningJob)) {
        awaitsJob = true; // the move would stop it
        continue;
      }
      List<NodeId> candidates = group.obstacle().isPresent() ? List.of() : group.candidates(now);
      Optional<NodeId> destination =
          candidates.stream().filter(one -> group.obstacle(one).isEmpty()).findFirst();
      if (destination.isPresent()) {
        return VolumeControl.busy(snapshot, group.volumes(), destination.get()).isPresent()
            ? Plan.NOTHING
            : add(group.volumes(), destination.get(), Phase.COPYING, "");
      }
      failure = add(group.volumes(), NodeId.NONE, Phase.FAILED, explain(group, candidates));
    }
    // Record no failure while a node may soon become Ready. After an election, for example, no node
    // takes tasks until it has registered again.
    boolean expectsNode =
        snapshot.nodes().stream()
            .anyMatch(one -> !one.isReady() && !one.isDown() && !one.hostname().isEmpty());
    if (awaitsJob) {
      return new Plan(List.of(), deadline, false);
    }
    return expectsNode ? Plan.NOTHING : failure;
  }

  /**
   * Whether moves wait for the node's stopped engine. A paced drain fails instead, because a user
   * is waiting for its result.
   */
  private boolean awaitsEngine() {
    return snapshot.nodes().find(node).filter(Node::lacksItsEngine).isPresent()
        && drain().filter(Drain::paced).isEmpty();
  }

  /**
   * Removes the records of failed moves, so that the drain tries them again. For example, a move
   * can fail because of a stopped engine before the node has reported that outage.
   */
  private static Plan forgetFailures(List<VolumeOperation> moves) {
    Plan.Builder plan = Plan.builder();
    moves.stream()
        .filter(move -> move.phase() == Phase.FAILED && !move.isExport())
        .map(move -> new Command.Make(VolumeOperations.remove(move), Cause.Plain.VOLUME_CHANGED))
        .forEach(plan::add);
    return plan.build();
  }

  private static String explain(VolumeGroup group, List<NodeId> candidates) {
    Optional<String> everywhere = group.obstacle();
    if (everywhere.isPresent()) {
      return everywhere.get();
    }
    Optional<String> example = candidates.stream().findFirst().flatMap(group::obstacle);
    return example.isPresent()
        ? "no node can take it; for example, " + example.get()
        : "the swarm has no other node";
  }

  private Plan add(List<String> volumes, NodeId destination, Phase phase, String message) {
    Command.Drawing drawing =
        (state, context) ->
            VolumeOperations.add(
                state,
                VolumeOperation.of(context.ids().next(), volumes, node, destination, phase)
                    .in(phase, message));
    return Plan.builder().add(new Command.Draw(drawing, new Cause.Drained(node))).build();
  }

  /** Adds the drain's moves to its status. The drain is complete only if all volumes have left. */
  public void report(Drain drain, DrainStatus.Builder status) {
    List<String> remaining = remaining();
    boolean complete = status.getComplete() && remaining.isEmpty();
    for (VolumeOperation move : VolumeOperations.from(snapshot, node).toList()) {
      if (move.isExport()
          || (move.hasEnded() && move.meta().updatedAt().isBefore(drain.startedAt()))) {
        continue;
      }
      complete &= move.hasEnded();
      for (String name : move.volumes()) {
        status.addVolumeMoves(VolumeReport.move(snapshot, move, name));
        if (move.isUnsuccessful() && remaining.contains(name)) {
          status.addVolumeErrors("volume %s has not moved: %s".formatted(name, move.message()));
        }
      }
    }
    status.setComplete(complete);
  }
}

package dev.swarm.core.control.service;

import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.VolumeRule.Home;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeUsers;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks whether a volume can follow a service's new constraints. Only the move checks capacity,
 * and the tasks stay on the source if it fails.
 *
 * @param trial the state with the new spec
 */
record ConstraintMove(SpecChange change, Snapshot trial, Service service, Home home) {
  /** Returns why the volume cannot move. */
  Optional<String> obstacle() {
    Optional<Service> owner = otherOwner();
    if (owner.isPresent()) {
      return Optional.of(
          "service %s uses it there; if each node should have its own data, give the volume the label %s=per-node"
              .formatted(owner.get().name(), VolumeKind.LABEL));
    }
    Optional<String> atSource =
        MoveObstacles.ofNode(trial, home.node())
            .or(() -> MoveObstacles.ofVolume(trial, home.volume(), home.node()));
    if (atSource.isPresent()) {
      return atSource;
    }
    List<Optional<String>> atDestinations =
        trial.nodes().stream()
            .filter(node -> VolumeUsers.canRunOn(service, node))
            .sorted(Comparator.comparing(Node::name).thenComparing(Node::id))
            .map(this::obstacle)
            .toList();
    if (atDestinations.isEmpty()) {
      return Optional.of("no node meets the constraints");
    }
    return atDestinations.contains(Optional.empty()) ? Optional.empty() : atDestinations.getFirst();
  }

  /** A service that only begins to mount a volume must not take it from its users. */
  private Optional<Service> otherOwner() {
    boolean hasData =
        change.old().filter(old -> new VolumeRule(change.state()).mounts(old, home)).isPresent()
            || Volumes.find(trial, home.volume(), home.node())
                .filter(copy -> copy.services().contains(service.name()))
                .isPresent();
    return hasData ? Optional.empty() : companions().findFirst();
  }

  private Optional<String> obstacle(Node destination) {
    Optional<String> unfit =
        MoveObstacles.ofDestination(trial, List.of(home.volume()), home.node(), destination.id());
    if (unfit.isPresent()) {
      return unfit;
    }
    // A deploy updates a stack's services one by one, so their constraints may be about to change.
    String stack = StackLabel.of(service.spec().getAnnotations());
    return companions()
        .filter(
            other -> stack.isEmpty() || !stack.equals(StackLabel.of(other.spec().getAnnotations())))
        .filter(other -> !VolumeUsers.admits(other, destination))
        .findFirst()
        .map(other ->
            "service %s also uses it, and cannot run on node %s"
                .formatted(other.name(), destination.name()));
  }

  /** Returns the other services that use this copy. */
  private Stream<Service> companions() {
    Node source = trial.nodes().find(home.node()).orElseThrow();
    return Volumes.users(trial, home.volume()).stream()
        .filter(user -> !user.service().id().equals(service.id()) && user.admits(source))
        .filter(user -> Volumes.isSingle(trial, home.volume()))
        .map(VolumeUsers.User::service);
  }
}

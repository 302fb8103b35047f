package dev.swarm.core.control.service;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.VolumeRule.Home;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.Departure;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.VolumeUsers.User;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.Mount;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Says when a spec separates tasks from their data, and records what the operator chose. The data
 * follows a new constraint. Below feature level 12, that constraint is consent to leaving the data.
 */
final class VolumeAdmission {
  /** Limits the warnings about a service whose replicas each have a volume. */
  private static final int WARNINGS_MAX = 20;

  private final SpecChange change;
  private final Service service;

  /** The state with the new spec. */
  private final Snapshot trial;

  /** The data of each replica that has any. */
  private final Set<List<Home>> homes = new LinkedHashSet<>();

  private final Map<String, Departure> departures = new TreeMap<>();

  /** The IDs of the copies that this request moves. */
  private final Set<String> moved = new HashSet<>();

  private final Set<String> warnings = new LinkedHashSet<>();

  private VolumeAdmission(SpecChange change) {
    this.change = change;
    service = change.trialService();
    trial = change.stateWith(service);
    homes.addAll(new VolumeRule(trial).homes(service));
  }

  static Optional<Rejection> check(SpecChange change) {
    if (!Storage.mountsLocal(change.spec().getTask())
        && AnonymousVolumeRule.find(change.state(), change.oldId()).isEmpty()) {
      return Checks.OK;
    }
    Optional<Rejection> refusal = refusal(change);
    if (refusal.isPresent()) {
      return refusal;
    }
    VolumeAdmission admission = new VolumeAdmission(change);
    if (change.origin().restores() && admission.keepConstraints()) {
      admission = new VolumeAdmission(change);
    }
    return admission.run();
  }

  private static Optional<Rejection> refusal(SpecChange change) {
    if (change.movesVolumes() && change.leavesVolumes()) {
      return Optional.of(Refuse.invalid(LeaveVolumes.CONFLICT));
    }
    List<Mount> old =
        change.old().map(service -> VolumeNames.local(service.template())).orElse(List.of());
    for (Mount mount : change.spec().getTask().getContainer().getMountsList()) {
      Map<String, String> labels = mount.getVolumeOptions().getLabelsMap();
      if (labels.containsKey(VolumeBackupLabel.KEY)
          && VolumeBackupLabel.of(labels).isEmpty()
          && !old.contains(mount)) {
        return Optional.of(
            Refuse.invalid(
                "the label %s of volume %s must be pause, stop, live or off"
                    .formatted(VolumeBackupLabel.KEY, mount.getSource())));
      }
      if (!labels.containsKey(VolumeKind.LABEL)
          || VolumeKind.PER_NODE.isChosenBy(mount)
          || old.contains(mount)) {
        continue;
      }
      if (!VolumeKind.SINGLE.isChosenBy(mount)) {
        return Optional.of(
            Refuse.invalid(
                "the label %s of volume %s must be single or per-node"
                    .formatted(VolumeKind.LABEL, mount.getSource())));
      }
      if (ServiceMode.parse(change.spec()).isGlobal() && Storage.of(mount) == Storage.LOCAL) {
        return Optional.of(
            Refuse.invalid(
                "a global service writes a copy of volume %s on each node: remove the label %s=single, or use a replicated service"
                    .formatted(mount.getSource(), VolumeKind.LABEL)));
      }
    }
    return Checks.OK;
  }

  /** Keeps the service's present constraints if the restored ones would take it from its data. */
  private boolean keepConstraints() {
    Service old = change.old().orElse(null);
    Optional<Home> kept =
        excluded()
            .filter(home -> old != null && VolumeUsers.admits(old, node(home)) && !undoesLoss(home))
            .findFirst();
    if (old == null || kept.isEmpty()) {
      return false;
    }
    change.keepConstraints("volume " + kept.get().volume());
    return true;
  }

  /**
   * Whether this rolls back the constraint that left the data, before the operator has accepted
   * that loss.
   */
  private boolean undoesLoss(Home home) {
    return change.origin().restores()
        && copy(home)
            .flatMap(copy -> Volumes.find(trial, copy.name(), copy.dataLeftOn()))
            .filter(left -> left.departs(service.name(), Departure.WITHOUT_DATA))
            .flatMap(left -> trial.nodes().find(left.node()))
            .filter(node -> VolumeUsers.admits(service, node))
            .isPresent();
  }

  private Optional<Rejection> run() {
    Optional<Rejection> refusal = Checks.each(excluded().toList(), this::separate);
    if (refusal.isPresent()) {
      return refusal;
    }
    homes.forEach(this::unite);
    VolumeNames.local(service.template()).forEach(this::warnOfSplit);
    if (change.origin() != SpecChange.Origin.ROTATION) {
      warnings.stream().limit(WARNINGS_MAX).forEach(change::warn);
    }
    homes.stream()
        .flatMap(List::stream)
        .flatMap(home -> copy(home).stream())
        .distinct()
        .forEach(this::store);
    return Checks.OK;
  }

  private Stream<Home> excluded() {
    return homes.stream()
        .flatMap(List::stream)
        .distinct()
        .filter(home -> !VolumeUsers.admits(service, node(home)));
  }

  private Optional<Rejection> separate(Home home) {
    Optional<Departure> earlier = copy(home).map(copy -> copy.departures().get(service.name()));
    if (change.movesVolumes()) {
      move(home);
    } else if (change.leavesVolumes()) {
      departures.put(id(home), Departure.WITHOUT_DATA);
    } else if (earlier.isPresent()
        && (earlier.get() == Departure.WITHOUT_DATA
            || !isChosenNow(home)
            || !trial.has(ClusterFeature.DATA_SAFETY))) {
      departures.put(id(home), earlier.get());
    } else if (trial.has(ClusterFeature.DATA_SAFETY)
        && isChosenNow(home)
        && new VolumeRule(trial).needsConsent(home)) {
      return moveOrRefuse(home);
    } else if (isChosenNow(home) || undoesLoss(home) || !new VolumeRule(trial).needsConsent(home)) {
      departures.put(id(home), Departure.WITHOUT_DATA);
    } else {
      warnings.add(
          "the tasks of service %s wait, because its constraints exclude the node with volume %s. To take the data along, update or deploy with --move-volumes."
              .formatted(service.name(), home.volume()));
    }
    return Checks.OK;
  }

  private void move(Home home) {
    departures.put(id(home), Departure.WITH_DATA);
    moved.add(id(home));
  }

  private Optional<Rejection> moveOrRefuse(Home home) {
    Optional<String> obstacle = new ConstraintMove(change, trial, service, home).obstacle();
    if (obstacle.isEmpty()) {
      move(home);
      return Checks.OK;
    }
    if (change.origin() == SpecChange.Origin.ADOPTION
        || change.mayLeaveData(node(home), VolumeRule.delay(trial, service, Storage.LOCAL))) {
      departures.put(id(home), Departure.WITHOUT_DATA);
      return Checks.OK;
    }
    return Optional.of(
        Refuse.precondition(
            "the constraints of service %s exclude node %s, and its volume %s cannot move: %s. %s"
                .formatted(
                    service.name(),
                    node(home).name(),
                    home.volume(),
                    obstacle.get(),
                    LeaveVolumes.REMEDY)));
  }

  /** Whether this request adds the mount, or a constraint that excludes the data's node. */
  private boolean isChosenNow(Home home) {
    return !change.origin().restores()
        && change
            .old()
            .filter(old ->
                new VolumeRule(change.state()).mounts(old, home)
                    && service.template().policy().constraints().stream()
                        .filter(one -> !one.matches(node(home)))
                        .allMatch(old.template().policy().constraints()::contains))
            .isEmpty();
  }

  /** Handles a replica whose volumes are on different nodes. */
  private void unite(List<Home> ofReplica) {
    List<Home> needed =
        ofReplica.stream()
            .filter(home -> !home.inherited() && VolumeUsers.admits(service, node(home)))
            .toList();
    for (Home home : needed) {
      if (home.node().equals(needed.getFirst().node())) {
        continue;
      }
      if (change.movesVolumes()
          || copy(home)
              .filter(copy -> copy.departs(service.name(), Departure.WITH_DATA))
              .isPresent()) {
        departures.put(id(home), Departure.WITH_DATA);
      } else {
        warnings.add(
            "the tasks of service %s wait, because volumes %s and %s are on different nodes. To bring them together, update or deploy with --move-volumes."
                .formatted(service.name(), needed.getFirst().volume(), home.volume()));
      }
    }
  }

  private void warnOfSplit(Mount mount) {
    String name = VolumeNames.of(mount, service.template(), new Slot.Replica(1), null);
    List<User> users = Volumes.users(trial, name);
    List<NodeVolume> data = Volumes.withData(trial, name);
    // A volume that only global services mount is per node by design.
    if (name.contains("{{")
        || trial.nodes().size() < 2
        || users.stream().allMatch(user -> user.service().mode().isGlobal())
        || users.stream().anyMatch(user -> VolumeKind.PER_NODE.isChosenBy(user.mount()))
        || (data.isEmpty() && users.stream().noneMatch(User::writes))
        || trial.nodes().stream().anyMatch(node -> Volumes.isShared(trial, name, node.id()))) {
      return;
    }
    Optional<String> why = Volumes.whyPerNode(trial, name);
    boolean dataMovesAlong = (change.movesVolumes() || !moved.isEmpty()) && !data.isEmpty();
    if (why.isEmpty() && !dataMovesAlong) {
      why = apartByConstraints(mount, users);
    }
    if (why.isPresent()) {
      warnings.add(
          "volume %s is split: each node has its own data, because %s. If that is intended, give the volume the label %s=per-node."
              .formatted(name, why.get(), VolumeKind.LABEL));
    }
  }

  /** Names another service that shares the volume's writes, but cannot run on the same node. */
  private Optional<String> apartByConstraints(Mount mount, List<User> users) {
    for (User user : users) {
      if (!user.service().id().equals(service.id())
          && (user.writes() || !mount.getReadonly())
          && user.isApartFrom(service, trial.nodes())) {
        return Optional.of(
            "constraints keep services %s and %s apart"
                .formatted(service.name(), user.service().name()));
      }
    }
    return Optional.empty();
  }

  private void store(NodeVolume copy) {
    Map<String, Departure> next = new HashMap<>(copy.departures());
    next.keySet().removeIf(name -> trial.serviceNamed(name).isEmpty());
    next.compute(service.name(), (key, departure) -> departures.get(copy.id()));
    if (!next.equals(copy.departures())) {
      change.add(new Change.Put<>(StoredKinds.VOLUMES, copy.withDepartures(next)));
    }
    if (change.movesVolumes() || moved.contains(copy.id())) {
      Volumes.operations(trial, copy.name(), copy.node())
          .filter(VolumeOperation::isUnsuccessful)
          .forEach(
              failed -> change.add(new Change.Remove(StoredKinds.VOLUME_OPERATIONS, failed.id())));
    }
  }

  private static String id(Home home) {
    return NodeVolume.id(home.volume(), home.node());
  }

  private Optional<NodeVolume> copy(Home home) {
    return Volumes.find(trial, home.volume(), home.node());
  }

  private Node node(Home home) {
    return trial.nodes().find(home.node()).orElseThrow();
  }
}

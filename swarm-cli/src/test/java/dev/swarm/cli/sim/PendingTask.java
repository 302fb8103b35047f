package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.WrittenData;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.Annotations;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Compares the reasons that the managers give for a task's wait with the simulated machines. */
record PendingTask(Simulation simulation, Snapshot now, Task task) {
  static final String FALSE_REASON = "waits for a false reason: ";

  /** What a task's status can claim about the nodes that it names. */
  enum Reason {
    RIVAL_COPIES("for a choice between"),
    VOLUMES_APART("bring them together"),
    COPY_LOST("is gone or superseded"),
    COPY_UNVERIFIED("cannot be verified"),
    MOVE_UNFINISHED("is incomplete"),
    RESTORE_UNFINISHED("is unfinished"),
    HOST_PATH("which has host path"),
    PATH_NOT_RESTORED("was not restored"),
    RIVAL_PATHS("which each have data in host path"),
    PREVIOUS_TASK("previous task"),
    VOLUME("which has volume");

    final String phrase;

    Reason(String phrase) {
      this.phrase = phrase;
    }
  }

  /** Returns a reason in the task's status that the machines contradict. */
  Optional<Reason> falseReason() {
    return Stream.of(Reason.values())
        .filter(reason -> reason != Reason.HOST_PATH || !waitsForRemovedPath())
        .filter(reason -> reason != Reason.VOLUME || !waitsForRemovedVolume())
        .filter(reason -> reason != Reason.PATH_NOT_RESTORED || !waitsForLostPath())
        .filter(reason -> reason != Reason.PREVIOUS_TASK || !waitsForAddress())
        .filter(reason -> states(reason) && namedNodes().noneMatch(node -> isTrue(reason, node)))
        .findFirst();
  }

  /** Whether the task names another service's task that has its fixed address. */
  boolean waitsForAddress() {
    return now.tasks().stream()
        .filter(other -> other.occupiesNode() && !other.serviceId().equals(task.serviceId()))
        .filter(other -> task.status().err().contains(other.id().value()))
        .flatMap(other -> other.networks().stream())
        .flatMap(attachment -> attachment.addresses().stream())
        .anyMatch(held ->
            FixedAddress.allOf(task.template().spec()).stream()
                .anyMatch(fixed -> held.startsWith(fixed.address() + "/")));
  }

  /** Whether the status gives this reason and names the node, and the machines confirm it. */
  boolean waitsFor(Reason reason, Node node) {
    return states(reason) && names(node) && isTrue(reason, node);
  }

  /** Returns the nodes that the task rightly names as those that it waits for. */
  Stream<Node> holders() {
    // Each of two named nodes would otherwise excuse the task from taking the other.
    boolean several = states(Reason.RIVAL_COPIES) || states(Reason.VOLUMES_APART);
    return namedNodes()
        .sorted(Comparator.comparingInt(node -> task.status().err().indexOf(node.name())))
        .limit(several ? Long.MAX_VALUE : 1)
        .filter(node -> isTrue(Reason.VOLUME, node) || isUnusable(node));
  }

  /** Whether a host path rightly keeps the task off the node. */
  boolean needsPathElsewhere(Node node) {
    return waitsForRemovedPath()
        || waitsForLostPath()
        || namedNodes()
            .anyMatch(holder ->
                waitsFor(Reason.RIVAL_PATHS, holder)
                    || (states(Reason.HOST_PATH) && !holder.equals(node) && staysWithPath(holder)))
        || (task.status().err().contains("which has not reported")
            && namedNodes().anyMatch(Node::isDown));
  }

  private boolean waitsForRemovedPath() {
    return states(Reason.HOST_PATH)
        && task.status().err().contains("but was removed")
        && simulation
            .invariants()
            .hostPaths()
            .assignedNodes(task)
            .anyMatch(node -> !now.nodes().contains(node));
  }

  /** Whether the task names a removed node that had one of its volumes. */
  boolean waitsForRemovedVolume() {
    return now.featureLevel() >= Mounts.SAFE_LEVEL
        && now.table(StoredKinds.VOLUMES).stream()
            .filter(copy -> !now.nodes().contains(copy.node()))
            .filter(copy -> Mounts.localVolumes(task, copy.node()).anyMatch(copy.name()::equals))
            .anyMatch(copy ->
                task.status()
                    .err()
                    .contains(
                        "%s, which has volume %s but was removed"
                            .formatted(copy.node().value(), copy.name())));
  }

  /** Whether the task writes a shared mount that the node cannot report. */
  boolean lacksSharedMount(Node node) {
    return now.featureLevel() >= Mounts.SAFE_LEVEL
        && engine(node).filter(SimEngine::isNative).isEmpty()
        && Mounts.written(task.template().spec()).anyMatch(WrittenData::isOnSharedMount)
        && simulation.invariants().hostPaths().assignedNodes(task).findAny().isPresent();
  }

  /** No simulated host path is backed up, so a restore leaves it on its lost node. */
  private boolean waitsForLostPath() {
    return states(Reason.PATH_NOT_RESTORED)
        && events("swarm restore").findAny().isPresent()
        && Mounts.written(task.template().spec())
            .anyMatch(
                mount -> task.status().err().contains("host path " + mount.getSource() + " "));
  }

  /** A project never leaves its path, and a single replica only after a consent. */
  private boolean staysWithPath(Node holder) {
    Service service = now.services().find(task.serviceId()).orElseThrow();
    Annotations labels = service.spec().getAnnotations();
    return mayHavePath(holder.id())
        && (labels.containsLabels("swarm.compose.project")
            || (now.featureLevel() >= Mounts.SAFE_LEVEL
                && WrittenData.isSingleReplica(service.spec())
                && Mounts.delay(labels).orElse(Mounts.NEVER).equals(Mounts.NEVER)
                && !Mounts.isLeft(now, holder)));
  }

  /** Also finds the data that came with a copied disk, where no task was ever assigned. */
  private boolean hasPath(Node node) {
    return engine(node)
        .filter(engine -> SimHostPaths.written(task.template().spec()).anyMatch(engine::hasPath))
        .isPresent();
  }

  private boolean mayHavePath(NodeId node) {
    return simulation.invariants().hostPaths().assignedNodes(task).anyMatch(node::equals);
  }

  boolean isUnusable(Node node) {
    return Stream.of(
            Reason.COPY_LOST,
            Reason.COPY_UNVERIFIED,
            Reason.MOVE_UNFINISHED,
            Reason.RESTORE_UNFINISHED)
        .anyMatch(reason -> isTrue(reason, node));
  }

  private boolean states(Reason reason) {
    return task.status().err().contains(reason.phrase);
  }

  private boolean names(Node node) {
    return task.status().err().contains(node.name());
  }

  private Stream<Node> namedNodes() {
    return now.nodes().stream().filter(this::names);
  }

  private boolean isTrue(Reason reason, Node node) {
    List<String> volumes = Mounts.localVolumes(task, node.id()).distinct().toList();
    return switch (reason) {
      case VOLUME ->
          volumes.stream()
              .anyMatch(name ->
                  contents(name, node).isPresent()
                      || (listed(name, node).isPresent() && isLost(name, node)));
      case RIVAL_COPIES -> volumes.stream().anyMatch(name -> hasRival(name, node));
      case VOLUMES_APART ->
          volumes.size() > 1 && volumes.stream().anyMatch(name -> differsElsewhere(name, node));
      case COPY_LOST ->
          volumes.stream()
              .anyMatch(name -> is(NodeVolume.State.MISSING, name, node) && isLost(name, node));
      case COPY_UNVERIFIED ->
          engine(node).filter(engine -> !engine.isNative()).isPresent()
              && events("swarm restore").anyMatch(one -> one.line().has("from"))
              && volumes.stream().anyMatch(name -> is(NodeVolume.State.MISSING, name, node));
      case MOVE_UNFINISHED ->
          volumes.stream()
              .filter(name -> is(NodeVolume.State.INCOMPLETE, name, node))
              .anyMatch(name -> simulation.history().hasUnfinishedMove(name) || wasRewound());
      case RESTORE_UNFINISHED ->
          volumes.stream()
                  .map(name -> BackupObject.installId(name, node.id()))
                  .anyMatch(now.table(StoredKinds.BACKUPS)::contains)
              && (wasRewound()
                  || events("swarm volume restore")
                      .anyMatch(one -> one.result() != Operation.Result.SUCCEEDED));
      case HOST_PATH ->
          simulation.history().hasRun(task.serviceId().value(), node.name())
              || mayHavePath(node.id());
      case PATH_NOT_RESTORED -> waitsForLostPath();
      case RIVAL_PATHS ->
          namedNodes().filter(one -> mayHavePath(one.id()) || hasPath(one)).count() > 1;
      case PREVIOUS_TASK ->
          engine(node).stream()
              .flatMap(engine -> engine.running().stream())
              .anyMatch(id ->
                  now.tasksIn(task.serviceId(), task.slot()).stream()
                      .anyMatch(previous -> previous.id().value().equals(id)));
    };
  }

  /** Whether both named nodes have a copy, and no record accounts for one of the two. */
  private boolean hasRival(String name, Node node) {
    return namedNodes().anyMatch(other -> !other.equals(node))
        && namedNodes().anyMatch(one -> is(NodeVolume.State.FOUND, name, one))
        && namedNodes().allMatch(one -> contents(name, one).isPresent() || isLost(name, one));
  }

  private boolean differsElsewhere(String name, Node node) {
    return now.nodes().stream()
            .map(other -> contents(name, other))
            .anyMatch(there -> there.isPresent() && !there.equals(contents(name, node)))
        || wasSent(name, node)
        || isLost(name, node);
  }

  /** Only a fault of its disk, or a change that the managers forgot, takes data from a node. */
  private boolean isLost(String name, Node node) {
    Set<Container.Write> here = contents(name, node).orElse(Set.of());
    return (wasRewound()
            || events("fault revert-disk", "fault copy-disk")
                .anyMatch(fault -> fault.mentions(node.name()))
            || events("swarm volume rm")
                .anyMatch(one -> one.mentions(name) && one.result() == Operation.Result.UNKNOWN))
        && (here.isEmpty()
            || wasSent(name, node)
            || simulation
                .history()
                .writes()
                .anyMatch(write -> write.volume().equals(name) && !here.contains(write)));
  }

  private boolean wasSent(String name, Node node) {
    return engine(node)
            .map(engine -> engine.marks().marks().get(name))
            .map(VolumeMark::getSent)
            .orElse(0L)
        != 0;
  }

  private boolean wasRewound() {
    return events("swarm restore", "swarm init").findAny().isPresent();
  }

  private Stream<Operation> events(String... names) {
    return simulation.history().operations().filter(one -> one.is(names) && one.mayHaveEffect());
  }

  private boolean is(NodeVolume.State state, String name, Node node) {
    return listed(name, node).filter(copy -> copy.state() == state).isPresent();
  }

  private Optional<NodeVolume> listed(String name, Node node) {
    return now.table(StoredKinds.VOLUMES).find(NodeVolume.id(name, node.id()));
  }

  private Optional<Set<Container.Write>> contents(String name, Node node) {
    return engine(node).map(engine -> engine.data().get(name));
  }

  private Optional<SimEngine> engine(Node node) {
    return simulation.host(node.id()).map(SimWorkerHost::engine);
  }
}

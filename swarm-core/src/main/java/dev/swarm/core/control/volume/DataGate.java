package dev.swarm.core.control.volume;

import dev.swarm.core.data.volume.PathHomes;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.VolumeRule.Home;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.KeptMounts;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.KeepData;
import docker.swarmkit.v1.Mount;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the data that services reach before a request, and no longer after it. It compares the two
 * states, so it needs no knowledge of the request.
 */
public final class DataGate {
  /** Limits the text about a service whose replicas each have a volume. */
  private static final int WARNINGS_MAX = 20;

  /** How many losses a rejection lists. The size of a gRPC status is limited. */
  private static final int REFUSALS_MAX = 5;

  /** The group of {@link #LEFT_BEHIND} that has all its copies. */
  private static final String ANY_NAME = "";

  /** The copies that were left behind, by name. */
  private static final TableIndex<NodeVolume, String> LEFT_BEHIND =
      TableIndex.byEach(copy ->
          copy.state() == NodeVolume.State.LEFT_BEHIND
              ? List.of(ANY_NAME, copy.name())
              : List.of());

  private final Snapshot before;
  private final Snapshot after;
  private final Instant now;
  private final VolumeRule was;
  private final VolumeRule is;
  private final Set<Loss> losses = new LinkedHashSet<>();

  /** The loss of a volume or a host path. */
  record Loss(String volume, boolean unmounted, String text) {}

  private DataGate(Snapshot before, Snapshot after, Instant now) {
    this.now = now;
    this.before = before;
    this.after = after;
    was = new VolumeRule(before);
    is = new VolumeRule(after);
  }

  /** Returns the warnings about the changes that give one service a new spec. */
  public static List<String> warnings(
      Snapshot before, List<Change> changes, Service service, Instant now) {
    if (Stream.concat(before.services().find(service.id()).stream(), Stream.of(service))
        .noneMatch(one ->
            Storage.mountsLocal(one.template().spec())
                || ClusterVolume.isMountedBy(one.spec().getTask())
                || Storage.of(one.template().spec()) == Storage.SHARED
                || !HostPathMount.of(one.spec()).isEmpty())) {
      return List.of();
    }
    DataGate gate = new DataGate(before, after(before, changes), now);
    gate.compare(service);
    return texts(gate.losses.stream(), WARNINGS_MAX);
  }

  /** Returns the warnings about the changes that update, drain or remove one node. */
  public static List<String> warnings(
      Snapshot before, List<Change> changes, Node node, Instant now) {
    if (!Volumes.hasData(before, node.id())
        && before.table(StoredKinds.HOST_PATHS).isEmpty()
        && PathHomes.on(before, node.id()).findAny().isEmpty()) {
      return List.of();
    }
    DataGate gate = new DataGate(before, after(before, changes), now);
    gate.compare(node);
    return texts(gate.losses.stream(), WARNINGS_MAX);
  }

  /** Rejects a request instead, if it would cause a loss that the caller has not accepted. */
  public static <R> Decision<R> guard(KeepData keep, Decision<R> request) {
    if (keep == KeepData.KEEP_DATA_NONE) {
      return request;
    }
    return (draft, context) -> {
      Verdict<R> verdict = request.decide(draft, context);
      return verdict instanceof Verdict.Accepted<R> accepted
          ? refusal(keep, draft, after(draft, accepted.changes()), context.now())
              .map(Verdict::<R>reject)
              .orElse(verdict)
          : verdict;
    };
  }

  /** Like {@link #guard}, for a request that reaches {@code after} in several steps. */
  public static Optional<Rejection> refusal(
      KeepData keep, Snapshot before, Snapshot after, Instant now) {
    if (keep == KeepData.KEEP_DATA_NONE) {
      return Optional.empty();
    }
    DataGate gate = new DataGate(before, after, now);
    after.services().stream()
        .filter(service -> before.services().get(service.id()) != service)
        .sorted(Comparator.comparing(Service::name))
        .forEach(gate::compare);
    before.nodes().stream()
        .filter(node -> after.nodes().get(node.id()) != node)
        .forEach(gate::compare);
    List<String> refused =
        texts(
            gate.losses.stream()
                .filter(loss -> loss.unmounted() || keep != KeepData.KEEP_DATA_MOUNTED),
            REFUSALS_MAX);
    return Optional.of(new Rejection(Rejection.Kind.DATA_LOSS, String.join(" ", refused)))
        .filter(rejection -> !refused.isEmpty());
  }

  static Snapshot after(Snapshot before, List<Change> changes) {
    return before.apply(before.index() + 1, before.at(), changes).snapshot();
  }

  private static List<String> texts(Stream<Loss> losses, int max) {
    List<Loss> all = losses.toList();
    return Stream.concat(
            all.stream().limit(max).map(Loss::text),
            Stream.of("The same applies to %d more.".formatted(all.size() - max))
                .filter(more -> all.size() > max))
        .toList();
  }

  private void compare(Node node) {
    after.services().stream().sorted(Comparator.comparing(Service::name)).forEach(this::compare);
    boolean removed = !after.nodes().contains(node.id());
    if (removed) {
      losses.addAll(new HostPathLosses(before, after).ofRemoved(node));
    }
    // The records go with the node, so no later deploy could warn about this data.
    for (NodeVolume copy : Volumes.on(before, node.id())) {
      if (removed && copy.isLatest() && !copy.services().isEmpty()) {
        leaves(node, copy.name(), copy.services().getLast());
      } else if (removed && VolumeConflict.isFoundOn(before, copy.name(), node.id())) {
        String text =
            "a conflicting copy of volume %s, which may have writes that no other copy has, leaves the swarm with node %s."
                .formatted(copy.name(), node.name());
        losses.add(new Loss(copy.name(), false, text));
      }
    }
    // A task may have started to write before its node could report that.
    for (Task task : before.tasksOnInOrder(node.id()).filter(Task::occupiesNode).toList()) {
      Service service = after.services().get(task.serviceId());
      for (Mount mount : VolumeNames.written(task.template())) {
        String name = VolumeNames.of(mount, task.template(), task.slot(), node);
        Home home = new Home(name, node.id(), true);
        if (Volumes.find(before, name, node.id()).isPresent()
            || was.isShared(home)
            || isSucceeded(name, node)) {
          continue;
        }
        if (removed) {
          leaves(node, name, task.template().service().getName());
        } else if (service != null
            && task.slot() instanceof Slot.Replica
            && reaches(before, was, service, home)) {
          checkHome(service, home, List.of());
        }
      }
    }
  }

  /** Whether another copy has taken the place of a lost node's, as after a restore. */
  private boolean isSucceeded(String volume, Node node) {
    return node.isDown()
        && Volumes.isSingle(before, volume)
        && Volumes.withData(before, volume).stream()
            .filter(copy -> copy.isLatest() && !copy.isUnresolved())
            .anyMatch(copy -> !copy.meta().updatedAt().isBefore(node.status().since()));
  }

  private void leaves(Node node, String volume, String writer) {
    if (!Volumes.isShared(before, volume, node.id())
        && losses.stream().noneMatch(loss -> loss.volume().equals(volume))) {
      String text =
          "volume %s, which service %s wrote, leaves the swarm with node %s."
              .formatted(volume, writer, node.name());
      losses.add(new Loss(volume, false, text));
    }
  }

  private void compare(Service service) {
    losses.addAll(new HostPathLosses(before, after).of(service));
    Service old = before.services().get(service.id());
    List<Home> had = old == null ? List.of() : homes(was, old);
    List<Home> has = homes(is, service);
    for (Home home : had) {
      if (old != null && reaches(before, was, old, home)) {
        if (old.spec().equals(service.spec()) || is.mounts(service, home)) {
          checkHome(service, home, has);
        } else if (isMissed(old, service, home)) {
          add(
              home,
              true,
              "service %1$s no longer mounts volume %2$s, which keeps its data on node %3$s.",
              service);
        }
      }
    }
    has.stream()
        .filter(home -> had.stream().noneMatch(known -> known.volume().equals(home.volume())))
        .forEach(home -> checkHome(service, home, has));
    checkLostWhileUnused(service);
    losses.addAll(ClusterVolumeLosses.of(before, service));
    losses.addAll(new SingleReplicaLosses(before, after).of(service));
  }

  /**
   * The user may have deleted an unused volume on purpose, so no task waits for it. A copy that it
   * left behind may then be all that remains of the data.
   */
  private void checkLostWhileUnused(Service service) {
    if (!Storage.mountsLocal(service.template().spec())) {
      return;
    }
    List<Home> remnants =
        VolumeNames.local(service.template()).stream()
            .map(mount -> mount.getSource().contains("{{") ? ANY_NAME : mount.getSource())
            .flatMap(name -> before.table(StoredKinds.VOLUMES).in(LEFT_BEHIND, name))
            .distinct()
            .filter(copy -> Volumes.withData(before, copy.name()).isEmpty())
            .filter(copy -> Volumes.users(before, copy.name()).isEmpty())
            .sorted(Comparator.comparing(copy -> copy.id()))
            .map(copy -> new Home(copy.name(), copy.node(), false))
            .filter(home -> is.mounts(service, home))
            .toList();
    for (Home home : remnants) {
      add(
          home,
          false,
          "the latest copy of volume %2$s is gone, so the tasks of service %1$s start without that"
              + " data. To use the older copy on node %3$s, run 'swarm volume resolve --keep %4$s"
              + " %2$s'.",
          service);
    }
  }

  private static List<Home> homes(VolumeRule rule, Service service) {
    return Storage.mountsLocal(service.template().spec())
        ? rule.homes(service).stream().flatMap(List::stream).distinct().toList()
        : List.of();
  }

  /**
   * A writer misses its volume, unless the user asked for a new anonymous one. A project's reader
   * misses it if other files take its place.
   */
  private boolean isMissed(Service old, Service service, Home home) {
    List<Mount> dropped =
        VolumeNames.local(old.template()).stream()
            .filter(mount ->
                mount.getSource().contains("{{")
                    ? home.volume().startsWith(mount.getSource().split("\\{\\{", 2)[0])
                    : home.volume().equals(mount.getSource()))
            .toList();
    List<Mount> instead =
        service.spec().getTask().getContainer().getMountsList().stream()
            .filter(next ->
                dropped.stream().anyMatch(mount -> mount.getTarget().equals(next.getTarget())))
            .toList();
    if (dropped.stream().anyMatch(KeptMounts::isKept)
        && AnonymousVolumePolicy.isOptedOut(service.spec().getAnnotations())) {
      return false;
    }
    if (dropped.stream().anyMatch(ProjectLabels::isAnonymous)
        && instead.stream().anyMatch(ProjectLabels::isAnonymous)) {
      return false;
    }
    if (dropped.stream().anyMatch(ProjectLabels::isBorrowed)
        && instead.stream().anyMatch(ProjectLabels::isBorrowed)) {
      return false; // the service follows its lender, which has its own check
    }
    if (dropped.stream().anyMatch(KeptMounts::isKept)
        && instead.stream().anyMatch(ProjectLabels::inherits)
        && runsOn(old, home.node())
        && after
            .nodes()
            .find(home.node())
            .filter(node -> node.isReady() && node.isActive())
            .isPresent()) {
      return false; // the node gives the running task's directory to the project's volume
    }
    return wrote(old, home)
        || (ProjectLabels.isProject(old.spec().getAnnotations()) && !instead.isEmpty());
  }

  private boolean runsOn(Service service, NodeId node) {
    return before.tasksOf(service.id()).slots().stream()
        .flatMap(slot -> slot.tasks().stream())
        .flatMap(id -> before.tasks().find(id).stream())
        .anyMatch(task -> task.node().equals(node) && task.state() == TaskState.RUNNING);
  }

  private boolean wrote(Service service, Home home) {
    return Volumes.find(before, home.volume(), home.node())
        .map(copy -> copy.services().contains(service.name()))
        .orElse(true); // its first task is starting
  }

  private boolean reaches(Snapshot state, VolumeRule rule, Service service, Home home) {
    return rule.binds(service, home)
        && state
            .nodes()
            .find(home.node())
            .filter(Node::isDown)
            .filter(down ->
                !VolumeRule.delay(state, service, Storage.LOCAL)
                    .endsAt(down.status().since())
                    .isAfter(now))
            .isEmpty();
  }

  private void checkHome(Service service, Home home, List<Home> has) {
    Node node = after.nodes().get(home.node());
    String text;
    if (is.isLost(service, home)) {
      text =
          "node %3$s has volume %2$s, so without the node, the tasks of service %1$s wait until you"
              + " restore the volume, or give up its data.";
    } else if (node == null) {
      text =
          "node %3$s has volume %2$s, so without the node, the tasks of service %1$s "
              + (has.stream().anyMatch(other -> other.volume().equals(home.volume()))
                  ? "use another node's copy, which may be older."
                  : "start without that data.");
    } else if (reaches(after, is, service, home)) {
      return;
    } else if (!VolumeUsers.admits(service, node)) {
      text =
          "the constraints of service %1$s exclude node %3$s, which has volume %2$s, so its tasks"
              + " start without that data. To take data along, update or deploy with"
              + " --move-volumes.";
    } else if (node.isDown()) {
      text =
          "the tasks of service %1$s stop waiting for node %3$s, which has volume %2$s, and start"
              + " without that data.";
    } else {
      text =
          "the drain of node %3$s leaves volume %2$s behind, so the tasks of service %1$s start"
              + " without that data. To take data along, drain with --move-volumes.";
    }
    add(home, false, text, service);
  }

  private void add(Home home, boolean unmounted, String format, Service service) {
    String text =
        format.formatted(
            service.name(),
            home.volume(),
            before.nodeName(home.node()),
            NodeNames.argument(before, home.node()));
    losses.add(new Loss(home.volume(), unmounted, text));
  }
}

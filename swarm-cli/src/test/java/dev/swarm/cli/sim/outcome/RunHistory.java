package dev.swarm.cli.sim.outcome;

import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Everything that the user could observe in one run. Times count from the start of the run. */
public final class RunHistory {
  static final Duration NEVER = Duration.ofDays(36_500);

  private final List<Operation> operations = new ArrayList<>();
  private final List<Container> containers = new ArrayList<>();
  private final List<Container.Write> writes = new ArrayList<>();

  private final Map<Container.Write, Set<String>> destinations = new HashMap<>();
  private final List<PreviewedRequest> previews = new ArrayList<>();
  private final List<Move> moves = new ArrayList<>();
  private final List<Deletion> deletions = new ArrayList<>();
  private final NavigableMap<Duration, Long> voters = new TreeMap<>(Map.of(Duration.ZERO, 0L));
  private final List<Restore> restores = new ArrayList<>();
  private final Map<String, Duration> joins = new HashMap<>();
  private final List<BackupFailure> backupFailures = new ArrayList<>();
  private final Map<String, List<String>> unfinishedMoves = new HashMap<>();
  private final Set<Container> withoutDaemon = new HashSet<>();
  private final List<CopyStart> copies = new ArrayList<>();
  private final List<FailedStart> failedStarts = new ArrayList<>();

  private final List<SessionChange> sessions = new ArrayList<>();

  private final List<Notification> notifications = new ArrayList<>();

  private final Map<String, List<Assignment>> assignments = new HashMap<>();
  private final Map<Container.Write, Duration> reverted = new HashMap<>();
  private final Set<Container.Write> lostWhileUnused = new HashSet<>();
  private final Set<Operation> forgetful = new HashSet<>();

  private final Map<String, List<ShownSpec>> shownSpecs = new HashMap<>();
  private final Map<String, List<Outage>> downPeriods = new HashMap<>();
  private final List<ShownLevel> levels = new ArrayList<>();

  /** A spec, from the time at which {@code service inspect} first showed it. */
  record ShownSpec(ServiceSpec spec, Duration from) {}

  private record ShownLevel(int level, Duration from) {}

  private record CopyStart(String host, long version, Duration at) {}

  private record FailedStart(Task task, Duration at) {}

  private record SessionChange(String host, boolean open, Duration at) {}

  public void showedSpec(ServiceSpec spec, Duration at) {
    List<ShownSpec> shown =
        shownSpecs.computeIfAbsent(spec.getAnnotations().getName(), _ -> new ArrayList<>());
    if (shown.isEmpty() || !shown.getLast().spec().equals(spec)) {
      shown.add(new ShownSpec(spec, at));
    }
  }

  List<ShownSpec> shownSpecs(String service) {
    return shownSpecs.getOrDefault(service, List.of());
  }

  /** Returns the specs that the service had in this period. A removed service keeps its last. */
  List<ServiceSpec> specsInForce(String service, Duration from, Duration until) {
    List<ServiceSpec> specs = new ArrayList<>();
    for (ShownSpec shown : shownSpecs(service)) {
      if (shown.from().compareTo(from) < 0) {
        specs.clear();
      }
      if (shown.from().compareTo(until) <= 0) {
        specs.add(shown.spec());
      }
    }
    return specs;
  }

  /** Records whether {@code node ls} shows the node as Down. */
  public void showedNode(String id, boolean down, Duration at) {
    List<Outage> periods = downPeriods.computeIfAbsent(id, _ -> new ArrayList<>());
    boolean was = !periods.isEmpty() && periods.getLast().until().equals(NEVER);
    if (down != was) {
      periods.add(down ? new Outage(at, NEVER) : new Outage(periods.removeLast().from(), at));
    }
  }

  boolean wasDown(String node, Duration from, Duration until) {
    return downPeriods.getOrDefault(node, List.of()).stream()
        .anyMatch(down -> down.from().compareTo(until) <= 0 && down.until().compareTo(from) >= 0);
  }

  public void showedLevel(int level, Duration at) {
    if (levels.isEmpty() || levels.getLast().level() != level) {
      levels.add(new ShownLevel(level, at));
    }
  }

  /** Whether the swarm was below feature level 12 at some time in this period. */
  public boolean mayBeUnsafe(Duration from, Duration until) {
    boolean below = false;
    for (ShownLevel shown : levels) {
      if (shown.from().compareTo(until) <= 0) {
        below = shown.level() < 12 || (below && shown.from().compareTo(from) >= 0);
      }
    }
    return below;
  }

  /** Whether a restore or a forced new cluster took the managers' records back in this period. */
  boolean wasRewound(Duration from, Duration until) {
    return events(from, until).anyMatch(one -> forgets(one) || one.is("swarm restore"));
  }

  /** Records that a host's daemon logged the start or the loss of its session. */
  public void sessionChanged(String host, boolean open, Duration at) {
    sessions.add(new SessionChange(host, open, at));
  }

  /** Returns the periods in which a host's daemon had lost its session. */
  List<Outage> withoutSession(String host) {
    List<Outage> periods = new ArrayList<>();
    boolean open = true;
    for (SessionChange change : sessions) {
      if (change.host().equals(host) && change.open() != open) {
        open = change.open();
        periods.add(
            open
                ? new Outage(periods.removeLast().from(), change.at())
                : new Outage(change.at(), NEVER));
      }
    }
    return periods;
  }

  /** Whether any host had no session at some time in this period. */
  boolean lackedSession(Duration from, Duration until) {
    return sessions.stream()
        .map(SessionChange::host)
        .distinct()
        .flatMap(host -> withoutSession(host).stream())
        .anyMatch(outage -> outage.overlaps(from, until));
  }

  /** Records the start of an application's copy. Version zero is none. */
  public void copyStarted(String host, long version, Duration at) {
    copies.add(new CopyStart(host, version, at));
  }

  /** Returns the version with which each host had last started its copy. */
  Map<String, Long> versions(Duration at) {
    Map<String, Long> versions = new HashMap<>();
    copies.stream()
        .filter(one -> one.at().compareTo(at) <= 0)
        .forEach(one -> versions.put(one.host(), one.version()));
    return versions;
  }

  boolean hasOnlyVersion(long version, Duration from, Duration until) {
    return versions(from).values().stream().allMatch(one -> one == version)
        && copies.stream()
            .filter(one -> one.at().compareTo(from) > 0 && one.at().compareTo(until) <= 0)
            .allMatch(one -> one.version() == version);
  }

  public void assigned(String task, Assignment assignment) {
    assignments.computeIfAbsent(task, _ -> new ArrayList<>()).add(assignment);
  }

  Optional<Assignment> assignment(Container container) {
    // A restore can assign a task again.
    return assignments.getOrDefault(container.task().getId(), List.of()).reversed().stream()
        .filter(one -> one.at().compareTo(container.created()) <= 0)
        .findFirst();
  }

  /** Notes that a disk lost a write, by returning to a snapshot from the given time. */
  public void reverted(Container.Write write, Duration snapshot) {
    reverted.put(write, snapshot);
  }

  Optional<Duration> snapshotBefore(Container.Write write) {
    return Optional.ofNullable(reverted.get(write));
  }

  /** Notes that the last disk with a write lost it while no service mounted its volume. */
  public void lostWhileUnused(Container.Write write) {
    lostWhileUnused.add(write);
  }

  boolean wasLostWhileUnused(Container.Write write) {
    return lostWhileUnused.contains(write);
  }

  /** Notes that a command continued the swarm from a manager that lacked committed changes. */
  public void forgotChanges(Operation command) {
    forgetful.add(command);
  }

  /** Whether the command returned the managers to an earlier state. */
  boolean forgets(Operation command) {
    return forgetful.contains(command);
  }

  boolean hadNoSession(String host, Duration at) {
    return sessions.reversed().stream()
        .filter(one -> one.host().equals(host) && one.at().compareTo(at) <= 0)
        .limit(1)
        .noneMatch(SessionChange::open);
  }

  /** Records that an engine could not pull or start a task. */
  public void failedToStart(Task task, Duration at) {
    failedStarts.add(new FailedStart(task, at));
  }

  Stream<Task> failedStarts(Duration from, Duration until) {
    return failedStarts.stream()
        .filter(one -> one.at().compareTo(from) >= 0 && one.at().compareTo(until) <= 0)
        .map(FailedStart::task);
  }

  public Operation begin(ScriptLine line, Duration at) {
    operations.add(new Operation(line, at));
    return operations.getLast();
  }

  public Container started(Task task, String host, Duration created, Duration at) {
    containers.add(new Container(task, host, created, at));
    return containers.getLast();
  }

  public Container.Write wrote(Container by, String volume, Duration at) {
    writes.add(new Container.Write(by, volume, at));
    return writes.getLast();
  }

  public void received(Notification notification) {
    notifications.add(notification);
  }

  public Stream<Notification> notifications() {
    return notifications.stream();
  }

  public Stream<Operation> operations() {
    return operations.stream();
  }

  /** Returns the faults and the commands that may have changed the cluster in this period. */
  public Stream<Operation> events(Duration from, Duration until) {
    return operations().filter(one -> one.overlaps(from, until) && one.mayHaveEffect());
  }

  Stream<Container> containers() {
    return containers.stream();
  }

  Stream<Container> containers(String service) {
    return containers().filter(one -> one.service().equals(service));
  }

  public boolean hasRun(String serviceId, String host) {
    return containers()
        .anyMatch(one -> one.task().getServiceId().equals(serviceId) && one.host().equals(host));
  }

  public Stream<docker.swarmkit.v1.Task> startedTasks() {
    return containers().map(Container::task);
  }

  public Stream<Container.Write> writes() {
    return writes.stream();
  }

  /** Returns every spec that the user had given a service by that time. */
  Stream<ServiceSpec> specs(String service, Duration until) {
    return events(Duration.ZERO, until)
        .filter(one -> one.concerns(service))
        .flatMap(one -> one.specs().stream())
        .filter(spec -> spec.getAnnotations().getName().equals(service));
  }

  /** Only a replicated job numbers its slots from 0. The proxy has no spec from a command. */
  boolean isGlobal(Container container) {
    return container.task().getSlot() == 0
        && (!container.isJob()
            || specs(container.service(), container.started())
                .anyMatch(spec -> spec.hasGlobal() || spec.hasGlobalJob()));
  }

  /** Whether both are the same replica or, in a global service, are on the same node. */
  boolean isSameReplica(Container one, Container other) {
    return one.service().equals(other.service())
        && one.task().getSlot() == other.task().getSlot()
        && (one.task().getNodeId().equals(other.task().getNodeId()) || !isGlobal(one));
  }

  /**
   * If the command began in an idle cluster and nothing else happened until the cluster was idle
   * again, returns the last such time. Everything in between is then the command's effect.
   */
  Optional<Duration> aloneUntil(Operation command) {
    List<Duration> idle =
        operations()
            .filter(one -> one.is("idle") && one.result() == Operation.Result.SUCCEEDED)
            .map(Operation::ended)
            .toList()
            .reversed();
    return idle.stream()
        .filter(from -> from.compareTo(command.began()) <= 0)
        .findFirst()
        .flatMap(from ->
            idle.stream()
                .filter(until -> until.compareTo(command.ended()) >= 0)
                .filter(until -> events(from, until.minusNanos(1)).allMatch(command::equals))
                .findFirst());
  }

  /** Notes that a container's host runs Docker Engine without the Swarm daemon. */
  public void ranWithoutDaemon(Container container) {
    withoutDaemon.add(container);
  }

  boolean hadDaemon(Container container) {
    return !withoutDaemon.contains(container);
  }

  /** Notes that a move brought writes to a host's disk. */
  public void copied(Set<Container.Write> moved, String host) {
    moved.forEach(write -> destinations.computeIfAbsent(write, _ -> new HashSet<>()).add(host));
  }

  Set<String> destinationsOf(Container.Write write) {
    return destinations.getOrDefault(write, Set.of());
  }

  public void joined(String node, Duration at) {
    joins.put(node, at);
  }

  /** Whether the container's machine became a new node while the command ran. */
  boolean joinedDuring(Operation command, Container container) {
    Duration at = joins.get(container.task().getNodeId());
    return at != null && command.overlaps(at, at);
  }

  /** A backup that was installed in a volume. */
  public record Restore(String volume, Set<Container.Write> writes, Duration at) {}

  public void restored(Restore restore) {
    restores.add(restore);
  }

  Stream<Restore> restores() {
    return restores.stream();
  }

  public void backupFailed(BackupFailure failure) {
    backupFailures.add(failure);
  }

  Stream<BackupFailure> backupFailures() {
    return backupFailures.stream();
  }

  public void moveBegan(String id, List<String> volumes) {
    unfinishedMoves.put(id, volumes);
  }

  public void moveFinished(String id, String host, Duration at) {
    unfinishedMoves
        .getOrDefault(id, List.of())
        .forEach(name -> moves.add(new Move(name, host, at)));
    unfinishedMoves.remove(id);
  }

  /** A volume that has arrived on a host. */
  record Move(String volume, String host, Duration at) {}

  Stream<Move> moves() {
    return moves.stream();
  }

  /**
   * A volume that a user has deleted from a host.
   *
   * @param losesWrites whether the volume had a write that no other host has
   */
  record Deletion(String volume, String host, boolean losesWrites, Duration at) {}

  public void deleted(String volume, String host, boolean losesWrites, Duration at) {
    deletions.add(new Deletion(volume, host, losesWrites, at));
  }

  Stream<Deletion> deletions() {
    return deletions.stream();
  }

  public void previewed(PreviewedRequest request) {
    previews.add(request);
  }

  Stream<PreviewedRequest> previews() {
    return previews.stream();
  }

  /** Records how many members the Raft group of an idle swarm has. */
  public void countedVoters(long count, Duration at) {
    voters.put(at, count);
  }

  long votersAt(Duration at) {
    return voters.floorEntry(at).getValue();
  }

  public boolean hasUnfinishedMove(String volume) {
    return unfinishedMoves.values().stream().anyMatch(volumes -> volumes.contains(volume));
  }
}

package dev.swarm.cli.sim.outcome;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks that the receiver of one {@code swarm alert add} learns of each lasting fault and its end,
 * and gets no false alarm.
 */
record AlertCheck(RunHistory history, Operation add) {
  /**
   * The time to detect a fault or its end, to hold an election, and to repeat a refused request.
   */
  private static final Duration SLACK = Duration.ofMinutes(2);

  private static final Set<String> OUTAGES = Set.of("NodeDown", "ManagerDown", "NoQuorum");

  Stream<String> violations() {
    Stream<String> unfounded =
        received()
            .filter(one -> !one.resolved() && !hasReason(one))
            .map(one -> "a false alarm: " + one);
    boolean listens =
        add.result() == Operation.Result.ACCEPTED
            && !add.line().has("heartbeat")
            && !Outage.isHindered(history)
            && commands()
                .noneMatch(one ->
                    one.is("swarm restore", "swarm init")
                        || (one.is("swarm alert rm", "swarm alert silence")
                            && one.mentions(add.line().target())));
    return listens
        ? Stream.of(
                unfounded, faults().flatMap(this::missedOutages), missedCrashLoops(), missedEnds())
            .flatMap(found -> found)
        : unfounded;
  }

  private boolean hasReason(Notification alert) {
    if (OUTAGES.contains(alert.kind())) {
      return hadOutage(alert);
    }
    return switch (alert.kind()) {
      case "Test" -> follows(alert, "swarm alert test");
      case "AlertDeliveryFailed" ->
          before(alert)
              .anyMatch(
                  one -> one.mentions(name(alert)) && one.line().toString().endsWith("flaky"));
      case "BackupDamaged" -> follows(alert, "swarm restore", "swarm init");
      case "BackupIncomplete" ->
          follows(alert, "swarm backup enable") && mountedUnsavableData(alert);
      case "BackupFailed" -> hadBackupFailure(alert);
      case "VolumeBackupFailed" -> hadBackupFailure(alert) || mayBeUnfitForBackup(alert);
      case "ServiceCrashLooping" -> hadFault(alert) || hadTaskFailure(alert, name(alert)::equals);
      default -> hadFault(alert) || hadTaskFailure(alert, _ -> true) || wasCausedByUser(alert);
    };
  }

  private boolean hadOutage(Notification alert) {
    Duration faultTime =
        recentFaults(alert)
            .filter(one ->
                one.mentions(name(alert))
                    || one.line().operands().stream().anyMatch(name -> name.startsWith("manager")))
            .map(one -> one.ended().minus(one.began()))
            .reduce(Duration.ZERO, Duration::plus);
    return Outage.isHindered(history)
        || follows(
            alert,
            "swarm restore",
            "swarm init",
            "swarm node rm",
            "swarm node demote",
            "fault set-clock",
            "fault replace")
        || faultTime.compareTo(Duration.ofSeconds(25)) > 0;
  }

  /** A backup also fails if a node is away, or if a restored swarm may only read the repository. */
  private boolean hadBackupFailure(Notification alert) {
    Duration since = earliestCause(alert);
    return history
            .backupFailures()
            .filter(one -> one.at().compareTo(since) >= 0 && one.at().compareTo(alert.at()) <= 0)
            .anyMatch(one -> one.concerns(alert.object()))
        || history.lackedSession(since, alert.at())
        || recentFaults(alert).anyMatch(one -> !one.is("fault election"))
        || follows(alert, "swarm restore", "swarm init");
  }

  /** Only a named local volume on a host with the daemon never needs a decision. */
  private boolean mountedUnsavableData(Notification alert) {
    return before(alert)
            .flatMap(one ->
                Stream.of("mount", "mount-add").flatMap(flag -> one.line().values(flag).stream()))
            .anyMatch(
                mount -> mount.matches(".*type=(bind|cluster|nfs).*") || !mount.contains("source="))
        || history
            .containers()
            .anyMatch(one -> !one.volumes().isEmpty() && !history.hadDaemon(one));
  }

  /** These causes fail every later backup of a volume. */
  private boolean mayBeUnfitForBackup(Notification alert) {
    return history
            .containers()
            .anyMatch(one -> one.volumes().containsKey(name(alert)) && !history.hadDaemon(one))
        || follows(alert, "fault revert-disk", "fault copy-disk", "fault replace", "fault rejoin")
        || before(alert)
            .anyMatch(one ->
                one.is("swarm volume restore") && one.result() != Operation.Result.SUCCEEDED);
  }

  private boolean hadFault(Notification alert) {
    return before(alert).anyMatch(one -> one.line().isFault())
        || Outage.isHindered(history)
        || hasCondition("engines-fail")
        || follows(alert, "swarm restore", "swarm init");
  }

  private boolean hadTaskFailure(Notification alert, Predicate<String> services) {
    return history
            .failedStarts(Duration.ZERO, alert.at())
            .anyMatch(task -> services.test(task.getServiceAnnotations().getName()))
        || history
            .containers()
            .filter(one -> services.test(one.service()) && one.ended().compareTo(alert.at()) <= 0)
            .anyMatch(one ->
                one.end() == Container.End.CRASHED
                    || (one.end() == Container.End.COMPLETED && !one.isJob()));
  }

  /** The user's own requests can leave a task without a node, its data or its turn. */
  private boolean wasCausedByUser(Notification alert) {
    return alert.taskPending()
        || switch (alert.kind()) {
          case "VolumeDataMissing", "VolumeReaderMisplaced" ->
              history
                          .containers()
                          .filter(one -> !one.volumes().isEmpty())
                          .map(Container::host)
                          .distinct()
                          .count()
                      > 1
                  || before(alert).anyMatch(one -> one.line().name().startsWith("swarm volume"));
          case "RunMissed", "RunFailed" ->
              history
                  .specs(name(alert), alert.at())
                  .anyMatch(spec -> spec.getAnnotations().containsLabels("dev.swarm.schedule"));
          default -> false;
        };
  }

  /** The alert for an earlier cause would have been overdue. */
  private Duration earliestCause(Notification alert) {
    return alert.at().minus(due(Duration.ZERO));
  }

  private Stream<Operation> recentFaults(Notification alert) {
    return faults().filter(one -> one.overlaps(earliestCause(alert), alert.at()));
  }

  private Stream<Operation> before(Notification alert) {
    return history.events(Duration.ZERO, alert.at());
  }

  private boolean follows(Notification alert, String... commands) {
    return before(alert).anyMatch(one -> one.is(commands));
  }

  private static String name(Notification alert) {
    return alert.object().substring(alert.object().indexOf('/') + 1);
  }

  private Stream<String> missedOutages(Operation fault) {
    Duration due = due(fault.began());
    List<String> machines = fault.line().operands();
    if (fault.began().compareTo(add.ended()) < 0
        || fault.ended().compareTo(due) < 0
        || faults()
            .anyMatch(other ->
                !other.equals(fault)
                    && !other.is("fault election")
                    && other.overlaps(fault.began(), due))) {
      return Stream.empty();
    }
    long managers = machines.stream().filter(name -> name.startsWith("manager")).count();
    // A sole manager cannot report its own failure.
    if (managers > 0
        && (hasCondition("role-changes")
            || commands().noneMatch(one -> one.line().values("managers").contains("3")))) {
      return Stream.empty();
    }
    Stream<String> objects =
        managers > 1
            ? Stream.of("swarm")
            : machines.stream()
                .filter(name -> !mayBeOutOfService(name))
                .map(name -> "node/" + (isAlsoHost(name) ? name.replace("manager", "host") : name));
    return objects
        .filter(object ->
            received().noneMatch(one -> opens(one, object, due) && OUTAGES.contains(one.kind())))
        .map(object -> "no alert about " + object + " after " + fault);
  }

  private boolean isAlsoHost(String manager) {
    return hasCondition("manager-machines")
        && commands()
            .filter(one -> one.is("cluster"))
            .flatMap(one -> one.line().value("workers").stream())
            .anyMatch(hosts -> manager.compareTo("manager-" + hosts) < 0);
  }

  /** The downtime of a drained or removed node is planned. */
  private boolean mayBeOutOfService(String host) {
    return commands()
        .anyMatch(one ->
            one.is("swarm node maintain")
                || (one.mentions(host)
                    && (one.is("swarm node drain", "swarm node rm", "fault replace", "fault rejoin")
                        || one.line().values("availability").contains("drain"))));
  }

  private Stream<String> missedCrashLoops() {
    return commands()
        .filter(one -> one.is("swarm service create") && one.began().compareTo(add.ended()) >= 0)
        .flatMap(create ->
            create.line().value("name").stream()
                .filter(name -> crashesUntilDue(create, name))
                .filter(name ->
                    received()
                        .noneMatch(one -> opens(one, "service/" + name, due(create.began())))))
        .map(name -> "no alert about the crash loop of " + name);
  }

  private boolean crashesUntilDue(Operation create, String service) {
    Duration due = due(create.began());
    return history
            .events(create.began(), due)
            .allMatch(one ->
                one.equals(create)
                    || one.is("fault election")
                    || !(one.line().isFault() || one.concerns(service)))
        && history
                .containers(service)
                .filter(one ->
                    one.ended(
                        Container.End.CRASHED, create.began(), create.began().plusSeconds(30)))
                .count()
            >= 3
        && history
            .containers(service)
            .anyMatch(one -> one.ended(Container.End.CRASHED, due.minusSeconds(60), due))
        && history
            .containers(service)
            .allMatch(one -> !one.isJob() && !one.runsAt(one.started().plusSeconds(1)));
  }

  private Stream<String> missedEnds() {
    Duration end =
        history.operations().map(Operation::began).max(Comparator.naturalOrder()).orElseThrow();
    Duration calm = end.minus(SLACK);
    if (hasCondition("role-changes") || faults().anyMatch(one -> one.overlaps(calm, end))) {
      return Stream.empty();
    }
    Map<String, Notification> latest = new TreeMap<>();
    received().forEach(one -> latest.put(one.kind() + one.object(), one));
    return latest.values().stream()
        .filter(one -> !one.resolved())
        .filter(one ->
            (OUTAGES.contains(one.kind()) && !isDisconnected(one.object(), calm))
                || wasRemoved(one.object().replace("service/", ""), calm))
        .map(one -> "no end of " + one);
  }

  private boolean isDisconnected(String object, Duration since) {
    return object.startsWith("node/host")
        && history.hadNoSession(object.replace("node/", ""), since.plusSeconds(30));
  }

  private boolean wasRemoved(String service, Duration by) {
    return commands()
        .filter(one -> one.concerns(service))
        .reduce((_, last) -> last)
        .filter(one ->
            one.is("swarm service rm")
                && one.result() != Operation.Result.UNKNOWN
                && one.ended().compareTo(by) <= 0)
        .isPresent();
  }

  private static boolean opens(Notification one, String object, Duration by) {
    return !one.resolved() && one.object().equals(object) && one.at().compareTo(by) <= 0;
  }

  private Duration due(Duration began) {
    return began.plus(add.line().duration("after").orElse(Duration.ofMinutes(5))).plus(SLACK);
  }

  private Stream<Notification> received() {
    return history.notifications().filter(one -> one.receiver().equals(add.line().target()));
  }

  private Stream<Operation> commands() {
    return history.operations().filter(Operation::mayHaveEffect);
  }

  private Stream<Operation> faults() {
    return commands().filter(one -> one.line().isFault());
  }

  private boolean hasCondition(String flag) {
    return commands().anyMatch(one -> one.is("cluster") && one.line().has(flag));
  }
}

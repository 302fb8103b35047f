package dev.swarm.cli.sim;

import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Generates the {@code fault} lines that {@link FaultInjector} carries out. */
record FaultGenerator(Choices choose) {
  String next(Feature kind, Snapshot state, String leader) {
    SimRandom random = choose.random();
    String mostlyLeader = random.percent(70) ? leader : choose.manager();
    return switch (kind) {
      case BRIEF_OUTAGES ->
          briefOutages(
              choose
                      .among(
                          state.tasks().stream()
                              .filter(Task::occupiesNode)
                              .map(task -> state.nodeName(task.node())))
                      .orElseGet(choose::host)
                  + choose.maybe(35, mostlyLeader));
      case DAEMON_CRASHES -> fault("crash", choose.host(), 50, 15_000);
      case POWER_LOSSES -> fault("power-off", choose.host(), 1000, 30_000);
      case HANDOVERS -> fault("shut-down", choose.host(), 1000, 30_000);
      case PARTITIONS -> partition();
      case MANAGER_CRASHES -> fault(choose.of("crash", "power-off"), choose.manager(), 200, 12_000);
      case ELECTIONS -> "fault election managers";
      case MANAGER_PARTITIONS ->
          fault(
              "raft-partition" + choose.maybe(45, choose.of("--inbound", "--outbound")),
              mostlyLeader,
              500,
              12_000);
      case PAUSES -> fault("pause", choose.of(choose.host(), choose.manager()), 100, 4000);
      case STARVATION -> "fault starve " + choose.of(choose.host(), choose.manager());
      case FULL_DISKS -> fault("fill-disk", choose.host(), 500, 10_000);
      case CLOCK_JUMPS ->
          "fault set-clock --ahead=" + (random.below(7200) - 3600) + "s " + choose.manager();
      case REPLACED_MACHINES -> "fault replace " + choose.host();
      case LONG_POWER_LOSSES -> longPowerLoss(choose.host());
      case COPIED_DISKS -> copiedDisk(choose.host(), choose.host());
      case REVERTED_DISKS -> {
        String host = choose.host();
        yield random.oneIn(2) ? "disk snapshot " + host : fault("revert-disk", host, 1000, 20_000);
      }
      case ENGINE_OUTAGES ->
          fault(
              choose.of("stop-engine", "stop-engine --live-restore", "hang-engine"),
              choose.host(),
              2000,
              90_000);
      case LOST_QUORUMS -> "swarm init --force-new-cluster " + choose.manager();
      default -> throw new IllegalArgumentException(kind + " has no generator");
    };
  }

  private String fault(String kind, String targets, long millisMin, long millisMax) {
    String machines =
        choose.has(Feature.MANAGER_MACHINES)
                && targets.matches("\\w+-[0-2]")
                && kind.matches("crash|power-off|pause|partition")
            ? targets.replaceFirst("\\w+-(\\d)", "host-$1 manager-$1")
            : targets;
    return "fault " + kind + " --for=" + choose.seconds(millisMin, millisMax) + " " + machines;
  }

  /** Outlasts the reschedule delays. The machine may then boot without reaching a manager. */
  private String longPowerLoss(String host) {
    return fault("power-off", host, 40_000, 130_000)
        + (choose.random().oneIn(2) ? "\nfault partition --for=170s " + host : "");
  }

  /** Replaces a machine with one made from another's disk, while the original may be away. */
  private String copiedDisk(String original, String host) {
    return "disk snapshot "
        + original
        + "\nsleep "
        + choose.seconds(100, 5000)
        + choose.maybe(50, "\n" + fault("partition", original, 5000, 30_000))
        + "\nfault copy-disk --from="
        + original
        + " "
        + host;
  }

  /** Takes a machine, which may also be a manager, away once or repeatedly. */
  private String briefOutages(String machine) {
    String length = choose.seconds(1000, choose.random().oneIn(2) ? 8000 : 25_000);
    String outage =
        "fault "
            + choose.of("partition", "partition", "pause", "crash", "restart")
            + " --for="
            + length
            + " "
            + machine;
    return choose.random().oneIn(3)
        ? outage
        : outage
            + "\nsleep "
            + length
            + "\nsleep "
            + choose.seconds(1000, 8000)
            + (choose.random().oneIn(3) ? "\n" + briefOutages(machine) : "");
  }

  private String partition() {
    SimRandom random = choose.random();
    if (random.oneIn(4)) {
      return fault("partition", choose.host(), 20_000, 70_000); // outlasts reschedule delays
    }
    String hosts =
        random.oneIn(4)
            ? IntStream.range(0, choose.setup().workers())
                .mapToObj(i -> "host-" + i)
                .collect(Collectors.joining(" "))
            : choose.host();
    return fault(
        "partition" + choose.maybe(33, "--from=" + choose.manager()),
        hosts,
        50,
        random.percent(60) ? 4000 : 20_000);
  }
}

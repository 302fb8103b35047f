package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.ScriptLine;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Carries out a script's {@code fault} lines, whose operands are hosts, managers, services or
 * cluster volumes.
 */
final class FaultInjector {
  /** A deposed leader can take this long to notice. */
  private static final Duration ELECTION = Duration.ofSeconds(6);

  private final Simulation simulation;
  private final SimRandom random;
  private final List<String> failingServices = new ArrayList<>();
  private boolean workersAffected;
  private boolean clocksJumped;

  FaultInjector(Simulation simulation, SimRandom random) {
    this.simulation = simulation;
    this.random = random;
    workersAffected =
        Stream.of(
                Feature.ENGINES_FAIL,
                Feature.UNKNOWN_OUTCOMES,
                Feature.SLOW_DISKS,
                Feature.ROLE_CHANGES,
                Feature.NO_FORWARDING)
            .anyMatch(simulation::has);
  }

  /** Whether a fault has affected the workers or their connection to the leader. */
  boolean workersAffected() {
    return workersAffected;
  }

  boolean clocksJumped() {
    return clocksJumped;
  }

  /** Whether the task fails soon after its start, as if its database were down. */
  boolean fails(Task task) {
    return failingServices.contains(task.getServiceAnnotations().getName());
  }

  /** Starts the fault, and returns how long it lasts. */
  Duration inject(ScriptLine line) {
    String kind = line.words().get(1);
    if (kind.equals("election")) {
      simulation.raft().depose();
      return ELECTION;
    }
    Duration length =
        kind.equals("starve")
            ? CpuStarvationInjector.LENGTH_MAX
            : line.duration("for").orElse(Duration.ofSeconds(6));
    if (kind.equals("fail-tasks")) {
      failingServices.addAll(line.operands());
      simulation.time().after(length, () -> line.operands().forEach(failingServices::remove));
    }
    if (kind.equals("fail-volume")) {
      simulation.disks().fail(line.target(), length);
    } else if (kind.equals("hang-volume")) {
      simulation.disks().hang(line.target(), length);
    }
    for (String target : line.operands()) {
      simulation.host(target).ifPresent(host -> inject(kind, host, length, line));
      simulation.manager(target).ifPresent(manager -> inject(kind, manager, length, line));
    }
    return length;
  }

  private void inject(String kind, SimWorkerHost host, Duration length, ScriptLine line) {
    line.value("version").map(Long::parseLong).ifPresent(host::install);
    workersAffected |= !kind.equals("fill-disk");
    switch (kind) {
      case "crash" -> stop(host, host::killAgent, length);
      case "restart" -> stop(host, host::stopAgent, length);
      case "power-off" -> stop(host, host::crash, length);
      case "shut-down" -> stop(host, host::shutDown, length);
      case "restart-engine" -> host.engine().restart();
      case "stop-engine" -> host.engineConnection().stopFor(length, line.has("live-restore"));
      case "hang-engine" -> host.engineConnection().hangFor(length);
      case "disable-plugins" -> host.engine().disablePlugins(length);
      case "pause" -> host.stall(length);
      case "starve" -> CpuStarvationInjector.begin(simulation, random, host::stall);
      case "partition" ->
          line.value("from")
              .flatMap(simulation::manager)
              .ifPresentOrElse(
                  manager -> cut(host, manager, length),
                  () -> simulation.network().isolate(host, length));
      case "fill-disk" -> {
        host.disk().full(true);
        simulation.time().after(length, () -> host.disk().full(false));
      }
      case "replace" -> simulation.membership().replace(host, Optional.empty());
      case "rejoin" -> simulation.membership().replace(host, Optional.of(host));
      case "copy-disk" ->
          simulation.membership().replace(host, line.value("from").flatMap(simulation::host));
      case "revert-disk" -> stop(host, host::revertDisk, length);
      default -> throw new IllegalArgumentException("unknown fault: " + line);
    }
  }

  private void stop(SimWorkerHost host, Runnable stop, Duration length) {
    if (host.isUp()) {
      stop.run();
      simulation.time().after(length, host::start);
    }
  }

  private void inject(String kind, SimManager manager, Duration length, ScriptLine line) {
    workersAffected |= Set.of("pause", "starve", "partition", "raft-partition").contains(kind);
    switch (kind) {
      case "crash", "restart", "power-off" -> {
        if (manager.process().isPresent()) {
          manager.crash(kind.equals("power-off"));
          simulation.time().after(length, manager::start);
        }
      }
      case "pause" -> manager.stall(length);
      case "starve" -> CpuStarvationInjector.begin(simulation, random, manager::starve);
      case "raft-partition" -> manager.partition(length, line.has("inbound"), line.has("outbound"));
      case "partition" -> {
        manager.partition(length, false, false);
        simulation.hosts().forEach(host -> cut(host, manager, length));
      }
      case "set-clock" -> {
        clocksJumped = true;
        manager.setClock(line.duration("ahead").orElse(Duration.ZERO));
      }
      default -> throw new IllegalArgumentException("unknown fault: " + line);
    }
  }

  private void cut(SimWorkerHost host, SimManager manager, Duration length) {
    simulation
        .network()
        .cut(new SimNetwork.WorkerManagerPair(host.index(), manager.index()), length);
  }
}

package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.control.task.TaskViews;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.VolumeSpec.VolumeAvailability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Plays the user: runs script lines like a shell, and afterwards finishes what they left open. */
final class ScriptRunner {
  /** A command that takes longer continues in the background. */
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  /** The cluster is idle after this time without a Raft entry. */
  private static final Duration IDLE = Duration.ofSeconds(11);

  private final Simulation simulation;
  private final List<ScriptLine> lines = new ArrayList<>();

  ScriptRunner(Simulation simulation) {
    this.simulation = simulation;
    lines.add(simulation.setup().line());
  }

  /** Returns the lines that have run so far. */
  Script script() {
    return new Script(List.copyOf(lines));
  }

  void run(ScriptLine line) {
    lines.add(line);
    switch (line.name()) {
      case "sleep" -> simulation.runFor(ScriptLine.seconds(line.target()));
      case "idle" -> {
        Operation idle = simulation.history().begin(line, simulation.elapsed());
        simulation.runFor(Duration.ofSeconds(1));
        Result result = await(this::isIdle) ? Result.SUCCEEDED : Result.FAILED;
        idle.end(result, simulation.elapsed());
        simulation.history().countedVoters(voters(), simulation.elapsed());
      }
      default -> {
        Operation command = simulation.start(line);
        await(() -> line.isBackground() || command.hasEnded());
      }
    }
  }

  private long voters() {
    return simulation.managers().stream()
        .filter(one -> simulation.raft().votes(one.index()))
        .count();
  }

  /** A slow start or shutdown writes nothing, but an update continues after it. */
  private boolean isIdle() {
    Snapshot state = simulation.invariants().newest();
    return simulation.isQuietFor(IDLE)
        && state.tasks().stream()
            .noneMatch(task ->
                task.occupiesNode()
                    && (!task.isRunnable()
                        || task.state() == TaskState.STARTING
                        || state
                            .slot(task.serviceId(), task.slot())
                            .move()
                            .filter(move -> move.isDrain() && move.from().equals(task.node()))
                            .isPresent()));
  }

  private boolean await(BooleanSupplier condition) {
    Duration deadline = simulation.elapsed().plus(TIMEOUT);
    while (!condition.getAsBoolean() && simulation.elapsed().compareTo(deadline) < 0) {
      simulation.runFor(Duration.ofMillis(100));
    }
    return condition.getAsBoolean();
  }

  /**
   * Returns the commands without which the cluster would wait for its user or never be idle. The
   * run therefore converges only if a promotion, for example, is still possible.
   */
  List<String> closingCommands() {
    Snapshot state = simulation.invariants().newest();
    if (SwarmRecovery.isUnfinished(state)) {
      return BackupCatalog.running(state).isPresent()
          ? List.of()
          : List.of(BackupGenerator.restoreSwarm(simulation.setup()));
    }
    if (state.holdsStill()) {
      return List.of("swarm restore --finish");
    }
    List<String> commands = new ArrayList<>();
    boolean activate = simulation.setup().seed() % 2 == 1;
    for (Service service : state.services().values()) {
      Map<String, String> labels = service.spec().getAnnotations().getLabelsMap();
      if (labels.containsKey(Schedule.LABEL)
          && !labels.containsKey("dev.swarm.schedule.suspended")) {
        commands.add("swarm service update --schedule-suspended " + service.name());
      }
      if (service.stable().isPresent()) {
        commands.add(
            "swarm service "
                + (ConvergenceChecker.isPaused(service)
                        || TaskViews.of(state, service.id()).anyMatch(Task::isUnscheduled)
                    ? "rollback "
                    : "promote ")
                + service.name());
      }
    }
    for (Node node : state.nodes().values()) {
      Optional<SimWorkerHost> host = simulation.host(node.id());
      if (host.isPresent() && activate && !node.isActive()) {
        commands.add("swarm node update --availability=active " + host.get());
      } else if (host.isEmpty()
          && simulation.manager(node.id().value()).isEmpty()
          && simulation.hosts().stream().noneMatch(SimWorkerHost::isRetired)) {
        commands.add("swarm node rm --force " + node.id().value()); // a restore brought it back
      }
    }
    // The managers take an attachment that they have forgotten for another swarm's.
    ClusterVolumes.all(state)
        .filter(volume -> volume.state().getPendingDelete() && volume.state().getInUseElsewhere())
        .filter(_ -> simulation.disks().invariant().mayHaveForgotten())
        .forEach(volume -> commands.add("swarm volume rm --force " + volume.name()));
    // A restore can bring back the record of a volume whose disk was deleted.
    ClusterVolumes.all(state)
        .filter(volume -> volume.state().hasInfo() && !volume.state().getPendingDelete())
        .filter(
            volume -> simulation.disks().withId(volume.state().getInfo().getVolumeId()).isEmpty())
        .forEach(volume ->
            commands.add(
                (volume.spec().getAvailability() == VolumeAvailability.DRAIN
                        ? "swarm volume rm "
                            + (volume.state().getInUseElsewhere() ? "--force " : "")
                        : "swarm volume update --availability=drain ")
                    + volume.name()));
    return commands.stream().sorted().toList();
  }
}

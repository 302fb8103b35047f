package dev.swarm.worker.agent.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.scripted.FaultyDisk;
import dev.swarm.worker.scripted.ScriptedEngine;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.Tuple.Tuple3;

final class TaskSetProperties {
  enum SimulatedEvent {
    READY,
    RUN,
    SHUTDOWN,
    REMOVE,
    EXIT_0,
    EXIT_1,
    ENGINE_AWAY,
    ENGINE_BACK,
    PREPARE_FAILS,
    DISK_FULL,
    HEARD,
    UNHEARD,
    CRASH
  }

  @Provide
  Arbitrary<List<Tuple3<SimulatedEvent, Integer, Integer>>> stories() {
    return Combinators.combine(
            Arbitraries.of(SimulatedEvent.values()),
            Arbitraries.integers().between(1, 3),
            Arbitraries.integers().between(0, 200))
        .as((simulatedEvent, task, millis) -> Tuple.of(simulatedEvent, task, millis))
        .list()
        .ofMaxSize(25);
  }

  @Property(tries = 400)
  void statusesNeverRegressAndTasksReachDesiredState(
      @ForAll("stories") List<Tuple3<SimulatedEvent, Integer, Integer>> scenario)
      throws IOException {
    Simulation simulation = new Simulation();
    for (Tuple3<SimulatedEvent, Integer, Integer> step : scenario) {
      simulation.act(step.get1(), "t" + step.get2());
      simulation.loop.passMillis(step.get3());
    }
    simulation.heal();
    simulation.loop.passMillis(120_000);
    simulation.check();
    int calls = simulation.engine.calls;
    simulation.loop.passMillis(60_000);
    assertEquals(calls, simulation.engine.calls, "a node at rest leaves its engine alone");
  }

  private static final class Simulation implements TaskSet.Listener {
    private final VirtualTime loop = new VirtualTime();
    private final ScriptedEngine engine = new ScriptedEngine(loop);
    private final FaultyDisk disk = new FaultyDisk();
    private final TreeMap<String, TaskState> desiredStates = new TreeMap<>();
    private final TreeMap<String, TaskState> seen = new TreeMap<>();
    private boolean everFull;
    private TaskSet tasks = open();

    private TaskSet open() {
      return new TaskSet(engine, disk, loop, loop, () -> AssignmentSet.EMPTY, this);
    }

    @Override
    public void status(Task task, TaskStatus status) {
      TaskState before = seen.getOrDefault(task.getId(), TaskState.NEW);
      assertTrue(
          status.getState().getNumber() >= before.getNumber(),
          () -> task.getId() + " went from " + before + " to " + status.getState());
      seen.put(task.getId(), status.getState());
    }

    @Override
    public void gone(String taskId) {}

    void act(SimulatedEvent simulatedEvent, String id) throws IOException {
      switch (simulatedEvent) {
        case READY -> setDesiredState(id, TaskState.READY);
        case RUN -> setDesiredState(id, TaskState.RUNNING);
        case SHUTDOWN -> setDesiredState(id, TaskState.SHUTDOWN);
        case REMOVE -> {
          desiredStates.put(id, TaskState.REMOVE);
          tasks.apply(new TaskChanges(List.of(), List.of(), List.of(id)));
        }
        case EXIT_0 -> engine.exit(id, 0);
        case EXIT_1 -> engine.exit(id, 1);
        case ENGINE_AWAY -> engine.stopFails = true;
        case ENGINE_BACK -> engine.stopFails = false;
        case PREPARE_FAILS -> engine.prepareFails = engine.prepareFails.isEmpty() ? "no image" : "";
        case DISK_FULL -> {
          disk.broken = !disk.broken;
          everFull = true;
        }
        case HEARD -> tasks.heard();
        case UNHEARD -> tasks.unheard();
        case CRASH -> crash();
      }
    }

    /** Sets a task's desired state, which can only advance. Task IDs are never reused. */
    private void setDesiredState(String id, TaskState state) {
      TaskState old = desiredStates.getOrDefault(id, TaskState.NEW);
      if (old.getNumber() >= state.getNumber()) {
        return;
      }
      desiredStates.put(id, state);
      tasks.apply(new TaskChanges(List.of(task(id, state)), List.of(), List.of()));
    }

    private void crash() throws IOException {
      if (disk.broken) {
        return;
      }
      disk.broken = true;
      tasks.close();
      disk.broken = false;
      if (everFull) {
        // Statuses reported while the disk was full were not persisted.
        seen.clear();
      }
      tasks = open();
      tasks.restore();
      assign();
    }

    private void assign() {
      AssignmentSet known = AssignmentSet.remembered(tasks.tasks());
      TreeMap<String, Task> wanted = new TreeMap<>();
      desiredStates.forEach((id, state) -> {
        if (state != TaskState.REMOVE) {
          wanted.put(id, task(id, state));
        }
      });
      List<String> removed =
          known.tasks().keySet().stream().filter(id -> !wanted.containsKey(id)).toList();
      tasks.apply(new TaskChanges(List.copyOf(wanted.values()), List.of(), removed));
    }

    void heal() {
      engine.stopFails = false;
      engine.prepareFails = "";
      disk.broken = false;
      tasks.heard();
    }

    void check() {
      desiredStates.forEach(this::check);
      assertEquals(
          desiredStates.values().stream().filter(state -> state != TaskState.REMOVE).count(),
          disk.size());
    }

    private void check(String id, TaskState setDesiredState) {
      boolean running = engine.isRunning(id);
      TaskState state = seen.getOrDefault(id, TaskState.NEW);
      switch (setDesiredState) {
        case READY -> assertTrue(state == TaskState.READY || Step.ended(state), state::name);
        case RUNNING -> {
          assertTrue(state == TaskState.RUNNING || Step.ended(state), state::name);
          assertEquals(state == TaskState.RUNNING, running);
        }
        case SHUTDOWN -> {
          assertTrue(Step.ended(state), state::name);
          assertTrue(!running);
        }
        default -> assertTrue(!engine.boxes.containsKey(id));
      }
    }

    private static Task task(String id, TaskState desired) {
      return Task.newBuilder()
          .setId(id)
          .setDesiredState(desired)
          .setStatus(TaskStatus.newBuilder().setState(TaskState.ASSIGNED))
          .build();
    }
  }
}

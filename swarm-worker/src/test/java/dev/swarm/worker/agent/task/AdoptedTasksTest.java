package dev.swarm.worker.agent.task;

import static docker.swarmkit.v1.TaskState.COMPLETE;
import static docker.swarmkit.v1.TaskState.FAILED;
import static docker.swarmkit.v1.TaskState.READY;
import static docker.swarmkit.v1.TaskState.RUNNING;
import static docker.swarmkit.v1.TaskState.SHUTDOWN;
import static docker.swarmkit.v1.TaskState.STARTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.os.MemoryDisk;
import dev.swarm.worker.scripted.ScriptedEngine;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AdoptedTasksTest implements TaskSet.Listener {
  private final VirtualTime loop = new VirtualTime();
  private final ScriptedEngine engine = new ScriptedEngine(loop);
  private final MemoryDisk disk = new MemoryDisk();
  private final Map<String, TaskState> reported = new HashMap<>();

  @Override
  public void status(Task task, TaskStatus status) {
    reported.put(task.getId(), status.getState());
  }

  @Override
  public void gone(String taskId) {}

  private TaskSet startAgent() throws IOException {
    TaskSet tasks = new TaskSet(engine, disk, loop, loop, () -> AssignmentSet.EMPTY, this);
    tasks.restore();
    tasks.heard();
    loop.passMillis(100);
    return tasks;
  }

  private static Task task(String id, TaskState state, TaskState desired) {
    Task.Builder task = Task.newBuilder().setId(id).setDesiredState(desired);
    task.getStatusBuilder().setState(state);
    task.getSpecBuilder().getContainerBuilder().setImage("nginx");
    return task.build();
  }

  private void assign(TaskSet tasks, Task... assigned) {
    tasks.apply(new TaskChanges(List.of(assigned), List.of(), List.of()));
    loop.passMillis(5000);
  }

  @Test
  void unfinishedTasksGetNewContainersAndFinishedTasksDoNot() throws IOException {
    AdoptedTasks.expect(disk);

    assign(
        startAgent(),
        task("running", RUNNING, RUNNING),
        task("starting", STARTING, RUNNING),
        task("held", READY, READY),
        task("job", RUNNING, COMPLETE),
        task("done", COMPLETE, COMPLETE),
        task("failed", FAILED, RUNNING),
        task("stopping", RUNNING, SHUTDOWN));

    assertEquals(
        Map.of(
            "running", RUNNING,
            "starting", RUNNING,
            "held", READY,
            "job", RUNNING,
            "done", COMPLETE,
            "failed", FAILED,
            "stopping", SHUTDOWN),
        reported);
    assertEquals(Set.of("running", "starting", "held", "job"), engine.boxes.keySet());
    assertEquals(3, engine.starts);
  }

  @Test
  void tasksRestartAfterTheAgentRestartedAndTheEngineCameBackLate() throws IOException {
    AdoptedTasks.expect(disk);
    startAgent().close();
    engine.away = true;
    assign(startAgent(), task("db", RUNNING, RUNNING));
    assertEquals(TaskState.PREPARING, reported.get("db"));

    engine.away = false;
    loop.passMillis(10_000);

    assertTrue(engine.isRunning("db"));
    assertEquals(RUNNING, reported.get("db"));
  }

  @Test
  void exitedContainerOfAKilledEngineIsReplacedBeforeTheOrphanCleanerRuns() throws IOException {
    AdoptedTasks.expect(disk);
    ScriptedEngine.FakeContainer exited = new ScriptedEngine.FakeContainer();
    exited.ended.complete(null);
    engine.boxes.put("db", exited);
    engine.away = true;
    TaskSet tasks = startAgent();
    engine.away = false;

    assign(tasks, task("db", RUNNING, RUNNING));

    assertEquals(RUNNING, reported.get("db"));
    assertTrue(engine.isRunning("db"));
  }

  @Test
  void taskWaitsForItsSecretDriverAfterAdoptionAndAfterARestart() throws IOException {
    AdoptedTasks.expect(disk);
    TaskSet first = startAgent();
    assign(first, task("db", RUNNING, TaskState.ACCEPTED));
    assertEquals(TaskState.ACCEPTED, reported.get("db"));
    engine.away = true;
    assign(first, task("db", RUNNING, RUNNING));
    assertEquals(TaskState.PREPARING, reported.get("db"));
    first.close();

    engine.away = false;
    TaskSet second = startAgent();
    assign(second, task("db", RUNNING, TaskState.ACCEPTED));
    assertEquals(Set.of(), engine.boxes.keySet());

    assign(second, task("db", RUNNING, RUNNING));
    assign(second, task("db", RUNNING, TaskState.ACCEPTED));
    assertTrue(engine.isRunning("db"));
  }

  @Test
  void onlyTheFirstAssignmentSetIsRestarted() throws IOException {
    AdoptedTasks.expect(disk);
    TaskSet first = startAgent();
    assign(first);
    first.close();

    assign(startAgent(), task("lost", RUNNING, RUNNING));

    assertEquals(FAILED, reported.get("lost"));
    assertEquals(0, engine.starts);
  }
}

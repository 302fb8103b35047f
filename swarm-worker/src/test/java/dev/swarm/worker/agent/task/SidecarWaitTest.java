package dev.swarm.worker.agent.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.os.MemoryDisk;
import dev.swarm.worker.scripted.ScriptedEngine;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SidecarWaitTest implements TaskSet.Listener {
  private static final String WAITS = "waiting for the sidecar's owner vpn";

  private final VirtualTime loop = new VirtualTime();
  private final ScriptedEngine engine = new ScriptedEngine(loop);
  private final TaskSet tasks =
      new TaskSet(engine, new MemoryDisk(), loop, loop, () -> AssignmentSet.EMPTY, this);

  @BeforeEach
  void start() throws IOException {
    tasks.restore();
    tasks.heard();
  }

  @Override
  public void status(Task task, TaskStatus status) {}

  @Override
  public void gone(String taskId) {}

  private static Task.Builder task(String id, RestartCondition restart) {
    Task.Builder task = Task.newBuilder().setId(id).setSlot(1).setDesiredState(TaskState.RUNNING);
    task.getStatusBuilder().setState(TaskState.ASSIGNED);
    task.getSpecBuilder().getContainerBuilder().setImage("busybox");
    task.getSpecBuilder().getRestartBuilder().setCondition(restart);
    return task;
  }

  private static Task.Builder owner() {
    return task("owner", RestartCondition.ANY);
  }

  private static Task.Builder sidecar() {
    Task.Builder task = task("sidecar", RestartCondition.NONE).setOwnerTaskId("owner");
    task.getServiceAnnotationsBuilder().putLabels(Sidecar.OWNER_LABEL, "vpn");
    return task;
  }

  private void assign(Task.Builder task) {
    tasks.apply(new TaskChanges(List.of(task.build()), List.of(), List.of()));
    loop.passMillis(1000);
  }

  private TaskStatus status(String id) {
    return tasks.status(id).orElseThrow();
  }

  private void crashOwner() {
    engine.exit("owner", 1);
    engine.endWith("sidecar", TaskPhrase.OWNER_ENDED.text());
    loop.passMillis(120_000);
  }

  @Test
  void sidecarFollowsEachStepOfItsOwnerButDoesNotWaitForItsHealth() {
    assign(sidecar());
    assertEquals(WAITS, status("sidecar").getErr());
    assertEquals(Set.of(), engine.boxes.keySet());

    assign(owner().setDesiredState(TaskState.READY));
    assertEquals(TaskState.READY, status("sidecar").getState());
    assertEquals(WAITS, status("sidecar").getErr());

    engine.healthMillis = 60_000;
    assign(owner());
    assertEquals(TaskState.STARTING, status("owner").getState());
    assertTrue(engine.isRunning("sidecar"));
  }

  @Test
  void sidecarWithoutAnOwnerTaskOrWithAnEndedOneGetsNoContainer() {
    assign(owner());
    assign(sidecar().clearOwnerTaskId());
    engine.exit("owner", 1);
    loop.passMillis(1000);
    assign(sidecar());

    assertEquals(WAITS, status("sidecar").getErr());
    assertEquals(Set.of("owner"), engine.boxes.keySet());
  }

  @Test
  void ownersEndIsAFailureEvenBeforeTheSidecarStarts() {
    assign(owner());
    engine.prepareFails = TaskPhrase.OWNER_ENDED.text();
    assign(sidecar());

    assertEquals(TaskState.FAILED, status("sidecar").getState());
  }

  @Test
  void withoutAManagerTheSidecarFollowsItsOwnersRestartDespiteItsOwnPolicy() {
    assign(owner());
    assign(sidecar());
    tasks.unheard();
    crashOwner();

    assertTrue(engine.isRunning("owner"));
    assertTrue(engine.isRunning("sidecar"));
    assertEquals(4, engine.starts);
  }

  @Test
  void withoutAManagerTheSidecarStaysDownWithItsOwnerAndIsReportedLater() {
    assign(task("owner", RestartCondition.NONE));
    assign(sidecar());
    tasks.unheard();
    crashOwner();
    assertFalse(engine.isRunning("sidecar"));

    tasks.heard();
    loop.passMillis(1000);
    assertEquals(TaskState.FAILED, status("sidecar").getState());
    assertEquals(TaskPhrase.OWNER_ENDED.text(), status("sidecar").getErr());
  }
}

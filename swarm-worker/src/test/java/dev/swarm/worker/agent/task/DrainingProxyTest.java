package dev.swarm.worker.agent.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.spec.ProxyDrain;
import dev.swarm.core.model.spec.StopGrace;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import dev.swarm.worker.os.MemoryDisk;
import dev.swarm.worker.scripted.ScriptedEngine;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class DrainingProxyTest implements TaskSet.Listener {
  private final VirtualTime loop = new VirtualTime();
  private final ScriptedEngine containers = new ScriptedEngine(loop);
  private final List<Long> graceSeconds = new ArrayList<>();
  private final Engine engine =
      new ForwardingEngine(containers) {
        @Override
        public CompletionStage<Unit> stop(Task task) {
          graceSeconds.add(StopGrace.of(task.getSpec()).toSeconds());
          return new CompletableFuture<>();
        }
      };
  private final MemoryDisk disk = new MemoryDisk();
  private TaskSet tasks;

  DrainingProxyTest() throws IOException {
    tasks = startAgent();
    assign("old", TaskState.RUNNING);
    assign("old", TaskState.SHUTDOWN);
  }

  private TaskSet startAgent() throws IOException {
    TaskSet started = new TaskSet(engine, disk, loop, loop, () -> AssignmentSet.EMPTY, this);
    started.restore();
    started.heard();
    return started;
  }

  @Override
  public void status(Task task, TaskStatus status) {}

  @Override
  public void gone(String taskId) {}

  private void assign(String id, TaskState desired) {
    Task.Builder task = Task.newBuilder().setId(id).setDesiredState(desired);
    task.getServiceAnnotationsBuilder().setName("swarm-proxy");
    task.getStatusBuilder().setState(TaskState.ASSIGNED);
    task.getSpecBuilder()
        .getContainerBuilder()
        .addCommand(ProxyDrain.SCRIPT_NAME)
        .addMounts(
            Mount.newBuilder().setType(Mount.Type.VOLUME).setSource("logs").setTarget("/logs"))
        .getStopGracePeriodBuilder()
        .setSeconds(30);
    tasks.apply(new TaskChanges(List.of(task.build()), List.of(), List.of()));
    loop.passMillis(1000);
  }

  @Test
  void markForRemovalShortensTheGracePeriod() {
    assign("old", TaskState.SHUTDOWN);
    assign("old", TaskState.REMOVE);
    assertEquals(List.of(3600L, 30L), graceSeconds);
  }

  @Test
  void leavingTheSwarmShortensTheGracePeriod() {
    tasks.removeAll(() -> {});
    assertEquals(List.of(3600L, 30L), graceSeconds);
  }

  @Test
  void restartedAgentContinuesTheDrainAndStartsNewTasks() throws IOException {
    tasks.close();
    tasks = startAgent();
    assign("new", TaskState.RUNNING);
    assertTrue(containers.isRunning("new"));
    assertEquals(List.of(3600L, 3600L), graceSeconds);
  }
}

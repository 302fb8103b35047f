package dev.swarm.worker.agent.task;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskStatusWarningsTest {
  @Test
  void engineWarningsStayInStatusMessageWithoutDuplicates() {
    Unit unit = new Unit(ContainerStatus.getDefaultInstance(), List.of(), List.of("a", "b"));
    TaskStatus ready =
        TaskStatusMapper.reached(TaskStatus.getDefaultInstance(), TaskState.READY, "prepared", unit)
            .build();
    TaskStatus running =
        TaskStatusMapper.reached(ready, TaskState.RUNNING, "started", unit).build();
    assertEquals("started; warning: a; warning: b", running.getMessage());
    assertEquals("", running.getErr());
    assertEquals(
        "finished; warning: a; warning: b",
        TaskStatusMapper.exited(running, new Exit(Unit.NONE, "")).getMessage());
    assertEquals(
        running.getMessage(),
        TaskStatusMapper.exited(running, new Exit(Unit.NONE, "failed")).getMessage());
  }
}

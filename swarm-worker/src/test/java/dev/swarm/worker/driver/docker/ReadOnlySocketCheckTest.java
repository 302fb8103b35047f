package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.Task;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReadOnlySocketCheckTest {
  @Test
  void labelledTaskIsRejectedUnlessItsSocketWasReplaced() {
    AllowedPrivileges privileges = new AllowedPrivileges(Set.of());
    Task.Builder task = Task.newBuilder();
    task.getSpecBuilder().getContainerBuilder().putLabels("dev.swarm.socket", "read-only");
    assertThrows(EngineException.class, () -> privileges.check(task.build()));

    task.getAnnotationsBuilder().putLabels("dev.swarm.socket", "read-only");
    privileges.check(task.build());
  }
}

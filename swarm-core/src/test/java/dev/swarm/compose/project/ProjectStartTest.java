package dev.swarm.compose.project;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProjectStartTest {
  /** A swarm with one task, for which every wait fails. */
  private record OneTask(TaskState state) implements ProjectStart.Services<String> {
    @Override
    public List<Task> tasks(List<Service> services) {
      Task.Builder task = Task.newBuilder().setServiceId("s1").setDesiredState(TaskState.RUNNING);
      task.getStatusBuilder().setState(state);
      return List.of(task.build());
    }

    @Override
    public String update(Service service, Predicate<ServiceSpec.Builder> edit) {
      throw new AssertionError("the service is not stopped");
    }

    @Override
    public ApplyDataResponse apply(ApplyDataRequest request) {
      throw new AssertionError("the service has no files");
    }

    @Override
    public Optional<String> startExited(Service service) {
      return Optional.empty();
    }

    @Override
    public String unchanged(Service service) {
      return service.getId();
    }

    @Override
    public boolean await(List<String> changes) {
      return changes.isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"RUNNING, true", "PENDING, false", "REJECTED, false"})
  void repeatedStartWaitsForATaskThatDoesNotRun(TaskState state, boolean succeeds)
      throws IOException {
    Service.Builder service = Service.newBuilder().setId("s1");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);

    assertEquals(
        succeeds,
        new ProjectStart<>(new OneTask(state), false)
            .runUnchanged(Optional.empty(), List.of(service.build())));
  }
}

package dev.swarm.compose.project;

import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lists the steps of {@code compose stop}, {@code start} and {@code restart} for a caller that
 * lacks the project's files, and that does not wait.
 */
public final class ProjectSwitch {
  /** A request about one service. */
  public sealed interface Step {}

  /** Changes the service's spec. */
  public record Edit(Service service, Consumer<ServiceSpec.Builder> change) implements Step {}

  /** Replaces the service's tasks that have exited, if there are any. */
  public record StartExited(Service service) implements Step {}

  private ProjectSwitch() {}

  public static List<Step> stop(List<Service> services) {
    return services.stream()
        .filter(service -> ProjectStops.canStop(service.getSpec()))
        .<Step>map(service -> new Edit(service, ProjectStops::stop))
        .toList();
  }

  /** With {@code restart}, the running tasks are replaced too. */
  public static List<Step> start(List<Service> services, boolean restart) throws IOException {
    Recorder recorder = new Recorder(new ArrayList<>());
    var _ = new ProjectStart<>(recorder, restart).runUnchanged(Optional.empty(), services);
    return recorder.steps();
  }

  /** Collects the requests that a start would wait for. */
  private record Recorder(List<Step> steps) implements ProjectStart.Services<Step> {
    @Override
    public Step update(Service service, Predicate<ServiceSpec.Builder> edit) {
      // An edit fails only if it sends files.
      return new Edit(
          service,
          spec -> {
            var _ = edit.test(spec);
          });
    }

    @Override
    public Optional<Step> startExited(Service service) {
      return Optional.of(unchanged(service));
    }

    @Override
    public Step unchanged(Service service) {
      return new StartExited(service);
    }

    @Override
    public boolean await(List<Step> changes) {
      steps.addAll(changes);
      return true;
    }

    @Override
    public List<Task> tasks(List<Service> services) {
      throw new IllegalStateException("a start without files reads no tasks");
    }

    @Override
    public ApplyDataResponse apply(ApplyDataRequest request) {
      throw new IllegalStateException("a start without files sends no data");
    }
  }
}

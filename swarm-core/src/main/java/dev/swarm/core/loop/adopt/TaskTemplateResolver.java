package dev.swarm.core.loop.adopt;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskTemplate;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the templates of imported tasks. A task that Docker considers up to date must be up to
 * date here too, or the adoption would start a rolling update.
 */
final class TaskTemplateResolver {
  private static final docker.swarmkit.v1.Service NO_SERVICE =
      docker.swarmkit.v1.Service.getDefaultInstance();

  private final Map<String, docker.swarmkit.v1.Service> originals = new HashMap<>();

  /** Tasks with equal templates share one object. */
  private final Map<Task, TaskTemplate> shared = new HashMap<>();

  TaskTemplateResolver(DockerState docker) {
    docker.services().forEach(service -> originals.put(service.getId(), service));
  }

  /**
   * Returns the template for {@code task}.
   *
   * @param service the converted service; null for an attachment task or a removed service
   */
  TaskTemplate resolve(Task task, @Nullable Service service) {
    var original = originals.getOrDefault(task.getServiceId(), NO_SERVICE);
    TaskSpec spec = SpecNormalizer.task(task.getSpec(), original.getSpec());
    if (service == null || !isCurrentInDocker(task, spec, original, service.spec())) {
      return own(task, spec, ServiceConverter.taskEndpoint(task.getEndpoint()));
    }
    TaskTemplate current = service.template();
    if (spec.equals(current.spec()) && task.getServiceAnnotations().equals(current.service())) {
      return current;
    }
    // The task keeps the spec that it was created with, unless that would make it outdated.
    TaskTemplate own = own(task, spec, service.endpoint());
    return own.runsLike(current) && hasSamePullOptions(spec, current.spec()) ? own : current;
  }

  private TaskTemplate own(Task task, TaskSpec spec, Endpoint endpoint) {
    Task.Builder key =
        Task.newBuilder()
            .setServiceId(task.getServiceId())
            .setSpecVersion(task.getSpecVersion())
            .setServiceAnnotations(task.getServiceAnnotations())
            .setSpec(spec)
            .setEndpoint(endpoint);
    if (task.hasJobIteration()) {
      key.setJobIteration(task.getJobIteration());
    }
    return shared.computeIfAbsent(key.build(), TaskTemplateResolver::template);
  }

  private static TaskTemplate template(Task task) {
    return TaskTemplate.of(
            new ServiceId(task.getServiceId()),
            task.getSpecVersion().getIndex(),
            task.getServiceAnnotations(),
            task.getSpec(),
            task.getEndpoint())
        .withJobIteration(
            task.hasJobIteration()
                ? OptionalLong.of(task.getJobIteration().getIndex())
                : OptionalLong.empty());
  }

  /**
   * Whether Docker would keep the task. It compares spec versions first, and otherwise ignores
   * registry credentials and placement. If the placement differs, it ignores the endpoint as well.
   */
  private static boolean isCurrentInDocker(
      Task task, TaskSpec spec, docker.swarmkit.v1.Service service, ServiceSpec serviceSpec) {
    if (task.hasJobIteration()) {
      return task.getJobIteration().equals(service.getJobStatus().getJobIteration());
    }
    if (task.hasSpecVersion()
        && service.hasSpecVersion()
        && task.getSpecVersion().equals(service.getSpecVersion())) {
      return true;
    }
    TaskSpec wanted = serviceSpec.getTask();
    return comparable(spec).equals(comparable(wanted))
        && (!task.hasEndpoint()
            || task.getEndpoint().getSpec().equals(serviceSpec.getEndpoint())
            || (!spec.getPlacement().equals(wanted.getPlacement())
                && hasSamePullOptions(spec, wanted)));
  }

  private static TaskSpec comparable(TaskSpec spec) {
    TaskSpec.Builder settings = spec.toBuilder().clearPlacement();
    if (spec.hasContainer()) {
      settings.getContainerBuilder().clearPullOptions();
    }
    return settings.build();
  }

  private static boolean hasSamePullOptions(TaskSpec one, TaskSpec other) {
    return one.getContainer().getPullOptions().equals(other.getContainer().getPullOptions());
  }
}

package dev.swarm.compose;

import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.spec.ContainerOption;
import dev.swarm.core.spec.ProjectLabels;
import dev.swarm.core.spec.StackLabel;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.HealthConfig;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;

/** Derives the job of {@code swarm compose run} from a project's service. */
public final class ProjectJob {
  private static final int NAME_LENGTH_MAX = 63;

  private ProjectJob() {}

  /**
   * Returns a job with the service's image, networks, files and volumes. It has no ports and no DNS
   * aliases, so it gets none of the service's traffic.
   */
  public static ServiceSpec.Builder of(ServiceSpec service, List<ServiceSpec> deployed) {
    ServiceSpec.Builder job = ServiceSpec.newBuilder().setTask(service.getTask());
    job.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
    job.getAnnotationsBuilder()
        .setName(freeName(service.getAnnotations().getName(), deployed))
        .putLabels(StackNamespace.LABEL, StackLabel.of(service.getAnnotations()))
        .putAllLabels(ContainerOption.replacingTasks(service.getAnnotations().getLabelsMap()));
    TaskSpec.Builder task = job.getTaskBuilder().clearRestart();
    task.getRestartBuilder().setCondition(docker.swarmkit.v1.RestartPolicy.RestartCondition.NONE);
    task.getNetworksBuilderList().forEach(NetworkAttachmentConfig.Builder::clearAliases);
    if (!task.hasContainer()) {
      throw new ComposeError(
          "cannot run a command for service "
              + service.getAnnotations().getName()
              + ": it has no image");
    }
    ContainerSpec.Builder container = task.getContainerBuilder().setTty(false).setOpenStdin(false);
    container.setHealthcheck(HealthConfig.newBuilder().addTest("NONE"));
    container.getMountsBuilderList().stream()
        .filter(mount -> ProjectLabels.isAnonymous(mount.build()))
        .forEach(mount -> mount.clearSource().clearVolumeOptions());
    return job;
  }

  /** Names are reused, because the managers remember each service that wrote a volume. */
  private static String freeName(String service, List<ServiceSpec> deployed) {
    for (int number = 1; ; number++) {
      String suffix = "-run-" + number;
      String name =
          service.substring(0, Math.min(service.length(), NAME_LENGTH_MAX - suffix.length()))
              + suffix;
      if (deployed.stream().noneMatch(other -> other.getAnnotations().getName().equals(name))) {
        return name;
      }
    }
  }
}

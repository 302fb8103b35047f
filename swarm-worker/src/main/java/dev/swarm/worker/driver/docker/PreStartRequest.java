package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.spec.LifecycleHook;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.HealthConfig;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Derives the container of a {@code pre_start} hook from its task. It has the task's labels, so it
 * is removed with the task, and the task's addresses, which the task's container does not use yet.
 */
final class PreStartRequest {
  private static final String SUFFIX = ".pre_start-";
  private static final Pattern NAME = Pattern.compile(".*" + Pattern.quote(SUFFIX) + "\\d+");

  private PreStartRequest() {}

  static String name(Task task, int index) {
    return ContainerCreateRequest.name(task) + SUFFIX + index;
  }

  /** Whether a container of the engine's list is a hook's. A task's name ends with its ID. */
  static boolean isHook(JsonNode listed) {
    String name = listed.path("Labels").path(ContainerCreateRequest.LABEL + "task.name").asText();
    return NAME.matcher(name).matches();
  }

  /**
   * Returns a task from which the hook's container can be created.
   *
   * @param main the task's own container
   */
  static Task of(
      Task task,
      LifecycleHook hook,
      int index,
      ResolvedTaskImages images,
      InspectedContainer main) {
    Task.Builder step = task.toBuilder().clearEndpoint().clearNetworks();
    task.getNetworksList().stream()
        .filter(attachment -> !attachment.getNetwork().getSpec().getIngress())
        .forEach(step::addNetworks);
    step.getAnnotationsBuilder().setName(name(task, index));
    step.getServiceAnnotationsBuilder().removeLabels(ExecLabels.ATTACH);
    if (hook.privileged()) {
      step.getServiceAnnotationsBuilder().putLabels(ContainerOption.PRIVILEGED.label(), "true");
    }
    ContainerSpec.Builder container = step.getSpecBuilder().getContainerBuilder();
    container
        .clearArgs()
        .addAllArgs(hook.command())
        .clearTty()
        .clearOpenStdin()
        .setHealthcheck(HealthConfig.newBuilder().addTest("NONE"));
    if (!hook.image().isEmpty()) {
      container.setImage(images.reference(hook.image()));
    }
    if (!hook.user().isEmpty()) {
      container.setUser(hook.user());
    }
    if (!hook.workingDir().isEmpty()) {
      container.setDir(hook.workingDir());
    }
    overrideEnvironment(container, hook.environment());
    shareVolumes(container, main);
    return step.build();
  }

  private static void overrideEnvironment(ContainerSpec.Builder container, List<String> entries) {
    Set<String> names =
        entries.stream().map(entry -> TextSplitter.pair(entry).key()).collect(Collectors.toSet());
    List<String> inherited =
        container.getEnvList().stream()
            .filter(entry -> !names.contains(TextSplitter.pair(entry).key()))
            .toList();
    container.clearEnv().addAllEnv(inherited).addAllEnv(entries);
  }

  /** Adds the anonymous volumes of the task's container. Only the task's image fills a volume. */
  private static void shareVolumes(ContainerSpec.Builder container, InspectedContainer main) {
    List<Mount> named =
        container.getMountsList().stream()
            .filter(mount -> mount.getType() != Mount.Type.VOLUME || !mount.getSource().isEmpty())
            .toList();
    container.clearMounts().addAllMounts(named);
    for (JsonNode mounted : main.inspected().path("Mounts")) {
      String volume = mounted.path("Name").asText();
      if (mounted.path("Type").asText().equals("volume")
          && named.stream().noneMatch(mount -> mount.getSource().equals(volume))) {
        container
            .addMountsBuilder()
            .setType(Mount.Type.VOLUME)
            .setSource(volume)
            .setTarget(mounted.path("Destination").asText())
            .setReadonly(!mounted.path("RW").asBoolean());
      }
    }
    container.getMountsBuilderList().stream()
        .filter(mount -> mount.getType() == Mount.Type.VOLUME)
        .forEach(mount -> mount.getVolumeOptionsBuilder().setNocopy(true));
  }
}

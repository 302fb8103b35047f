package dev.swarm.compose.file;

import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.VolumeSpec;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The active services that a command applies to.
 *
 * @param named those that the user named, or else all
 * @param all also their dependencies, if {@code withDependencies}
 */
public record ServiceSelection(Set<String> named, Set<String> all, boolean withDependencies) {
  public static ServiceSelection of(
      Mapping services, List<String> names, boolean withDependencies) {
    Set<String> named = names.isEmpty() ? services.names() : new LinkedHashSet<>(names);
    Set<String> all = new LinkedHashSet<>();
    for (Deque<String> open = new ArrayDeque<>(named); !open.isEmpty(); ) {
      String name = open.remove();
      if (services.has(name) && all.add(name) && withDependencies && !names.isEmpty()) {
        open.addAll(services.child(name).child("depends_on").names());
      }
    }
    return new ServiceSelection(named, all, withDependencies);
  }

  /** Removes the other services from a stack, and the objects that only they use. */
  public StackSpec.Builder applyTo(StackSpec.Builder spec, StackNamespace stack) {
    if (spec.getServicesCount() == all.size()) {
      return spec;
    }
    StackSpec.Builder result = StackSpec.newBuilder();
    Set<String> used = new HashSet<>();
    for (StackService service : spec.getServicesList()) {
      if (all.contains(stack.descope(service.getSpec().getAnnotations().getName()))) {
        result.addServices(
            service.toBuilder()
                .clearAfter()
                .addAllAfter(
                    service.getAfterList().stream()
                        .filter(after -> all.contains(stack.descope(after.getService())))
                        .toList()));
        TaskSpec.Builder task = service.getSpec().getTask().toBuilder();
        task.getNetworksList().forEach(network -> used.add("network " + network.getTarget()));
        TaskFiles.editSecrets(task).forEach(secret -> used.add("secret " + secret.getSecretName()));
        TaskFiles.editConfigs(task).forEach(config -> used.add("config " + config.getConfigName()));
        service
            .getSpec()
            .getTask()
            .getContainer()
            .getMountsList()
            .forEach(mount -> used.add("mount " + mount.getSource()));
      }
    }
    for (VolumeSpec volume : spec.getVolumesList()) {
      if (used.contains("mount " + volume.getAnnotations().getName())
          || used.contains("mount " + ClusterVolumes.GROUP + volume.getGroup())) {
        result.addVolumes(volume);
        volume.getSecretsList().forEach(secret -> used.add("secret " + secret.getSecret()));
      }
    }
    spec.getNetworksList().stream()
        .filter(each -> used.contains("network " + each.getAnnotations().getName()))
        .forEach(result::addNetworks);
    spec.getSecretsList().stream()
        .filter(each -> used.contains("secret " + each.getAnnotations().getName()))
        .forEach(result::addSecrets);
    spec.getConfigsList().stream()
        .filter(each -> used.contains("config " + each.getAnnotations().getName()))
        .forEach(result::addConfigs);
    return result;
  }
}

package dev.swarm.worker.driver.docker;

import dev.swarm.core.model.spec.LifecycleHooks;
import docker.swarmkit.v1.GenericResource;
import docker.swarmkit.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/** Builds a container's environment variables from its spec and its assigned generic resources. */
final class ContainerEnvBuilder {
  private ContainerEnvBuilder() {}

  static List<String> of(Task task) {
    TreeMap<String, List<String>> given = new TreeMap<>();
    for (GenericResource resource : task.getAssignedGenericResourcesList()) {
      switch (resource.getResourceCase()) {
        case NAMED_RESOURCE_SPEC ->
            given
                .computeIfAbsent(
                    resource.getNamedResourceSpec().getKind(), kind -> new ArrayList<>())
                .add(resource.getNamedResourceSpec().getValue());
        case DISCRETE_RESOURCE_SPEC ->
            given
                .computeIfAbsent(
                    resource.getDiscreteResourceSpec().getKind(), kind -> new ArrayList<>())
                .add(Long.toString(resource.getDiscreteResourceSpec().getValue()));
        case RESOURCE_NOT_SET -> {}
      }
    }
    List<String> env = new ArrayList<>(task.getSpec().getContainer().getEnvList());
    env.removeIf(LifecycleHooks::isEntry);
    given.forEach((kind, values) ->
        env.add(
            ("DOCKER_RESOURCE_" + kind).toUpperCase(Locale.ROOT) + "=" + String.join(",", values)));
    return env;
  }
}

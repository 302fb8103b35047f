package dev.swarm.compose.file;

import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.RoutePorts;
import dev.swarm.v1.ImageVolumes;
import dev.swarm.v1.StackPlan;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Converts a Compose service's routes. Route labels under {@code labels} move to the service, so
 * changing them restarts no task, and a one-off container never has them.
 */
public final class ComposeRoutes {
  private ComposeRoutes() {}

  static void convert(Mapping service, ServiceSpec.Builder spec) {
    Map<String, String> labels = plainLabels(service);
    labels.keySet().forEach(key -> spec.getTaskBuilder().getContainerBuilder().removeLabels(key));
    labels.keySet().removeIf(spec.getAnnotations()::containsLabels);
    spec.getAnnotationsBuilder().putAllLabels(labels);
    // A stack file's "expose" is not validated.
    if (service.get("expose").orElse(null) instanceof Sequence ports) {
      RoutePorts.expose(
          spec,
          RoutePorts.parse(
              ports.items().stream()
                  .map(port -> port instanceof Scalar scalar ? scalar.text() : "")));
    }
  }

  static void warn(Mapping service, ComposeWarnings warnings) {
    Map<String, String> plain = plainLabels(service);
    Map<String, String> deploy = service.child("deploy").map("labels");
    plain.forEach((key, value) -> {
      if (!deploy.getOrDefault(key, value).equals(value)) {
        warnings.warn(
            "Ignoring " + service.at("labels").describe(key + ": deploy.labels has another value"));
      }
    });
    if (service.has("expose")
        && (plain.containsKey(DomainRoute.LABEL) || deploy.containsKey(DomainRoute.LABEL))) {
      warnings.handled(Set.of("expose"));
    }
  }

  /** Adds the image's ports. While the plan lacks the image, routes keep their deployed ports. */
  public static void exposeImagePorts(ServiceSpec.Builder spec, StackPlan plan) {
    for (StackPlan.Service planned : plan.getServicesList()) {
      if (planned.getName().equals(spec.getAnnotations().getName())) {
        ImageVolumes image = planned.getImageVolumes();
        RoutePorts.expose(
            spec,
            image.getState() == ImageVolumes.State.KNOWN
                ? image.getPortsList()
                : DomainRoute.of(planned.getBefore()).stream().map(DomainRoute::port).toList());
      }
    }
  }

  private static Map<String, String> plainLabels(Mapping service) {
    Map<String, String> labels = new TreeMap<>(service.map("labels"));
    labels.keySet().removeIf(key -> !DomainRoute.isRouteLabel(key));
    return labels;
  }
}

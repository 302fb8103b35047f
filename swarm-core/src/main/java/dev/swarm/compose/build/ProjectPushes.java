package dev.swarm.compose.build;

import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.image.InspectedImage;
import dev.swarm.v1.StackPlan;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Pushes a project's local images, except those that the plan shows to be in the swarm. */
public record ProjectPushes(
    StackNamespace stack, ProjectImages images, StackPlan plan, ProjectCluster cluster) {
  /** Returns the references of all the images, by service. */
  public Map<String, String> push(
      Map<String, InspectedImage> local, UnaryOperator<String> platformOf) throws IOException {
    Map<String, String> references = new HashMap<>();
    local.forEach((name, image) ->
        storedReference(name, image, platformOf.apply(name))
            .ifPresent(reference -> references.put(name, reference)));

    List<String> changed =
        local.keySet().stream().filter(name -> !references.containsKey(name)).sorted().toList();
    Function<String, InspectedImage> image = name -> Objects.requireNonNull(local.get(name));
    // Concurrent pushes would each send a common layer.
    references.putAll(
        ConcurrentSteps.run(
            changed,
            (name, earlier) -> image.apply(name).sharesLayerWith(image.apply(earlier)),
            name ->
                cluster.push(
                    images.pushedName(name),
                    image.apply(name).preferring(platformOf.apply(name)))));
    return references;
  }

  private Optional<String> storedReference(String name, InspectedImage image, String platform) {
    return plan.getServicesList().stream()
        .filter(service -> service.getName().equals(stack.scope(name)))
        .filter(service -> image.hasSourceId(service.getImageVolumes().getSourceId(), platform))
        .map(service -> service.getAfter().getTask().getContainer().getImage())
        .filter(reference -> reference.contains("/" + images.pushedName(name) + "@"))
        .findAny();
  }
}

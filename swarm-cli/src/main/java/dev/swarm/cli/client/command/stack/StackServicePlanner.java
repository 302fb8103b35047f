package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.diff.ServiceSpecDiff;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ObjectNameCache;
import dev.swarm.cli.client.command.service.ImageDigestResolver;
import dev.swarm.cli.client.command.service.LabelSupportValidator;
import dev.swarm.cli.client.command.service.PortHostIpSupportValidator;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.client.command.spec.PublishedPortParser;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.docker.ImageReference;
import java.io.IOException;
import java.util.Optional;

/** Turns the spec from a Compose file into the spec to submit, given the deployed service. */
final class StackServicePlanner {
  private final CommandContext commandContext;
  private final StackDeployRequest request;
  private final ObjectNameCache names;

  StackServicePlanner(CommandContext commandContext, StackDeployRequest request) {
    this.commandContext = commandContext;
    this.request = request;
    this.names = new ObjectNameCache(commandContext, true);
  }

  /** Completes {@code spec} in place. */
  StackPlan.Service plan(ObjectNode spec, Optional<JsonNode> current) throws IOException {
    PortHostIpSupportValidator.require(commandContext, spec);
    JsonNode stored = current.map(old -> old.path("Spec")).orElse(MissingNode.getInstance());
    LabelSupportValidator.require(commandContext, spec, stored.path("Labels"));
    ObjectNode task = JsonFieldEditor.child(spec, "TaskTemplate");
    task.put("ForceUpdate", stored.at("/TaskTemplate/ForceUpdate").asLong());
    if (task.path("ContainerSpec") instanceof ObjectNode container) {
      resolveImage(spec, container, stored);
    }
    PublishedPortParser.markAllAddresses(spec.at("/EndpointSpec/Ports"), stored);
    ServiceSpecDiff diff = ServiceSpecDiff.between(stored, spec, names::network);
    return new StackPlan.Service(
        stored instanceof ObjectNode old ? keepStoredForm(spec, old.deepCopy(), diff) : spec,
        current,
        diff);
  }

  private void resolveImage(ObjectNode spec, ObjectNode container, JsonNode stored)
      throws IOException {
    String written = container.path("Image").asText();
    String image = ImageReference.normalized(written);
    container.put("Image", image);
    String deployed = stored.at("/TaskTemplate/ContainerSpec/Image").asText();
    boolean same = written.equals(stored.path("Labels").path(StackNamespace.IMAGE_LABEL).asText());
    if (same && !request.resolveImage().equals("always")) {
      keepImage(spec, container, stored);
    } else if (!request.resolveImage().equals("never")) {
      Optional<String> warning = ImageDigestResolver.pin(commandContext, spec, request.withAuth());
      if (container.path("Image").asText().equals(image)
          && ImageReference.normalized(deployed).startsWith(image + "@")) {
        // Dropping the digest during a registry outage would replace every task.
        keepImage(spec, container, stored);
        commandContext.warn(
            "service %s keeps its current digest of image %s, because the registry lookup failed"
                .formatted(spec.path("Name").asText(), image));
      } else {
        warning.ifPresent(commandContext::warn);
      }
    }
  }

  private static void keepImage(ObjectNode spec, ObjectNode container, JsonNode stored) {
    container.put("Image", stored.at("/TaskTemplate/ContainerSpec/Image").asText());
    JsonNode platforms = stored.at("/TaskTemplate/Placement/Platforms");
    if (!platforms.isEmpty()) {
      JsonFieldEditor.child(JsonFieldEditor.child(spec, "TaskTemplate"), "Placement")
          .set("Platforms", platforms);
    }
  }

  /**
   * Reuses the parts of the stored spec whose meaning is unchanged. Managers compare specs exactly,
   * so a list that another client sorted differently would otherwise replace every task.
   */
  private static ObjectNode keepStoredForm(
      ObjectNode spec, ObjectNode stored, ServiceSpecDiff diff) {
    if (diff.isEmpty()) {
      return stored;
    }
    if (!diff.changesTasks()) {
      ObjectNode task = JsonFieldEditor.child(stored, "TaskTemplate");
      spec.set("TaskTemplate", task.set("Placement", spec.at("/TaskTemplate/Placement")));
    }
    if (!diff.changesEndpoint() && stored.has("EndpointSpec")) {
      spec.set("EndpointSpec", stored.path("EndpointSpec"));
    }
    return spec;
  }
}

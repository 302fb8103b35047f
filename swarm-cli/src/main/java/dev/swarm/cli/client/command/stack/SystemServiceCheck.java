package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.core.model.spec.SystemService;
import docker.swarmkit.v1.Service;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds system services among the services that a stack command would remove. The managers would
 * reject their removal too, but only after the command had removed other objects.
 */
final class SystemServiceCheck {
  private SystemServiceCheck() {}

  /**
   * Fails if {@code services} include a system service.
   *
   * @param operation for the error message, such as {@code prune stack shop}
   */
  static void requireNone(String operation, JsonNode services) throws IOException {
    List<String> names = new ArrayList<>();
    for (Service service : ServiceJsonMappings.SERVICE.readResponses(Service.class, services)) {
      if (SystemService.isSet(service.getSpec())) {
        names.add(service.getSpec().getAnnotations().getName());
      }
    }
    if (names.isEmpty()) {
      return;
    }
    names.sort(null);
    throw new IOException(
        "cannot %s: %s %s, so nothing was changed; run 'swarm service rm --force %s' first"
            .formatted(
                operation,
                String.join(", ", names),
                names.size() == 1 ? "is a system service" : "are system services",
                String.join(" ", names)));
  }
}

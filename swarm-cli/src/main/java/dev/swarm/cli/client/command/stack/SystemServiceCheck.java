package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.spec.SystemService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds system services among the services that a stack command would remove. The managers would
 * reject their removal too, but only after the command had removed other objects.
 */
public final class SystemServiceCheck {
  private SystemServiceCheck() {}

  /** Whether {@code service}, as the Engine API returns it, is a system service. */
  public static boolean isSystem(JsonNode service) {
    JsonNode spec = service.path("Spec");
    return spec.path("Mode").has("Global")
        && spec.path("Labels").path(SystemService.LABEL).asText().equals("true");
  }

  /**
   * Fails if {@code services} include a system service.
   *
   * @param operation for the error message, such as {@code prune stack shop}
   */
  public static void requireNone(String operation, Iterable<JsonNode> services) throws IOException {
    List<String> names = new ArrayList<>();
    for (JsonNode service : services) {
      if (isSystem(service)) {
        names.add(service.path("Spec").path("Name").asText());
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

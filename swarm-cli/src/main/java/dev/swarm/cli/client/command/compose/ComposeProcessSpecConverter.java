package dev.swarm.cli.client.command.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.YamlValue.Mapping;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.http.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Converts a Compose service with {@code runtime: process}, whose tasks are host processes, to a
 * ProcessSpec.
 */
final class ComposeProcessSpecConverter {
  static final String RUNTIME = "process";

  /** The service keys that are allowed with {@code runtime: process}. */
  private static final Set<String> KEYS =
      Set.of(
          "annotations",
          "attach",
          "command",
          "depends_on",
          "deploy",
          "entrypoint",
          "env_file",
          "environment",
          "ports",
          "restart",
          "runtime",
          "scale",
          "stop_grace_period",
          "stop_signal",
          "working_dir");

  private ComposeProcessSpecConverter() {}

  static boolean isProcess(Mapping service) {
    return service.text("runtime").filter(RUNTIME::equals).isPresent();
  }

  /** Throws {@link ComposeError} if the service has a container-only key or no command. */
  static void check(Mapping service) {
    for (String key : service.entries().keySet()) {
      if (!KEYS.contains(key) && !key.startsWith("x-")) {
        throw service
            .keys()
            .getOrDefault(key, service.place())
            .error("\"" + key + "\" needs a container, and this service has \"runtime: process\"");
      }
    }
    if (command(service).isEmpty()) {
      throw service.place().error("no command to run: specify one with \"command:\"");
    }
  }

  static ObjectNode process(Mapping service) {
    ObjectNode process = Json.object();
    JsonFieldEditor.setStrings(process, "Command", command(service));
    JsonFieldEditor.setStrings(
        process, "Env", ComposeContainerSpecConverter.environment(service.child("environment")));
    service.text("working_dir").ifPresent(directory -> process.put("Dir", directory));
    service.text("stop_signal").ifPresent(signal -> process.put("StopSignal", signal));
    ComposeDeployConverter.duration(service, "stop_grace_period", process, "StopGracePeriod");
    return process;
  }

  private static List<String> command(Mapping service) {
    List<String> words = new ArrayList<>(service.texts("entrypoint"));
    words.addAll(service.texts("command"));
    return words;
  }
}

package dev.swarm.compose.file;

import com.google.protobuf.Any;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.v1.ProcessSpec;
import docker.swarmkit.v1.GenericRuntimeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Converts a Compose service with {@code runtime: process}, whose tasks are host processes, to a
 * ProcessSpec.
 */
public final class ComposeProcessSpecConverter {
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
          "profiles",
          "restart",
          "runtime",
          "scale",
          "secrets",
          "stop_grace_period",
          "stop_signal",
          "working_dir");

  private ComposeProcessSpecConverter() {}

  public static boolean isProcess(Mapping service) {
    return service.text("runtime").filter(RUNTIME::equals).isPresent();
  }

  /** Throws {@link ComposeError} if the service has a container-only key or no command. */
  private static void check(Mapping service) {
    for (String key : service.entries().keySet()) {
      if (!KEYS.contains(key) && !key.startsWith("x-")) {
        throw service
            .keys()
            .getOrDefault(key, service.position())
            .error("\"" + key + "\" needs a container, and this service has \"runtime: process\"");
      }
    }
    Mapping limits = service.child("deploy").child("resources").child("limits");
    if (limits.number("pids").orElse(0L) != 0) {
      throw limits.position().error("\"pids\" applies only to container tasks");
    }
    if (command(service).isEmpty()) {
      throw service.position().error("no command to run: specify one with \"command:\"");
    }
  }

  static GenericRuntimeSpec.Builder process(Mapping service) {
    check(service);
    ProcessSpec.Builder process =
        ProcessSpec.newBuilder()
            .addAllCommand(command(service))
            .addAllEnv(ComposeContainerSpecConverter.environment(service.child("environment")));
    service.text("working_dir").ifPresent(process::setDir);
    service.text("stop_signal").ifPresent(process::setStopSignal);
    ComposeValues.duration(service, "stop_grace_period").ifPresent(process::setStopGracePeriod);
    return GenericRuntimeSpec.newBuilder().setKind(RUNTIME).setPayload(Any.pack(process.build()));
  }

  private static List<String> command(Mapping service) {
    List<String> words = new ArrayList<>(service.texts("entrypoint"));
    words.addAll(service.texts("command"));
    return words;
  }
}

package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.json.JsonValueWithPath;
import dev.swarm.core.control.network.NetworkWarnings;
import docker.swarmkit.v1.NetworkSpec;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the {@code Warning} field of the response to creating a swarm-scoped network. */
final class NetworkCreateWarningBuilder {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkCreateWarningBuilder.class);

  private NetworkCreateWarningBuilder() {}

  /**
   * Returns warnings about network options that have no effect, one per line. Also logs them,
   * because the docker CLI does not print them.
   */
  static String report(JsonValueWithPath.Members request, NetworkSpec spec) {
    List<String> warnings = new ArrayList<>(NetworkWarnings.of(spec));
    if (is(request, "EnableIPv4", false)) {
      warnings.add("--ipv4=false has no effect: a swarm-scoped network always has IPv4");
    }
    if (is(request, "ConfigOnly", true)) {
      warnings.add(
          "--config-only has no effect on a swarm-scoped network: omit --scope, --ingress and the"
              + " overlay driver");
    }
    warnings.forEach(text -> LOG.warn("network {}: {}", spec.getAnnotations().getName(), text));
    return String.join("\n", warnings);
  }

  private static boolean is(JsonValueWithPath.Members request, String field, boolean value) {
    return request
        .get(field)
        .filter(json -> json.node().isBoolean() && json.node().asBoolean() == value)
        .isPresent();
  }
}

package dev.swarm.worker.network.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.worker.network.names.HostsFile;

/**
 * The paths of a container's network namespace and hosts file. A path is empty if it is unknown.
 *
 * @param hostsFile the hosts file that must not list the endpoint's address
 */
public record Sandbox(String namespace, String hostsFile) {
  static final Sandbox NONE = new Sandbox("", "");

  static Sandbox created(PluginRequest call) {
    return new Sandbox("", PluginRequest.text(call.fields().path("Options"), HostsFile.OPTION));
  }

  Sandbox joined(PluginRequest call) {
    String key = call.text("SandboxKey");
    return new Sandbox(key.startsWith("/") && !key.contains("\0") ? key : "", hostsFile);
  }

  JsonNode write() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("namespace", namespace)
        .put("hostsFile", hostsFile);
  }

  static Sandbox read(JsonNode json) {
    return new Sandbox(json.path("namespace").asText(), json.path("hostsFile").asText());
  }
}

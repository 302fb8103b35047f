package dev.swarm.worker.network.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.worker.network.dns.HostsFile;

/**
 * The paths of a container's network namespace and hosts file. A path is empty if it is unknown.
 *
 * @param hostsFile the hosts file that must not list the endpoint's address
 * @param hostsToUnmap the hosts file in which the engine writes that address in IPv6 form
 * @param hostsToReorder the hosts file that must list {@code firstHost} first
 */
public record Sandbox(
    String namespace,
    String hostsFile,
    String hostsToUnmap,
    String hostsToReorder,
    String firstHost) {
  static final Sandbox NONE = new Sandbox("", "");

  public Sandbox(String namespace, String hostsFile) {
    this(namespace, hostsFile, "", "", "");
  }

  static Sandbox created(PluginRequest call) {
    JsonNode options = call.fields().path("Options");
    return new Sandbox(
        "",
        PluginRequest.text(options, HostsFile.OPTION),
        PluginRequest.text(options, HostsFile.UNMAP_OPTION),
        PluginRequest.text(options, HostsFile.REORDER_OPTION),
        PluginRequest.text(options, HostsFile.FIRST_OPTION));
  }

  Sandbox joined(PluginRequest call) {
    String key = call.text("SandboxKey");
    return new Sandbox(
        key.startsWith("/") && !key.contains("\0") ? key : "",
        hostsFile,
        hostsToUnmap,
        hostsToReorder,
        firstHost);
  }

  Sandbox withHostsToUnmap(String path) {
    return new Sandbox(namespace, hostsFile, path, hostsToReorder, firstHost);
  }

  JsonNode write() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("namespace", namespace)
        .put("hostsFile", hostsFile)
        .put("hostsToUnmap", hostsToUnmap)
        .put("hostsToReorder", hostsToReorder)
        .put("firstHost", firstHost);
  }

  static Sandbox read(JsonNode json) {
    return new Sandbox(
        json.path("namespace").asText(),
        json.path("hostsFile").asText(),
        json.path("hostsToUnmap").asText(),
        json.path("hostsToReorder").asText(),
        json.path("firstHost").asText());
  }
}

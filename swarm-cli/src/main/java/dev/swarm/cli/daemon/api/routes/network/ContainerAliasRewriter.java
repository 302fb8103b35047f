package dev.swarm.cli.daemon.api.routes.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Hides a container's overlay network aliases from the container engine by storing them as driver
 * options. The engine's DNS would resolve them to local containers only.
 */
final class ContainerAliasRewriter {
  /** The prefix of the driver options that hold aliases; an index follows it. */
  private static final String OPTION = "dev.swarm.alias.";

  private ContainerAliasRewriter() {}

  /**
   * Moves the {@code Aliases} in a container's endpoint settings to {@code DriverOpts}, where the
   * container engine's DNS ignores them.
   */
  static void hide(ObjectNode endpoint) {
    JsonNode aliases = endpoint.path("Aliases");
    endpoint.remove("Aliases");
    for (int i = 0; i < aliases.size(); i++) {
      ObjectNode options =
          endpoint.get("DriverOpts") instanceof ObjectNode given
              ? given
              : endpoint.putObject("DriverOpts");
      options.put(OPTION + i, aliases.path(i).asText());
    }
  }

  /**
   * Restores a container endpoint's {@code Aliases}, which {@link #hide} moved to {@code
   * DriverOpts}.
   */
  static void show(ObjectNode endpoint) {
    if (!(endpoint.get("DriverOpts") instanceof ObjectNode options) || !options.has(OPTION + 0)) {
      return;
    }
    List<JsonNode> aliases = new ArrayList<>();
    for (int i = 0; options.has(OPTION + i); i++) {
      aliases.add(options.remove(OPTION + i));
    }
    if (options.isEmpty()) {
      endpoint.putNull("DriverOpts");
    }
    Set<JsonNode> all = new LinkedHashSet<>(aliases);
    endpoint.path("Aliases").forEach(all::add);
    endpoint.putArray("Aliases").addAll(all);
    // Docker lists the container's name, then its aliases, then its ID and host name.
    if (endpoint.get("DNSNames") instanceof ArrayNode engines && !engines.isEmpty()) {
      Set<JsonNode> names = new LinkedHashSet<>(List.of(engines.get(0)));
      names.addAll(aliases);
      engines.forEach(names::add);
      endpoint.putArray("DNSNames").addAll(names);
    }
  }
}

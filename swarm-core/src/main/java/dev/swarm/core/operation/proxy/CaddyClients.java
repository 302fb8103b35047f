package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.network.view.ClientAliases;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.ProxySettings;
import java.util.List;

/**
 * Writes the parts of Caddy's configuration that tell who a client is, despite {@link
 * ClientAliases}.
 */
final class CaddyClients {
  private static final String PEER = "{http.request.remote.host}";

  private CaddyClients() {}

  /**
   * Adds the routes that correct the variable {@code client_ip}. They must precede each route that
   * reads it.
   */
  static void restoreAddress(ArrayNode routes, Snapshot state) {
    ArrayNode aliased = from(routes, ClientAliases.RANGE.toString(), "subroute").putArray("routes");
    for (Ipv4Prefix range : ClientAliases.PRIVATE_RANGES) {
      ObjectNode route = aliased.addObject();
      ObjectNode match = route.putArray("match").addObject();
      match
          .putObject("remote_ip")
          .putArray("ranges")
          .add(ClientAliases.of(range).getFirst().toString());
      match.putObject("vars_regexp").putObject(PEER).put("name", "alias").put("pattern", "\\..*");
      int firstByte = range.address().bits() >>> 24;
      CaddyHandlers.set(route, "vars")
          .put("alias", PEER)
          .put("real_peer", firstByte + "{http.regexp.alias.0}");
    }
    // The client's address differs from the alias if a trusted proxy has named the client.
    ObjectNode direct = aliased.addObject();
    direct
        .putArray("match")
        .addObject()
        .putObject("vars")
        .putArray("client_ip")
        .add("{http.vars.alias}");
    CaddyHandlers.set(direct, "vars").put("client_ip", "{http.vars.real_peer}");

    // Behind a Docker Engine node, any client has a node's private address on the ingress network.
    TaskNetworks.ingress(state).stream()
        .flatMap(ingress -> ingress.object().getIpam().getConfigsList().stream())
        .forEach(config ->
            from(routes, config.getSubnet(), "vars")
                .put("client_ip", ClientAliases.UNKNOWN.toString()));
  }

  /** A backend must not reach another stack through the proxy's address on its own network. */
  static void rejectBackends(ArrayNode routes, List<String> subnets, ProxySettings settings) {
    if (subnets.isEmpty()) {
      return;
    }
    ObjectNode route = routes.addObject();
    subnets.forEach(route.withArray("/match/0/remote_ip/ranges")::add);
    if (settings.getProxyProtocol()) {
      // A client that a PROXY header names has no alias, but it has called another address.
      // Only client_ip can be set and compared with a range.
      ArrayNode steps = CaddyHandlers.set(route, "subroute").putArray("routes");
      CaddyHandlers.set(steps.addObject(), "vars").put("client_ip", "{http.request.local.host}");
      route = steps.addObject();
      subnets.forEach(route.withArray("/match/0/client_ip/ranges")::add);
      CaddyHandlers.set(steps.addObject(), "vars").put("client_ip", PEER);
    }
    CaddyHandlers.respond(route, 403);
  }

  /** Makes a {@code reverse_proxy} handler name the real peer. Both variables are usually empty. */
  static void restoreForwardedFor(ObjectNode proxy) {
    proxy
        .withObject("/headers/request/replace")
        .putArray("X-Forwarded-For")
        .addObject()
        .put("search", "{http.vars.alias}")
        .put("replace", "{http.vars.real_peer}");
  }

  private static ObjectNode from(ArrayNode routes, String range, String handler) {
    ObjectNode route = routes.addObject();
    route.putArray("match").addObject().putObject("remote_ip").putArray("ranges").add(range);
    return CaddyHandlers.set(route, handler);
  }
}

package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.network.view.ClientAliases;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.v1.ProxySettings;
import java.util.List;

/** Adapts Caddy's finished servers to a load balancer or CDN in front of the swarm. */
final class CaddyFront {
  private CaddyFront() {}

  /** {@code ownSubnets} are those of the proxy's networks, where no load balancer is. */
  static void configure(ObjectNode servers, ProxySettings settings, List<String> ownSubnets) {
    ObjectNode secure = servers.withObject("/https");
    ArrayNode routes = secure.withArray("/routes");
    ArrayNode plain = servers.withArray("/http/routes");
    if (!settings.getHealthPath().isEmpty()) {
      answerHealth(plain.insertObject(0), settings);
      // Just before the 404, so that a site's own page of this name stays reachable.
      answerHealth(routes.insertObject(routes.size() - 1), settings);
    }
    if (settings.getTrustedProxiesCount() == 0) {
      return;
    }
    ArrayNode ranges = servers.arrayNode();
    for (String text : settings.getTrustedProxiesList()) {
      String range = Subnet.normalize(text).orElseThrow();
      ranges.add(range);
      Ipv4Prefix.parse(range).stream()
          .flatMap(prefix -> ClientAliases.of(prefix).stream())
          .forEach(alias -> ranges.add(alias.toString()));
    }
    secure.putObject("trusted_proxies").put("source", "static").set("ranges", ranges);
    // Reads X-Forwarded-For from the right, because the client writes its left part.
    secure.put("trusted_proxies_strict", 1);
    if (settings.getProxyProtocol()) {
      ArrayNode wrappers = secure.putArray("listener_wrappers");
      ObjectNode header = wrappers.addObject().put("wrapper", "proxy_protocol");
      header.put("fallback_policy", "SKIP").set("allow", ranges);
      ownSubnets.forEach(header.putArray("deny")::add);
      wrappers.addObject().put("wrapper", "tls");
    }

    // A trusted proxy that has ended TLS gets the sites on port 80, where a redirect would loop.
    // One server takes both ports, so that the sites' routes are written once.
    servers.remove("http");
    secure.withArray("/listen").add(":80");
    ObjectNode unencrypted = routes.insertObject(0).put("terminal", true);
    ObjectNode exception =
        unencrypted.withObject("/match/0").put("protocol", "http").withObject("/not/0");
    exception.putObject("vars").putArray("trusted_proxy").add("true");
    exception.putObject("header").putArray("X-Forwarded-Proto").add("https");
    CaddyHandlers.set(unencrypted, "subroute").set("routes", plain);
  }

  private static void answerHealth(ObjectNode route, ProxySettings settings) {
    route.withArray("/match/0/path").add(settings.getHealthPath());
    CaddyHandlers.respond(route, 200);
  }
}

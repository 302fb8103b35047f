package dev.swarm.core.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.allocator.TaskNetworks;
import dev.swarm.core.model.Network;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.spec.ProxyDrain;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxyPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Writes Caddy's JSON configuration. Caddy keeps no state, and never contacts a CA. */
final class CaddyConfig {
  static final String FILE = "/etc/caddy/swarm.json";
  static final String HEALTH_ADDRESS = "127.0.0.1:2020";
  static final Duration GRACE_PERIOD = ProxyDrain.TIME_MAX;

  private CaddyConfig() {}

  static String certificateFile(String domain) {
    return "/run/secrets/" + domain;
  }

  /** {@code domains} must all have certificates. */
  static String of(Snapshot state, SortedMap<String, List<Backend>> domains) {
    ProxyPlan plan = ProxyCatalog.plan(state);
    AcmeAccount account = plan.getAccount();
    ObjectNode root = JsonNodeFactory.instance.objectNode();
    root.putObject("admin").put("disabled", true).putObject("config").put("persist", false);
    ObjectNode apps = root.putObject("apps");
    // Caddy would wait 30 s for each unreachable OCSP server before it listens.
    ArrayNode files =
        apps.putObject("tls")
            .put("disable_ocsp_stapling", true)
            .putObject("certificates")
            .putArray("load_files");
    domains
        .keySet()
        .forEach(
            domain ->
                files
                    .addObject()
                    .put("certificate", certificateFile(domain))
                    .put("key", certificateFile(domain))
                    .putArray("tags")
                    .add(domain));
    ObjectNode servers =
        apps.putObject("http")
            .put("grace_period", GRACE_PERIOD.toSeconds() + "s")
            .putObject("servers");
    respond(server(servers, "health", HEALTH_ADDRESS).addObject(), 200);

    ArrayNode plain = server(servers, "http", ":80");
    ArrayNode secure = server(servers, "https", ":443");
    ArrayNode policies = servers.withObject("/https").putArray("tls_connection_policies");
    // Caddy would otherwise choose among all certificates that cover the name.
    for (String domain : domains.keySet()) {
      ObjectNode policy = policies.addObject();
      policy.putObject("match").putArray("sni").add(domain);
      policy.putObject("certificate_selection").putArray("any_tag").add(domain);
    }
    CaddyChallenges.addFallbackCertificate(root, policies.addObject());
    CaddyChecks.addRoutes(secure, domains, account);
    List<String> backendSubnets =
        subnets(domains.values().stream().flatMap(List::stream).map(Backend::network));
    for (ArrayNode routes : List.of(plain, secure)) {
      CaddyClients.rejectBackends(routes, backendSubnets, plan.getSettings());
    }
    CaddyClients.restoreAddress(secure, state);
    plain.add(CaddyChallenges.route(account));
    secure.add(CaddyChallenges.route(account));
    if (!domains.isEmpty()) {
      ObjectNode redirect = plain.addObject();
      domains.keySet().forEach(match(redirect).putArray("host")::add);
      respond(redirect, 308)
          .putObject("headers")
          .putArray("Location")
          .add("https://{http.request.host}{http.request.uri}");
    }
    CaddyOptions options = new CaddyOptions(root, state, domains);
    domains.values().stream()
        .flatMap(List::stream)
        .forEach(backend -> forward(secure.addObject(), backend, options));
    CaddyUpstreams.define(
        servers.withObject("/https"), domains.values().stream().flatMap(List::stream));
    // A CDN's next request for a new site should reach a new task.
    respond(plain.addObject(), 404).put("close", true);
    respond(secure.addObject(), 404).put("close", true);
    CaddyShutdown.configure(apps.withObject("/http"));
    List<String> ownSubnets = new ArrayList<>(backendSubnets);
    ownSubnets.addAll(subnets(TaskNetworks.ingress(state).stream()));
    CaddyFront.configure(servers, plan.getSettings(), ownSubnets);
    // Without the daemon, each request would log its failed lookup. Failed requests are still
    // logged.
    root.withArray("/logging/logs/default/exclude").add("http.handlers.reverse_proxy");
    return root.toString();
  }

  private static List<String> subnets(Stream<Network> networks) {
    return networks
        .flatMap(network -> network.object().getIpam().getConfigsList().stream())
        .flatMap(config -> Subnet.normalize(config.getSubnet()).stream())
        .distinct()
        .sorted()
        .toList();
  }

  private static ArrayNode server(ObjectNode servers, String name, String address) {
    ObjectNode server = servers.putObject(name).put("read_header_timeout", "30s");
    server.putArray("listen").add(address);
    server.putArray("protocols").add("h1").add("h2");
    server.putObject("automatic_https").put("disable", true);
    return server.putArray("routes");
  }

  private static ObjectNode match(ObjectNode route) {
    return route.putArray("match").addObject();
  }

  private static ObjectNode respond(ObjectNode route, int status) {
    return CaddyHandlers.respond(route.put("terminal", true), status);
  }

  private static void forward(ObjectNode route, Backend backend, CaddyOptions options) {
    ObjectNode match = match(route);
    match.putArray("host").add(backend.route().domain());
    String path = backend.route().path();
    if (!path.isEmpty()) {
      match.putArray("path").add(path).add(path + "/*");
    }
    ArrayNode handlers = route.put("terminal", true).putArray("handle");
    options.add(handlers, backend);
    CaddyUpstreams.forward(handlers, backend);
  }
}

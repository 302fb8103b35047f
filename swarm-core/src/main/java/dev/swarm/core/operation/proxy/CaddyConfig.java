package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.model.spec.ProxyDrain;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxyPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Writes Caddy's JSON configuration. Caddy keeps no state, and never contacts a CA. */
final class CaddyConfig {
  static final String FILE = "/etc/caddy/swarm.json";
  static final String HEALTH_ADDRESS = "127.0.0.1:2020";
  static final Duration GRACE_PERIOD = ProxyDrain.TIME_MAX;

  private CaddyConfig() {}

  static String certificateFile(String domain) {
    return "/run/secrets/" + domain.replace('*', '_');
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
        .forEach(domain ->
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
    List<String> exactFirst =
        domains.keySet().stream()
            .sorted(Comparator.comparing(DomainWildcards::isWildcard))
            .toList();
    for (String domain : exactFirst) {
      ObjectNode policy = policies.addObject();
      policy.putObject("match").putArray("sni").add(domain);
      policy.putObject("certificate_selection").putArray("any_tag").add(domain);
    }
    CaddyChallenges.addFallbackCertificate(root, policies.addObject());
    CaddyChecks.addRoutes(secure, domains, account);
    List<String> backendSubnets =
        subnets(domains.values().stream().flatMap(List::stream).flatMap(Backend::networks));
    for (ArrayNode routes : List.of(plain, secure)) {
      removeTrailingDot(routes.insertObject(0));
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
    NamedRoutes shared = new NamedRoutes(servers.withObject("/https"));
    CaddyOptions options = new CaddyOptions(root, shared, state, domains);
    Set<String> declared = Backend.domains(state);
    boolean counted = plan.getSettings().getMetrics();
    for (String domain : exactFirst) {
      if (DomainWildcards.isWildcard(domain)) {
        excludeExactNames(secure, domain, declared);
      }
      List<Backend> backends = domains.getOrDefault(domain, List.of());
      MaintenancePages.shown(state, backends)
          .ifPresent(page ->
              CaddyUnavailablePage.addMaintenance(
                  addSiteRoute(secure, domain, "", counted), page.getMessage(), shared));
      for (Backend backend : backends) {
        ArrayNode handlers = addSiteRoute(secure, domain, backend.route().path(), counted);
        options.add(handlers, backend);
        if (backend.redirect().isEmpty()) {
          CaddyUpstreams.forward(handlers, backend, shared);
        }
      }
    }
    if (counted) {
      CaddyMetrics.configure(root);
    }
    CaddyShutdown.redirectUnknownSites(secure.addObject());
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

  /** The routes, and the backends, get {@code shop.example.com.} as {@code shop.example.com}. */
  private static void removeTrailingDot(ObjectNode route) {
    match(route).withArray("/header/Host").add("*.").add("*.:*");
    CaddyHandlers.set(route, "headers")
        .withObject("/request/replace/Host/0")
        .put("search_regexp", "[.](:|$)")
        .put("replace", "$1");
  }

  /** A wildcard gets no request for another route's domain, even if that route is left out. */
  private static void excludeExactNames(ArrayNode routes, String wildcard, Set<String> declared) {
    List<String> names =
        declared.stream().filter(name -> DomainWildcards.overlap(wildcard, name)).toList();
    if (!names.isEmpty()) {
      ObjectNode route = routes.addObject();
      names.forEach(match(route).putArray("host")::add);
      respond(route, 404);
    }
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

  /** Adds the route for a path prefix of a domain, and returns its handlers. */
  private static ArrayNode addSiteRoute(
      ArrayNode routes, String domain, String path, boolean counted) {
    ObjectNode route = routes.addObject();
    ObjectNode match = match(route);
    match.putArray("host").add(domain);
    if (!path.isEmpty()) {
      match.putArray("path").add(path).add(path + "/*");
    }
    ArrayNode handlers = route.put("terminal", true).putArray("handle");
    if (counted) {
      CaddyMetrics.count(handlers, domain);
    }
    return handlers;
  }
}

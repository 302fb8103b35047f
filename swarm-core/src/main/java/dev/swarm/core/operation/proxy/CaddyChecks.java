package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.Sha256;
import dev.swarm.core.model.spec.BackendProtocol;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.v1.AcmeAccount;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Writes the routes with which the leader checks a backend through the proxy. They skip a site's
 * access rules, so they need a token, send a fixed request, and discard the response.
 */
final class CaddyChecks {
  private static final String PATH = "/.well-known/swarm-check";
  private static final String TOKEN_HEADER = "Swarm-Check";
  private static final String BACKEND_HEADER = "Swarm-Backend";
  private static final String PROTOCOL_HEADER = "Swarm-Protocol";
  private static final String BACKEND = "{http.request.header." + BACKEND_HEADER + "}";

  private CaddyChecks() {}

  /** A port that the leader may check. */
  record Port(String virtualIp, int number, BackendProtocol protocol) {
    static Port of(Backend backend, Target target) {
      return new Port(backend.address(), target.port(), target.protocol());
    }

    static Port of(AuthService auth) {
      return new Port(auth.address(), auth.port(), BackendProtocol.HTTP);
    }

    String address() {
      return virtualIp + ":" + number;
    }
  }

  /** Returns the HTTP request that checks a port. */
  static String request(String domain, Port port, AcmeAccount account) {
    return String.join(
        "\r\n",
        "HEAD " + PATH + " HTTP/1.1",
        "Host: " + DomainWildcards.hostOf(domain),
        TOKEN_HEADER + ": " + token(account),
        BACKEND_HEADER + ": " + port.address(),
        PROTOCOL_HEADER + ": " + port.protocol().name(),
        "Connection: close",
        "\r\n");
  }

  private static String token(AcmeAccount account) {
    return Sha256.hex(TOKEN_HEADER + account.getPrivateKey().toStringUtf8());
  }

  private static Stream<Port> ports(Backend backend) {
    return Stream.concat(
        backend.targets().all().stream().map(target -> Port.of(backend, target)),
        backend.access().auths().stream().map(Port::of));
  }

  static void addRoutes(
      ArrayNode routes, SortedMap<String, List<Backend>> domains, AcmeAccount account) {
    ObjectNode route = routes.addObject().put("terminal", true);
    ObjectNode match = route.putArray("match").addObject();
    match.putObject("header").putArray(TOKEN_HEADER).add(token(account));
    ArrayNode handlers = route.putArray("handle");
    CaddyHandlers.add(handlers, "vars").put("log_skip", true);
    ObjectNode subroute = CaddyHandlers.add(handlers, "subroute");
    // Caddy would log an error that no route handles.
    respond(subroute.putObject("errors"), 502);

    for (BackendProtocol protocol : BackendProtocol.values()) {
      List<String> addresses =
          domains.values().stream()
              .flatMap(List::stream)
              .flatMap(CaddyChecks::ports)
              .filter(port -> port.protocol() == protocol)
              .map(Port::address)
              .distinct()
              .toList();
      if (!addresses.isEmpty()) {
        forward(subroute.withArray("/routes").addObject(), protocol, addresses);
      }
    }
    respond(subroute, 404);
  }

  /** The request chooses among the addresses, so that a backend needs no route of its own. */
  private static void forward(ObjectNode route, BackendProtocol protocol, List<String> addresses) {
    ObjectNode match = route.putArray("match").addObject();
    match.putObject("header").putArray(PROTOCOL_HEADER).add(protocol.name());
    addresses.forEach(match.putObject("vars").putArray(BACKEND)::add);
    ObjectNode proxy =
        CaddyReverseProxy.dial(new CaddyReverseProxy(protocol, false).onNewConnection(), BACKEND);
    proxy.putObject("rewrite").put("method", "HEAD").put("uri", PATH + "?");
    proxy.withArray("/headers/request/delete").add("Swarm-*");
    respond(proxy.putArray("handle_response").addObject(), DomainCheck.BACKEND_RESPONDED);
    route.putArray("handle").add(proxy);
  }

  private static void respond(ObjectNode parent, int status) {
    CaddyHandlers.respond(parent.withArray("/routes").addObject(), status);
  }
}

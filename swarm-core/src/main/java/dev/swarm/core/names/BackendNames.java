package dev.swarm.core.names;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.NetworkEndpoint;
import dev.swarm.core.network.NetworkService;
import dev.swarm.core.network.NetworkState;
import dev.swarm.core.network.NetworkView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The DNS names by which the HTTPS proxy finds a service's tasks. They are made of addresses, so no
 * other stack can claim them with an alias.
 */
public final class BackendNames {
  /**
   * Where a node answers, inside the proxy's container. Caddy holds all requests during a lookup,
   * so without a daemon, a lookup must be refused immediately. The usual DNS server is silent then.
   */
  public static final Ipv4 SERVER = Ipv4.of("127.0.0.13");

  /** How long the proxy uses an answer. */
  public static final Duration CACHED_FOR = Duration.ofMillis(250);

  /**
   * A connection to this address fails immediately. Caddy caches no empty answer, so each request
   * for a stopped site would hold those of the others.
   */
  private static final Ipv4 NO_TASK = Ipv4.of("255.255.255.255");

  private static final Pattern NAME = Pattern.compile("(?:([\\d.]+)\\.serves\\.)?([\\d.]+)\\.vip");

  private BackendNames() {}

  /** Returns the name that resolves to the tasks that serve a virtual IP. */
  public static String tasks(String virtualIp) {
    return virtualIp + ".vip.";
  }

  /** Returns a name that resolves to the virtual IP for as long as one task serves it. */
  public static String whileServing(String task, String virtualIp) {
    return task + ".serves." + tasks(virtualIp);
  }

  /** Resolves a name on the networks of the task {@code proxy}. */
  public static Answer answer(NetworkView view, TaskId proxy, Question question) {
    Matcher name = NAME.matcher(question.name());
    if (question.kind() != Question.Kind.ADDRESS || !name.matches()) {
      return new Answer.NoRecords();
    }
    Optional<Ipv4> virtualIp = Ipv4.parse(name.group(2));
    List<Ipv4> addresses =
        view.networks().values().stream()
            .filter(network -> !network.shape().ingress() && network.endpoints().contains(proxy))
            .flatMap(network -> virtualIp.stream().flatMap(ip -> serving(network, ip)))
            .sorted()
            .toList();
    if (name.group(1) != null) {
      boolean serves = Ipv4.parse(name.group(1)).filter(addresses::contains).isPresent();
      return serves
          ? new Answer.Addresses(List.of(virtualIp.orElseThrow()))
          : new Answer.NoRecords();
    }
    return new Answer.Addresses(addresses.isEmpty() ? List.of(NO_TASK) : addresses);
  }

  private static Stream<Ipv4> serving(NetworkState network, Ipv4 virtualIp) {
    return network.services().stream()
        .filter(service -> service.virtualIp().equals(Optional.of(virtualIp)))
        .flatMap(service -> endpoints(network, service))
        .filter(NetworkEndpoint::serves)
        .map(NetworkEndpoint::address);
  }

  /** Returns the proxy's tasks that run on a node, by their endpoints on the ingress network. */
  public static Stream<NetworkEndpoint> proxies(NetworkState ingress, NodeId node) {
    return ingress.services().stream()
        .filter(service -> service.name().equals(ProxyObject.SERVICE))
        .flatMap(service -> endpoints(ingress, service))
        .filter(endpoint -> endpoint.node().equals(node) && endpoint.healthy());
  }

  private static Stream<NetworkEndpoint> endpoints(NetworkState network, NetworkService service) {
    return network.endpoints().stream().filter(endpoint -> endpoint.service().equals(service.id()));
  }
}

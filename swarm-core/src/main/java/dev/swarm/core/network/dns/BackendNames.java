package dev.swarm.core.network.dns;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.route.RouteVersions;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

  /**
   * How long a new task gets no requests while others serve. Without a health check, a task that is
   * about to crash also counts as running.
   */
  public static final Duration NEW_FOR = Duration.ofSeconds(2);

  /** The answer for {@link #ifStopped}. A connection to a multicast address fails immediately. */
  public static final Ipv4 STOPPED = Ipv4.of("224.0.0.0");

  private static final Pattern STOPPED_NAME = Pattern.compile("stopped\\.(?<vip>[\\d.]+)\\.vip");

  private static final Pattern NAME =
      Pattern.compile(
          "(?<all>all\\.)?(?<share>share-\\w\\.)?(?:(?<values>[\\d.]+)\\.(?<filter>serves|only|except)\\.)?(?<vip>[\\d.]+)\\.vip");

  private BackendNames() {}

  /** Returns the name that resolves to the tasks that serve a virtual IP. */
  public static String tasks(String virtualIp) {
    return virtualIp + ".vip.";
  }

  /**
   * Returns a name that resolves to {@link #STOPPED} if the service is stopped or scaled to zero.
   * No connection to the name succeeds.
   */
  public static String ifStopped(String virtualIp) {
    return "stopped." + tasks(virtualIp);
  }

  /** Returns a name that resolves to the virtual IP for as long as one task serves it. */
  public static String whileServing(String task, String virtualIp) {
    return task + ".serves." + tasks(virtualIp);
  }

  /** Returns a name for the tasks that have one of these {@linkplain RouteVersions versions}. */
  public static String tasksOf(SortedSet<Long> versions, String virtualIp) {
    return joined(versions) + ".only." + tasks(virtualIp);
  }

  public static String tasksExcept(SortedSet<Long> versions, String virtualIp) {
    return joined(versions) + ".except." + tasks(virtualIp);
  }

  private static String joined(SortedSet<Long> versions) {
    return versions.stream().map(String::valueOf).collect(Collectors.joining("."));
  }

  /**
   * Returns a name that resolves like {@code tasks}, but only in as many lookups as their share of
   * the service's tasks.
   *
   * @param variant a letter or digit, so that not all requests get the same cached answer
   */
  public static String shareOf(String tasks, String variant) {
    return "share-" + variant + "." + tasks;
  }

  /**
   * Returns a name that resolves like {@code tasks}, but also to {@linkplain #NEW_FOR new} ones.
   */
  public static String includingNew(String tasks) {
    return "all." + tasks;
  }

  /**
   * Resolves a name on the networks of the task {@code proxy}.
   *
   * @param turn a random number
   * @param isNew whether a task has served for less than {@link #NEW_FOR}
   */
  public static Answer answer(
      NetworkView view, TaskId proxy, Question question, int turn, Predicate<TaskId> isNew) {
    Matcher stopped = STOPPED_NAME.matcher(question.name());
    if (question.kind() == Question.Kind.ADDRESS && stopped.matches()) {
      boolean isStopped = isStopped(view, proxy, Ipv4.parse(stopped.group("vip")));
      return new Answer.Addresses(List.of(isStopped ? STOPPED : NO_TASK));
    }
    Matcher name = NAME.matcher(question.name());
    if (question.kind() != Question.Kind.ADDRESS || !name.matches()) {
      return new Answer.NoRecords();
    }
    Optional<Ipv4> virtualIp = Ipv4.parse(name.group("vip"));
    List<NetworkEndpoint> serving =
        backendNetworks(view, proxy)
            .flatMap(network -> virtualIp.stream().flatMap(ip -> serving(network, ip)))
            .toList();
    List<NetworkEndpoint> selected =
        serving.stream().filter(task -> isSelected(task, name)).toList();
    List<NetworkEndpoint> proven =
        selected.stream().filter(task -> !isNew.test(task.task())).toList();
    List<Ipv4> addresses =
        (proven.isEmpty() || name.group("all") != null ? selected : proven)
            .stream().map(NetworkEndpoint::address).sorted().toList();
    if ("serves".equals(name.group("filter"))) {
      return addresses.isEmpty()
          ? new Answer.NoRecords()
          : new Answer.Addresses(List.of(virtualIp.orElseThrow()));
    }
    boolean none =
        addresses.isEmpty()
            || (name.group("share") != null
                && Math.floorMod(turn, serving.size()) >= addresses.size());
    return new Answer.Addresses(none ? List.of(NO_TASK) : addresses);
  }

  private static Stream<NetworkState> backendNetworks(NetworkView view, TaskId proxy) {
    return view.networks().values().stream()
        .filter(network -> !network.shape().ingress() && network.endpoints().contains(proxy));
  }

  private static boolean isStopped(NetworkView view, TaskId proxy, Optional<Ipv4> virtualIp) {
    return backendNetworks(view, proxy)
        .flatMap(network -> network.services().stream())
        .anyMatch(service -> service.stopped() && service.virtualIp().equals(virtualIp));
  }

  private static boolean isSelected(NetworkEndpoint task, Matcher name) {
    String filter = name.group("filter");
    if (filter == null) {
      return true;
    }
    String values = name.group("values");
    if (filter.equals("serves")) {
      return values.equals(task.address().toString());
    }
    return List.of(values.split("\\.")).contains(RouteVersions.inEndpointNames(task.names()))
        == filter.equals("only");
  }

  private static Stream<NetworkEndpoint> serving(NetworkState network, Ipv4 virtualIp) {
    return network.services().stream()
        .filter(service -> service.virtualIp().equals(Optional.of(virtualIp)))
        .flatMap(service -> endpoints(network, service))
        .filter(NetworkEndpoint::serves);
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

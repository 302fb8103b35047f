package dev.swarm.core.report.health;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeHosts;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.DataPathRule;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.FailedPath;
import dev.swarm.v1.HostReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports the overlay paths between Ready nodes that keep failing. All paths with the same cause
 * are one problem, because one firewall rule can break thousands.
 */
final class PathHealthRules {
  private static final int PATHS_NAMED_MAX = 5;
  private static final int VXLAN_PORT_DEFAULT = 4789;

  private final Instant now;
  private final Snapshot state;
  private final ProblemOrigins origins;
  private final Map<NodeId, NodeHealth> ready;

  /** Has no direction, because a probe is a round trip. */
  private record NodePair(NodeId first, NodeId second) {
    static NodePair of(NodeId one, NodeId other) {
      return one.compareTo(other) < 0 ? new NodePair(one, other) : new NodePair(other, one);
    }
  }

  PathHealthRules(HealthFacts facts, Snapshot state, ProblemOrigins origins) {
    this.state = state;
    this.origins = origins;
    now = facts.at();
    DataPathRule dataPath = DataPathRule.of(state);
    ready =
        facts.nodes().stream()
            .filter(node -> node.state() == Node.State.READY && node.beat().isPresent())
            .filter(node -> !hasOwnNetworkProblem(node))
            .filter(node -> state.nodes().find(node.id()).filter(dataPath::isIsolated).isEmpty())
            .collect(Collectors.toMap(NodeHealth::id, node -> node));
  }

  /** These problems explain the node's failed paths, and have other remedies. */
  private static boolean hasOwnNetworkProblem(NodeHealth node) {
    return node.conditions().stream()
        .map(NodeCondition::kind)
        .anyMatch(kind ->
            kind == NodeCondition.Kind.NETWORK_FAILED || kind == NodeCondition.Kind.ADDRESS_GONE);
  }

  void check(Map<NodeId, HostReport> reports, ProblemList problems) {
    Map<NodePair, FailedPath.Cause> causes = new HashMap<>();
    reports.forEach((id, report) -> {
      for (FailedPath path : report.getPaths().getFailedList()) {
        if (keepsFailing(id, path)) {
          causes.merge(
              NodePair.of(id, new NodeId(path.getNodeId())),
              path.getCause(),
              BinaryOperator.minBy(Comparator.naturalOrder()));
        }
      }
    });
    Map<FailedPath.Cause, List<NodePair>> paths = new EnumMap<>(FailedPath.Cause.class);
    causes.forEach(
        (pair, cause) -> paths.computeIfAbsent(cause, key -> new ArrayList<>()).add(pair));
    paths.forEach((cause, pairs) -> add(cause, pairs, problems));
  }

  /**
   * Counts only the time in which both daemons were Ready and sent heartbeats, because a dead or
   * restarting daemon answers no probes either.
   */
  private boolean keepsFailing(NodeId reporter, FailedPath path) {
    NodeHealth from = ready.get(reporter);
    NodeHealth to = ready.get(new NodeId(path.getNodeId()));
    if (from == null || to == null || from.equals(to)) {
      return false;
    }
    Instant firstLoss = lastHeartbeat(from).minusSeconds(path.getFirstAgoSeconds());
    Instant lastLoss = lastHeartbeat(from).minusSeconds(path.getLastAgoSeconds());
    Instant start = Collections.max(List.of(firstLoss, readySince(from), readySince(to)));
    Instant end = Collections.min(List.of(lastLoss, lastHeartbeat(to)));
    // An election makes the nodes Ready again, which must not end an alert.
    boolean known = origins.isKnown(ProblemKind.OVERLAY_PATH_FAILED, name(path.getCause()));
    return !end.isBefore(start.plus(known ? Duration.ZERO : OverlayPaths.FAILING_MIN));
  }

  private Instant lastHeartbeat(NodeHealth node) {
    return now.minus(node.beat().orElseThrow().ago());
  }

  /** A time far in the future came from a wrong clock, and must not hide a failure. */
  private Instant readySince(NodeHealth node) {
    return node.since().isAfter(now.plus(OverlayPaths.FAILING_MIN)) ? Instant.EPOCH : node.since();
  }

  private Stream<Node> nodesOf(NodePair pair) {
    return Stream.of(pair.first(), pair.second()).map(id -> state.nodes().find(id).orElseThrow());
  }

  private String describe(NodePair pair) {
    return nodesOf(pair)
        .map(node ->
            "%s (%s%s)"
                .formatted(
                    node.name(),
                    node.dataPathAddress(),
                    NodeHosts.isBehindNat(node) ? ", behind NAT" : ""))
        .sorted()
        .collect(Collectors.joining(" and ", "between ", ""));
  }

  private String natRemedy(List<NodePair> pairs) {
    return pairs.stream().flatMap(this::nodesOf).anyMatch(NodeHosts::isBehindNat)
        ? "; a node behind NAT needs a public data path address of its own that forwards this"
            + " traffic, or else connect all nodes through a VPN"
        : "";
  }

  private static String list(List<String> paths) {
    String named = paths.stream().sorted().limit(PATHS_NAMED_MAX).collect(Collectors.joining(", "));
    return paths.size() > PATHS_NAMED_MAX
        ? "%s, and on %d more paths".formatted(named, paths.size() - PATHS_NAMED_MAX)
        : named;
  }

  private void add(FailedPath.Cause cause, List<NodePair> pairs, ProblemList problems) {
    String paths = list(pairs.stream().map(this::describe).toList());
    switch (cause) {
      case IP_VERSION ->
          problems.add(
              ProblemKind.OVERLAY_PATH_FAILED,
              name(cause),
              "overlay traffic cannot pass %s, because the addresses have different IP versions"
                  .formatted(paths),
              "give all nodes the same IP version: run 'swarm update --advertise-addr ADDRESS' on"
                  + " those that differ; a node that joined with another --data-path-addr must be"
                  + " drained, leave and join again");
      case BLOCKED ->
          problems.add(
              ProblemKind.OVERLAY_PATH_FAILED,
              name(cause),
              "overlay traffic does not pass %s, so requests to tasks on the other node time out"
                  .formatted(paths),
              "allow UDP port %d between these addresses in both directions, in the firewalls of the hosts and of their provider%s"
                  .formatted(vxlanPort(), natRemedy(pairs)));
      case ENCRYPTED ->
          problems.add(
              ProblemKind.OVERLAY_PATH_FAILED,
              name(cause),
              "encrypted overlay traffic does not pass " + paths,
              "allow IP protocol 50 (ESP) and UDP port %d between these addresses in both directions, in the firewalls of the hosts and of their provider%s"
                  .formatted(vxlanPort(), natRemedy(pairs)));
      case MTU ->
          problems.add(
              ProblemKind.OVERLAY_PATH_FAILED,
              name(cause),
              "large overlay packets do not pass %s, so large requests and responses hang"
                  .formatted(paths),
              "raise the MTU of the network between these addresses, or lower the MTU of the nodes'"
                  + " interfaces to match it and restart their tasks; recreate a network that sets"
                  + " com.docker.network.driver.mtu with a smaller value");
      case UNKNOWN, UNRECOGNIZED ->
          problems.add(
              ProblemKind.OVERLAY_PATH_FAILED,
              name(cause),
              "overlay traffic fails " + paths,
              "for the cause, run 'swarm info' on these nodes");
    }
  }

  private static String name(FailedPath.Cause cause) {
    return cause.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private int vxlanPort() {
    return state
        .cluster()
        .map(cluster -> cluster.object().getVXLANUDPPort())
        .filter(port -> port != 0)
        .orElse(VXLAN_PORT_DEFAULT);
  }
}

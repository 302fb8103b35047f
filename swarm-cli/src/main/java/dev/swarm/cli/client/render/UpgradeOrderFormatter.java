package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.text.Printable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Formats the output of {@code swarm node upgrade-order}: workers first, then followers, then the
 * leader.
 */
public final class UpgradeOrderFormatter {
  private static final Comparator<NodeVersion> BY_VERSION =
      Comparator.comparingLong(NodeVersion::level)
          .thenComparing(NodeVersion::version, NaturalOrderComparator.NATURAL);
  private static final Comparator<NodeVersion> BY_TURN =
      Comparator.comparingInt(NodeVersion::turn)
          .thenComparing(NodeVersion::name, NaturalOrderComparator.NATURAL);

  private final List<NodeVersion> nodes;

  private UpgradeOrderFormatter(List<NodeVersion> nodes) {
    this.nodes = nodes;
  }

  private enum Role {
    WORKER,
    MANAGER,
    LEADER
  }

  /**
   * A node's role and software version.
   *
   * @param online whether the node is ready and, if it is a manager, not unreachable
   */
  private record NodeVersion(String name, Role role, String version, long level, boolean online) {
    static NodeVersion of(JsonNode node) {
      JsonNode description = node.path("Description");
      JsonNode manager = node.path("ManagerStatus");
      String hostname = description.path("Hostname").asText();
      return new NodeVersion(
          cell(hostname.isEmpty() ? node.path("ID").asText() : hostname),
          manager.isMissingNode()
              ? Role.WORKER
              : manager.path("Leader").asBoolean() ? Role.LEADER : Role.MANAGER,
          cell(description.path("Program").asText()),
          description.path("FeatureLevel").asLong(),
          node.path("Status").path("State").asText().equals("ready")
              && !manager.path("Reachability").asText().equals("unreachable"));
    }

    private static String cell(String text) {
      return Printable.of(text.replace('\t', ' '));
    }

    int turn() {
      return role.ordinal();
    }
  }

  public static String render(Iterable<JsonNode> nodes) {
    List<NodeVersion> nativeNodes = new ArrayList<>();
    int others = 0;
    for (JsonNode node : nodes) {
      NodeVersion nodeVersion = NodeVersion.of(node);
      if (nodeVersion.level > 0 || nodeVersion.role != Role.WORKER) {
        nativeNodes.add(nodeVersion);
      } else {
        others++;
      }
    }
    nativeNodes.sort(BY_TURN);
    return new UpgradeOrderFormatter(nativeNodes).page(others);
  }

  private String page(int others) {
    TerminalTextBuilder terminalTextBuilder = new TerminalTextBuilder();
    Optional<NodeVersion> next = next();
    terminalTextBuilder.line("NODE\tROLE\tVERSION\tFEATURE LEVEL\tUPGRADE");
    for (NodeVersion nodeVersion : nodes) {
      terminalTextBuilder.line(
          String.join(
              "\t",
              nodeVersion.name,
              TableValueFormatter.capitalize(nodeVersion.role.name().toLowerCase(Locale.ROOT)),
              nodeVersion.version.isEmpty() ? "-" : nodeVersion.version,
              Long.toString(nodeVersion.level),
              turn(nodeVersion, next)));
    }
    return ColumnAligner.align(terminalTextBuilder.toString()) + advice(next) + note(others);
  }

  private String turn(NodeVersion nodeVersion, Optional<NodeVersion> next) {
    if (isDone(nodeVersion)) {
      return "Done";
    }
    if (isUnderWay() && next.equals(Optional.of(nodeVersion))) {
      return "Next";
    }
    return nodeVersion.online ? "Later" : "Offline";
  }

  /**
   * Returns whether the node is already upgraded: no node runs a newer version, and at least one
   * runs an older one.
   */
  private boolean isDone(NodeVersion nodeVersion) {
    return nodes.stream().noneMatch(other -> BY_VERSION.compare(other, nodeVersion) > 0)
        && nodes.stream().anyMatch(other -> BY_VERSION.compare(other, nodeVersion) < 0);
  }

  /** Returns whether an upgrade is in progress: the nodes run different versions. */
  private boolean isUnderWay() {
    return nodes.stream().anyMatch(this::isDone);
  }

  private Optional<NodeVersion> next() {
    return missingManager().isPresent()
        ? Optional.empty()
        : nodes.stream()
            .filter(nodeVersion -> nodeVersion.online && !isDone(nodeVersion))
            .findFirst();
  }

  /** Returns an offline manager, if any. The upgrade must wait until that manager is back. */
  private Optional<NodeVersion> missingManager() {
    return nodes.stream()
        .filter(nodeVersion -> nodeVersion.role != Role.WORKER && !nodeVersion.online)
        .findFirst();
  }

  private String advice(Optional<NodeVersion> next) {
    if (missingManager().isPresent()) {
      return "Wait: manager %s is unreachable. Bring it back online before you stop another node.\n"
          .formatted(missingManager().get().name);
    }
    String message =
        isUnderWay()
            ? "Upgrade %s next, then wait until 'swarm health' reports no problems.\n"
            : "All listed nodes run the same version. To upgrade, begin with %s.\n";
    return next.map(nodeVersion -> message.formatted(nodeVersion.name)).orElse("");
  }

  private static String note(int others) {
    return others == 0
        ? ""
        : "%d %s Docker Engine's swarm mode: upgrade %s at any time.\n"
            .formatted(
                others, others == 1 ? "node runs" : "nodes run", others == 1 ? "it" : "them");
  }
}

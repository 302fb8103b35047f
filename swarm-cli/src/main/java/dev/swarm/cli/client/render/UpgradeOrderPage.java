package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.text.Printable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Formats the output of {@code swarm node upgrade-order}: workers first, then followers, then the
 * leader.
 */
public final class UpgradeOrderPage {
  private static final Comparator<One> BY_PROGRAM =
      Comparator.comparingLong(One::level).thenComparing(One::program, NaturalOrder.NATURAL);
  private static final Comparator<One> BY_TURN =
      Comparator.comparingInt(One::turn).thenComparing(One::name, NaturalOrder.NATURAL);

  private final List<One> nodes;

  private UpgradeOrderPage(List<One> nodes) {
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
   * @param answers whether the node is ready and, if it is a manager, not unreachable
   */
  private record One(String name, Role role, String program, long level, boolean answers) {
    static One of(JsonNode node) {
      JsonNode description = node.path("Description");
      JsonNode manager = node.path("ManagerStatus");
      String hostname = description.path("Hostname").asText();
      return new One(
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
    List<One> ours = new ArrayList<>();
    int others = 0;
    for (JsonNode node : nodes) {
      One one = One.of(node);
      if (one.level > 0) {
        ours.add(one);
      } else {
        others++;
      }
    }
    ours.sort(BY_TURN);
    return new UpgradeOrderPage(ours).page(others);
  }

  private String page(int others) {
    Page page = new Page();
    Optional<One> next = next();
    page.line("NODE\tROLE\tVERSION\tFEATURE LEVEL\tUPGRADE");
    for (One one : nodes) {
      page.line(
          String.join(
              "\t",
              one.name,
              Phrases.capital(one.role.name().toLowerCase(Locale.ROOT)),
              one.program.isEmpty() ? "-" : one.program,
              Long.toString(one.level),
              turn(one, next)));
    }
    return Table.align(page.toString()) + advice(next) + remark(others);
  }

  private String turn(One one, Optional<One> next) {
    if (isDone(one)) {
      return "Done";
    }
    if (isUnderWay() && next.equals(Optional.of(one))) {
      return "Next";
    }
    return one.answers ? "Later" : "Offline";
  }

  /**
   * Returns whether the node is upgraded: newer than some node and older than none. If all nodes
   * run the same version, the upgrade may not have started.
   */
  private boolean isDone(One one) {
    return nodes.stream().noneMatch(other -> BY_PROGRAM.compare(other, one) > 0)
        && nodes.stream().anyMatch(other -> BY_PROGRAM.compare(other, one) < 0);
  }

  /** Returns whether the nodes run different versions. */
  private boolean isUnderWay() {
    return nodes.stream().anyMatch(this::isDone);
  }

  private Optional<One> next() {
    return missingManager().isPresent()
        ? Optional.empty()
        : nodes.stream().filter(one -> one.answers && !isDone(one)).findFirst();
  }

  /** Returns an offline manager, if any. No other node may be stopped until it returns. */
  private Optional<One> missingManager() {
    return nodes.stream().filter(one -> one.role != Role.WORKER && !one.answers).findFirst();
  }

  private String advice(Optional<One> next) {
    if (missingManager().isPresent()) {
      return "Wait: manager %s is unreachable. Bring it back online before you stop another node.\n"
          .formatted(missingManager().get().name);
    }
    String sentence =
        isUnderWay()
            ? "Upgrade %s next, then wait until 'swarm health' reports no problems.\n"
            : "All listed nodes run the same version. To upgrade, begin with %s.\n";
    return next.map(one -> sentence.formatted(one.name)).orElse("");
  }

  private static String remark(int others) {
    return others == 0
        ? ""
        : "%d %s Docker Engine's swarm mode: upgrade %s at any time.\n"
            .formatted(
                others, others == 1 ? "node runs" : "nodes run", others == 1 ? "it" : "them");
  }
}

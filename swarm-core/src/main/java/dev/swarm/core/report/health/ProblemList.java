package dev.swarm.core.report.health;

import dev.swarm.core.model.NodeId;
import dev.swarm.v1.Problem;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Collects the problems that the health rules find, in an order that is safe to follow. */
final class ProblemList {
  /** Their remedies choose or restore data. */
  private static final Set<ProblemKind> ABOUT_DATA =
      EnumSet.of(ProblemKind.VOLUME_CONFLICT, ProblemKind.VOLUME_DATA_MISSING);

  /** Their remedies take a node out of the swarm, so they must not precede a problem about data. */
  private static final Set<ProblemKind> ABOUT_LOST_NODES =
      EnumSet.of(ProblemKind.MANAGER_DOWN, ProblemKind.NODE_DOWN);

  private final ProblemOrigins origins;
  private final List<String> messages = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();

  ProblemList(ProblemOrigins origins) {
    this.origins = origins;
  }

  /** Adds a problem whose message is the summary, a colon and the remedy. */
  Finding add(ProblemKind kind, String name, String summary, String remedy) {
    return add(kind, name, summary, ": ", remedy);
  }

  Finding add(ProblemKind kind, String name, String summary, String separator, String remedy) {
    int position = position(kind);
    messages.add(position, summary + separator + remedy);
    Problem.Builder problem =
        Problem.newBuilder()
            .setKind(kind.id())
            .setObject(kind.object(name))
            .setSeverity(kind.severity())
            .setSummary(summary)
            .setRemedy(remedy)
            .setCausedBy(origins.cause(kind, name));
    Finding finding = new Finding(kind, name, origins.withStart(problem.build(), kind, name));
    findings.add(position, finding);
    return finding;
  }

  private int position(ProblemKind kind) {
    if (!ABOUT_DATA.contains(kind)) {
      return findings.size();
    }
    return (int)
        findings.stream().takeWhile(finding -> !ABOUT_LOST_NODES.contains(finding.kind())).count();
  }

  /** Returns the node's name or, if several nodes have that name, its ID. */
  String nameOf(NodeId node, String name) {
    return origins.nameOf(node, name);
  }

  List<String> messages() {
    return messages;
  }

  List<Problem> problems() {
    return findings.stream().map(Finding::problem).toList();
  }

  List<Finding> findings() {
    return findings;
  }
}

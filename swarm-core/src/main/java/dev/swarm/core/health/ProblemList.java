package dev.swarm.core.health;

import dev.swarm.core.model.NodeId;
import dev.swarm.v1.Problem;
import java.util.ArrayList;
import java.util.List;

/** Collects the problems that the health rules find. */
final class ProblemList {
  private final ProblemOrigins origins;
  private final List<String> messages = new ArrayList<>();
  private final List<Problem> problems = new ArrayList<>();

  ProblemList(ProblemOrigins origins) {
    this.origins = origins;
  }

  /** Adds a problem whose message is the summary, a colon and the remedy. */
  void add(ProblemKind kind, String name, String summary, String remedy) {
    add(kind, name, summary, ": ", remedy);
  }

  void add(ProblemKind kind, String name, String summary, String separator, String remedy) {
    messages.add(summary + separator + remedy);
    Problem.Builder problem =
        Problem.newBuilder()
            .setKind(kind.id())
            .setObject(kind.object(name))
            .setSeverity(kind.severity())
            .setSummary(summary)
            .setRemedy(remedy)
            .setCausedBy(origins.cause(kind, name));
    problems.add(origins.withStart(problem.build(), kind, name));
  }

  /** Returns the node's name or, if several nodes have that name, its ID. */
  String nameOf(NodeId node, String name) {
    return origins.nameOf(node, name);
  }

  List<String> messages() {
    return messages;
  }

  List<Problem> problems() {
    return problems;
  }
}

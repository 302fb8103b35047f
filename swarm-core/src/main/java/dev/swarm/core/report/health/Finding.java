package dev.swarm.core.report.health;

import dev.swarm.core.model.NodeId;
import dev.swarm.v1.ActionableProblem;
import dev.swarm.v1.Problem;
import dev.swarm.v1.RemedyAction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A problem with the objects that it concerns, and the actions that carry out its remedy. */
final class Finding {
  private final ProblemKind kind;
  private final String name;
  private final Problem problem;
  private final Set<NodeId> nodes = new HashSet<>();
  private final Set<String> services = new HashSet<>();
  private final List<RemedyAction> actions = new ArrayList<>();

  /** {@code name} is that of the problem's object. */
  Finding(ProblemKind kind, String name, Problem problem) {
    this.kind = kind;
    this.name = name;
    this.problem = problem;
  }

  /** Adds a node that the problem's object does not name. */
  void concernsNode(NodeId node) {
    nodes.add(node);
  }

  /** Adds a service that the problem's object does not name. */
  void concernsService(String service) {
    services.add(service);
  }

  void offer(RemedyAction.Kind action, String target) {
    actions.add(RemedyAction.newBuilder().setKind(action).setTarget(target).build());
  }

  ProblemKind kind() {
    return kind;
  }

  String name() {
    return name;
  }

  Problem problem() {
    return problem;
  }

  Set<NodeId> nodes() {
    return nodes;
  }

  Set<String> services() {
    return services;
  }

  ActionableProblem withActions() {
    return ActionableProblem.newBuilder().setProblem(problem).addAllActions(actions).build();
  }
}

package dev.swarm.core.report.health;

import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.operation.deploy.DeployReport;
import dev.swarm.core.orchestration.DrainPolicy;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.ObjectState;
import dev.swarm.v1.ObjectState.State;
import dev.swarm.v1.StateReport;
import docker.swarmkit.v1.NodeSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides the one state of each service, stack and node: the worst that is true. An object with a
 * problem in the health report is never better than degraded, unless an operator has stopped it.
 */
public final class ObjectStates {
  private final Snapshot state;
  private final ProblemIndex problems;

  private ObjectStates(Snapshot state, ProblemIndex problems) {
    this.state = state;
    this.problems = problems;
  }

  /** Reports only what the cluster state shows. */
  public static StateReport of(Snapshot state, Instant now) {
    return of(state, now, HealthProbes.NONE, Optional.empty());
  }

  /**
   * Reports the states on a leader that has confirmed its quorum.
   *
   * @param probes the managers' answers in the last health check
   * @param previous the result of that check, whose problems keep their start times
   */
  public static StateReport of(
      Snapshot state, Instant now, HealthProbes probes, Optional<HealthCheckResult> previous) {
    HealthFacts facts = probes.laterFacts(state, now);
    ProblemList found = HealthRules.find(facts, state, probes, previous, /* changes= */ true);
    ObjectStates states = new ObjectStates(state, new ProblemIndex(state, now, found));
    StateReport.Builder report =
        StateReport.newBuilder()
            .addAllAdvice(Advice.of(state))
            .setIncomplete(probes.managers().isEmpty());
    found.findings().forEach(finding -> report.addProblems(finding.withActions()));
    states.addServicesAndStacks(facts, report);
    state.nodes().stream()
        .sorted(Comparator.comparing(Node::name).thenComparing(Node::id))
        .forEach(node -> report.addNodes(states.ofNode(node)));
    return report.build();
  }

  private record Member(boolean job, ObjectState service) {
    boolean isTroubled() {
      return service.getProblemsCount() > 0 && service.getState() != State.STOPPED;
    }
  }

  private void addServicesAndStacks(HealthFacts facts, StateReport.Builder report) {
    Map<String, List<Member>> stacks = new TreeMap<>();
    for (ServiceHealth health : facts.services()) {
      Service service = state.serviceNamed(health.name()).orElseThrow();
      ObjectState own =
          new ServiceState(state, service, health, problems.ofService(service), facts.at()).build();
      report.addServices(own);
      String stack = StackLabel.of(service.spec().getAnnotations());
      if (!stack.isEmpty()) {
        stacks
            .computeIfAbsent(stack, _ -> new ArrayList<>())
            .add(new Member(service.mode().isJob(), own));
      }
    }
    stacks.forEach((name, members) -> report.addStacks(ofStack(name, members)));
  }

  private ObjectState ofStack(String name, List<Member> members) {
    ObjectState.Builder stack = ObjectState.newBuilder().setId(name).setName(name);
    Set<Integer> all = new TreeSet<>(problems.ofStack(name));
    Set<State> services = EnumSet.noneOf(State.class);
    boolean anyRuns = false;
    boolean anyJobIsTroubled = false;
    for (Member member : members) {
      stack.addAllReasons(member.service().getReasonsList());
      all.addAll(member.service().getProblemsList());
      if (member.job()) {
        anyJobIsTroubled |= member.isTroubled();
      } else {
        services.add(member.service().getState());
      }
      anyRuns |= member.service().getRunningTasks() > 0;
    }
    stack.addAllProblems(all);

    if (services.contains(State.DOWN) && !anyRuns) {
      return stack.setState(State.DOWN).build();
    }
    if (services.equals(Set.of(State.STOPPED)) && !anyJobIsTroubled) {
      return stack.setState(State.STOPPED).build();
    }
    if (!all.isEmpty() || stack.getReasonsCount() > 0) {
      return stack.setState(State.DEGRADED).build();
    }
    if (services.contains(State.UPDATING) || services.contains(State.STARTING) || deploys(name)) {
      return stack.setState(State.UPDATING).build();
    }
    return stack
        .setState(services.contains(State.STOPPED) ? State.PARTLY_STOPPED : State.RUNNING)
        .build();
  }

  private boolean deploys(String stack) {
    Deploy last = state.table(StoredKinds.DEPLOYS).get(stack);
    return last != null && DeployReport.isActive(last.deployment());
  }

  private ObjectState ofNode(Node node) {
    ObjectState.Builder result =
        ObjectState.newBuilder()
            .setId(node.id().value())
            .setName(node.name())
            .addAllProblems(problems.ofNode(node));
    if (node.isDown() || node.lacksItsEngine()) {
      state
          .tasksOnInOrder(node.id())
          .filter(task -> !task.state().isTerminal() && EngineOutage.isDownOrHidden(state, task))
          .forEach(task -> result.addUnreachableTasks(task.id().value()));
    }
    return result.setState(stateOf(node, result.getProblemsCount() > 0)).build();
  }

  private State stateOf(Node node, boolean troubled) {
    if (node.isDown() || node.status().state() == Node.State.DISCONNECTED) {
      return State.DOWN;
    }
    if (troubled) {
      return State.DEGRADED;
    }
    if (!node.isReady()) {
      return State.UNKNOWN;
    }
    if (node.isDrained()) {
      return state.tasksOnInOrder(node.id()).anyMatch(this::mustLeave)
          ? State.DRAINING
          : State.DRAINED;
    }
    return node.spec().getAvailability() == NodeSpec.Availability.PAUSE
        ? State.PAUSED
        : State.READY;
  }

  private boolean mustLeave(Task task) {
    return task.state() == TaskState.RUNNING
        && state.services().find(task.serviceId()).filter(DrainPolicy::exempts).isEmpty();
  }
}

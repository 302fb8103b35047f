package dev.swarm.core.health;

import dev.swarm.core.health.HealthReport.Quorum;
import dev.swarm.core.health.HealthReport.Status;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.orchestrator.NodeWaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Builds a cluster's health report: the overall status, and each problem with its remedy. */
public final class HealthRules {
  private HealthRules() {}

  public static HealthReport judge(HealthFacts facts) {
    Quorum quorum = Quorum.of(facts.managers());
    boolean changes = quorum.isThere() && facts.managers().stream().anyMatch(ManagerHealth::serves);
    List<String> problems = new ArrayList<>();
    if (!changes) {
      problems.add(noQuorum(facts, quorum));
    }
    if (facts.adopting()) {
      problems.add(
          "the swarm is being adopted and orchestration is paused: no task is started, stopped or"
              + " replaced until the nodes have reconnected or the grace period ends; for the"
              + " adoption's status, run 'swarm adopt --status' on the adopting manager");
    } else if (facts.holdsStill()) {
      problems.add(
          "the swarm was restored from a backup and orchestration is paused: no task is started,"
              + " stopped or replaced; when all surviving nodes have reconnected, finish the"
              + " restore: run 'swarm restore --finish'");
    }
    DateHealthRules.judge(facts, problems);
    if (facts.at().isBefore(facts.tasksStayUntil())) {
      problems.add(
          "several nodes went down together, which usually means a network partition: their tasks"
              + " are rescheduled in "
              + DurationAndSizeFormatter.time(Duration.between(facts.at(), facts.tasksStayUntil()))
              + " unless the nodes return");
    }
    facts
        .managers()
        .forEach(manager -> ManagerHealthRules.judge(manager, facts, changes, problems));
    if (changes && quorum.managers() == 2) {
      problems.add(
          "the swarm has two managers and loses its quorum if either fails, so it is no safer than"
              + " with one: add a third (see 'swarm join-token manager') or demote one");
    }
    judgeNodes(facts, problems);
    facts.setAside().forEach(what -> problems.add(setAside(what)));
    judgeServices(facts, problems);
    VolumeHealthRules.judge(facts.missingData(), problems);
    facts.pending().forEach(tasks -> PendingTaskHealthRules.judge(tasks, facts.at(), problems));
    facts.networks().forEach(network -> NetworkHealthRules.judge(network, problems));
    Status status =
        changes ? problems.isEmpty() ? Status.HEALTHY : Status.DEGRADED : Status.NO_QUORUM;
    return new HealthReport(status, quorum, problems, facts);
  }

  private static void judgeNodes(HealthFacts facts, List<String> problems) {
    Map<String, Long> nodesByName =
        facts.nodes().stream()
            .collect(Collectors.groupingBy(NodeHealth::name, Collectors.counting()));
    BiFunction<String, NodeId, String> uniqueName =
        (name, id) -> nodesByName.getOrDefault(name, 0L) > 1 ? id.value() : name;
    for (NodeHealth node : facts.nodes()) {
      NodeHealthRules.judge(node, uniqueName.apply(node.name(), node.id()), facts.at(), problems);
    }
    unreached(facts).ifPresent(problems::add);
    for (NodeWaits.Wait wait : facts.waits()) {
      problems.add(
          DownNodeMessageFormatter.describe(
              wait, uniqueName.apply(wait.nodeName(), wait.node()), facts.at()));
    }
  }

  /** Workers learn a manager's new address from the other managers, so never a sole manager's. */
  private static Optional<String> unreached(HealthFacts facts) {
    if (facts.managers().size() != 1 || !facts.leaderHeard()) {
      return Optional.empty();
    }
    ManagerHealth manager = facts.managers().getFirst();
    boolean missing =
        facts.nodes().stream()
            .anyMatch(
                node ->
                    node.state() == Node.State.DOWN && !node.drained() && node.beat().isEmpty());
    return missing
        ? Optional.of(
            "some nodes have not connected since manager %s started at %s: if that address is new, reconnect the nodes to it: run 'swarm join --rejoin %2$s' on each (Docker Engine must leave and join again); if this manager is a copy of one that still runs, stop its daemon"
                .formatted(manager.name(), manager.address()))
        : Optional.empty();
  }

  private static void judgeServices(HealthFacts facts, List<String> problems) {
    Map<String, Long> explained = new HashMap<>();
    facts.pending().forEach(tasks -> explained.merge(tasks.service(), tasks.count(), Long::sum));
    facts
        .waits()
        .forEach(wait -> explained.merge(wait.serviceName(), (long) wait.tasks(), Long::sum));
    for (ServiceHealth service : facts.services()) {
      ServiceHealthRules.judge(service, explained.getOrDefault(service.name(), 0L), problems);
    }
  }

  private static String noQuorum(HealthFacts facts, Quorum quorum) {
    if (quorum.managers() == 0) {
      return "this manager has not joined the Raft group yet and is retrying: run 'swarm info' for"
          + " the reason";
    }
    if (!quorum.isThere()) {
      List<String> silent =
          facts.managers().stream()
              .filter(manager -> manager.answer().isEmpty())
              .map(ManagerHealth::name)
              .toList();
      return "running tasks continue, but the swarm accepts no changes and replaces no failed"
          + " tasks:"
          + (silent.size() == 1 ? " start the daemon of " : " start the daemons of ")
          + String.join(", ", silent)
          + "; if a majority is permanently lost or has new IP addresses, force a new cluster: run"
          + " 'swarm init --force-new-cluster' on a surviving manager";
    }
    boolean led = facts.managers().stream().anyMatch(ManagerHealth::leads);
    return led
        ? "no quorum: enough managers respond, but none can commit a change; check their daemon"
            + " logs and disks"
        : "no leader: enough managers respond, but no election succeeds; check that they can reach"
            + " each other at the addresses below, and check their daemon logs";
  }

  private static String setAside(String what) {
    return what
        + " is quarantined after an internal error: the leader skips it and retries automatically;"
        + " other objects are not affected. Please report this with the leader's daemon log";
  }
}

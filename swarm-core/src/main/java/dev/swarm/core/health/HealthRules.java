package dev.swarm.core.health;

import dev.swarm.core.health.HealthReport.Quorum;
import dev.swarm.core.health.HealthReport.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Judges a cluster by the facts: what is wrong, how bad that is, and what to do about it. */
public final class HealthRules {
  private HealthRules() {}

  public static HealthReport judge(HealthFacts facts) {
    Quorum quorum = Quorum.of(facts.managers());
    boolean changes = quorum.isThere() && facts.managers().stream().anyMatch(ManagerHealth::serves);
    List<String> problems = new ArrayList<>();
    if (!changes) {
      problems.add(noQuorum(facts, quorum));
    }
    if (facts.holdsStill()) {
      problems.add(
          "the swarm was restored from a backup and holds still: nothing is started, stopped or"
              + " replaced; when all nodes that are left are back, run 'swarm restore --finish'");
    }
    if (facts.at().isBefore(facts.tasksStayUntil())) {
      problems.add(
          "several nodes vanished at once, which is more often the network's fault than theirs:"
              + " their tasks are replaced elsewhere in "
              + Amounts.time(Duration.between(facts.at(), facts.tasksStayUntil()))
              + " unless they come back");
    }
    facts.managers().forEach(manager -> ManagerRules.judge(manager, facts, changes, problems));
    if (changes && quorum.managers() == 2) {
      problems.add(
          "two managers: the loss of either stops the swarm, so they are no safer than one; add a"
              + " third ('swarm join-token manager' on a manager prints how), or demote one");
    }
    Map<String, Long> named =
        facts.nodes().stream()
            .collect(Collectors.groupingBy(NodeHealth::name, Collectors.counting()));
    for (NodeHealth node : facts.nodes()) {
      boolean shared = named.getOrDefault(node.name(), 0L) > 1;
      NodeRules.judge(node, shared ? node.id().value() : node.name(), facts.at(), problems);
    }
    facts.setAside().forEach(what -> problems.add(setAside(what)));
    facts.pending().forEach(tasks -> PendingRules.judge(tasks, facts.at(), problems));
    facts.networks().forEach(network -> NetworkRules.judge(network, problems));
    Status status =
        changes ? problems.isEmpty() ? Status.HEALTHY : Status.DEGRADED : Status.NO_QUORUM;
    return new HealthReport(status, quorum, problems, facts);
  }

  private static String noQuorum(HealthFacts facts, Quorum quorum) {
    if (quorum.managers() == 0) {
      return "this manager has not been let into the swarm's log yet: it goes on trying, and 'swarm"
          + " info' shows why it is not";
    }
    if (!quorum.isThere()) {
      List<String> silent =
          facts.managers().stream()
              .filter(manager -> manager.answer().isEmpty())
              .map(ManagerHealth::name)
              .toList();
      return "tasks go on, but nothing can be changed, and what fails is not replaced: start the"
          + (silent.size() == 1 ? " daemon of " : " daemons of ")
          + String.join(", ", silent)
          + " again; if too many are lost for good, run 'swarm init --force-new-cluster' on a"
          + " manager that is left";
    }
    boolean led = facts.managers().stream().anyMatch(ManagerHealth::leads);
    return led
        ? "no quorum: enough managers answer, but none gets a change committed; look at their"
            + " daemons' logs and disks"
        : "no leader: enough managers answer, but they elect none; see that they reach each other"
            + " at the addresses below, and look at their daemons' logs";
  }

  private static String setAside(String what) {
    return what
        + " is set aside after a fault in the program, and everything else goes on; it is tried"
        + " again by itself. Please report it with the log of the leader's daemon";
  }
}

package dev.swarm.core.report.health;

import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.health.HealthReport.Quorum;
import dev.swarm.core.health.HealthReport.Status;
import dev.swarm.core.model.AlertReceiver;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.orchestration.bootstrap.Copies;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.HostReport;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds a cluster's health report: the overall status, and each problem with its remedy. */
public final class HealthRules {
  private HealthRules() {}

  /** Reports only the problems that the facts show without the cluster state. */
  public static HealthReport judge(HealthFacts facts) {
    return diagnose(facts, Snapshot.EMPTY, Optional.empty()).report();
  }

  /** Finds the problems that the facts and the cluster state show. */
  public static Diagnosis diagnose(
      HealthFacts facts, Snapshot state, Optional<HealthCheckResult> previous) {
    return diagnose(facts, state, HealthProbes.NONE, previous);
  }

  /** Finds all problems. Those that {@code previous} also has keep their start times. */
  public static Diagnosis diagnose(
      HealthFacts facts,
      Snapshot state,
      HealthProbes probes,
      Optional<HealthCheckResult> previous) {
    Quorum quorum = QuorumHealthRules.quorum(facts.managers());
    boolean changes =
        QuorumHealthRules.isReached(quorum)
            && facts.managers().stream().anyMatch(ManagerHealth::serves);
    ProblemList problems = find(facts, state, probes, previous, changes);
    Status status =
        changes
            ? problems.messages().isEmpty() ? Status.HEALTHY : Status.DEGRADED
            : Status.NO_QUORUM;
    return new Diagnosis(
        new HealthReport(status, quorum, problems.messages()),
        problems.problems(),
        LastBackup.of(state));
  }

  /** {@code changes} says whether the swarm accepts changes, which requires a quorum. */
  static ProblemList find(
      HealthFacts facts,
      Snapshot state,
      HealthProbes probes,
      Optional<HealthCheckResult> previous,
      boolean changes) {
    RaftObservations raft = probes.raft();
    ImageCopies images = probes.images();
    Map<NodeId, HostReport> hosts = probes.hosts();
    ProblemOrigins origins = new ProblemOrigins(facts, state, previous);
    ProblemList problems = new ProblemList(origins);
    if (changes) {
      QuorumHealthRules.checkForcedSplit(facts, state, raft, problems);
      ManagerHealthRules.checkPromotions(facts, state, problems);
    } else {
      Quorum quorum = QuorumHealthRules.quorum(facts.managers());
      QuorumHealthRules.check(facts, quorum, state, raft, problems);
    }
    checkSplit(probes.foreignHosts(), problems);
    checkPauses(facts, state, problems);
    DateHealthRules.check(facts, problems);
    DateHealthRules.checkJoinTokens(state, facts.at(), problems);
    facts.managers().stream()
        .filter(manager -> !raft.refusingVoters().contains(manager.id()))
        .forEach(manager -> ManagerHealthRules.check(manager, facts, changes, problems));
    // Choosing a copy keeps the data that the remedies for a Down node would give up.
    VolumeHealthRules.checkConflicts(state, problems);
    checkNodes(facts, state, problems);
    DataPathHealthRules.check(state, problems);
    new PathHealthRules(facts, state, origins).check(hosts, problems);
    MemoryHealthRules.check(facts, hosts, problems);
    facts
        .setAside()
        .forEach(what ->
            problems.add(
                ProblemKind.SET_ASIDE,
                "",
                what + " is quarantined after an internal error",
                "the leader skips it and retries automatically; other objects are not affected."
                    + " Please report this with the leader's daemon log"));
    FileSystemHealthRules.check(state, problems);
    MountHealthRules.check(state, problems);
    PausedTaskHealthRules.check(facts.nodes(), state, problems);
    checkServices(facts, state, problems);
    MemoryKillHealthRules.check(state, facts.at(), problems);
    ServiceHealthRules.checkTaskLimit(state, problems);
    DeclarationHealthRules.check(state, facts.at(), problems);
    SocketHealthRules.check(state, problems);
    VolumeHealthRules.check(facts.missingData(), state, problems);
    facts
        .pending()
        .forEach(tasks -> PendingTaskHealthRules.check(tasks, state, facts.at(), problems));
    facts.networks().forEach(network -> NetworkHealthRules.check(network, problems));
    VolumeHealthRules.checkReaders(state, problems);
    VolumeHealthRules.checkDrains(state, problems);
    ClusterVolumeHealthRules.check(state, problems);
    NextStartHealthRules.check(facts, state, images.lost(state), problems);
    ManagerHealthRules.checkImageSpace(images, state, problems);
    LastBackup.check(state, facts.at(), problems);
    BackupHealthRules.check(state, problems);
    ProxyHealthRules.check(state, facts.at(), problems);
    checkReceivers(state, problems);

    return problems;
  }

  private static void checkSplit(List<String> foreignHosts, ProblemList problems) {
    if (!foreignHosts.isEmpty()) {
      problems.add(
          ProblemKind.SWARM_SPLIT,
          "",
          "another swarm with the same bootstrap peers has nodes at %s, so tasks may run twice"
              .formatted(String.join(", ", foreignHosts)),
          "choose the swarm to keep, and run 'swarm leave --force' and 'swarm join' on the other"
              + " swarm's nodes, which deletes that swarm's state; an embedded copy joins by"
              + " itself, unless its swarm has state that no build declares");
    }
  }

  private static void checkPauses(HealthFacts facts, Snapshot state, ProblemList problems) {
    if (facts.adopting()) {
      problems.add(
          ProblemKind.ORCHESTRATION_PAUSED,
          "",
          "the swarm is being adopted and orchestration is paused: no task is started, stopped or"
              + " replaced until the nodes have reconnected or the grace period ends",
          "; ",
          "for the adoption's status, run 'swarm adopt --status' on the adopting manager");
    } else if (facts.holdsStill()) {
      problems.add(
          ProblemKind.ORCHESTRATION_PAUSED,
          "",
          "the swarm was restored from a backup and orchestration is paused: no task is started,"
              + " stopped or replaced",
          "; ",
          SwarmRecovery.isUnfinished(state)
              ? "to see or continue the restore, repeat 'swarm restore --from'"
              : "when all surviving nodes have reconnected, finish the restore: run 'swarm restore"
                  + " --finish'");
    }
    if (facts.at().isBefore(facts.tasksStayUntil())) {
      problems.add(
          ProblemKind.RESCHEDULING_HELD,
          "",
          "several nodes went down together, which usually means a network partition",
          "their tasks are rescheduled in "
              + DurationAndSizeFormatter.time(Duration.between(facts.at(), facts.tasksStayUntil()))
              + " unless the nodes return");
    }
  }

  private static void checkNodes(HealthFacts facts, Snapshot state, ProblemList problems) {
    for (NodeHealth node : facts.nodes()) {
      if (!Copies.hasDeparted(state, node.id())) {
        NodeHealthRules.check(node, facts, state, problems);
      }
    }
    checkUnreached(facts, problems);
    facts
        .waits()
        .forEach(wait -> DownNodeMessageFormatter.describe(wait, state, facts.at(), problems));
  }

  /** Workers learn a manager's new address from the other managers, so never a sole manager's. */
  private static void checkUnreached(HealthFacts facts, ProblemList problems) {
    if (facts.managers().size() != 1 || !facts.leaderHeard()) {
      return;
    }
    ManagerHealth manager = facts.managers().getFirst();
    boolean missing =
        facts.nodes().stream()
            .anyMatch(node ->
                node.state() == Node.State.DOWN && !node.drained() && node.beat().isEmpty());
    if (missing) {
      problems.add(
          ProblemKind.NODES_NOT_RECONNECTED,
          "",
          "some nodes have not connected since manager %s started at %s"
              .formatted(manager.name(), manager.address()),
          "if that address is new, reconnect the nodes to it: run 'swarm join --rejoin %s' on each (Docker Engine must leave and join again); if this manager is a copy of one that still runs, stop its daemon"
              .formatted(manager.address()));
    }
  }

  private static void checkServices(HealthFacts facts, Snapshot state, ProblemList problems) {
    Map<String, Long> explained = new HashMap<>();
    facts.pending().forEach(tasks -> explained.merge(tasks.service(), tasks.count(), Long::sum));
    facts
        .waits()
        .forEach(wait -> explained.merge(wait.serviceName(), (long) wait.tasks(), Long::sum));
    for (ServiceHealth service : facts.services()) {
      ServiceHealthRules.check(
          service, explained.getOrDefault(service.name(), 0L), state, problems);
    }
  }

  private static void checkReceivers(Snapshot state, ProblemList problems) {
    state.table(StoredKinds.ALERT_RECEIVERS).stream()
        .filter(receiver -> !receiver.info().getOutbox().getFailure().isEmpty())
        .sorted(Comparator.comparing(AlertReceiver::id))
        .forEach(receiver ->
            problems.add(
                ProblemKind.ALERT_DELIVERY_FAILED,
                receiver.id(),
                "requests to alert receiver %s fail (%s)"
                    .formatted(receiver.id(), receiver.info().getOutbox().getFailure()),
                "the leader retries; check the receiver with 'swarm alert test %s', or remove it and add it with a new URL"
                    .formatted(receiver.id())));
  }
}

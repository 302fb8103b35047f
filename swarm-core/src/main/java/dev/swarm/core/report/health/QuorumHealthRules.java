package dev.swarm.core.report.health;

import dev.swarm.core.health.HealthReport.Quorum;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.store.Snapshot;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Reports a lost quorum with the manager to recover from, and a split after that recovery. */
final class QuorumHealthRules {
  /** Raft's order. The ID breaks a tie, so that all managers give the same advice. */
  private static final Comparator<LogPosition> OLDEST_FIRST =
      Comparator.comparingLong(LogPosition::term)
          .thenComparingLong(LogPosition::index)
          .thenComparing(LogPosition::managerId);

  private QuorumHealthRules() {}

  static Quorum quorum(List<ManagerHealth> managers) {
    long answering = managers.stream().filter(one -> one.answer().isPresent()).count();
    return new Quorum(managers.size(), Math.toIntExact(answering), managers.size() / 2 + 1);
  }

  static boolean isReached(Quorum quorum) {
    return quorum.answering() >= quorum.needed();
  }

  static void check(
      HealthFacts facts,
      Quorum quorum,
      Snapshot state,
      RaftObservations raft,
      ProblemList problems) {
    if (quorum.managers() == 0) {
      problems.add(
          ProblemKind.NO_QUORUM,
          "",
          "this manager has not joined the Raft group yet and is retrying",
          "run 'swarm info' for the reason");
    } else if (!raft.refusingVoters().isEmpty()) {
      problems.add(
          ProblemKind.NO_QUORUM,
          "",
          "manager %s no longer accepts this node as a manager"
              .formatted(names(raft.refusingVoters(), state)),
          "wait until this node has its new role, and check the health on that manager");
    } else if (!isReached(quorum)) {
      List<String> unresponsive =
          facts.managers().stream()
              .filter(manager -> manager.answer().isEmpty())
              .map(ManagerHealth::name)
              .toList();
      problems.add(
          ProblemKind.NO_QUORUM,
          "",
          effectOfLostQuorum(state),
          (unresponsive.size() == 1 ? "start the daemon of " : "start the daemons of ")
              + String.join(", ", unresponsive)
              + "; if a daemon already runs, 'swarm info' on its node shows the cause, such as"
              + " a lock; if a majority is permanently lost or has new IP addresses, "
              + recovery(facts, state, raft.logs()));
    } else if (facts.managers().stream().anyMatch(ManagerHealth::leads)) {
      problems.add(
          ProblemKind.NO_QUORUM,
          "",
          "no quorum: enough managers respond, but none can commit a change",
          "; ",
          "check their daemon logs and disks");
    } else {
      problems.add(
          ProblemKind.NO_QUORUM,
          "",
          "no leader: enough managers respond, but no election succeeds",
          "; ",
          "check that they can reach each other at their advertised addresses, and check their"
              + " daemon logs");
    }
  }

  /** Every workload has an {@link OnDisconnect} policy, so its node stops it without a leader. */
  private static String effectOfLostQuorum(Snapshot state) {
    boolean someTasksStop =
        state.services().stream()
            .anyMatch(service -> OnDisconnect.of(service.spec().getAnnotations()).isPresent());
    String tasks =
        someTasksStop
            ? "workloads and other at-most-one tasks stop; the remaining tasks continue"
            : "running tasks continue";
    return tasks + ", but the swarm accepts no changes and replaces no failed tasks";
  }

  /** Reports either side of the split. Both sides have a quorum, and give the same advice. */
  static void checkForcedSplit(
      HealthFacts facts, Snapshot state, RaftObservations raft, ProblemList problems) {
    if (!raft.refusingVoters().isEmpty()) {
      List<String> former =
          facts.managers().stream()
              .map(ManagerHealth::id)
              .filter(id -> !raft.refusingVoters().contains(id))
              .toList();
      addSplit(
          "manager %s is in a forced new cluster, and this swarm continues beside it"
              .formatted(names(raft.refusingVoters(), state)),
          names(former, state),
          problems);
    } else if (!raft.rivalLeaders().isEmpty()) {
      String leaders = names(raft.rivalLeaders(), state);
      addSplit(
          "the former manager %s leads a second swarm beside this forced new cluster"
              .formatted(leaders),
          leaders + " and the other former managers",
          problems);
    }
  }

  private static void addSplit(String what, String formerManagers, ProblemList problems) {
    problems.add(
        ProblemKind.SWARM_SPLIT,
        "",
        what + ", so both accept changes and tasks may run twice",
        "stop the daemons of "
            + formerManagers
            + "; then start one at a time, and wait until it is a worker. That, like their next"
            + " election, discards the changes that they accepted after the split");
  }

  private static String names(List<String> ids, Snapshot state) {
    return ids.stream().map(id -> state.nodeName(new NodeId(id))).collect(Collectors.joining(", "));
  }

  private static String recovery(HealthFacts facts, Snapshot state, List<LogPosition> logs) {
    List<String> known = logs.stream().map(LogPosition::managerId).toList();
    boolean comparable =
        facts.managers().stream()
            .allMatch(manager -> manager.answer().isEmpty() || known.contains(manager.id()));
    return logs.stream()
        .max(OLDEST_FIRST)
        .filter(newest -> comparable)
        .map(newest ->
            "force a new cluster from the newest Raft log that is reachable: run 'swarm init"
                + " --force-new-cluster' on manager "
                + managerOf(newest, state))
        .orElse(
            "force a new cluster: run 'swarm init --force-new-cluster' on the surviving manager"
                + " that lost contact with the leader last");
  }

  /** A manager with an outdated log may not know the node. */
  private static String managerOf(LogPosition log, Snapshot state) {
    String name = state.nodeName(new NodeId(log.managerId()));
    return log.address().isEmpty() ? name : name + " (" + log.address() + ")";
  }
}

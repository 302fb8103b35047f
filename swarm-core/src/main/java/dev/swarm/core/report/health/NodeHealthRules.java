package dev.swarm.core.report.health;

import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.operation.backup.NodeData;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Reports a node's problems, such as downtime, an expiring certificate or clock skew. */
final class NodeHealthRules {
  private static final Duration CLOCK_SKEW_MAX = Duration.ofSeconds(2);

  /** Renewal is overdue if less than a sixth of a certificate's lifetime remains. */
  private static final int LATE_FRACTION = 6;

  /** The longest usual time from a node's last contact until it is Down. */
  private static final Duration DOWN_DELAY_MAX = Duration.ofSeconds(70);

  private NodeHealthRules() {}

  static void check(NodeHealth node, HealthFacts facts, Snapshot state, ProblemList problems) {
    String nodeReference = problems.nameOf(node.id(), node.name());
    Instant now = facts.at();
    String who = "node " + node.name();
    String age = DurationAndSizeFormatter.time(Duration.between(node.since(), now));
    boolean down = node.state() == Node.State.DOWN;
    if (isReportedDown(node)) {
      problems.add(
          ProblemKind.NODE_DOWN,
          nodeReference,
          who + " has been down for " + age,
          downRemedy(node, nodeReference, facts.managers(), state));
    }
    if (node.state() == Node.State.DISCONNECTED && !node.drained()) {
      problems.add(
          ProblemKind.NODE_DOWN,
          nodeReference,
          "the daemon of %s was stopped gracefully %s ago".formatted(who, age),
          "start it again; the node is marked Down a minute after the stop");
    }
    for (String copy : node.beat().map(NodeHealth.Beat::copies).orElse(List.of())) {
      problems.add(
          ProblemKind.NODE_CLONED,
          nodeReference,
          "%s at %s has a copy at %s, such as a cloned disk, which the managers refuse"
              .formatted(who, node.address(), copy),
          "to take it out of the swarm, run 'swarm leave --force' on the copy and join it as a new"
              + " node; to use the copy instead, shut down the original and restart the copy's"
              + " daemon");
    }
    if (node.engineAway() && !down) {
      problems.add(
          ProblemKind.ENGINE_DOWN,
          nodeReference,
          "the container engine of %s does not respond, so the node gets no new tasks"
              .formatted(who),
          "run 'systemctl status docker' on the node");
    }
    node.conditions().forEach(condition -> check(condition, who, nodeReference, problems));
    node.certificateUntil()
        .ifPresent(until -> checkCertificate(node, nodeReference, now, until, problems));
    node.beat()
        .flatMap(NodeHealth.Beat::clockAhead)
        .filter(ahead -> !down && ahead.abs().compareTo(CLOCK_SKEW_MAX) > 0)
        .ifPresent(ahead ->
            problems.add(
                ProblemKind.CLOCK_SKEW,
                nodeReference,
                "the clock of %s is %s %s the leader's"
                    .formatted(
                        who,
                        DurationAndSizeFormatter.time(ahead.abs()),
                        ahead.isNegative() ? "behind" : "ahead of"),
                "enable time synchronization on both (chrony, systemd-timesyncd)"));
  }

  /** Whether the node has the problem that lists the steps to replace it. */
  static boolean isReportedDown(NodeHealth node) {
    return node.state() == Node.State.DOWN && !node.drained();
  }

  private static String downRemedy(
      NodeHealth node, String nodeReference, List<ManagerHealth> managers, Snapshot state) {

    NodeData data = NodeData.of(state, node.id());
    boolean manager =
        node.manager() || managers.stream().anyMatch(one -> one.id().equals(node.id().value()));
    String readmission =
        ReadmissionGate.refuses(state, node.id())
            ? "; unless the node was removed after the restored backup, readmit it: run 'swarm node readmit %s'"
                .formatted(nodeReference)
            : "";
    return "start its daemon%s%s; if the node is permanently gone, %s%s"
        .formatted(
            readmission,
            rejoin(node, managers, state),
            LostNodeRemedy.of(state, nodeReference, manager, data),
            // A drain would let the tasks start without their data.
            data.isEmpty() ? "; if the downtime is planned, drain it" : "");
  }

  /**
   * Returns a further remedy for a Down worker that may know none of the present managers, or else
   * an empty string. A promotion and a new address both change the manager's node.
   */
  static String rejoin(NodeHealth node, List<ManagerHealth> managers, Snapshot state) {
    Instant lastContact = node.since().minus(DOWN_DELAY_MAX);
    boolean allAreNew =
        managers.stream()
            .allMatch(manager ->
                !manager.id().equals(node.id().value())
                    && state
                        .nodes()
                        .find(new NodeId(manager.id()))
                        .filter(voter -> voter.meta().updatedAt().isAfter(lastContact))
                        .isPresent());
    return managers.stream()
        .filter(manager -> allAreNew && manager.serves())
        .findFirst()
        .map(manager ->
            "; if the daemon runs but knows only former managers, run 'swarm join --rejoin %s' on the node"
                .formatted(manager.address()))
        .orElse("");
  }

  private static void check(
      NodeCondition condition, String who, String nodeReference, ProblemList problems) {
    switch (condition.kind()) {
      case LEGACY_NETWORK ->
          problems.add(
              ProblemKind.LEGACY_NETWORK,
              nodeReference,
              "%s has a local bridge network, left by an earlier Swarm version, in place of overlay network %s, so traffic on that network does not reach other nodes"
                  .formatted(who, condition.detail()),
              "to stop its tasks, which keeps their volumes on the node, run 'swarm node drain --stop-pinned --allow-pending --wait %s'; disconnect any other containers from the network, then run 'swarm node update --availability active %s'"
                  .formatted(nodeReference, nodeReference));
      case NETWORK_FAILED ->
          problems.add(
              ProblemKind.NODE_NETWORK_FAILED,
              nodeReference,
              "%s cannot apply its overlay network configuration (%s), so it gets no new tasks that use an overlay network or the routing mesh"
                  .formatted(who, condition.detail()),
              "fix the cause, which its daemon log shows in full, or drain the node; the node"
                  + " recovers automatically");
      case RECONCILER_BLOCKED ->
          problems.add(
              ProblemKind.RECONCILER_BLOCKED,
              nodeReference,
              "a call of the reconciler for %s does not return on %s"
                  .formatted(condition.detail(), who),
              "the application's log on that node shows the key and where the call waits; give"
                  + " that wait a timeout");
      case RECONCILER_FAILING ->
          problems.add(
              ProblemKind.RECONCILER_FAILING,
              nodeReference,
              "the reconciler for %s keeps failing on %s".formatted(condition.detail(), who),
              "fix the cause, which the application's log on that node shows; the call is retried"
                  + " automatically");
      case ROLE_LISTENER_FAILING ->
          problems.add(
              ProblemKind.ROLE_LISTENER_FAILING,
              nodeReference,
              "the application's role listener fails on %s, so its services may not be declared"
                  .formatted(who),
              "fix the cause, which the application's log on that node shows; the call is retried"
                  + " automatically");
      case TASK_IGNORES_STOP ->
          problems.add(
              ProblemKind.TASK_IGNORES_STOP,
              nodeReference,
              "task %s was stopped, but its thread still runs on %s, perhaps beside its replacement"
                  .formatted(condition.detail(), who),
              "restart the application on that node, and make the task return when"
                  + " TaskContext.isStopped() is true");
      case ADDRESS_GONE ->
          problems.add(
              ProblemKind.NODE_ADDRESS_GONE,
              nodeReference,
              "%s uses the address %s, which its machine no longer has"
                  .formatted(who, condition.detail()),
              "to change the address, run 'swarm update --advertise-addr ADDRESS' on the node, with"
                  + " --listen-addr if it listens on one address");
      case SERVER_CERTIFICATE_EXPIRING ->
          problems.add(
              ProblemKind.SERVER_CERTIFICATE_EXPIRING,
              nodeReference,
              "a TLS certificate of %s expires: %s".formatted(who, condition.detail()),
              "replace the file, and run 'systemctl reload swarm' on the node");
      case OTHER_WRITER ->
          problems.add(
              ProblemKind.OTHER_WRITER,
              nodeReference,
              "on %s, %s, although it is not a task".formatted(who, condition.detail()),
              "stop it with 'docker stop' on the node, because two databases corrupt their common files; if it is meant to share them, give it the label %s=true"
                  .formatted(HostData.SHARED_WRITER_LABEL));
      case ADDRESS_NOT_LOCAL -> {} // only advice
      case TASK_PAUSED -> {} // a problem of the service: see PausedTaskHealthRules
      case LOW_DISK -> DiskHealthRules.check(condition, who, nodeReference, problems);
    }
  }

  private static void checkCertificate(
      NodeHealth node, String nodeReference, Instant now, Instant until, ProblemList problems) {
    Duration left = Duration.between(now, until);
    if (node.hasInvalidCertificate(now)) {
      String why =
          node.certificateFrom()
              .filter(now::isBefore)
              .map(from -> "is not valid before " + from + " (a manager's clock is or was wrong)")
              .orElse("has expired");
      String remedy =
          node.needsReadmission(now)
              ? "then run 'swarm node readmit --expired'"
              : "which renews the certificate; if it cannot, readmit the node: run 'swarm node"
                  + " readmit "
                  + nodeReference
                  + "'";
      problems.add(
          ProblemKind.CERTIFICATE_INVALID,
          nodeReference,
          "the certificate of node %s %s, so the node cannot reconnect".formatted(node.name(), why),
          "start its daemon, " + remedy);
    } else if (left.compareTo(node.certificateLife().dividedBy(LATE_FRACTION)) < 0) {
      problems.add(
          ProblemKind.CERTIFICATE_NOT_RENEWED,
          nodeReference,
          "the certificate of node %s expires in %s and should have been renewed"
              .formatted(node.name(), DurationAndSizeFormatter.time(left)),
          "check its daemon log for the reason");
    }
  }
}

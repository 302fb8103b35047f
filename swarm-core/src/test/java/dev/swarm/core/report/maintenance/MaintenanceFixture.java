package dev.swarm.core.report.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.ManagerHealth;
import dev.swarm.core.report.health.NodeHealth;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.CommandReport;
import dev.swarm.v1.MaintenanceOptions;
import dev.swarm.v1.MaintenanceRun;
import dev.swarm.v1.NodeMaintenance.Phase;
import dev.swarm.v1.ResumeMaintenanceRequest;
import dev.swarm.v1.StartMaintenanceRequest;
import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A cluster with three managers and two workers, and a client that advances maintenance. */
final class MaintenanceFixture implements MaintenanceFacts {
  final ClusterFixture cluster = new ClusterFixture();
  final Set<String> unresponsive = new HashSet<>();
  final MaintenanceOptions.Builder options = MaintenanceOptions.newBuilder();
  final AdvanceMaintenanceRequest.Builder request = AdvanceMaintenanceRequest.newBuilder();
  String leader = "m1";
  Duration heartbeatAge = Duration.ZERO;
  long appliedIndex = Long.MAX_VALUE;
  String waitingFor = "";
  private int clients;

  MaintenanceFixture() {
    cluster.cluster(FeatureLevel.known(), 5);
    for (String id : List.of("m1", "m2", "m3", "w1", "w2")) {
      Node node = cluster.node(cluster.node(id));
      NodeRole role = id.startsWith("m") ? NodeRole.MANAGER : NodeRole.WORKER;
      var spec = node.spec().toBuilder().setDesiredRole(role).build();
      cluster.apply(new Change.PutNode(node.withRole(role).withSpec(spec)));
    }
  }

  @Override
  public NodeId leader() {
    return new NodeId(leader);
  }

  @Override
  public HealthFacts health() {
    var trial = new ManagerHealth.Trial(Duration.ZERO, "");
    var answer = Optional.of(new ManagerHealth.Answer(trial, trial, ManagerHealth.Disk.NONE));
    List<ManagerHealth> managers =
        List.of("m1", "m2", "m3").stream()
            .map(id ->
                new ManagerHealth(
                    id,
                    id,
                    id,
                    id.equals(leader),
                    answer.filter(_ -> !unresponsive.contains(id)),
                    ""))
            .toList();
    return HealthFacts.of(
        cluster.now(),
        cluster.snapshot(),
        managers,
        NodeHealth.of(cluster.snapshot(), Map.of()),
        List.of(),
        true);
  }

  @Override
  public Optional<Duration> heartbeatAge(NodeId node) {
    return Optional.of(heartbeatAge);
  }

  @Override
  public long appliedIndex(NodeId manager) {
    return appliedIndex;
  }

  Node node(String id) {
    return cluster.node(new NodeId(id));
  }

  void bootId(String id, String bootId) {
    Node node = node(id);
    cluster.apply(
        new Change.PutNode(
            node.withDescription(node.description().toBuilder().setBootId(bootId).build())));
  }

  MaintenanceRun run() {
    return MaintenanceRecord.of(cluster.snapshot());
  }

  Phase phase() {
    return run().getCurrent().getPhase();
  }

  String current() {
    return run().getCurrent().getNodeId();
  }

  MaintenanceRules rules() {
    return new MaintenanceRules(cluster.snapshot(), this, cluster.now());
  }

  /** Starts a run for these nodes, or for all if there are none. */
  void start(String... nodes) throws RejectedException {
    var start =
        StartMaintenanceRequest.newBuilder()
            .setAll(nodes.length == 0)
            .addAllNodeIds(List.of(nodes))
            .setOptions(options);
    commit(rules().start(start.build(), newClient()));
  }

  void resume() throws RejectedException {
    resumeSkipping("");
  }

  void resumeSkipping(String node) throws RejectedException {
    var resume = ResumeMaintenanceRequest.newBuilder().setOptions(options).setSkipNodeId(node);
    commit(rules().resume(resume.build(), newClient()));
  }

  private String newClient() {
    request.clear().setClientId("client" + ++clients);
    return request.getClientId();
  }

  void commit(MaintenanceStep step) {
    waitingFor = step.waitingFor();
    assertTrue(cluster.accept(MaintenanceRecord.commit(run(), step)));
  }

  /** Lets a second pass in the cluster, then asks for the next step. */
  void advance() throws RejectedException {
    cluster.advanceTime(Duration.ofSeconds(1));
    cluster.run();
    commit(rules().advance(request.build()));
  }

  void advance(int times) throws RejectedException {
    for (int i = 0; i < times; i++) {
      advance();
    }
  }

  void advanceTo(Phase phase) throws RejectedException {
    for (int i = 0; i < 60 && phase() != phase; i++) {
      advance();
    }
    assertEquals(phase, phase(), () -> waitingFor + " " + run());
  }

  CommandReport.Builder report() {
    return request.getReportBuilder().setNodeId(current());
  }

  void runCommand(int exitCode) throws RejectedException {
    advanceTo(Phase.COMMAND);
    report().setResult(CommandReport.Result.EXITED).setExitCode(exitCode);
    advance();
  }

  /** Advances until the current node is done. */
  void finishNode() throws RejectedException {
    String node = current();
    for (int i = 0; i < 60 && current().equals(node); i++) {
      advance();
    }
    assertTrue(run().getDoneNodeIdsList().contains(node), () -> waitingFor + " " + run());
  }
}

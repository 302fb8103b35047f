package dev.swarm.core.report.health;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.v1.MaintenanceRun;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProblemOriginsTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");

  @BeforeEach
  void start() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    cluster.node("b");
    cluster.running(constraint(replicated("db", 1), "node.hostname==a"));
  }

  private List<String> problems() {
    return Diagnoses.of(cluster).problems().stream()
        .map(one -> (ProblemKind.key(one) + " " + one.getCausedBy()).strip())
        .toList();
  }

  @Test
  void downNodeExplainsOnlyItsOwnReplicas() {
    cluster.service(constraint(replicated("lost", 1), "node.hostname==c"));
    cluster.state(a, Node.State.DOWN);
    Instant down = cluster.node(a).status().since();
    cluster.advanceTime(Duration.ofMinutes(6));
    assertEquals(
        List.of("NodeDown node/a", "TasksWaiting service/db node/a", "TasksPending service/lost"),
        problems());
    assertEquals(down, Durations.toJava(Diagnoses.of(cluster).problems().getFirst().getSince()));
  }

  @Test
  void maintenanceExplainsAPendingTaskUntilItsTimeout() {
    Cluster swarm = cluster.snapshot().cluster().orElseThrow();
    var object = swarm.object().toBuilder();
    var run = object.getMaintenanceBuilder().setState(MaintenanceRun.State.RUNNING);
    run.getOptionsBuilder().getTimeoutBuilder().setSeconds(600);
    run.getCurrentBuilder().setNodeId("a").setSince(Durations.toWire(cluster.now()));
    cluster.apply(new Change.PutCluster(swarm.withObject(object.build())));
    cluster.availability(a, Availability.DRAIN);
    cluster.run();
    cluster.advanceTime(Duration.ofMinutes(9));
    assertEquals(List.of("TasksPending service/db node/a"), problems());
    cluster.advanceTime(Duration.ofMinutes(2));
    assertEquals(List.of("TasksPending service/db"), problems());
  }

  @Test
  void problemWithoutARecordedStartKeepsTheTimeOfItsFirstSighting() {
    var description = cluster.node(a).description().toBuilder();
    description
        .getEngineBuilder()
        .addPlugins(new NodeCondition(NodeCondition.Kind.LOW_DISK, "/").toPlugin());
    cluster.apply(new Change.PutNode(cluster.node(a).withDescription(description.build())));
    HealthCheckResult first = Diagnoses.check(cluster);
    cluster.advanceTime(Duration.ofMinutes(1));
    assertEquals(
        first.diagnosis().problems().getFirst(),
        Diagnoses.after(Optional.of(first), cluster).diagnosis().problems().getFirst());
  }

  @Test
  void promotedNodeThatDoesNotJoinRaftIsAProblem() {
    Node node = cluster.node(a);
    cluster.apply(
        new Change.PutNode(
            node.withSpec(node.spec().toBuilder().setDesiredRole(NodeRole.MANAGER).build())));
    assertEquals(List.of(), problems());
    cluster.advanceTime(Duration.ofMinutes(3));
    assertEquals(List.of("ManagerFailing node/a"), problems());
  }

  @Test
  void backupCanBeOldOnlyOnceOneWasTaken() {
    cluster.advanceTime(Duration.ofDays(9));
    assertEquals(List.of(), problems());
    cluster.accept(LastBackup.record());
    cluster.advanceTime(Duration.ofDays(9));
    assertEquals(List.of("BackupOld swarm"), problems());
    cluster.accept(LastBackup.record());
    assertEquals(List.of(), problems());
  }

  @Test
  void manualListsEveryKind() throws IOException {
    String page = Files.readString(Path.of("../docs/operations/metrics.md"));
    assertEquals(
        List.of(),
        Stream.of(ProblemKind.values())
            .filter(kind -> !page.contains("`" + kind.id() + "`"))
            .toList());
  }
}

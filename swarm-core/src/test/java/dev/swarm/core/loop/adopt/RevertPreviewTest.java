package dev.swarm.core.loop.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.network.allocator.BootstrapKeys;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.UpdateProjectRequest;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.SecretSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RevertPreviewTest {
  private final ControlApiFixture cluster = new ControlApiFixture();
  private final NodeId manager;
  private final NodeId worker;
  private final Snapshot docker;

  RevertPreviewTest() {
    cluster.cluster();
    editCluster(object -> {
      object.clearNetworkBootstrapKeys();
      object.getUnlockKeysBuilder(0).setSubsystem("swarm-manager");
    });
    rotateKeys();
    manager = cluster.node("m", Node.State.READY, NodeRole.MANAGER);
    worker = cluster.node("w", Node.State.READY, NodeRole.WORKER);
    cluster.create(ControlApiFixture.spec("web"));
    cluster.task("web", 1, worker, TaskState.RUNNING);
    cluster.create(ControlApiFixture.spec("old"));
    cluster.apply(secret("s1", "password"), new Change.PutConfig(config()));
    docker = cluster.snapshot;
  }

  private static Change secret(String id, String name) {
    SecretSpec.Builder spec = SecretSpec.newBuilder().setData(ByteString.copyFromUtf8("hunter2"));
    spec.getAnnotationsBuilder().setName(name);
    return new Change.PutSecret(Secret.of(spec.build()).withId(id));
  }

  private static Config config() {
    ConfigSpec.Builder spec = ConfigSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("site");
    return Config.of(spec.build()).withId("c1");
  }

  private void editCluster(Consumer<docker.swarmkit.v1.Cluster.Builder> edit) {
    Cluster before = cluster.snapshot.cluster().orElseThrow();
    var object = before.object().toBuilder();
    edit.accept(object);
    cluster.apply(new Change.PutCluster(before.withObject(object.build())));
  }

  private void editWorker(Consumer<NodeSpec.Builder> edit) {
    Node node = cluster.snapshot.nodes().find(worker).orElseThrow();
    NodeSpec.Builder spec = node.spec().toBuilder();
    edit.accept(spec);
    cluster.apply(new Change.PutNode(node.withSpec(spec.build())));
  }

  private void rotateKeys() {
    Cluster before = cluster.snapshot.cluster().orElseThrow();
    cluster.apply(new Change.PutCluster(BootstrapKeys.rotate(before, cluster.now, () -> "id")));
  }

  private List<String> changes() {
    return LostChanges.between(docker, cluster.snapshot, manager).stream()
        .map(change -> change.kind() + " " + change.name() + ": " + change.effect())
        .toList();
  }

  private List<String> refusals() {
    return RevertRules.refusals(docker, cluster.snapshot, manager);
  }

  private List<String> warnings() {
    return RevertRules.warnings(docker, cluster.snapshot, manager);
  }

  @Test
  void unchangedClusterLosesNothing() {
    assertEquals(List.of(), changes());
    assertEquals(List.of(), refusals());
    assertEquals(List.of(), warnings());
  }

  @Test
  void serviceChangesAreListedWithTheTasksThatStopAndWithoutEnvironmentValues() {
    cluster.accept(
        ServiceControl.update(
            cluster.updateRequest(
                "web",
                spec -> {
                  spec.getReplicatedBuilder().setReplicas(3);
                  spec.getTaskBuilder().getContainerBuilder().setImage("nginx:2").addEnv("KEY=x");
                })));
    cluster.task("web", 2, worker, TaskState.RUNNING);
    cluster.task("web", 3, manager, TaskState.RUNNING);
    cluster.create(ControlApiFixture.spec("new"));
    cluster.apply(new Change.RemoveService(cluster.service("old").id()));

    assertEquals(
        List.of(
            "SERVICE new: was created after the adoption, and will be removed",
            "SERVICE old: was removed, and will return",
            "SERVICE web: was updated; its earlier spec will return (replicas: 1, image:"
                + " nginx:1.27)",
            "TASK web: 2 of 3 will stop; Docker's manager starts replacements as needed"),
        changes());
  }

  @Test
  void managersOwnTaskIsListedWithTheRiskToItsVolume() {
    cluster.create(ServiceSpecFixtures.volume(ControlApiFixture.spec("db"), "data"));
    cluster.task("db", 1, manager, TaskState.RUNNING);

    List<LostChange> lost = LostChanges.between(cluster.snapshot, cluster.snapshot, manager);

    assertEquals(List.of("db"), lost.stream().map(LostChange::name).toList());
    assertTrue(lost.getFirst().effect().endsWith("without the local volume's data"));
  }

  @Test
  void rotatedSecretIsListedOnceAndConfigLabelsAndNetworksByName() {
    cluster.apply(new Change.RemoveSecret("s1"));
    cluster.apply(
        secret("s1", "password.v1"),
        secret("s2", "password"),
        new Change.PutConfig(config().withLabels(Map.of("team", "a"))));
    cluster.addIngress();

    assertEquals(
        List.of(
            "SECRET password: was replaced; the original will return",
            "CONFIG site: changes to these labels will be undone: team",
            "NETWORK ingress: was created after the adoption, and will be removed"),
        changes());
  }

  @Test
  void joinedChangedAndRemovedNodesAreListed() {
    cluster.node("x", Node.State.READY, NodeRole.WORKER);
    editWorker(spec ->
        spec.setAvailability(NodeSpec.Availability.PAUSE)
            .getAnnotationsBuilder()
            .putLabels("zone\u001b", "a"));
    List<String> changes = changes();
    assertEquals(3, changes.size());
    assertTrue(changes.get(0).startsWith("NODE host-w: changes to these labels"), changes.get(0));
    assertEquals(-1, changes.get(0).indexOf('\u001b'));
    assertEquals("NODE host-w: its availability will return to active", changes.get(1));
    assertTrue(changes.get(2).startsWith("NODE host-x: joined after"), changes.get(2));

    cluster.apply(new Change.RemoveNode(worker));
    assertTrue(changes().getFirst().startsWith("NODE host-w: was removed"), changes().getFirst());
  }

  @Test
  void rotatedTokensAndKeysAreListedWithoutTheirValues() {
    editCluster(object -> {
      object.getRootCaBuilder().getJoinTokensBuilder().setWorker("worker-2");
      object.getUnlockKeysBuilder(0).setKey(ByteString.copyFromUtf8("other"));
      object.getSpecBuilder().getOrchestrationBuilder().setTaskHistoryRetentionLimit(1);
    });

    assertEquals(
        List.of(
            "CLUSTER settings: were updated; the earlier settings will return",
            "CLUSTER unlock key: was rotated; the earlier key will be required again",
            "CLUSTER worker join token: was rotated; the earlier token will be valid again"),
        changes());
  }

  @Test
  void pendingPromotionPreventsTheRevert() {
    editWorker(spec -> spec.setDesiredRole(NodeRole.MANAGER));

    assertEquals(RevertRules.otherManagers(List.of("host-w")).stream().toList(), refusals());
    assertEquals(1, refusals().size());
  }

  @Test
  void begunOrCompletedRootRotationPreventsTheRevert() {
    editCluster(object -> object.getRootCaBuilder().getRootRotationBuilder());
    assertEquals(List.of(RevertRules.ROOT_ROTATED), refusals());

    editCluster(object ->
        object.getRootCaBuilder().clearRootRotation().setCaCert(ByteString.copyFromUtf8("new")));
    assertEquals(List.of(RevertRules.ROOT_ROTATED), refusals());
  }

  @Test
  void changedAddressPreventsTheRevertAndNamesTheOldAddress() {
    assertEquals(Optional.empty(), RevertRules.addressChange("a:1", "a:1"));
    assertTrue(
        RevertRules.addressChange("a:1", "b:1").orElseThrow().contains("--advertise-addr a:1"));
  }

  @Test
  void secondGossipKeyRotationCausesAWarning() {
    rotateKeys();
    assertEquals(List.of(), warnings());

    rotateKeys();
    assertTrue(warnings().getFirst().contains("rotated at least twice"), warnings().getFirst());
  }

  @Test
  void convertedWorkerIsNamedInAWarning() {
    Node node = cluster.snapshot.nodes().find(worker).orElseThrow();
    cluster.apply(
        new Change.PutNode(
            node.withDescription(node.description().toBuilder().setProgram("1.0").build())));

    assertTrue(warnings().getFirst().contains("host-w"), warnings().getFirst());
  }

  @Test
  void storedProjectIsReported() {
    UpdateProjectRequest.Builder request = UpdateProjectRequest.newBuilder().setStack("shop");
    request.getDirectoryBuilder().setNodeId(worker.value()).setPath("/srv/shop");
    cluster.accept(ProjectControl.update(request.build()));

    assertLinesMatch(List.of(".* Compose projects: .* will be forgotten"), changes());
  }
}

package dev.swarm.core.loop.adopt;

import static dev.swarm.core.loop.adopt.DockerSwarmFixture.SELF;
import static dev.swarm.core.loop.adopt.DockerSwarmFixture.idOf;
import static dev.swarm.core.loop.adopt.DockerSwarmFixture.nodeId;
import static dev.swarm.core.loop.adopt.DockerSwarmFixture.rest;
import static dev.swarm.core.stage.ServiceSpecFixtures.attempts;
import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.meshPort;
import static dev.swarm.core.stage.ServiceSpecFixtures.network;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.restart;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Claim;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.BlacklistedCertificate;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DockerImportTest {
  private static final ServiceId WEB = new ServiceId(idOf("web"));

  private final DockerSwarmFixture swarm = new DockerSwarmFixture();

  DockerImportTest() {
    swarm.worker("w1");
  }

  static void submit(ClusterFixture cluster, ServiceId id, ServiceSpec spec) {
    cluster.accept(ServiceControl.update(request(cluster, id).setSpec(spec).build()));
  }

  private static UpdateServiceRequest.Builder request(ClusterFixture cluster, ServiceId id) {
    return UpdateServiceRequest.newBuilder()
        .setServiceId(id.value())
        .setServiceVersion(ToWire.version(cluster.service(id).meta().version()));
  }

  private static List<String> live(ClusterFixture cluster) {
    return cluster.liveTasks(WEB).stream().map(task -> task.id().value()).toList();
  }

  private static List<String> liveImages(ClusterFixture cluster) {
    return cluster.liveTasks(WEB).stream()
        .map(task -> task.template().spec().getContainer().getImage())
        .sorted()
        .toList();
  }

  private static void fail(ClusterFixture cluster) {
    cluster.report(
        cluster.only(cluster.liveTasks(WEB)).id(), dev.swarm.core.model.TaskState.FAILED);
    rest(cluster);
  }

  @Test
  void orchestrationIsPausedAndNodesAreAwaitedUntilResumed() {
    swarm.worker("down").getStatusBuilder().setState(NodeStatus.State.DOWN);
    swarm.node("w1").getSpecBuilder().setDesiredRole(NodeRole.MANAGER);
    swarm.service(replicated("web", 1));

    ClusterFixture cluster = swarm.begin(true);
    rest(cluster);

    assertEquals(List.of(), cluster.tasks());
    assertEquals(List.of(nodeId("w1")), DockerImport.awaited(swarm.state()));
    assertEquals(Node.State.UNKNOWN, cluster.node(nodeId(SELF)).status().state());
    assertEquals(Node.State.UNKNOWN, cluster.node(nodeId("w1")).status().state());
    assertEquals(NodeRole.WORKER, cluster.node(nodeId("w1")).spec().getDesiredRole());
    assertTrue(cluster.node(nodeId("down")).isDown());
    // After a revert, workers would reject Docker's manager if the generation had risen.
    assertEquals(0, Restoration.generation(cluster.snapshot()));
    assertEquals(FeatureLevel.known(), cluster.snapshot().featureLevel());

    assertFalse(cluster.accept(DockerImport.resume()).holdsStill());
    assertFalse(cluster.accept(DockerImport.resume()).holdsStill());
    cluster.settle();
    assertEquals(1, cluster.tasks().size());
  }

  @Test
  void clusterKeepsItsCredentialsAndSettings() {
    swarm.cluster.putBlacklistedCertificates("gone", BlacklistedCertificate.getDefaultInstance());
    swarm.cluster.addUnlockKeysBuilder().setKey(ByteString.copyFromUtf8("unlock"));
    swarm.cluster.setVXLANUDPPort(7789).addDefaultAddressPool("10.0.0.0/16").setSubnetSize(26);
    var spec = swarm.cluster.getSpecBuilder();
    spec.getDispatcherBuilder().getHeartbeatPeriodBuilder().setSeconds(20);
    spec.getCaConfigBuilder().setForceRotate(1);
    var expected = swarm.cluster.build();
    spec.getCaConfigBuilder().setSigningCaKey(ByteString.copyFromUtf8("of the last rotation"));

    var cluster = swarm.adopt().snapshot().cluster().orElseThrow();

    assertEquals(
        expected,
        cluster.object().toBuilder()
            .setId(cluster.id())
            .clearFeatureLevel()
            .setEncryptionKeyLamportClock(expected.getEncryptionKeyLamportClock())
            .build());
  }

  @Test
  void networkKeysFirstRotateTwelveHoursAfterTheAdoption() {
    var keys = swarm.cluster.getNetworkBootstrapKeysList();
    ClusterFixture cluster = swarm.adopt();

    cluster.advanceTime(Duration.ofHours(11));
    cluster.failOver();
    cluster.settle();
    assertEquals(keys, cluster.snapshot().cluster().get().object().getNetworkBootstrapKeysList());

    cluster.advanceTime(Duration.ofHours(1));
    var rotated = cluster.snapshot().cluster().get().object().getNetworkBootstrapKeysList();
    assertEquals(4, rotated.stream().filter(keys::contains).count());
  }

  @Test
  void localTaskRestartsWithoutUsingARestartAttempt() {
    var web =
        swarm.service(
            attempts(
                restart(replicated("web", 1), RestartCondition.ANY, Duration.ZERO),
                2,
                Duration.ZERO));
    swarm.ended(web, 1, "w1", TaskState.FAILED);
    String old = swarm.running(web, 1, SELF).getId();

    ClusterFixture cluster = swarm.adopt();

    Task replacement = cluster.only(cluster.liveTasks(WEB));
    assertNotEquals(old, replacement.id().value());
    assertEquals(nodeId(SELF), replacement.node());
    fail(cluster);
    assertEquals(1, live(cluster).size());
    fail(cluster);
    assertEquals(List.of(), live(cluster));
  }

  @Test
  void localTaskRestartsEvenIfItsRestartConditionIsNoneButAFinishedOneDoesNot() {
    var web = swarm.service(restart(replicated("web", 2), RestartCondition.NONE, Duration.ZERO));
    swarm.running(web, 1, SELF);
    swarm.ended(web, 2, SELF, TaskState.COMPLETE);

    ClusterFixture cluster = swarm.adopt();

    assertEquals(new Slot.Replica(1), cluster.only(cluster.liveTasks(WEB)).slot());
  }

  @Test
  void withoutAnEngineTheManagerIsDrainedAndItsReplicasMove() {
    swarm.overlay("front");
    ServiceSpec spec = network(replicated("web", 1), "front");
    swarm.running(swarm.service(restart(spec, RestartCondition.NONE, Duration.ZERO)), 1, SELF);
    var agent = swarm.service(global("agent"));
    swarm.running(agent, 0, SELF);
    swarm.running(agent, 0, "w1");

    ClusterFixture cluster = swarm.adopt(false);

    assertTrue(cluster.node(nodeId(SELF)).isDrained());
    assertEquals(nodeId("w1"), cluster.only(cluster.liveTasks(WEB)).node());
    assertEquals(
        nodeId("w1"), cluster.only(cluster.liveTasks(new ServiceId(agent.getId()))).node());
  }

  @Test
  void localAttachmentIsDroppedAndAWorkersIsKept() {
    swarm.overlay("front");
    swarm.attach("here", SELF, "front");
    String kept = swarm.attach("there", "w1", "front").getId();

    ClusterFixture cluster = swarm.adopt();

    assertEquals(kept, cluster.only(cluster.tasks(ServiceId.NONE)).id().value());
  }

  @Test
  void taskOfTheSameSpecVersionIsKeptEvenIfAnOlderManagerDroppedAField() {
    var task = swarm.running(swarm.service(replicated("web", 1)), 1, "w1");
    task.getSpecBuilder().getContainerBuilder().setOomScoreAdj(5);

    assertEquals(List.of(task.getId()), live(swarm.adopt()));
  }

  @Test
  void redeployingMountSettingsThatDockerDidNotStoreKeepsTheTask() {
    ServiceSpec stored = bind(replicated("web", 1), "/srv");
    String task = swarm.running(swarm.service(stored), 1, "w1").getId();
    ClusterFixture cluster = swarm.adopt();
    ServiceSpec.Builder sent = stored.toBuilder();
    var mount = sent.getTaskBuilder().getContainerBuilder().getMountsBuilder(0);
    mount.setConsistency(Mount.Consistency.CACHED).getBindOptionsBuilder();

    submit(cluster, WEB, sent.build());
    rest(cluster);
    assertEquals(List.of(task), live(cluster));

    mount.getBindOptionsBuilder().setNonrecursive(true);
    submit(cluster, WEB, sent.build());
    rest(cluster);
    assertNotEquals(List.of(task), live(cluster));
  }

  @Test
  void unassignedAndWaitingTasksStartWithFreshAddresses() {
    swarm.overlay("front");
    var web = swarm.service(network(replicated("web", 3), "front"));
    swarm.task(web, 1, "", TaskState.RUNNING, TaskState.NEW);
    swarm.task(web, 2, "", TaskState.RUNNING, TaskState.PENDING);
    swarm.ended(web, 3, "w1", TaskState.FAILED);
    swarm.task(web, 3, "w1", TaskState.READY, TaskState.READY);

    ClusterFixture cluster = swarm.adopt();

    assertEquals(4, cluster.tasks().size());
    assertEquals(
        3,
        cluster.tasks().stream()
            .filter(task -> task.state() == dev.swarm.core.model.TaskState.RUNNING)
            .map(task -> task.networks().getFirst().addresses())
            .distinct()
            .count());
  }

  private docker.swarmkit.v1.Service.Builder halfUpdated(String node, UpdateState state) {
    ServiceSpec spec = meshPort(meshPort(replicated("web", 2), 0), 8080);
    var web = swarm.service(spec);
    swarm.running(web, 1, node);
    swarm.ended(web, 2, "w1", TaskState.SHUTDOWN);
    swarm.update(web, image(spec, "two"));
    web.getUpdateStatusBuilder().setState(state).setStartedAt(Durations.toWire(swarm.now()));
    swarm.running(web, 2, "w1");
    return web;
  }

  @Test
  void updateInProgressContinuesAndKeepsTheUpdatedTask() {
    halfUpdated("w1", UpdateState.UPDATING);
    String updated = swarm.tasks.getLast().getId();

    ClusterFixture cluster = swarm.adopt();

    assertEquals(List.of("two", "two"), liveImages(cluster));
    assertTrue(live(cluster).contains(updated));
    assertEquals(UpdateState.COMPLETED, cluster.service(WEB).updateStatus().get().getState());
  }

  @Test
  void pausedUpdateStaysPausedAndTheLocalTaskKeepsItsOldSpec() {
    halfUpdated(SELF, UpdateState.PAUSED);

    assertEquals(List.of("one", "two"), liveImages(swarm.adopt()));
  }

  @Test
  void rollbackOfAPausedUpdateKeepsTheOldTask() {
    halfUpdated("w1", UpdateState.PAUSED);
    ClusterFixture cluster = swarm.adopt();

    cluster.accept(
        ServiceControl.update(
            request(cluster, WEB).setRollback(UpdateServiceRequest.Rollback.PREVIOUS).build()));
    rest(cluster);

    assertEquals(List.of("one", "one"), liveImages(cluster));
    assertTrue(live(cluster).contains(swarm.tasks.getFirst().getId()));
  }

  @Test
  void localVolumeStaysWithTheNodeThatLastRanTheReplica() {
    var web = swarm.service(volume(replicated("web", 1), "data"));
    swarm.ended(web, 1, SELF, TaskState.FAILED);
    swarm.ended(web, 1, "w1", TaskState.SHUTDOWN);
    swarm.task(web, 1, "", TaskState.RUNNING, TaskState.PENDING);

    ClusterFixture cluster = swarm.adopt();

    assertEquals(nodeId("w1"), cluster.only(cluster.liveTasks(WEB)).node());
  }

  @Test
  void genericResourcesOfRunningTasksStayClaimed() {
    for (String name : List.of("a", "b")) {
      var resources = swarm.node("w1").getDescriptionBuilder().getResourcesBuilder();
      resources.addGenericBuilder().getNamedResourceSpecBuilder().setKind("gpu").setValue(name);
    }
    ServiceSpec.Builder spec = replicated("web", 2).toBuilder();
    var reserved = spec.getTaskBuilder().getResourcesBuilder().getReservationsBuilder();
    reserved.addGenericBuilder().getDiscreteResourceSpecBuilder().setKind("gpu").setValue(1);
    swarm
        .running(swarm.service(spec.build()), 1, "w1")
        .addAssignedGenericResources(
            swarm.node("w1").getDescription().getResources().getGeneric(0));

    ClusterFixture cluster = swarm.adopt();

    assertEquals(
        List.of(new Claim("gpu", "a", 1), new Claim("gpu", "b", 1)),
        cluster.liveTasks(WEB).stream().flatMap(task -> task.claims().stream()).toList());
  }

  @Test
  void objectsAwaitingDeletionAreRemovedButKeepTheirSubnetUntilTheirTasksStop() {
    swarm.overlay("front").setPendingDelete(true);
    var web = swarm.service(network(replicated("web", 1), "front")).setPendingDelete(true);
    swarm.running(web, 1, "w1");

    Snapshot held = swarm.begin(true).snapshot();
    assertEquals(List.of("front"), held.removedNetworks().map(one -> one.name()).toList());
    assertTrue(held.services().isEmpty());

    ClusterFixture cluster = swarm.adopt();
    assertEquals(List.of(), cluster.tasks());
    assertEquals(0, cluster.snapshot().removedNetworks().count());
  }

  @Test
  void allocationContinuesAfterDockersNewestValues() {
    swarm.overlay("removed");
    swarm.overlay("front");
    swarm.networks.remove("removed");
    swarm.service(meshPort(replicated("removed", 0), 0));
    swarm.service(meshPort(replicated("web", 0), 0));
    swarm.services.removeFirst();
    ClusterFixture cluster = swarm.adopt();

    var network = cluster.network(docker.swarmkit.v1.NetworkSpec.getDefaultInstance()).get();
    var request = CreateServiceRequest.newBuilder().setSpec(meshPort(replicated("new", 0), 0));
    var created = cluster.accept(ServiceControl.create(request.build())).getService();

    assertEquals("10.0.3.0/24", network.object().getIpam().getConfigs(0).getSubnet());
    assertEquals(List.of(4099), network.vxlanIds());
    assertEquals(30_002, created.getEndpoint().getPorts(0).getPublishedPort());
  }

  @Test
  @SuppressWarnings("deprecation")
  void legacyNetworkFieldsKeepWorking() {
    var ingress = swarm.networks.values().iterator().next().getSpecBuilder().setIngress(false);
    ingress.getAnnotationsBuilder().putLabels("com.docker.swarm.internal", "true");
    swarm.overlay("front");
    ServiceSpec spec =
        with(meshPort(replicated("web", 2), 80), s -> s.addNetworksBuilder().setTarget("front"));
    String old = swarm.running(swarm.service(spec), 1, "w1").getId();

    ClusterFixture cluster = swarm.adopt();

    assertTrue(live(cluster).contains(old));
    assertEquals(
        List.of("ingress", "front"),
        cluster.only(cluster.liveTasks(WEB, 2)).networks().stream()
            .map(Attachment::network)
            .toList());
  }

  @Test
  void mistypedConstraintInTheHistoryDoesNotPreventTheAdoption() {
    var web = swarm.service(constraint(replicated("web", 1), "node.label.zone==a"));
    swarm.ended(web, 1, "", TaskState.PENDING);
    swarm.update(web, replicated("web", 1));
    String running = swarm.running(web, 1, "w1").getId();

    ClusterFixture cluster = swarm.adopt();

    assertEquals(List.of(running), live(cluster));
    assertEquals(Optional.empty(), cluster.service(WEB).previous());
    assertTrue(swarm.report().isReady());
    assertEquals("previous-spec", swarm.report().warnings().getFirst().code());
  }
}

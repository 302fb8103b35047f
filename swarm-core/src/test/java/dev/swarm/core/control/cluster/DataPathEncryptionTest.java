package dev.swarm.core.control.cluster;

import static dev.swarm.core.api.DataPathEncryption.OFF;
import static dev.swarm.core.api.DataPathEncryption.ON;
import static dev.swarm.core.api.DataPathEncryption.PRIVATE_ONLY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.network.AttachmentControl;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.network.view.DataPathRule;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkStates;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.AttachNetworkRequest;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.UpdateClusterRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests the effects of the swarm's setting on networks, nodes, tasks and health. */
class DataPathEncryptionTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final Network ingress;
  private final Network back;

  DataPathEncryptionTest() {
    cluster.historyLimit(5);
    ingress = cluster.network(NetworkPlan.ingress()).orElseThrow();
    back = cluster.network(named("back").build()).orElseThrow();
  }

  private static NetworkSpec.Builder named(String name) {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder().setAttachable(true);
    spec.getAnnotationsBuilder().setName(name);
    return spec;
  }

  private NodeId withoutEsp(String name, String address) {
    NodeId id = cluster.withNetworkPlugin(cluster.makeNativeNode(cluster.node(name)), Node.GOSSIP);
    describe(id, node -> node.setDataPathAddr(address).setFeatureLevel(FeatureLevel.known()));
    return id;
  }

  private NodeId node(String name, String address) {
    return cluster.withNetworkPlugin(withoutEsp(name, address), Node.OVERLAY_ENCRYPTION);
  }

  private void describe(NodeId id, Consumer<NodeDescription.Builder> edit) {
    NodeDescription.Builder description = cluster.node(id).description().toBuilder();
    edit.accept(description);
    cluster.apply(new Change.PutNode(cluster.node(id).withDescription(description.build())));
  }

  private Cluster swarm() {
    return cluster.snapshot().cluster().orElseThrow();
  }

  private void update(ClusterSpec spec) {
    UpdateClusterRequest.Builder request =
        UpdateClusterRequest.newBuilder().setClusterId(swarm().id()).setSpec(spec);
    request.getClusterVersionBuilder().setIndex(swarm().meta().version());
    var _ = cluster.accept(ClusterControl.update(request.build(), new FakeClusterSecrets()));
    cluster.settle();
  }

  private void set(DataPathEncryption setting) {
    update(setting.applyTo(swarm().object().getSpec()));
  }

  private void assertRefused(String reason, Executable request) {
    Snapshot before = cluster.snapshot();
    assertContains(
        reason, String.valueOf(assertThrows(AssertionError.class, request).getMessage()));
    assertEquals(before.index(), cluster.snapshot().index());
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  private ServiceId service(String name) {
    ServiceId id =
        cluster.service(
            ServiceSpecFixtures.meshPort(
                ServiceSpecFixtures.network(ServiceSpecFixtures.replicated(name, 2), back.id()),
                8000 + cluster.snapshot().services().size()));
    cluster.settle();
    return id;
  }

  private Set<NodeId> nodesOf(ServiceId service) {
    return cluster.liveTasks(service).stream().map(Task::node).collect(Collectors.toSet());
  }

  private NetworkState stateOf(Network network) {
    return NetworkStates.of(cluster.snapshot()).networks().find(network.id()).orElseThrow();
  }

  private boolean getsTraffic(NodeId node) {
    return stateOf(ingress).nodes().find(node).filter(NetworkNode::isReachable).isPresent();
  }

  private String problems(ProblemKind kind) {
    return Diagnoses.of(cluster).problems().stream()
        .filter(kind::matches)
        .map(problem -> problem.getSummary() + ": " + problem.getRemedy())
        .collect(Collectors.joining("\n"));
  }

  @Test
  void settingCoversOldAndNewNetworksWithoutChangingSpecsOrTasks() {
    node("a", "203.0.113.1");
    node("b", "2001:db8::2");
    ServiceId web = service("web");
    List<Task> tasks = cluster.liveTasks(web);

    set(ON);
    Network later = cluster.network(named("later").build()).orElseThrow();
    for (Network network : List.of(ingress, back, later)) {
      assertTrue(stateOf(network).shape().encrypted(), network::name);
    }
    assertEquals(named("later").build(), later.object().getSpec());
    assertEquals(tasks, cluster.liveTasks(web));
    // Docker Engine creates a task's networks from their driver state.
    for (var attachment : cluster.apiTask(tasks.getFirst().id()).getNetworksList()) {
      assertTrue(attachment.getNetwork().getDriverState().containsOptions("encrypted"));
      assertEquals(0, attachment.getNetwork().getSpec().getDriverConfig().getOptionsCount());
    }
  }

  @Test
  void turningItOffKeepsANetworksOwnEncryption() {
    set(ON);
    NetworkSpec.Builder spec = named("own");
    spec.getDriverConfigBuilder().putOptions("encrypted", "");
    Network own = cluster.network(spec.build()).orElseThrow();
    set(OFF);
    assertFalse(stateOf(back).shape().encrypted());
    assertEquals(own, cluster.snapshot().networks().get(own.id()));
    assertTrue(stateOf(own).shape().encrypted());
  }

  @Test
  void updateWithoutTheLabelKeepsTheSetting() {
    set(ON);
    update(ClusterSpec.getDefaultInstance());
    assertEquals(Optional.of(ON), swarm().dataPathEncryption());
    assertTrue(stateOf(back).shape().encrypted());
  }

  @Test
  void unknownValueAndOldFeatureLevelAreRefused() {
    ClusterSpec.Builder spec = ClusterSpec.newBuilder();
    spec.getAnnotationsBuilder().putLabels(DataPathEncryption.LABEL, "true");
    assertRefused("must be on, off or private-only", () -> update(spec.build()));
    cluster.cluster(ClusterFeature.DATA_PATH_ENCRYPTION.level() - 1, 5);
    assertRefused("requires feature level 12", () -> set(ON));
  }

  @Test
  void changeThatWouldIsolateANodeIsRefused() {
    node("a", "10.0.0.1");
    withoutEsp("b", "203.0.113.2");
    assertRefused("node b cannot encrypt", () -> set(ON));
    assertRefused("node b has the public data path address 203.0.113.2", () -> set(PRIVATE_ONLY));
  }

  @Test
  void changeIsRefusedWhileANodeWouldKeepItsNetworksAsTheyAre() {
    NodeId older = node("older", "203.0.113.1");
    describe(older, node -> node.setFeatureLevel(11));
    assertRefused("runs an older version", () -> set(ON));
    set(OFF);

    describe(older, node -> node.setFeatureLevel(FeatureLevel.known()));
    set(ON);
    cluster.makeDockerEngineNode(cluster.node("docker"));
    assertRefused("runs Docker Engine's swarm mode", () -> set(OFF));
  }

  @Test
  void dockerEngineAndOlderDaemonsThatCanEncryptGetTasks() {
    set(ON);
    NodeId older = node("older", "203.0.113.1");
    describe(older, node -> node.setFeatureLevel(11));
    NodeId docker = cluster.makeDockerEngineNode(cluster.node("docker"));
    assertEquals(Set.of(older, docker), nodesOf(service("web")));
    assertEquals("", problems(ProblemKind.NODE_ISOLATED));
  }

  @Test
  void soleNodeNeedsNoEspEvenBesideNodesWithoutOverlays() {
    set(ON);
    NodeId only = withoutEsp("only", "203.0.113.1");
    cluster.node("embedded");
    assertEquals(Set.of(only), nodesOf(service("web")));
    assertEquals("", problems(ProblemKind.NODE_ISOLATED));
  }

  @Test
  void nodeThatCannotEncryptIsIsolatedAndReported() {
    set(ON);
    NodeId capable = node("a", "203.0.113.1");
    NodeId incapable = withoutEsp("b", "203.0.113.2");
    assertEquals(Set.of(capable), nodesOf(service("web")));
    assertTrue(getsTraffic(capable));
    assertFalse(getsTraffic(incapable));
    assertContains("node b cannot encrypt", problems(ProblemKind.NODE_ISOLATED));

    AttachNetworkRequest.Builder attach = AttachNetworkRequest.newBuilder().setContainerId("c");
    attach.getConfigBuilder().setTarget(back.id());
    assertRefused(
        "node b cannot encrypt",
        () -> cluster.accept(AttachmentControl.attach(incapable, attach.build())));

    cluster.withNetworkPlugin(incapable, Node.OVERLAY_ENCRYPTION);
    assertTrue(getsTraffic(incapable));
    assertEquals("", problems(ProblemKind.NODE_ISOLATED));
  }

  @Test
  void olderDaemonThatCannotEncryptGetsNoNetworkEvenAlone() {
    set(ON);
    NodeId older = withoutEsp("older", "203.0.113.1");
    describe(older, node -> node.setFeatureLevel(11));
    assertEquals(Set.of(NodeId.NONE), nodesOf(service("web")));
    assertEquals(List.of(), cluster.node(older).networks());
    assertContains("node older cannot encrypt", problems(ProblemKind.NODE_ISOLATED));
  }

  @Test
  void waitingTasksStartWhenTheirNodeIsLeftAlone() {
    set(ON);
    NodeId first = withoutEsp("a", "203.0.113.1");
    NodeId second = withoutEsp("b", "203.0.113.2");
    ServiceId web = service("web");
    assertContains(
        "the swarm encrypts overlay traffic, but 2 nodes cannot",
        cluster.liveTasks(web).getFirst().status().err());

    cluster.apply(new Change.RemoveNode(second));
    cluster.settle();
    assertEquals(Set.of(first), nodesOf(web));
  }

  @Test
  void nodeWhoseAddressBecomesPublicIsIsolatedUntilTheOperatorDecides() {
    set(PRIVATE_ONLY);
    NodeId staying = node("a", "100.64.0.1");
    NodeId moved = node("b", "100.64.0.2");
    cluster.settle();
    assertTrue(getsTraffic(moved));

    describe(moved, node -> node.setDataPathAddr("203.0.113.2"));
    assertEquals(Set.of(staying), nodesOf(service("web")));
    assertFalse(getsTraffic(moved));
    assertContains("--data-path-encryption on", problems(ProblemKind.NODE_ISOLATED));

    set(OFF);
    assertTrue(getsTraffic(moved));
    assertEquals("", problems(ProblemKind.NODE_ISOLATED));
  }

  @Test
  void isolatedNodesTasksGetConnectionsOnlyWhileItIsAlone() {
    set(PRIVATE_ONLY);
    NodeId staying = node("a", "10.0.0.1");
    NodeId moved = node("b", "10.0.0.2");
    assertEquals(Set.of(staying, moved), nodesOf(service("web")));
    cluster.run();
    NetworkStates states = NetworkStates.of(cluster.snapshot());

    Node exposed = cluster.node(moved);
    exposed =
        exposed.withDescription(
            exposed.description().toBuilder().setDataPathAddr("203.0.113.2").build());
    Snapshot before = cluster.snapshot();
    var step =
        before.apply(before.index() + 1, cluster.now(), List.of(new Change.PutNode(exposed)));
    states = states.after(step.snapshot(), List.of(step.delta())).states();
    assertEquals(Set.of(staying), servingNodes(states));

    cluster.state(staying, Node.State.DOWN);
    step =
        step.snapshot()
            .apply(
                before.index() + 2,
                cluster.now(),
                List.of(new Change.PutNode(cluster.node(staying))));
    assertEquals(
        Set.of(moved), servingNodes(states.after(step.snapshot(), List.of(step.delta())).states()));
  }

  private Set<NodeId> servingNodes(NetworkStates states) {
    return states.networks().find(ingress.id()).orElseThrow().endpoints().stream()
        .filter(NetworkEndpoint::healthy)
        .map(NetworkEndpoint::node)
        .collect(Collectors.toSet());
  }

  @Test
  void joinThatWouldIsolateTheOnlyNodeIsRefused() {
    set(ON);
    NodeId only = withoutEsp("a", "203.0.113.1");
    assertContains(
        "node a cannot encrypt",
        DataPathRule.of(cluster.snapshot()).joinRefusal("203.0.113.2").orElseThrow());

    cluster.withNetworkPlugin(only, Node.OVERLAY_ENCRYPTION);
    assertEquals(Optional.empty(), DataPathRule.of(cluster.snapshot()).joinRefusal("203.0.113.2"));
  }

  @Test
  void changedSettingReachesTheIncrementalNetworkState() {
    set(PRIVATE_ONLY);
    node("a", "10.0.0.1");
    node("b", "203.0.113.2");
    cluster.settle();
    Snapshot before = cluster.snapshot();
    Cluster off =
        swarm()
            .withObject(
                swarm().object().toBuilder()
                    .setSpec(OFF.applyTo(swarm().object().getSpec()))
                    .build());
    var step = before.apply(before.index() + 1, cluster.now(), List.of(new Change.PutCluster(off)));
    NetworkStates after =
        NetworkStates.of(before).after(step.snapshot(), List.of(step.delta())).states();
    assertEquals(
        Set.of("10.0.0.1", "203.0.113.2"),
        after.networks().find(ingress.id()).orElseThrow().nodes().stream()
            .map(node -> node.tunnelEndpoint().toString())
            .collect(Collectors.toSet()));
  }

  @Test
  void privateSwarmThatIsRestoredOnAPublicHostRunsAloneAndRefusesJoins() {
    set(PRIVATE_ONLY);
    cluster.state(node("lost", "10.0.0.1"), Node.State.DOWN);
    NodeId restored = node("restored", "203.0.113.1");
    assertEquals(Set.of(restored), nodesOf(service("web")));

    DataPathRule rule = DataPathRule.of(cluster.snapshot());
    assertContains("node restored has the public", rule.joinRefusal("10.0.0.2").orElseThrow());
    assertEquals(Optional.empty(), rule.joinRefusal(""));
  }

  @Test
  void upgradedPublicSwarmKeepsWorkingAndHealthGivesTheSteps() {
    NodeId first = withoutEsp("a", "203.0.113.1");
    assertEquals("", problems(ProblemKind.OVERLAY_UNENCRYPTED));
    NodeId second = withoutEsp("b", "203.0.113.2");
    assertEquals(Set.of(first, second), nodesOf(service("web")));
    assertFalse(stateOf(back).shape().encrypted());
    assertEquals(Optional.empty(), DataPathRule.of(cluster.snapshot()).joinRefusal("203.0.113.3"));
    assertContains("--data-path-encryption on", problems(ProblemKind.OVERLAY_UNENCRYPTED));

    describe(second, node -> node.setFeatureLevel(11));
    assertContains("upgrade or convert all nodes", problems(ProblemKind.OVERLAY_UNENCRYPTED));
    set(OFF);
    assertEquals("", problems(ProblemKind.OVERLAY_UNENCRYPTED));
  }
}

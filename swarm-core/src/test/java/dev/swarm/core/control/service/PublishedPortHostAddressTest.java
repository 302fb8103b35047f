package dev.swarm.core.control.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PublishedPortHostAddressTest {
  private static final String LOOPBACK = "127.0.0.1";

  private final ControlApiFixture controlApiFixture = new ControlApiFixture();

  @BeforeEach
  void createCluster() {
    ClusterFixture clusterFixture = new ClusterFixture();
    clusterFixture.cluster(FeatureLevel.MINIMUM, 5);
    controlApiFixture.snapshot = clusterFixture.snapshot();
    controlApiFixture.addIngress();
  }

  private static PortConfig port(String address, int published, int target) {
    return ControlApiFixture.port(published, target).toBuilder().setHostIp(address).build();
  }

  private static PortConfig hostPort(String address) {
    return port(address, 80, 80).toBuilder().setPublishMode(PortConfig.PublishMode.HOST).build();
  }

  private static Consumer<ServiceSpec.Builder> ports(PortConfig... ports) {
    return spec -> spec.getEndpointBuilder().clearPorts().addAllPorts(List.of(ports));
  }

  private static Consumer<ServiceSpec.Builder> label(String value) {
    return spec -> spec.getAnnotationsBuilder().putLabels(HostAddresses.LABEL, value);
  }

  private void update(Consumer<ServiceSpec.Builder> edit) {
    controlApiFixture.accept(ServiceControl.update(controlApiFixture.updateRequest("db", edit)));
  }

  private List<PortConfig> published() {
    return controlApiFixture.service("db").endpoint().getPortsList();
  }

  private void assertRefused(String reason, Consumer<ServiceSpec.Builder> edit) {
    String error =
        controlApiFixture
            .reject(
                ServiceControl.create(
                    ControlApiFixture.createRequest(ControlApiFixture.spec("bad", edit))))
            .toString();
    assertTrue(error.contains(reason), error);
  }

  @Test
  void updateWithoutHostAddressesKeepsStoredAddresses() {
    PortConfig[] ports = {
      port(LOOPBACK, 5432, 5432), port("192.0.2.1", 5432, 5432), port("", 80, 5432)
    };
    controlApiFixture.create(ControlApiFixture.spec("db", ports(ports)));
    long version = controlApiFixture.service("db").specVersion();

    update(
        ports(port("", 5432, 5432), port("", 5432, 5432), port("", 80, 5432))
            .andThen(spec -> spec.getReplicatedBuilder().setReplicas(2)));

    assertEquals(List.of(ports), published());
    assertEquals(version, controlApiFixture.service("db").specVersion(), "no task is replaced");
  }

  @Test
  void changingPublishedOrTargetPortKeepsHostAddress() {
    controlApiFixture.create(ControlApiFixture.spec("db", ports(port(LOOPBACK, 5432, 5432))));
    update(ports(port("", 5433, 5432)));
    assertEquals(List.of(port(LOOPBACK, 5433, 5432)), published());
    update(ports(port("", 80, 80), port("", 5433, 6000)));
    assertEquals(List.of(port("", 80, 80), port(LOOPBACK, 5433, 6000)), published());
  }

  @Test
  void theWildcardAddressOpensThePortOnAllAddresses() {
    controlApiFixture.create(ControlApiFixture.spec("db", ports(port(LOOPBACK, 5432, 5432))));
    update(ports(port(HostAddresses.ALL, 5432, 5432)));
    assertEquals(List.of(port("", 5432, 5432)), published());
    assertEquals(published(), controlApiFixture.service("db").spec().getEndpoint().getPortsList());
  }

  @Test
  void serviceLabelBindsPortsToHostAddressesUntilLabelIsRemoved() {
    PortConfig[] open = {port("", 5432, 5432), port("", 0, 80)};
    controlApiFixture.create(
        ControlApiFixture.spec("db", ports(open).andThen(label("192.0.2.1, 5432/tcp=127.0.0.1"))));
    assertEquals(List.of(port(LOOPBACK, 5432, 5432), port("192.0.2.1", 30000, 80)), published());

    update(spec -> spec.getAnnotationsBuilder().clearLabels());
    assertEquals(List.of(port("", 5432, 5432), port("", 30000, 80)), published());
  }

  @Test
  void changingPortWithoutUpdatingAddressLabelIsRejected() {
    controlApiFixture.create(
        ControlApiFixture.spec("db", ports(port("", 5432, 5432)).andThen(label("5432=127.0.0.1"))));
    controlApiFixture.reject(
        ServiceControl.update(controlApiFixture.updateRequest("db", ports(port("", 5433, 5432)))));
    assertEquals(List.of(port(LOOPBACK, 5432, 5432)), published());
  }

  @Test
  void invalidAddressesAndConflictsAreRefused() {
    assertRefused("specify an IP address", ports(port("localhost", 80, 80)));
    assertRefused("specify an IP address", ports(port("224.0.0.1", 80, 80)));
    assertRefused("mode=host", ports(port("::1", 80, 80)));
    assertRefused("must be an IP address", ports(port("", 80, 80)).andThen(label("80=localhost")));
    assertRefused("names port 81", ports(port("", 80, 80)).andThen(label("81=127.0.0.1")));
    assertRefused("published twice", ports(port("", 80, 80), port(LOOPBACK, 80, 80)));
    assertRefused("published twice", ports(port("192.0.2.1", 80, 81), port(LOOPBACK, 80, 80)));
    controlApiFixture.create(ControlApiFixture.spec("db", ports(port(LOOPBACK, 80, 80))));
    assertRefused("already in use", ports(port("192.0.2.1", 80, 80)));
  }

  @Test
  void hostAddressIsRejectedForServiceOnHostNetwork() {
    controlApiFixture.apply(
        new Change.PutNetwork(new Network("hostid", Meta.NONE, NetworkPlan.predefined("host"))));
    assertRefused(
        "on the host network",
        ports(hostPort(LOOPBACK))
            .andThen(spec -> spec.getTaskBuilder().addNetworksBuilder().setTarget("hostid")));
  }

  @Test
  void tasksRunOnlyOnNodesThatSupportHostAddresses() {
    ClusterFixture clusterFixture = new ClusterFixture();
    clusterFixture.cluster(FeatureLevel.MINIMUM, 5);
    clusterFixture.makeDockerEngineNode(clusterFixture.node("docker"));
    node(clusterFixture, "released", FeatureLevel.FIRST);
    ServiceId id = create(clusterFixture, "db", LOOPBACK);
    assertEquals(
        "no suitable node (publishing a port on a specific host IP is not supported on"
            + " 2 nodes (Docker Engine or an older Swarm version))",
        clusterFixture.only(clusterFixture.liveTasks(id)).status().err());

    NodeId current = node(clusterFixture, "current", FeatureLevel.MINIMUM);
    clusterFixture.settle();
    assertEquals(current, clusterFixture.only(clusterFixture.liveTasks(id)).node());
  }

  @Test
  void hostModePortsOnDifferentAddressesShareANode() {
    ClusterFixture clusterFixture = new ClusterFixture();
    clusterFixture.cluster(FeatureLevel.MINIMUM, 5);
    node(clusterFixture, "a", FeatureLevel.MINIMUM);
    assertTrue(isPlaced(clusterFixture, create(clusterFixture, "first", LOOPBACK)));
    assertTrue(isPlaced(clusterFixture, create(clusterFixture, "second", "::1")));
    assertFalse(isPlaced(clusterFixture, create(clusterFixture, "same", LOOPBACK)));
    assertFalse(isPlaced(clusterFixture, create(clusterFixture, "all", "")));
  }

  private static boolean isPlaced(ClusterFixture clusterFixture, ServiceId id) {
    return !clusterFixture.only(clusterFixture.liveTasks(id)).node().isNone();
  }

  private static ServiceId create(ClusterFixture clusterFixture, String name, String address) {
    ServiceSpec spec =
        ServiceSpecFixtures.with(ServiceSpecFixtures.replicated(name, 1), ports(hostPort(address)));
    String id =
        clusterFixture
            .accept(ServiceControl.create(ControlApiFixture.createRequest(spec)))
            .getService()
            .getId();
    clusterFixture.settle();
    return new ServiceId(id);
  }

  private static NodeId node(ClusterFixture clusterFixture, String name, int level) {
    Node node = clusterFixture.node(clusterFixture.node(name));
    clusterFixture.apply(
        new Change.PutNode(
            node.withDescription(node.description().toBuilder().setFeatureLevel(level).build())));
    return node.id();
  }
}

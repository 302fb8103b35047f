package dev.swarm.core.network.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.network.view.PublishedPort.Transport;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AssignedNetworksTest {
  private static final Ipv4 HERE = Ipv4.of("192.168.0.1");
  private static final String VXLANS = "com.docker.network.driver.overlay.vxlanid_list";

  private final Task.Builder task = web();

  private static Network.Builder network(String id) {
    Network.Builder network = Network.newBuilder().setId(id);
    network.getSpecBuilder().getAnnotationsBuilder().setName(id + "-name");
    network.getSpecBuilder().setIngress(id.equals("mesh"));
    network.getDriverStateBuilder().setName("overlay").putOptions(VXLANS, "4097");
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.0.1.0/24");
    return network;
  }

  private static NetworkAttachment on(Network.Builder network, String address) {
    return NetworkAttachment.newBuilder()
        .setNetwork(network)
        .addAddresses(address + "/24")
        .addAliases("shop")
        .build();
  }

  private static Task.Builder web() {
    Task.Builder task =
        Task.newBuilder()
            .setId("t1")
            .setSlot(3)
            .setServiceId("webid")
            .setDesiredState(TaskState.RUNNING)
            .addNetworks(on(network("back"), "10.0.1.5"))
            .addNetworks(on(network("mesh"), "10.0.1.6"));
    task.getServiceAnnotationsBuilder().setName("web");
    task.getStatusBuilder().setState(TaskState.RUNNING);
    task.getEndpointBuilder()
        .addVirtualIps(Endpoint.VirtualIP.newBuilder().setNetworkId("back").setAddr("10.0.1.9/24"))
        .addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(8080));
    return task;
  }

  private Map<String, NetworkState> assigned(NetworkAttachment... ofNode) {
    Node node = Node.newBuilder().setId("n1").addAllAttachments(List.of(ofNode)).build();
    return AssignedNetworks.of(node, HERE, List.of(task.build()), false);
  }

  private NetworkState back() {
    return Objects.requireNonNull(assigned(on(network("back"), "10.0.1.2")).get("back"));
  }

  @Test
  void assignedTaskAddsItsEndpointServiceVipAndNodeToTheNetworkState() {
    NetworkState back = back();
    NetworkEndpoint endpoint = back.endpoints().stream().findFirst().orElseThrow();
    assertEquals(Ipv4.of("10.0.1.5"), endpoint.address());
    assertEquals(List.of("web.3.t1"), endpoint.names());
    assertEquals(List.of("shop"), endpoint.aliases());
    assertTrue(endpoint.serves());
    assertEquals(
        new NetworkService(
            new ServiceId("webid"), "web", Optional.of(Ipv4.of("10.0.1.9")), List.of()),
        back.services().stream().findFirst().orElseThrow());
    assertEquals(
        new NetworkNode(new NodeId("n1"), HERE, Optional.of(Ipv4.of("10.0.1.2"))),
        back.nodes().stream().findFirst().orElseThrow());
  }

  @Test
  void publishedPortsAppearOnTheIngressNetwork() {
    NetworkState mesh =
        Objects.requireNonNull(assigned(on(network("mesh"), "10.0.1.3")).get("mesh"));
    assertEquals(
        List.of(new PublishedPort(Transport.TCP, 8080, 80)),
        mesh.services().stream().findFirst().orElseThrow().ports());
  }

  @Test
  void endpointGetsTrafficOnlyWhileItsTaskRunsAndIsRemovedAfterShutdown() {
    task.getStatusBuilder().setState(TaskState.STARTING);
    assertEquals(0, back().endpoints().stream().filter(NetworkEndpoint::serves).count());
    task.getStatusBuilder().setState(TaskState.RUNNING);
    task.setDesiredState(TaskState.SHUTDOWN);
    assertTrue(back().endpoints().stream().allMatch(NetworkEndpoint::draining));
    task.getStatusBuilder().setState(TaskState.SHUTDOWN);
    assertEquals(0, back().endpoints().size());
  }

  @Test
  void networkIsOmittedIfTheNodeLacksAnAddressOrRequiredIpsec() {
    assertEquals(Map.of(), assigned());
    assertEquals(
        Map.of(), assigned(NetworkAttachment.newBuilder().setNetwork(network("back")).build()));
    Network.Builder secret = network("back");
    secret.getSpecBuilder().getDriverConfigBuilder().putOptions("encrypted", "");
    assertEquals(Map.of(), assigned(on(secret, "10.0.1.2")));

    Node.Builder capable = Node.newBuilder().setId("n1").addAttachments(on(secret, "10.0.1.2"));
    assertEquals(
        List.of(true),
        AssignedNetworks.of(capable.build(), HERE, List.of(), true).values().stream()
            .map(state -> state.shape().encrypted())
            .toList());
  }

  @Test
  void taskNamesIncludeShortContainerIdAndHostname() {
    task.getStatusBuilder().getContainerBuilder().setContainerId("0123456789abcdef".repeat(4));
    task.getSpecBuilder().getContainerBuilder().setHostname("{{.Service.Name}}-{{.Task.Slot}}");
    assertEquals(List.of("web.3.t1", "0123456789ab", "web-3"), names());
  }

  @Test
  void invalidContainerIdOrHostnameTemplateAddsNoName() {
    task.getStatusBuilder().getContainerBuilder().setContainerId("the-database");
    task.getSpecBuilder().getContainerBuilder().setHostname("{{.Nothing}}");
    assertEquals(List.of("web.3.t1"), names());
  }

  private List<String> names() {
    return back().endpoints().stream().findFirst().orElseThrow().names();
  }
}

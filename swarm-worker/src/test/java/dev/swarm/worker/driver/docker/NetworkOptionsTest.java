package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.network.route.DirectNetworks;
import dev.swarm.core.network.view.InterfaceName;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.docker.FakeDocker.Request;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.network.dns.HostsFile;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkOptionsTest {
  private static final String CONFIG_ONLY =
      """
      [{"Name": "lan-config", "ConfigOnly": true, "Driver": "null", "Labels": {"rack": "7"},
        "IPAM": {"Config": [{"Subnet": "192.0.2.0/24"}]}, "Options": {"parent": "eth0"}}]
      """;

  private final Task.Builder task = Task.newBuilder().setId("t1").setNodeId("n1");
  @TempDir Path directory;
  private FakeDocker docker;
  private EngineApi api;
  private EngineNetworkManager networks;
  private volatile String version = "28.5.2";
  private volatile boolean running;

  @BeforeEach
  void start() throws IOException {
    docker = new FakeDocker(directory);
    docker.answer = request -> Optional.of(Reply.ok(answer(request)));
    api = new EngineApi(docker.address());
    networks = new EngineNetworkManager(api, () -> "n1", _ -> Ipv4.parse("10.0.0.2"));
    task.getSpecBuilder().getContainerBuilder().setImage("busybox");
  }

  @AfterEach
  void stop() throws IOException {
    api.close();
    docker.close();
  }

  private String answer(Request request) {
    if (request.is("GET", "/info")) {
      return "{\"ServerVersion\":\"" + version + "\"}";
    }
    if (request.is("GET", "/networks")) {
      return request.target().contains("filters") ? "[]" : CONFIG_ONLY;
    }
    if (request.is("GET", "/containers/c1/json")) {
      JsonNode first = posted("/containers/create").getLast().at("/HostConfig/NetworkMode");
      return """
      {"State": {"Status": "created", "Running": %s}, "NetworkSettings": {"Networks": {%s: {}}}}
      """
          .formatted(running, first);
    }
    return "{\"Id\":\"c1\"}";
  }

  private NetworkAttachment.Builder attach(String name, String driver) {
    NetworkAttachment.Builder attachment = task.addNetworksBuilder();
    var network = attachment.getNetworkBuilder().setId(name + "id");
    network.getDriverStateBuilder().setName(driver);
    network
        .getSpecBuilder()
        .setIngress(name.equals("ingress"))
        .getAnnotationsBuilder()
        .setName(name);
    return driver.equals("overlay") ? attachment.addAddresses("10.0.0.5/24") : attachment;
  }

  private PortConfig.Builder hostPort(int published, int target) {
    return task.getEndpointBuilder()
        .addPortsBuilder()
        .setPublishMode(PortConfig.PublishMode.HOST)
        .setPublishedPort(published)
        .setTargetPort(target);
  }

  private JsonNode create() {
    Task built = task.build();
    var _ =
        networks.joining(
            built,
            attachments -> new TaskContainerClient(api).create(built, List.of(), attachments));
    return posted("/containers/create").getLast();
  }

  private List<JsonNode> posted(String path) {
    return docker.requests.stream()
        .filter(each -> each.is("POST", path))
        .map(Request::body)
        .toList();
  }

  /** The endpoint on a network, whether it was part of the container or connected later. */
  private JsonNode endpoint(String network) {
    List<JsonNode> connected = posted("/networks/" + network + "/connect");
    return connected.isEmpty()
        ? posted("/containers/create").getLast().at("/NetworkingConfig/EndpointsConfig/" + network)
        : connected.getLast().path("EndpointConfig");
  }

  @ParameterizedTest
  @CsvSource({"27.5.1, false", "28.5.2, true", "29.0.4, true", "29.1.0, false"})
  void hostsFileIsCorrectedOnlyIfTheEngineWritesMappedAddresses(String engine, boolean mapped) {
    version = engine;
    attach("ingress", "overlay");
    create();

    assertEquals(List.of(), posted("/networks/ingress/"));
    JsonNode endpoint = endpoint("ingress");
    assertEquals(mapped, endpoint.path("DriverOpts").has(HostsFile.UNMAP_OPTION));
    assertFalse(endpoint.path("DriverOpts").has(HostsFile.OPTION));
    assertEquals("10.0.0.5", endpoint.at("/IPAMConfig/IPv4Address").asText());
  }

  private void beProxy(String label) {
    task.getServiceAnnotationsBuilder().setName(ProxyObject.SERVICE).putLabels(label, "");
  }

  private List<String> attachedByEngine() {
    return DirectNetworks.forEngine(task.build()).getNetworksList().stream()
        .map(attachment -> attachment.getNetwork().getSpec().getAnnotations().getName())
        .toList();
  }

  @Test
  void engineAttachesAProxyOnlyToTheNetworkOfItsDefaultRoute() {
    attach("closed", "overlay").getNetworkBuilder().getSpecBuilder().setInternal(true);
    attach("open", "overlay");
    beProxy("dev.swarm.proxy");
    assertEquals(List.of("closed", "open"), attachedByEngine());

    beProxy(DirectNetworks.LABEL);
    assertEquals(List.of("open"), attachedByEngine());
    attach("ingress", "overlay");
    assertEquals(List.of("ingress"), attachedByEngine());

    task.getServiceAnnotationsBuilder().setName("web");
    assertEquals(List.of("closed", "open", "ingress"), attachedByEngine());
  }

  @Test
  void engineAttachesARunningProxyIfTheDaemonCannot() {
    attach("ingress", "overlay");
    attach("shop", "overlay");
    beProxy(DirectNetworks.LABEL);
    Task proxy = task.build();
    task.clear().mergeFrom(DirectNetworks.forEngine(proxy));
    create();
    DirectNetworkAttacher attacher =
        new DirectNetworkAttacher(new TaskContainerClient(api), networks);

    attacher.attach(proxy, "c1");
    assertEquals(List.of(), posted("/networks/shop/connect"));

    running = true;
    attacher.attach(proxy, "c1");
    assertEquals(1, posted("/networks/shop/connect").size());
    assertEquals(List.of(), posted("/networks/ingress/connect"));
  }

  @Test
  void configOnlyNetworkSettingsAreCopiedIntoLabelledNetwork() {
    attach("lan", "macvlan").getNetworkBuilder().getSpecBuilder().setNetwork("lan-config");
    create();

    JsonNode network = posted("/networks/create").getFirst();
    assertFalse(network.has("ConfigFrom") || network.has("ConfigOnly"), network::toString);
    assertEquals("macvlan", network.path("Driver").asText());
    assertEquals("eth0", network.at("/Options/parent").asText());
    assertEquals("192.0.2.0/24", network.at("/IPAM/Config/0/Subnet").asText());
    assertEquals("7", network.at("/Labels/rack").asText());
    assertEquals("lanid", network.at("/Labels/dev.swarm.network.id").asText());
  }

  @Test
  void missingConfigOnlyNetworkFailsWithItsName() {
    attach("lan", "macvlan").getNetworkBuilder().getSpecBuilder().setNetwork("other");
    String error = String.valueOf(assertThrows(EngineException.class, this::create).getMessage());
    assertTrue(error.contains("configuration network \"other\" does not exist"), error);
  }

  @Test
  void nodeLocalNetworkGetsItsAuxiliaryAddressesAndASubnetWithoutHostBits() {
    var ipam = attach("back", "bridge").getNetworkBuilder().getSpecBuilder().getIpamBuilder();
    ipam.addConfigsBuilder().setSubnet("192.0.2.1/24").putReserved("router", "192.0.2.2");
    create();
    assertEquals(
        "192.0.2.0/24", posted("/networks/create").getFirst().at("/IPAM/Config/0/Subnet").asText());
    assertEquals(
        "192.0.2.2",
        posted("/networks/create")
            .getFirst()
            .at("/IPAM/Config/0/AuxiliaryAddresses/router")
            .asText());
  }

  @Test
  void ingressHasGatewayPriorityOverANodeLocalNetwork() {
    attach("ingress", "overlay");
    attach("back", "bridge");
    create();
    assertEquals(1, endpoint("ingress").path("GwPriority").asInt());
    assertEquals(0, endpoint("back").path("GwPriority").asInt());
  }

  @Test
  void onDocker20IngressNetworkNameGetsALeadingDotSoThatItSortsFirst() {
    version = "20.10.24";
    attach("ingress", "overlay");
    attach("back", "bridge");
    create();
    assertEquals("10.0.0.5", endpoint(".ingress").at("/IPAMConfig/IPv4Address").asText());
  }

  @Test
  void interfaceNameOptionIsSentAndCausesWarningOnOldEngine() {
    attach("front", "overlay").putDriverAttachmentOpts(InterfaceName.OPTION, "front0");
    attach("back", "bridge").putDriverAttachmentOpts(InterfaceName.OPTION, "back0");
    create();
    assertEquals("front0", endpoint("front").at("/DriverOpts/" + InterfaceName.OPTION).asText());
    assertEquals("back0", endpoint("back").at("/DriverOpts/" + InterfaceName.OPTION).asText());
    assertEquals(List.of(), networks.warnings(task.build()));

    version = "20.10.24";
    assertEquals(
        List.of(
            "the option com.docker.network.endpoint.ifname has no effect on network back: it"
                + " requires Docker Engine 28"),
        networks.warnings(task.build()));
  }

  @Test
  void hostIpOfPortIsPassedToBinding() {
    hostPort(81, 80).setHostIp("127.0.0.1");
    assertEquals("127.0.0.1", create().at("/HostConfig/PortBindings/80~1tcp/0/HostIp").asText());
  }

  @Test
  void unspecifiedHostPortsOfIngressTaskGetFreePorts() {
    attach("ingress", "overlay");
    hostPort(81, 81);
    hostPort(0, 81);
    hostPort(0, 81);
    JsonNode created = create();
    JsonNode bindings = created.at("/HostConfig/PortBindings/81~1tcp");
    List<Integer> bound =
        bindings.valueStream().map(each -> each.path("HostPort").asInt()).toList();

    assertFalse(bound.contains(0), bound::toString);
    assertNotEquals(bound.get(1), bound.get(2));
    assertEquals(bound, reported(created));
  }

  @Test
  void fixedAndEphemeralHostPortsWithSameTargetAreBothReported() {
    hostPort(81, 81);
    hostPort(0, 81);
    ObjectNode inspected = EngineApi.JSON.createObjectNode();
    var bindings = inspected.withObject("/NetworkSettings/Ports").putArray("81/tcp");
    bindings.addObject().put("HostIp", "0.0.0.0").put("HostPort", "81");
    bindings.addObject().put("HostIp", "::").put("HostPort", "40001");
    bindings.addObject().put("HostIp", "0.0.0.0").put("HostPort", "40000");
    assertEquals(List.of(81, 40000), reported(inspected));
  }

  private List<Integer> reported(JsonNode inspected) {
    return PortBindingConverter.published(task.build(), inspected).stream()
        .map(PortConfig::getPublishedPort)
        .toList();
  }
}

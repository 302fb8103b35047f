package dev.swarm.core.control.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.service.AttachmentWarnings;
import dev.swarm.core.network.view.InterfaceName;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.PortConfig.PublishMode;
import docker.swarmkit.v1.ServiceSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IgnoredNetworkOptionWarningTest {
  private final ServiceSpec.Builder service = ServiceSpec.newBuilder();
  private final Map<String, Network> networks = new HashMap<>();

  private static NetworkSpec.Builder network(String driver, String... options) {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(driver);
    spec.getDriverConfigBuilder().setName(driver);
    for (String option : options) {
      spec.getDriverConfigBuilder().putOptions(option, "1400");
    }
    return spec;
  }

  private NetworkAttachmentConfig.Builder attach(NetworkSpec.Builder spec) {
    String name = spec.getAnnotations().getName();
    networks.put(
        name, Network.newBuilder().setSpec(spec).setDriverState(spec.getDriverConfig()).build());
    return service.getTaskBuilder().addNetworksBuilder().setTarget(name);
  }

  private void publish(PublishMode mode) {
    service
        .getEndpointBuilder()
        .addPortsBuilder()
        .setPublishMode(mode)
        .setPublishedPort(81)
        .setTargetPort(80);
  }

  private static void assertWarns(NetworkSpec.Builder spec, String... beginnings) {
    assertBegin(NetworkWarnings.of(spec.build()), beginnings);
  }

  private void assertServiceWarns(String... beginnings) {
    assertBegin(AttachmentWarnings.of(service.build(), networks), beginnings);
  }

  private static void assertBegin(List<String> warnings, String... beginnings) {
    assertEquals(beginnings.length, warnings.size(), warnings::toString);
    for (int i = 0; i < beginnings.length; i++) {
      assertTrue(warnings.get(i).startsWith(beginnings[i]), warnings::toString);
    }
  }

  @Test
  void optionIgnoredByNetworkDriverCausesWarning() {
    String mtu = "com.docker.network.driver.mtu";
    assertWarns(network("overlay", mtu, "encrypted", "parent"), "--opt parent has no effect");
    assertWarns(
        network("bridge", mtu, "com.docker.network.bridge.name", "encrypted"), "--opt encrypted");
    assertWarns(network("macvlan", "parent", "macvlan_mode", mtu), "--opt " + mtu);
    assertWarns(network("ipvlan", "parent", "ipvlan_mode"));
  }

  @Test
  void optionsThatDoNotDoWhatTheySayCauseWarnings() {
    NetworkSpec.Builder overlay = network("overlay");
    overlay
        .getDriverConfigBuilder()
        .putOptions("encrypted", "false")
        .putOptions("com.docker.network.driver.mtu", "70000")
        .putOptions("com.docker.network.driver.overlay.vxlanid_list", "5000,5001");
    assertWarns(
        overlay, "--opt encrypted=false enables", "the MTU is limited", "only the first 1 ");
    assertWarns(network("bridge", "com.docker.network.bridge.enable_ic"), "--opt com.docker");
    assertWarns(network("bridge", "com.docker.network.enable_ipv4"));

    NetworkSpec.Builder split = network("overlay");
    split.getIpamBuilder().addConfigsBuilder().setSubnet("10.1.0.0/24");
    split.getIpamBuilder().addConfigsBuilder().setSubnet("10.2.0.0/24");
    assertWarns(split, "containers on 'swarm daemon' nodes reach only their own subnet");

    NetworkSpec.Builder bridge = network("bridge");
    bridge.getIpamBuilder().addConfigsBuilder().setSubnet("192.0.2.7/24");
    bridge.getIpamBuilder().addConfigsBuilder().setSubnet("fd00::/64");
    assertWarns(
        bridge, "--subnet 192.0.2.7/24 means 192.0.2.0/24", "--subnet fd00::/64 has no effect");
  }

  @Test
  void ipv6AndConfigFromHaveNoEffectOnAnOverlay() {
    assertWarns(
        network("overlay").setIpv6Enabled(true).setNetwork("base"), "IPv6", "--config-from");
    assertWarns(network("bridge").setIpv6Enabled(true));
    NetworkSpec.Builder ipv6Only = network("overlay");
    ipv6Only.getIpamBuilder().addConfigsBuilder().setSubnet("fd00::/64");
    assertWarns(ipv6Only, "IPv6", "tasks cannot start");
  }

  @Test
  void optionsCombinedWithConfigFromCauseWarning() {
    assertWarns(network("macvlan").setNetwork("base"));
    assertWarns(network("macvlan", "parent").setNetwork("base"), "--subnet, --ipv6, --opt");
  }

  @Test
  void unknownDriverOptionsAndImpossibleInterfaceNamesWarn() {
    var overlay = attach(network("overlay")).putDriverAttachmentOpts(InterfaceName.OPTION, "data");
    assertServiceWarns();
    overlay
        .putDriverAttachmentOpts("color", "red")
        .putDriverAttachmentOpts(InterfaceName.OPTION, "two words");
    assertServiceWarns("driver-opt color", "driver-opt " + InterfaceName.OPTION);
  }

  @Test
  void bridgeNetworkAliasCausesAWarningExceptForTheDefaultAliasOfAStackService() {
    service
        .getAnnotationsBuilder()
        .setName("app_web")
        .putLabels("com.docker.stack.namespace", "app");
    attach(network("overlay")).addAliases("www");
    var bridge = attach(network("bridge")).addAliases("web");
    assertServiceWarns();
    bridge.addAliases("www");
    assertServiceWarns("aliases have no effect on network bridge");
  }

  @Test
  void hostPortsOnInternalOrMacvlanNetworkCauseWarning() {
    publish(PublishMode.HOST);
    attach(network("overlay").setInternal(true));
    assertServiceWarns("host-mode ports have no effect because all networks");
    attach(network("macvlan"));
    assertServiceWarns("host-mode ports have no effect while a macvlan");
    publish(PublishMode.INGRESS);
    assertServiceWarns();
  }

  @Test
  void publishedPortsOnHostNetworkCauseWarning() {
    attach(network("host"));
    publish(PublishMode.HOST);
    assertServiceWarns("published ports have no effect on the host network");
    publish(PublishMode.INGRESS);
    assertServiceWarns("the host network cannot be used");
  }
}

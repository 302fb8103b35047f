package dev.swarm.core.loop.adopt;

import static dev.swarm.core.loop.adopt.DockerSwarmFixture.SELF;
import static dev.swarm.core.stage.ServiceSpecFixtures.meshPort;
import static dev.swarm.core.stage.ServiceSpecFixtures.network;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.swarm.core.control.cluster.ExternalAuthorities;
import dev.swarm.core.loop.adopt.AdoptionReport.Finding;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskState;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Settings that Docker stores and that Swarm would ignore must appear in the check. */
class UnsupportedSettingsTest {
  private static final UnknownFieldSet UNKNOWN =
      UnknownFieldSet.newBuilder()
          .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();
  private static final ServiceSpec WEB = replicated("web", 1);

  private static AdoptionReport report(Consumer<DockerSwarmFixture> change) {
    DockerSwarmFixture swarm = new DockerSwarmFixture();
    change.accept(swarm);
    return swarm.report();
  }

  private static void assertOnly(String code, String text, List<Finding> findings) {
    assertEquals(List.of(code), findings.stream().map(Finding::code).toList());
    assertTrue(findings.toString().contains(text), findings.toString());
  }

  private static void assertBlocked(String code, String text, Consumer<DockerSwarmFixture> change) {
    AdoptionReport report = report(change);
    assertOnly(code, text, report.blockers());
    assertEquals(List.of(), report.warnings());
  }

  private static void assertWarned(String code, String text, Consumer<DockerSwarmFixture> change) {
    AdoptionReport report = report(change);
    assertOnly(code, text, report.warnings());
    assertEquals(List.of(), report.blockers());
  }

  private static void addSubnet(Network.Builder network, String subnet) {
    network.getIpamBuilder().addConfigsBuilder().setSubnet(subnet);
  }

  private static void option(Network.Builder network, String name) {
    network.getSpecBuilder().getDriverConfigBuilder().putOptions(name, "1");
  }

  @Test
  void overlayWithSeveralSubnetsBlocks() {
    assertBlocked(
        "several-subnets",
        "--network-rm net",
        swarm -> addSubnet(swarm.overlay("net"), "10.9.0.0/24"));
    assertBlocked(
        "several-subnets",
        "--ingress",
        swarm -> addSubnet(Objects.requireNonNull(swarm.networks.get("ingress")), "10.9.0.0/24"));
  }

  @Test
  void overlayWithAnIpv6SubnetBlocksAndTheFlagAloneWarns() {
    assertBlocked(
        "ipv6-subnet", "fd00::/64", swarm -> addSubnet(swarm.overlay("net"), "fd00::/64"));
    assertWarned(
        "ignored-setting",
        "IPv6",
        swarm -> swarm.overlay("net").getSpecBuilder().setIpv6Enabled(true));
  }

  @Test
  void directServerReturnBlocks() {
    assertBlocked("dsr", "direct server return", swarm -> option(swarm.overlay("net"), "dsr"));
  }

  @Test
  void driverAndIpamOptionsWithoutEffectWarn() {
    assertWarned(
        "ignored-setting", "--opt secure", swarm -> option(swarm.overlay("net"), "secure"));
    assertWarned(
        "ignored-setting",
        "--ipam-opt a",
        swarm ->
            swarm
                .overlay("net")
                .getSpecBuilder()
                .getIpamBuilder()
                .getDriverBuilder()
                .putOptions("a", "b"));
    assertWarned(
        "ignored-setting",
        "IPAM driver 'dhcp'",
        swarm ->
            swarm
                .nodeLocal("lan", "macvlan")
                .getSpecBuilder()
                .getIpamBuilder()
                .getDriverBuilder()
                .setName("dhcp"));
    assertWarned(
        "ignored-setting",
        "driver-opt a",
        swarm -> {
          swarm.overlay("net");
          swarm.service(
              with(
                  WEB,
                  s ->
                      s.getTaskBuilder()
                          .addNetworksBuilder()
                          .setTarget("net")
                          .putDriverAttachmentOpts("a", "b")));
        });
  }

  @Test
  void nodeLocalSettingsThatOnlyDockerIgnoresWarn() {
    assertWarned(
        "setting-takes-effect",
        "network lan",
        swarm -> option(swarm.nodeLocal("lan", "macvlan"), "parent"));
  }

  @Test
  void fieldsThatTasksDependOnBlock() {
    assertBlocked(
        "unsupported-field",
        "spec.task.resource_references",
        swarm -> swarm.service(with(WEB, s -> s.getTaskBuilder().addResourceReferencesBuilder())));
    assertBlocked(
        "unsupported-field",
        "spec.task.networks.addresses",
        swarm -> {
          swarm.overlay("net");
          swarm.service(
              with(
                  WEB,
                  s ->
                      s.getTaskBuilder()
                          .addNetworksBuilder()
                          .setTarget("net")
                          .addAddresses("10.0.1.9")));
        });
  }

  @Test
  void otherIgnoredFieldsWarnWithoutTheirValues() {
    assertWarned(
        "ignored-field",
        "spec.raft.election_tick",
        swarm -> swarm.cluster.getSpecBuilder().getRaftBuilder().setElectionTick(30));
    assertWarned(
        "ignored-field",
        "description.csi_info",
        swarm -> swarm.worker("w").getDescriptionBuilder().addCsiInfoBuilder());
    assertWarned(
        "ignored-field",
        "spec.task.resources.limits.generic",
        swarm ->
            swarm.service(
                with(
                    WEB,
                    s ->
                        s.getTaskBuilder()
                            .getResourcesBuilder()
                            .getLimitsBuilder()
                            .addGenericBuilder()
                            .getDiscreteResourceSpecBuilder()
                            .setKind("gpu")
                            .setValue(1))));
    Config.Builder config = Config.newBuilder().setId("c");
    config.getSpecBuilder().getTemplatingBuilder().setName("golang").putOptions("key", "hunter2");
    assertWarned(
        "ignored-field", "spec.templating.options", swarm -> swarm.configs.add(config.build()));
    assertFalse(report(swarm -> swarm.configs.add(config.build())).toString().contains("hunter2"));
  }

  @Test
  void unknownFieldThatNoUserCanRemoveWarnsOnce() {
    assertWarned(
        "unknown-field",
        "field 99 of NodeDescription",
        swarm -> swarm.worker("w").getDescriptionBuilder().setUnknownFields(UNKNOWN));
    assertWarned(
        "unknown-field",
        "field 99 of Task",
        swarm -> {
          var web = swarm.service(replicated("web", 2));
          swarm.running(web, 1, SELF).setUnknownFields(UNKNOWN);
          swarm.running(web, 2, SELF).setUnknownFields(UNKNOWN);
        });
    assertBlocked(
        "unknown-field",
        "field 99 of NodeSpec",
        swarm -> swarm.worker("w").getSpecBuilder().setUnknownFields(UNKNOWN));
  }

  @Test
  void externalCaStillSignsIfItsCertificateDiffersOnlyInWhitespace() {
    DockerSwarmFixture swarm = new DockerSwarmFixture();
    String pem = swarm.cluster.getRootCa().getCaCert().toStringUtf8();
    swarm
        .cluster
        .getSpecBuilder()
        .getCaConfigBuilder()
        .addExternalCasBuilder()
        .setUrl("https://ca.example")
        .setCaCert(ByteString.copyFromUtf8(pem.replace("\n", "\r\n")));

    var cluster = DockerImport.convert(swarm.state()).cluster().orElseThrow().object();

    assertEquals(
        List.of(URI.create("https://ca.example")),
        ExternalAuthorities.of(cluster.getSpec().getCaConfig(), cluster.getRootCa()));
  }

  @Test
  void managerWithAnOutdatedRaftAddressIsNotOfferedASpareMachine() {
    DockerSwarmFixture swarm = new DockerSwarmFixture();
    swarm.running(swarm.service(WEB), 1, SELF);
    assertEquals(2, swarm.report().procedures().size());

    AdoptionReport report =
        AdoptionCheck.report(swarm.state(), DockerSwarmFixture.LIVE, "10.2.0.1:2377", swarm.now());

    assertOnly("address-changed", "10.1.0.1:2377", report.warnings());
    assertEquals(
        List.of("in-place"),
        report.procedures().stream().map(AdoptionReport.Procedure::id).toList());
  }

  @Test
  void ordinarySettingsAreNotReported() {
    DockerSwarmFixture swarm = new DockerSwarmFixture();
    swarm.cluster.getSpecBuilder().getRaftBuilder().setElectionTick(3); // older engines' default
    Network.Builder net = swarm.overlay("net");
    net.getSpecBuilder()
        .setAttachable(true)
        .getDriverConfigBuilder()
        .putOptions("encrypted", "")
        .putOptions("com.docker.network.driver.mtu", "1400");
    net.getSpecBuilder().getIpamBuilder().addConfigsBuilder().setSubnet("10.0.1.1/24");
    swarm.nodeLocal("lan", "macvlan").getSpecBuilder().setNetwork("lan-config");
    swarm.worker("w");
    var web = swarm.service(meshPort(network(WEB, "net"), 80));
    swarm.ended(web, 1, "w", TaskState.SHUTDOWN).addVolumesBuilder().setId("removed");
    swarm.running(web, 1, "w");
    swarm.attach("abc", "w", "net").getSpecBuilder().getNetworksBuilder(0).addAddresses("10.0.1.9");

    assertEquals(List.of(), swarm.report().blockers());
    assertEquals(List.of(), swarm.report().warnings());
  }
}

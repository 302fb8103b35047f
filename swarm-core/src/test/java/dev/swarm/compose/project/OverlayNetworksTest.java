package dev.swarm.compose.project;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.compose.ComposeFile;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverlayNetworksTest {
  @TempDir Path folder;

  private ComposeFile read(String file) throws IOException {
    return ComposeFile.project(ComposeFixture.write(folder, "== compose.yaml\n" + file))
        .variables(Map.of())
        .read();
  }

  @Test
  void serviceKeepsItsIpv4AddressButItsJobDoesNot() throws IOException {
    ComposeFile file =
        read(
            """
            services:
              dns:
                image: dns
                networks: {back: {ipv4_address: 10.42.42.42, ipv6_address: "fdcc::2a"}}
            networks:
              back:
                driver: bridge
                driver_opts: {com.docker.network.bridge.name: br-back}
                enable_ipv6: true
                ipam: {config: [{subnet: 10.42.42.0/24}, {subnet: "fdcc::/64"}]}
            """);
    StackSpec spec = file.toSpec("app", true);

    ServiceSpec dns = spec.getServices(0).getSpec();
    assertEquals(
        List.of(new FixedAddress("app_back", "10.42.42.42")), FixedAddress.allOf(dns.getTask()));
    assertEquals(List.of(), FixedAddress.allOf(ProjectJob.of(dns, List.of()).getTask()));
    assertEquals(List.of("Ignoring unsupported options: ipv6_address"), file.warnings());
    assertEquals("10.42.42.0/24", spec.getNetworks(0).getIpam().getConfigs(0).getSubnet());
    assertEquals(Map.of(), spec.getNetworks(0).getDriverConfig().getOptionsMap());
  }

  @Test
  void networkWithOnlyAnIpv6SubnetGetsADefaultIpv4Subnet() throws IOException {
    StackSpec spec =
        read("""
        services: {web: {image: web}}
        networks: {default: {enable_ipv6: true, ipam: {config: [{subnet: "fdcc::/64"}]}}}
        """)
            .toSpec("app", true);

    assertEquals(List.of(), spec.getNetworks(0).getIpam().getConfigsList());
  }
}

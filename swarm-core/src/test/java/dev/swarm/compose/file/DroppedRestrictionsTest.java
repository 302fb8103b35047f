package dev.swarm.compose.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.PortConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DroppedRestrictionsTest {
  private static final String FILE =
      """
      services:
        web: {image: web, %s}
      volumes: {data: {}}
      networks:
        open: {}
        private: {driver_opts: {com.docker.network.bridge.host_binding_ipv4: 127.0.0.1}}
        inner: {internal: true, driver_opts: {com.docker.network.bridge.host_binding_ipv4: 10.0.0.9}}
        wild: {driver_opts: {com.docker.network.bridge.host_binding_ipv4: 0.0.0.0}}
        named: {driver_opts: {com.docker.network.bridge.host_binding_ipv4: localhost}}
        apart: {driver_opts: {com.docker.network.bridge.enable_icc: "false"}}
        unrouted: {driver_opts: {com.docker.network.bridge.enable_ip_masquerade: "false"}}
        usual: {driver_opts: {com.docker.network.bridge.enable_icc: "true"}}
      """;

  @TempDir Path folder;

  private static ComposeFile stack(String keys) throws IOException {
    return ComposeFile.of(ComposeFixture.project(FILE.formatted(keys)));
  }

  private ComposeFile project(String text) throws IOException {
    Files.writeString(folder.resolve("compose.yaml"), text);
    return ComposeFile.project(folder).variables(Map.of()).read();
  }

  private static void assertRejected(ComposeFile file, String text) {
    String message =
        String.valueOf(
            assertThrows(ComposeError.class, () -> file.toSpec("app", false)).getMessage());
    assertTrue(message.matches("[^:]+:\\d+:\\d+: .*") && message.contains(text), message);
  }

  private static String addresses(StackSpec spec) {
    return HostAddresses.ports(spec.getServices(0).getSpec()).stream()
        .map(PortConfig::getHostIp)
        .map(address -> address.isEmpty() ? "all" : address)
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          network_mode: none                       | "internal: true"
          runtime: runsc                           | default runtime
          security_opt: [seccomp=missing.json]     | cannot read the seccomp profile
          security_opt: [no-new-privilege]         | correct or remove the entry
          security_opt: [no-new-privileges: true]  | correct or remove the entry
          volumes: ['data:/d:readonly']            | write ":ro"
          volumes: ['data:/d:RO']                  | write ":ro"
          volumes: ['/a:/d:z,r0']                  | write ":ro"
          volumes: ['./a:/d:read-only']            | write ":ro"
          volumes: ['data:/d,ro']                  | "ro" is part of the path "/d,ro"
          networks: [apart]                        | its own network
          networks: [unrouted]                     | outbound access
          networks: [named], ports: ['80:80']      | must be an IP address
          """)
  void fileCanBeReadButNotDeployed(String keys, String remedy) throws IOException {
    assertRejected(stack(keys), remedy);
    assertRejected(project(FILE.formatted(keys)), remedy);
  }

  @ParameterizedTest
  @CsvSource({"service:vpn, declare it", "container:vpn, add its service to this project"})
  void serviceIsNeverDeployedOutsideTheNetworkThatItJoins(String mode, String remedy)
      throws IOException {
    String keys = "network_mode: '%s'".formatted(mode);
    assertRejected(stack(keys), "deploy the file with 'swarm compose up'");
    assertRejected(project(FILE.formatted(keys)), remedy);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "network_mode: host",
        "network_mode: bridge",
        "network_mode: ''",
        "runtime: nvidia",
        "runtime: runc",
        "security_opt: [label=disabled, seccomp: unconfined, '']",
        "volumes: ['data:/d:Z', 'data:/e:nocpy', 'data:/f:readonly=false', 'data:/g:ro,readonly']",
        "networks: [usual, wild], ports: ['80:80']",
        "networks: [private]",
        "networks: [private], ports: ['127.0.0.1:80:80']"
      })
  void stackThatLosesNoRestrictionIsAccepted(String keys) throws IOException {
    assertEquals(1, stack(keys).toSpec("app", false).getServicesCount());
  }

  @Test
  void entryThatIsOverriddenOrInactiveIsAccepted() throws IOException {
    Path base =
        Files.writeString(
            folder.resolve("compose.yaml"),
            """
            services:
              web: {image: web, volumes: ['/a:/d:readonly']}
              tool: {image: tool, profiles: [tools], network_mode: none, volumes: ['/a:/d:RO']}
            """);
    Path override =
        Files.writeString(
            folder.resolve("compose.override.yaml"), "services: {web: {volumes: ['/a:/d:ro']}}");

    for (ComposeFile file :
        List.of(
            ComposeFile.read(List.of(base, override), Map.of()),
            ComposeFile.project(folder).variables(Map.of()).read())) {
      var task = file.toSpec("app", false).getServices(0).getSpec().getTask();
      assertTrue(task.getContainer().getMounts(0).getReadonly());
    }
  }

  @Test
  void stackRejectsAPortThatWouldIgnoreItsNetworksAddress() throws IOException {
    assertRejected(stack("networks: [private], ports: ['80:80']"), "the address 127.0.0.1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [private]       | ['80', '81:80', {target: 80, published: 82, mode: host}] | 127.0.0.1 127.0.0.1 127.0.0.1
          [private]       | ['10.0.0.5:80:80', '0.0.0.0:81:80', '[::]:82:80']        | 10.0.0.5 all all
          [private]       | [{target: 80, host_ip: 0.0.0.0}]                         | all
          [private]       | ['80:80', '81:80'], deploy: {labels: {dev.swarm.publish-address: 80=10.0.0.5}} | 10.0.0.5 127.0.0.1
          [open, private] | ['80:80']                                                | 127.0.0.1
          [inner, open]   | ['80:80']                                                | all
          [inner]         | ['80:80']                                                | 10.0.0.9
          [wild]          | ['80:80']                                                | all
          """)
  void projectGivesItsNetworksAddressToPortsWithoutOne(
      String networks, String ports, String expected) throws IOException {
    String keys = "networks: %s, ports: %s".formatted(networks, ports);

    assertEquals(expected, addresses(project(FILE.formatted(keys)).toSpec("app", true)));
  }

  @Test
  void projectsDefaultNetworkGivesItsAddress() throws IOException {
    String file = FILE.formatted("ports: ['80:80']").replace("private:", "default:");

    assertEquals("127.0.0.1", addresses(project(file).toSpec("app", true)));
  }
}

package dev.swarm.core.operation.deploy;

import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeFile;
import dev.swarm.core.control.Networks;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.v1.DeployRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The managers apply a restriction that a deploy asks for, or reject the deploy. */
class RequestedRestrictionsTest {
  private static final String WEB = "shop_web";

  private final DeployFixture stack = new DeployFixture();

  private DeployRequest.Builder request(String image, String service, String network)
      throws IOException {
    String file =
        """
        services: {web: {image: %s, %s}}
        networks: {default: {%s}}
        volumes: {data: {labels: {dev.swarm.on-disconnect: stop=30s}}}
        """
            .formatted(image, service, network);
    return stack
        .request()
        .setSpec(ComposeFile.of(ComposeFixture.project(file)).toSpec(DeployFixture.STACK, false));
  }

  private void assertRejected(DeployRequest.Builder request, String text) {
    String message = stack.rejection(request).map(Rejection::message).orElse("accepted");
    assertTrue(message.contains(text), message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          labels: {dev.swarm.publish-address: 127.0.0.1}           | set dev.swarm.publish-address on
          deploy: {labels: {dev.swarm.publish-adress: 127.0.0.1}}  | set dev.swarm.publish-address on
          deploy: {labels: {dev.swarm.publish-ip: 127.0.0.1}}      | set dev.swarm.publish-address on
          deploy: {labels: {dev.swam.publish-address: 127.0.0.1}}  | set dev.swarm.publish-address on
          labels: {dev.swarm.on-disconnect: stop=30s}              | set dev.swarm.on-disconnect on
          deploy: {labels: {dev.swarm.onDisconnect: stop=30s}}     | set dev.swarm.on-disconnect on
          volumes: ['data:/data']                                  | no effect on the volume at /data
          security_opt: [apparmor=strict]                          | --allow-privilege security-opt
          security_opt: ['seccomp={}', label=disable]              | --allow-privilege security-opt
          """)
  void restrictionWithoutEffectIsRejectedForANewAndADeployedService(String keys, String remedy)
      throws IOException {
    assertRejected(request("web", keys, ""), remedy);

    stack.deploy(request("web", "", ""));
    assertRejected(request("web", keys, ""), remedy);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "labels: &both {dev.swarm.publish-address: 127.0.0.1}, deploy: {labels: *both}",
        "labels: {dev.swarm.publish-address: 0.0.0.0, dev.swarm.on-disconnect: run}",
        "labels: {com.example.publish-address: a, dev.swarm.unknown: b}",
        "security_opt: ['seccomp:unconfined', 'label:disable', 'no-new-privileges:false']",
        "security_opt: [apparmor=docker-default, 'no-new-privileges:true']"
      })
  void settingThatDropsNoRestrictionIsAccepted(String keys) throws IOException {
    assertEquals(Optional.empty(), stack.rejection(request("web", keys, "")));
  }

  @Test
  void serviceWithTheLabelInBothPlacesCanHandItsPortOver() throws IOException {
    String file =
        """
        services:
          old: &service
            image: web
            ports: ['%d:80']
            labels: &both {dev.swarm.publish-address: 127.0.0.1}
            deploy: {labels: *both, replicas: 0}
          web: {<<: *service, ports: ['%d:80']}
        """;
    for (String version : List.of(file.formatted(80, 81), file.formatted(81, 80))) {
      ComposeFile next = ComposeFile.of(ComposeFixture.project(version));
      stack.deploy(stack.request().setSpec(next.toSpec(DeployFixture.STACK, false)));
    }

    assertEquals(List.of(80), stack.ports(WEB));
  }

  @Test
  void serviceThatHasAMisplacedLabelAlreadyCanBeUpdated() throws IOException {
    stack.deploy(request("web", "", ""));
    Service stored = stack.service(WEB);
    ServiceSpec misplaced =
        with(
            stored.spec(),
            spec ->
                spec.getTaskBuilder()
                    .getContainerBuilder()
                    .putLabels("dev.swarm.publish-address", "127.0.0.1"));
    stack.cluster.apply(
        new Change.PutService(
            stored.withSpec(misplaced, stored.endpoint(), stored.specVersion(), Optional.empty())));

    stack.deploy(request("next", "labels: {dev.swarm.publish-address: 127.0.0.1}", ""));

    assertEquals(Map.of(WEB, "next"), stack.images());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          internal: true               | internal
          driver_opts: {encrypted: ""} | encrypted
          """)
  void restrictionOfAnExistingNetworkIsRejectedUntilTheNetworkHasANewName(String keys, String name)
      throws IOException {
    String idle = "deploy: {replicas: 0}"; // the fixture's node cannot encrypt
    stack.deploy(request("web", idle, ""));
    assertRejected(request("web", idle, keys), "shop_default: it exists without \"" + name + "\"");

    stack.deploy(request("web", idle, keys + ", name: closed"));
    Network closed = Networks.named("closed", stack.snapshot()).orElseThrow();
    assertTrue(closed.isEncrypted() || closed.object().getSpec().getInternal());
    assertEquals(closed.id(), stack.service(WEB).spec().getTask().getNetworks(0).getTarget());

    assertEquals(Optional.empty(), stack.rejection(request("web", idle, keys + ", name: closed")));
    assertEquals(Optional.empty(), stack.rejection(request("web", idle, "name: closed")));
  }
}

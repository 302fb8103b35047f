package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static dev.swarm.node.client.Specs.overlay;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.ProcessSpec;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class SwarmClientTest {
  private static final byte[] DATA = {1, 2, 3};

  @AutoClose private final TestCluster cluster = TestCluster.start(0, node -> new ImageEngine());
  private final SwarmClient client = cluster.client();

  @Test
  void objectsAreFoundByNameIdAndLabel() {
    String id = client.services().create(container("web", "nginx").label("tier", "front")).id();
    client.services().create(container("db", "postgres"));

    assertEquals(id, client.services().get("web").getId());
    assertEquals(id, client.services().get(id).getId());
    assertEquals(
        List.of(id),
        client.services().list(Map.of("tier", "")).stream().map(Service::getId).toList());
    client.services().remove("web");
    assertEquals(Optional.empty(), client.services().find("web"));
    assertEquals(1, client.services().list().size());
  }

  @Test
  void duplicateInvalidAndMissingServicesThrowDistinctExceptions() {
    Services services = client.services();
    services.create(container("web", "nginx"));

    assertThrows(AlreadyExistsException.class, () -> services.create(container("web", "nginx")));
    assertThrows(InvalidRequestException.class, () -> services.create(container("a b", "nginx")));
    assertThrows(InvalidRequestException.class, () -> services.rollback("web"));
    assertEquals(
        "service db not found",
        assertThrows(NotFoundException.class, () -> services.scale("db", 2)).getMessage());
  }

  @Test
  void serviceReferencesSecretsConfigsAndNetworksByName() {
    Secret secret = client.secrets().create("password", DATA);
    Config config = client.configs().create("site", DATA);
    client.networks().create(overlay("backend").subnet("10.9.0.0/24"));

    Service web =
        client
            .services()
            .create(
                container("web", "nginx")
                    .secret("password")
                    .config("site", "/etc/site")
                    .network("backend"))
            .service();

    ContainerSpec spec = web.getSpec().getTask().getContainer();
    assertEquals(secret.getId(), spec.getSecrets(0).getSecretId());
    assertEquals(config.getId(), spec.getConfigs(0).getConfigId());
    assertTrue(web.getEndpoint().getVirtualIps(0).getAddr().startsWith("10.9.0."));
    assertThrows(InvalidRequestException.class, () -> client.secrets().remove("password"));

    client.services().remove("web");
    client.secrets().setLabels("password", Map.of("old", "yes"));
    client.configs().setLabels("site", Map.of("old", "yes"));
    assertEquals(1, client.secrets().list(Map.of("old", "yes")).size());
    assertEquals(1, client.configs().list(Map.of("old", "yes")).size());
    client.secrets().remove("password");
    client.configs().remove("site");
    assertEquals(List.of(), client.secrets().list());
    assertEquals(List.of(), client.configs().list());
  }

  @Test
  void repeatingTheBuilderCallsInAnUpdateChangesNothing() {
    client.secrets().create("password", DATA);
    UnaryOperator<ServiceBuilder> settings =
        service ->
            service
                .env("A", "1")
                .env("B", "2")
                .secret("password")
                .volume("data", "/data")
                .constraint("node.role==worker")
                .publish(8080, 80)
                .publish(0, 81)
                .reserve(0.5, 64 << 20);
    Service before = client.services().create(settings.apply(container("web", "nginx"))).service();

    Service after =
        client
            .services()
            .update(
                "web",
                web -> {
                  var _ = settings.apply(web).env("A", "1");
                })
            .service();

    assertEquals(before.getSpec(), after.getSpec());
  }

  @Test
  void processServiceAcceptsEnvVariablesButRejectsAnImage() throws Exception {
    ServiceBuilder sleep = Specs.process("nap", "sleep", "60").env("A", "1").env("A", "2");
    assertThrows(IllegalStateException.class, () -> sleep.image("nginx"));

    TaskSpec stored = client.services().create(sleep).service().getSpec().getTask();

    assertEquals(
        List.of("A=2"), stored.getGeneric().getPayload().unpack(ProcessSpec.class).getEnvList());
  }

  @Test
  void updateIsRepeatedOnTheNewSpecAfterAConflict() {
    client.services().create(container("web", "nginx"));
    AtomicInteger attempts = new AtomicInteger();

    Rollout rollout =
        client
            .services()
            .update(
                "web",
                web -> {
                  if (attempts.getAndIncrement() == 0) {
                    cluster.client().services().scale("web", 7);
                  }
                  web.label("mine", "yes");
                });

    ServiceSpec spec = rollout.service().getSpec();
    assertEquals(7, spec.getReplicated().getReplicas());
    assertEquals(Map.of("mine", "yes"), spec.getAnnotations().getLabelsMap());
  }

  @Test
  void rotationReplacesOnlyOneTokenAndTokensAreNotPrinted() {
    JoinTokens before = client.joinTokens();

    JoinTokens after = client.rotateJoinToken(NodeRole.WORKER);

    assertNotEquals(before.worker(), after.worker());
    assertEquals(before.manager(), after.manager());
    assertFalse(after.toString().contains("SWMTKN"));
  }

  @Test
  void ambiguousHostnameIsRejected() {
    String id = cluster.addNode("twin").id();
    cluster.addNode("twin");

    assertThrows(InvalidRequestException.class, () -> client.nodes().get("twin"));
    client.nodes().setLabel(id, "disk", "ssd");
    assertEquals(1, client.nodes().list(Map.of("disk", "ssd")).size());
    assertThrows(InvalidRequestException.class, () -> client.nodes().remove(id));
    client.nodes().forceRemove(id);
    assertNotEquals(id, client.nodes().awaitReady("twin", TIMEOUT).getId());
  }

  @Test
  void missingLeaderEndsInUnavailableException() {
    SwarmClient leaderless =
        SwarmClient.of(
                () -> {
                  throw Status.UNAVAILABLE.withDescription("no leader").asRuntimeException();
                })
            .withTimeout(Duration.ofMillis(50));

    assertEquals(
        "the swarm did not respond within 50 ms: no leader",
        assertThrows(UnavailableException.class, leaderless::joinTokens).getMessage());
    assertThrows(UnavailableException.class, leaderless::events);
  }

  @Test
  void interruptEndsAWaitAndKeepsTheInterruptFlag() {
    Rollout web = client.services().create(container("web", "nginx"));

    Thread.currentThread().interrupt();
    SwarmException e = assertThrows(SwarmException.class, () -> web.awaitRunning(TIMEOUT));

    assertTrue(Thread.interrupted());
    assertInstanceOf(InterruptedException.class, e.getCause());
  }
}

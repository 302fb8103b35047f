package dev.swarm.node.client;

import static dev.swarm.node.client.Specs.container;
import static dev.swarm.node.client.Specs.overlay;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.testkit.TestCluster;
import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LostResponseTest {
  private static final byte[] DATA = {1, 2, 3};

  @AutoClose private final TestCluster cluster = TestCluster.start(1, node -> new ImageEngine());
  private final FaultyChannel faults = new FaultyChannel(cluster.channel());
  private final SwarmClient client = SwarmClient.of(faults);

  @AfterEach
  void everyFaultWasInjected() {
    assertTrue(faults.injectedAll());
  }

  @Test
  void retriedCreateReturnsTheFirstAttemptsObject() {
    for (String kind : List.of("Service", "Network", "Secret", "Config")) {
      faults.loseResponse("Create" + kind, () -> {});
    }

    String service = client.services().create(container("web", "nginx").publish(0, 80)).id();
    String network = client.networks().create(overlay("backend")).getId();
    String secret = client.secrets().create("password", DATA).getId();
    String config = client.configs().create("site", DATA).getId();

    assertEquals(service, client.services().get("web").getId());
    assertEquals(network, client.networks().get("backend").getId());
    assertEquals(secret, client.secrets().get("password").getId());
    assertEquals(config, client.configs().get("site").getId());
  }

  @Test
  void retriedCreateDoesNotAdoptAnotherClientsObject() {
    faults.loseRequest(
        "CreateService", () -> cluster.client().services().create(container("web", "httpd")));
    faults.loseRequest(
        "CreateSecret", () -> cluster.client().secrets().create("password", new byte[] {9}));

    assertThrows(
        AlreadyExistsException.class, () -> client.services().create(container("web", "nginx")));
    assertThrows(AlreadyExistsException.class, () -> client.secrets().create("password", DATA));
  }

  @Test
  void retriedUpdateIsAppliedOnce() {
    client.services().create(container("web", "nginx").replicas(0));
    faults.loseResponse("UpdateService", () -> {});

    client.services().restart("web");

    assertEquals(1, client.services().get("web").getSpec().getTask().getForceUpdate());
  }

  @Test
  void retriedRollbackIsAppliedOnce() {
    client.services().create(container("web", "nginx:1").replicas(0));
    client.services().update("web", web -> web.image("nginx:2"));
    faults.loseResponse("UpdateService", () -> {});

    client.services().rollback("web");

    assertEquals(
        "nginx:1", client.services().get("web").getSpec().getTask().getContainer().getImage());
  }

  @Test
  void updateWithUnknownOutcomeIsReportedInsteadOfRepeated() {
    client.services().create(container("web", "nginx").replicas(0));
    faults.loseResponse("UpdateService", () -> cluster.client().services().scale("web", 2));

    assertThrows(ConflictException.class, () -> client.services().restart("web"));

    assertEquals(1, client.services().get("web").getSpec().getTask().getForceUpdate());
  }

  @Test
  void scaleWithALostResponseSucceedsDespiteAnotherClientsUpdate() {
    client.services().create(container("web", "nginx").replicas(0));
    faults.loseResponse(
        "UpdateService",
        () -> cluster.client().services().update("web", web -> web.label("a", "b")));

    Service web = client.services().scale("web", 2).service();

    assertEquals(2, web.getSpec().getReplicated().getReplicas());
  }

  @Test
  void retriedRemoveSucceedsAndSparesANewServiceOfThatName() {
    client.services().create(container("web", "nginx"));
    faults.loseResponse(
        "RemoveService", () -> cluster.client().services().create(container("web", "httpd")));

    client.services().remove("web");

    assertEquals(
        "httpd", client.services().get("web").getSpec().getTask().getContainer().getImage());
  }

  @Test
  void updateThatAnotherClientUndidIsNotRepeated() {
    client.services().create(container("web", "nginx:1").replicas(0));
    faults.loseResponse("UpdateService", () -> cluster.client().services().rollback("web"));
    assertThrows(
        ConflictException.class,
        () -> client.services().update("web", web -> web.image("nginx:2")));
  }

  @Test
  void retriedTokenRotationIsAppliedOnce() {
    List<JoinTokens> applied = new ArrayList<>();
    faults.loseResponse("UpdateCluster", () -> applied.add(cluster.client().joinTokens()));
    assertEquals(List.of(client.rotateJoinToken(NodeRole.WORKER)), applied);
  }

  @Test
  void applyWritesOnlyADifferentSpec() {
    client.networks().create(overlay("net"));
    ServiceBuilder web = container("web", "nginx").replicas(0).network("net").publish(0, 80);
    faults.loseRequest("CreateService", () -> cluster.client().services().apply(web));
    assertEquals(client.services().apply(web).service(), client.services().apply(web).service());
    assertEquals(
        2,
        client.services().apply(web.replicas(2)).service().getSpec().getReplicated().getReplicas());
  }

  @Test
  void errorQuotesTheUsersTextUnchanged() {
    assertEquals(
        "service install --with dev not found",
        assertThrows(NotFoundException.class, () -> client.services().get("install --with dev"))
            .getMessage());
  }

  @Test
  void retriedPromoteSucceedsAlthoughTheUpdateHasCompleted() {
    ServiceBuilder web = container("web", "nginx:1").label("dev.swarm.update-canary", "1");
    web.spec(spec -> spec.getUpdateBuilder().setMonitor(Durations.toWire(Duration.ofMillis(1))));
    client.services().create(web).awaitRunning(ImageEngine.TIMEOUT);
    client.services().update("web", service -> service.image("nginx:2"));
    client.updates().awaitCanaries("web", ImageEngine.TIMEOUT);
    faults.loseResponse(
        "PromoteService",
        () -> cluster.client().services().rollout("web").awaitRunning(ImageEngine.TIMEOUT));

    client.updates().promote("web");

    assertThrows(InvalidRequestException.class, () -> client.updates().promote("web"));
  }

  @Test
  void secretUpdateThatAnotherClientUndidIsNotRepeated() {
    client.secrets().create("key", new byte[] {1});
    faults.loseResponse(
        "UpdateSecret", () -> cluster.client().secrets().setLabels("key", Map.of()));
    assertThrows(
        ConflictException.class, () -> client.secrets().setLabels("key", Map.of("team", "shop")));
    assertEquals(Map.of(), client.secrets().get("key").getSpec().getAnnotations().getLabelsMap());
  }

  @Test
  void createThatAnotherClientUndidIsNotRepeated() {
    faults.loseResponse("CreateService", () -> cluster.client().services().remove("web"));
    faults.loseResponse("CreateSecret", () -> cluster.client().secrets().remove("key"));
    assertThrows(
        ConflictException.class, () -> client.services().create(container("web", "nginx")));
    assertThrows(ConflictException.class, () -> client.secrets().create("key", DATA));
    assertEquals(List.of(), client.services().list());
    assertEquals(List.of(), client.secrets().list());
  }

  @Test
  void nodeUpdateOrDrainThatAnotherClientUndidIsNotRepeated() {
    String node = client.nodes().list().getFirst().getId();
    Runnable undo = () -> cluster.client().nodes().setAvailability(node, Availability.ACTIVE);
    faults.loseResponse("UpdateNode", undo);
    assertThrows(
        ConflictException.class, () -> client.nodes().setAvailability(node, Availability.PAUSE));
    faults.loseResponse("DrainNode", undo);
    var _ = client.drains().start(node, DrainOptions.defaults());
    assertEquals(Availability.ACTIVE, client.nodes().get(node).getSpec().getAvailability());
  }

  @Test
  void rotationThatAnotherClientReplacedIsNotRepeated() {
    client.secrets().create("key", DATA);
    faults.loseResponse(
        "RotateData", () -> cluster.client().secrets().rotate("key", new byte[] {5}, false));
    assertThrows(
        ConflictException.class, () -> client.secrets().rotate("key", new byte[] {4}, false));
  }
}

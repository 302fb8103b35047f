package dev.swarm.node.client;

import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.ApplyDataResponse;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.Task;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RevisionsClientTest {
  private static final String STACK_LABEL = "com.docker.stack.namespace";

  @AutoClose private final TestCluster cluster = TestCluster.start(0, node -> new ImageEngine());
  private final FaultyChannel faults = new FaultyChannel(cluster.channel());
  private final SwarmClient client = SwarmClient.of(faults);

  @AfterEach
  void everyFaultWasInjected() {
    assertTrue(faults.injectedAll());
  }

  @Test
  void rotationReplacesTheTasksThatUseTheSecret() {
    cluster.addNode("worker");
    client.secrets().create("db", new byte[] {1});
    client.services().create(container("web", "nginx").secret("db"));

    Rotation rotation = client.secrets().rotate("db", new byte[] {2}, false);

    assertEquals(2, rotation.version());
    assertEquals(rotation.id(), client.secrets().get("db").getId());
    Task task = rotation.rollouts().getFirst().awaitRunning(ImageEngine.TIMEOUT).getFirst();
    assertEquals(rotation.id(), task.getSpec().getContainer().getSecrets(0).getSecretId());
  }

  @Test
  void largestConfigIsRotatedOnceDespiteALostResponse() {
    byte[] data = new byte[(1000 << 10) - 1];
    client.configs().create("site", data);
    Arrays.fill(data, (byte) 1);
    faults.loseResponse("RotateData", () -> {});

    assertEquals(2, client.configs().rotate("site", data, false).version());
  }

  @Test
  void dryRunCreatesNothing() {
    SecretSpec spec =
        SecretSpec.newBuilder()
            .setAnnotations(Specs.named("db"))
            .setData(ByteString.copyFromUtf8("x"))
            .build();

    assertEquals(ApplyDataResponse.Action.CREATED, client.secrets().apply(spec, true).getAction());
    assertEquals(List.of(), client.secrets().list());
  }

  @Test
  void retriedRollbackDoesNotUndoItself() {
    client.services().create(container("web", "nginx:1").replicas(0).label(STACK_LABEL, "app"));
    client.stacks().finish("app", client.stacks().record("app").orElseThrow(), true);
    client.services().scale("web", 1);
    assertEquals(2, client.stacks().record("app").orElseThrow());
    faults.loseResponse("RollBackStack", () -> {});

    assertEquals(1, client.stacks().rollback("app").restored());

    assertEquals(0, client.services().get("web").getSpec().getReplicated().getReplicas());
    assertEquals(3, client.stacks().history("app").size());
    client.stacks().removeHistory("app");
    assertThrows(NotFoundException.class, () -> client.stacks().rollback("app"));
  }
}

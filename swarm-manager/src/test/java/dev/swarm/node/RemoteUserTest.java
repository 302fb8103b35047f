package dev.swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.swarm.node.client.Event;
import dev.swarm.node.client.Feed;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.UserAccessSpec;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UserSpec;
import dev.swarm.worker.api.SwarmException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user's Java client, while the swarm behind its credential file changes. */
class RemoteUserTest {
  @TempDir Path directory;

  private Path createAdmin(SwarmNode manager) throws IOException {
    EmbeddedNodes.await(
        "the swarm accepts users",
        () ->
            manager
                .client()
                .users()
                .setAccess(UserAccessSpec.newBuilder().setEnabled(true).build())
                .getEnabled());
    UserSpec spec = UserSpec.newBuilder().setName("ops").setRole(UserRole.USER_ROLE_ADMIN).build();
    return Files.writeString(
        directory.resolve("ops.pem"), manager.client().users().create(spec, Duration.ZERO));
  }

  @Test
  void theClientFailsOverToManagersThatItsFileDoesNotList() throws IOException {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode first = nodes.initialized("m1");
      Path credential = createAdmin(first);
      for (String name : List.of("m2", "m3")) {
        SwarmNode node = nodes.start(name);
        EmbeddedNodes.join(
            () -> node.join(first.client().joinTokens().manager(), nodes.address("m1")),
            node::status);
        EmbeddedNodes.await(name + " votes", () -> node.manager().orElseThrow().isReady());
      }
      SwarmClient copy;
      try (SwarmClient swarm = SwarmClient.connect(credential);
          Feed<Event<Message>> events = swarm.events()) {
        first.close();
        // More than a client without a certificate may send.
        swarm.configs().create("large", new byte[200_000]);
        assertEquals(1, swarm.users().list().size());
        assertTrue(events.poll(EmbeddedNodes.TIMEOUT).isPresent());
        copy = swarm.withTimeout(Duration.ofSeconds(5));
      }
      assertThrows(IllegalStateException.class, copy::cluster);
    }
  }

  @Test
  void aCredentialSurvivesACaRotationButNotARestore() throws IOException {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode manager = nodes.initialized("m1");
      Path credential = createAdmin(manager);
      var root = manager.client().cluster().getRootCa().getCaCert();
      manager.client().updateCluster(spec -> spec.getCaConfigBuilder().setForceRotate(1));
      EmbeddedNodes.await(
          "the root CA is replaced",
          () -> !manager.client().cluster().getRootCa().getCaCert().equals(root));
      try (SwarmClient swarm = SwarmClient.connect(credential)) {
        assertEquals("ops", swarm.users().list().getFirst().getSpec().getName());
      }
      Backup backup = manager.backup();
      var file = new ByteArrayOutputStream();
      backup.writeTo(file);
      manager.close();

      SwarmNode restored = nodes.start(nodes.builder("m2").listen(nodes.address("m1")));
      restored.restore(
          new ByteArrayInputStream(file.toByteArray()), backup.key(), nodes.address("m1"));
      var early = assertThrows(SwarmException.class, () -> SwarmClient.connect(credential));
      assertTrue(
          String.valueOf(early.getMessage()).contains("finishes the restore"), early::toString);
      restored.client().finishRestore();
      var late = assertThrows(SwarmException.class, () -> SwarmClient.connect(credential));
      assertTrue(String.valueOf(late.getMessage()).contains("has been revoked"), late::toString);
    }
  }
}

package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.cli.json.NetworkJsonMappings;
import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.node.InitRequest;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.JoinRequest;
import docker.swarmkit.v1.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The nodes have no engine, so nothing is sent to their data path addresses. */
class DataPathEncryptionApiTest {
  @TempDir Path disk;

  private static Network ingress(SwarmClient client) {
    return client.networks().list().stream()
        .filter(network -> network.getSpec().getIngress())
        .findFirst()
        .orElseThrow();
  }

  private static boolean encryptsIngress(SwarmClient client) {
    return ingress(client).getDriverState().containsOptions("encrypted");
  }

  @ParameterizedTest
  @CsvSource({"203.0.113.1, ON", "2001:db8::1, ON", "'', PRIVATE_ONLY"})
  void dockersClientGetsTheDefaultAndCannotEraseIt(String dataPath, DataPathEncryption expected)
      throws IOException {
    try (InProcessNodes nodes = new InProcessNodes(disk);
        NodeApiFixture api = new NodeApiFixture(nodes.node("manager"))) {
      String init =
          """
          POST /swarm/init {"ListenAddr":"%1$s", "AdvertiseAddr":"%1$s", "DataPathAddr":"%2$s",
            "Spec":{"Labels":null}}
          """
              .formatted(api.one.address(), dataPath);
      assertEquals("", api.errorOf(init));
      assertEquals("", api.updateCluster("", "{\"Labels\":{\"team\":\"a\"}}"));

      SwarmClient client = api.one.node().client();
      assertEquals(Optional.of(expected), client.dataPathEncryption());
      assertEquals(expected == DataPathEncryption.ON, encryptsIngress(client));
      assertFalse(NetworkJsonMappings.resource(ingress(client)).path("Options").has("encrypted"));
    }
  }

  @Test
  void javaOverridesTheDefaultAndChangesItLater() throws IOException {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode manager = nodes.node("manager");
      var _ =
          manager
              .node()
              .init(
                  InitRequest.of(manager.address())
                      .withDataPath("203.0.113.1", 0)
                      .withSettings(DataPathEncryption.OFF::applyTo));
      SwarmClient client = manager.node().client();
      assertFalse(encryptsIngress(client));

      var _ = client.setDataPathEncryption(DataPathEncryption.ON);
      assertTrue(encryptsIngress(client));
      var _ = manager.node().init(manager.initRequest(true));
      assertEquals(
          Optional.of(DataPathEncryption.ON), manager.node().client().dataPathEncryption());
    }
  }

  @Test
  void nodeWithoutOverlayNetworksJoinsAPrivateSwarmWithAnyAddress() throws IOException {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode manager = nodes.initialized("manager");
      String token = manager.cluster().getRootCa().getJoinTokens().getWorker();
      TestNode worker = nodes.node("worker");
      worker.node().join(JoinRequest.of(token, manager.address()).withDataPathAddr("203.0.113.2"));
      assertFalse(worker.id().isEmpty());
    }
  }
}

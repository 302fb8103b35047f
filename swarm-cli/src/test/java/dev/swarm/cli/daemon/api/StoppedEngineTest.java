package dev.swarm.cli.daemon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.FakeSleeper;
import dev.swarm.cli.client.command.framework.CommandContext.ClientEnvironment;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.Node;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Manages the swarm on a manager whose container engine is stopped. */
class StoppedEngineTest {
  private static final String NETWORK_ID = "abcdefghijklmnopqrstuvwxy";
  private ApiServerFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    api = new ApiServerFixture(directory);
    Node.Builder node = Node.newBuilder().setId("n1");
    node.getManagerStatusBuilder().setAddr("10.0.0.1:2377");
    api.leader.nodes.put("n1", node.build());
    Network.Builder network = Network.newBuilder().setId(NETWORK_ID);
    network.getSpecBuilder().getAnnotationsBuilder().setName("back");
    api.leader.networks.put(NETWORK_ID, network.build());
    Cluster.Builder cluster = api.leader.cluster.toBuilder();
    cluster.getRootCaBuilder().getJoinTokensBuilder().setWorker("SWMTKN-1-w");
    api.leader.cluster = cluster.build();
    api.stopEngine();
  }

  @AfterEach
  void stop() throws IOException {
    api.close();
  }

  @ParameterizedTest
  @CsvSource({
    "info, 0, the container engine cannot be reached",
    "node ls, 0, n1 *",
    "node inspect self, 0, n1",
    "join-token worker, 0, swarm join",
    "unlock, 1, not locked",
    "version, 0, 0.1.0",
    "network ls, 0, back",
    "network inspect back, 0, abcdefghijkl",
    // The request reaches the fake leader, which cannot create networks.
    "network create front, 1, CreateNetwork is unimplemented",
    "network rm back, 0, back",
    "network rm abcdefghijkl, 0, abcdefghijkl",
    // A short prefix could be the name of a local network.
    "network rm abc, 1, the container engine cannot be reached"
  })
  void commandFailsOnlyIfItNeedsTheEngine(String line, int exitCode, String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(out, true, UTF_8);
    int code =
        CommandDispatcher.run(
            List.of(line.split(" ")),
            "unix://" + api.client.socket(),
            new ClientEnvironment(
                both,
                both,
                InputStream.nullInputStream(),
                Map.of(),
                InstantSource.system(),
                new FakeSleeper(),
                false));
    assertEquals(exitCode, code, out.toString(UTF_8));
    assertTrue(out.toString(UTF_8).contains(text), out.toString(UTF_8));
  }

  @Test
  void dockerClientsGetSwarmObjectsButNoPartialAnswer() throws IOException {
    assertEquals(200, api.client.get("/networks/back").status());
    assertEquals(503, api.client.get("/networks").status());
    assertEquals(503, api.client.get("/info").status());
  }
}

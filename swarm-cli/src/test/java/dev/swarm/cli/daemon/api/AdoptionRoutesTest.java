package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.node.adopt.AdoptRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdoptionRoutesTest {
  private static final List<String> POSTS =
      List.of(
          "swarm/adopt/check",
          "swarm/adopt",
          "swarm/adopt/revert/check",
          "swarm/adopt/revert",
          "swarm/adopt/finish");

  @TempDir Path directory;
  private ApiServerFixture api;

  @BeforeEach
  void start() throws IOException {
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    api =
        new ApiServerFixture(
            directory, List.of(new EngineApiServer.TcpListenAddress(loopback, Optional.empty())));
    api.node.status = LocalNodeStatus.inactive();
  }

  @AfterEach
  void stop() throws IOException {
    api.close();
  }

  @Test
  void everyRouteIsForbiddenOverTcp() throws IOException {
    Endpoint tcp = Endpoint.parse("tcp://127.0.0.1:" + api.server.tcpPorts().getFirst());
    try (ApiClient client = new ApiClient(tcp)) {
      for (String path : POSTS) {
        RequestTarget target = RequestTarget.of(path.split("/", -1));
        assertEquals(
            403,
            assertThrows(DaemonErrorException.class, () -> client.post(target, null)).status());
      }
      RequestTarget status = RequestTarget.of("swarm", "adopt");
      assertEquals(
          403, assertThrows(DaemonErrorException.class, () -> client.get(status)).status());
    }
    assertEquals(List.of(), List.copyOf(api.node.requests));
  }

  @Test
  void routesWorkOnAnInactiveOrLockedNodeWhoseEngineIsStopped() throws IOException {
    api.stopEngine();
    for (LocalNodeStatus status : List.of(LocalNodeStatus.inactive(), LocalNodeStatus.locked())) {
      api.node.status = status;
      for (String path : POSTS) {
        assertEquals(200, api.client.post("/" + path, "").status(), path);
      }
    }
    assertEquals("locked", api.client.get("/swarm/adopt").json().path("LocalNodeState").asText());
  }

  @Test
  void unlockKeyIsTakenOnlyFromTheBody() throws IOException {
    api.client.post("/swarm/adopt?UnlockKey=query", "{}");
    api.client.post("/swarm/adopt", "{\"From\":\"/a\",\"UnlockKey\":\"k\",\"Grace\":0}");
    api.client.post("/swarm/adopt/revert/check", "{\"UnlockKey\":\"k\"}");
    api.client.post("/swarm/adopt/revert", "{\"UnlockKey\":\"k\"}");
    assertEquals(
        List.of(
            AdoptRequest.defaults(),
            new AdoptRequest(Optional.of(Path.of("/a")), "k", Duration.ZERO),
            "preview k",
            "revert k"),
        List.copyOf(api.node.requests));
  }

  @Test
  void oversizedOrInvalidFieldIsRejectedWithoutQuotingIt() throws IOException {
    for (String body :
        List.of(
            "{\"UnlockKey\":\"" + "secret".repeat(700) + "\"}",
            "{\"From\":\"/" + "secret".repeat(700) + "\"}",
            "{\"From\":\"/secret\\u0000\"}")) {
      RawHttpClient.Reply reply = api.client.post("/swarm/adopt", body);
      assertEquals(400, reply.status(), reply.text());
      assertFalse(reply.text().contains("secret"), reply.text());
    }
    assertEquals(List.of(), List.copyOf(api.node.requests));
  }

  @Test
  void infoPointsToAdoptOnlyIfTheEngineIsInADockerSwarm() throws IOException {
    api.engine.reply("/info", "{\"Swarm\":{\"LocalNodeState\":\"active\"}}");
    assertTrue(api.client.get("/info").json().at("/Warnings/0").asText().contains("adopt --check"));
    api.engine.reply("/info", "{\"Swarm\":{\"LocalNodeState\":\"inactive\"}}");
    assertFalse(api.client.get("/info").text().contains("adopt"));
  }
}

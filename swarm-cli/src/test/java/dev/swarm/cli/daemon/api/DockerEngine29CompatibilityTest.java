package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the API server with Docker Engine 29, which has a newer API version than the daemon and
 * uses HTTP/2.
 */
class DockerEngine29CompatibilityTest {
  private static final String PREFACE_HEAD = "PRI * HTTP/2.0\r\n\r\n";
  private static final String PREFACE_TAIL = "SM\r\n\r\n";
  private static final String SETTINGS = "\0\0\0\4\0\0\0\0\0";

  @TempDir Path directory;
  private ApiServerFixture apiServerFixture;

  @BeforeEach
  void start() throws IOException {
    apiServerFixture = new ApiServerFixture(directory);
    apiServerFixture.engine.reply(
        "/version", "{\"ApiVersion\":\"1.56\",\"MinAPIVersion\":\"1.40\"}");
  }

  @AfterEach
  void stop() throws IOException {
    apiServerFixture.close();
  }

  @Test
  void daemonAdvertisesAndAcceptsTheEnginesNewestApiVersion() throws IOException {
    assertEquals("1.56", apiServerFixture.client.get("/_ping").headers().get("api-version"));
    assertEquals(
        "1.56", apiServerFixture.client.get("/version").json().path("ApiVersion").textValue());
    assertEquals(200, apiServerFixture.client.get("/v1.56/services").status());
    assertEquals(
        "client version 1.57 is too new. Maximum supported API version is 1.56",
        apiServerFixture.client.get("/v1.57/services").message());
  }

  @Test
  void cleartextHttp2FromHostClientsAndContainersIsProxiedToTheEngine() throws Exception {
    for (RawHttpClient socket : List.of(apiServerFixture.client, apiServerFixture.task)) {
      try (SocketChannel client = socket.open()) {
        ApiServerFixture.write(client, PREFACE_HEAD + PREFACE_TAIL + SETTINGS);
        try (FakeEngine.Call call = apiServerFixture.engine.next()) {
          assertEquals(PREFACE_HEAD, call.head());
          assertEquals(PREFACE_TAIL + SETTINGS, call.read(15));
          call.write(SETTINGS);
          assertEquals(SETTINGS, FakeEngine.read(client, 9));
          ApiServerFixture.write(client, "next frame");
          client.shutdownOutput();
          assertEquals("next frame", call.readAll());
          call.write("last frame");
        }
        assertEquals("last frame", FakeEngine.readAll(client));
      }
    }
  }

  @Test
  void h2cUpgradeRequestIsProxiedToTheEngineAsHttp1() throws Exception {
    try (SocketChannel client =
            apiServerFixture.send(
                "POST /session HTTP/1.1\nHost: docker\nConnection: Upgrade\nUpgrade: h2c");
        FakeEngine.Call call = apiServerFixture.engine.next()) {
      assertTrue(call.head().startsWith("POST /session HTTP/1.1\r\n"), call.head());
      call.write("HTTP/1.1 101 Switching Protocols\r\nUpgrade: h2c\r\n\r\n" + SETTINGS);
      assertTrue(FakeEngine.head(client).startsWith("HTTP/1.1 101 "));
      assertEquals(SETTINGS, FakeEngine.read(client, 9));
    }
  }

  @Test
  void http2WhileTheEngineIsDownIsRejected() throws IOException {
    apiServerFixture.stopEngine();

    try (SocketChannel client = apiServerFixture.client.open()) {
      ApiServerFixture.write(client, PREFACE_HEAD + PREFACE_TAIL);
      String reply = FakeEngine.head(client);
      assertTrue(reply.startsWith("HTTP/1.1 503 "), reply);
    }
  }
}

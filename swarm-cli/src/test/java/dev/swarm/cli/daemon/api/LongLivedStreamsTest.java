package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LongLivedStreamsTest {
  @TempDir Path directory;

  @Test
  void idleEventStreamSurvivesTheIdleConnectionTimeout() throws Exception {
    try (ApiServerFixture apiServerFixture = new ApiServerFixture(directory);
        SocketChannel client = apiServerFixture.send("GET /events HTTP/1.0\nHost: x");
        FakeEngine.Call call = apiServerFixture.engine.next()) {
      call.write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
      assertTrue(FakeEngine.head(client).startsWith("HTTP/1.1 200"));
      apiServerFixture.engine.json.put("/info", "{}");
      assertEquals(200, apiServerFixture.client.get("/info").status());
      // Wait for the idle /info connection to close. The event stream has been idle for longer.
      apiServerFixture.engine.closedIdleConnections.take();
      call.write("4\r\n{ }\n\r\n");
      assertEquals("{ }\n", FakeEngine.read(client, 4));
    }
  }

  @Test
  void slowEngineCallSurvivesTheIdleConnectionTimeout() throws Exception {
    try (ApiServerFixture apiServerFixture = new ApiServerFixture(directory)) {
      Thread slow =
          Thread.ofVirtual()
              .start(() -> {
                try (FakeEngine.Call call = apiServerFixture.engine.next()) {
                  apiServerFixture.engine.json.put("/info", "{}");
                  assertEquals(200, apiServerFixture.client.get("/info").status());
                  apiServerFixture.engine.closedIdleConnections.take();
                  call.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n[]");
                } catch (Exception e) {
                  throw new AssertionError(e);
                }
              });
      assertEquals(200, apiServerFixture.client.get("/networks").status());
      slow.join();
    }
  }

  @Test
  void serverStaysResponsiveWithHundredsOfLogStreams() throws Exception {
    List<SocketChannel> clients = new ArrayList<>();
    List<FakeEngine.Call> calls = new ArrayList<>();
    try (ApiServerFixture apiServerFixture = new ApiServerFixture(directory)) {
      for (int i = 0; i < 250; i++) {
        clients.add(apiServerFixture.send("GET /containers/x/logs?follow=1 HTTP/1.1\nHost: x"));
        calls.add(apiServerFixture.engine.next());
      }
      assertEquals(200, apiServerFixture.client.get("/_ping").status());
      FakeEngine.Call last = calls.getLast();
      last.write("HTTP/1.1 200 OK\r\n\r\nline");
      assertTrue(FakeEngine.head(clients.getLast()).contains("200"));
    } finally {
      for (SocketChannel client : clients) {
        client.close();
      }
    }
  }

  @Test
  void slowClientReceivesTheWholeLogStream() throws Exception {
    int parts = 200;
    String part = "0123456789abcdef".repeat(1 << 12);
    try (ApiServerFixture apiServerFixture = new ApiServerFixture(directory);
        SocketChannel client =
            apiServerFixture.send("GET /containers/x/logs?follow=1 HTTP/1.1\nHost: x");
        FakeEngine.Call call = apiServerFixture.engine.next()) {
      Thread engine =
          Thread.ofVirtual()
              .start(() -> {
                call.write("HTTP/1.1 200 OK\r\n\r\n");
                for (int i = 0; i < parts; i++) {
                  call.write(part);
                }
              });
      assertTrue(FakeEngine.head(client).contains("200"));
      for (int i = 0; i < parts; i++) {
        assertEquals(part, FakeEngine.read(client, part.length()));
      }
      engine.join();
    }
  }
}

package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
final class EngineApiTest {
  private static final Duration TIMEOUT = Duration.ofMillis(200);

  @TempDir Path directory;
  private ServerSocketChannel engine;
  private EngineApi api;

  @BeforeEach
  void open() throws IOException {
    Path socket = directory.resolve("engine.sock");
    engine = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    engine.bind(UnixDomainSocketAddress.of(socket));
    api = new EngineApi(URI.create("unix://" + socket), TIMEOUT);
  }

  @AfterEach
  void close() throws IOException {
    api.close();
    engine.close();
  }

  private static void assertUnanswered(Executable call) {
    ApiException e = assertThrows(ApiException.class, call);
    assertTrue(e.isUnanswered());
    assertTrue(e.text().contains("did not answer within"), e.text());
  }

  @Test
  void callToUnresponsiveEngineTimesOut() {
    assertUnanswered(() -> api.get("/version"));
    assertUnanswered(() -> api.headers("/_ping"));
    assertUnanswered(() -> api.post("/networks/create", MissingNode.getInstance()));
    assertUnanswered(() -> api.delete("/containers/one"));
  }

  @Test
  void callsFailAfterClose() {
    api.close();
    assertTrue(assertThrows(ApiException.class, () -> api.get("/version")).isUnanswered());
    assertTrue(assertThrows(ApiException.class, () -> api.follow("/events")).isUnanswered());
  }

  @Test
  void streamWithoutResponseHeadersTimesOut() {
    assertUnanswered(() -> api.follow("/events"));
  }

  @Test
  void stalledReplyTimesOutAndClosesConnection() throws Exception {
    CompletableFuture<Integer> end = new CompletableFuture<>();
    AtomicBoolean connected = new AtomicBoolean();
    Thread.ofVirtual().start(() -> end.complete(stopHalfWay(connected)));
    // On a busy machine, a call can time out before it has connected.
    while (!connected.get()) {
      assertUnanswered(() -> api.get("/containers/json"));
    }
    assertTrue(end.get() <= 0, "the connection is left open");
  }

  private int stopHalfWay(AtomicBoolean connected) {
    try (SocketChannel connection = engine.accept()) {
      connected.set(true);
      connection.write(
          ByteBuffer.wrap(
              "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n["
                  .getBytes(StandardCharsets.US_ASCII)));
      ByteBuffer request = ByteBuffer.allocate(1 << 16);
      int read;
      do {
        request.clear();
        read = connection.read(request);
      } while (read > 0);
      return read;
    } catch (IOException reset) {
      return -1;
    }
  }

  @Test
  void openStreamMayIdleLongerThanCallTimeout() throws Exception {
    Thread.ofVirtual()
        .start(() -> {
          try (SocketChannel connection = engine.accept()) {
            connection.write(
                ByteBuffer.wrap("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII)));
            // Let one call timeout elapse by making another call that times out.
            assertUnanswered(() -> api.get("/version"));
            connection.write(ByteBuffer.wrap("x".getBytes(StandardCharsets.US_ASCII)));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    try (EngineApi.Followed events = api.follow("/events")) {
      assertEquals('x', events.body().read());
    }
  }
}

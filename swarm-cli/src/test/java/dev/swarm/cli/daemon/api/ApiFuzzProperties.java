package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import dev.swarm.cli.daemon.api.http.HostFacts;
import dev.swarm.host.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterContainer;

/**
 * Fuzzes the Engine API socket with malformed JSON and HTTP. Errors must name a cause, the leader
 * must not throw, no sockets or threads may leak, and the next client must be served.
 */
class ApiFuzzProperties {
  /** How long a client reads an endless response before it disconnects. */
  private static final Duration STREAM_LIMIT = Duration.ofSeconds(20);

  private static final int SETTLING_PINGS_MAX = 5000;

  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Pattern HEAD =
      Pattern.compile("\\AHTTP/1\\.[01] ([0-9]{3})[^\r\n]*\r\n(?:[^\r\n]+\r\n)*\r\n");

  /** Complete and truncated responses that the fake engine sends before it disconnects. */
  private static final List<String> REPLIES =
      List.of(
          "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}",
          "HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\nbytes",
          "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhel",
          "HTTP/1.1 20",
          "");

  private static final FakeNode NODE = new FakeNode();
  private static final Path DIRECTORY;
  private static final InProcessLeader LEADER;
  private static final EngineApiServer SERVER;
  private static final RawHttpClient CLIENT;
  private static final ApiServerFixture FRONT;
  private static final SocketAndThreadCounts BEFORE;

  static {
    try {
      DIRECTORY = Files.createTempDirectory("swarm-fuzz");
      LEADER = new InProcessLeader(DIRECTORY.toString());
      CLIENT = new RawHttpClient(DIRECTORY.resolve("api.sock"));
      SERVER =
          EngineApiServer.start(
              new EngineApiServer.ListenAddresses(List.of(CLIENT.socket()), List.of()),
              new DaemonVersionAndHostInfo(
                  "0.1.0", 24, 47, "amd64", () -> new HostFacts("host", 2, 1 << 30)),
              NODE,
              LEADER::channel,
              () -> "abcdefghijklmnopqrstuvwxy",
              new SystemClock(),
              Optional.empty());
      FRONT = new ApiServerFixture(Files.createDirectory(DIRECTORY.resolve("front")));
      FRONT.engine.honoursConnectionClose = true;
      Thread.ofVirtual().start(ApiFuzzProperties::answerForTheEngine);
      requireServing(CLIENT);
      requireServing(FRONT.client);
      BEFORE = SocketAndThreadCounts.now(DIRECTORY);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void answerForTheEngine() {
    try {
      for (int i = 0; ; i++) {
        try (FakeEngine.Call call = FRONT.engine.next()) {
          call.write(REPLIES.get(i % REPLIES.size()));
        }
      }
    } catch (InterruptedException | IOException e) {
      // The test is over.
    }
  }

  @AfterContainer
  static void nothingIsLeft() throws IOException {
    try (var _ = SERVER;
        var _ = LEADER;
        var _ = FRONT) {
      SocketAndThreadCounts after = SocketAndThreadCounts.now(DIRECTORY);
      for (int i = 0; i < SETTLING_PINGS_MAX && after.exceed(BEFORE); i++) {
        // The server releases a closed connection only when it next has work.
        requireServing();
        requireServing(FRONT.client);
        after = SocketAndThreadCounts.now(DIRECTORY);
      }
      assertFalse(after.exceed(BEFORE), BEFORE + " became " + after);
    } finally {
      SocketAndThreadCounts.deleteThreadDump(DIRECTORY);
      Files.deleteIfExists(DIRECTORY.resolve("front/engine.sock"));
      Files.deleteIfExists(DIRECTORY.resolve("front"));
      Files.deleteIfExists(DIRECTORY);
    }
  }

  private static void requireServing() throws IOException {
    requireServing(CLIENT);
  }

  private static void requireServing(RawHttpClient client) throws IOException {
    assertEquals("OK", client.get("/_ping").text());
  }

  @Property(tries = 400)
  void fuzzedBodyIsAcceptedOrGetsAnExplanatoryError(@ForAll long seed) throws IOException {
    FuzzedBody body = FuzzedBody.draw(new Random(seed));
    RawHttpClient.Reply reply =
        CLIENT.send(
            "POST",
            body.target().replace("NODE", LEADER.nodeId()),
            "Content-Type: application/json\r\n",
            body.bytes());
    if (reply.status() >= 400) {
      requireCause(reply.status(), reply.body().toByteArray());
    } else if (reply.status() == 201 && body.target().startsWith("/services")) {
      String id = reply.json().path("ID").textValue();
      // An accepted service can be inspected and removed.
      assertEquals(200, CLIENT.get("/services/" + id + "?insertDefaults=true").status());
      assertEquals(200, CLIENT.get("/tasks").status());
      assertEquals(200, CLIENT.send("DELETE", "/services/" + id, "", new byte[0]).status());
    }
    requireSound();
  }

  @Property(tries = 400)
  void fuzzedHttpNeverCausesAnInternalError(@ForAll long seed) throws IOException {
    byte[] request = MalformedHttpGenerator.draw(new Random(seed));
    String text = reply(CLIENT, request);
    assertFalse(text.contains("HTTP/1.1 500"), text);
    Matcher head = HEAD.matcher(text);
    // A client that disconnects mid-request gets no response.
    if (head.find()) {
      int status = Integer.parseInt(head.group(1));
      boolean more = text.indexOf("HTTP/1.", head.end()) >= 0;
      if (status >= 400 && !more && head.end() < text.length()) {
        requireCause(status, text.substring(head.end()).getBytes(StandardCharsets.UTF_8));
      }
    } else {
      assertEquals("", text);
    }
    requireSound();
  }

  @Property(tries = 400)
  void fuzzedHttpThroughTheProxyNeverCausesAnInternalError(@ForAll long seed) throws IOException {
    String text = reply(FRONT.client, MalformedHttpGenerator.draw(new Random(seed)));
    assertFalse(text.contains("HTTP/1.1 500"), text);
    requireServing(FRONT.client);
    FRONT.node.requests.clear();
  }

  /**
   * Sends the request, half-closes and returns the whole response. Disconnects after a timeout,
   * because the response may be an endless stream.
   */
  private static String reply(RawHttpClient client, byte[] request) throws IOException {
    try (SocketChannel channel = client.open()) {
      Thread hangUp = Thread.ofVirtual().start(() -> closeLater(channel));
      RawHttpClient.writeAll(channel, request);
      channel.shutdownOutput();
      String text = new String(RawHttpClient.readAll(channel), StandardCharsets.UTF_8);
      hangUp.interrupt();
      return text;
    }
  }

  private static void closeLater(SocketChannel channel) {
    try {
      Thread.sleep(STREAM_LIMIT);
      channel.close();
    } catch (InterruptedException e) {
      // The response ended in time.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void requireSound() throws IOException {
    requireServing();
    assertEquals(List.of(), LEADER.faults);
    NODE.requests.clear();
  }

  private static void requireCause(int status, byte[] body) throws IOException {
    String text = new String(body, StandardCharsets.UTF_8);
    JsonNode json = MAPPER.readTree(body);
    String message = json.path("message").asText("");
    assertEquals(1, json.size(), text);
    assertEquals(1, message.lines().count(), text);
    assertFalse(message.isBlank() || message.contains("Exception"), text);
    // Docker returns 500 for this error, and clients match on its text.
    assertTrue(status != 500 || message.equals("update out of sequence"), text);
  }
}

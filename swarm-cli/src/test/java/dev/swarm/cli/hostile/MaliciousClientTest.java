package dev.swarm.cli.hostile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/**
 * Tests that abusive traffic from an unauthenticated client only ends that client's connection or
 * call. The manager must log only a few lines, stay the leader and accept writes.
 */
@ResourceLock(Resources.SYSTEM_ERR)
class MaliciousClientTest {
  private static final String ROOT = "/docker.swarmkit.v1.CA/GetRootCACertificate";
  private static final String ISSUE = "/docker.swarmkit.v1.NodeCA/IssueNodeCertificate";
  private static final String PUBLISH = "/docker.swarmkit.v1.LogBroker/PublishLogs";
  private static final byte[] CANCEL = ByteBuffer.allocate(4).putInt(8).array();
  private static final int LINES_MAX = 12;

  private int linesMax = LINES_MAX;

  private @TempDir Path directory = Path.of("");
  private LogCapture capturedLog = new LogCapture();
  private SingleManagerFixture fixture;

  MaliciousClientTest() throws IOException {}

  @BeforeEach
  void build() throws IOException {
    fixture = new SingleManagerFixture(directory.resolve("manager"));
  }

  @AfterEach
  void end() {
    try {
      // Read first: the health check makes a change, which is audited.
      List<String> lines = capturedLog.lines();
      fixture.assertHealthy();
      assertTrue(lines.size() <= linesMax, () -> String.join("\n", lines));
      assertTrue(lines.stream().noneMatch(line -> line.stripLeading().startsWith("at ")));
    } finally {
      fixture.close();
      capturedLog.close();
    }
  }

  private void repeatUntilDisconnected(RawHttp2Client peer, int times, Attack attack) {
    try {
      for (int i = 0; i < times; i++) {
        attack.once(2 * i + 1);
      }
    } catch (IOException ended) {
      return; // disconnected while writing
    }
    peer.expectEnd();
  }

  private interface Attack {
    void once(int stream) throws IOException;
  }

  private RawHttp2Client connect() throws IOException {
    return RawHttp2Client.connect(fixture.port());
  }

  @Test
  void rapidResetFloodClosesConnection() throws IOException {
    try (RawHttp2Client peer = connect()) {
      repeatUntilDisconnected(
          peer,
          20_000,
          stream -> {
            peer.call(stream, ROOT);
            peer.frame(RawHttp2Client.RESET, 0, stream, CANCEL);
          });
    }
  }

  @Test
  void floodOfInvalidWindowUpdatesClosesConnection() throws IOException {
    try (RawHttp2Client peer = connect()) {
      repeatUntilDisconnected(
          peer,
          10_000,
          stream -> {
            peer.call(stream, ISSUE);
            peer.frame(RawHttp2Client.WINDOW_UPDATE, 0, stream, new byte[4]);
          });
    }
  }

  @Test
  void settingsFloodClosesConnection() throws IOException {
    try (RawHttp2Client peer = connect()) {
      repeatUntilDisconnected(
          peer, 50_000, stream -> peer.frame(RawHttp2Client.SETTINGS, 0, 0, new byte[0]));
    }
  }

  @Test
  void pingFloodClosesConnection() throws IOException {
    try (RawHttp2Client peer = connect()) {
      repeatUntilDisconnected(
          peer, 50_000, stream -> peer.frame(RawHttp2Client.PING, 0, 0, new byte[8]));
    }
  }

  @Test
  void tooManyOpenStreamsCloseConnection() throws IOException {
    try (RawHttp2Client peer = connect()) {
      repeatUntilDisconnected(peer, 20_000, stream -> peer.call(stream, ISSUE));
    }
  }

  @Test
  void emptyDataFrameFloodClosesConnection() throws IOException {
    try (RawHttp2Client peer = connect()) {
      peer.call(1, ISSUE);
      repeatUntilDisconnected(
          peer, 50_000, stream -> peer.frame(RawHttp2Client.DATA, 0, 1, new byte[0]));
    }
  }

  @Test
  void endlessContinuationFramesCloseConnection() throws IOException {
    try (RawHttp2Client peer = connect()) {
      peer.frame(RawHttp2Client.HEADERS, 0, 1, RawHttp2Client.headers(ROOT));
      ByteArrayOutputStream more = new ByteArrayOutputStream();
      RawHttp2Client.literal(more, "x-long", "x".repeat(8000));
      repeatUntilDisconnected(
          peer, 1000, stream -> peer.frame(RawHttp2Client.CONTINUATION, 0, 1, more.toByteArray()));
    }
  }

  @Test
  void oversizedMessageClosesConnection() throws IOException {
    try (RawHttp2Client peer = connect()) {
      peer.call(1, ISSUE);
      peer.message(1, 1 << 30, new byte[0], false);
      repeatUntilDisconnected(
          peer, 1000, stream -> peer.frame(RawHttp2Client.DATA, 0, 1, new byte[8000]));
    }
  }

  /** Uses one connection per message, which may exceed the per-address connection rate limit. */
  @Test
  void malformedMessageOrLengthEndsCall() throws IOException {
    // Timing decides whether Netty's message has the client's address, and so a second rate limit.
    linesMax = LINES_MAX + 5;
    byte[] noise = {(byte) 0xff, (byte) 0xff, (byte) 0xff, 0x07, 0x12};
    int answered = 0;
    for (int i = 0; i < 100; i++) {
      try (RawHttp2Client peer = connect()) {
        peer.call(1, i % 2 == 0 ? ISSUE : ROOT);
        if (i % 4 < 2) {
          peer.message(1, noise.length, noise, true);
        } else {
          peer.message(1, Integer.MAX_VALUE, noise, true);
        }
        answered += isAnswered(peer, 1) ? 1 : 0;
      } catch (IOException refused) {
        // Rejected by the rate limit.
      }
    }
    assertTrue(answered > 20, "so many were heard: " + answered);
  }

  private static boolean isAnswered(RawHttp2Client peer, int stream) {
    for (var frame = peer.next(); frame.isPresent(); frame = peer.next()) {
      boolean end =
          frame.get().type() == RawHttp2Client.RESET
              || (frame.get().type() == RawHttp2Client.HEADERS
                  && (frame.get().flags() & RawHttp2Client.END_STREAM) != 0);
      if (frame.get().stream() == stream && end) {
        return true;
      }
    }
    return false;
  }

  @Test
  void malformedPublishLogsMessageEndsCall() throws IOException {
    try (RawHttp2Client peer = connect()) {
      peer.call(1, PUBLISH);
      peer.message(1, 5, new byte[] {(byte) 0xff, (byte) 0xff, 1, 2, 3}, true);
      assertTrue(isAnswered(peer, 1));
    }
  }

  /** A flow-control window of zero keeps the server from sending its responses. */
  @Test
  void callsWithZeroFlowControlWindowCloseConnection() throws IOException {
    byte[] noWindow = ByteBuffer.allocate(6).putShort((short) 4).putInt(0).array();
    try (RawHttp2Client peer = RawHttp2Client.connect(fixture.port(), noWindow)) {
      repeatUntilDisconnected(
          peer,
          500,
          stream -> {
            peer.call(stream, ROOT);
            peer.message(stream, 0, new byte[0], true);
          });
    }
  }

  /** Idle connections must not block writes, and other clients are served afterwards. */
  @Test
  void connectionsWithoutTlsHandshakeAreClosed() throws IOException {
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 300; i++) {
        silent.add(RawHttp2Client.connectWithoutTls(fixture.port()));
      }
      fixture.assertHealthy();
      int ended = 0;
      for (Socket socket : silent) {
        ended += isEnded(socket) ? 1 : 0;
      }
      assertEquals(silent.size(), ended, "all are ended in the end");
      try (RawHttp2Client peer = connect()) {
        peer.call(1, ROOT);
        peer.message(1, 0, new byte[0], true);
        assertTrue(isAnswered(peer, 1));
      }
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  private static boolean isEnded(Socket socket) {
    try {
      return socket.getInputStream().read() < 0;
    } catch (java.net.SocketTimeoutException open) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }

  @Test
  void plaintextInsteadOfTlsClosesConnection() throws IOException {
    for (int i = 0; i < 200; i++) {
      try (Socket socket = RawHttp2Client.connectWithoutTls(fixture.port())) {
        socket
            .getOutputStream()
            .write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertTrue(isEnded(socket));
      } catch (IOException reset) {
        // A reset also counts as closed.
      }
    }
  }
}

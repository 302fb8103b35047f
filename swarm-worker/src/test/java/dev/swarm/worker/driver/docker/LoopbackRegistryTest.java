package dev.swarm.worker.driver.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.swarm.core.net.HostPort;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.image.LoopbackHttpServer;
import dev.swarm.v1.BlobChunk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LoopbackRegistryTest {
  private static final String BLOB =
      "/v2/pushed.swarm/web/blobs/sha256:" + "a".repeat(64) + " HTTP/1.1\r\n";

  private final LoopbackRegistry registry =
      new LoopbackRegistry(
          (digest, offset) -> {
            if (!digest.endsWith("a")) {
              throw new IOException("no manager has it");
            }
            return BlobChunk.newBuilder()
                .setSize(4)
                .setData(ByteString.copyFromUtf8("data").substring((int) offset, (int) offset + 1))
                .build();
          },
          "right");

  private String send(String request, String password) throws IOException {
    try (LoopbackHttpServer server = new LoopbackHttpServer();
        Socket socket =
            new Socket(
                InetAddress.ofLiteral("127.0.0.1"), HostPort.exact(server.address()).port())) {
      server.start(registry, NodeThreads::start);
      socket
          .getOutputStream()
          .write(
              (request
                      + "Authorization: Basic "
                      + Base64.getEncoder().encodeToString(("swarm:" + password).getBytes(UTF_8))
                      + "\r\n\r\n")
                  .getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8)
          .replaceFirst("(?s)HTTP/1.1 (\\d+).*\r\n\r\n", "$1 ")
          .strip();
    }
  }

  @Test
  void aBlobIsServedWholeOrFromAnOffset() throws IOException {
    assertEquals("200 data", send("GET " + BLOB, "right"));
    assertEquals("200", send("HEAD " + BLOB, "right"));
    assertEquals("206 ta", send("GET " + BLOB + "Range: bytes=2-\r\n", "right"));
  }

  @Test
  void otherRequestsGetNoData() throws IOException {
    assertEquals("401", send("GET " + BLOB, "wrong"));
    assertEquals("404", send("PUT " + BLOB, "right"));
    assertEquals("400", send("\u0016\u0003", "right"));
    assertEquals("404", send("GET " + BLOB.replace("aa", "bb"), "right"));
    assertEquals(Optional.of("no manager has it"), registry.failure());
  }
}

package dev.swarm.host.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.PushedImage;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Exports from an engine that pushes as the containerd store does. */
class SelectiveExportTest implements SelectiveExport.Pusher {
  private static final String MANIFEST =
      "{config: {digest: '%s'}, layers: [{digest: '%s'}]}"
          .formatted(digest("config"), digest("layer"));
  private final List<String> events = new CopyOnWriteArrayList<>();
  private volatile int lostBytes;
  private volatile boolean unreachable;

  private static String digest(String content) {
    return PushedImage.digestOf(ByteString.copyFromUtf8(content));
  }

  @Override
  public void push(String name) throws IOException {
    if (unreachable) {
      throw new IOException("connection refused");
    }
    int port = URI.create("http://" + name).getPort();
    for (String blob : List.of("config", "layer")) {
      if (call(port, "HEAD", "blobs/" + digest(blob), "").startsWith("404")) {
        String upload =
            call(port, "POST", "blobs/uploads/", "").replaceAll("(?s).*(blobs/\\S+).*", "$1");
        events.add(
            blob
                + " "
                + call(port, "PUT", upload + "?digest=" + digest(blob).replace(":", "%3A"), blob)
                    .substring(0, 3));
      }
    }
    var _ = call(port, "PUT", "manifests/latest", MANIFEST);
  }

  private String call(int port, String method, String path, String body) throws IOException {
    try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port)) {
      int length = body.length() + (body.equals("layer") ? lostBytes : 0);
      ByteString.copyFromUtf8(
              "%s /v2/swarm-push/%s HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s"
                  .formatted(method, path, length, body))
          .writeTo(socket.getOutputStream());
      socket.shutdownOutput();
      return ByteString.readFrom(socket.getInputStream()).toStringUtf8().replace("HTTP/1.1 ", "");
    }
  }

  @Override
  public void untag() {
    events.add("untagged");
  }

  private void export(Runnable beforeLayer) throws IOException {
    try (var image =
        new SelectiveExport(
            Map.of("Id", digest(MANIFEST)),
            InspectedImageTest::parse,
            this,
            () -> {
              throw new IOException("docker save");
            })) {
      assertEquals("config", image.config().toStringUtf8());
      beforeLayer.run();
      image.send(
          0,
          (content, size) ->
              events.add(
                  "read "
                      + ByteString.readFrom(new SizedStream(content, size, _ -> {}))
                          .toStringUtf8()));
    }
  }

  @Test
  void layerIsReadWhileTheEngineSendsIt() throws IOException {
    export(() -> {});
    assertEquals(List.of("config 201", "untagged", "read layer", "layer 201", "untagged"), events);
  }

  @Test
  void truncatedLayerFailsAndReleasesTheEngine() {
    assertThrows(EOFException.class, () -> export(() -> lostBytes = 1));
    assertEquals(List.of("config 201", "untagged", "layer 400", "untagged"), events);
  }

  @Test
  void layerThatDoesNotArriveIsSaved() {
    assertEquals(
        "docker save",
        assertThrows(IOException.class, () -> export(() -> unreachable = true)).getMessage());
  }
}

package dev.swarm.cli.e2e.stories;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.GZIPOutputStream;

/**
 * A read-only registry on 127.0.0.1:5000. Each tag is a different image without files. The variable
 * DELAY_MILLIS delays each response.
 */
public final class RegistryProgram {
  private static final String V2 = "application/vnd.docker.distribution.manifest.v2+json";
  private static final int TLS_HANDSHAKE = 22;
  private static final Map<String, byte[]> BY_DIGEST = new ConcurrentHashMap<>();
  private static final int DELAY_MILLIS =
      Integer.parseInt(System.getenv().getOrDefault("DELAY_MILLIS", "0"));

  private RegistryProgram() {}

  public static void main(String[] arguments) throws IOException {
    try (ServerSocket server = new ServerSocket(5000, 50, InetAddress.getLoopbackAddress())) {
      System.out.println("listening");
      while (true) {
        Socket client = server.accept();
        Thread.ofPlatform().start(() -> serve(client));
      }
    }
  }

  private static void serve(Socket client) {
    try (client) {
      client.setSoTimeout(5000);
      Thread.sleep(DELAY_MILLIS);
      answer(client);
    } catch (IOException | NoSuchAlgorithmException | InterruptedException e) {
      System.out.println(e.getMessage());
    }
  }

  private static void answer(Socket client) throws IOException, NoSuchAlgorithmException {
    BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
    OutputStream out = client.getOutputStream();
    int first = in.read();
    if (first < 0 || first == TLS_HANDSHAKE) {
      out.write("HTTP/1.1 400 No TLS\r\n\r\n".getBytes(UTF_8));
      return;
    }
    String path =
        in.lines().takeWhile(line -> !line.isEmpty()).toList().getFirst().split(" ", 3)[1];
    String name = path.substring(path.lastIndexOf('/') + 1);
    boolean tag = path.contains("/manifests/") && !name.contains(":");
    byte[] body = tag ? manifest(name) : BY_DIGEST.get(name);
    int status = body != null || name.isEmpty() ? 200 : 404;
    body = body == null ? new byte[0] : body;
    out.write(
        "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Type: %s\r\nContent-Length: %d\r\nDocker-Content-Digest: %s\r\n\r\n"
            .formatted(status, V2, body.length, store(body))
            .getBytes(UTF_8));
    if (first == 'G') {
      out.write(body);
    }
  }

  private static byte[] manifest(String tag) throws IOException, NoSuchAlgorithmException {
    byte[] emptyTar = new byte[1024];
    ByteArrayOutputStream layer = new ByteArrayOutputStream();
    try (OutputStream zip = new GZIPOutputStream(layer)) {
      zip.write(emptyTar);
    }
    byte[] config =
        """
        {"os": "linux", "architecture": "%s", "config": {"Labels": {"tag": "%s"}},
         "rootfs": {"type": "layers", "diff_ids": ["%s"]}}
        """
            .formatted(
                System.getProperty("os.arch").replace("aarch64", "arm64"), tag, store(emptyTar))
            .getBytes(UTF_8);
    return """
    {"schemaVersion": 2, "mediaType": "%s",
     "config": {"mediaType": "application/vnd.docker.container.image.v1+json", "size": %d, "digest": "%s"},
     "layers": [{"mediaType": "application/vnd.docker.image.rootfs.diff.tar.gzip", "size": %d, "digest": "%s"}]}
    """
        .formatted(V2, config.length, store(config), layer.size(), store(layer.toByteArray()))
        .getBytes(UTF_8);
  }

  private static String store(byte[] content) throws NoSuchAlgorithmException {
    String digest =
        "sha256:" + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    BY_DIGEST.put(digest, content);
    return digest;
  }
}

package dev.swarm.worker.engine.docker;

import dev.swarm.core.port.Reason;
import dev.swarm.core.wire.PushProtocol;
import dev.swarm.host.registry.Credentials;
import dev.swarm.v1.BlobChunk;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A read-only registry for one pull of one image. An engine pulls from a loopback address without
 * TLS or configuration. Any local process can connect too, so requests need a random password.
 */
final class LoopbackRegistry implements Closeable {
  private static final String HOST = "127.0.0.1";
  private static final String USER = "swarm";
  private static final int CONNECTIONS_MAX = 256;
  private static final int HEAD_BYTES_MAX = 16 << 10;
  private static final int READ_TIMEOUT_MILLIS = 10_000;
  private static final Pattern REQUEST =
      Pattern.compile(
          "(GET|HEAD) /v2/(?:\\S+/(manifests|blobs)/(sha256:[0-9a-f]{64}))?(?:\\?\\S*)? HTTP/1");
  private static final Pattern AUTHORIZATION =
      Pattern.compile("(?i)\r\nAuthorization: Basic (\\S+)");
  private static final Pattern RANGE = Pattern.compile("(?i)\r\nRange: bytes=(\\d{1,18})-\r");

  /** Supplies the image's blobs. */
  interface Source {
    BlobChunk read(String digest, long offset) throws IOException;
  }

  private final Source blobs;
  private final String password;
  private final Executor executor;
  private final ServerSocket listener =
      new ServerSocket(0, CONNECTIONS_MAX, InetAddress.ofLiteral(HOST));
  private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
  private volatile Optional<String> failure = Optional.empty();

  LoopbackRegistry(Source blobs, String password, Executor executor) throws IOException {
    this.blobs = blobs;
    this.password = password;
    this.executor = executor;
  }

  void start() {
    executor.execute(this::accept);
  }

  String address() {
    return HOST + ":" + listener.getLocalPort();
  }

  Credentials credentials() {
    return new Credentials(address(), USER, password, "", "");
  }

  /** Returns why a blob could not be read, which the engine's own error would not tell. */
  Optional<String> failure() {
    return failure;
  }

  private void accept() {
    try (listener) {
      while (true) {
        Socket socket = listener.accept();
        if (connections.size() < CONNECTIONS_MAX) {
          connections.add(socket);
          executor.execute(() -> serve(socket));
        } else {
          socket.close();
        }
      }
    } catch (IOException | RejectedExecutionException e) {
      // The pull has ended, or fails because the port is closed.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      socket.setSoTimeout(READ_TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      respond(readHead(new BufferedInputStream(socket.getInputStream())), socket.getOutputStream());
    } catch (IOException e) {
      // The engine retries the request or fails the pull.
    } finally {
      connections.remove(socket);
    }
  }

  /**
   * Returns empty text for anything but HTTP, such as the TLS handshake that an engine tries first.
   */
  private static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < (head.isEmpty() ? 'A' : 0) || head.length() == HEAD_BYTES_MAX) {
        return "";
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private void respond(String head, OutputStream out) throws IOException {
    Matcher request = REQUEST.matcher(head);
    if (head.isEmpty()) {
      writeHead(out, "400 Bad Request", 0);
    } else if (!isAuthorized(head)) {
      writeHead(out, "401 Unauthorized", 0, "WWW-Authenticate: Basic realm=\"swarm\"");
    } else if (!request.lookingAt()) {
      writeHead(out, "404 Not Found", 0);
    } else if (request.group(3) == null) {
      writeHead(out, "200 OK", 0);
    } else {
      Matcher range = RANGE.matcher(head);
      sendBlob(request, range.find() ? Long.parseLong(range.group(1)) : 0, out);
    }
  }

  private boolean isAuthorized(String head) {
    Matcher given = AUTHORIZATION.matcher(head);
    return given.find()
        && MessageDigest.isEqual(
            given.group(1).getBytes(StandardCharsets.UTF_8),
            Base64.getEncoder().encode((USER + ":" + password).getBytes(StandardCharsets.UTF_8)));
  }

  private void sendBlob(Matcher request, long start, OutputStream out) throws IOException {
    String digest = request.group(3);
    Optional<BlobChunk> chunk = read(digest, start);
    if (chunk.isEmpty() || start > chunk.get().getSize()) {
      writeHead(out, "404 Not Found", 0);
      return;
    }
    long size = chunk.get().getSize();
    String type =
        "Content-Type: "
            + (request.group(2).equals("blobs")
                ? "application/octet-stream"
                : PushProtocol.MANIFEST_TYPE);
    if (start == 0) {
      writeHead(out, "200 OK", size, type, "Docker-Content-Digest: " + digest);
    } else {
      writeHead(
          out,
          "206 Partial Content",
          size - start,
          type,
          "Content-Range: bytes " + start + "-" + (size - 1) + "/" + size);
    }
    long offset = start;
    while (request.group(1).equals("GET")
        && chunk.isPresent()
        && !chunk.get().getData().isEmpty()) {
      chunk.get().getData().writeTo(out);
      offset += chunk.get().getData().size();
      chunk = offset < size ? read(digest, offset) : Optional.empty();
    }
  }

  private Optional<BlobChunk> read(String digest, long offset) {
    try {
      return Optional.of(blobs.read(digest, offset));
    } catch (IOException e) {
      failure = Optional.of(Reason.of(e));
      return Optional.empty();
    }
  }

  private static void writeHead(OutputStream out, String status, long length, String... headers)
      throws IOException {
    StringJoiner head =
        new StringJoiner("\r\n", "HTTP/1.1 ", "\r\n\r\n")
            .add(status)
            .add("Connection: close")
            .add("Docker-Distribution-API-Version: registry/2.0")
            .add("Content-Length: " + length);
    List.of(headers).forEach(head::add);
    out.write(head.toString().getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : connections) {
      socket.close();
    }
  }
}

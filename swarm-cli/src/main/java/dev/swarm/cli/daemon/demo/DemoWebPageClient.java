package dev.swarm.cli.daemon.demo;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** An HTTP client that fetches the page of the web service that {@code swarm demo} deploys. */
record DemoWebPageClient(int port) {
  private static final int DEFAULT_PORT = 8080;
  private static final int TIMEOUT_MILLIS = 1_000;
  private static final int LENGTH_MAX = 4_096;

  /**
   * Returns a client for the demo's web port: {@code wanted}, which must be free, or else any free
   * port.
   */
  static DemoWebPageClient at(Optional<Integer> wanted) throws DemoFailedException {
    if (wanted.isPresent()) {
      if (!isFree(wanted.get())) {
        throw new DemoFailedException(
            "port " + wanted.get() + " on 127.0.0.1 is in use: choose another with --port");
      }
      return new DemoWebPageClient(wanted.get());
    }
    return new DemoWebPageClient(isFree(DEFAULT_PORT) ? DEFAULT_PORT : freePort());
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  static int freePort() throws DemoFailedException {
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return probe.getLocalPort();
    } catch (IOException e) {
      throw new DemoFailedException("there is no free port on 127.0.0.1: " + e.getMessage(), e);
    }
  }

  String url() {
    return "http://127.0.0.1:" + port + "/";
  }

  String fetch() throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create(url()).toURL().openConnection(java.net.Proxy.NO_PROXY);
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setRequestProperty("Accept", "text/plain");
    try (InputStream body = connection.getInputStream()) {
      return new String(body.readNBytes(LENGTH_MAX), StandardCharsets.UTF_8).strip();
    }
  }

  boolean answers() {
    try {
      return !fetch().isEmpty();
    } catch (IOException unreachable) {
      return false;
    }
  }
}

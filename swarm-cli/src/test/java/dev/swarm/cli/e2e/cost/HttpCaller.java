package dev.swarm.cli.e2e.cost;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Sends requests of the form {@code METHOD TARGET [JSON]} to a daemon or to a dashboard. */
final class HttpCaller implements Closeable {
  private final DockerHttpClient http;
  private final String prefix;
  private final Map<String, String> headers = new HashMap<>();

  HttpCaller(String url) {
    this(URI.create(url), "");
  }

  private HttpCaller(URI address, String prefix) {
    this.http = new ZerodepDockerHttpClient.Builder().dockerHost(address).build();
    this.prefix = prefix;
    headers.put("Content-Type", "application/json");
  }

  /** Signs in with the link that {@code swarm dashboard} prints. */
  static HttpCaller ofDashboard(URI link) {
    HttpCaller caller = new HttpCaller(URI.create("tcp://" + link.getAuthority()), "/api");
    try (DockerHttpClient.Response response =
        caller.http.execute(
            caller.request("GET", link.getPath() + "?" + link.getQuery()).build())) {
      String cookie = Objects.requireNonNull(response.getHeader("set-cookie"));
      caller.headers.put("Cookie", cookie.split(";", 2)[0]);
    }
    caller.headers.put("X-Swarm-Dashboard", "1");
    return caller;
  }

  /** Reads the whole response, which must be a success. */
  void send(String line) {
    String[] parts = line.split(" ", 3);
    DockerHttpClient.Request.Builder request = request(parts[0], prefix + parts[1]);
    if (parts.length == 3) {
      request.bodyBytes(parts[2].getBytes(StandardCharsets.UTF_8));
    }
    try (DockerHttpClient.Response response = http.execute(request.build())) {
      byte[] body = response.getBody().readAllBytes();
      assertTrue(
          response.getStatusCode() < 300,
          () -> line + ": " + new String(body, StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private DockerHttpClient.Request.Builder request(String method, String target) {
    return DockerHttpClient.Request.builder()
        .method(DockerHttpClient.Request.Method.valueOf(method))
        .path(target)
        .headers(headers);
  }

  @Override
  public void close() throws IOException {
    http.close();
  }
}

package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** An Engine API client that returns raw JSON, for fields that docker-java's model lacks. */
public final class DockerApi implements AutoCloseable {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private final DockerHttpClient http;

  public DockerApi(String url) {
    http = new ZerodepDockerHttpClient.Builder().dockerHost(URI.create(url)).build();
  }

  public JsonNode get(String path) throws IOException {
    try (DockerHttpClient.Response reply = open(path)) {
      return json(reply);
    }
  }

  /** Like {@link #get}, but returns empty if the object does not exist. */
  public Optional<JsonNode> find(String path) throws IOException {
    try (DockerHttpClient.Response reply = open(path)) {
      return reply.getStatusCode() == 404 ? Optional.empty() : Optional.of(json(reply));
    }
  }

  private static JsonNode json(DockerHttpClient.Response reply) throws IOException {
    byte[] body = reply.getBody().readAllBytes();
    assertEquals(200, reply.getStatusCode(), () -> new String(body, StandardCharsets.UTF_8));
    return MAPPER.readTree(body);
  }

  /** Sends a GET request and returns the streaming response, which the caller must close. */
  DockerHttpClient.Response open(String path) {
    return http.execute(
        DockerHttpClient.Request.builder()
            .method(DockerHttpClient.Request.Method.GET)
            .path(path)
            .build());
  }

  static String filters(String json) {
    return "filters=" + URLEncoder.encode(json, StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws IOException {
    http.close();
  }
}

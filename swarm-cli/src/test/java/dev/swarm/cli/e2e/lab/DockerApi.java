package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;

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

  /** Sends a request, and returns its status code. */
  public int send(Method method, String path, JsonNode body) throws IOException {
    DockerHttpClient.Request.Builder request =
        DockerHttpClient.Request.builder().method(method).path(path);
    if (!body.isMissingNode()) {
      request.putHeader("Content-Type", "application/json");
      request.bodyBytes(MAPPER.writeValueAsBytes(body));
    }
    try (DockerHttpClient.Response reply = http.execute(request.build())) {
      return reply.getStatusCode();
    }
  }

  /** Passes each object of a streaming response to {@code reader}, until the stream is closed. */
  public Closeable follow(String path, Consumer<JsonNode> reader) {
    DockerHttpClient.Response reply = open(path);
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try (MappingIterator<JsonNode> objects =
              MAPPER.readerFor(JsonNode.class).readValues(reply.getBody())) {
            while (objects.hasNextValue()) {
              reader.accept(objects.nextValue());
            }
          } catch (IOException closed) {
            // The stream ends with the test.
          }
        });
    return reply;
  }

  private static JsonNode json(DockerHttpClient.Response reply) throws IOException {
    byte[] body = reply.getBody().readAllBytes();
    assertEquals(200, reply.getStatusCode(), () -> new String(body, StandardCharsets.UTF_8));
    return MAPPER.readTree(body);
  }

  /** Sends a GET request and returns the streaming response, which the caller must close. */
  DockerHttpClient.Response open(String path) {
    return http.execute(DockerHttpClient.Request.builder().method(Method.GET).path(path).build());
  }

  public static String filters(String json) {
    return "filters=" + URLEncoder.encode(json, StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws IOException {
    http.close();
  }
}

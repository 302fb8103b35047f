package dev.swarm.manager.dispatcher.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import dev.swarm.core.model.Secret;
import dev.swarm.host.ManagedPlugin;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PluginSecretProviderTest {
  private static final Duration PATIENT = Duration.ofMinutes(1);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
  private final List<ManagedPlugin> plugins;

  PluginSecretProviderTest(@TempDir Path directory) throws IOException {
    Path socket = directory.resolve("p.sock");
    server.bind(UnixDomainSocketAddress.of(socket));
    List<String> types = List.of(ManagedPlugin.SECRET_PROVIDER);
    plugins =
        List.of(
            new ManagedPlugin("vault:latest", true, types, socket, Optional.empty()),
            new ManagedPlugin("host:5000/off:1", false, types, socket, Optional.empty()),
            new ManagedPlugin(
                "disks:latest", true, List.of(ManagedPlugin.CSI_NODE), socket, Optional.empty()));
  }

  @AfterEach
  void close() throws IOException {
    server.close();
    threads.shutdownNow();
  }

  private CompletableFuture<ByteString> fetch(String driver, Duration timeout) {
    SecretSpec.Builder spec = SecretSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("db@2").putLabels("path", "prod");
    spec.getDriverBuilder().setName(driver);
    Task.Builder task = Task.newBuilder().setId("t1").setServiceId("s1").setNodeId("n1").setSlot(3);
    task.getServiceAnnotationsBuilder().setName("web");
    return new PluginSecretProvider(() -> plugins, threads, timeout)
        .fetch(Secret.of(spec.build()), task.build())
        .toCompletableFuture();
  }

  /** Answers one call, and returns the request. */
  private String answer(int status, String body) throws IOException {
    try (SocketChannel call = server.accept()) {
      String reply =
          "HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s".formatted(status, body.length(), body);
      Channels.newOutputStream(call).write(reply.getBytes(StandardCharsets.UTF_8));
      return new String(Channels.newInputStream(call).readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static Throwable failure(CompletableFuture<ByteString> value) {
    return Objects.requireNonNull(assertThrows(CompletionException.class, value::join).getCause());
  }

  @ParameterizedTest
  @CsvSource({"vault", "vault:latest", "docker.io/library/vault"})
  void requestNamesTheSecretWithoutItsVersion(String driver) throws IOException {
    CompletableFuture<ByteString> value = fetch(driver, PATIENT);
    String request = answer(200, "{\"value\":\"aHVzaA==\",\"Err\":null}");

    assertEquals("hush", value.join().toStringUtf8());
    assertTrue(request.startsWith("POST /SecretProvider.GetSecret "), request);
    assertEquals(
        "{'SecretName':'db','SecretLabels':{'path':'prod'},'ServiceID':'s1','ServiceName':'web','TaskID':'t1','TaskName':'web.3.t1','NodeID':'n1'}",
        request.lines().toList().getLast().replace('"', '\''));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          200 | {"Err":"sealed","Value":"hush"} | sealed
          500 | {"Err":"sealed"} | sealed
          500 | hush | the plugin answered with HTTP status 500
          200 | hush | the plugin's answer is malformed
          200 | {"Value":"hush!"} | the plugin's answer is malformed
          200 | {} | secret data must be larger than 0 and less than 512000 bytes: got 0
          """)
  void badAnswerFailsWithoutQuotingTheValue(int status, String body, String message)
      throws IOException {
    CompletableFuture<ByteString> value = fetch("vault", PATIENT);
    var _ = answer(status, body);

    assertEquals(message, failure(value).getMessage());
    assertFalse(Throwables.getStackTraceAsString(failure(value)).contains("hush"));
  }

  @ParameterizedTest
  @CsvSource({"host:5000/off:1, is disabled", "host:5000/off, not found", "disks, not found"})
  void unusablePluginIsNamed(String driver, String problem) {
    String message = String.valueOf(failure(fetch(driver, PATIENT)).getMessage());
    assertTrue(message.contains(driver) && message.endsWith(problem), message);
  }

  @Test
  void pluginThatDoesNotAnswerTimesOut() {
    assertEquals(
        "the plugin did not answer within 1 s",
        failure(fetch("vault", Duration.ofSeconds(1))).getMessage());
  }
}

package dev.swarm.manager.dispatcher.secret;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.model.Secret;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.host.ManagedPlugin;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.host.Timeouts;
import dev.swarm.host.http.HttpReply;
import docker.swarmkit.v1.Task;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Calls the secret provider plugins of this manager's Docker Engine. */
public final class PluginSecretProvider implements SecretProvider {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int REPLY_BYTES_MAX = 1 << 20;

  /** Loaded at the first call, because most managers never make one. */
  private static final class Json {
    static final ObjectMapper MAPPER = new ObjectMapper();
  }

  private final ManagedPlugins plugins;
  private final ExecutorService blocking;
  private final Duration timeout;

  public PluginSecretProvider(ManagedPlugins plugins, ExecutorService blocking) {
    this(plugins, blocking, TIMEOUT);
  }

  PluginSecretProvider(ManagedPlugins plugins, ExecutorService blocking, Duration timeout) {
    this.plugins = plugins;
    this.blocking = blocking;
    this.timeout = timeout;
  }

  @Override
  public CompletionStage<ByteString> fetch(Secret secret, Task task) {
    CompletableFuture<ByteString> value = new CompletableFuture<>();
    try {
      Future<?> call = blocking.submit(() -> fetch(secret, task, value));
      Runnable giveUp =
          () -> {
            value.completeExceptionally(
                new IOException("the plugin did not answer within " + timeout.toSeconds() + " s"));
            call.cancel(true); // the interrupt closes the socket
          };
      Future<?> timer =
          Timeouts.schedule(Runnable::run, giveUp, timeout.toMillis(), TimeUnit.MILLISECONDS);
      var _ = value.whenComplete((done, failure) -> timer.cancel(false));
    } catch (RejectedExecutionException e) {
      value.completeExceptionally(new IOException("the manager is stopping", e));
    }
    return value;
  }

  private void fetch(Secret secret, Task task, CompletableFuture<ByteString> value) {
    try {
      String driver = secret.driver().getName();
      Path socket = plugins.require(ManagedPlugin.SECRET_PROVIDER, driver).socket();
      value.complete(call(socket, Json.MAPPER.writeValueAsBytes(SecretRequest.of(secret, task))));
    } catch (IOException | RuntimeException e) {
      value.completeExceptionally(e);
    }
  }

  private static ByteString call(Path socket, byte[] request) throws IOException {
    int status;
    byte[] body;
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      OutputStream out = Channels.newOutputStream(channel);
      out.write(head(request.length).getBytes(StandardCharsets.US_ASCII));
      out.write(request);
      HttpReply reply = HttpReply.read(new BufferedInputStream(Channels.newInputStream(channel)));
      status = reply.status();
      body = reply.body().readNBytes(REPLY_BYTES_MAX + 1);
    } catch (IOException e) {
      throw new IOException("cannot call the plugin: " + Reason.of(e), e);
    }
    if (body.length > REPLY_BYTES_MAX) {
      throw new IOException("the plugin's answer exceeds " + REPLY_BYTES_MAX + " bytes");
    }
    return value(status, body);
  }

  private static String head(int bodyBytes) {
    return """
    POST /SecretProvider.GetSecret HTTP/1.1\r
    Host: plugin\r
    Accept: application/vnd.docker.plugins.v1.2+json\r
    Content-Type: application/json\r
    Content-Length: %d\r
    Connection: close\r
    \r
    """
        .formatted(bodyBytes);
  }

  private static ByteString value(int status, byte[] body) throws IOException {
    Optional<JsonNode> answer = parse(body);
    String error = answer.map(json -> field(json, "Err")).orElse("");
    if (!error.isEmpty()) {
      throw new IOException(error);
    }
    if (status != 200) {
      throw new IOException("the plugin answered with HTTP status " + status);
    }
    ByteString value =
        answer
            .flatMap(json -> decode(field(json, "Value")))
            .orElseThrow(() -> new IOException("the plugin's answer is malformed"));
    Optional<Rejection> refusal = SecretControl.refusalOfSize(value.size());
    if (refusal.isPresent()) {
      throw new IOException(refusal.get().message());
    }
    return value;
  }

  /** Drops the parser's exception, which quotes the answer. */
  private static Optional<JsonNode> parse(byte[] body) throws IOException {
    try {
      return Optional.of(Json.MAPPER.readTree(body));
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
  }

  private static Optional<ByteString> decode(String base64) {
    try {
      return Optional.of(ByteString.copyFrom(Base64.getDecoder().decode(base64.replace("\n", ""))));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Ignores the name's case, as Docker does. */
  private static String field(JsonNode object, String name) {
    return object
        .propertyStream()
        .filter(field -> field.getKey().equalsIgnoreCase(name) && field.getValue().isTextual())
        .map(field -> field.getValue().asText())
        .findFirst()
        .orElse("");
  }
}

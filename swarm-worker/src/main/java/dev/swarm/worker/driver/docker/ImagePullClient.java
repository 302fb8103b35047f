package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.host.registry.Credentials;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Pulls images through the Engine API, and aborts a pull that stalls. Thread-safe. */
final class ImagePullClient {
  private static final long STALL_CHECK_MILLIS = 250;

  private final EngineApi api;
  private final Executor executor;
  private final Clock clock;
  private volatile long anyAdvancedNanos;

  ImagePullClient(EngineApi api, Executor executor, Clock clock) {
    this.api = api;
    this.executor = executor;
    this.clock = clock;
    this.anyAdvancedNanos = clock.nanoTime();
  }

  /**
   * Pulls an image once and blocks until the pull ends or stalls.
   *
   * @param registryAuth encoded credentials; empty for an anonymous pull
   * @return the failure, or empty on success
   * @throws ApiException if the engine is unavailable
   */
  Optional<PullFailure> pull(String image, String registryAuth) {
    PullStallDetector progress = new PullStallDetector(clock.nanoTime());
    FutureTask<Optional<PullFailure>> request =
        new FutureTask<>(() -> request(image, registryAuth, progress));
    executor.execute(request);
    try {
      return await(request, progress);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiException.unanswered(
          "the image pull was interrupted", "the swarm daemon is stopping");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ApiException away ? away : new IllegalStateException(e);
    } finally {
      // The interrupt closes the connection, which makes the engine cancel the pull.
      request.cancel(true);
    }
  }

  private Optional<PullFailure> await(
      FutureTask<Optional<PullFailure>> request, PullStallDetector progress)
      throws InterruptedException, ExecutionException {
    while (true) {
      try {
        return request.get(STALL_CHECK_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        Optional<String> stall = progress.stall(clock.nanoTime(), anyAdvancedNanos);
        if (stall.isPresent()) {
          return Optional.of(new PullFailure(stall.get(), true));
        }
      }
    }
  }

  private Optional<PullFailure> request(
      String image, String registryAuth, PullStallDetector progress) {
    Map<String, String> headers =
        registryAuth.isEmpty() ? Map.of() : Map.of(Credentials.HEADER, registryAuth);
    try (EngineConnection response = api.stream("POST", path(image), headers);
        MappingIterator<JsonNode> messages =
            EngineApi.JSON.readerFor(JsonNode.class).readValues(response.reply().body())) {
      while (messages.hasNextValue()) {
        JsonNode message = messages.nextValue();
        String error = error(message);
        if (!error.isEmpty()) {
          return Optional.of(PullFailure.of(error));
        }
        long now = clock.nanoTime();
        if (progress.record(message, now)) {
          anyAdvancedNanos = now;
        }
      }
      return Optional.empty();
    } catch (ApiException e) {
      if (e.isUnanswered()) {
        throw e;
      }
      return Optional.of(PullFailure.of(e.text()));
    } catch (IOException e) {
      throw new ApiException(
          ApiException.UNANSWERED,
          "Docker Engine closed the connection during an image pull: " + e.getMessage());
    }
  }

  private static String error(JsonNode message) {
    String detail = message.path("errorDetail").path("message").asText("");
    return detail.isEmpty() ? message.path("error").asText("") : detail;
  }

  /**
   * Returns the Engine API path that pulls {@code image}. It always includes a tag or digest;
   * otherwise Docker would pull all tags.
   */
  static String path(String image) {
    ImageReference name = ImageReference.parse(image);
    return "/images/create?fromImage="
        + EngineApi.escape(name.name())
        + "&tag="
        + EngineApi.escape(name.version());
  }
}

package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.wire.ExecPull;
import dev.swarm.v1.ExecStart;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.TaskCommand;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the temporary containers of {@code swarm exec --image}. The engine removes such a container
 * when it exits, and the kernel kills it with the task, whose PID namespace it shares. This class
 * removes it when its session ends, or after a crash of the daemon. Blocks. Thread-safe.
 */
final class DebugContainers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DebugContainers.class);

  /** Each lasts 4 s. Together they are shorter than the time that a session has to start. */
  private static final int PULL_WAITS = 4;

  private final EngineApi api;
  private final Executor threads;
  private final ImagePuller puller;
  private final ImageInventory inventory;
  private final Supplier<String> nodeId;

  /** The IDs of the containers that have a session. */
  private final Set<String> inUse = ConcurrentHashMap.newKeySet();

  /** Keeps the search for leftovers from finding a container that is not yet in {@link #inUse}. */
  private final ReadWriteLock creations = new ReentrantReadWriteLock();

  DebugContainers(
      EngineApi api,
      Executor threads,
      ImagePuller puller,
      ImageInventory inventory,
      Supplier<String> nodeId) {
    this.api = api;
    this.threads = threads;
    this.puller = puller;
    this.inventory = inventory;
    this.nodeId = nodeId;
  }

  /** Starts a container beside the task's, and connects to its main process. */
  TaskCommand start(InspectedContainer task, ExecStart start) {
    String reference = provide(start.getDebug().getImage());
    JsonNode image = api.get("/images/" + DockerImageStore.inPath(reference) + "/json");
    String id = create(DebugCreateRequest.of(task, image, start, nodeId.get()));
    try {
      CompletableFuture<JsonNode> removed = watchRemoval(id);
      return ContainerCommand.attach(
          api,
          threads,
          id,
          start,
          () -> api.post("/containers/" + id + "/start"),
          () -> remove(id),
          () -> state(id, removed));
    } catch (RuntimeException e) {
      remove(id);
      throw e;
    }
  }

  /**
   * Pulls the image unless the node has it. The service's registry credentials are not used,
   * because they were given for the service's own image.
   */
  private String provide(String image) {
    if (!puller.hides(image) && inventory.use(image)) {
      return image;
    }
    for (int i = 0; i < PULL_WAITS; i++) {
      Optional<String> pulled = puller.pullBriefly(image, "");
      if (pulled.isPresent()) {
        return pulled.get();
      }
    }
    throw new EngineException(ExecPull.UNFINISHED);
  }

  private String create(JsonNode request) {
    creations.readLock().lock();
    try {
      String id = api.post("/containers/create", request).path("Id").asText();
      inUse.add(id);
      return id;
    } finally {
      creations.readLock().unlock();
    }
  }

  /** Returns the container's last state. Only a wait that began earlier learns the exit code. */
  private CompletableFuture<JsonNode> watchRemoval(String id) {
    EngineConnection wait =
        api.stream("POST", "/containers/" + id + "/wait?condition=removed", Map.of());
    return CompletableFuture.supplyAsync(
        () -> {
          try (wait) {
            JsonNode code = EngineApi.JSON.readTree(wait.reply().body()).path("StatusCode");
            if (!code.isNumber()) {
              throw new IOException("the engine sent none");
            }
            inUse.remove(id);
            return EngineApi.JSON.createObjectNode().put("ExitCode", code.asInt());
          } catch (IOException e) {
            throw new EngineException(
                "cannot read the debug container's exit code: " + Reason.of(e), e);
          }
        },
        threads);
  }

  private JsonNode state(String id, CompletableFuture<JsonNode> removed) {
    try {
      return api.get("/containers/" + id + "/json").path("State");
    } catch (ApiException e) {
      if (e.status() != 404) {
        throw e;
      }
      return removed.join();
    }
  }

  private void remove(String id) {
    try {
      api.delete("/containers/" + id + "?force=1&v=1");
    } catch (ApiException e) {
      // The container is already removed, or its removal is in progress.
      if (e.status() != 404 && e.status() != 409) {
        LOG.warn("cannot remove the debug container {}: {}", id, e.text());
      }
    } finally {
      inUse.remove(id);
    }
  }

  /** Removes this node's debug containers that have no session, as after a crash. */
  void removeLeftovers() {
    String filter =
        EngineNetworkManager.filter("label", DebugCreateRequest.LABEL + "=" + nodeId.get());
    JsonNode listed;
    creations.writeLock().lock();
    try {
      listed = api.get("/containers/json?all=1&filters=" + filter);
    } finally {
      creations.writeLock().unlock();
    }
    for (JsonNode container : listed) {
      String id = container.path("Id").asText();
      if (container.path("Labels").has(DebugCreateRequest.LABEL) && !inUse.contains(id)) {
        LOG.info("removing the debug container {}, which has no session", id);
        remove(id);
      }
    }
  }

  /** Removes the containers of the open sessions, which end with the daemon. */
  @Override
  public void close() {
    inUse.forEach(this::remove);
  }
}

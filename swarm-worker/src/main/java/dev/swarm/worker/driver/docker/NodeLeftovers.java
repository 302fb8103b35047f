package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.Network;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Removes the task containers and networks that a former swarm node left in the local engine. Named
 * volumes and standalone containers are kept. Calls block and throw {@link ApiException}.
 */
public final class NodeLeftovers implements AutoCloseable {
  private static final String TASK_NODE = ContainerCreateRequest.LABEL + "node.id";
  private static final String TASK_ID = ContainerCreateRequest.LABEL + "task.id";
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

  /** The grace period for leftover containers, whose task specs are no longer available. */
  private static final int STOP_GRACE_SECONDS = 10;

  private final EngineApi api;
  private final Executor executor;

  /**
   * Creates a cleaner for the engine at {@code unix:///path}. {@code executor} needs a thread per
   * container.
   */
  public NodeLeftovers(URI engine, Executor executor) {
    this.executor = executor;
    api = new EngineApi(engine, CALL_TIMEOUT);
  }

  /** Returns the IDs of the swarm nodes that created overlay networks in this Docker Engine. */
  public SortedSet<String> overlayOwners() {
    SortedSet<String> owners = new TreeSet<>();
    for (JsonNode network : networks(Network.NODE_LABEL)) {
      if (EngineNetworkManager.hasSwarmDriver(network)) {
        owners.add(network.path("Labels").path(Network.NODE_LABEL).asText());
      }
    }
    return owners;
  }

  /**
   * Whether Docker Engine's swarm network driver is {@code plugin} and not another daemon's plugin.
   * Sends the engine an invalid network create request with {@code nonce}, and checks that {@code
   * plugin} receives it.
   */
  public boolean isServedBy(NetworkPlugin plugin, String nonce) {
    ObjectNode request = EngineApi.JSON.createObjectNode();
    request.put("Name", "swarm-probe-" + nonce).put("Driver", NetworkPlugin.DRIVER);
    ObjectNode ipam = request.putObject("IPAM").put("Driver", NetworkPlugin.DRIVER);
    ipam.putObject("Options").put(NetworkPlugin.PROBE_OPTION, nonce);
    try {
      api.post("/networks/create", request);
    } catch (ApiException e) {
      // Every version of the driver rejects a network without a subnet, so nothing is created.
      if (e.isUnanswered()) {
        throw e;
      }
    }
    return plugin.receivedProbe(nonce);
  }

  /**
   * Stops and removes the node's task containers, then removes its networks.
   *
   * @param taskStopped receives each task's id before its container is removed
   */
  public void remove(String nodeId, Consumer<String> taskStopped) {
    CompletableFuture<?>[] removals =
        containers("label", TASK_NODE + "=" + nodeId)
            .valueStream()
            .map(task -> CompletableFuture.runAsync(() -> removeTask(task, taskStopped), executor))
            .toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(removals).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
    networks(Network.NODE_LABEL + "=" + nodeId).forEach(this::removeNetwork);
  }

  /** Releases the volumes and the container names that the engine's last node has held. */
  public void releaseHolds() {
    DockerVolumeHolder.releaseAll(api);
    DockerNameHolder.releaseAll(api);
  }

  private void removeTask(JsonNode container, Consumer<String> taskStopped) {
    String path = "/containers/" + container.path("Id").asText();
    ignoring(Set.of(304, 404), () -> api.post(path + "/stop?t=" + STOP_GRACE_SECONDS));
    taskStopped.accept(container.path("Labels").path(TASK_ID).asText());
    ignoring(Set.of(404), () -> new ContainerRemover(api).remove(container, /* force= */ true));
  }

  /**
   * Removes a network, disconnecting standalone containers first. Skips a network that a task uses,
   * and a node-local network that any container uses.
   */
  private void removeNetwork(JsonNode network) {
    List<JsonNode> users =
        containers("network", network.path("Name").asText()).valueStream().toList();
    if (users.stream().anyMatch(user -> user.path("Labels").has(TASK_ID))
        || (!users.isEmpty() && !EngineNetworkManager.hasSwarmDriver(network))) {
      return;
    }
    String path = "/networks/" + network.path("Id").asText();
    for (JsonNode user : users) {
      ObjectNode request = EngineApi.JSON.createObjectNode();
      request.put("Container", user.path("Id").asText()).put("Force", true);
      ignoring(Set.of(404), () -> api.post(path + "/disconnect", request));
    }
    ignoring(Set.of(404), () -> api.delete(path));
  }

  private static void ignoring(Set<Integer> statuses, Runnable call) {
    try {
      call.run();
    } catch (ApiException e) {
      if (!statuses.contains(e.status())) {
        throw e;
      }
    }
  }

  private JsonNode containers(String key, String value) {
    return api.get("/containers/json?all=1&filters=" + EngineNetworkManager.filter(key, value));
  }

  private JsonNode networks(String label) {
    return api.get("/networks?filters=" + EngineNetworkManager.filter("label", label));
  }

  @Override
  public void close() {
    api.close();
  }
}

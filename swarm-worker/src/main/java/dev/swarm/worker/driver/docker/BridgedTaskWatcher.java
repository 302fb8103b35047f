package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.worker.network.BridgeFirewall.Endpoint;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the tasks' addresses on the bridges of an engine that lets other machines route to its
 * containers. The engine reports a container's address before it starts the container's process.
 */
final class BridgedTaskWatcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BridgedTaskWatcher.class);
  private static final int PROTECTS_BRIDGES_SINCE = 28;
  private static final int BRIDGE_ID_CHARS = 12;
  private static final long RETRY_MILLIS = 1000;
  private static final String OPTION = "com.docker.network.bridge.";
  private static final String EVENTS =
      "{\"type\":[\"network\"],\"event\":[\"connect\",\"disconnect\"]}";

  private final EngineApi api;
  private final TaskContainerClient containers;
  private final Consumer<Set<Endpoint>> firewall;
  private final EngineEventReader events;

  /** Has permits while a change has not been read. One reading serves all of them. */
  private final Semaphore changes = new Semaphore(0);

  private volatile boolean closed;

  BridgedTaskWatcher(
      EngineApi api, TaskContainerClient containers, Consumer<Set<Endpoint>> firewall) {
    this.api = api;
    this.containers = containers;
    this.firewall = firewall;
    events = new EngineEventReader(api, EVENTS, changes::release, () -> {}, this::onEvent);
  }

  /** Starts watching on {@code executor}, which must not queue tasks. */
  void start(Executor executor) {
    events.start(executor);
    executor.execute(this::follow);
  }

  private void onEvent(JsonNode event) {
    if (event.at("/Actor/Attributes/type").asText().equals("bridge")) {
      changes.release();
    }
  }

  private void follow() {
    try {
      while (!closed) {
        changes.acquire();
        changes.drainPermits();
        if (!tryUpdate()) {
          Thread.sleep(RETRY_MILLIS);
          changes.release();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean tryUpdate() {
    try {
      Set<Endpoint> endpoints = exposedEndpoints();
      if (!closed) {
        firewall.accept(endpoints);
      }
      return true;
    } catch (RuntimeException e) {
      LOG.debug("cannot read the tasks' addresses on the engine's bridges; retrying", e);
      return false;
    }
  }

  /** Inspects the networks, because the engine does not inspect a container during its start. */
  Set<Endpoint> exposedEndpoints() {
    if (EngineDescriptionMapper.major(api.settings().version()) >= PROTECTS_BRIDGES_SINCE) {
      return Set.of();
    }
    Set<String> tasks = new HashSet<>();
    containers.ofAllTasks().forEach(container -> tasks.add(container.path("Id").asText()));
    Set<Endpoint> endpoints = new HashSet<>();
    for (JsonNode listed : api.get("/networks")) {
      if (isNatBridge(listed)) {
        api.find("/networks/" + EngineApi.escape(listed.path("Id").asText()))
            .ifPresent(network -> endpoints.addAll(endpointsOf(network, tasks)));
      }
    }
    return endpoints;
  }

  /** An operator who has turned NAT off wants other machines to route to the containers. */
  private static boolean isNatBridge(JsonNode network) {
    JsonNode options = network.path("Options");
    return network.path("Driver").asText().equals("bridge")
        && !options.path(OPTION + "enable_ip_masquerade").asText().equals("false")
        && !options.path(OPTION + "gateway_mode_ipv4").asText().equals("routed")
        && !options.path(OPTION + "gateway_mode_ipv6").asText().equals("routed");
  }

  private static Set<Endpoint> endpointsOf(JsonNode network, Set<String> tasks) {
    String id = network.path("Id").asText();
    String generatedName = "br-" + id.substring(0, Math.min(id.length(), BRIDGE_ID_CHARS));
    String bridge = network.path("Options").path(OPTION + "name").asText(generatedName);
    Set<Endpoint> endpoints = new HashSet<>();
    for (Map.Entry<String, JsonNode> container : network.path("Containers").properties()) {
      if (!tasks.contains(container.getKey())) {
        continue;
      }
      for (String field : List.of("IPv4Address", "IPv6Address")) {
        String address = container.getValue().path(field).asText().replaceFirst("/.*", "");
        IpAddress.parse(address).ifPresent(parsed -> endpoints.add(new Endpoint(bridge, parsed)));
      }
    }
    return endpoints;
  }

  /** The thread that waits for changes ends when its executor is shut down. */
  @Override
  public void close() {
    closed = true;
    events.close();
  }
}

package dev.swarm.worker.driver.docker;

import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a proxy's container, which can take an hour. Meanwhile, disconnects it from the networks
 * that the swarm removes, so that their names are free in the engine.
 */
record DrainingContainer(TaskContainerClient containers, EngineNetworkManager networks, String id) {
  private static final Logger LOG = LoggerFactory.getLogger(DrainingContainer.class);
  private static final long CHECK_INTERVAL_MILLIS = 250;

  /** Blocks until the container has stopped. */
  Unit end(Task task, Executor executor) {
    CountDownLatch stopped = new CountDownLatch(1);
    networks.noteEnd(task.getId());
    containers
        .inspectIfExists(id)
        .filter(InspectedContainer::isRunning)
        .map(networks::overlaysOf)
        .ifPresent(overlays -> executor.execute(() -> watch(overlays, stopped)));
    try {
      return containers.end(task, id);
    } finally {
      stopped.countDown();
    }
  }

  private void watch(Map<String, String> overlays, CountDownLatch stopped) {
    try {
      while (!stopped.await(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
        List<String> removed =
            overlays.keySet().stream().filter(network -> !networks.isAttached(network)).toList();
        // If even the ingress network is missing, this node does not know its networks yet.
        if (removed.size() < overlays.size()) {
          removed.stream().map(overlays::remove).forEach(this::leave);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void leave(String network) {
    try {
      networks.disconnect(id, network);
      networks.removeUnused();
    } catch (ApiException e) {
      LOG.info(
          "network {} stays in the engine until container {} stops: {}", network, id, e.text());
    }
  }
}

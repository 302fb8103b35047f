package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.worker.engine.support.VolumeHolder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a node's volumes with one {@link HolderContainer}. A container's mounts cannot change, so a
 * new holder is ready before the old one is removed.
 *
 * <p>{@code docker system prune --volumes} first removes all containers that do not run. The holder
 * therefore always runs, and the engine starts it after a reboot, even without this daemon.
 */
final class DockerVolumeHolder implements VolumeHolder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DockerVolumeHolder.class);
  private static final String EVENTS =
      "{\"type\":[\"container\",\"volume\"],\"event\":[\"create\",\"die\",\"destroy\"]}";

  /** A failed start causes events, which must not cause further starts without end. */
  private static final int FAILED_STARTS_MAX = 3;

  private final EngineApi api;
  private final Executor threads;
  private final EngineEventReader events;
  private final AtomicBoolean watches = new AtomicBoolean();
  private final ReentrantLock lock = new ReentrantLock(true);
  private volatile Set<String> wanted = Set.of();
  private volatile Set<String> held = Set.of();
  private volatile String holderId = "";

  // Guarded by the lock.
  private final List<String> beingRemoved = new ArrayList<>();
  private int failedStarts;
  private boolean warned;

  /** {@code threads} must provide a thread for each task. */
  DockerVolumeHolder(EngineApi api, Executor threads) {
    this.api = api;
    this.threads = threads;
    events = new EngineEventReader(api, EVENTS, this::repair, () -> {}, this::changed);
  }

  @Override
  public void resume() {
    want(volumesOf(HolderContainer.list(api)));
  }

  @Override
  public void hold(Collection<String> volumes) {
    locked(() -> {
      failedStarts = 0;
      want(volumes);
      reconcile(true);
    });
  }

  /** The deletion of a large volume takes minutes, so it runs without the lock. */
  @Override
  public void remove(String volume, Runnable removal) {
    locked(() -> beingRemoved.add(volume));
    try {
      if (wanted.contains(volume) || held.contains(volume)) {
        locked(() -> reconcile(false));
      }
      removal.run();
    } finally {
      locked(() -> beingRemoved.remove(volume));
      if (wanted.contains(volume)) {
        repair();
      }
    }
  }

  private void want(Collection<String> volumes) {
    wanted = Set.copyOf(volumes);
    if (!volumes.isEmpty() && !watches.getAndSet(true)) {
      events.start(threads);
    }
  }

  private void changed(JsonNode event) {
    String subject = event.at("/Actor/ID").asText();
    switch (event.path("Type").asText() + " " + event.path("Action").asText()) {
      case "container die", "container destroy" -> {
        if (subject.equals(holderId)) {
          awaitListed(subject);
          repair();
        }
      }
      case "volume create" -> {
        if (wanted.contains(subject) && !held.contains(subject)) {
          repair();
        }
      }
      default -> {}
    }
  }

  /**
   * Waits until the engine's list shows the container's new state. The list is updated only after
   * the exit, and an inspection blocks until then.
   */
  private void awaitListed(String container) {
    try {
      var _ = api.find("/containers/" + EngineApi.escape(container) + "/json");
    } catch (ApiException e) {
      LOG.debug("cannot inspect container {}: {}", container, Reason.of(e));
    }
  }

  private void repair() {
    try {
      locked(() -> {
        if (!wanted.isEmpty()) {
          reconcile(false);
        }
      });
    } catch (ApiException e) {
      LOG.warn("cannot protect this node's volumes from a prune; retrying: {}", Reason.of(e));
    }
  }

  /**
   * Only the leader's request releases volumes. Otherwise two daemons that share an engine would
   * undo each other's work after each event.
   */
  private void reconcile(boolean releases) {
    List<HolderContainer> present = HolderContainer.list(api);
    Set<String> volumes = new TreeSet<>(wanted);
    if (!releases) {
      volumes.addAll(volumesOf(present));
    }
    beingRemoved.forEach(volumes::remove);
    if (!volumes.isEmpty()) {
      volumes.retainAll(prunableVolumes());
    }
    held = Set.copyOf(volumes);
    if (volumes.isEmpty()) {
      holderId = "";
      removeAll(api, present);
      return;
    }

    // An engine that shuts down stops the holder, and would not start a replacement after the boot.
    HolderContainer holder =
        present.stream()
            .filter(one -> one.volumes().equals(volumes) && !one.isBeingRemoved())
            .findFirst()
            .orElseGet(() -> HolderContainer.create(api, volumes));
    holderId = holder.id();
    if (holder.needsStart() && failedStarts < FAILED_STARTS_MAX) {
      start(holder);
    }
    present.stream().filter(old -> !old.equals(holder)).forEach(old -> old.remove(api));
  }

  /** A holder that cannot start still protects its volumes from {@code docker volume prune}. */
  private void start(HolderContainer holder) {
    try {
      holder.start(api);
      warned = false;
    } catch (ApiException e) {
      failedStarts++;
      if (!warned) {
        LOG.warn(
            "cannot protect this node's volumes from 'docker system prune --volumes'; retrying: {}",
            Reason.of(e));
      }
      warned = true;
    }
  }

  /** The engine prunes no volume with a driver or options, whose mount could also hang. */
  private Set<String> prunableVolumes() {
    return api.get("/volumes?filters=" + EngineNetworkManager.filter("driver", "local"))
        .path("Volumes")
        .valueStream()
        .filter(volume -> volume.path("Options").isEmpty())
        .map(volume -> volume.path("Name").asText())
        .collect(Collectors.toSet());
  }

  private static Set<String> volumesOf(List<HolderContainer> holders) {
    return holders.stream().flatMap(one -> one.volumes().stream()).collect(Collectors.toSet());
  }

  /** Releases all volumes in an engine that no daemon uses. */
  static void releaseAll(EngineApi api) {
    removeAll(api, HolderContainer.list(api));
  }

  private static void removeAll(EngineApi api, List<HolderContainer> holders) {
    holders.forEach(holder -> holder.remove(api));
    if (!holders.isEmpty()) {
      HolderContainer.removeImage(api);
    }
  }

  private void locked(Runnable work) {
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    events.close();
  }
}

package dev.swarm.worker.runtime.host;

import dev.swarm.core.base.io.Backoff;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.worker.driver.docker.ApiException;
import dev.swarm.worker.driver.docker.NodeLeftovers;
import dev.swarm.worker.driver.secret.SecretFiles;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the containers, networks and namespaces left by this host's former node IDs, for example
 * after the data directory was emptied. Stops when the node leaves its swarm.
 *
 * <p>An ID is former if its certificate is gone and no daemon holds its lock in {@link
 * HostNodeIdRegistry}. That registry lacks IDs from before a reboot or from an older release. Such
 * an ID is considered only if it owns overlay networks and Docker Engine now uses this daemon as
 * their network plugin.
 */
public final class FormerIdentities implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FormerIdentities.class);
  private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final String self;
  private final Path dataDir;
  private final HostNodeIdRegistry registry;
  private final NodeLeftovers engine;
  private final Optional<Overlays> overlays;
  private final SecureRandom random;
  private final CountDownLatch attempted = new CountDownLatch(1);
  private final Thread thread;
  private Optional<HostNodeIdRegistry.Entry> ownEntry = Optional.empty();
  private volatile boolean closed;

  /** Access to the network plugin and namespaces, which only one daemon per host has. */
  public interface Overlays {
    NetworkPlugin plugin();

    void removeNamespaces(NodeId node) throws KernelException;
  }

  public FormerIdentities(
      String self,
      Path dataDir,
      Path engine,
      Path enginePlugins,
      Optional<Overlays> overlays,
      SecureRandom random,
      ThreadFactory threads) {
    this.random = random;
    this.self = self;
    this.dataDir = dataDir.toAbsolutePath().normalize();
    this.registry = new HostNodeIdRegistry(enginePlugins);
    this.engine =
        new NodeLeftovers(URI.create("unix://" + engine), task -> threads.newThread(task).start());
    this.overlays = overlays;
    thread = threads.newThread(this::run);
  }

  /**
   * Records this node's ID on the host, then removes the containers and networks of the host's
   * earlier node IDs in the background, with retries.
   */
  public void start() {
    try {
      ownEntry = registry.lock(self);
      if (ownEntry.isPresent()) {
        ownEntry.get().setDataDir(dataDir);
      }
    } catch (IOException e) {
      LOG.warn(
          "cannot record this node's ID in the engine's plugin directory; if the data directory is"
              + " later wiped, this node's old containers will not be removed automatically: {}",
          Reason.of(e));
      attempted.countDown();
      return;
    }
    thread.start();
  }

  /**
   * Waits for the first attempt to remove containers created under earlier node IDs, so that new
   * tasks do not run beside them.
   */
  public void awaitFirstAttempt() throws IOException {
    try {
      attempted.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(
          "interrupted while removing containers left by a previous swarm node on this machine", e);
    }
  }

  private void run() {
    String lastFailure = "";
    for (Duration pause = RETRIES.first(); !closed; pause = RETRIES.after(pause)) {
      try {
        removeAll();
        return;
      } catch (IOException | RuntimeException e) {
        boolean engineDown = e instanceof ApiException api && api.isUnanswered();
        if (!closed && !engineDown && !Reason.of(e).equals(lastFailure)) {
          lastFailure = Reason.of(e);
          LOG.warn(
              "cannot remove the containers and networks left by a previous swarm node on this"
                  + " machine, retrying: {}",
              lastFailure);
        }
      } finally {
        attempted.countDown();
      }
      try {
        Thread.sleep(pause);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private void removeAll() throws IOException {
    registerOverlayOwners();
    for (String node : registry.nodeIds()) {
      Optional<HostNodeIdRegistry.Entry> stopped =
          closed || node.equals(self) ? Optional.empty() : registry.lock(node);
      if (stopped.isPresent()) {
        try (HostNodeIdRegistry.Entry entry = stopped.get()) {
          removeIfFormer(node, entry);
        }
      }
    }
  }

  /**
   * Records unknown node IDs that own overlay networks, for cleanup. Skipped unless the engine uses
   * this daemon's network plugin, as the IDs could belong to another daemon.
   */
  private void registerOverlayOwners() throws IOException {
    if (overlays.isEmpty()) {
      return;
    }
    List<String> registered = registry.nodeIds();
    List<String> unknown =
        engine.overlayOwners().stream()
            .filter(node -> HostNodeIdRegistry.isNodeId(node) && !registered.contains(node))
            .toList();
    if (unknown.isEmpty()
        || !engine.isServedBy(overlays.get().plugin(), Long.toHexString(random.nextLong()))) {
      return;
    }
    for (String node : unknown) {
      Optional<HostNodeIdRegistry.Entry> created = registry.lock(node);
      if (created.isPresent()) {
        created.get().close();
      }
    }
  }

  private void removeIfFormer(String node, HostNodeIdRegistry.Entry entry) throws IOException {
    Optional<Path> recorded = entry.dataDir();
    if (overlays.isEmpty() && !recorded.equals(Optional.of(dataDir))) {
      return; // Only the daemon with the overlays can remove that node's namespaces.
    }
    NodeDirectory files = new NodeDirectory(recorded.orElse(dataDir), random);
    if (files.identity().mayBelongTo(node)) {
      LOG.warn(
          "keeping the containers and networks of the stopped node {} because that node's data"
              + " directory {} is intact; if they conflict with this node's containers or networks,"
              + " remove that directory and restart this daemon",
          node,
          recorded.orElse(dataDir));
      return;
    }
    try {
      engine.remove(node, SecretFiles.of(files.secrets())::remove);
    } finally {
      if (overlays.isPresent() && !closed) {
        overlays.get().removeNamespaces(new NodeId(node));
      }
    }
    if (!closed) {
      entry.delete();
      LOG.info(
          "removed the containers and networks left by node {}, which previously ran on this"
              + " machine",
          node);
    }
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    engine.close();
    try {
      if (thread.isAlive() && !thread.join(STOP_TIMEOUT)) {
        LOG.warn(
            "the thread that removes containers left by previous swarm nodes did not stop within {}"
                + " s",
            STOP_TIMEOUT.toSeconds());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    try {
      if (ownEntry.isPresent()) {
        ownEntry.get().close();
      }
    } catch (IOException e) {
      LOG.warn(
          "cannot unlock the file that records this node's ID in the engine's plugin directory: {}",
          Reason.of(e));
    }
  }
}

package dev.swarm.manager.raft.members;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.raft.storage.UnlockKey;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Re-encrypts this manager's key files when the cluster's unlock key (autolock) is set, rotated or
 * removed. At startup it waits until the manager has caught up with the Raft log. Otherwise it
 * could apply an outdated setting, and store the files unencrypted or under a discarded key.
 * Failures are retried. Runs on an event loop, which it blocks while writing.
 */
public final class UnlockKeySync implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(UnlockKeySync.class);
  private static final Duration RETRY = Duration.ofSeconds(5);

  /** Rewrites this manager's key files, encrypted with the given unlock key or else unencrypted. */
  @FunctionalInterface
  public interface Seal {
    void with(Optional<UnlockKey> key) throws IOException;
  }

  private final EventLoop events;
  private final Seal seal;
  private Optional<UnlockKey> inForce; // on the event loop
  private Optional<UnlockKey> wanted; // on the event loop
  private long wantedVersion; // on the event loop
  private Cancellable retry = () -> {}; // on the event loop
  private boolean current; // on the event loop
  private boolean halfDone; // on the event loop; a re-encryption failed partway

  /**
   * Creates the synchronizer. {@code inForce} is the unlock key that now encrypts the key files.
   */
  public UnlockKeySync(EventLoop events, Optional<UnlockKey> inForce, Seal seal) {
    this.events = events;
    this.seal = seal;
    this.inForce = inForce;
    this.wanted = inForce;
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (deltas.stream().anyMatch(delta -> !delta.clusters().isEmpty())) {
      restored(snapshot);
    }
  }

  @Override
  public void restored(Snapshot snapshot) {
    snapshot
        .cluster()
        .ifPresent(cluster ->
            events.execute(() -> {
              want(cluster);
              reencryptIfNeeded();
            }));
  }

  private void want(Cluster cluster) {
    if (cluster.meta().version() >= wantedVersion) {
      wantedVersion = cluster.meta().version();
      wanted = UnlockKey.of(cluster);
    }
  }

  /**
   * Rewrites the key files to match the autolock setting of {@code cluster} or a later version,
   * without waiting to catch up with the Raft log. A failed write fails the stage and is retried.
   *
   * @param cluster must have been committed after this manager started
   */
  public CompletionStage<Void> flush(Cluster cluster) {
    CompletableFuture<Void> written = new CompletableFuture<>();
    events.execute(() -> {
      want(cluster);
      current = true;
      try {
        reencrypt();
        written.complete(null);
      } catch (IOException | RuntimeException e) {
        retryLater(e);
        written.completeExceptionally(e);
      }
    });
    return written;
  }

  @Override
  public void current() {
    events.execute(() -> {
      current = true;
      reencryptIfNeeded();
    });
  }

  private void reencryptIfNeeded() {
    if (!current) {
      return;
    }
    try {
      reencrypt();
    } catch (IOException | RuntimeException e) {
      retryLater(e);
    }
  }

  private void reencrypt() throws IOException {
    if (wanted.equals(inForce) && !halfDone) {
      return;
    }
    Optional<UnlockKey> next = wanted;
    halfDone = true;
    seal.with(next);
    inForce = next;
    halfDone = false;
    LOG.info(
        "this manager's keys on disk are now {}",
        next.isPresent() ? "encrypted with the unlock key" : "unencrypted");
  }

  private void retryLater(Exception failure) {
    LOG.error(
        "cannot encrypt this manager's keys on disk with the new unlock key, retrying", failure);
    retry.cancel();
    retry = events.schedule(RETRY, this::reencryptIfNeeded);
  }
}

package dev.swarm.manager.loop;

import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.base.io.StateMachine;
import dev.swarm.core.control.cluster.FeatureLevels;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.core.store.codec.ImageReader;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.core.store.codec.TimeRewind;
import docker.swarmkit.v1.Image;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed Raft entries to this manager's copy of the cluster state. Only the Raft log's
 * thread writes it; any thread may read it.
 *
 * <p>Each entry carries a sequence number. An out-of-sequence entry is a duplicate or comes from a
 * deposed leader, and every manager skips it.
 */
final class ClusterStateMachine implements StateMachine {
  /** Upper limit on the number of old Raft snapshots to keep on disk. */
  private static final int SNAPSHOTS_MAX = 1000;

  private final Faults faults;
  private final CommitListener unexpected;
  private final List<CommitListener> listeners = new CopyOnWriteArrayList<>();
  private volatile Snapshot snapshot = Snapshot.EMPTY;
  private volatile @Nullable Proposal proposal;
  private boolean current; // on the Raft log's thread
  private boolean elected; // on the Raft log's thread
  private boolean led; // on the Raft log's thread

  /**
   * An entry that this manager proposed, with its precomputed result to avoid applying it twice.
   */
  static final class Proposal {
    private final byte[] entry;
    private final Snapshot result;
    private final List<Delta> deltas;
    private final Runnable inEffect;
    private volatile boolean applied;

    /**
     * Creates a proposal. {@code inEffect} runs on the Raft log's thread once the entry is applied,
     * and must be quick.
     */
    Proposal(byte[] entry, Snapshot result, List<Delta> deltas, Runnable inEffect) {
      this.entry = entry;
      this.result = result;
      this.deltas = deltas;
      this.inEffect = inEffect;
    }

    boolean isApplied() {
      return applied;
    }
  }

  /**
   * Creates an empty state. {@code unexpected} is notified of each applied entry except this
   * manager's pending proposal (see {@link #expect}).
   */
  ClusterStateMachine(Faults faults, CommitListener unexpected) {
    this.faults = faults;
    this.unexpected = unexpected;
  }

  Snapshot snapshot() {
    return snapshot;
  }

  void listen(CommitListener listener) {
    listeners.add(listener);
  }

  void expect(@Nullable Proposal expected) {
    proposal = expected;
  }

  @Override
  public void committed(byte[] entry) {
    Proposal own = proposal;
    if (own != null
        && own.result.index() == snapshot.index() + 1
        && Arrays.equals(own.entry, entry)) {
      proposal = null;
      snapshot = own.result;
      own.applied = true;
      // Reply first, so that clients do not wait for listeners.
      own.inEffect.run();
      notifyListeners(own.result, own.deltas);
      return;
    }
    EntryCodec.Decoded decoded = EntryCodec.decode(entry);
    if (decoded.sequence() != snapshot.index() + 1) {
      return;
    }
    if (TimeRewind.isRewind(snapshot, decoded)) {
      replace(TimeRewind.apply(snapshot, decoded.at()));
      unexpected.committed(snapshot, List.of());
    } else {
      Snapshot.Step step = snapshot.apply(decoded.sequence(), decoded.at(), decoded.changes());
      snapshot = step.snapshot();
      notifyListeners(step.snapshot(), List.of(step.delta()));
      unexpected.committed(step.snapshot(), List.of(step.delta()));
    }
  }

  private void notifyListeners(Snapshot next, List<Delta> deltas) {
    for (CommitListener listener : listeners) {
      try {
        listener.committed(next, deltas);
      } catch (RuntimeException | Error failure) {
        faults.contain(
            "cannot report a committed Raft entry to listener " + listener.getClass(), failure);
        restored(listener, next);
      }
    }
    if (led != mayLead()) {
      led = !led;
      listeners.forEach(listener -> reportLeaderChange(listener, () -> listener.leading(led)));
    }
  }

  private boolean mayLead() {
    return elected && !FeatureLevels.isBelowMinimum(snapshot);
  }

  private void restored(CommitListener listener, Snapshot next) {
    try {
      listener.restored(next);
    } catch (RuntimeException | Error failure) {
      faults.contain(
          "cannot report a restored Raft snapshot to listener " + listener.getClass(), failure);
    }
  }

  @Override
  public void restore(InputStream image) throws IOException {
    replace(ImageReader.read(new BufferedInputStream(image, 1 << 16)));
  }

  private void replace(Snapshot restored) {
    snapshot = restored;
    listeners.forEach(listener -> restored(listener, restored));
  }

  @Override
  public Image image() {
    Snapshot now = snapshot;
    return out -> {
      BufferedOutputStream buffered = new BufferedOutputStream(out, 1 << 16);
      ImageWriter.write(now, buffered);
      buffered.flush();
    };
  }

  @Override
  public Optional<SnapshotRule> snapshotRule() {
    return snapshot
        .cluster()
        .map(cluster -> cluster.object().getSpec().getRaft())
        .filter(raft -> raft.getSnapshotInterval() > 0)
        .map(raft ->
            new SnapshotRule(
                raft.getSnapshotInterval(),
                Math.clamp(raft.getKeepOldSnapshots(), 0, SNAPSHOTS_MAX)));
  }

  @Override
  public void current() {
    if (current) {
      return;
    }
    current = true;
    for (CommitListener listener : listeners) {
      try {
        listener.current();
      } catch (RuntimeException | Error failure) {
        faults.contain(
            "cannot report that this manager has caught up with the Raft log to listener "
                + listener.getClass(),
            failure);
      }
    }
  }

  @Override
  public void leadership(Leadership leadership) {
    if (leadership.self()) {
      current();
    }
    boolean wasElected = elected;
    boolean wasLeading = led;
    elected = leadership.self();
    led = mayLead();
    for (CommitListener listener : listeners) {
      reportLeaderChange(
          listener,
          () -> {
            listener.leadership(leadership);
            if (elected || wasElected) {
              listener.elected(elected);
            }
            if (led || wasLeading) {
              listener.leading(led);
            }
          });
    }
  }

  private void reportLeaderChange(CommitListener listener, Runnable report) {
    try {
      report.run();
    } catch (RuntimeException | Error failure) {
      faults.contain("cannot report a leader change to listener " + listener.getClass(), failure);
    }
  }
}

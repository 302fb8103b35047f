package dev.swarm.core.loop;

import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Builds the next Raft entry and tracks the cluster state that would result from it. Each change is
 * applied as it is added, so a change that throws fails only its caller and never enters the log.
 */
public final class Draft {
  /** The maximum size of one entry's changes, in bytes. */
  static final int ROOM = EntryCodec.room(ReplicatedLog.ENTRY_BYTES_MAX);

  /** The part of an entry that controllers leave free for its events. */
  private static final int EVENT_BYTES = 384 << 10;

  private final Rules rules;
  private final Snapshot base;
  private final Instant now;
  private final IdSource ids;
  private final List<dev.swarm.log.v1.Change> changes = new ArrayList<>();
  private final List<Delta> deltas = new ArrayList<>();
  private Snapshot snapshot;
  private int bytes;

  public Draft(Rules rules, Snapshot base, Instant now, IdSource ids) {
    this.rules = rules;
    this.base = base;
    this.now = now;
    this.ids = ids;
    snapshot = base;
  }

  public long index() {
    return base.index() + 1;
  }

  public Instant now() {
    return now;
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  public boolean isEmpty() {
    return changes.isEmpty();
  }

  public int bytes() {
    return bytes;
  }

  /** Returns how many more bytes of changes fit into the entry. */
  public int room() {
    return ROOM - bytes;
  }

  /** Whether the entry raises the feature level. Later changes must wait for the next entry. */
  public boolean raisesLevel() {
    return snapshot.featureLevel() != base.featureLevel();
  }

  public EntryCodec.Encoded encode(List<Change> more) {
    return EntryCodec.encode(base.featureLevel(), more);
  }

  /**
   * Returns the before and after versions of the objects that this Raft entry modifies, one delta
   * per {@link #add} call.
   */
  public List<Delta> deltas() {
    return deltas;
  }

  /** Accepts or rejects a request, based on the state with all changes added so far. */
  public <R> Verdict<R> decide(Decision<R> decision) {
    return rules.decide(decision, snapshot, new Decision.Context(now, index(), ids));
  }

  /**
   * Adds changes to the Raft entry, and passes the resulting cluster state and its delta to {@code
   * effects}. An exception leaves the entry unchanged.
   */
  public void add(
      List<Change> more, EntryCodec.Encoded encoded, BiConsumer<Snapshot, Delta> effects) {
    if (bytes + encoded.bytes() > ROOM) {
      throw new IllegalArgumentException(
          "the Raft log entry would exceed its size limit with " + encoded.bytes() + " bytes");
    }
    Snapshot.Step step = rules.apply(snapshot, index(), now, more);
    effects.accept(step.snapshot(), step.delta());
    snapshot = step.snapshot();
    deltas.add(step.delta());
    changes.addAll(encoded.changes());
    bytes += encoded.bytes();
  }

  /**
   * Adds as many of a controller's commands as fit into the Raft entry, in order, and returns their
   * number.
   *
   * @throws IllegalStateException if the first command does not fit even into an empty entry
   */
  public int carryOut(List<Command> commands, BiConsumer<Snapshot, Delta> effects) {
    if (commands.isEmpty()) {
      return 0;
    }
    List<Change> made = new ArrayList<>(commands.size());
    Decision.Context context = new Decision.Context(now, index(), ids);
    int[] ends = new int[commands.size()];
    for (int i = 0; i < ends.length; i++) {
      commands.get(i).materialize(snapshot, context, made::add);
      ends[i] = made.size();
    }
    EntryCodec.Encoded encoded = encode(made);
    int fit = encoded.countWithin(Math.max(0, room() - EVENT_BYTES));
    int count = ends.length;
    while (count > 0 && ends[count - 1] > fit) {
      count--;
    }
    if (count == 0 && isEmpty()) {
      throw new IllegalStateException(
          "a change is too large for a Raft log entry: " + encoded.bytes() + " bytes");
    }
    EntryCodec.verify(encoded.objects());
    int end = count == 0 ? 0 : ends[count - 1];
    if (end > 0) {
      add(made.subList(0, end), encoded.first(end), effects);
    }
    return count;
  }

  /**
   * Encodes the entry. A raise to the minimum level has that level's format: a manager that is too
   * old must stop before the raise, because it would apply it without the conversions.
   */
  public byte[] encode() {
    int format =
        Math.max(base.featureLevel(), Math.min(snapshot.featureLevel(), FeatureLevel.MINIMUM));
    return EntryCodec.encode(format, index(), now, new EntryCodec.Encoded(changes));
  }
}

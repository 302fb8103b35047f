package dev.swarm.core.store;

import static dev.swarm.core.store.OrchestrationPause.GENERATION_BITS;

import dev.swarm.core.model.Cluster;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Numbers a swarm's restores from backup. A backup knows nothing of later restores, so the clock
 * orders them: a generation is the second in which its restore ran.
 */
public final class Generations {
  /** A later restore gets a higher generation if at least this much time has passed. */
  public static final Duration RESOLUTION = Duration.ofSeconds(1);

  private static final Instant ORIGIN = Instant.parse("2020-01-01T00:00:00Z");

  /** Allows a million versions per second, and keeps them exact in JavaScript's numbers. */
  private static final int VERSION_BITS = 20;

  /** Stored by a swarm that was never restored. In version 0.3, its versions were high. */
  private static final int NEVER_RESTORED = 1;

  private Generations() {}

  /**
   * The numbers with which a new or restored swarm starts.
   *
   * @param generation the value to store in the cluster object
   * @param index the Raft index of the first state
   * @param offset the cluster object's index offset; with it, the index is above every {@link
   *     #absolute} index that was issued before
   * @param restoredAt the index if it does not follow from the generation, otherwise 0
   */
  public record Start(int generation, long index, long offset, long restoredAt) {
    public Start(int generation, long index, long offset) {
      this(generation, index, offset, 0);
    }

    Start(int generation, long index) {
      this(generation, index, 0);
    }

    /** Returns the cluster object with these numbers. */
    public Cluster storedIn(Cluster cluster) {
      return cluster.withObject(
          cluster.object().toBuilder()
              .setGeneration(generation)
              .setIndexOffset(offset)
              .setRestoredAt(restoredAt)
              .build());
    }
  }

  /** Returns the swarm's generation, which is 0 if it was never restored. */
  public static int of(Snapshot snapshot) {
    int stored = stored(snapshot);
    return switch (stored) {
      case 0 -> Math.toIntExact(snapshot.index() >>> GENERATION_BITS);
      case NEVER_RESTORED -> 0;
      default -> stored;
    };
  }

  /**
   * Returns the numbers for a swarm that is created at the time {@code now}. Its object versions
   * start low, because some of Docker's clients hold them in 32 bits.
   */
  public static Start first(Instant now) {
    return new Start(NEVER_RESTORED, 1, indexAt(now));
  }

  /** Returns the {@link #absolute} index that corresponds to a time. */
  static long indexAt(Instant now) {
    long millis =
        Math.clamp(Duration.between(ORIGIN, now).toMillis(), 1, Integer.MAX_VALUE * 1000L);
    return (millis << VERSION_BITS) / 1000;
  }

  /** Returns the first {@link #absolute} index of the second that follows {@code index}. */
  static long nextSecond(long index) {
    return ((index >>> VERSION_BITS) + 1) << VERSION_BITS;
  }

  /**
   * Puts a Raft index on a scale that rises across restores and from one swarm to the next. Numbers
   * that outlast a swarm use it: fencing tokens, and the generations in volumes' marks.
   */
  public static long absolute(Snapshot snapshot, long index) {
    return absolute(snapshot.cluster(), index);
  }

  static long absolute(Optional<Cluster> cluster, long index) {
    return index + cluster.map(stored -> stored.object().getIndexOffset()).orElse(0L);
  }

  /** Returns the Raft index at which the swarm was last restored, or 0. */
  public static long restoredAt(Snapshot snapshot) {
    long index = snapshot.cluster().map(cluster -> cluster.object().getRestoredAt()).orElse(0L);
    if (index != 0) {
      return index;
    }
    return (long) of(snapshot) << (stored(snapshot) != 0 ? VERSION_BITS : GENERATION_BITS);
  }

  /** Returns the numbers for restoring {@code backup} at the time {@code now}. */
  public static Start after(Snapshot backup, Instant now) {
    long last = absolute(backup, backup.index());
    long least = (Math.max(last, 1L << GENERATION_BITS) >>> VERSION_BITS) + 1;
    long clock = Duration.between(ORIGIN, now).toSeconds();
    long second = Math.max(least, clock);
    if (least > clock + 1 && Schema.RESTORE_INDEX.isIn(backup.featureLevel())) {
      // The swarm's numbers are ahead of the clock, so all restores of a backup get the same index.
      long lowest = Math.max(of(backup), 1L << (GENERATION_BITS - VERSION_BITS)) + 1;
      long index = second << VERSION_BITS;
      return new Start(Math.clamp(Math.max(lowest, clock), 1, Integer.MAX_VALUE), index, 0, index);
    }
    int generation = Math.clamp(second, 1, Integer.MAX_VALUE);
    return new Start(generation, second << VERSION_BITS);
  }

  /**
   * Returns how long it takes until another restore gets a higher generation than {@code restored}.
   * A swarm that is restored within its first second has taken the following second.
   */
  public static Duration untilNext(Snapshot restored, Instant now) {
    Instant next = now.truncatedTo(ChronoUnit.SECONDS).plus(RESOLUTION);
    boolean taken = ORIGIN.plusSeconds(stored(restored)).equals(next);
    return Duration.between(now, taken ? next.plus(RESOLUTION) : next);
  }

  private static int stored(Snapshot snapshot) {
    return snapshot.cluster().map(cluster -> cluster.object().getGeneration()).orElse(0);
  }
}

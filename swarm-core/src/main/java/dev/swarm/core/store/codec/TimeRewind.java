package dev.swarm.core.store.codec;

import com.google.protobuf.Message;
import dev.swarm.core.store.Schema;
import dev.swarm.core.store.Snapshot;
import dev.swarm.log.v1.UserRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Moves the cluster state back in time, after a leader's clock was far ahead. A Raft entry without
 * changes that is older than its predecessor does this.
 *
 * <p>The stored times keep their order. Deadlines keep their remaining duration, and the events of
 * the last hour their age. Earlier events move only as far as the order requires, so old objects
 * keep their dates and no timer fires early.
 *
 * <p>Replay depends on these rules, so a change to them needs a new level in {@link Schema}.
 */
public final class TimeRewind {
  /**
   * More than a wrong time zone causes. A rewind to a clock that is behind would end timers early
   * once that clock is corrected, whereas half speed only delays them.
   */
  private static final Duration SKEW_MAX = Duration.ofDays(1);

  private static final Duration RECENT = Duration.ofHours(1);

  private TimeRewind() {}

  public static boolean isFarAhead(Instant time, Instant clock) {
    return time.isAfter(clock.plus(SKEW_MAX));
  }

  /** A clock that shows a time before the swarm's creation is itself wrong. */
  public static boolean isAllowed(Snapshot state, Instant to) {
    return state.cluster().filter(cluster -> cluster.meta().createdAt().isBefore(to)).isPresent();
  }

  /** Returns the Raft entry that takes {@code state} back to {@code to}. */
  public static byte[] entry(Snapshot state, Instant to) {
    return EntryCodec.encode(Schema.TIME_REWIND.level(), state.index() + 1, to, List.of());
  }

  public static boolean isRewind(Snapshot state, EntryCodec.Decoded entry) {
    return Schema.TIME_REWIND.isIn(state.featureLevel())
        && entry.changes().isEmpty()
        && entry.at().isBefore(state.at());
  }

  /** Returns the state after the next entry, which takes it back to {@code to}. */
  public static Snapshot apply(Snapshot state, Instant to) {
    try {
      Map<Long, Long> moves = moves(times(state), state.at(), to);
      var image = new ByteArrayOutputStream();
      ImageWriter.records(
          state,
          record ->
              moved((Message) record, moves, state.featureLevel(), to).writeDelimitedTo(image));
      return ImageReader.read(new ByteArrayInputStream(image.toByteArray()))
          .apply(state.index() + 1, to, List.of())
          .snapshot();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot move the cluster state back in time", e);
    }
  }

  private static Message moved(Message record, Map<Long, Long> moves, int level, Instant to) {
    Message moved = StoredTimes.map(record, time -> moves.getOrDefault(time, time));
    // A credential from before the jump got its expiry from a correct clock.
    return Schema.REWIND_KEEPS_CREDENTIALS.isIn(level)
            && record instanceof UserRecord user
            && user.getCreatedEpochMillis() <= to.toEpochMilli()
        ? ((UserRecord) moved).toBuilder().setUntilEpochMillis(user.getUntilEpochMillis()).build()
        : moved;
  }

  private static NavigableSet<Long> times(Snapshot state) throws IOException {
    NavigableSet<Long> times = new TreeSet<>();
    ImageWriter.records(
        state,
        record -> {
          var _ =
              StoredTimes.map(
                  (Message) record,
                  time -> {
                    times.add(time);
                    return time;
                  });
        });
    return times;
  }

  private static Map<Long, Long> moves(NavigableSet<Long> times, Instant from, Instant to) {
    long by = from.toEpochMilli() - to.toEpochMilli();
    long recent = from.minus(RECENT).toEpochMilli();
    long limit = recent - by;
    Map<Long, Long> moves = new HashMap<>();
    // The epoch stands for "not set".
    for (long time : times.tailSet(0L, false).descendingSet()) {
      if (time >= recent) {
        moves.put(time, time - by);
      } else if (time >= limit) {
        moves.put(time, --limit);
      }
    }
    return moves;
  }
}

package dev.swarm.core.report.event;

import dev.swarm.core.Sha256;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.StoredEvent;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import dev.swarm.v1.HistoryEvent;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Stores events, and folds their repetitions. {@link EventRetention} limits their number. */
final class EventHistory {
  /** Each hour has this many events that are alike. The last one counts all further repetitions. */
  static final int ALIKE_MAX = 5;

  /** More than the encoded size of any event. */
  static final int EVENT_BYTES_MAX = 1200;

  private static final int MESSAGE_BYTES_MAX = 400;
  private static final int NAME_BYTES_MAX = 100;
  private static final int DIGEST_CHARS = 20;

  /** A request can have a token or key where a name belongs. */
  private static final Pattern TOKEN = Pattern.compile("(SWM[A-Z]{3}-)[\\w+/=%-]+");

  private final Table<String, StoredEvent> stored;
  private final Instant now;
  private final long index;
  private final Map<String, HistoryEvent> written = new LinkedHashMap<>();
  private int position;

  /** Starts the additions of the Raft entry {@code index}. */
  EventHistory(Snapshot state, Instant now, long index) {
    stored = state.table(StoredKinds.EVENTS);
    this.now = now;
    this.index = index;
  }

  /** Returns the number of events that the Raft entry writes so far. */
  int size() {
    return written.size();
  }

  void add(Occurrence occurrence) {
    HistoryEvent.Builder event = shortened(occurrence.event());
    event.setId(idOf(occurrence)).setSequence(index).setPosition(position++);
    event.setTime(Durations.toWire(now)).setFirstTime(Durations.toWire(now));
    HistoryEvent earlier = find(event.getId());
    if (earlier != null) {
      event.setFirstTime(earlier.getFirstTime()).setCount(earlier.getCount() + event.getCount());
    }
    written.put(event.getId(), event.build());
  }

  /** Replaces a stored event, without repeating it. */
  void replace(HistoryEvent event) {
    written.put(event.getId(), event);
  }

  /** Returns the changes, with the removals that keep the history within its limits first. */
  List<Change> changes() {
    List<Change> changes = new ArrayList<>();
    long added = written.keySet().stream().filter(id -> !stored.contains(id)).count();
    if (stored.size() + added > EventRetention.COUNT_MAX) {
      Map<String, HistoryEvent> all = new HashMap<>(written);
      stored.values().forEach(old -> all.putIfAbsent(old.id(), old.event()));
      for (String id : EventRetention.surplus(all.values(), now)) {
        written.remove(id);
        if (stored.contains(id)) {
          changes.add(new Change.Remove(StoredKinds.EVENTS, id));
        }
      }
    }

    for (HistoryEvent event : written.values()) {
      changes.add(new Change.Put<>(StoredKinds.EVENTS, new StoredEvent(Meta.NONE, event)));
    }
    return changes;
  }

  /** The ID follows from the content and the hour, so a repetition needs no search. */
  private String idOf(Occurrence occurrence) {
    HistoryEvent event = occurrence.event();
    String key =
        String.join(
            "\n",
            now.truncatedTo(ChronoUnit.HOURS).toString(),
            event.getKind(),
            event.getObject(),
            event.getStack(),
            event.getUser(),
            occurrence.likeness());
    String digest = Sha256.hex(key).substring(0, DIGEST_CHARS);
    int number = occurrence.routine() ? ALIKE_MAX : 1;
    while (number < ALIKE_MAX && find(digest + number) != null) {
      number++;
    }
    return digest + number;
  }

  private @Nullable HistoryEvent find(String id) {
    StoredEvent old = stored.get(id);
    return written.getOrDefault(id, old == null ? null : old.event());
  }

  private static HistoryEvent.Builder shortened(HistoryEvent event) {
    return event.toBuilder()
        .setObject(name(event.getObject()))
        .setStack(name(event.getStack()))
        .setUser(name(event.getUser()))
        .setNode(name(event.getNode()))
        .setMessage(text(event.getMessage(), MESSAGE_BYTES_MAX));
  }

  /** Returns a name or an object as the history stores it. */
  static String name(String name) {
    return text(name, NAME_BYTES_MAX);
  }

  private static String text(String text, int bytesMax) {
    return Excerpt.of(Printable.of(TOKEN.matcher(text).replaceAll("$1(hidden)")), bytesMax);
  }
}

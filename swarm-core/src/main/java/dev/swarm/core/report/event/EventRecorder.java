package dev.swarm.core.report.event;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.loop.Draft;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.HistoryEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Adds to a Raft entry the events that its changes cause, so that both are committed together. */
public final class EventRecorder {
  private static final int PER_ENTRY_MAX = 1000;

  /** Enough to remove every event of a full history. */
  private static final int REMOVAL_BYTES = EventRetention.COUNT_MAX * 32;

  private EventRecorder() {}

  /**
   * Call once, after all other changes have been added.
   *
   * @param requests the calls that caused deltas, by their position in {@link Draft#deltas}
   */
  public static void record(Draft draft, Map<Integer, UserRequest> requests) {
    Snapshot state = draft.snapshot();
    if (draft.raisesLevel() || !isOn(state)) {
      return;
    }
    List<Occurrence> found = find(draft.deltas(), requests, state);
    if (found.isEmpty()) {
      return;
    }

    int room = (draft.room() - REMOVAL_BYTES) / EventHistory.EVENT_BYTES_MAX;
    int limit = Math.min(room - 1, PER_ENTRY_MAX);
    EventHistory history = new EventHistory(state, draft.now(), draft.index());
    long omitted = 0;
    for (Occurrence occurrence : found) {
      if (history.size() < limit) {
        history.add(occurrence);
      } else {
        omitted += occurrence.event().getCount();
      }
    }
    if (omitted > 0) {
      String message = "too much happened at the same time, so events were not recorded";
      HistoryEvent event = Occurrence.event("omitted", "swarm", message).setCount(omitted).build();
      history.add(new Occurrence(event, "", true));
    }

    List<Change> changes = history.changes();
    draft.add(changes, draft.encode(changes), (_, _) -> {});
  }

  /** Whether the swarm keeps a history. */
  public static boolean isOn(Snapshot state) {
    return state.cluster().isPresent() && state.has(ClusterFeature.EVENT_HISTORY);
  }

  private static List<Occurrence> find(
      List<Delta> deltas, Map<Integer, UserRequest> requests, Snapshot state) {
    List<Occurrence> found = new ArrayList<>();
    TaskEvents tasks = new TaskEvents(state);
    for (int i = 0; i < deltas.size(); i++) {
      Delta delta = deltas.get(i);
      delta.tasks().forEach(tasks::note);
      UserRequest request = requests.get(i);
      List<Occurrence> own = ObjectEvents.of(delta, request == null ? "" : request.user());
      found.addAll(own);
      if (own.isEmpty() && request != null) {
        request.describe(state).ifPresent(found::add);
      }
    }

    // A failure precedes the rollback that it causes, and a lost task follows its node.
    found.addAll(0, tasks.ended());
    found.addAll(tasks.lost());
    return found;
  }
}

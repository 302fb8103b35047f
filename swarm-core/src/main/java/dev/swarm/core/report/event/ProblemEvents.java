package dev.swarm.core.report.event;

import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.model.StoredEvent;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.HistoryEvent;
import dev.swarm.v1.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records the start and the end of each problem. A new leader finds the open ones in the history.
 */
public final class ProblemEvents {
  /** The time between two health checks, and the longest that a problem lasts before it counts. */
  public static final Duration PERIOD = Duration.ofMinutes(1);

  /** The next check records the rest. */
  private static final int PER_CHECK_MAX = 200;

  private ProblemEvents() {}

  /** Returns the request that compares a health check with the history, and prunes the history. */
  public static Decision<Boolean> record(List<Problem> problems) {
    return (draft, context) -> {
      if (!EventRecorder.isOn(draft)) {
        return Verdict.accept(List.of(), _ -> false);
      }

      List<Change> changes = new ArrayList<>();
      Map<String, HistoryEvent> open = new HashMap<>();
      for (StoredEvent stored : draft.table(StoredKinds.EVENTS).values()) {
        HistoryEvent event = stored.event();
        if (EventRetention.isExpired(event, context.now())) {
          changes.add(new Change.Remove(StoredKinds.EVENTS, event.getId()));
        } else if (event.getOpen()) {
          open.put(event.getProblem() + " " + event.getObject(), event);
        }
      }

      EventHistory history = new EventHistory(draft, context.now(), context.index());
      Set<String> lasting = new HashSet<>();
      for (Problem problem : problems) {
        String key = problem.getKind() + " " + EventHistory.name(problem.getObject());
        if (lasting.add(key)
            && !open.containsKey(key)
            && counts(problem, context.now())
            && history.size() < PER_CHECK_MAX) {
          history.add(start(problem, draft));
        }
      }

      open.keySet().removeAll(lasting);
      open.values().stream()
          .sorted(EventRetention.OLDEST_FIRST)
          .limit(PER_CHECK_MAX / 2)
          .forEach(start -> end(start, history));
      changes.addAll(history.changes());
      return Verdict.accept(changes, _ -> true);
    };
  }

  private static boolean counts(Problem problem, Instant now) {
    Duration age = Duration.between(Durations.toJava(problem.getSince()), now);
    return problem.getSeverity() != Problem.Severity.INFO
        && problem.getCausedBy().isEmpty()
        && (ProblemKind.of(problem).delay().isZero() || age.compareTo(PERIOD) >= 0);
  }

  private static Occurrence start(Problem problem, Snapshot state) {
    HistoryEvent event =
        Occurrence.event("problem", problem.getObject(), ResponseFilter.text(problem.getSummary()))
            .setStack(Occurrence.stackOf(problem.getObject(), state))
            .setProblem(problem.getKind())
            .setOpen(true)
            .build();
    return new Occurrence(event, problem.getKind(), false);
  }

  private static void end(HistoryEvent start, EventHistory history) {
    history.replace(start.toBuilder().setOpen(false).build());
    history.add(
        Occurrence.of(
            Occurrence.event("problem-ended", start.getObject(), start.getProblem())
                .setStack(start.getStack())
                .setProblem(start.getProblem())));
  }
}

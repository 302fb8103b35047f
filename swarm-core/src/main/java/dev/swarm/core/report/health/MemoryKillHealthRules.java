package dev.swarm.core.report.health;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.StoredEvent;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.TableIndex;
import dev.swarm.v1.HistoryEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports the services with a task that was recently killed for lack of memory. It reads the event
 * history, because the task may have left the task history.
 */
final class MemoryKillHealthRules {
  private static final Duration REPORTED_FOR = Duration.ofMinutes(10);

  /** An update may be the remedy, but the problem must last long enough to cause an alert. */
  private static final Duration REPORTED_AT_LEAST = Duration.ofMinutes(1);

  private static final TableIndex<StoredEvent, Boolean> KILLS =
      TableIndex.where(stored -> stored.event().getOutOfMemory());

  private MemoryKillHealthRules() {}

  static void check(Snapshot state, Instant now, ProblemList problems) {
    Map<String, HistoryEvent> latest = new TreeMap<>();
    state
        .table(StoredKinds.EVENTS)
        .in(KILLS, true)
        .map(StoredEvent::event)
        .sorted(
            Comparator.comparingLong(HistoryEvent::getSequence).thenComparing(HistoryEvent::getId))
        .forEach(kill -> latest.put(kill.getObject().substring("service/".length()), kill));

    latest.forEach((name, kill) -> {
      if (state.serviceNamed(name).filter(service -> isRecent(kill, service, now)).isPresent()) {
        problems.add(
            ProblemKind.TASK_OUT_OF_MEMORY,
            name,
            "service %s ran out of memory on node %s (%s)"
                .formatted(name, kill.getNode(), kill.getMessage()),
            "see how often with 'swarm events %s'; raise the limit with 'swarm service update --limit-memory=SIZE %s', or free memory on the node"
                .formatted(name, name));
      }
    });
  }

  private static boolean isRecent(HistoryEvent kill, Service service, Instant now) {
    boolean updated = JobRuns.editedVersion(service) >= kill.getSequence();
    return Durations.toJava(kill.getTime())
        .plus(updated ? REPORTED_AT_LEAST : REPORTED_FOR)
        .isAfter(now);
  }
}

package dev.swarm.cli.sim.outcome;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A period in which faults kept a node from the managers. Faults count as one outage if the node
 * had no time to reconnect between them.
 */
record Outage(Duration from, Duration until) {
  private static final Duration BRIEF = Duration.ofSeconds(25);

  /** The time that a node gets to reconnect. */
  private static final Duration RECONNECTION = Duration.ofSeconds(3);

  /** Returns the outages of a host. A manager's fault can cut off every host. */
  static List<Outage> of(RunHistory history, String host) {
    List<Outage> outages = new ArrayList<>();
    history
        .operations()
        .filter(one -> one.line().isFault() && one.mayHaveEffect())
        .filter(
            fault ->
                fault.mentions(host)
                    || fault.line().operands().stream()
                        .anyMatch(name -> name.startsWith("manager")))
        .forEach(
            fault -> {
              Outage next = new Outage(fault.began(), fault.ended());
              if (!outages.isEmpty() && next.from.compareTo(outages.getLast().reconnected()) <= 0) {
                Outage last = outages.removeLast();
                next = new Outage(last.from, Collections.max(List.of(last.until, next.until)));
              }
              outages.add(next);
            });
    return outages;
  }

  Duration reconnected() {
    return until.plus(RECONNECTION);
  }

  Duration length() {
    return until.minus(from);
  }

  boolean isBrief() {
    return length().compareTo(BRIEF) <= 0;
  }

  boolean overlaps(Duration start, Duration end) {
    return from.compareTo(end) <= 0 && reconnected().compareTo(start) >= 0;
  }
}

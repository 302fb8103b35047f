package dev.swarm.cli.sim.outcome;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A period in which faults kept a node from the managers. Faults count as one outage if the node
 * had no time to reconnect between them.
 */
record Outage(Duration from, Duration until) {
  private static final Duration BRIEF = Duration.ofSeconds(25);

  /** The time that a node gets to reconnect. */
  private static final Duration RECONNECTION = Duration.ofSeconds(3);

  /** A fault that lasts for the whole run can keep a node from registering for this much longer. */
  private static final Duration HINDERED = Duration.ofSeconds(12);

  /** Returns the outages of a host. A manager's fault can cut off every host. */
  static List<Outage> of(RunHistory history, String host) {
    boolean hindered = isHindered(history);
    return merged(
        history
            .operations()
            .filter(one -> one.line().isFault() && one.mayHaveEffect())
            .filter(fault ->
                fault.mentions(host)
                    || fault.line().operands().stream()
                        .anyMatch(name -> name.startsWith("manager")))
            .map(fault ->
                new Outage(
                    fault.began(), hindered ? fault.ended().plus(HINDERED) : fault.ended())));
  }

  /** Returns the periods in which the host itself had a fault, or really had no session. */
  static List<Outage> own(RunHistory history, String host) {
    return merged(
        Stream.concat(
                history
                    .operations()
                    .filter(
                        one -> one.line().isFault() && one.mayHaveEffect() && one.mentions(host))
                    .map(fault -> new Outage(fault.began(), fault.ended())),
                history.withoutSession(host).stream())
            .sorted(Comparator.comparing(Outage::from)));
  }

  private static List<Outage> merged(Stream<Outage> byStart) {
    List<Outage> outages = new ArrayList<>();
    for (Outage next : byStart.toList()) {
      if (!outages.isEmpty() && next.from.compareTo(outages.getLast().reconnected()) <= 0) {
        Outage last = outages.removeLast();
        outages.add(new Outage(last.from, Collections.max(List.of(last.until, next.until))));
      } else {
        outages.add(next);
      }
    }
    return outages;
  }

  /** Whether a fault that lasts for the whole run can keep nodes from registering. */
  static boolean isHindered(RunHistory history) {
    return history
        .operations()
        .anyMatch(one ->
            one.is("cluster")
                && Stream.of("no-forwarding", "unknown-outcomes", "slow-disks")
                    .anyMatch(one.line()::has));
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

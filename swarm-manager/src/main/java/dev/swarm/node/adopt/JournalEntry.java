package dev.swarm.node.adopt;

import java.time.Duration;
import java.util.List;

/**
 * The durable record of an adoption. It contains no secrets.
 *
 * @param awaited the IDs of the other nodes that were Ready under Docker
 */
record JournalEntry(Step step, AdoptionStatus.Source source, List<String> awaited, Duration grace) {
  /** The constant names are stored. */
  enum Step {
    /** Docker's directory may have been set aside. This node's own files may be incomplete. */
    STARTED,
    /** This node's files are complete, and orchestration is paused. */
    IMPORTED,
    /** Orchestration has resumed. A worker skips {@link #IMPORTED}. */
    RESUMED,
    REVERTING,
    FINISHING,
    FINISHED
  }

  JournalEntry {
    awaited = List.copyOf(awaited);
  }

  JournalEntry at(Step next) {
    return new JournalEntry(next, source, awaited, grace);
  }

  JournalEntry withGrace(Duration period) {
    return new JournalEntry(step, source, awaited, period);
  }
}

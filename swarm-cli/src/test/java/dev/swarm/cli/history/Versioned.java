package dev.swarm.cli.history;

import java.util.Optional;

/**
 * Models an Engine API object for the linearizability check: it is created once, and an update
 * succeeds only with the current version. Versions increase. A write does not return the new
 * version, so the model learns it from the next read.
 */
sealed interface Versioned {
  record Absent() implements Versioned {}

  /**
   * @param version 0 until a read reveals it
   * @param above an exclusive lower bound for a version that is still unknown
   */
  record Present(String value, long version, long above) implements Versioned {
    private boolean canBe(long seen) {
      return version == 0 ? seen > above : seen == version;
    }
  }

  static Optional<Versioned> after(Versioned before, Call what) {
    return switch (what) {
      case Call.Create create -> created(before, create);
      case Call.Update update -> updated(before, update);
      case Call.Read read -> read(before, read);
    };
  }

  private static Optional<Versioned> created(Versioned before, Call.Create create) {
    return switch (create.answer()) {
      case DONE, UNKNOWN ->
          before instanceof Absent
              ? Optional.of(new Present(create.value(), 0, 0))
              : Optional.empty();
      case REFUSED -> Optional.of(before).filter(Present.class::isInstance);
    };
  }

  private static Optional<Versioned> updated(Versioned before, Call.Update update) {
    if (!(before instanceof Present now)) {
      return Optional.empty();
    }
    return switch (update.answer()) {
      case DONE, UNKNOWN ->
          now.canBe(update.version())
              ? Optional.of(new Present(update.value(), 0, update.version()))
              : Optional.empty();
      case REFUSED -> now.version() == update.version() ? Optional.empty() : Optional.of(now);
    };
  }

  private static Optional<Versioned> read(Versioned before, Call.Read read) {
    return switch (before) {
      case Absent absent -> read.seen().isEmpty() ? Optional.of(absent) : Optional.empty();
      case Present now ->
          read.seen()
              .filter(seen -> seen.value().equals(now.value()) && now.canBe(seen.version()))
              .map(seen -> new Present(now.value(), seen.version(), 0));
    };
  }
}

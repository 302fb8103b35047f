package dev.swarm.cli.history;

import java.util.Optional;

/**
 * Models an Engine API object for the linearizability check: it is created once, and an update
 * succeeds only with the current version. Versions increase. A write does not return the new
 * version, so the model learns it from the next read.
 */
sealed interface VersionedObjectModel {
  record Absent() implements VersionedObjectModel {}

  /**
   * @param version 0 until a read reveals it
   * @param above an exclusive lower bound for a version that is still unknown
   */
  record Present(String value, long version, long above) implements VersionedObjectModel {
    private boolean canBe(long seen) {
      return version == 0 ? seen > above : seen == version;
    }
  }

  static Optional<VersionedObjectModel> after(VersionedObjectModel before, ClientCall what) {
    return switch (what) {
      case ClientCall.Create create -> created(before, create);
      case ClientCall.Update update -> updated(before, update);
      case ClientCall.Read read -> read(before, read);
    };
  }

  private static Optional<VersionedObjectModel> created(
      VersionedObjectModel before, ClientCall.Create create) {
    return switch (create.answer()) {
      case DONE, UNKNOWN ->
          before instanceof Absent
              ? Optional.of(new Present(create.value(), 0, 0))
              : Optional.empty();
      case REFUSED -> Optional.of(before).filter(Present.class::isInstance);
    };
  }

  private static Optional<VersionedObjectModel> updated(
      VersionedObjectModel before, ClientCall.Update update) {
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

  private static Optional<VersionedObjectModel> read(
      VersionedObjectModel before, ClientCall.Read read) {
    return switch (before) {
      case Absent absent -> read.seen().isEmpty() ? Optional.of(absent) : Optional.empty();
      case Present now ->
          read.seen()
              .filter(versionedValue ->
                  versionedValue.value().equals(now.value()) && now.canBe(versionedValue.version()))
              .map(versionedValue -> new Present(now.value(), versionedValue.version(), 0));
    };
  }
}

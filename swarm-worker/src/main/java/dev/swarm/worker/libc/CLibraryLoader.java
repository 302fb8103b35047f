package dev.swarm.worker.libc;

import java.util.Optional;

/**
 * Loads the implementation in {@code src/main/java25}. Its class is in the jar's ordinary
 * directory, because a fat jar usually loses the manifest entry that enables versioned directories.
 */
final class CLibraryLoader {
  static final Optional<CLibrary> LIBRARY = load();

  private CLibraryLoader() {}

  private static Optional<CLibrary> load() {
    if (Runtime.version().feature() < 25) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          Class.forName("dev.swarm.worker.libc.ForeignCLibrary")
              .asSubclass(CLibrary.class)
              .getDeclaredConstructor()
              .newInstance());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot load swarm-worker's binding to the C library", e);
    }
  }
}

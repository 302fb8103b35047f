package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.KernelState;
import dev.swarm.worker.network.KernelReader.Reading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Reads a network namespace again only if it may have changed, because that takes three processes.
 * Use one dedicated platform thread; only {@link #close} is thread-safe.
 */
final class KernelStateCache implements AutoCloseable {
  static final Path NAMESPACES = Path.of("/run/netns");

  private final KernelReader reader;
  private final SortedMap<String, Reading> readings = new TreeMap<>();
  private final Map<String, KernelWatch> watches = new HashMap<>();
  private Optional<KernelState> combined = Optional.empty();
  private boolean closed;

  KernelStateCache(KernelReader reader) {
    this.reader = reader;
  }

  /** Returns the same as {@link KernelReader#read}. */
  KernelState read(String prefix) throws KernelException {
    SortedSet<String> names = names(prefix);
    List.copyOf(readings.keySet()).stream()
        .filter(name -> !names.contains(name) || !isQuiet(name))
        .forEach(this::forget);
    for (String name : names) {
      if (!readings.containsKey(name)) {
        readOne(name);
      }
    }
    if (combined.isEmpty()) {
      combined = Optional.of(KernelReader.combine(readings));
    }
    return combined.get();
  }

  /** Reads one namespace that is new or {@linkplain #forget forgotten}, or returns false. */
  boolean readAhead(String prefix) throws KernelException {
    Optional<String> unread =
        names(prefix).stream().filter(name -> !readings.containsKey(name)).findFirst();
    if (unread.isPresent()) {
      readOne(unread.get());
    }
    return unread.isPresent();
  }

  private void readOne(String name) throws KernelException {
    Optional<Reading> reading = Optional.empty();
    watch(name);
    try {
      reading = reader.readOne(name);
    } finally {
      reading.ifPresentOrElse(read -> readings.put(name, read), () -> forget(name));
      combined = Optional.empty();
    }
  }

  private static SortedSet<String> names(String prefix) throws KernelException {
    SortedSet<String> names = new TreeSet<>(List.of(KernelState.HOST));
    try (Stream<Path> files = Files.list(NAMESPACES)) {
      files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith(prefix))
          .forEach(names::add);
    } catch (NoSuchFileException ignored) {
      // The first named namespace creates the directory.
    } catch (IOException e) {
      throw new KernelException("cannot list the network namespaces: " + e.getMessage());
    }
    return names;
  }

  private synchronized void watch(String name) {
    if (!closed) {
      watches.put(name, new KernelWatch(name));
    }
  }

  private synchronized boolean isQuiet(String name) {
    KernelWatch watch = watches.get(name);
    return watch != null && watch.isQuiet();
  }

  /** Call before a namespace is changed or deleted. */
  synchronized void forget(String name) {
    Optional.ofNullable(watches.remove(name)).ifPresent(KernelWatch::close);
    readings.remove(name);
    combined = Optional.empty();
  }

  @Override
  public synchronized void close() {
    closed = true;
    watches.values().forEach(KernelWatch::close);
    watches.clear();
  }
}

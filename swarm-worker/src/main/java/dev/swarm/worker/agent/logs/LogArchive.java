package dev.swarm.worker.agent.logs;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.wire.KeptLogs;
import dev.swarm.host.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * Stores the logs of removed tasks, in one directory for each service. At a limit, the service that
 * uses the most loses its oldest segment, so no service evicts one that uses less.
 *
 * <p>Like the engine's own logs, the files are not synced, which would delay the Raft log on the
 * same disk. A reader reports a file that a power failure has damaged. Calls block. Thread-safe.
 */
public final class LogArchive {
  static final int DISK_PERCENT = 5;

  /** Limits the index to about 8 MB of heap. A task that fails every 5 s needs 34,560. */
  static final int SEGMENTS_MAX = 40_000;

  /** The archive shrinks before the node reports a low disk, but not below this size. */
  private static final long BYTES_MIN = 16 << 20;

  private static final long FREE_BYTES_MIN = 4L << 30;
  private static final int REMOVED_SERVICES_MAX = 1000;
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9][\\w-]{0,63}");

  /** The size of the file system. */
  record Space(long totalBytes, long freeBytes) {}

  /** What the archive has and lacks of one service. */
  record Contents(List<LogSegment> segments, Map<LogLoss, Instant> losses) {}

  private final Path root;
  private final Clock clock;
  private final Supplier<Space> space;
  private final int segmentsMax;
  private final Map<String, ServiceLogDirectory> services = new TreeMap<>();

  /** The node may still have tasks of these services. */
  private final SequencedSet<String> removed = new LinkedHashSet<>();

  private boolean loaded;
  private volatile boolean closed;

  public LogArchive(Path root, Clock clock) {
    this(root, clock, () -> measure(root.toFile()), SEGMENTS_MAX);
  }

  LogArchive(Path root, Clock clock, Supplier<Space> space, int segmentsMax) {
    this.root = root;
    this.clock = clock;
    this.space = space;
    this.segmentsMax = segmentsMax;
  }

  private static Space measure(File directory) {
    return new Space(directory.getTotalSpace(), directory.getUsableSpace());
  }

  /**
   * Enables the archive and deletes the logs of removed services. An empty list starts a session,
   * whose managers may have restored a removed service from a backup.
   *
   * @param running the services of the node's tasks
   * @return the other services that have or may get logs here
   */
  synchronized Set<String> sync(List<String> removedServices, Set<String> running)
      throws IOException {
    if (closed) {
      return Set.of();
    }
    DurableFiles.createDirectory(root);
    load();
    if (removedServices.isEmpty()) {
      removed.clear();
    }
    for (String id : removedServices) {
      removed.addLast(id);
      if (removed.size() > REMOVED_SERVICES_MAX) {
        removed.removeFirst();
      }
      delete(id);
    }
    Set<String> held = new TreeSet<>(running);
    held.addAll(services.keySet());
    held.removeAll(removed);
    return held;
  }

  /** Whether a leader has enabled the archive, and the service is not known to be removed. */
  synchronized boolean accepts(String serviceId) {
    return !closed
        && !removed.contains(serviceId)
        && ID.matcher(serviceId).matches()
        && Files.isDirectory(root);
  }

  /** Adds a segment, unless the archive no longer {@link #accepts} the service. */
  synchronized void add(
      String serviceId, String taskId, Instant oldest, Instant newest, byte[] content)
      throws IOException {
    if (!accepts(serviceId)) {
      return;
    }
    ServiceLogDirectory service = directory(serviceId);
    long bytesMax = bytesMax();
    LogSegment segment =
        new LogSegment(
            taskId,
            LogSegment.nanos(oldest),
            LogSegment.nanos(newest),
            service.nextNumber(),
            content.length);
    service.index(segment);
    evict(bytesMax);
    if (service.segments().contains(segment)) {
      service.write(segment, content);
    }
  }

  synchronized void recordLoss(String serviceId, LogLoss loss, Instant until) throws IOException {
    if (accepts(serviceId)) {
      directory(serviceId).recordLoss(loss, until);
    }
  }

  /** Returns the time of the task's last line in the archive. */
  synchronized Optional<Instant> newest(String serviceId, String taskId) throws IOException {
    for (LogSegment segment : existing(serviceId).segments().reversed()) {
      if (segment.taskId().equals(taskId)) {
        return Optional.of(segment.newest());
      }
    }
    return Optional.empty();
  }

  synchronized Contents contents(String serviceId) throws IOException {
    ServiceLogDirectory service = existing(serviceId);
    return new Contents(List.copyOf(service.segments()), new TreeMap<>(service.losses()));
  }

  /** Opens a segment of {@link #contents}, which may have been deleted since. */
  InputStream open(String serviceId, LogSegment segment) throws IOException {
    return Files.newInputStream(root.resolve(serviceId).resolve(segment.fileName()));
  }

  /** Deletes the expired lines, and frees space that other files have come to need. */
  synchronized void sweep() throws IOException {
    if (closed) {
      return;
    }
    load();
    Instant oldest = clock.now().minus(KeptLogs.RETENTION);
    for (var service : new TreeMap<>(services).entrySet()) {
      if (!service.getValue().expire(oldest)) {
        delete(service.getKey());
      }
    }
    evict(bytesMax());
  }

  /** Starts no further write. Does not block. */
  void close() {
    closed = true;
  }

  /** Ends all writes and deletes all logs, when the node leaves its swarm. */
  synchronized void discard() throws IOException {
    closed = true;
    load();
    for (String id : List.copyOf(services.keySet())) {
      delete(id);
    }
  }

  private long bytesMax() {
    Space now = space.get();
    long reserve = Math.min(FREE_BYTES_MIN, now.totalBytes() / 10);
    long available = total(ServiceLogDirectory::bytes) + now.freeBytes() - reserve;
    return Math.min(now.totalBytes() / 100 * DISK_PERCENT, Math.max(BYTES_MIN, available));
  }

  private void evict(long bytesMax) throws IOException {
    evict(ServiceLogDirectory::bytes, bytesMax);
    evict(service -> service.segments().size(), segmentsMax);
  }

  private void evict(ToLongFunction<ServiceLogDirectory> usage, long limit) throws IOException {
    while (total(usage) > limit) {
      Collections.max(services.values(), Comparator.comparingLong(usage)).evictOldest();
    }
  }

  private long total(ToLongFunction<ServiceLogDirectory> usage) {
    return services.values().stream().mapToLong(usage).sum();
  }

  private void delete(String serviceId) throws IOException {
    ServiceLogDirectory service = services.get(serviceId);
    if (service != null) {
      service.delete();
      services.remove(serviceId);
    }
  }

  private ServiceLogDirectory directory(String serviceId) throws IOException {
    load();
    return services.computeIfAbsent(serviceId, id -> new ServiceLogDirectory(root.resolve(id)));
  }

  /** Returns an empty index for an unknown service, whose ID must not become a path. */
  private ServiceLogDirectory existing(String serviceId) throws IOException {
    load();
    return services.getOrDefault(serviceId, new ServiceLogDirectory(root));
  }

  private void load() throws IOException {
    if (loaded || !Files.isDirectory(root)) {
      return;
    }
    try (DirectoryStream<Path> directories = Files.newDirectoryStream(root, Files::isDirectory)) {
      for (Path directory : directories) {
        ServiceLogDirectory service = new ServiceLogDirectory(directory);
        service.load();
        services.put(directory.getFileName().toString(), service);
      }
    }
    loaded = true;
  }
}

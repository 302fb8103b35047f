package dev.swarm.worker.agent.logs;

import dev.swarm.host.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One service's files in the {@link LogArchive}, and their index. Each kind of loss is an empty
 * file, which needs no free block. Not thread-safe.
 */
final class ServiceLogDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceLogDirectory.class);
  private static final Pattern LOSS = Pattern.compile("lost\\.([A-Z_]+)\\.(\\d{1,19})");

  private final Path path;
  private final NavigableSet<LogSegment> segments = new TreeSet<>(LogSegment.OLDEST_FIRST);
  private final Map<LogLoss, Instant> losses = new EnumMap<>(LogLoss.class);
  private long bytes;
  private long lastNumber;

  ServiceLogDirectory(Path path) {
    this.path = path;
  }

  /** Reads the index, and deletes the files that a crash left unfinished. */
  void load() throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
      for (Path file : files) {
        String name = file.getFileName().toString();
        Optional<LogSegment> segment = LogSegment.parse(name, Files.size(file));
        if (segment.isPresent()) {
          index(segment.get());
        } else if (!loadLoss(name)) {
          Files.delete(file);
        }
      }
    }
  }

  private boolean loadLoss(String fileName) {
    Matcher name = LOSS.matcher(fileName);
    if (!name.matches()) {
      return false;
    }
    Instant until = Instant.EPOCH.plusNanos(Long.parseUnsignedLong(name.group(2)));
    for (LogLoss loss : LogLoss.values()) {
      if (loss.name().equals(name.group(1))) {
        losses.merge(loss, until, (one, other) -> one.isAfter(other) ? one : other);
        return true;
      }
    }
    return false;
  }

  NavigableSet<LogSegment> segments() {
    return segments;
  }

  Map<LogLoss, Instant> losses() {
    return losses;
  }

  long bytes() {
    return bytes;
  }

  long nextNumber() {
    return lastNumber + 1;
  }

  void index(LogSegment segment) {
    segments.add(segment);
    bytes += segment.bytesOnDisk();
    lastNumber = Math.max(lastNumber, segment.number());
  }

  /** Writes an indexed segment. A failure removes the segment from the index. */
  void write(LogSegment segment, byte[] content) throws IOException {
    Path unfinished = path.resolve(segment.fileName() + DurableFiles.UNFINISHED);
    try {
      createDirectory();
      try (OutputStream out = Channels.newOutputStream(DurableFiles.create(unfinished))) {
        out.write(content);
      }
      Files.move(unfinished, path.resolve(segment.fileName()), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      unindex(segment);
      Files.deleteIfExists(unfinished);
      throw e;
    }
  }

  private void createDirectory() throws IOException {
    // Creating the parents too could bring back the directory of a node that has left its swarm.
    if (Files.isDirectory(path.resolveSibling("."))) {
      DurableFiles.createDirectory(path);
    }
  }

  private void unindex(LogSegment segment) {
    segments.remove(segment);
    bytes -= segment.bytesOnDisk();
  }

  void evictOldest() throws IOException {
    recordLoss(LogLoss.EVICTED, segments.getFirst().newest());
    deleteOldest();
  }

  private void deleteOldest() throws IOException {
    LogSegment oldest = segments.getFirst();
    unindex(oldest);
    Files.deleteIfExists(path.resolve(oldest.fileName()));
  }

  /** If the disk takes no file, the loss is reported only until the daemon restarts. */
  void recordLoss(LogLoss loss, Instant until) {
    Instant before = losses.get(loss);
    if (before != null && !until.isAfter(before)) {
      return;
    }
    losses.put(loss, until);
    try {
      if (before != null && Files.exists(file(loss, before))) {
        Files.move(file(loss, before), file(loss, until), StandardCopyOption.ATOMIC_MOVE);
      } else {
        createDirectory();
        DurableFiles.create(file(loss, until)).close();
      }
    } catch (IOException e) {
      LOG.debug("cannot record a loss of log lines in {}", path, e);
    }
  }

  private Path file(LogLoss loss, Instant until) {
    return path.resolve("lost." + loss.name() + "." + LogSegment.nanos(until));
  }

  /**
   * Deletes the segments that end before {@code time}, and returns whether anything newer remains.
   */
  boolean expire(Instant time) throws IOException {
    while (!segments.isEmpty() && segments.getFirst().newest().isBefore(time)) {
      deleteOldest();
    }
    return !segments.isEmpty() || losses.values().stream().anyMatch(time::isBefore);
  }

  void delete() throws IOException {
    if (!Files.isDirectory(path)) {
      return;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    Files.delete(path);
  }
}

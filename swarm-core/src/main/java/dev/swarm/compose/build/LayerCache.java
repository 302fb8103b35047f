package dev.swarm.compose.build;

import dev.swarm.core.Sha256;
import dev.swarm.host.tar.TarEdits;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the archive from which a directory last became an image layer. A later build adds the same
 * archive again, which gives the same layer, and then a small layer with the edits since. Without
 * the cache, or if it fails, a build adds the present archive.
 */
public final class LayerCache {
  /** A smaller archive is not worth a second layer. */
  private static final long ARCHIVE_BYTES_MIN = 1 << 20;

  private static final long CACHE_BYTES_MAX = 2L << 30;

  /**
   * The edits since the cached archive may take at most this fraction (1/N) of the archive's size.
   * Each build stores all those edits again, so beyond that the archive is replaced.
   */
  private static final int EDITS_FRACTION = 10;

  private final Path directory;
  private final long bytesMax;

  LayerCache(Path directory, long bytesMax) {
    this.directory = directory;
    this.bytesMax = bytesMax;
  }

  /** Returns the user's cache, if the environment names a directory for it. */
  public static Optional<LayerCache> of(Map<String, String> environment) {
    try {
      return userCaches(environment)
          .map(caches -> new LayerCache(caches.resolve("swarm/layers"), CACHE_BYTES_MAX));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  private static Optional<Path> userCaches(Map<String, String> environment) {
    for (String variable : List.of("XDG_CACHE_HOME", "LOCALAPPDATA")) {
      Optional<Path> caches = directory(environment, variable);
      if (caches.isPresent()) {
        return caches;
      }
    }
    return directory(environment, "HOME").map(home -> home.resolve(".cache"));
  }

  private static Optional<Path> directory(Map<String, String> environment, String variable) {
    return Optional.of(Path.of(environment.getOrDefault(variable, ""))).filter(Path::isAbsolute);
  }

  /**
   * Returns the archives that a build must extract for a directory: {@code archive}, or the kept
   * one and any edits. The last two are written to the existing files {@code base} and {@code
   * edits}.
   *
   * @param key identifies the directory
   */
  public List<Path> split(String key, Path archive, Path base, Path edits) throws IOException {
    long size = Files.size(archive);
    if (size < ARCHIVE_BYTES_MIN || size > bytesMax) {
      return List.of(archive);
    }
    Path kept = directory.resolve(Sha256.hex(key) + ".tar");
    Optional<TarEdits> since =
        compare(kept, base, archive).filter(found -> found.bytes() <= size / EDITS_FRACTION);
    if (since.isEmpty()) {
      keep(archive, kept);
      return List.of(archive);
    }
    var _ = kept.toFile().setLastModified(archive.toFile().lastModified());
    if (since.get().isEmpty()) {
      return List.of(base);
    }
    try (OutputStream out = Files.newOutputStream(edits)) {
      since.get().write(out);
    }
    return List.of(base, edits);
  }

  /** Compares a private copy, because another build may replace the kept archive. */
  private static Optional<TarEdits> compare(Path kept, Path copy, Path archive) {
    try {
      copy(kept, copy);
      return TarEdits.between(copy, archive);
    } catch (IOException missingOrDamaged) {
      return Optional.empty();
    }
  }

  private void keep(Path archive, Path kept) {
    try {
      Files.createDirectories(directory);
      // Only the user can read a temporary file.
      Path unfinished = Files.createTempFile(directory, "new", ".tmp");
      try {
        copy(archive, unfinished);
        Files.move(unfinished, kept, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(unfinished);
      }
      evict();
    } catch (IOException ignored) {
      // The next build adds its whole archive again.
    }
  }

  /** Keeps the permissions of the existing target. */
  private static void copy(Path source, Path target) throws IOException {
    try (OutputStream out = Files.newOutputStream(target)) {
      Files.copy(source, out);
    }
  }

  /** Deletes the least recently used files beyond the size limit. */
  private void evict() throws IOException {
    Map<Path, Long> lastUsed = new HashMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      files.forEach(file -> lastUsed.put(file, file.toFile().lastModified()));
    }
    List<Map.Entry<Path, Long>> files = new ArrayList<>(lastUsed.entrySet());
    files.sort(Map.Entry.comparingByValue());
    long bytes = 0;
    for (Map.Entry<Path, Long> file : files.reversed()) {
      bytes += file.getKey().toFile().length();
      if (bytes > bytesMax) {
        Files.deleteIfExists(file.getKey());
      }
    }
  }
}

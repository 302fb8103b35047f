package dev.swarm.compose.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.swarm.compose.file.ComposeObjectConverter;
import dev.swarm.core.Sha256;
import dev.swarm.host.tar.LocalTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Computes the fingerprints by which a checkout's record recognizes a version of a file, an image
 * or a service. The fingerprint of a text or of a file's content never equals {@link #NONE}.
 */
public final class Fingerprints {
  /** Stands for a file that is missing or unreadable. */
  static final long NONE = 0;

  private Fingerprints() {}

  public static long of(String text) {
    return of(text.getBytes(UTF_8));
  }

  private static long of(byte[] content) {
    return ByteBuffer.wrap(Sha256.start().digest(content)).getLong() | 1;
  }

  /**
   * Returns a fingerprint of the file's content, which is the same in every checkout. Returns
   * {@link #NONE} for anything but a readable file that fits in a config.
   */
  static long ofContent(Path file) {
    try {
      return Files.isRegularFile(file) && Files.size(file) >> 10 < ComposeObjectConverter.CONFIG_KIB
          ? of(Files.readAllBytes(file))
          : NONE;
    } catch (IOException e) {
      return NONE;
    }
  }

  /** Returns a hash of a file's mode and owner; 0 if they are unavailable. */
  static int ofAccess(Path file) {
    try {
      return LocalTree.isUnix(file)
          ? new TreeMap<>(Files.readAttributes(file, "unix:mode,uid,gid")).toString().hashCode()
          : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  /** Whether a file, or anything in a directory, changed after a time in nanoseconds since 1970. */
  static boolean isTreeNewer(Path source, long time) {
    try (Stream<Path> tree = Files.walk(source.toRealPath())) {
      return tree.anyMatch(path -> modified(path) > time);
    } catch (IOException | UncheckedIOException e) {
      return true;
    }
  }

  /**
   * Returns a file's modification time, in nanoseconds since 1970. For a missing file, returns that
   * of the nearest existing parent, which changed when the file was deleted.
   */
  static long modified(Path file) {
    for (Path at = file; at != null; at = at.getParent()) {
      try {
        return Files.getLastModifiedTime(at, LinkOption.NOFOLLOW_LINKS).to(TimeUnit.NANOSECONDS);
      } catch (IOException missing) {
        // Tries the parent.
      }
    }
    return 0;
  }
}

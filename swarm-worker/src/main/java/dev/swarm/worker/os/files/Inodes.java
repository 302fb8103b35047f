package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A filesystem's free and total inodes; both are 0 if it has no limit, or cannot be examined. */
public record Inodes(long free, long total) {
  public static final Inodes UNKNOWN = new Inodes(0, 0);

  // Offsets in struct statfs.
  private static final int F_FILES = 40;
  private static final int F_FFREE = 48;

  /** Shared, because an idle daemon would collect its native buffers late. */
  private static @Nullable Linux linux;

  /** Examines the filesystem that holds the directory. May block. */
  public static synchronized Inodes of(String directory) {
    try {
      if (linux == null) {
        linux = new Linux();
      }
      long path = linux.text(new String(directory.getBytes(UTF_8), ISO_8859_1));
      long result = linux.call(Linux.Call.STATFS, path, linux.bufferAddress, 0, 0, 0);
      long free = linux.buffer.getLong(F_FFREE); // -1 on some network filesystems
      return result < 0 || free < 0 ? UNKNOWN : new Inodes(free, linux.buffer.getLong(F_FILES));
    } catch (IOException e) {
      return UNKNOWN;
    }
  }
}

package dev.swarm.host;

import dev.swarm.core.base.io.Reason;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Predicate;

/** Creates a client's temporary files that can be as large as an image. */
public final class LargeTemporaryFiles {
  private static final Path ON_DISK = Path.of("/var/tmp");

  private LargeTemporaryFiles() {}

  public static Path create(String prefix, String suffix) throws IOException {
    Path directory = directory();
    try {
      return Files.createTempFile(directory, prefix, suffix);
    } catch (FileSystemException e) {
      throw new IOException(
          "cannot create a temporary file in %s (%s); set TMPDIR to a writable directory"
              .formatted(directory, Reason.of(e)),
          e);
    }
  }

  /** Adds the directory to a failure that a full disk has caused. */
  public static IOException explain(IOException failure) {
    String reason = Reason.of(failure);
    return reason.matches("(?is).*(no space left|quota exceeded|not enough space).*")
            && !reason.contains("TMPDIR")
        ? new IOException(
            "%s. The temporary files are in %s; free space there, or set TMPDIR to another directory"
                .formatted(reason, directory()),
            failure)
        : failure;
  }

  private static Path directory() {
    return choose(
        Objects.requireNonNullElse(System.getenv("TMPDIR"), ""),
        Path.of(System.getProperty("java.io.tmpdir")),
        LargeTemporaryFiles::isInMemory);
  }

  /** Java ignores {@code TMPDIR} on Linux, and its default is in memory on some distributions. */
  static Path choose(String variable, Path standard, Predicate<Path> inMemory) {
    if (!variable.isEmpty()) {
      return Path.of(variable);
    }
    return standard.equals(Path.of("/tmp"))
            && inMemory.test(standard)
            && Files.isWritable(ON_DISK)
            && !inMemory.test(ON_DISK)
        ? ON_DISK
        : standard;
  }

  private static boolean isInMemory(Path directory) {
    try {
      return Files.getFileStore(directory).type().matches("tmpfs|ramfs");
    } catch (IOException e) {
      return false;
    }
  }
}

package dev.swarm.worker.lifecycle;

import dev.swarm.core.api.CommandLineError;
import dev.swarm.core.base.io.Reason;
import dev.swarm.worker.api.SwarmException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** An exclusive file lock that keeps a second node out of a data directory. */
final class DirectoryLock implements AutoCloseable {
  private static final Set<StandardOpenOption> OPEN_OPTIONS =
      Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  /**
   * The directories that this JVM has locked. A second node must not even open the lock file:
   * closing any descriptor of a file releases all of the process's POSIX locks on it.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final FileChannel channel;

  private DirectoryLock(Path directory, FileChannel channel) {
    this.directory = directory;
    this.channel = channel;
  }

  static DirectoryLock acquire(Path dataDir) throws IOException {
    Optional<DirectoryLock> lock;
    try {
      Files.createDirectories(dataDir);
      lock = tryAcquire(dataDir.toRealPath());
    } catch (IOException e) {
      String problem = dataDir + " cannot be used: " + Reason.of(e);
      throw new UnusableException("data directory " + problem, "--data-dir " + problem, e);
    }
    return lock.orElseThrow(() ->
        new UnusableException(
            "another node uses " + dataDir + ": start this node with a different data directory",
            "another daemon uses " + dataDir + ": start this daemon with a different --data-dir",
            null));
  }

  private static Optional<DirectoryLock> tryAcquire(Path directory) throws IOException {
    if (!HELD.add(directory)) {
      return Optional.empty();
    }
    Path file = directory.resolve("daemon.lock");
    @Nullable FileChannel channel = null;
    boolean locked = false;
    try {
      channel = FileChannel.open(file, OPEN_OPTIONS, OWNER_ONLY);
      // Any user who can read the file can lock it, and older versions made it world-readable.
      Files.setPosixFilePermissions(file, OWNER_ONLY.value());
      locked = channel.tryLock() != null;
      return locked ? Optional.of(new DirectoryLock(directory, channel)) : Optional.empty();
    } catch (OverlappingFileLockException heldByOtherCodeInThisJvm) {
      return Optional.empty();
    } finally {
      if (!locked) {
        if (channel != null) {
          channel.close();
        }
        HELD.remove(directory);
      }
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new SwarmException("cannot unlock " + directory + ": " + Reason.of(e), e);
    } finally {
      HELD.remove(directory);
    }
  }

  private static final class UnusableException extends IOException implements CommandLineError {
    private static final long serialVersionUID = 1L;

    private final String commandLine;

    UnusableException(String message, String commandLine, @Nullable Throwable cause) {
      super(message, cause);
      this.commandLine = commandLine;
    }

    @Override
    public String commandLineMessage() {
      return commandLine;
    }
  }
}

package dev.swarm.worker.driver.process;

import dev.swarm.worker.engine.EngineException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Assigns a host user to each process task. UIDs from a range are assigned round-robin, skipping
 * those of other tasks or of accounts, and those that still own processes or temporary files. Not
 * thread-safe.
 */
final class TaskUserAllocator {
  private final Path directory;
  private final TaskUsers users;
  private final UsedUidFinder usedUidFinder;
  private final AccountReader accounts;

  interface UsedUidFinder {
    Set<Integer> find() throws IOException;
  }

  interface AccountReader {
    HostAccounts read() throws IOException;
  }

  /**
   * Creates an allocator. {@code directory} holds the task directories and the last assigned UID.
   */
  TaskUserAllocator(
      Path directory, TaskUsers users, UsedUidFinder usedUidFinder, AccountReader accounts) {
    this.accounts = accounts;
    this.directory = directory;
    this.users = users;
    this.usedUidFinder = usedUidFinder;
  }

  /**
   * Returns the user for a task that has none yet, or empty for the daemon's user.
   *
   * @throws EngineException if the range is exhausted
   */
  Optional<TaskUser> take() throws IOException {
    return switch (users) {
      case TaskUsers.Own own -> Optional.empty();
      case TaskUsers.Shared shared -> Optional.of(shared.user());
      case TaskUsers.Range range -> Optional.of(take(range));
    };
  }

  private TaskUser take(TaskUsers.Range range) throws IOException {
    Set<Integer> taken = new HashSet<>(usedUidFinder.find());
    taken.addAll(ofTasks());
    // useradd gives each new user subordinate IDs, which can reach into the range at any time.
    List<HostAccounts.Claim> claims = accounts.read().claims();
    long size = (long) range.last() - range.first() + 1;
    long next = next(range);
    for (long step = 0; step < size; step++) {
      int candidate = (int) (range.first() + (next - range.first() + step) % size);
      if (!taken.contains(candidate)
          && claims.stream().noneMatch(claim -> claim.overlaps(candidate, candidate))) {
        remember(candidate);
        return new TaskUser(candidate, candidate);
      }
    }
    throw new EngineException(
        "all UIDs in --process-users "
            + range.first()
            + "-"
            + range.last()
            + " are in use, belong to an account, or still own processes or files in shared"
            + " directories");
  }

  private Set<Integer> ofTasks() throws IOException {
    Set<Integer> taken = new HashSet<>();
    try (DirectoryStream<Path> tasks = Files.newDirectoryStream(directory, Files::isDirectory)) {
      for (Path task : tasks) {
        new TaskDirectory(task).user().ifPresent(user -> taken.add(user.uid()));
      }
    }
    return taken;
  }

  private Path last() {
    return directory.resolve("last-user");
  }

  private long next(TaskUsers.Range range) throws IOException {
    try {
      int last = Integer.parseInt(Files.readString(last()).strip());
      return range.has(last) ? last + 1L : range.first();
    } catch (NoSuchFileException | NumberFormatException e) {
      return range.first();
    }
  }

  private void remember(int uid) throws IOException {
    Files.writeString(last(), Integer.toString(uid));
  }
}

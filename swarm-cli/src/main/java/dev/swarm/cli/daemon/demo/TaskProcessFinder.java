package dev.swarm.cli.daemon.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the OS processes of a demo node's tasks. They outlive the node's daemon, so they are found
 * through the PID files in its data directory.
 */
final class TaskProcessFinder {
  private final Path directory;

  TaskProcessFinder(Path dataDir) {
    directory = dataDir.resolve("swarm/processes");
  }

  SortedSet<Long> running() throws IOException {
    TreeSet<Long> pids = new TreeSet<>();
    for (Path task : tasks()) {
      Optional<ProcessHandle> supervisor = supervisor(task);
      // A supervisor also has children that write logs. The file names the task's process.
      read(task.resolve("child"))
          .filter(child -> child.parent().equals(supervisor))
          .ifPresent(child -> pids.add(child.pid()));
    }
    return pids;
  }

  /** Kills every task and its supervisor process, without waiting for them to exit. */
  void kill() throws IOException {
    for (Path task : tasks()) {
      // List the descendants first: they are reparented once the supervisor exits.
      for (ProcessHandle supervisor : supervisor(task).stream().toList()) {
        List<ProcessHandle> all = new ArrayList<>(supervisor.descendants().toList());
        all.addFirst(supervisor);
        all.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  private List<Path> tasks() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> tasks = Files.list(directory)) {
      return tasks.filter(Files::isDirectory).sorted().toList();
    }
  }

  /**
   * Returns the shim process that is the parent of a task's process. Checks its command line, as
   * the PID may have been reused.
   */
  private static Optional<ProcessHandle> supervisor(Path task) throws IOException {
    return read(task.resolve("shim"))
        .filter(process ->
            process
                .info()
                .commandLine()
                .filter(line -> line.contains(task.toString()))
                .isPresent());
  }

  private static Optional<ProcessHandle> read(Path file) throws IOException {
    try (Stream<String> lines = Files.lines(file)) {
      return lines
          .findFirst()
          .flatMap(line -> ProcessHandle.of(Long.parseLong(line.strip())))
          .filter(ProcessHandle::isAlive);
    } catch (NoSuchFileException | NumberFormatException e) {
      // Not started yet, or just removed.
      return Optional.empty();
    }
  }
}

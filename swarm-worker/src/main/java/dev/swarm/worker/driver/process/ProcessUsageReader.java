package dev.swarm.worker.driver.process;

import dev.swarm.core.api.Clock;
import dev.swarm.worker.engine.UsageReading;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Sums the CPU time and memory of each task's processes from {@code /proc}. A task's cgroup only
 * lists its processes, because it may have no CPU or memory controller. Methods block.
 *
 * @param tasks the directory that contains the tasks' directories
 */
record ProcessUsageReader(Path tasks, Clock clock) {
  /** The unit of CPU time in {@code /proc}, whatever the kernel's own tick rate. */
  private static final Duration TICK = Duration.ofMillis(10);

  /** The position of utime after the command name. stime, cutime and cstime follow it. */
  private static final int FIRST_TIME_FIELD = 11;

  private static final int TIME_FIELDS = 4;

  Map<String, UsageReading> read(List<Task> selected) {
    Map<String, UsageReading> readings = new HashMap<>();
    for (Task task : selected) {
      read(TaskDirectory.of(tasks, task.getId()))
          .ifPresent(reading -> readings.put(task.getId(), reading));
    }
    return readings;
  }

  private Optional<UsageReading> read(TaskDirectory directory) {
    long ticks = 0;
    long kibibytes = 0;
    boolean found = false;
    for (Path process : processes(directory)) {
      Optional<String> stat = text(process.resolve("stat"));
      if (stat.isPresent()) {
        found = true;
        ticks += ticks(stat.get());
        // Pss counts memory that forked processes share only once, but needs more privileges.
        kibibytes +=
            field(process.resolve("smaps_rollup"), "Pss:")
                .or(() -> field(process.resolve("status"), "VmRSS:"))
                .orElse(0L);
      }
    }
    return found
        ? Optional.of(new UsageReading(clock.now(), TICK.multipliedBy(ticks), kibibytes << 10))
        : Optional.empty();
  }

  private static List<Path> processes(TaskDirectory directory) {
    Optional<ProcessHandle> main =
        directory
            .child()
            .filter(ProcessIdentity::isAlive)
            .flatMap(child -> ProcessHandle.of(child.pid()));
    if (main.isEmpty()) {
      return List.of();
    }
    List<String> pids = directory.group().map(ProcessUsageReader::members).orElse(List.of());
    if (pids.isEmpty()) {
      pids =
          Stream.concat(main.stream(), main.get().descendants())
              .map(process -> Long.toString(process.pid()))
              .toList();
    }
    return pids.stream().distinct().map(pid -> Path.of("/proc", pid)).toList();
  }

  private static List<String> members(Path group) {
    try {
      return TaskCgroupManager.list(group);
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Includes the children that the process has waited for, so that short-lived ones count. */
  static long ticks(String stat) {
    // The command name, in parentheses, may contain spaces and parentheses.
    return Stream.of(stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1))
        .skip(FIRST_TIME_FIELD)
        .limit(TIME_FIELDS)
        .mapToLong(Long::parseLong)
        .sum();
  }

  private static Optional<Long> field(Path file, String name) {
    return text(file).stream()
        .flatMap(String::lines)
        .filter(line -> line.startsWith(name))
        .map(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .findFirst();
  }

  /** Returns empty if the process has exited or the file is not readable. */
  private static Optional<String> text(Path file) {
    try {
      return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}

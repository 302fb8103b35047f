package dev.swarm.worker.driver.process;

import dev.swarm.worker.engine.support.BootId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Identifies a process across daemon restarts by its PID, start time and the host's boot ID,
 * because a PID alone may have been reused.
 *
 * @param startStamp the boot ID and start time; empty if the system does not provide them
 */
record ProcessIdentity(long pid, String startStamp) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** Parses a PID file that holds a PID, the boot ID and the {@code /proc/pid/stat} line. */
  static Optional<ProcessIdentity> read(Path file) {
    try {
      List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
      if (lines.isEmpty()) {
        return Optional.empty();
      }
      long pid = Long.parseLong(lines.getFirst().strip());
      String start =
          lines.size() < 3 || lines.get(2).isEmpty()
              ? ""
              : lines.get(1).strip() + " " + startTime(lines.get(2));
      return Optional.of(new ProcessIdentity(pid, start));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  boolean isAlive() {
    Optional<ProcessHandle> handle = ProcessHandle.of(pid).filter(ProcessHandle::isAlive);
    return handle.isPresent() && (startStamp.isEmpty() || startStamp.equals(currentStartStamp()));
  }

  /**
   * Returns whether the process group with this PID is safe to signal: the host has not rebooted
   * and no other process has reused the PID.
   */
  boolean mayLeadGroup() {
    boolean sameBoot = startStamp.isEmpty() || startStamp.startsWith(BootId.read() + " ");
    return sameBoot && (isAlive() || ProcessHandle.of(pid).isEmpty());
  }

  /**
   * Returns whether the process exits in time. Also polls, because the JDK reports an exit through
   * the common pool, which the application may occupy.
   */
  boolean awaitExit(Duration within) throws InterruptedException {
    CountDownLatch exit = new CountDownLatch(1);
    var _ = ProcessHandle.of(pid).map(handle -> handle.onExit().thenRun(exit::countDown));
    for (Duration left = within; isAlive(); left = left.minus(POLL_INTERVAL)) {
      if (!left.isPositive()) {
        return false;
      }
      if (exit.await(
          Math.min(TimeUnit.NANOSECONDS.convert(left), POLL_INTERVAL.toNanos()),
          TimeUnit.NANOSECONDS)) {
        break;
      }
    }
    return true;
  }

  private String currentStartStamp() {
    try {
      String stat =
          Files.readString(
              Path.of("/proc", Long.toString(pid), "stat"), StandardCharsets.ISO_8859_1);
      return BootId.read() + " " + startTime(stat);
    } catch (IOException e) {
      return "gone";
    }
  }

  /** Returns field 22 of {@code /proc/pid/stat}. Field 2, in parentheses, may contain spaces. */
  private static String startTime(String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    return fields.length > 19 ? fields[19] : "";
  }
}

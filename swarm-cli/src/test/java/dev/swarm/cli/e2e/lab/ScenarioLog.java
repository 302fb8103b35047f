package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The log of one end-to-end test. Writes steps, measurements, commands and their output to a file
 * under {@code target/e2e}. Steps and measurements also go to standard output. Only benchmarks take
 * measurements, because a missed target does not fail.
 */
public final class ScenarioLog {
  /** The directories that hold logs of this run. Later tests of a class add to them. */
  private static final Set<Path> USED = ConcurrentHashMap.newKeySet();

  private final Path file;
  private final String scenario;
  private final long start = System.nanoTime();

  private ScenarioLog(String scenario, Path file) {
    this.scenario = scenario;
    this.file = file;
  }

  /**
   * @param directory the test's log directory, which also holds the logs of its processes
   */
  public static ScenarioLog of(String scenario, Path directory) {
    try {
      if (USED.add(directory)) {
        ExternalCommands.run(List.of("rm", "-rf", directory.toString())).ok();
      }
      Path file = Files.createDirectories(directory).resolve("story.log");
      print("Logs: " + directory.toAbsolutePath()); // read by .ci/TestReport.java
      return new ScenarioLog(scenario, file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Path processLog(String name) {
    return file.resolveSibling(name + ".log");
  }

  public void step(String what) {
    write("\n== " + seconds(since(start)) + "  " + what + "\n");
    print("[" + scenario + " " + seconds(since(start)) + "] " + what);
  }

  public void ran(CommandResult commandResult) {
    write(seconds(since(start)) + " " + commandResult + "\n");
  }

  public void measurement(String what, Duration measured, Duration wanted) {
    String verdict = measured.compareTo(wanted) <= 0 ? "" : "  MISSED";
    String text =
        "FIGURE %s: %s (wanted within %s)%s"
            .formatted(what, exactly(measured), exactly(wanted), verdict);
    write(text + "\n");
    print(text);
  }

  public void atLeast(String what, double measured, double wanted) {
    ratio(what, measured, "at least " + wanted, measured >= wanted);
  }

  public void atMost(String what, double measured, double wanted) {
    ratio(what, measured, "at most " + wanted, measured <= wanted);
  }

  private void ratio(String what, double measured, String wanted, boolean met) {
    String text =
        String.format(
            Locale.ROOT,
            "FIGURE %s: %.2f (wanted %s)%s",
            what,
            measured,
            wanted,
            met ? "" : "  MISSED");
    write(text + "\n");
    print(text);
  }

  /**
   * Logs two sets of latencies, their ratio, and the target maximum for the ratio of the medians.
   */
  public void compared(String what, LatencyRecorder ours, LatencyRecorder theirs, double wanted) {
    double median = ours.median().toNanos() / (double) theirs.median().toNanos();
    double slow = ours.p95().toNanos() / (double) theirs.p95().toNanos();
    String text =
        String.format(
            Locale.ROOT,
            "FIGURE %s: %s against %s, %.2f x (wanted %.1f x)%s; 95th percentile %s against %s,"
                + " %.2f x",
            what,
            exactly(ours.median()),
            exactly(theirs.median()),
            median,
            wanted,
            median <= wanted ? "" : "  MISSED",
            exactly(ours.p95()),
            exactly(theirs.p95()),
            slow);
    write(text + "\n");
    print(text);
  }

  private static Duration since(long start) {
    return Duration.ofNanos(System.nanoTime() - start);
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1000.0);
  }

  private static String exactly(Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0) {
      return time.toNanos() / 1_000 + " us";
    }
    return time.compareTo(Duration.ofSeconds(1)) < 0
        ? String.format(Locale.ROOT, "%.1f ms", time.toNanos() / 1e6)
        : seconds(time);
  }

  @SuppressWarnings("SystemOut")
  private static void print(String text) {
    System.out.println(text);
  }

  private synchronized void write(String text) {
    try {
      Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package dev.swarm.worker.data.volume;

import dev.swarm.v1.UnsavedData;
import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.engine.support.BackupTools.Script;
import dev.swarm.worker.identity.Pause;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Ends a run of restic soon after its store fails, for a job during which tasks are stopped.
 *
 * <p>restic's own progress stands still for minutes while a slow link takes its buffered data. The
 * script therefore also reports how many bytes restic has written, which includes its sockets.
 */
final class OutageLimit implements BackupTools {
  /**
   * How long restic may make no progress before it is stopped. Stopping its container takes up to
   * 10 s more.
   */
  private static final Duration IDLE_LIMIT = Duration.ofSeconds(40);

  private static final String REPORT = "written";

  /**
   * Prints every 2 s how many bytes restic has written. {@code $$} is restic's process, because the
   * script ends with {@code exec restic}. The loop ends with the container.
   */
  private static final String REPORTER =
      """
      while sleep 2; do
        echo "%s $(sed -n 's/^wchar: //p' /proc/$$/io)"
      done 2>/dev/null &
      """
          .formatted(REPORT);

  /**
   * The bytes that restic must write between two reports for that to count as progress. It writes a
   * little even while it only waits for the store.
   */
  private static final long TRAFFIC_BYTES_MIN = 4 << 10;

  private static final int FAILED_TRANSFERS_MAX = 3;
  private static final Pattern OUTCOME =
      Pattern.compile("^(\\w+\\(<[^>]*>).* (returned error|operation successful)");

  private final BackupTools tools;

  OutageLimit(BackupTools tools) {
    this.tools = tools;
  }

  @Override
  public int run(Script script, Duration idleLimit, Predicate<String> out, Consumer<String> err)
      throws IOException {
    Traffic traffic = new Traffic();
    // Without this option, restic's S3 library sends a file ten times before it reports an error.
    List<String> arguments = new ArrayList<>(script.arguments());
    Collections.addAll(arguments, "-o", "s3.retries=1");
    return tools.run(
        new Script(
            script.image(), REPORTER + script.text(), arguments, script.secrets(), script.binds()),
        idleLimit.compareTo(IDLE_LIMIT) < 0 ? idleLimit : IDLE_LIMIT,
        line -> {
          if (line.startsWith(REPORT)) {
            return traffic.showsProgress(line.substring(REPORT.length()).strip());
          }
          traffic.printed(line);
          return out.test(line);
        },
        line -> {
          traffic.printedError(line);
          err.accept(line);
        });
  }

  /** Decides whether the bytes that one run writes are progress. Thread-safe. */
  private static final class Traffic {
    /** For each request that restic retries, how often it has failed after data was transferred. */
    private final Map<String, Integer> failedTransfers = new HashMap<>();

    private final Set<String> failedSinceTraffic = new HashSet<>();
    private long written;
    private long printedBytes;

    synchronized void printed(String line) {
      printedBytes += line.getBytes(StandardCharsets.UTF_8).length + 1;
    }

    synchronized void printedError(String line) {
      printed(line);
      Matcher outcome = OUTCOME.matcher(line);
      if (!outcome.find()) {
        return;
      }
      String request = outcome.group(1);
      if (outcome.group(2).equals("operation successful")) {
        failedTransfers.clear();
      } else if (failedSinceTraffic.add(request)) {
        failedTransfers.merge(request, 1, Integer::sum);
      }
    }

    /**
     * Whether a report shows progress. {@code total} is the number of bytes that restic has
     * written, or empty if the kernel does not count them.
     */
    synchronized boolean showsProgress(String total) {
      if (!total.matches("\\d{1,18}")) {
        return false;
      }
      boolean moved = Long.parseLong(total) - written - printedBytes >= TRAFFIC_BYTES_MIN;
      written = Long.parseLong(total);
      printedBytes = 0;
      if (moved) {
        failedSinceTraffic.clear();
      }
      // Traffic alone is no progress: a store can receive each upload in full, and then reject it.
      return moved
          && failedTransfers.values().stream().allMatch(count -> count < FAILED_TRANSFERS_MAX);
    }
  }

  @Override
  public Pause pauseWriters(
      String image, Set<String> volumes, Duration limit, Consumer<Duration> lasted)
      throws IOException {
    return tools.pauseWriters(image, volumes, limit, lasted);
  }

  @Override
  public List<String> usersOf(String hostPath) {
    return tools.usersOf(hostPath);
  }

  @Override
  public List<UnsavedData> findUnsaved() {
    return tools.findUnsaved();
  }

  @Override
  public void removeLeftovers() {
    tools.removeLeftovers();
  }
}

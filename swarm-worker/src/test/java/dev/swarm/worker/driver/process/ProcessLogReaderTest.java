package dev.swarm.worker.driver.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.engine.LogOptions;
import docker.swarmkit.v1.LogMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessLogReaderTest {
  private static final String HEAD = "2026-01-01T00:00:00Z o ";

  @TempDir Path path;
  private final List<String> lines = new ArrayList<>();
  private ProcessLog log;
  private Runnable afterLine = () -> {};

  @BeforeEach
  void open() {
    // Each file holds one line.
    log = new ProcessLog(new TaskDirectory(path), 2, new VirtualTime()::now);
  }

  @Test
  void lineThatIsPartlyWrittenWhenReadIsDeliveredWhole() throws Exception {
    append(log.newest(), HEAD + "one\n" + HEAD + "tw");
    follow(() -> append(log.newest(), "o\n"));
    assertEquals(List.of("one", "two"), lines);
  }

  @Test
  void followerReadsEveryFileThatWasRotatedSinceItsLastRead() throws Exception {
    print("one");
    follow(() -> print("two", "three"));
    assertEquals(List.of("one", "two", "three"), lines);
  }

  @Test
  void followerLearnsThatAFileWasDeletedBeforeItWasRead() throws Exception {
    print("one");
    follow(() -> print("two", "three", "four"));
    assertEquals(
        List.of(
            "one",
            "(some output is missing: the task wrote faster than its log was read)",
            "three",
            "four"),
        lines);
  }

  @Test
  void readerWithoutFollowMissesNoRotatedFileAndEndsAlthoughTheTaskKeepsWriting() throws Exception {
    print("one", "two");
    afterLine = () -> print("later");
    read(false, () -> false);
    assertEquals(List.of("one", "two"), lines);
  }

  /** Follows the log of a task that runs {@code last} after the first read, and then ends. */
  private void follow(Runnable last) throws Exception {
    Iterator<Runnable> once = List.of(last).iterator();
    read(
        true,
        () -> {
          once.forEachRemaining(Runnable::run);
          return true;
        });
  }

  private void read(boolean follow, BooleanSupplier complete) throws Exception {
    var reader =
        new ProcessLogReader(
            log, new LogOptions(true, true, follow, -1, Optional.empty()), new Collector());
    reader.subscription().request(100);
    reader.read(complete);
  }

  private void print(String... output) {
    for (String line : output) {
      append(new TaskDirectory(path).segment(false, 0), line + "\n");
      try {
        log.pump();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static void append(Path file, String text) {
    try {
      Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class Collector implements Flow.Subscriber<LogMessage> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {}

    @Override
    public void onNext(LogMessage line) {
      lines.add(line.getData().toStringUtf8().strip());
      afterLine.run();
    }

    @Override
    public void onError(Throwable error) {
      throw new AssertionError(error);
    }

    @Override
    public void onComplete() {}
  }
}

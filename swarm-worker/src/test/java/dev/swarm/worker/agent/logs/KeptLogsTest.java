package dev.swarm.worker.agent.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.Bounds;
import dev.swarm.core.model.wire.LogCursor;
import dev.swarm.worker.engine.support.LogCondition;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.PublishLogsMessage;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeptLogsTest {
  private static final int SEGMENTS_MAX = 1000;
  private static final LogSelector.Builder WEB = LogSelector.newBuilder().addServiceIds("web");

  private final Random random = new Random(1);
  private Path directory;
  private LogKeepingNode node;

  @BeforeEach
  void start(@TempDir Path folder) {
    directory = folder.resolve("task-logs");
    node = new LogKeepingNode(directory, SEGMENTS_MAX);
    node.sync();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void linesOfRemovedTasksSurviveARestartAndPrecedeThoseOfTheHistory() {
    node.runAndRemove("web", "t1", "a", "b");
    node.runAndRemove("db", "t2", "other");
    node.run("web", "t3", List.of("c"));
    node.restart();
    assertEquals(List.of("a", "b", "c"), node.read("web"));
  }

  @Test
  void nodeSendsOnlyTheLinesThatASearchFinds() {
    node.runAndRemove("web", "t1", "Error 1", "fine");
    node.run("web", "t2", List.of("fine", "error 2"));
    assertEquals(List.of("Error 1", "error 2"), node.read("web", options().setSearch("ERROR")));
  }

  @Test
  void dockerClientGetsOnlyTheTasksOfTheHistory() {
    node.runAndRemove("web", "t1", "a");
    node.run("web", "t2", List.of("b"));
    PublishLogsMessage batch = node.publish(WEB, options()).getFirst();
    assertEquals(1, batch.getMessagesCount());
    assertEquals("t2", batch.getMessages(0).getContext().getTaskId());
    assertEquals(0, batch.getTasksCount());
  }

  @Test
  void keptLineHasItsSlotAndItsSpecWithoutTheEnvironment() throws IOException {
    node.runAndRemove("web", "t1", "a");
    PublishLogsMessage batch = node.publish(WEB, options().setKept(true)).getFirst();
    assertEquals(3, batch.getMessages(0).getContext().getSlot());
    String spec = batch.getTasks(0).getSpec().toStringUtf8();
    assertTrue(spec.contains("app") && !spec.contains("hunter2"), spec);
    assertEquals(Optional.empty(), Bounds.OF_NODES.problem(batch));
    assertEquals("rw-------", mode(files().getFirst()));
    assertEquals("rwx------", mode(directory));
  }

  @Test
  void taskSelectorGetsNoLineOfOtherTasks() {
    node.runAndRemove("web", "t1", "a");
    node.run("web", "t2", List.of("b"));
    var selector = LogSelector.newBuilder().addTaskIds("t2");
    assertEquals(1, node.publish(selector, options().setKept(true)).getFirst().getMessagesCount());
  }

  @Test
  void tailCountsAllKeptTasksTogetherAndPeriodSelectsLines() {
    node.runAndRemove("web", "t1", "a", "b");
    Instant b = node.clock.now();
    node.runAndRemove("web", "t2", "c", "d");
    node.run("web", "t3", List.of("e"));
    assertEquals(List.of("b", "c", "d", "e"), node.read("web", options().setTail(-4)));
    assertEquals(List.of(), node.read("web", options().setTail(-1)));
    var period =
        options().setSince(Durations.toWire(b)).setUntil(Durations.toWire(b.plusMillis(1)));
    assertEquals(List.of("b", "c"), node.read("web", period));
  }

  @Test
  void daemonThatDiesAfterTheCopyNeitherShowsNorStoresALineTwice() throws IOException {
    node.run("web", "t1", List.of("a", "b"));
    node.engine.removalFails = true;
    assertThrows(CompletionException.class, () -> node.remove("t1"));
    node.restart();
    assertEquals(List.of("a", "b"), node.read("web"));

    node.engine.removalFails = false;
    node.remove("t1");
    assertEquals(List.of("a", "b"), node.read("web"));
    assertEquals(1, files().size());
  }

  @Test
  void daemonThatStopsDuringTheCopyLeavesTheContainerForTheNext() {
    node.run("web", "t1", List.of("a"));
    CompletableFuture<Void> removal = beginBlockedRemoval("t1");
    node.restart();
    node.engine.readable.complete(null);

    node.remove("t1");
    assertFalse(removal.isDone());
    assertEquals(List.of("a"), node.read("web"));
  }

  @Test
  void locallyRestartedTaskShowsAllItsRuns() {
    node.runAndRemove("web", "t1", "first run");
    node.run("web", "t1", List.of("second run"));
    assertEquals(List.of("first run", "second run"), node.read("web"));
    node.remove("t1");
    assertEquals(List.of("first run", "second run"), node.read("web"));
  }

  @Test
  void stopDuringTheCopyFailsTheRemovalOfALocalRestart() {
    Task task = node.run("web", "t1", List.of("a"));
    CompletableFuture<Void> removal = beginBlockedRemoval("t1");
    node.keeping.stop(task).toCompletableFuture().join();
    assertThrows(CompletionException.class, removal::join);
  }

  @Test
  void engineOutageLosesNothing() {
    node.run("web", "t1", List.of("a"));
    node.engine.away = true;
    assertThrows(CompletionException.class, () -> node.remove("t1"));
    node.engine.away = false;
    node.remove("t1");
    assertEquals(List.of("a"), node.read("web"));
  }

  @Test
  void removalOfTheServiceDeletesItsLogsAndWaitsForNoCopy() throws IOException {
    node.runAndRemove("web", "t1", "a");
    node.run("web", "t3", List.of("late"));
    node.restart();
    assertEquals(List.of("web"), node.sync());
    node.run("web", "t2", List.of("b"));
    node.engine.readable = new CompletableFuture<>();
    CompletableFuture<Void> removal = node.keeping.remove("t2").toCompletableFuture();

    assertEquals(List.of(), node.sync("web", "../elsewhere"));
    removal.join();
    node.remove("t3");
    assertFalse(Files.exists(directory.resolve("web")));
  }

  @Test
  void leavingDeletesAllLogsAndSavesNoMore() throws IOException {
    node.runAndRemove("web", "t1", "a");
    node.onLoop(() -> node.keeper.leave().thenApply(_ -> true));
    node.runAndRemove("web", "t2", "b");
    assertEquals(List.of(), files());
  }

  @Test
  void nodeKeepsNothingUntilALeaderHasAsked() throws IOException {
    Files.delete(directory);
    node.runAndRemove("web", "t1", "a");
    assertFalse(Files.exists(directory));
  }

  @Test
  void taskWithAnotherLogDriverKeepsNothing() throws IOException {
    node.engine.condition = LogCondition.EXTERNAL;
    node.runAndRemove("web", "t1", "a");
    assertEquals(List.of(), files());
  }

  @Test
  void linesExpireAfter48Hours() throws IOException {
    node.runAndRemove("web", "t1", "a");
    node.clock.pass(Duration.ofHours(47));
    node.archive.sweep();
    assertEquals(List.of("a"), node.read("web"));
    node.clock.pass(Duration.ofHours(2));
    assertEquals(List.of(), node.read("web"));
    node.archive.sweep();
    assertEquals(List.of(), node.sync());
    assertEquals(List.of(), files());
  }

  @Test
  void hugeLogKeepsItsEndAndSaysSoAndEvictsNoOtherService() throws IOException {
    node.space = new LogArchive.Space(60 << 20, 50 << 20);
    node.runAndRemove("db", "t1", "quiet");
    List<String> written = noise(8000, 1000);
    node.remove(node.run("web", "t2", written).getId());
    node.restart();

    assertTrue(bytes() <= 3 << 20);
    assertEquals(List.of("quiet"), node.read("db"));
    List<String> read = node.read("web");
    assertNotice("to stay within its space", read.getFirst());
    List<String> kept = read.subList(1, read.size());
    assertTrue(kept.size() > 1000, kept.size() + " lines");
    assertEquals(written.subList(written.size() - kept.size(), written.size()), kept);
    assertEquals(written.subList(7995, 8000), node.read("web", options().setTail(-6)));
    var recently = options().setSince(Durations.toWire(node.clock.now()));
    assertEquals(List.of(written.getLast()), node.read("web", recently));
  }

  @Test
  void archiveShrinksWhenOtherFilesFillTheDisk() throws IOException {
    node.remove(node.run("web", "t1", noise(2000, 10_000)).getId());
    assertTrue(bytes() > 16 << 20);
    node.space = new LogArchive.Space(100L << 30, 1L << 30);
    node.archive.sweep();
    assertTrue(bytes() <= 16 << 20 && bytes() > 8 << 20);
  }

  @Test
  void failedWriteIsReportedAndDoesNotKeepTheContainer() throws IOException {
    Files.createFile(directory.resolve("web"));
    node.runAndRemove("web", "t1", "a");
    assertTrue(node.engine.logs.isEmpty());
    assertNotice("could not save the log", String.join("", node.read("web")));
  }

  @Test
  void damagedFileIsReportedAndHidesNoOtherTask() throws IOException {
    node.runAndRemove("web", "t1", "a");
    Files.write(files().getFirst(), new byte[0]);
    node.runAndRemove("web", "t2", "b");
    node.restart();
    List<String> read = node.read("web");
    assertNotice("damaged", read.getFirst());
    assertEquals("b", read.getLast());
  }

  @Test
  void rotatedLogIsReportedBeforeAndAfterItsTaskIsRemoved() {
    node.engine.condition = LogCondition.ROTATED;
    node.run("web", "t1", List.of("a", "b"));
    assertNotice("log limit", node.read("web").getFirst());
    var recently = options().setSince(Durations.toWire(node.clock.now()));
    assertEquals(List.of("b"), node.read("web", recently));
    node.remove("t1");
    assertNotice("log limit", node.read("web").getFirst());
  }

  @Test
  void prunedContainerIsReportedUnlessItsLogWasSaved() {
    node.run("web", "t1", List.of("a"));
    node.run("db", "t2", List.of("b"));
    node.keeping.saveForVolumeRemoval("t2");
    node.engine.logs.clear();
    assertNotice("was removed before", node.read("web").getFirst());
    assertEquals(List.of("b"), node.read("db"));
    node.remove("t1");
    node.remove("t2");
    assertNotice("was removed before", node.read("web").getFirst());
    assertEquals(List.of("b"), node.read("db"));
  }

  @Test
  void crashLoopOfADayStaysWithinTheLimitsOfDiskAndHeap() throws IOException {
    node.space = new LogArchive.Space(120 << 20, 100 << 20);
    node.runAndRemove("db", "quiet", "the only line");
    List<WeakReference<Task>> crashed = new ArrayList<>();
    for (int hour = 0; hour < 24; hour++) {
      // Small logs reach the limit of files first, and large ones that of bytes.
      List<String> lines = noise(hour < 12 ? 1 : 10, 1000);
      for (int i = 0; i < 240; i++) {
        String id = "t" + crashed.size();
        crashed.add(new WeakReference<>(node.run("web", id, lines)));
        node.remove(id);
        node.clock.pass(Duration.ofSeconds(15));
      }
      node.archive.sweep();
      assertTrue(bytes() <= 6 << 20, "disk in hour " + hour);
      assertTrue(node.archive.contents("web").segments().size() < SEGMENTS_MAX, "index");
      assertTrue(files().size() <= SEGMENTS_MAX + 1, "files in hour " + hour);
    }
    node.runAndRemove("web", "last", "last words");

    assertEquals(List.of("last words"), node.read("web", options().setTail(-2)));
    assertNotice("to stay within its space", node.read("web").getFirst());
    assertEquals(List.of("the only line"), node.read("db"));
    System.gc();
    assertEquals(0, crashed.stream().filter(task -> task.get() != null).count(), "tasks in heap");
  }

  private CompletableFuture<Void> beginBlockedRemoval(String taskId) {
    node.engine.readable = new CompletableFuture<>();
    CompletableFuture<Void> removal = node.keeping.remove(taskId).toCompletableFuture();
    node.engine.opened.join();
    return removal;
  }

  /** Returns lines that hardly compress. */
  private List<String> noise(int lines, int bytes) {
    return IntStream.range(0, lines)
        .mapToObj(_ -> {
          byte[] line = new byte[bytes];
          random.nextBytes(line);
          return Base64.getEncoder().encodeToString(line);
        })
        .toList();
  }

  private static void assertNotice(String expected, String line) {
    assertTrue(line.startsWith(LogCursor.GAP_PREFIX) && line.contains(expected), line);
  }

  private static LogSubscriptionOptions.Builder options() {
    return LogSubscriptionOptions.newBuilder();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  private long bytes() throws IOException {
    return files().stream().mapToLong(file -> file.toFile().length()).sum();
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}

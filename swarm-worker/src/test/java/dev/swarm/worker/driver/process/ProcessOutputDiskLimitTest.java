package dev.swarm.worker.driver.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.SystemClock;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Tag("root")
final class ProcessOutputDiskLimitTest {
  private static final long LOG_BYTES_MAX = 4 << 20;
  private static final long ALL_BYTES_MAX =
      LOG_BYTES_MAX + 4 * SupervisorScriptRunner.SEGMENT_BYTES_MAX;

  @TempDir Path directory;
  private ProcessEngine engine;
  private ProcessTaskDriver processTaskDriver;

  @BeforeEach
  void open() throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    engine =
        new ProcessEngine(
            new ProcessSettings(
                directory.resolve("tasks"),
                ProcessEngineContext.isRoot()
                    ? new TaskUsers.Shared("nobody", new TaskUser(65534, 65534))
                    : new TaskUsers.Own(),
                SystemPrograms.find(),
                "test",
                LOG_BYTES_MAX),
            new SystemClock());
    processTaskDriver = new ProcessTaskDriver(engine);
  }

  @AfterEach
  void clear() throws Exception {
    processTaskDriver.removeAll();
    engine.close();
  }

  @Test
  void diskUsageIsBoundedWhileDaemonReadsOutput() throws Exception {
    try (WatchService watch = directory.getFileSystem().newWatchService()) {
      Task task = ProcessTaskDriver.shell("a", "exec yes");
      long pid = processTaskDriver.start(task);
      awaitFile(watch, "out.8");
      assertTrue(size() <= ALL_BYTES_MAX, size() + " bytes");
      assertTrue(ProcessHandle.of(pid).isPresent());
      ProcessTaskDriver.get(engine.remove("a"));
      assertFalse(Files.exists(directory.resolve("tasks/a")));
    }
  }

  @Test
  void diskUsageIsBoundedAndTaskContinuesWhileDaemonIsDown() throws Exception {
    try (WatchService watch = directory.getFileSystem().newWatchService()) {
      Task task =
          ProcessTaskDriver.shell(
              "a",
              "while [ ! -e stop ]; do head -c 8192 /dev/zero | tr '\\0' x; echo; done;"
                  + " echo last; exec sleep 1000");
      long pid = processTaskDriver.start(task);
      awaitFile(watch, "out.1");
      engine.close();
      awaitFile(watch, "out." + (lastSegment() + 3));
      assertTrue(size() <= ALL_BYTES_MAX, size() + " bytes");
      Files.createFile(directory.resolve("tasks/a/work/stop"));
      open();
      assertEquals(pid, processTaskDriver.start(task));
      ProcessTaskDriver.Reader reader = processTaskDriver.follow(task);
      while (!reader.line().equals("last")) {
        // Skip the retained output before the last line.
      }
      assertTrue(
          processTaskDriver.printed(task).stream()
              .anyMatch(line -> line.startsWith("(some output is lost")));
    }
  }

  /** While the daemon is running, back-pressure slows the task instead of dropping output. */
  @Test
  void noOutputIsLostWhileDaemonIsRunning() throws Exception {
    Task task =
        ProcessTaskDriver.shell(
            "a",
            "i=0; while [ $i -lt 40 ]; do i=$((i+1));"
                + " head -c 100000 /dev/zero | tr '\\0' x; echo; done; echo last");
    assertEquals("", processTaskDriver.run(task).failure());
    assertEquals(
        40 * (100000 / ProcessLog.LINE_BYTES_MAX + 1) + 1, processTaskDriver.printed(task).size());
  }

  @Test
  void smallWritesShareOneSegment() throws Exception {
    Task task =
        ProcessTaskDriver.shell(
            "a",
            "i=0; while [ $i -lt 300 ]; do i=$((i+1)); echo $i; sleep 0.001; done; exec sleep"
                + " 1000");
    processTaskDriver.start(task);
    ProcessTaskDriver.Reader reader = processTaskDriver.follow(task);
    for (int line = 1; line <= 300; line++) {
      assertEquals(Integer.toString(line), reader.line());
    }
    assertEquals(0, lastSegment());
  }

  private long size() throws IOException {
    long size = 0;
    try (Stream<Path> files = Files.list(directory.resolve("tasks/a"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        size += Files.exists(file) ? Files.size(file) : 0;
      }
    }
    return size;
  }

  private long lastSegment() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("tasks/a"))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith("out."))
          .mapToLong(name -> Long.parseLong(name.substring(4)))
          .max()
          .orElse(0);
    }
  }

  private void awaitFile(WatchService watch, String name) throws Exception {
    Path task = directory.resolve("tasks/a");
    task.register(watch, StandardWatchEventKinds.ENTRY_CREATE);
    while (!Files.exists(task.resolve(name))) {
      WatchKey key = watch.poll(60, TimeUnit.SECONDS);
      assertTrue(key != null, "no " + name + " appeared");
      boolean made =
          key.pollEvents().stream().anyMatch(event -> Path.of(name).equals(event.context()));
      key.reset();
      if (made) {
        return;
      }
    }
  }
}

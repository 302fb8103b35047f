package dev.swarm.worker.driver.process;

import static dev.swarm.worker.driver.process.ProcessTaskDriver.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.SystemClock;
import dev.swarm.worker.engine.UsageReading;
import docker.swarmkit.v1.Task;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
@Tag("root")
final class ProcessUsageReaderTest {
  /** Only the child of the task's main process uses CPU and holds the 4 MB string. */
  private static final String SCRIPT =
      """
      (big=$(head -c 4000000 /dev/zero | tr '\\0' x)
       i=0; while [ $i -lt 50000 ]; do i=$((i+1)); done
       echo ready; sleep 1000; echo "$big") &
      wait
      """;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void usageIncludesChildProcessesAndEndsWithTheTask(boolean cgroups, @TempDir Path directory)
      throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    boolean root = ProcessEngineContext.isRoot();
    TaskUsers users =
        root ? new TaskUsers.Shared("nobody", new TaskUser(65534, 65534)) : new TaskUsers.Own();
    var settings =
        new ProcessSettings(directory.resolve("tasks"), users, SystemPrograms.find(), "", 1 << 20);
    List<Path> hierarchies = cgroups ? CgroupMountFinder.hierarchies(root) : List.of();
    try (ProcessEngine engine = new ProcessEngine(settings, new SystemClock(), () -> hierarchies)) {
      ProcessTaskDriver driver = new ProcessTaskDriver(engine);
      Task task = ProcessTaskDriver.shell("a", SCRIPT);
      try {
        driver.start(task);
        assertEquals("ready", driver.follow(task).line());
        UsageReading reading = Objects.requireNonNull(get(engine.usage(List.of(task))).get("a"));

        assertTrue(reading.cpuTime().isPositive(), reading::toString);
        assertTrue(reading.memoryBytes() > 4_000_000, reading::toString);
      } finally {
        driver.removeAll();
      }
      assertEquals(Map.of(), get(engine.usage(List.of(task))));
    }
  }

  @Test
  void commandNameWithSpacesAndParenthesesDoesNotShiftTheFields() {
    assertEquals(
        4321,
        ProcessUsageReader.ticks(
            "7 (a) b (c) S 1 7 7 0 -1 4194304 9 9 9 9 4000 300 20 1 20 0 1\n"));
  }
}

package dev.swarm.worker.driver.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.swarm.host.SystemClock;
import docker.swarmkit.v1.Task;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@NeedsRoot
final class ChildProcessCleanupTest {
  private static final TaskUsers RANGE = new TaskUsers.Range(1_900_000_100, 1_900_000_109);
  private static final TaskUsers SHARED =
      new TaskUsers.Shared("nobody", new TaskUser(65534, 65534));

  @TempDir Path directory;
  private final List<ProcessEngine> engines = new ArrayList<>();

  enum TrackingMethod {
    VERSION_2,
    VERSION_1,
    USER;

    TaskUsers users() {
      return this == USER ? RANGE : SHARED;
    }

    List<Path> hierarchies() throws Exception {
      List<Path> found = new ArrayList<>();
      for (Path hierarchy : this == USER ? List.<Path>of() : CgroupMountFinder.hierarchies(true)) {
        FileStore store = Files.getFileStore(hierarchy);
        if (store.type().equals(this == VERSION_2 ? "cgroup2" : "cgroup")
            && Files.isWritable(hierarchy)) {
          found.add(hierarchy);
        }
      }
      return found;
    }
  }

  private ProcessTaskDriver open(TrackingMethod trackingMethod) throws Exception {
    List<Path> hierarchies = trackingMethod.hierarchies();
    assumeFalse(
        hierarchies.isEmpty() && trackingMethod != TrackingMethod.USER,
        "no control groups of " + trackingMethod + " here");
    return open(trackingMethod.users(), hierarchies);
  }

  private ProcessTaskDriver open(TaskUsers users, List<Path> hierarchies) throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    ProcessEngine engine =
        new ProcessEngine(
            new ProcessSettings(
                directory.resolve("tasks"), users, SystemPrograms.find(), "test", 1 << 20),
            new SystemClock(),
            () -> hierarchies);
    engines.add(engine);
    return new ProcessTaskDriver(engine);
  }

  @AfterEach
  void clear() throws Exception {
    for (ProcessEngine engine : engines) {
      new ProcessTaskDriver(engine).removeAll();
      engine.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void setsidChildIsKilledWhenTaskExits(TrackingMethod trackingMethod) throws Exception {
    ProcessTaskDriver processTaskDriver = open(trackingMethod);
    Task task =
        ProcessTaskDriver.shell("a", "setsid sleep 1000 </dev/null >/dev/null 2>&1 & echo $!");
    assertEquals("", processTaskDriver.run(task).failure());
    assertGone(Long.parseLong(processTaskDriver.printed(task).getFirst()));
  }

  @ParameterizedTest
  @EnumSource
  void childHoldingOutputOpenDoesNotBlockTaskExit(TrackingMethod trackingMethod) throws Exception {
    ProcessTaskDriver processTaskDriver = open(trackingMethod);
    Task task = ProcessTaskDriver.shell("a", "setsid sleep 1000 & echo $!");
    assertEquals("", processTaskDriver.run(task).failure());
    assertGone(Long.parseLong(processTaskDriver.printed(task).getFirst()));
  }

  @ParameterizedTest
  @EnumSource
  void removalKillsAllChildrenAndDeletesDirectoryAndCgroup(TrackingMethod trackingMethod)
      throws Exception {
    ProcessTaskDriver processTaskDriver = open(trackingMethod);
    Task task =
        ProcessTaskDriver.shell(
            "a",
            "trap '' TERM; for i in 1 2 3; do setsid sh -c 'trap \"\" TERM; echo $$;"
                + " while :; do sleep 1; done' & done; wait; sleep 1000");
    processTaskDriver.start(task);
    ProcessTaskDriver.Reader reader = processTaskDriver.follow(task);
    List<Long> escaped =
        List.of(
            Long.parseLong(reader.line()),
            Long.parseLong(reader.line()),
            Long.parseLong(reader.line()));
    processTaskDriver.removeAll();
    for (long pid : escaped) {
      assertGone(pid);
    }
    assertFalse(Files.exists(directory.resolve("tasks/a")));
    for (Path hierarchy : trackingMethod.hierarchies()) {
      try (Stream<Path> groups = Files.list(hierarchy)) {
        assertFalse(
            groups.anyMatch(
                group -> group.endsWith(ProcessEngineContext.name(directory.resolve("tasks")))));
      }
    }
  }

  /** A task can create nested cgroups if it runs as the daemon's user in a delegated cgroup. */
  @ParameterizedTest
  @EnumSource(names = {"VERSION_2", "VERSION_1"})
  void removalKillsProcessesInNestedCgroups(TrackingMethod trackingMethod) throws Exception {
    ProcessTaskDriver processTaskDriver = open(trackingMethod);
    Task task =
        ProcessTaskDriver.shell(
            "a", "setsid sleep 1000 </dev/null >/dev/null 2>&1 & echo $!; wait");
    processTaskDriver.start(task);
    long escaped = Long.parseLong(processTaskDriver.follow(task).line());
    Path group = new TaskDirectory(directory.resolve("tasks/a")).group().orElseThrow();
    Path below = Files.createDirectories(group.resolve("below/further"));
    Files.writeString(TaskCgroupManager.members(below), Long.toString(escaped));
    processTaskDriver.removeAll();
    assertGone(escaped);
    assertFalse(Files.exists(group));
  }

  /** With a shared user and no cgroups, leftover processes cannot be found. */
  @ParameterizedTest
  @EnumSource(names = "USER")
  void taskCompletesEvenIfItsChildrenCannotBeTracked(TrackingMethod none) throws Exception {
    ProcessTaskDriver processTaskDriver = open(SHARED, List.of());
    Task task = ProcessTaskDriver.shell("a", "setsid sh -c 'echo $$; exec sleep 1000' & sleep 0.5");
    assertEquals("", processTaskDriver.run(task).failure());
    long escaped = Long.parseLong(processTaskDriver.printed(task).getFirst());
    ProcessHandle.of(escaped).ifPresent(ProcessHandle::destroyForcibly);
    assertTrue(Files.exists(directory.resolve("tasks/a/exit")));
  }

  private static void assertGone(long pid) throws Exception {
    if (ProcessHandle.of(pid).isPresent()) {
      ProcessHandle.of(pid).get().onExit().get(20, TimeUnit.SECONDS);
    }
  }

  @Test
  void hierarchyThatAppearsAfterTheDaemonStartedIsUsed() throws Exception {
    List<Path> available =
        CgroupMountFinder.hierarchies(true).stream().filter(Files::isWritable).toList();
    assumeFalse(available.isEmpty(), "no control groups here");
    List<Path> mounted = new CopyOnWriteArrayList<>();
    ProcessTaskDriver processTaskDriver = open(SHARED, mounted);
    mounted.addAll(available);

    Task task =
        ProcessTaskDriver.shell("a", "setsid sleep 1000 </dev/null >/dev/null 2>&1 & echo $!");
    assertEquals("", processTaskDriver.run(task).failure());
    assertGone(Long.parseLong(processTaskDriver.printed(task).getFirst()));
  }
}

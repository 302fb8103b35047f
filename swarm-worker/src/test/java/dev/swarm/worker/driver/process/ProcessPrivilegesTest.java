package dev.swarm.worker.driver.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.SystemClock;
import dev.swarm.v1.ProcessSpec;
import dev.swarm.worker.agent.task.AssignmentSet;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsRoot
final class ProcessPrivilegesTest {
  private static final int FIRST = 1_900_000_000;

  @TempDir Path directory;
  private Path open;
  private ProcessEngine engine;
  private ProcessTaskDriver processTaskDriver;

  @BeforeEach
  void open() throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    open = directory.resolve("open");
    if (!Files.exists(open)) {
      Files.createDirectory(open);
      Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));
    }
    engine =
        new ProcessEngine(
            new ProcessSettings(
                directory.resolve("tasks"),
                new TaskUsers.Range(FIRST, FIRST + 9),
                SystemPrograms.find(),
                "test",
                1 << 20),
            new SystemClock());
    processTaskDriver = new ProcessTaskDriver(engine);
  }

  @AfterEach
  void clear() throws Exception {
    processTaskDriver.removeAll();
    engine.close();
  }

  /** With LD_DEBUG_OUTPUT set, the dynamic loader of each program writes a file as its user. */
  @Test
  void rootProcessesDoNotInheritServiceEnvironment() throws Exception {
    Task task =
        ProcessTaskDriver.task(
            "a",
            ProcessSpec.newBuilder()
                .addEnv("LD_DEBUG=libs")
                .addEnv("LD_DEBUG_OUTPUT=" + open.resolve("trace")),
            "sh",
            "-c",
            "true");
    assertEquals("", processTaskDriver.run(task).failure());
    try (Stream<Path> traces = Files.list(open)) {
      for (Path trace : traces.toList()) {
        assertEquals(FIRST, Files.getAttribute(trace, "unix:uid"), trace + " was not the task's");
      }
    }
  }

  @Test
  void launcherRunningAsRootIgnoresThePathVariableSetByTheService() throws Exception {
    for (String name :
        List.of("mv", "setpriv", "setsid", "sh", "dd", "rm", "mkfifo", "sleep", "env")) {
      Path program = open.resolve(name);
      Files.writeString(program, "#!/bin/sh\n: >>'" + open + "'/" + name + ".$(/usr/bin/id -u)\n");
      Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    Task task =
        ProcessTaskDriver.task(
            "a", ProcessSpec.newBuilder().addEnv("PATH=" + open), "/bin/sh", "-c", "mv");
    assertEquals("", processTaskDriver.run(task).failure());
    assertFalse(Files.exists(open.resolve("mv.0")), "root ran a program of the service's choice");
    assertTrue(Files.exists(open.resolve("mv." + FIRST)), "the task itself has its own PATH");
  }

  @Test
  void taskWithCorruptUserFileFailsToStart() throws Exception {
    for (String left : List.of("", "nobody", "0 0")) {
      Task task = ProcessTaskDriver.shell("a", "id -u");
      ProcessTaskDriver.get(engine.prepare(task, AssignmentSet.EMPTY));
      Files.writeString(directory.resolve("tasks/a/user"), left);
      ExecutionException refused =
          assertThrows(ExecutionException.class, () -> ProcessTaskDriver.get(engine.start(task)));
      String output = String.valueOf(refused.getMessage());
      assertTrue(output.contains("the task's directory on this node is missing"), output);
      ProcessTaskDriver.get(engine.remove("a"));
    }
    assertEquals(List.of(), ProcessTaskDriver.get(engine.list()));
  }

  @Test
  void taskRunsAsOwnUserWithoutCapabilities() throws Exception {
    Task task =
        ProcessTaskDriver.shell(
            "a", "id -u; id -G; umask; pwd; grep -E 'CapEff|CapPrm|NoNewPrivs' /proc/self/status");
    processTaskDriver.run(task);
    assertEquals(
        List.of(
            "" + FIRST,
            "" + FIRST,
            "0022",
            directory.resolve("tasks/a/work").toRealPath().toString(),
            "CapPrm:\t0000000000000000",
            "CapEff:\t0000000000000000",
            "NoNewPrivs:\t1"),
        processTaskDriver.printed(task));
  }

  /** The working directory is entered with the task's privileges. */
  @Test
  void inaccessibleWorkingDirectoryIsRejected() throws Exception {
    Path closed = Files.createDirectory(directory.resolve("closed"));
    Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("rwx------"));
    Task task =
        ProcessTaskDriver.task("a", ProcessSpec.newBuilder().setDir(closed.toString()), "pwd");
    assertRefused(task, "cannot enter the directory " + closed + " on this node as user " + FIRST);
  }

  /** Root could run the program, so the check must run as the task's user. */
  @Test
  void programNotExecutableByTaskUserIsRejected() throws Exception {
    Path program = Files.copy(Path.of("/bin/true"), directory.resolve("program"));
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    Task task = ProcessTaskDriver.task("a", ProcessSpec.newBuilder(), program.toString());
    assertRefused(task, "cannot run " + program + " on this node as user " + FIRST);
  }

  private void assertRefused(Task task, String words) {
    String output =
        String.valueOf(
            assertThrows(ExecutionException.class, () -> processTaskDriver.run(task)).getMessage());
    assertTrue(output.contains(words), output);
  }

  /** A daemon started in the background by a script ignores SIGINT, which a shell cannot undo. */
  @Test
  void taskDoesNotInheritDaemonsIgnoredSignals() throws Exception {
    TaskDirectory task = new TaskDirectory(directory.resolve("task"));
    task.create(Optional.of(new TaskUser(FIRST, FIRST)), Optional.empty());
    List<String> line = new ArrayList<>(List.of("/bin/sh", "-c", "trap '' INT QUIT; exec \"$@\""));
    line.add("daemon");
    line.addAll(new SupervisorScriptRunner(SystemPrograms.find()).commandLine(task));
    Process supervisor = SupervisorScriptRunner.bare(line).redirectInput(Redirect.PIPE).start();
    try (OutputStream input = supervisor.getOutputStream()) {
      String script =
          LaunchScriptBuilder.of(
              Path.of("/usr/bin/env"),
              List.of("/bin/sh", "-c", "kill -INT $$; exec sleep 1000"),
              task.work().toString(),
              List.of());
      input.write(script.getBytes(StandardCharsets.UTF_8));
    }
    supervisor.waitFor();
    assertEquals(Optional.of(128 + 2), task.exitCode());
  }

  @Test
  void taskCannotReadOrKillAnotherTask() throws Exception {
    Task victim =
        ProcessTaskDriver.task(
            "victim",
            ProcessSpec.newBuilder().addEnv("SECRET=of the victim"),
            "sh",
            "-c",
            "echo secret >file; chmod 0777 . file; echo ready; exec sleep 1000");
    long pid = processTaskDriver.start(victim);
    assertEquals("ready", processTaskDriver.follow(victim).line());
    Path its = directory.resolve("tasks/victim");
    Task other =
        ProcessTaskDriver.shell(
            "other",
            "for f in /proc/%d/environ %s/log %s/out.0 %s/work/file; do cat $f && echo read; done;"
                    .formatted(pid, its, its, its)
                + " ls %s; kill -9 %d; echo done".formatted(its, pid));
    processTaskDriver.run(other);
    List<String> printed = processTaskDriver.printed(other);
    assertFalse(printed.contains("read"), printed.toString());
    assertTrue(printed.contains("done"), printed.toString());
    assertTrue(ProcessHandle.of(pid).isPresent());
    assertNotEquals(uid("victim"), uid("other"));
    assertEquals("rwx--x---", mode(its));
    assertEquals("rw-------", mode(its.resolve("log")));
    assertEquals("rw-------", mode(its.resolve("out.0")));
  }

  @Test
  void taskKeepsUidAcrossDaemonRestartAndNewTasksGetNewUids() throws Exception {
    Task first = ProcessTaskDriver.shell("first", "while :; do echo $(id -u); sleep 0.05; done");
    processTaskDriver.start(first);
    assertEquals("" + FIRST, processTaskDriver.follow(first).line());
    engine.close();
    open();
    assertEquals(FIRST, uid("first"));
    processTaskDriver.start(first);
    ProcessTaskDriver.Reader again = processTaskDriver.follow(first);
    for (int line = 0; line < 20; line++) {
      assertEquals("" + FIRST, again.line());
    }
    Task second = ProcessTaskDriver.shell("second", "id -u");
    processTaskDriver.run(second);
    assertEquals(List.of("" + (FIRST + 1)), processTaskDriver.printed(second));
    ProcessTaskDriver.get(engine.remove("first"));
    Task third = ProcessTaskDriver.shell("third", "id -u");
    processTaskDriver.run(third);
    assertEquals(List.of("" + (FIRST + 2)), processTaskDriver.printed(third));
  }

  /** The cleanup runs as root, so it must not follow the task's symlinks. */
  @Test
  void taskRemovalDoesNotFollowSymlinks() throws Exception {
    Path precious = Files.createDirectory(directory.resolve("precious"));
    Files.writeString(precious.resolve("file"), "precious");
    Task task =
        ProcessTaskDriver.shell("a", "ln -s '" + precious + "' link; ln -s . self; mkdir -p d/e/f");
    processTaskDriver.run(task);
    ProcessTaskDriver.get(engine.remove("a"));
    assertFalse(Files.exists(directory.resolve("tasks/a")));
    assertEquals("precious", Files.readString(precious.resolve("file")));
  }

  private int uid(String task) {
    return new TaskDirectory(directory.resolve("tasks").resolve(task)).user().orElseThrow().uid();
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void supervisorHasFixedCommandLineAndEmptyEnvironment() throws Exception {
    TaskDirectory task = new TaskDirectory(directory.resolve("task"));
    String line =
        String.join(" ", new SupervisorScriptRunner(SystemPrograms.find()).commandLine(task));
    assertTrue(
        line.startsWith("/usr/bin/env --default-signal /usr/bin/setsid /usr/bin/sh -c umask 077;"),
        line);
    Map<String, String> none = Map.of();
    assertEquals(none, SupervisorScriptRunner.bare(List.of("true")).environment());
  }
}

package dev.swarm.worker.agent.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.worker.agent.task.KillTimer.Kill;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real script on real processes, whose cgroups a directory describes. */
@EnabledOnOs(OS.LINUX)
class ShellKillTimerTest {
  private static final int KILLED = 137;

  @TempDir private Path proc;
  private final List<Process> processes = new ArrayList<>();
  private final String first = newId();
  private final String second = newId();

  private static String newId() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  @AfterEach
  void endProcesses() {
    processes.forEach(Process::destroyForcibly);
  }

  private Process inContainer(String id) throws IOException {
    Process process = new ProcessBuilder("sleep", "600").start();
    processes.add(process);
    Path directory = Files.createDirectory(proc.resolve(Long.toString(process.pid())));
    Files.writeString(directory.resolve("cgroup"), "0::/system.slice/docker-" + id + ".scope\n");
    return process;
  }

  private static Kill kill(String container, int seconds) {
    return new Kill("task", container, Duration.ofSeconds(seconds));
  }

  @Test
  void killsAllProcessesOfTheContainerAndNoOthers() throws Exception {
    Process bystander = inContainer(newId());
    List<Process> doomed = List.of(inContainer(first), inContainer(first), inContainer(second));

    new ShellKillTimer(proc).set(List.of(kill(second, 1), kill("docker", 0), kill(first, -5)));

    for (Process process : doomed) {
      assertEquals(KILLED, process.waitFor());
    }
    assertTrue(bystander.isAlive());
  }

  @Test
  void renewalsByThisDaemonAndTheNextReplaceTheTimer() throws Exception {
    inContainer(first);
    KillTimer earlier = new ShellKillTimer(proc);
    earlier.set(List.of(kill(first, 600)));
    ProcessHandle original = timers().getFirst();
    earlier.set(List.of(kill(first, 600)));
    original.onExit().join();
    List<ProcessHandle> renewed = timers();

    KillTimer next = new ShellKillTimer(proc);
    next.set(List.of(kill(first, 600)));
    renewed.forEach(timer -> timer.onExit().join());
    List<ProcessHandle> last = timers();
    assertEquals(1, last.size());
    next.set(List.of());
    last.getFirst().onExit().join();

    assertTrue(processes.getFirst().isAlive());
  }

  private List<ProcessHandle> timers() {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains(first))
        .toList();
  }
}

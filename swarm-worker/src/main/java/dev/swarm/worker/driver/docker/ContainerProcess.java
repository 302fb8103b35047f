package dev.swarm.worker.driver.docker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The host process of a container, or of a command in one. Docker Engine has no call that stops a
 * command, and leaves it running when its client disconnects.
 */
final class ContainerProcess {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int GRACE_POLLS = 40;

  private final ProcessHandle process;

  private ContainerProcess(ProcessHandle process) {
    this.process = process;
  }

  /**
   * Finds a process if it is in the container's cgroup. If the engine runs in another PID
   * namespace, its {@code pid} names an unrelated process here.
   */
  static Optional<ContainerProcess> find(long pid, String containerId) {
    // The handle comes first: it records the start time, which guards against PID reuse.
    return ProcessHandle.of(pid)
        .filter(handle -> isIn(pid, containerId))
        .map(ContainerProcess::new);
  }

  private static boolean isIn(long pid, String containerId) {
    try {
      return Files.readString(Path.of("/proc/" + pid + "/cgroup")).contains(containerId);
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns a file in the process's directory under {@code /proc}. */
  Path procFile(String name) {
    return Path.of("/proc", Long.toString(process.pid()), name);
  }

  Path networkNamespace() {
    return procFile("ns/net");
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Sends SIGTERM to the process and its descendants, and SIGKILL to those left after 2 s. */
  void stop() {
    if (!process.isAlive()) {
      return;
    }
    List<ProcessHandle> tree = Stream.concat(Stream.of(process), process.descendants()).toList();
    tree.forEach(ProcessHandle::destroy);
    try {
      for (int i = 0; i < GRACE_POLLS && tree.stream().anyMatch(ProcessHandle::isAlive); i++) {
        Thread.sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Stream.concat(tree.stream(), process.isAlive() ? process.descendants() : Stream.empty())
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
  }
}

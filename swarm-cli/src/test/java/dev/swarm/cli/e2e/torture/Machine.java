package dev.swarm.cli.e2e.torture;

import dev.swarm.cli.e2e.lab.Faketime;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Until;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/** A host with a daemon of ours that runs plain processes. */
final class Machine {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Room for a log and its snapshots, and soon filled. */
  private static final String DISK_SIZE = "160m";

  private final Host host;
  private final boolean smallDisk;

  /**
   * @param smallDisk whether its data is on a small disk of its own, which does not outlive a loss
   *     of power
   */
  Machine(Host host, boolean smallDisk) {
    this.host = host;
    this.smallDisk = smallDisk;
    setClock(Duration.ZERO);
    // Namespaces share the time of day: libfaketime gives the daemon its own.
    Faketime.environment("FAKETIME_TIMESTAMP_FILE", clock().toString())
        .forEach(host.daemon()::with);
    if (smallDisk) {
      String data = host.daemon().data().toString();
      host.run("mkdir", "-p", data).ok();
      host.run("mount", "-t", "tmpfs", "-o", "mode=711,size=" + DISK_SIZE, "tmpfs", data).ok();
    }
  }

  Host host() {
    return host;
  }

  boolean hasSmallDisk() {
    return smallDisk;
  }

  void start() {
    host.daemon().start("--engine", "none", "--runtime", "process", "--process-user", "nobody");
  }

  void join(Machine manager, String role) {
    String token = manager.host.swarm("join-token", "-q", role).line();
    host.swarm("join", "--token", token, manager.host.address() + ":2377");
    // On a busy machine that goes on in the background.
    Until.holds(
        host + " is in the swarm",
        LIMIT,
        () -> host.swarm("info", "--format", "{{.Swarm.LocalNodeState}}").line().equals("active"));
  }

  /** Within two seconds the daemon's time of day is so far ahead of the true one. */
  void setClock(Duration ahead) {
    try {
      Path next =
          Files.writeString(host.disk().resolve("clock.next"), "+" + ahead.toSeconds() + "\n");
      Files.move(next, clock(), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path clock() {
    return host.disk().resolve("clock");
  }

  void fillDisk() {
    // It ends when nothing more goes in.
    host.run("dd", "if=/dev/zero", "bs=64k", "of=" + filling());
  }

  void freeDisk() {
    host.run("rm", "-f", filling()).ok();
  }

  private String filling() {
    return host.daemon().data().resolve("filling").toString();
  }

  /** What runs here for services: task ids and their names, as the processes themselves tell it. */
  List<RunningTask> tasks() {
    String script =
        """
        for process in /proc/[0-9]*; do
          if [ "$(cat $process/comm 2>/dev/null)" = sleep ]; then
            tr '\\0' '\\n' <$process/environ | grep -E '^SWARM_TASK_(ID|NAME)=' | sort | xargs
          fi
        done
        """;
    return host.run("sh", "-c", script)
        .ok()
        .lines()
        .filter(line -> !line.isBlank())
        .map(line -> line.replaceAll("SWARM_TASK_(ID|NAME)=", "").split(" ", -1))
        .map(words -> RunningTask.of(words, host.name()))
        .toList();
  }

  @Override
  public String toString() {
    return host.name();
  }
}

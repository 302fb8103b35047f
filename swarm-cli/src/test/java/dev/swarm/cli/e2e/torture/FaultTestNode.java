package dev.swarm.cli.e2e.torture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.Faketime;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/** A node for fault injection: a host whose Swarm daemon runs tasks as plain processes. */
final class FaultTestNode {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Large enough for the Raft log and its snapshots, and small enough to fill quickly. */
  private static final String DISK_SIZE = "160m";

  private final Host host;
  private final boolean smallDisk;
  private volatile boolean lost;

  /**
   * @param smallDisk whether the data directory is a small tmpfs, which a power loss erases
   */
  FaultTestNode(Host host, boolean smallDisk) {
    this.host = host;
    this.smallDisk = smallDisk;
    setClock(Duration.ZERO);
    // Namespaces share the wall clock, so libfaketime gives the daemon its own.
    Faketime.environment("FAKETIME_TIMESTAMP_FILE", clock().toString())
        .forEach(host.daemon()::with);
    mountSmallDisk();
  }

  private void mountSmallDisk() {
    if (smallDisk) {
      String data = host.daemon().data().toString();
      host.run("mkdir", "-p", data).ok();
      host.run(
              "mount",
              "-t",
              "tmpfs",
              "-o",
              "mode=711,nr_inodes=2000,size=" + DISK_SIZE,
              "tmpfs",
              data)
          .ok();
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
    lost = false;
  }

  /** Kills the daemon, which no fault then restarts. */
  void lose() {
    host.daemon().kill();
    lost = true;
  }

  boolean isLost() {
    return lost;
  }

  /** Reboots the host with an empty data directory. */
  void reinstall() {
    host.powerOff();
    host.powerOn();
    host.run("rm", "-rf", host.daemon().data().toString()).ok();
    mountSmallDisk();
    start();
  }

  /** Reads from the daemon's API, which is cheaper to poll than the CLI. */
  JsonNode get(String... path) throws IOException {
    try (ApiClient api = new ApiClient(Endpoint.parse(host.daemon().url()))) {
      return api.get(RequestTarget.of(path));
    }
  }

  String state() throws IOException {
    return get("info").path("Swarm").path("LocalNodeState").asText();
  }

  /** Returns whether the daemon acts as a manager, or as a worker without a Raft log. */
  boolean hasRole(boolean manager) throws IOException {
    JsonNode swarm = get("info").path("Swarm");
    return swarm.path("LocalNodeState").asText().equals("active")
        && swarm.path("ControlAvailable").asBoolean() == manager
        && (manager || !Files.exists(host.file(host.daemon().data() + "/swarm/manager")));
  }

  void join(FaultTestNode manager, String role) {
    String token = manager.host.swarm("join-token", "-q", role).line();
    host.swarm("join", "--token", token, manager.host.address() + ":2377");
    // On a busy machine the join continues in the background.
    Poller.await(host + " is in the swarm", LIMIT, () -> state().equals("active"));
  }

  /** Sets the daemon's wall clock ahead of real time. Takes effect within two seconds. */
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
    // dd exits when the disk is full.
    host.run("dd", "if=/dev/zero", "bs=64k", "oflag=append", "conv=notrunc", "of=" + filling());
  }

  void freeDisk() {
    host.run("sh", "-c", "rm -f \"$0\"*", filling()).ok();
  }

  void useUpInodes() {
    host.run("sh", "-c", "i=0; while true >\"$0$((i += 1))\"; do :; done", filling());
  }

  private String filling() {
    return host.daemon().data().resolve("filling").toString();
  }

  /** Returns the tasks that run on this host, read from the environment of their processes. */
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

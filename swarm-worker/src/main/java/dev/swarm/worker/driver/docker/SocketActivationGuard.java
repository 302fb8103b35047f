package dev.swarm.worker.driver.docker;

import dev.swarm.core.api.Clock;
import dev.swarm.host.SystemClock;
import dev.swarm.host.exec.ExternalCommand;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Tells whether a connection would undo {@code systemctl stop docker}: docker.socket keeps
 * listening, and starts the engine for any connection, even one made while the engine stops. An
 * engine that has not run since the boot may be started that way. Thread-safe.
 */
final class SocketActivationGuard {
  static final String STOPPED = "docker.service is stopped; run 'systemctl start docker'";

  private static final Path SOCKET = Path.of("/run/docker.sock");
  private static final Path PID_FILE = Path.of("/run/docker.pid");

  /** A burst of calls shares one query. A longer time would miss the beginning of more stops. */
  private static final Duration ANSWER_VALID = Duration.ofMillis(100);

  private static final ExternalCommand SYSTEMCTL =
      new ExternalCommand("systemctl", Map.of("PATH", "/usr/bin:/bin"), Duration.ofSeconds(2));
  private static final List<String> QUERY =
      List.of(
          "show",
          "--property=ActiveState,InactiveExitTimestampMonotonic",
          "docker.socket",
          "docker.service");

  private final URI engine;
  private final Clock clock = new SystemClock();
  private final ReentrantLock lock = new ReentrantLock();

  /** While the engine itself listens, systemd need not be asked. */
  private volatile Optional<EngineListener> listener = Optional.empty();

  // Guarded by lock:
  private long askedAt = clock.nanoTime() - ANSWER_VALID.toNanos();
  private boolean stopped;

  SocketActivationGuard(URI engine) {
    this.engine = engine;
  }

  boolean wouldStartEngine() {
    if (listener.filter(EngineListener::isOpen).isPresent() || !usesSystemdSocket()) {
      return false;
    }
    long calledAt = clock.nanoTime();
    lock.lock();
    try {
      if (calledAt - askedAt >= ANSWER_VALID.toNanos()) {
        askedAt = clock.nanoTime();
        listener = EngineListener.find(PID_FILE, SOCKET);
        stopped = listener.isEmpty() && ask();
      }
      return stopped;
    } finally {
      lock.unlock();
    }
  }

  private boolean usesSystemdSocket() {
    try {
      // Not isSameFile: Podman links this path to its own socket, and relies on activation.
      return "unix".equals(engine.getScheme())
          && Files.isDirectory(Path.of("/run/systemd/system"))
          && Path.of(engine.getPath()).toRealPath().equals(SOCKET);
    } catch (IOException missing) {
      return false;
    }
  }

  private static boolean ask() {
    try {
      return isStopped(SYSTEMCTL.run(QUERY, "").output(), Files.exists(PID_FILE));
    } catch (IOException e) {
      return false; // starting a stopped engine does less harm than refusing a running one
    }
  }

  /**
   * Interprets systemctl's answer.
   *
   * @param hasPidFile whether a dockerd runs, which may have been started by hand
   */
  static boolean isStopped(String answer, boolean hasPidFile) {
    String[] units = answer.split("\n\n", -1);
    if (units.length < 2 || units[0].lines().noneMatch("ActiveState=active"::equals)) {
      return false;
    }
    List<String> service = units[1].lines().toList();
    return service.contains("ActiveState=deactivating")
        || (service.contains("ActiveState=inactive")
            && !service.contains("InactiveExitTimestampMonotonic=0")
            && !hasPidFile);
  }
}

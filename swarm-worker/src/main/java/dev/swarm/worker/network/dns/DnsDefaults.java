package dev.swarm.worker.network.dns;

import dev.swarm.core.api.Clock;
import dev.swarm.host.SystemClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The DNS settings of a container that has none of its own: the engine's, or else the host's.
 * Thread-safe.
 */
public final class DnsDefaults {
  private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(1);

  /** A dockerd process and its DNS settings, which are fixed until it restarts. */
  private record Engine(DockerdProcess process, DnsSettings settings) {}

  private final Path proc;
  private final ResolvConf host;
  private final Clock clock;
  private volatile Optional<Engine> engine = Optional.empty();
  private long nextSearchNanos;

  DnsDefaults(Path proc, Path resolvConf, Clock clock) {
    this.proc = proc;
    this.host = new ResolvConf(resolvConf);
    this.clock = clock;
    nextSearchNanos = clock.nanoTime();
  }

  public static DnsDefaults ofThisHost() {
    return withResolvConf(Path.of("/etc/resolv.conf"));
  }

  static DnsDefaults withResolvConf(Path resolvConf) {
    return new DnsDefaults(Path.of("/proc"), resolvConf, new SystemClock());
  }

  /**
   * Returns a container's resolv.conf options: {@code own} if any, else the engine's, else the
   * host's.
   */
  public List<String> options(List<String> own) {
    if (!own.isEmpty()) {
      return own;
    }
    List<String> configured = engineSettings().options();
    return configured.isEmpty() ? host.get().options() : configured;
  }

  List<InetSocketAddress> engineServers() {
    return engineSettings().servers();
  }

  List<InetSocketAddress> hostServers() {
    return host.get().servers();
  }

  /** Translates a path in dockerd's mount namespace to one that this process can open. */
  Optional<Path> engineFile(Path path) {
    return engine().map(found -> found.process().file(path.toString()));
  }

  private DnsSettings engineSettings() {
    return engine().map(Engine::settings).orElse(DnsSettings.NONE);
  }

  private Optional<Engine> engine() {
    return engine.filter(known -> known.process().isRunning()).or(this::search);
  }

  /** Reads dockerd's DNS settings; returns the previous ones while dockerd restarts. */
  private synchronized Optional<Engine> search() {
    if (clock.nanoTime() - nextSearchNanos >= 0) {
      nextSearchNanos = clock.nanoTime() + SEARCH_INTERVAL.toNanos();
      engine = DockerdProcess.find(proc).flatMap(DnsDefaults::read).or(() -> engine);
    }
    return engine;
  }

  private static Optional<Engine> read(DockerdProcess process) {
    try {
      return Optional.of(new Engine(process, process.dnsSettings()));
    } catch (IOException exited) {
      return Optional.empty();
    }
  }
}

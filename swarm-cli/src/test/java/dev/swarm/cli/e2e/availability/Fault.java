package dev.swarm.cli.e2e.availability;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The outages of a worker, in the order of a run. Power loss is last, because it is permanent. */
enum Fault {
  PARTITION_2S,
  PARTITION_6S,
  PARTITION_20S,
  PAUSE_6S,
  DAEMON_CRASH,
  DAEMON_UPGRADE,
  ENGINE_STOP_60S,
  POWER_LOSS;

  /** The {@code RestartSec} of Docker's systemd unit. */
  private static final Duration RESTART_DELAY = Duration.ofSeconds(2);

  /** Returns when the outage is over, or at the start of a permanent one. */
  void inject(TwoNodeCluster cluster) {
    Host worker = cluster.worker();
    switch (this) {
      case PARTITION_2S -> partition(worker, 2);
      case PARTITION_6S -> partition(worker, 6);
      case PARTITION_20S -> partition(worker, 20);
      case PAUSE_6S -> pause(worker, 6);
      case DAEMON_CRASH ->
          restart(cluster, cluster.swarm() ? worker.daemon()::kill : worker.engine()::kill);
      case DAEMON_UPGRADE ->
          restart(cluster, cluster.swarm() ? worker.daemon()::stop : worker.engine()::stop);
      case ENGINE_STOP_60S -> stopEngine(worker, 60);
      case POWER_LOSS -> worker.powerOff();
    }
  }

  /** Whether the fault ends the worker's containers in both clusters. */
  boolean endsContainers() {
    return this == ENGINE_STOP_60S || this == POWER_LOSS;
  }

  private static void stopEngine(Host host, int seconds) {
    host.engine().stop();
    Poller.pause(Duration.ofSeconds(seconds));
    host.engine().startAgain();
  }

  private static void partition(Host host, int seconds) {
    host.partition();
    Poller.pause(Duration.ofSeconds(seconds));
    host.heal();
  }

  /** The host's kernel cannot be stopped, so a partition keeps it from answering. */
  private static void pause(Host host, int seconds) {
    // The host's /proc lists only its own processes. Some may exit before their signal.
    List<String> pids =
        host.run("ls", "/proc").ok().lines().filter(name -> name.matches("\\d+")).toList();
    ExternalCommands.run(host.inside(kill("-STOP", pids)));
    partition(host, seconds);
    ExternalCommands.run(host.inside(kill("-CONT", pids)));
  }

  /** An nsenter process stops with its child, and must resume to notice the child's exit. */
  static void resumeLaunchers() {
    ExternalCommands.run(
        kill(
            "-CONT",
            ProcessHandle.current().children().map(child -> Long.toString(child.pid())).toList()));
  }

  private static List<String> kill(String signal, List<String> pids) {
    return Stream.concat(Stream.of("kill", signal), pids.stream()).toList();
  }

  private static void restart(TwoNodeCluster cluster, Runnable end) {
    end.run();
    Poller.pause(RESTART_DELAY);
    if (cluster.swarm()) {
      cluster.worker().daemon().start();
    } else {
      cluster.worker().engine().startAgain();
    }
  }
}

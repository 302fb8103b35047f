package dev.swarm.cli.e2e.fleet;

import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The managers of one run, each on its own host. */
final class ManagerGroup {
  private final ManagerKind kind;
  private final FleetSettings settings;
  private final List<Host> live = new ArrayList<>();

  private Duration killedCpuTime = Duration.ZERO;

  /** Starts the managers and forms a swarm in which they run no tasks. */
  ManagerGroup(
      TestEnvironment environment, ManagerKind kind, FleetLoad load, FleetSettings settings)
      throws IOException {
    this.kind = kind;
    this.settings = settings;
    int size = load.managers();
    for (int number = 1; number <= size; number++) {
      Host host = environment.host("manager" + number);
      live.add(host);
      if (kind == ManagerKind.OTHER) {
        host.daemon().useLauncher(settings.other().orElseThrow().resolve("bin/swarm"));
      }
      kind.launch(host, javaOptions());
    }
    for (Host host : live) {
      Poller.await(
          host + " responds",
          settings.limit(),
          () -> api(host).get(RequestTarget.of("version")).isObject());
      if (host == live.getFirst()) {
        api().init(load);
      } else {
        api(host).joinAsManager(api());
      }
    }
    Poller.await("all managers are ready", settings.limit(), () -> api().readyManagers() == size);
  }

  boolean isProfiled() {
    return settings.profile() && kind != ManagerKind.DOCKER;
  }

  private String javaOptions() {
    return settings.javaOptions() + (isProfiled() ? " " + DaemonProfiler.JAVA_OPTIONS : "");
  }

  ManagerKind kind() {
    return kind;
  }

  List<Host> hosts() {
    return List.copyOf(live);
  }

  ManagerApi api() {
    return api(live.getFirst());
  }

  private ManagerApi api(Host host) {
    return new ManagerApi(kind.endpoint(host), host);
  }

  ProcessHandle process(Host host) {
    return kind.process(host);
  }

  Duration cpuTime() {
    return live.stream()
        .map(host -> ProcessUsage.cpuTime(process(host)))
        .reduce(killedCpuTime, Duration::plus);
  }

  double residentMegabytes() throws IOException {
    double largest = 0;
    for (Host host : live) {
      largest = Math.max(largest, ProcessUsage.residentMegabytes(process(host)));
    }
    return largest;
  }

  Optional<Host> leader() throws IOException {
    String address = api().leaderAddress();
    return live.stream().filter(host -> api(host).address().equals(address)).findFirst();
  }

  void kill(Host host) {
    killedCpuTime = killedCpuTime.plus(ProcessUsage.cpuTime(process(host)));
    kind.kill(host);
    live.remove(host);
  }

  /** Starts a killed manager again, without waiting until it responds. */
  void relaunch(Host host) {
    kind.launch(host, javaOptions() + (isProfiled() ? " " + DaemonProfiler.RECORD_FROM_START : ""));
    live.add(host);
  }
}

package dev.swarm.cli.e2e.adopt;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Creates and examines hosts that begin as nodes of a Docker swarm. */
final class DockerHosts {
  /**
   * Gives a host its engine's socket at the usual path, which stack files mount. Also hides the
   * test machine's own Docker state, because {@code swarm adopt} looks there by default.
   */
  private static final String ISOLATE =
      """
      set -e
      resolver=$(readlink -f /etc/resolv.conf)
      for dir in /run /etc/docker /var/lib/docker; do
        [ ! -d $dir ] || mount -t tmpfs tmpfs $dir
      done
      [ -e "$resolver" ] || install -D "$1" "$resolver"
      ln -s "$0" /run/docker.sock
      """;

  private DockerHosts() {}

  /** Adds a host whose engine is not started yet. */
  static Host add(TestEnvironment lab, String name, EngineKind kind) {
    Host host = lab.host(name);
    String socket = host.disk().resolve("docker.sock").toString();
    host.run("sh", "-c", ISOLATE, socket, lab.directory().resolve("resolv.conf").toString()).ok();
    host.engine().of(kind);
    host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
    return host;
  }

  static Path swarmDirectory(Host host) {
    return host.disk().resolve("engine/swarm");
  }

  static Path setAsideDirectory(Host host) {
    return host.disk().resolve("engine/swarm.adopted");
  }

  static String endpoint(Host manager) {
    return manager.address() + ":2377";
  }

  /** Creates a busybox service through the manager's Docker Engine. */
  static void createService(Host manager, String name, String flags, String script) {
    String command =
        "service create --detach --no-resolve-image --stop-signal=KILL --name=%s %s busybox sh -c"
            .formatted(name, flags);
    manager
        .docker(
            Stream.concat(Stream.of(command.split(" +")), Stream.of(script)).toArray(String[]::new))
        .ok();
  }

  /** Lists the name, process ID and start time of each running container that has the label. */
  static List<String> processes(List<Host> hosts, String label) {
    return processes(hosts, List.of("--filter=label=" + label));
  }

  static List<String> processes(List<Host> hosts) {
    return processes(hosts, List.of());
  }

  private static List<String> processes(List<Host> hosts, List<String> filter) {
    List<String> processes =
        hosts.stream().flatMap(host -> processes(host, filter)).sorted().toList();
    assertFalse(processes.isEmpty(), "no container runs");
    return processes;
  }

  private static Stream<String> processes(Host host, List<String> filter) {
    List<String> ids = docker(host, List.of("ps", "-q"), filter).toList();
    String format = "--format=" + host + " {{.Name}} {{.State.Pid}} {{.State.StartedAt}}";
    return ids.isEmpty()
        ? Stream.empty()
        : docker(host, List.of("inspect", format), ids)
            .filter(process -> !process.contains(" /swarm-volume-holder-"));
  }

  private static Stream<String> docker(Host host, List<String> command, List<String> arguments) {
    return host.docker(Stream.concat(command.stream(), arguments.stream()).toArray(String[]::new))
        .ok()
        .lines();
  }

  /** Returns the IDs of a service's running containers on one host. */
  static List<String> containers(Host host, String service) {
    String filter = "--filter=label=com.docker.swarm.service.name=" + service;
    return host.docker("ps", "-q", filter).ok().lines().toList();
  }

  /** Waits until a request from inside a container returns the page. */
  static void awaitPage(Host host, String container, String server, String page) {
    Poller.await(
        server + " answers a container on " + host,
        LIMIT,
        () -> {
          String get = "busybox timeout 3 wget -q -O - http://" + server;
          assertEquals(page, host.docker("exec", container, "sh", "-c", get).line());
          return true;
        });
  }
}

package dev.swarm.cli.e2e.availability;

import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A manager and a worker, with one overlay network.
 *
 * @param swarm whether the Swarm daemon runs the cluster, and not Docker's swarm mode
 */
record TwoNodeCluster(boolean swarm, Host manager, Host worker) {
  TwoNodeCluster(boolean swarm, TestEnvironment lab) {
    this(swarm, lab.host("manager"), lab.host("worker"));
  }

  void form() {
    Concurrently.forEach(
        List.of(manager, worker),
        host -> {
          host.engine().of(EngineKind.NEWER).start();
          if (swarm) {
            host.daemon().start();
          }
        });
    run("swarm init --advertise-addr " + manager.address());
    runOn(
        worker,
        "swarm join --token",
        run("swarm join-token -q worker"),
        manager.address() + ":2377");
    run("network create -d overlay net");
  }

  /** Runs the docker CLI against the manager. Only {@code words} is split at spaces. */
  String run(String words, String... more) {
    return runOn(manager, words, more);
  }

  private String runOn(Host host, String words, String... more) {
    String[] all =
        Stream.concat(Stream.of(words.split(" ")), Stream.of(more)).toArray(String[]::new);
    return (swarm ? host.daemon().docker(all) : host.docker(all)).line();
  }

  /** Creates a service that runs a shell script, and ends promptly on SIGTERM. */
  void create(String name, String script, String... options) {
    List<String> more = new ArrayList<>(List.of(options));
    more.addAll(List.of("busybox", "sh", "-c", "trap 'exit 143' TERM; (" + script + ") & wait"));
    run(
        "service create -d --no-resolve-image --network net --endpoint-mode dnsrr --name " + name,
        more.toArray(String[]::new));
  }

  /** Returns the IDs of a service's containers that are in one of these states. */
  static List<String> containers(Host host, String service, String... states) {
    try (ApiClient engine = new ApiClient(Endpoint.parse(host.engine().url()))) {
      return engine
          .get(RequestTarget.of("containers", "json").with("all", "1"))
          .valueStream()
          .filter(each -> each.at("/Labels/com.docker.swarm.service.name").asText().equals(service))
          .filter(each -> List.of(states).contains(each.path("State").asText()))
          .map(each -> each.path("Id").asText())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

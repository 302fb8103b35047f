package dev.swarm.cli.e2e.cost;

import dev.swarm.cli.e2e.lab.ContainerEngineProcess;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The two implementations of swarm mode that the benchmark compares. */
enum Product {
  SWARM,
  DOCKER;

  private static final Set<String> BELOW_DOCKER_SWARM =
      Set.of("init", "join", "join-token", "leave", "update", "ca", "unlock-key");

  void start(Host host) {
    host.engine().start();
    if (this == SWARM) {
      host.daemon().start();
    }
  }

  String url(Host host) {
    return this == SWARM ? host.daemon().url() : host.engine().url();
  }

  /** Returns the processes that serve a request. Swarm passes some requests to the engine. */
  List<Long> daemons(Host host) {
    return this == SWARM
        ? List.of(host.daemon().pid(), host.engine().pid())
        : List.of(host.engine().pid());
  }

  /** Returns this product's command line for the words that follow {@code swarm}. */
  List<String> commandLine(List<String> words) {
    List<String> line = new ArrayList<>(words);
    if (this == SWARM) {
      line.addFirst(DaemonProcess.program().toString());
    } else if (words.getFirst().equals("compose")) {
      line.set(0, "docker-compose");
    } else {
      if (BELOW_DOCKER_SWARM.contains(words.getFirst())) {
        line.addFirst("swarm");
      }
      line.addFirst(ContainerEngineProcess.newerClientFile().toString());
    }
    return line;
  }
}

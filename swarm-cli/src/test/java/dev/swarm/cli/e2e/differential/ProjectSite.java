package dev.swarm.cli.e2e.differential;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A project's directory, the program that runs it, and the hosts that its containers are on.
 *
 * @param directory a link to the current release's directory
 */
record ProjectSite(
    DifferentialLab lab, Host client, Program program, Path directory, List<Host> hosts) {
  private static final Duration COMMAND_LIMIT = Duration.ofMinutes(3);

  enum Program {
    DOCKER_COMPOSE,
    SWARM
  }

  String name() {
    return String.valueOf(directory.getFileName());
  }

  ProjectSite under(Program next) {
    return new ProjectSite(lab, client, next, directory, hosts);
  }

  ProjectSite on(Host host) {
    return new ProjectSite(lab, host, program, directory, hosts);
  }

  ProjectSite cloneOnLaptop(String name) throws IOException {
    return new ProjectSite(
        lab, lab.laptop(), program, ProjectFiles.cloneOf(directory, name), hosts);
  }

  CommandResult compose(List<String> words) {
    return compose(words, Path.of("/dev/null"));
  }

  /** Enters the directory through its link, as a shell does, and pipes a file to the command. */
  CommandResult compose(List<String> words, Path input) {
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "cd \"$0\" && cat | \"$@\"", directory.toString()));
    if (program == Program.SWARM) {
      command.addAll(lab.swarm(client));
      command.add("compose");
    } else {
      command.add("docker-compose");
    }
    command.addAll(words);
    CommandResult result =
        ExternalCommands.run(
            client.inside(command),
            Map.of(
                "DOCKER_HOST",
                client.engine().url(),
                "DOCKER_CONFIG",
                lab.registry().login().toString()),
            COMMAND_LIMIT,
            input.toFile());
    client.lab().journal().ran(result);
    return result;
  }

  List<Container> containers() {
    return hosts.stream()
        .flatMap(host -> lab.containers(host, name()).stream())
        .sorted(Comparator.comparing(Container::service).thenComparingInt(Container::replica))
        .toList();
  }

  Optional<Container> first(String service) {
    return containers().stream().filter(each -> each.service().equals(service)).findFirst();
  }

  /** Whether every container has started, and has answered the whole probe. */
  static boolean isComplete(List<String> facts) {
    return facts.stream()
        .filter(fact -> fact.matches("\\S+#\\d+ runs .*"))
        .allMatch(fact ->
            !fact.endsWith("starting") && facts.contains(fact.split(" ", 2)[0] + ": probed"));
  }

  /** Returns each container's service and health, without a probe. */
  List<String> outline() {
    return containers().stream().map(each -> each.service() + " " + each.health()).toList();
  }

  /** Returns what the containers see, one fact in each line. */
  List<String> observe(Collection<String> names) {
    List<String> facts = new ArrayList<>();
    Map<String, Integer> counts = new HashMap<>();
    List<Container> containers = containers();
    for (Container container : containers) {
      String who = container.service() + "#" + counts.merge(container.service(), 1, Integer::sum);
      facts.add(who + " runs " + container.health());
      container.probe(names).forEach(line -> facts.add(who + ": " + line));
      sharedNamespaces(container, containers).forEach(line -> facts.add(who + ": " + line));
    }
    return facts;
  }

  private static List<String> sharedNamespaces(Container container, List<Container> all) {
    List<String> facts = new ArrayList<>();
    for (String kind : List.of("net", "pid", "ipc")) {
      for (Container other : all) {
        if (!other.equals(container) && container.shares(kind, other)) {
          facts.add("shares %s with %s".formatted(kind, other.service()));
        }
      }
    }
    return facts;
  }
}

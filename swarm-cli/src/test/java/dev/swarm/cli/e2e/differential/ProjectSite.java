package dev.swarm.cli.e2e.differential;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Host;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A project's directory, the program that runs it, and the hosts that its containers are on.
 *
 * @param directory a link to the current release's directory
 */
record ProjectSite(Host client, List<String> program, Path directory, List<Host> hosts) {
  private static final String PROBE =
      """
      cat /dev/shm/start
      show() {
        if [ -L "$1" ]; then echo "$1 -> $(readlink "$1")"
        elif [ -d "$1" ]; then
          echo "$1/"
          for child in "$1"/* "$1"/.[!.]*; do [ ! -e "$child" ] && [ ! -L "$child" ] || show "$child"; done
        else echo "$1 $([ -x "$1" ] && echo executable) $(md5sum <"$1" | cut -c-8) $(head -c 30 "$1" | tr '\\n' ' ')"
        fi
      }
      names=$1; shift
      for path; do
        [ -e "$path" ] || continue
        show "$path" 2>&1
        # The engine gives the tmpfs of a restarted container another mode.
        case $path in /run/secrets | /motd | /scratch) ;; *) [ -w "$path" ] && touch -c "$path" 2>/dev/null && echo "$path is writable" ;; esac
      done
      for name in $names; do
        who=$(timeout 3 wget -qO- http://$name:8000/who 2>/dev/null) && echo "$name is $who"
      done
      echo probed
      """;

  /** A running container. */
  record Container(Host host, String id, String service, int replica, String health) {
    CommandResult sh(String script, String... arguments) {
      return host.docker(
          Stream.concat(Stream.of("exec", id, "sh", "-c", script, "sh"), Stream.of(arguments))
              .toArray(String[]::new));
    }
  }

  String name() {
    return String.valueOf(directory.getFileName());
  }

  /** Enters the directory through its link, as a shell does. */
  CommandResult compose(List<String> words) {
    CommandResult result =
        client.run(
            Stream.of(
                    List.of(
                        "env",
                        "-C",
                        directory.toString(),
                        "PWD=" + directory,
                        "DOCKER_HOST=" + client.engine().url()),
                    program,
                    words)
                .flatMap(List::stream)
                .toArray(String[]::new));
    client.lab().journal().ran(result);
    return result;
  }

  List<Container> containers() {
    Pattern form =
        Pattern.compile("(\\w+) " + name() + "[_-](.+?)[.-](\\d+)(?:\\.\\w+)? Up [^(]*(.*)");
    return hosts.stream()
        .flatMap(
            host ->
                host.docker("ps", "--format={{.ID}} {{.Names}} {{.Status}}")
                    .ok()
                    .lines()
                    .map(form::matcher)
                    .filter(Matcher::matches)
                    .map(
                        line ->
                            new Container(
                                host,
                                line.group(1),
                                line.group(2),
                                Integer.parseInt(line.group(3)),
                                line.group(4))))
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
        .allMatch(
            fact ->
                !fact.endsWith("starting)") && facts.contains(fact.split(" ", 2)[0] + ": probed"));
  }

  /** Returns what the containers see, one fact in each line. */
  List<String> observe() {
    String names =
        Stream.concat(
                GeneratedProject.NAMES.stream().flatMap(name -> Stream.of(name, name + ".alias")),
                Stream.of("pinned"))
            .collect(Collectors.joining(" "));
    List<String> facts = new ArrayList<>();
    Map<String, Integer> counts = new HashMap<>();
    for (Container container : containers()) {
      String who = container.service() + "#" + counts.merge(container.service(), 1, Integer::sum);
      facts.add(who + " runs " + container.health());
      container
          .sh(
              PROBE,
              Stream.concat(Stream.of(names), GeneratedProject.TARGETS.stream())
                  .toArray(String[]::new))
          .out()
          .lines()
          .forEach(line -> facts.add(who + ": " + line));
    }
    return facts;
  }
}

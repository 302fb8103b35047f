package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Host;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Prints a command's requests and {@code docker} processes, and the events of the server's engine.
 *
 * @param shell runs a bash script on the client
 */
record CommandTimeline(Host server, Function<String, CommandResult> shell) {
  private static final String TRACED =
      """
      export SWARM_TRACE=1 REAL_DOCKER=$(command -v docker) TRACES=$(mktemp -d)
      trap 'cat "$TRACES/log"; rm -r "$TRACES"' EXIT
      trace() { echo "trace $((${EPOCHREALTIME/[.,]} / 1000)) $*" >> "$TRACES/log"; }
      cat > "$TRACES/docker" <<END
      #!/bin/bash
      $(declare -f trace)
      END
      cat >> "$TRACES/docker" <<'END'
      trace "docker $1 $2 started"
      trap 'trace "docker $1 $2 ended"' EXIT
      "$REAL_DOCKER" "$@"
      END
      chmod +x "$TRACES/docker"
      trace start
      PATH=$TRACES:$PATH @COMMAND@ 2>> "$TRACES/log" > /dev/null && trace exit
      """;

  private record Event(long epochMillis, String text) {}

  void print(String title, String command) {
    List<Event> events = new ArrayList<>();
    shell
        .apply(TRACED.replace("@COMMAND@", command))
        .ok()
        .lines()
        .filter(line -> line.startsWith("trace "))
        .map(line -> line.split(" ", 3))
        .forEach(words -> events.add(new Event(Long.parseLong(words[1]), words[2])));
    long start = events.getFirst().epochMillis();
    events.addAll(engineEvents(start, events.getLast().epochMillis()));
    events.sort(Comparator.comparingLong(Event::epochMillis));

    StringBuilder text = new StringBuilder("TIMELINE " + title);
    for (Event event : withoutRepeatedPolls(events)) {
      text.append("\n%6d ms  %s".formatted(event.epochMillis() - start, event.text()));
    }
    server.lab().journal().step(text.toString());
  }

  private List<Event> engineEvents(long from, long to) {
    return server
        .docker(
            "events",
            "--since=" + Instant.ofEpochMilli(from),
            "--until=" + Instant.ofEpochMilli(to),
            "--format={{.TimeNano}} engine: {{.Type}} {{.Action}}")
        .ok()
        .lines()
        .filter(line -> !line.contains(" exec_"))
        .map(line -> line.split(" ", 2))
        .map(words -> new Event(Long.parseLong(words[0]) / 1_000_000, words[1]))
        .toList();
  }

  /** Keeps the first and the last poll of a deploy's status. */
  private static List<Event> withoutRepeatedPolls(List<Event> events) {
    List<Event> polls =
        events.stream().filter(event -> event.text().matches("GET /stacks/.*/deploy")).toList();
    return events.stream()
        .filter(event ->
            polls.isEmpty()
                || event.text().startsWith("engine")
                || event.epochMillis() <= polls.getFirst().epochMillis()
                || event.epochMillis() >= polls.getLast().epochMillis())
        .toList();
  }
}

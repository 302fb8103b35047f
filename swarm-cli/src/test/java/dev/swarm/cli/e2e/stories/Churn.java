package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.Swarms.LIMIT;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Output;
import dev.swarm.cli.e2e.lab.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Kills tasks of a service one after another while a {@link NetworkWatch} on another node asks for
 * them without a pause. The swarm has an attachable network {@code lan}.
 *
 * @param manager where the watch is
 * @param workers where the tasks are
 * @param control runs the stock client against the swarm
 */
record Churn(Host manager, List<Host> workers, Function<List<String>, Output> control) {
  private static final int KILLS = 20;

  /** After each, before the next: a call that fails does not say whose it was. */
  private static final Duration WATCHED = Duration.ofSeconds(2);

  /** Each fails so seldom that it is replaced at once. */
  private static final int PROBES = 10;

  /**
   * What the watch saw, of each task.
   *
   * @param named from its start until its name led to it
   * @param called from its start until the service's virtual address led to it
   * @param stillNamed from its end until its name was told last
   * @param stillCalled from its end until a call failed last
   */
  record Seen(
      List<Duration> named,
      List<Duration> called,
      List<Duration> stillNamed,
      List<Duration> stillCalled) {}

  /** A task as its engine tells of it, times in microseconds. */
  private record Task(String hostname, String address, long started) {}

  /**
   * @param calls whether virtual addresses work here
   */
  Seen run(boolean calls) throws IOException {
    create("watcher", 1, "==manager", "sleep", "100000");
    create("probe", PROBES, "!=manager", "nc", "-ll", "-p", "80", "-e", "hostname");
    Path log = manager.log("watch");
    Process watch = watch(log);
    Until.holds("it watches", LIMIT, () -> Files.readString(log).contains(" name 10."));
    SortedMap<String, Task> seen = new TreeMap<>();
    look(seen);
    SortedMap<String, Task> first = new TreeMap<>(seen);
    Map<Task, Long> killed = kill(seen);
    watch.children().forEach(ProcessHandle::destroyForcibly);
    seen.keySet().removeAll(first.keySet());
    List<String> lines = Files.readAllLines(log);
    control("service", "rm", "probe", "watcher");
    return new Seen(
        each(seen, task -> first(lines, "name", task.address(), task.started())),
        calls
            ? each(seen, task -> first(lines, "call", task.hostname(), task.started()))
            : List.of(),
        each(killed, (task, end) -> last(lines, "name", task.address(), end)),
        each(killed, (task, end) -> last(lines, "call", "-", end)));
  }

  private String control(String... words) {
    return control.apply(List.of(words)).ok();
  }

  private void create(String name, int replicas, String role, String... program) {
    List<String> words = new ArrayList<>(List.of("service", "create", "-d", "--name", name));
    words.addAll(List.of("--replicas", Integer.toString(replicas), "--network", "lan"));
    words.addAll(List.of("--constraint", "node.role" + role));
    words.addAll(List.of("--stop-signal", "KILL", "--restart-delay", "0s", "busybox"));
    words.addAll(List.of(program));
    control(words.toArray(String[]::new));
    String all = replicas + "/" + replicas;
    Until.holds(
        name + " runs",
        LIMIT,
        () ->
            control("service", "ls", "--filter", "name=" + name, "--format", "{{.Replicas}}")
                .strip()
                .equals(all));
  }

  private Process watch(Path log) {
    String id = manager.docker("ps", "-q", "--filter", "name=watcher.").line();
    String pid = manager.docker("inspect", "-f", "{{.State.Pid}}", id).line();
    List<String> words = new ArrayList<>(List.of("nsenter", "-t", pid, "--net", "--"));
    words.addAll(Lookup.program());
    words.set(words.size() - 1, NetworkWatch.class.getName());
    words.addAll(List.of("tasks.probe", virtualIp(), "80"));
    return manager.start(words, Map.of(), log);
  }

  private String virtualIp() {
    String network = control("network", "inspect", "-f", "{{.Id}}", "lan").strip();
    String format = "{{range .Endpoint.VirtualIPs}}{{.NetworkID}} {{.Addr}}\n{{end}}";
    return control("service", "inspect", "-f", format, "probe")
        .lines()
        .filter(line -> line.startsWith(network))
        .map(line -> line.replaceFirst(".* (.*)/.*", "$1"))
        .findFirst()
        .orElseThrow();
  }

  /** Each, with the time of its end. */
  private Map<Task, Long> kill(SortedMap<String, Task> seen) {
    Map<Task, Long> killed = new LinkedHashMap<>();
    for (int i = 0; i < KILLS; i++) {
      Host node = workers.get(i % workers.size());
      Optional<String> victim = probes(node).stream().findFirst();
      if (victim.isEmpty()) {
        continue;
      }
      Task task = Optional.ofNullable(seen.get(victim.get())).orElseThrow();
      node.docker("kill", victim.get()).ok();
      String end = node.docker("inspect", "-f", "{{.State.FinishedAt}}", victim.get()).line();
      killed.put(task, micros(end));
      Until.holds(
          "another runs",
          LIMIT,
          () -> workers.stream().mapToInt(each -> probes(each).size()).sum() == PROBES);
      look(seen);
      Until.pause(WATCHED);
    }
    return killed;
  }

  private static List<String> probes(Host node) {
    return node.docker("ps", "-q", "--filter", "name=probe.").ok().lines().toList();
  }

  private void look(SortedMap<String, Task> into) {
    String format =
        "{{.Config.Hostname}} {{.State.StartedAt}}"
            + " {{(index .NetworkSettings.Networks \"lan\").IPAddress}}";
    for (Host node : workers) {
      for (String id : probes(node)) {
        if (!into.containsKey(id)) {
          String[] told = node.docker("inspect", "-f", format, id).line().split(" ", -1);
          into.put(id, new Task(told[0], told[2], micros(told[1])));
        }
      }
    }
  }

  private static long micros(String time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.parse(time));
  }

  private interface End {
    long of(Task task, long end);
  }

  private static List<Duration> each(SortedMap<String, Task> tasks, Function<Task, Long> then) {
    return tasks.values().stream().map(task -> since(task.started(), then.apply(task))).toList();
  }

  private static List<Duration> each(Map<Task, Long> killed, End then) {
    return killed.entrySet().stream()
        .map(e -> since(e.getValue(), then.of(e.getKey(), e.getValue())))
        .toList();
  }

  private static Duration since(long start, long then) {
    return Duration.of(Math.max(0, then - start), ChronoUnit.MICROS);
  }

  /** When what was asked first after {@code start} was answered with that word. */
  private static long first(List<String> lines, String what, String word, long start) {
    return times(lines, what, word, start)
        .min(Long::compare)
        .orElseThrow(() -> new AssertionError("never " + what + " " + word));
  }

  /** The same for the last within {@link #WATCHED}, or {@code start} where there was none. */
  private static long last(List<String> lines, String what, String word, long start) {
    return times(lines, what, word, start)
        .filter(time -> time < start + WATCHED.toNanos() / 1_000)
        .max(Long::compare)
        .orElse(start);
  }

  private static Stream<Long> times(List<String> lines, String what, String word, long start) {
    return lines.stream()
        .map(line -> List.of(line.split(" ", -1)))
        .filter(words -> words.size() > 2 && words.get(1).equals(what))
        .filter(words -> words.subList(2, words.size()).contains(word))
        .map(words -> Long.parseLong(words.getFirst()))
        .filter(time -> time > start);
  }
}

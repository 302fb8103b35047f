package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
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
 * Measures how fast DNS and the VIP follow task changes. Kills a service's tasks one by one while a
 * {@link DnsAndVipPoller} on another node polls. The swarm needs an attachable network {@code lan}.
 *
 * @param manager the host that runs the poller
 * @param workers the hosts that run the tasks
 * @param control runs the docker CLI against the swarm
 */
record TaskChurnBenchmark(
    Host manager, List<Host> workers, Function<List<String>, CommandResult> control) {
  private static final int KILLS = 20;

  /** The wait after each kill, because a failed call does not show which task it was routed to. */
  private static final Duration WATCHED = Duration.ofSeconds(2);

  /** Enough replicas that each one fails rarely and is replaced without backoff. */
  private static final int PROBES = 10;

  /**
   * The propagation delays measured for each task.
   *
   * @param named from the task's start until DNS first returned its address
   * @param called from the task's start until the VIP first routed to it
   * @param stillNamed from the task's exit until DNS last returned its address
   * @param stillCalled from the task's exit until the last failed call to the VIP
   */
  record PropagationDelays(
      List<Duration> named,
      List<Duration> called,
      List<Duration> stillNamed,
      List<Duration> stillCalled) {}

  /** A task's container as its engine reports it. The start time is in microseconds. */
  private record Task(String hostname, String address, long started) {}

  /**
   * @param calls whether VIPs work in this environment
   */
  PropagationDelays run(boolean calls) throws IOException {
    create("watcher", 1, "==manager", "sleep", "100000");
    create("probe", PROBES, "!=manager", "nc", "-ll", "-p", "80", "-e", "hostname");
    Path log = manager.log("watch");
    Process watch = watch(log);
    Poller.await("it watches", LIMIT, () -> Files.readString(log).contains(" name 10."));
    SortedMap<String, Task> seen = new TreeMap<>();
    poll(seen);
    SortedMap<String, Task> first = new TreeMap<>(seen);
    Map<Task, Long> killed = kill(seen);
    watch.children().forEach(ProcessHandle::destroyForcibly);
    seen.keySet().removeAll(first.keySet());
    List<String> lines = Files.readAllLines(log);
    control("service", "rm", "probe", "watcher");
    return new PropagationDelays(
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
    Poller.await(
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
    words.addAll(DnsLookupProgram.program());
    words.set(words.size() - 1, DnsAndVipPoller.class.getName());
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
      Poller.await(
          "another runs",
          LIMIT,
          () -> workers.stream().mapToInt(each -> probes(each).size()).sum() == PROBES);
      poll(seen);
      Poller.pause(WATCHED);
    }
    return killed;
  }

  private static List<String> probes(Host node) {
    return node.docker("ps", "-q", "--filter", "name=probe.").ok().lines().toList();
  }

  private void poll(SortedMap<String, Task> into) {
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

  private interface LastSeenTime {
    long of(Task task, long end);
  }

  private static List<Duration> each(SortedMap<String, Task> tasks, Function<Task, Long> then) {
    return tasks.values().stream().map(task -> since(task.started(), then.apply(task))).toList();
  }

  private static List<Duration> each(Map<Task, Long> killed, LastSeenTime then) {
    return killed.entrySet().stream()
        .map(e -> since(e.getValue(), then.of(e.getKey(), e.getValue())))
        .toList();
  }

  private static Duration since(long start, long then) {
    return Duration.of(Math.max(0, then - start), ChronoUnit.MICROS);
  }

  private static long first(List<String> lines, String what, String word, long start) {
    return times(lines, what, word, start)
        .min(Long::compare)
        .orElseThrow(() -> new AssertionError("never " + what + " " + word));
  }

  /** Returns the time of the last such probe within {@link #WATCHED}, or {@code start} if none. */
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

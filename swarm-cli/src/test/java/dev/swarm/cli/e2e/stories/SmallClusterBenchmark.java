package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.ContainerEngineProcess;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Median;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Compares the packaged daemon with Docker's swarm mode on three managers, with 30 containers on
 * one overlay network. The sides alternate, each on new hosts. CPU time and memory count {@code
 * dockerd} on both sides, and the daemon with its finished child processes. Times come from the
 * engines and tasks, so that polling can be rare. The report has medians. These system properties
 * change the runs:
 *
 * <ul>
 *   <li>{@code small.rounds} (3): how often each side runs.
 *   <li>{@code small.other}: the home directory of a distribution to compare with.
 *   <li>{@code small.docker}: {@code false} skips Docker's swarm mode.
 *   <li>{@code small.settle} (40) and {@code small.idle} (20): the seconds before and during the
 *       measurement of the idle nodes.
 * </ul>
 */
@NeedsHosts
final class SmallClusterBenchmark {
  private static final int REPLICAS = 30;
  private static final int NEW_NETWORKS = 9;
  private static final int REPEATS = 5;
  private static final Duration SETTLE = Duration.ofSeconds(Integer.getInteger("small.settle", 40));
  private static final Duration CPU_WINDOW =
      Duration.ofSeconds(Integer.getInteger("small.idle", 20));
  private static final String SERVER = "trap exit TERM; sleep 100000 & wait";
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final String SYSTEM_SOCKET = "unix:///run/docker.sock";

  /** Makes the daemon guard its engine calls against socket activation, as on most hosts. */
  private static final String LIKE_SYSTEMD =
      """
      mount -t tmpfs tmpfs /run
      mkdir -p /run/systemd/system /run/netns /run/docker
      ln -s "$0/docker.pid" /run/docker.pid
      """;

  /** A target is a ratio to Docker, unless only Swarm has the row. */
  private enum Row {
    CREATE("s until 30 containers run, first create", 1),
    WARM_CREATE("s until 30 containers run, fourth create", 1),
    MACHINE_CPU("s of the machine's CPU to start 30 containers, first create", 1.2),
    WARM_MACHINE_CPU("s of the machine's CPU to start 30 containers, fourth create", 1.2),
    ENTRIES("Raft entries to start 30 tasks", 20),
    START_CPU("ms of the daemons' CPU per started container", 80),
    WAKE_UPS("thread wake-ups per second of the busiest idle daemon", 40),
    ANONYMOUS("MB anonymous per daemon", 130),
    LOGS("s for 100,000 lines of service logs", 1),
    UPDATE("s for a rolling update, 6 at a time", 0.7),
    IDLE_CPU("% of a core per idle node", 1),
    MEMORY("MB resident per node", 2.4),
    EXEC("s for 200 MB from exec, first time", 3),
    WARM_EXEC("s for 200 MB from exec, repeated", 3),
    SCHEDULING("ms to schedule one task", 1),
    NETWORK("ms to set up its network on the node", 1),
    CONTAINER("ms to create its container", 1),
    START("ms to start its container", 1);

    private final String text;
    private final double wanted;

    Row(String text, double wanted) {
      this.text = text;
      this.wanted = wanted;
    }
  }

  private enum Side {
    DOCKER,
    OTHER,
    SWARM;

    boolean isSelected() {
      return switch (this) {
        case DOCKER -> Boolean.parseBoolean(System.getProperty("small.docker", "true"));
        case OTHER -> System.getProperty("small.other") != null;
        case SWARM -> true;
      };
    }

    Path program() {
      return this == OTHER
          ? Path.of(System.getProperty("small.other"), "bin/swarm").toAbsolutePath()
          : DaemonProcess.program();
    }
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void threeManagersRunThirtyContainers() throws Exception {
    List<Side> sides = Stream.of(Side.values()).filter(Side::isSelected).toList();
    Map<Side, List<Map<Row, Double>>> results = new EnumMap<>(Side.class);
    for (int round = 0; round < Integer.getInteger("small.rounds", 3); round++) {
      for (Side side : round % 2 == 0 ? sides : sides.reversed()) {
        results.computeIfAbsent(side, _ -> new ArrayList<>()).add(measure(side, round));
      }
    }
    ScenarioLog log =
        ScenarioLog.of(
            "small", Path.of(System.getProperty("swarm.e2e.records", "target/e2e"), "small"));
    for (Row row : Row.values()) {
      double swarm = median(results, Side.SWARM, row).orElseThrow();
      if (Side.DOCKER.isSelected()) {
        median(results, Side.DOCKER, row)
            .ifPresentOrElse(
                docker ->
                    log.atMost(
                        "%s, %.2f against %.2f".formatted(row.text, swarm, docker),
                        swarm / docker,
                        row.wanted),
                () -> log.atMost(row.text, swarm, row.wanted));
      }
      median(results, Side.OTHER, row)
          .ifPresent(other ->
              log.atMost(
                  "%s, %.2f against the other distribution's %.2f"
                      .formatted(row.text, swarm, other),
                  swarm / other,
                  1));
    }
  }

  private static Optional<Double> median(
      Map<Side, List<Map<Row, Double>>> results, Side side, Row row) {
    List<Double> values =
        results.getOrDefault(side, List.of()).stream()
            .flatMap(round -> Stream.ofNullable(round.get(row)))
            .toList();
    return values.isEmpty() ? Optional.empty() : Optional.of(Median.of(values, value -> value));
  }

  private static Map<Row, Double> measure(Side side, int round) throws Exception {
    boolean swarm = side != Side.DOCKER;
    try (TestEnvironment lab =
        TestEnvironment.open("small-" + side.name().toLowerCase(Locale.ROOT) + round)) {
      Cluster cluster =
          new Cluster(
              swarm,
              side.program(),
              IntStream.range(0, 3).mapToObj(i -> lab.host("h" + i)).toList());
      cluster.form();
      Map<Row, Double> rows = new EnumMap<>(Row.class);
      cluster.run("network create -d overlay many");
      double busy = busySeconds();
      rows.put(Row.CREATE, cluster.createSeconds());
      rows.put(Row.MACHINE_CPU, busySeconds() - busy);
      for (int create = 2; create <= 4; create++) {
        cluster.removeService();
        long before = Cluster.cpuTicks(cluster.daemons());
        busy = busySeconds();
        rows.put(Row.WARM_CREATE, cluster.createSeconds());
        rows.put(Row.WARM_MACHINE_CPU, busySeconds() - busy);
        if (swarm) {
          rows.put(Row.START_CPU, (Cluster.cpuTicks(cluster.daemons()) - before) * 10.0 / REPLICAS);
          rows.put(Row.ENTRIES, cluster.entries());
        }
      }

      Instant start = Instant.now();
      cluster.run("service update -d --no-resolve-image --env-add V=2 web");
      rows.put(Row.UPDATE, millis(start, cluster.awaitRunning("web", start, REPLICAS)) / 1000);

      Poller.pause(SETTLE);
      long before = Cluster.cpuTicks(cluster.processes());
      Map<Path, Long> woken = cluster.wakeUps();
      Poller.pause(CPU_WINDOW);
      rows.put(
          Row.IDLE_CPU,
          (Cluster.cpuTicks(cluster.processes()) - before) / 3.0 / CPU_WINDOW.toSeconds());
      rows.put(Row.MEMORY, Cluster.megabytesPerNode(cluster.processes(), "VmRSS"));
      if (swarm) {
        Map<Path, Long> byDaemon = new HashMap<>();
        cluster
            .wakeUps()
            .forEach((thread, count) ->
                byDaemon.merge(
                    thread.getParent(), count - woken.getOrDefault(thread, 0L), Long::sum));
        rows.put(
            Row.WAKE_UPS, Collections.max(byDaemon.values()) / (double) CPU_WINDOW.toSeconds());
        rows.put(Row.ANONYMOUS, Cluster.megabytesPerNode(cluster.daemons(), "RssAnon"));
      }

      List<Phases> firsts = new ArrayList<>();
      List<Phases> seconds = new ArrayList<>();
      for (int i = 0; i < NEW_NETWORKS; i++) {
        cluster.run("network create -d overlay few" + i);
        firsts.add(cluster.phasesOfOneTask("first" + i, "few" + i));
        seconds.add(cluster.phasesOfOneTask("second" + i, "few" + i));
      }
      rows.put(Row.SCHEDULING, Median.of(seconds, Phases::begin));
      rows.put(Row.NETWORK, Median.of(firsts, Phases::begin) - rows.get(Row.SCHEDULING));
      rows.put(Row.CONTAINER, Median.of(seconds, Phases::create));
      rows.put(Row.START, Median.of(seconds, Phases::start));
      rows.put(Row.EXEC, cluster.execSeconds("second0"));
      rows.put(Row.WARM_EXEC, medianOfRepeats(() -> cluster.execSeconds("second0")));
      cluster.writeLog("second0");
      rows.put(Row.LOGS, medianOfRepeats(() -> cluster.logSeconds("second0")));
      lab.journal().step("a network's first tasks: %s; its second: %s".formatted(firsts, seconds));
      lab.journal().step(rows.toString());
      return rows;
    }
  }

  private static double medianOfRepeats(Callable<Double> measurement) throws Exception {
    List<Double> values = new ArrayList<>();
    while (values.size() < REPEATS) {
      values.add(measurement.call());
    }
    return Median.of(values, value -> value);
  }

  /** Returns the whole machine's user, system and interrupt time. */
  private static double busySeconds() throws IOException {
    String[] ticks = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1);
    return IntStream.of(1, 2, 3, 6, 7).mapToLong(field -> Long.parseLong(ticks[field])).sum()
        / 100.0;
  }

  private static double millis(Instant from, Instant to) {
    return Duration.between(from, to).toNanos() / 1e6;
  }

  /** The milliseconds until the engine begins a task's container, to create it and to start it. */
  private record Phases(double begin, double create, double start) {}

  /** Commands go to the first manager, and single tasks run on the last. */
  private record Cluster(boolean swarm, Path program, List<Host> hosts) {
    CommandResult run(Host host, List<String> words) {
      String[] arguments = words.toArray(String[]::new);
      return swarm ? host.swarm(arguments) : host.docker(arguments);
    }

    String run(String words) {
      return run(hosts.getFirst(), List.of(words.split(" "))).ok().strip();
    }

    void form() {
      Concurrently.forEach(
          hosts,
          host -> {
            host.run("sh", "-ec", LIKE_SYSTEMD, host.disk().toString()).ok();
            host.engine()
                .with("--exec-opt=native.cgroupdriver=cgroupfs")
                .with("--host=" + SYSTEM_SOCKET)
                .start();
            if (swarm) {
              host.daemon().useLauncher(program).start("--engine", SYSTEM_SOCKET);
            }
          });
      String group = swarm ? "" : "swarm ";
      String leader = hosts.getFirst().address();
      run(group + "init --advertise-addr " + leader);
      String join =
          "%sjoin --token %s %s:2377"
              .formatted(group, run(group + "join-token -q manager"), leader);
      hosts.stream().skip(1).forEach(host -> run(host, List.of(join.split(" "))).ok());
      Poller.await(
          "three nodes are Ready",
          SwarmDriver.LIMIT,
          () -> run("node ls --format {{.Status}}").equals("Ready\nReady\nReady"));
      Poller.pause(Duration.ofSeconds(3)); // the new nodes set up the ingress network
    }

    void create(String name, String network, String options) {
      String words =
          "service create -d --no-resolve-image --endpoint-mode dnsrr --name %s --network %s %s busybox sh -c"
              .formatted(name, network, options);
      run(hosts.getFirst(), Stream.concat(Stream.of(words.split(" ")), Stream.of(SERVER)).toList())
          .ok();
    }

    double createSeconds() throws IOException {
      Instant start = Instant.now();
      create("web", "many", "--replicas " + REPLICAS + " --update-parallelism 6");
      return millis(start, awaitRunning("web", start, REPLICAS)) / 1000;
    }

    void removeService() {
      run("service rm web");
      for (Host host : hosts) {
        Poller.await(
            "the containers are gone",
            SwarmDriver.LIMIT,
            () -> host.docker("ps", "-aq").ok().isBlank());
      }
      Poller.pause(Duration.ofSeconds(1));
    }

    double entries() throws IOException {
      long last =
          running("web", Instant.EPOCH).stream()
              .mapToLong(task -> task.at("/Version/Index").asLong())
              .max()
              .orElseThrow();
      return 1.0 + (last - Long.parseLong(run("service inspect --format {{.Version.Index}} web")));
    }

    void writeLog(String service) throws IOException {
      hosts
          .getLast()
          .docker("exec", container(service), "sh", "-c", "busybox seq 100000 >/proc/1/fd/1")
          .ok();
      Poller.pause(Duration.ofSeconds(1));
    }

    /** Reads the log of a task on another node. */
    double logSeconds(String service) {
      String logs =
          "%s -H %s service logs %s | wc -l"
              .formatted(
                  swarm ? program : ContainerEngineProcess.CLIENT,
                  swarm ? hosts.getFirst().daemon().url() : hosts.getFirst().engine().url(),
                  service);
      Instant start = Instant.now();
      assertEquals("100000", ExternalCommands.run(List.of("sh", "-c", logs)).line());
      return millis(start, Instant.now()) / 1000;
    }

    private String container(String service) throws IOException {
      return running(service, Instant.EPOCH)
          .getFirst()
          .at("/Status/ContainerStatus/ContainerID")
          .asText();
    }

    private List<JsonNode> running(String service, Instant since) throws IOException {
      Host first = hosts.getFirst();
      try (ApiClient client =
          new ApiClient(Endpoint.parse(swarm ? first.daemon().url() : first.engine().url()))) {
        String id = client.get(RequestTarget.of("services", service)).path("ID").asText();
        return client
            .get(RequestTarget.of("tasks"))
            .valueStream()
            .filter(task -> task.path("ServiceID").asText().equals(id))
            .filter(task -> task.at("/Status/State").asText().equals("running"))
            .filter(task -> Instant.parse(task.path("CreatedAt").asText()).isAfter(since))
            .toList();
      }
    }

    /** Returns when the last of the tasks that were created after {@code since} began to run. */
    Instant awaitRunning(String service, Instant since, int count) throws IOException {
      List<JsonNode> tasks = List.of();
      while (tasks.size() < count) {
        assertTrue(
            Instant.now().isBefore(since.plus(Duration.ofMinutes(3))), "the tasks do not start");
        Poller.pause(Duration.ofSeconds(1));
        tasks = running(service, since);
      }
      return tasks.stream()
          .map(task -> Instant.parse(task.at("/Status/Timestamp").asText()))
          .max(Comparator.naturalOrder())
          .orElseThrow();
    }

    Phases phasesOfOneTask(String name, String network) throws IOException {
      Instant start = Instant.now();
      create(name, network, "--constraint node.hostname==" + hosts.getLast().name());
      var _ = awaitRunning(name, start, 1);
      JsonNode task = running(name, start).getFirst();
      String id = task.at("/Status/ContainerStatus/ContainerID").asText();
      Instant begun =
          Instant.parse(
              JSON.readTree(hosts.getLast().docker("inspect", id).ok()).at("/0/Created").asText());
      String events =
          "events --since %s --until %s -f container=%s -f event=create -f event=start --format {{.TimeNano}}"
              .formatted(start, Instant.now(), id);
      List<Instant> times =
          hosts
              .getLast()
              .docker(events.split(" "))
              .ok()
              .lines()
              .map(nanos -> Instant.EPOCH.plusNanos(Long.parseLong(nanos)))
              .toList();
      return new Phases(
          millis(Instant.parse(task.path("CreatedAt").asText()), begun),
          millis(begun, times.get(0)),
          millis(times.get(0), times.get(1)));
    }

    /** Docker cannot reach another node's task, so its client runs on the task's node. */
    double execSeconds(String service) throws IOException {
      String container = container(service);
      String exec =
          swarm
              ? "%s -H %s exec %s".formatted(program, hosts.getFirst().daemon().url(), service)
              : "%s -H %s exec %s"
                  .formatted(
                      ContainerEngineProcess.CLIENT, hosts.getLast().engine().url(), container);
      Instant start = Instant.now();
      CommandResult counted =
          ExternalCommands.run(
              List.of(
                  "sh",
                  "-c",
                  exec + " /bin/busybox dd if=/dev/zero bs=1000000 count=200 </dev/null | wc -c"));
      assertEquals("200000000", counted.line());
      return millis(start, Instant.now()) / 1000;
    }

    Stream<Path> daemons() {
      return hosts.stream().filter(_ -> swarm).map(host -> Path.of("/proc/" + host.daemon().pid()));
    }

    Stream<Path> processes() {
      return Stream.concat(
          daemons(), hosts.stream().map(host -> Path.of("/proc/" + host.engine().pid())));
    }

    /** Returns how often each thread of the daemons has gone to sleep. */
    Map<Path, Long> wakeUps() throws IOException {
      Map<Path, Long> counts = new HashMap<>();
      for (Path daemon : daemons().toList()) {
        try (Stream<Path> threads = Files.list(daemon.resolve("task"))) {
          threads.forEach(thread -> counts.put(thread, status(thread, "voluntary_ctxt_switches")));
        }
      }
      counts.values().removeIf(count -> count == 0);
      return counts;
    }

    /** Returns hundredths of a second: user and system time, of each process and its children. */
    static long cpuTicks(Stream<Path> processes) throws IOException {
      long ticks = 0;
      for (Path process : processes.toList()) {
        ticks +=
            Arrays.stream(Files.readString(process.resolve("stat")).split(" ", -1), 13, 17)
                .mapToLong(Long::parseLong)
                .sum();
      }
      return ticks;
    }

    static double megabytesPerNode(Stream<Path> processes, String field) {
      return processes.mapToLong(process -> status(process, field)).sum() / 3.0 / 1024;
    }

    private static long status(Path thread, String field) {
      try {
        return Files.readAllLines(thread.resolve("status")).stream()
            .filter(line -> line.startsWith(field + ":"))
            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
            .sum();
      } catch (IOException ended) {
        return 0;
      }
    }
  }
}

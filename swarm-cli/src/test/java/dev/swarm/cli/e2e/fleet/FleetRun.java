package dev.swarm.cli.e2e.fleet;

import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.fleet.agents.FleetStatus;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Runs one load against one kind of manager, measures each step and verifies its outcome. Progress
 * comes from the agents, because polling the manager would add to its CPU time. The manager is
 * asked only to confirm that a step has finished.
 */
final class FleetRun {
  private static final String FIRST_REVISION = "REVISION=1";
  private static final String SECOND_REVISION = "REVISION=2";
  private static final int CONCURRENT_CLIENTS = 8;
  private static final int LIST_CALLS = 15;
  private static final int CRASH_SAMPLES = 9;

  /** A sample has several crashes, because the kernel reports CPU time in steps of 10 ms. */
  static final int CRASHES_PER_SAMPLE = 5;

  /** Covers the work that the leader delays after a task's start. */
  private static final Duration AFTER_CRASH = Duration.ofMillis(400);

  private static final Duration DOCKER_RESTART_LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** The pause between polls of the manager, as a multiple of the last poll's duration. */
  private static final int POLL_PAUSE_FACTOR = 10;

  private static final Duration POLL_PAUSE_MAX = Duration.ofSeconds(3);

  private final String name;
  private final FleetLoad load;
  private final FleetSettings settings;
  private final FleetReport report;
  private final ManagerGroup managers;
  private final AgentFleet agents;
  private final Map<FleetStep, StepResult> results = new EnumMap<>(FleetStep.class);
  private List<String> serviceIds = List.of();
  private String revision = FIRST_REVISION;

  private interface Action {
    void run() throws Exception;
  }

  private interface ServiceCall<T> {
    T call(int serviceIndex) throws IOException;
  }

  private FleetRun(
      String name,
      FleetLoad load,
      FleetSettings settings,
      FleetReport report,
      ManagerGroup managers,
      AgentFleet agents) {
    this.name = name;
    this.load = load;
    this.settings = settings;
    this.report = report;
    this.managers = managers;
    this.agents = agents;
  }

  /**
   * Runs those of {@code steps} that the settings select. Agents always join, and tasks are always
   * created if a selected step needs them.
   */
  static RunResult run(
      String name,
      ManagerKind kind,
      FleetLoad load,
      Set<FleetStep> steps,
      FleetSettings settings,
      FleetReport report)
      throws Exception {
    Set<FleetStep> selected = EnumSet.copyOf(steps);
    selected.retainAll(settings.steps());
    if (!EnumSet.of(FleetStep.JOIN, FleetStep.IDLE, FleetStep.DETECT).containsAll(selected)) {
      selected.add(steps.contains(FleetStep.DEPLOY) ? FleetStep.DEPLOY : FleetStep.TASKS);
    }
    selected.add(FleetStep.JOIN);
    report.startRun(name, load);
    try (TestEnvironment environment = TestEnvironment.open("fleet-" + name)) {
      try {
        ManagerGroup managers = new ManagerGroup(environment, kind, load, settings);
        AgentFleet agents =
            new AgentFleet(
                environment.host("agents"), managers.hosts(), load, settings.stateDelay());
        return new FleetRun(name, load, settings, report, managers, agents).run(selected);
      } finally {
        String logs = environment.logDirectory().toString();
        ExternalCommands.run(List.of("cp", "-r", logs, settings.output().toString()));
      }
    }
  }

  private RunResult run(Set<FleetStep> steps) throws Exception {
    agents.status();
    double initialMegabytes = managers.residentMegabytes();
    report.note(
        String.format(
            Locale.ROOT,
            "version %s, RSS without agents %.0f MB",
            managers.api().get(RequestTarget.of("version")).path("Version").asText(),
            initialMegabytes));
    for (FleetStep step : steps) {
      switch (step) {
        case JOIN -> join();
        case IDLE -> idle(step, settings.idle());
        case TASKS -> createTasks();
        case DEPLOY -> deployProjects();
        case CRASH -> crashTasks();
        case LIST -> listTasks();
        case UPDATE -> update();
        case HOLD -> idle(step, settings.hold());
        case RESTART -> {
          if (!restart()) {
            return new RunResult(load, initialMegabytes, results);
          }
        }
        case FAILOVER -> failover();
        case DETECT -> detectFailure();
      }
    }
    return new RunResult(load, initialMegabytes, results);
  }

  private void join() throws Exception {
    String token = managers.api().joinToken("Worker");
    record(
        FleetStep.JOIN,
        measure(
            FleetStep.JOIN,
            () -> {
              agents.join(managers.api().address(), token, settings.concurrentJoins());
              awaitConnected(Instant.EPOCH);
            }));
    report.note(agents.status().joinRetries() + " join attempts failed");
    awaitReadyWorkers();
  }

  private void idle(FleetStep step, Duration time) throws Exception {
    Map<String, Long> before = awaitReadyWorkers();
    record(step, measure(step, () -> Poller.pause(time)));
    Map<String, Long> after = managers.api().readyWorkers();
    // A node that was marked Down or registered again has a new version.
    long flapped =
        before.entrySet().stream().filter(node -> !after.entrySet().contains(node)).count();
    report.note(flapped + " agents flapped");
  }

  private void createTasks() throws Exception {
    ManagerApi api = managers.api();
    if (load.overlay()) {
      api.createOverlay(ManagerApi.NETWORK);
    }
    record(
        FleetStep.TASKS,
        measure(
            FleetStep.TASKS,
            () -> {
              serviceIds = forEachService(index -> api.createService(load, index, revision));
              awaitTasksOnAgents();
              awaitManager("all tasks are Running", () -> api.runningTasks() == load.tasks());
            }));
  }

  private void deployProjects() throws Exception {
    Host manager = managers.hosts().getFirst();
    FleetProjects.enableProxy(manager, agents);
    record(
        FleetStep.DEPLOY,
        measure(
            FleetStep.DEPLOY,
            () -> {
              serviceIds =
                  forEachService(index -> FleetProjects.create(managers.api(), index, revision));
              awaitAgents(
                  "all projects run",
                  Instant.EPOCH,
                  status -> status.running().getOrDefault(revision, 0L) == load.tasks());
              awaitManager(
                  "the proxy serves all domains",
                  () -> FleetProjects.servingDomains(manager) == load.services());
            }));
  }

  /** The median leaves out the work that the leader does once a minute for each domain. */
  private void crashTasks() throws Exception {
    // The same number of restarts warms up the leader of each swarm.
    for (int crash = 0; crash < settings.projects(); crash++) {
      crashTask(crash);
    }
    List<StepResult> samples = new ArrayList<>();
    StepResult all =
        measure(
            FleetStep.CRASH,
            () -> {
              while (samples.size() < CRASH_SAMPLES) {
                samples.add(
                    sample(() -> {
                      for (int crash = 0; crash < CRASHES_PER_SAMPLE; crash++) {
                        crashTask(samples.size() * CRASHES_PER_SAMPLE + crash);
                        Poller.pause(AFTER_CRASH);
                      }
                    }));
              }
            });
    record(FleetStep.CRASH, StepResult.median(samples));
    report.note(
        "medians of %d samples with %d restarts each; all took %s s of CPU time"
            .formatted(CRASH_SAMPLES, CRASHES_PER_SAMPLE, all.cpuSeconds()));
  }

  private void crashTask(int number) throws IOException {
    long started = agents.status().tasksStarted();
    agents.failTasks(serviceIds.get(number % settings.projects()));
    awaitAgents("the task is replaced", Instant.EPOCH, status -> status.tasksStarted() > started);
  }

  private void listTasks() throws Exception {
    List<Double> seconds = new ArrayList<>();
    AtomicLong bytes = new AtomicLong();
    StepResult all =
        measure(
            FleetStep.LIST,
            () -> {
              for (int call = 0; call < LIST_CALLS; call++) {
                long start = System.nanoTime();
                bytes.set(managers.api().downloadTasks());
                seconds.add((System.nanoTime() - start) / 1e9);
              }
            });
    record(FleetStep.LIST, all.withSeconds(seconds.stream().sorted().toList().get(LIST_CALLS / 2)));
    report.note(
        "wall is the median and CPU the total of these calls, %d kB each: %s"
            .formatted(
                bytes.get() / 1000,
                seconds.stream().map(time -> String.format(Locale.ROOT, "%.2f s", time)).toList()));
    verifyTasks();
  }

  private void update() throws Exception {
    ManagerApi api = managers.api();
    revision = SECOND_REVISION;
    record(
        FleetStep.UPDATE,
        measure(
            FleetStep.UPDATE,
            () -> {
              forEachService(index -> {
                api.updateService(serviceIds.get(index), load, index, revision);
                return index;
              });
              awaitTasksOnAgents();
              awaitManager(
                  "all updates are complete", () -> api.completedUpdates() == load.services());
            }));
    if (managers.isProfiled()) {
      for (Host host : managers.hosts()) {
        DaemonProfiler.writeHistogram(managers.process(host), outputFile(host, "heap.txt"));
      }
    }
    verifyTasks();
  }

  /** Returns false if Docker did not recover. With many tasks, it may never recover. */
  private boolean restart() throws Exception {
    Host manager = managers.hosts().getFirst();
    FleetStatus before = agents.status();
    AtomicBoolean recovered = new AtomicBoolean(true);
    StepResult result =
        measure(
            FleetStep.RESTART,
            () -> {
              managers.kill(manager);
              Instant killedAt = Instant.now();
              managers.relaunch(manager);
              if (managers.kind() == ManagerKind.DOCKER) {
                recovered.set(pollAgents(killedAt, this::allConnected, DOCKER_RESTART_LIMIT));
              } else {
                awaitConnected(killedAt);
              }
            });
    record(FleetStep.RESTART, result);
    if (recovered.get()) {
      observeRecovery(before);
    } else {
      report.note("not all agents came back: the time is a lower bound, and this run ends");
    }
    return recovered.get();
  }

  private void failover() throws Exception {
    Host leader = managers.leader().orElseThrow();
    FleetStatus before = agents.status();
    record(
        FleetStep.FAILOVER,
        measure(
            FleetStep.FAILOVER,
            () -> {
              managers.kill(leader);
              Instant killedAt = Instant.now();
              awaitConnected(killedAt);
              awaitManager("a new leader is elected", () -> managers.leader().isPresent());
            }));
    observeRecovery(before);
  }

  private void observeRecovery(FleetStatus before) throws IOException {
    Poller.pause(settings.observation());
    awaitReadyWorkers();
    awaitTasksOnAgents();
    verifyTasks();
    report.note(
        "%d tasks restarted, including the following %d s"
            .formatted(
                agents.status().tasksStarted() - before.tasksStarted(),
                settings.observation().toSeconds()));
  }

  /** Reports the time from an agent's last heartbeat, which is the worst case for its failure. */
  private void detectFailure() throws Exception {
    int agent = load.agents() - 1;
    ManagerApi api = managers.api();
    awaitReadyWorkers();
    String id = api.get(RequestTarget.of("nodes", "agent-" + agent)).get("ID").asText();
    AtomicLong downAtMillis = new AtomicLong();
    StepResult result =
        measure(
            FleetStep.DETECT,
            () -> {
              agents.disconnect(agent);
              Poller.await(
                  "the disconnected agent is Down",
                  settings.limit(),
                  () ->
                      api.get(RequestTarget.of("nodes", id))
                          .at("/Status/State")
                          .asText()
                          .equals("down"));
              downAtMillis.set(System.currentTimeMillis());
            });
    long millis = downAtMillis.get() - agents.lastHeartbeat(agent).toEpochMilli();
    record(FleetStep.DETECT, result.withSeconds(millis / 1000.0));
  }

  private StepResult measure(FleetStep step, Action action) throws Exception {
    if (managers.isProfiled() && step != FleetStep.RESTART) {
      managers.hosts().forEach(host -> DaemonProfiler.start(managers.process(host)));
    }
    try {
      return sample(action);
    } finally {
      if (managers.isProfiled()) {
        for (Host host : managers.hosts()) {
          DaemonProfiler.stop(managers.process(host), outputFile(host, step.label() + ".jfr"));
        }
      }
    }
  }

  private StepResult sample(Action action) throws Exception {
    FleetStatus before = agents.status();
    Duration generatorCpu = agents.cpuTime();
    Duration managerCpu = managers.cpuTime();
    long start = System.nanoTime();
    action.run();
    double seconds = (System.nanoTime() - start) / 1e9;
    FleetStatus after = agents.status();
    return new StepResult(
        seconds,
        managers.cpuTime().minus(managerCpu).toMillis() / 1000.0,
        agents.cpuTime().minus(generatorCpu).toMillis() / 1000.0,
        managers.residentMegabytes(),
        after.sessionsLost() - before.sessionsLost(),
        after.heartbeatsRepeated() - before.heartbeatsRepeated(),
        after.tasksStarted() - before.tasksStarted(),
        after.tasksStopped() - before.tasksStopped(),
        (after.networkBytes() - before.networkBytes()) / 1e6);
  }

  private Path outputFile(Host manager, String suffix) {
    return settings.output().resolve(name + "-" + manager.name() + "-" + suffix);
  }

  private void record(FleetStep step, StepResult result) {
    results.put(step, result);
    report.step(step, result);
  }

  private <T> List<T> forEachService(ServiceCall<T> call) throws Exception {
    try (ExecutorService clients = Executors.newFixedThreadPool(CONCURRENT_CLIENTS)) {
      List<Callable<T>> calls =
          IntStream.range(0, load.services())
              .<Callable<T>>mapToObj(index -> () -> call.call(index))
              .toList();
      List<T> replies = new ArrayList<>();
      for (Future<T> reply : clients.invokeAll(calls)) {
        replies.add(reply.get());
      }
      return replies;
    }
  }

  private void awaitConnected(Instant since) throws IOException {
    awaitAgents("all agents are connected", since, this::allConnected);
  }

  private boolean allConnected(FleetStatus status) {
    return status.connected() == load.agents();
  }

  private void awaitTasksOnAgents() throws IOException {
    // A task has one endpoint on the overlay and one on the ingress network.
    long endpoints = load.overlay() ? 2L * load.tasks() : 0;
    awaitAgents(
        "the agents run all tasks with " + revision,
        Instant.EPOCH,
        status ->
            status.runsOnly(revision, load.tasks())
                && status.statusesPending() == 0
                && status.endpointsKnown() == endpoints);
  }

  private void awaitAgents(String what, Instant since, Predicate<FleetStatus> condition)
      throws IOException {
    if (!pollAgents(since, condition, settings.limit())) {
      throw new AssertionError(
          "timed out waiting until " + what + ": " + agents.statusSince(since));
    }
  }

  private boolean pollAgents(Instant since, Predicate<FleetStatus> condition, Duration limit)
      throws IOException {
    long start = System.nanoTime();
    while (!condition.test(agents.statusSince(since))) {
      if (System.nanoTime() - start > limit.toNanos()) {
        return false;
      }
      Poller.pause(POLL_INTERVAL);
    }
    return true;
  }

  /** Polls the manager, less often if the polls are expensive. */
  private void awaitManager(String what, Callable<Boolean> condition) {
    Poller.await(
        what,
        settings.limit(),
        () -> {
          long start = System.nanoTime();
          boolean holds = condition.call();
          if (!holds) {
            long pause = POLL_PAUSE_FACTOR * (System.nanoTime() - start);
            Poller.pause(Duration.ofNanos(Math.min(pause, POLL_PAUSE_MAX.toNanos())));
          }
          return holds;
        });
  }

  private Map<String, Long> awaitReadyWorkers() {
    Map<String, Long> versions = new HashMap<>();
    awaitManager(
        "all agents are Ready",
        () -> {
          versions.clear();
          versions.putAll(managers.api().readyWorkers());
          return versions.size() == load.agents();
        });
    return versions;
  }

  private void verifyTasks() {
    awaitManager(
        "the manager lists all tasks as Running with " + revision,
        () -> managers.api().listRunningTasks(revision) == load.tasks());
  }
}

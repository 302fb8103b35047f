package dev.swarm.cli.e2e.stories;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.LatencyRecorder;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Benchmarks the daemon's disk size, memory, startup time and latency. {@code
 * -Dswarm.before=FOLDER} names another build to compare with, in alternating runs. Without it, the
 * build is compared with itself, which shows the noise.
 */
@NeedsHosts
final class FootprintBenchmark {
  private static final int STARTS = 7;
  private static final int CALLS = 60;
  private static final Duration IDLE = Duration.ofSeconds(45);

  private static final int SERVICES = 10_000;
  private static final int CLIENTS = 20;
  private static final Duration CPU_WINDOW = Duration.ofSeconds(20);

  private static final class MeasuredBuild {
    private final String name;
    private final Path launcher;
    private final Host manager;
    private final Host worker;
    private final LatencyRecorder start = new LatencyRecorder();
    private final LatencyRecorder list = new LatencyRecorder();
    private final LatencyRecorder write = new LatencyRecorder();

    MeasuredBuild(TestEnvironment testEnvironment, String name, Path launcher) {
      this.name = name;
      this.launcher = launcher;
      manager = testEnvironment.host(name + "0");
      worker = testEnvironment.host(name + "1");
      List.of(manager, worker).forEach(host -> host.daemon().useLauncher(launcher));
      SwarmDriver.init(manager).join(worker);
    }

    void reportSizes(ScenarioLog scenarioLog) throws IOException {
      String disk =
          ExternalCommands.run(List.of("du", "-sm", launcher.resolveSibling("..").toString()))
              .line();
      scenarioLog.atMost(name + ": MB on disk", Integer.parseInt(disk.split("\t")[0]), 140);
      reportMemory(scenarioLog, "manager", manager.daemon(), 100);
      reportMemory(scenarioLog, "worker", worker.daemon(), 75);
    }

    private void reportMemory(
        ScenarioLog scenarioLog, String role, DaemonProcess daemonProcess, int wanted)
        throws IOException {
      scenarioLog.atMost(
          "%s: MB resident of an idle %s, %d of them pages of files"
              .formatted(name, role, daemonProcess.kilobytes("RssFile") / 1024),
          daemonProcess.kilobytes("VmRSS") / 1024.0,
          wanted);
    }

    void ask(int turn) throws Exception {
      list.measure(() -> manager.swarm("node", "ls").ok());
      ObjectNode config =
          JsonNodeFactory.instance.objectNode().put("Name", "c" + turn).put("Data", "eA==");
      try (ApiClient client = new ApiClient(Endpoint.parse(manager.daemon().url()))) {
        write.measure(() -> client.post(RequestTarget.of("configs", "create"), config));
      }
    }

    void restart() throws Exception {
      worker.daemon().stop();
      start.measure(worker.daemon()::start);
      SwarmDriver.of(manager).awaitReady(worker);
    }
  }

  @Test
  void measuresDiskSizeMemoryStartupAndLatency() throws Exception {
    try (TestEnvironment testEnvironment = TestEnvironment.open("footprint")) {
      MeasuredBuild now = new MeasuredBuild(testEnvironment, "now", DaemonProcess.program());
      MeasuredBuild before =
          new MeasuredBuild(
              testEnvironment,
              "before",
              Optional.ofNullable(System.getProperty("swarm.before"))
                  .map(home -> Path.of(home, "bin", "swarm"))
                  .orElseGet(DaemonProcess::program));
      Poller.pause(IDLE);
      before.reportSizes(testEnvironment.journal());
      now.reportSizes(testEnvironment.journal());
      for (int turn = 0; turn < CALLS; turn++) {
        before.ask(turn);
        now.ask(turn);
      }
      for (int turn = 0; turn < STARTS; turn++) {
        before.restart();
        now.restart();
      }
      testEnvironment.journal().compared("a daemon's start", now.start, before.start, 1);
      testEnvironment.journal().compared("swarm node ls", now.list, before.list, 1);
      testEnvironment.journal().compared("a new config", now.write, before.write, 1);
    }
  }

  @Test
  void idleSchedulesCostNoCpu() throws Exception {
    try (TestEnvironment testEnvironment = TestEnvironment.open("idle-schedules")) {
      Host plain = testEnvironment.host("plain0");
      Host scheduled = testEnvironment.host("scheduled0");
      createServices(plain, "'Mode':{'Replicated':{'Replicas':0}}");
      createServices(
          scheduled, "'Mode':{'ReplicatedJob':{}},'Labels':{'dev.swarm.schedule':'0 3 29 2 *'}");
      Poller.pause(CPU_WINDOW); // the compiler finishes first
      long plainBefore = cpuMillis(plain);
      long scheduledBefore = cpuMillis(scheduled);
      Poller.pause(CPU_WINDOW);
      long baseline = cpuMillis(plain) - plainBefore;
      testEnvironment
          .journal()
          .atMost(
              "ms of the leader's CPU time in %d s with %d idle schedules (%d ms with as many other services)"
                  .formatted(CPU_WINDOW.toSeconds(), SERVICES, baseline),
              (double) (cpuMillis(scheduled) - scheduledBefore),
              baseline + 100.0);
    }
  }

  private static void createServices(Host manager, String fields) throws Exception {
    SwarmDriver.init(manager);
    String spec = "{'TaskTemplate':{'ContainerSpec':{'Image':'idle'}}," + fields + "}";
    ObjectNode body = (ObjectNode) new ObjectMapper().readTree(spec.replace('\'', '"'));
    AtomicInteger names = new AtomicInteger();
    Callable<Boolean> creator =
        () -> {
          try (ApiClient client = new ApiClient(Endpoint.parse(manager.daemon().url()))) {
            for (int i = 0; i < SERVICES / CLIENTS; i++) {
              client.post(
                  RequestTarget.of("services", "create"),
                  body.deepCopy().put("Name", "s" + names.incrementAndGet()));
            }
            return true;
          }
        };
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Boolean> done : clients.invokeAll(Collections.nCopies(CLIENTS, creator))) {
        done.get();
      }
    }
  }

  private static long cpuMillis(Host host) {
    return ProcessHandle.of(host.daemon().pid())
        .flatMap(process -> process.info().totalCpuDuration())
        .orElseThrow()
        .toMillis();
  }
}

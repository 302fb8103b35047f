package dev.swarm.cli.daemon.demo;

import dev.swarm.cli.daemon.demo.ClusterPoller.RunningTask;
import dev.swarm.cli.terminal.Deadline;
import dev.swarm.cli.terminal.Sleeper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The default scenario of the demo: runs a web service as plain processes, then kills a worker and
 * the manager. Not thread-safe.
 */
final class ProcessDemoScenario {
  private static final Duration VISIT_INTERVAL = Duration.ofMillis(25);
  private static final int VISITS_MAX = 40;
  private static final String SERVICE = "webserver";
  private static final int SLOT = 1;
  private static final double NANOS_A_SECOND = 1e9;

  private final DemoNode manager;
  private final List<DemoNode> workers;
  private final DemoClusterStarter demoClusterStarter;
  private final Path executable;
  private final DemoWebPageClient demoWebPageClient;
  private final ClientCommandRunner clientCommandRunner;
  private final ClusterPoller clusterPoller;
  private final DemoPrinter demoPrinter;
  private final Sleeper sleeper;

  ProcessDemoScenario(
      DemoNode manager,
      List<DemoNode> workers,
      DemoClusterStarter demoClusterStarter,
      Path executable,
      DemoWebPageClient demoWebPageClient,
      ClientCommandRunner clientCommandRunner,
      ClusterPoller clusterPoller,
      DemoPrinter demoPrinter,
      Sleeper sleeper) {
    this.manager = manager;
    this.workers = workers;
    this.demoClusterStarter = demoClusterStarter;
    this.executable = executable;
    this.demoWebPageClient = demoWebPageClient;
    this.clientCommandRunner = clientCommandRunner;
    this.clusterPoller = clusterPoller;
    this.demoPrinter = demoPrinter;
    this.sleeper = sleeper;
  }

  /**
   * Forms a swarm, deploys a web server, and shows that it survives a worker crash and a manager
   * crash.
   */
  void run() throws DemoFailedException, InterruptedException {
    demoClusterStarter.form();
    drainManager();
    deploy();
    loseWorker();
    loseManager();
  }

  private void drainManager() throws DemoFailedException, InterruptedException {
    demoPrinter.explain("Drain manager0, so that it only manages the swarm and runs no tasks.");
    clientCommandRunner.run(manager, "node", "update", "--availability", "drain", manager.name());
  }

  private void deploy() throws DemoFailedException, InterruptedException {
    demoPrinter.explain(
        "Create a service: one replica of a small web server, run as a plain process on its node.");
    clientCommandRunner.run(
        manager,
        "service",
        "create",
        "--name",
        SERVICE,
        "--replicas",
        "1",
        "--runtime",
        "process",
        "--publish",
        "mode=host,target=" + demoWebPageClient.port() + ",published=" + demoWebPageClient.port(),
        executable.toString());
    clientCommandRunner.run(manager, "service", "ls");
    clientCommandRunner.run(manager, "service", "ps", SERVICE);
    demoPrinter.explain("You can open " + demoWebPageClient.url() + " in a browser. It shows:");
    demoPrinter.line(visit());
  }

  private void loseWorker() throws DemoFailedException, InterruptedException {
    RunningTask task =
        demoClusterStarter.queryWithRetries(() -> clusterPoller.running(SERVICE)).get(SLOT);
    if (task == null) {
      throw new DemoFailedException(SERVICE + "." + SLOT + " is no longer running");
    }
    DemoNode victim = worker(task.node());
    demoPrinter.explain(
        victim.name()
            + ", which serves the page, loses power: kill -9 of its daemon (process "
            + victim.pid()
            + ")",
        "and of its web server (" + list(victim.tasks()) + "). Seconds since then:");
    double seconds =
        new FailoverDemoStep(clusterPoller, demoWebPageClient, sleeper, demoPrinter)
            .watch(victim, SERVICE, SLOT, task);
    demoPrinter.line(
        String.format(
            Locale.ROOT, "The failover took %.1f s and needed no manual action.", seconds));
    demoPrinter.explain(
        SERVICE
            + "."
            + SLOT
            + " has a new task; the row below is the lost task in its last reported state.");
    clientCommandRunner.run(manager, "node", "ls");
    clientCommandRunner.run(manager, "service", "ps", SERVICE);

    demoPrinter.explain(
        "Power is back at " + victim.name() + ": its daemon starts and reconnects to the swarm.");
    victim.start();
    demoClusterStarter.awaitReady(victim.name() + " did not come back");
    clientCommandRunner.run(manager, "node", "ls");
    demoPrinter.explain("With both workers available, scale the service to two replicas.");
    clientCommandRunner.run(manager, "service", "scale", SERVICE + "=2");
    clientCommandRunner.run(manager, "service", "ps", SERVICE);
    demoPrinter.explain(
        "Both replicas serve the page: the nodes share this machine's ports, and the kernel"
            + " balances",
        "the connections.");
    visitBoth();
  }

  private void loseManager() throws DemoFailedException, InterruptedException {
    SortedSet<Long> before = servers();
    demoPrinter.explain(
        "Now the manager's daemon crashes: kill -9 of process "
            + manager.pid()
            + ". The page stays up:");
    manager.kill();
    demoPrinter.line(visit());
    demoPrinter.explain("The manager restarts and replays its Raft log.");
    long start = sleeper.nanoTime();
    manager.start();
    clusterPoller.await(
        "manager0 did not come back", DemoClusterStarter.START_WITHIN, clusterPoller::answers);
    demoClusterStarter.awaitReady("the workers did not reconnect to the manager");
    demoPrinter.line(
        String.format(
            Locale.ROOT,
            "After %.1f s the manager is the leader again and all nodes have reconnected.",
            (sleeper.nanoTime() - start) / NANOS_A_SECOND));
    clientCommandRunner.run(manager, "service", "ls");
    clientCommandRunner.run(manager, "service", "ps", SERVICE);
    SortedSet<Long> after = servers();
    if (!after.equals(before)) {
      throw new DemoFailedException(
          "the web servers did not survive the manager's crash: "
              + list(before)
              + " before, "
              + list(after)
              + " now");
    }
    demoPrinter.line("");
    demoPrinter.line("Nothing was restarted: the web servers are still " + list(after) + ".");
  }

  void removeService() throws DemoFailedException, InterruptedException {
    demoPrinter.explain("Finally, remove the service.");
    clientCommandRunner.run(manager, "service", "rm", SERVICE);
    clusterPoller.await(
        "the web servers did not stop",
        DemoClusterStarter.SETTLE_WITHIN,
        () -> servers().isEmpty() && !demoWebPageClient.answers());
  }

  /** Retries, because a running task may not be listening yet. */
  private String visit() throws DemoFailedException {
    try {
      return Deadline.after(DemoClusterStarter.SETTLE_WITHIN, VISIT_INTERVAL, sleeper, "the demo")
          .retry(demoWebPageClient::fetch, IOException.class::isInstance);
    } catch (IOException e) {
      throw new DemoFailedException("the demo web page did not respond: " + e.getMessage(), e);
    }
  }

  private void visitBoth() throws DemoFailedException, InterruptedException {
    TreeSet<String> answers = new TreeSet<>();
    for (int visits = 0; visits < VISITS_MAX && answers.size() < workers.size(); visits++) {
      answers.add(visit());
      if (answers.size() < workers.size()) {
        sleeper.sleep(VISIT_INTERVAL);
      }
    }
    answers.forEach(demoPrinter::line);
  }

  private SortedSet<Long> servers() throws DemoFailedException {
    SortedSet<Long> all = new TreeSet<>();
    for (DemoNode worker : workers) {
      all.addAll(worker.tasks());
    }
    return all;
  }

  private DemoNode worker(String name) throws DemoFailedException {
    for (DemoNode worker : workers) {
      if (worker.name().equals(name)) {
        return worker;
      }
    }
    throw new DemoFailedException(
        "the service runs on " + name + ", which is not one of the demo's workers");
  }

  private static String list(SortedSet<Long> processes) {
    return (processes.size() == 1 ? "process " : "processes ")
        + String.join(" and ", processes.stream().map(String::valueOf).toList());
  }
}

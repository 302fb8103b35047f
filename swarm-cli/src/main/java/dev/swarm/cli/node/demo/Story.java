package dev.swarm.cli.node.demo;

import dev.swarm.cli.node.demo.Observer.RunningTask;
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
final class Story {
  private static final int VISITS_MAX = 40;
  private static final String SERVICE = "webserver";
  private static final int SLOT = 1;
  private static final double NANOS_A_SECOND = 1e9;

  private final DemoNode manager;
  private final List<DemoNode> workers;
  private final Cluster cluster;
  private final Path program;
  private final Page page;
  private final Commands commands;
  private final Observer observer;
  private final Narrator narrator;
  private final Sleeper sleeper;

  /**
   * @param program the executable that the service runs
   */
  Story(
      DemoNode manager,
      List<DemoNode> workers,
      Cluster cluster,
      Path program,
      Page page,
      Commands commands,
      Observer observer,
      Narrator narrator,
      Sleeper sleeper) {
    this.manager = manager;
    this.workers = workers;
    this.cluster = cluster;
    this.program = program;
    this.page = page;
    this.commands = commands;
    this.observer = observer;
    this.narrator = narrator;
    this.sleeper = sleeper;
  }

  /** Forms the swarm, deploys the service, and shows that it survives two crashes. */
  void tell() throws DemoFailure, InterruptedException {
    cluster.found();
    retire();
    deploy();
    loseWorker();
    loseManager();
  }

  private void retire() throws DemoFailure, InterruptedException {
    narrator.tell("Drain manager0, so that it only manages the swarm and runs no tasks.");
    commands.run(manager, "node", "update", "--availability", "drain", manager.name());
  }

  private void deploy() throws DemoFailure, InterruptedException {
    narrator.tell(
        "Create a service: one replica of a small web server, run as a plain process on its node.");
    commands.run(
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
        "mode=host,target=" + page.port() + ",published=" + page.port(),
        program.toString());
    commands.run(manager, "service", "ls");
    commands.run(manager, "service", "ps", SERVICE);
    narrator.tell("You can open " + page.url() + " in a browser. It shows:");
    narrator.line(visit());
  }

  private void loseWorker() throws DemoFailure, InterruptedException {
    RunningTask task = cluster.asking(() -> observer.running(SERVICE)).get(SLOT);
    if (task == null) {
      throw new DemoFailure(SERVICE + "." + SLOT + " is no longer running");
    }
    DemoNode victim = worker(task.node());
    narrator.tell(
        victim.name()
            + ", which serves the page, loses power: kill -9 of its daemon (process "
            + victim.pid()
            + ")",
        "and of its web server (" + list(victim.tasks()) + "). Seconds since then:");
    double seconds =
        new Failover(observer, page, sleeper, narrator).watch(victim, SERVICE, SLOT, task);
    narrator.line(
        String.format(
            Locale.ROOT, "The failover took %.1f s and needed no manual action.", seconds));
    narrator.tell(
        SERVICE
            + "."
            + SLOT
            + " has a new task; the row below is the lost task in its last reported state.");
    commands.run(manager, "node", "ls");
    commands.run(manager, "service", "ps", SERVICE);

    narrator.tell(
        "Power is back at " + victim.name() + ": its daemon starts and reconnects to the swarm.");
    victim.start();
    cluster.awaitReady(victim.name() + " did not come back");
    commands.run(manager, "node", "ls");
    narrator.tell("With both workers available, scale the service to two replicas.");
    commands.run(manager, "service", "scale", SERVICE + "=2");
    commands.run(manager, "service", "ps", SERVICE);
    narrator.tell(
        "Both replicas serve the page: the nodes share this machine's ports, and the kernel"
            + " balances",
        "the connections.");
    visitBoth();
  }

  private void loseManager() throws DemoFailure, InterruptedException {
    SortedSet<Long> before = servers();
    narrator.tell(
        "Now the manager's daemon crashes: kill -9 of process "
            + manager.pid()
            + ". The page stays up:");
    manager.kill();
    narrator.line(visit());
    narrator.tell("The manager restarts and replays its Raft log.");
    long start = sleeper.nanoTime();
    manager.start();
    observer.await("manager0 did not come back", Cluster.START_WITHIN, observer::answers);
    cluster.awaitReady("the workers did not reconnect to the manager");
    narrator.line(
        String.format(
            Locale.ROOT,
            "After %.1f s the manager is the leader again and all nodes have reconnected.",
            (sleeper.nanoTime() - start) / NANOS_A_SECOND));
    commands.run(manager, "service", "ls");
    commands.run(manager, "service", "ps", SERVICE);
    SortedSet<Long> after = servers();
    if (!after.equals(before)) {
      throw new DemoFailure(
          "the web servers did not survive the manager's crash: "
              + list(before)
              + " before, "
              + list(after)
              + " now");
    }
    narrator.line("");
    narrator.line("Nothing was restarted: the web servers are still " + list(after) + ".");
  }

  /** Removes the service and waits until its processes have exited. */
  void removeService() throws DemoFailure, InterruptedException {
    narrator.tell("Finally, remove the service.");
    commands.run(manager, "service", "rm", SERVICE);
    observer.await(
        "the web servers did not stop",
        Cluster.SETTLE_WITHIN,
        () -> servers().isEmpty() && !page.answers());
  }

  private String visit() throws DemoFailure, InterruptedException {
    // A running task may not be listening yet.
    awaitHere("the demo web page did not respond", page::answers);
    return cluster.asking(page::fetch);
  }

  private void visitBoth() throws DemoFailure, InterruptedException {
    TreeSet<String> answers = new TreeSet<>();
    for (int visits = 0; visits < VISITS_MAX && answers.size() < workers.size(); visits++) {
      answers.add(visit());
      if (answers.size() < workers.size()) {
        sleeper.rest(Duration.ofMillis(25));
      }
    }
    answers.forEach(narrator::line);
  }

  /** Polls a condition that does not depend on a daemon. */
  private void awaitHere(String what, Observer.Condition condition)
      throws DemoFailure, InterruptedException {
    long start = sleeper.nanoTime();
    try {
      while (!condition.holds()) {
        if (sleeper.nanoTime() - start > Cluster.SETTLE_WITHIN.toNanos()) {
          throw new DemoFailure(what + " within " + Cluster.SETTLE_WITHIN.toSeconds() + " s");
        }
        sleeper.rest(Duration.ofMillis(25));
      }
    } catch (IOException e) {
      throw new DemoFailure(what + ": " + e.getMessage(), e);
    }
  }

  private SortedSet<Long> servers() throws DemoFailure {
    SortedSet<Long> all = new TreeSet<>();
    for (DemoNode worker : workers) {
      all.addAll(worker.tasks());
    }
    return all;
  }

  private DemoNode worker(String name) throws DemoFailure {
    for (DemoNode worker : workers) {
      if (worker.name().equals(name)) {
        return worker;
      }
    }
    throw new DemoFailure(
        "the service runs on " + name + ", which is not one of the demo's workers");
  }

  private static String list(SortedSet<Long> processes) {
    return (processes.size() == 1 ? "process " : "processes ")
        + String.join(" and ", processes.stream().map(String::valueOf).toList());
  }
}

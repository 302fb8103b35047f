package dev.swarm.cli.daemon.demo;

import dev.swarm.cli.terminal.Sleeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/**
 * Runs {@code swarm demo}: starts a three-node swarm on this machine, shows a failover and cleans
 * up. A JVM shutdown hook also cleans up after a signal.
 */
public final class Demo {
  private static final List<String> NAMES = List.of("manager0", "worker0", "worker1");
  private static final String OTHER_USER = "nobody";
  private static final double NANOS_A_SECOND = 1e9;

  private final DemoPrinter demoPrinter;
  private final Sleeper sleeper;
  private final Optional<Integer> port;
  private final boolean keep;
  private final boolean engines;
  private final List<DemoNode> nodes = new ArrayList<>();
  private final CountDownLatch signalled = new CountDownLatch(1);
  private Optional<NamespaceMachineSimulator> rack = Optional.empty();
  private boolean ending;

  /**
   * Creates the demo.
   *
   * @param port the web server's port; empty to choose a free one
   * @param engines whether to run containers on simulated machines
   */
  public Demo(
      DemoPrinter demoPrinter,
      Sleeper sleeper,
      Optional<Integer> port,
      boolean keep,
      boolean engines) {
    this.demoPrinter = demoPrinter;
    this.sleeper = sleeper;
    this.port = port;
    this.keep = keep;
    this.engines = engines;
  }

  /**
   * Runs the demo and returns the exit code. Never returns after a signal, as the JVM is exiting.
   */
  public int run() throws InterruptedException {
    boolean root = isRoot();
    DemoDirectory directory;
    try {
      directory = DemoDirectory.create(root);
    } catch (IOException e) {
      demoPrinter.printAndMute("The demo needs a temporary directory: " + e.getMessage() + "\n");
      return 1;
    }
    SwarmProcessCommandBuilder commandBuilder = SwarmProcessCommandBuilder.current();
    ClientCommandRunner clientCommandRunner = new ClientCommandRunner(commandBuilder, demoPrinter);
    Thread hook = new Thread(() -> signalled(clientCommandRunner, directory), "swarm-demo-signal");
    Runtime.getRuntime().addShutdownHook(hook);
    Optional<String> failure;
    try {
      play(commandBuilder, clientCommandRunner, directory, root);
      failure = Optional.empty();
    } catch (DemoFailedException | IOException e) {
      failure = Optional.of(String.valueOf(e.getMessage()));
    }
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException ending) {
      // Returning would halt the JVM while the shutdown hook is still running.
      new CountDownLatch(1).await();
    }
    return end(clientCommandRunner, directory, failure);
  }

  private static boolean isRoot() {
    try {
      return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    } catch (IOException | UnsupportedOperationException notLinux) {
      return System.getProperty("user.name").equals("root");
    }
  }

  private void play(
      SwarmProcessCommandBuilder commandBuilder,
      ClientCommandRunner clientCommandRunner,
      DemoDirectory directory,
      boolean root)
      throws DemoFailedException, IOException, InterruptedException {
    long start = sleeper.nanoTime();
    if (engines) {
      playWithContainers(commandBuilder, clientCommandRunner, directory, root);
    } else {
      playWithProcesses(commandBuilder, clientCommandRunner, directory, root);
    }
    double seconds = (sleeper.nanoTime() - start) / NANOS_A_SECOND;
    demoPrinter.line(
        String.format(
            Locale.ROOT,
            "%nStopping the daemons and deleting %s. The demo took %.0f s.",
            directory.path(),
            seconds));
  }

  private void playWithProcesses(
      SwarmProcessCommandBuilder commandBuilder,
      ClientCommandRunner clientCommandRunner,
      DemoDirectory directory,
      boolean root)
      throws DemoFailedException, IOException, InterruptedException {
    DemoWebPageClient demoWebPageClient = DemoWebPageClient.at(port);
    List<String> engine = new ArrayList<>(List.of("--engine", "none", "--runtime", "process"));
    if (root) {
      engine.addAll(List.of("--process-user", OTHER_USER));
    }
    String address = "127.0.0.1:" + DemoWebPageClient.freePort();
    DemoNode manager =
        new DemoNode(
            NAMES.getFirst(), directory.path(), address, engine, words -> words, commandBuilder);
    List<DemoNode> workers = new ArrayList<>();
    for (String name : NAMES.subList(1, NAMES.size())) {
      String unused = "127.0.0.1:" + DemoWebPageClient.freePort();
      workers.add(
          new DemoNode(name, directory.path(), unused, engine, words -> words, commandBuilder));
    }
    keep(manager, workers);
    demoPrinter.explain(
        "Starting a swarm of three nodes on this machine: manager0, worker0 and worker1, each a"
            + " daemon",
        "in its own process. Their files and logs are in " + directory.path() + ".");
    printSwarmHost(manager);
    Path server = directory.webServer(demoWebPageClient.port());
    try (ClusterPoller clusterPoller = new ClusterPoller(manager, sleeper)) {
      DemoClusterStarter demoClusterStarter =
          new DemoClusterStarter(
              manager, workers, address, clientCommandRunner, clusterPoller, demoPrinter, sleeper);
      ProcessDemoScenario processDemoScenario =
          new ProcessDemoScenario(
              manager,
              workers,
              demoClusterStarter,
              server,
              demoWebPageClient,
              clientCommandRunner,
              clusterPoller,
              demoPrinter,
              sleeper);
      processDemoScenario.run();
      if (keep) {
        waitForSignal(demoWebPageClient.url(), manager);
      }
      processDemoScenario.removeService();
    }
  }

  private void playWithContainers(
      SwarmProcessCommandBuilder commandBuilder,
      ClientCommandRunner clientCommandRunner,
      DemoDirectory directory,
      boolean root)
      throws DemoFailedException, IOException, InterruptedException {
    List<String> missing = NamespaceMachineSimulator.missing();
    if (!root || !missing.isEmpty()) {
      throw new DemoFailedException(
          "--engine requires root and the Debian packages docker.io, iproute2, nftables, conntrack"
              + " and busybox-static"
              + (missing.isEmpty() ? "" : ": this machine lacks " + String.join(", ", missing)));
    }
    demoPrinter.explain(
        "Simulating three machines with network namespaces: manager0, worker0 and worker1,",
        "each with its own Docker Engine. Their files and logs are in " + directory.path() + ".");
    NamespaceMachineSimulator machines = new NamespaceMachineSimulator(directory.path());
    synchronized (nodes) {
      rack = Optional.of(machines);
    }
    List<DemoNode> all = new ArrayList<>();
    for (String name : NAMES) {
      machines.add(name);
      List<String> engine = List.of("--engine", machines.engine(name));
      all.add(
          new DemoNode(
              name,
              directory.path(),
              "0.0.0.0:2377",
              engine,
              words -> machines.inside(name, words),
              commandBuilder));
    }
    keep(all.getFirst(), all.subList(1, all.size()));
    for (String name : NAMES) {
      machines.startEngine(name);
    }
    DemoNode manager = all.getFirst();
    printSwarmHost(manager);
    try (ClusterPoller clusterPoller = new ClusterPoller(manager, sleeper)) {
      String address = machines.address(manager.name()) + ":2377";
      DemoClusterStarter demoClusterStarter =
          new DemoClusterStarter(
              manager,
              all.subList(1, all.size()),
              address,
              clientCommandRunner,
              clusterPoller,
              demoPrinter,
              sleeper);
      new ContainerDemoScenario(
              all,
              demoClusterStarter,
              machines,
              directory.path(),
              clientCommandRunner,
              clusterPoller,
              demoPrinter,
              sleeper)
          .run();
      if (keep) {
        waitForSignal(
            "http://" + machines.address(manager.name()) + ":8080 (reachable from the nodes)",
            manager);
      }
    }
  }

  /** Registers nodes to be stopped when the demo ends. */
  private void keep(DemoNode manager, List<DemoNode> workers) throws DemoFailedException {
    synchronized (nodes) {
      if (ending) {
        throw new DemoFailedException("the demo is shutting down");
      }
      nodes.add(manager);
      nodes.addAll(workers);
    }
  }

  private void printSwarmHost(DemoNode manager) {
    demoPrinter.explain("To query the manager during the demo, run this in another terminal:");
    demoPrinter.line("\nexport SWARM_HOST=" + manager.host());
  }

  private void waitForSignal(String page, DemoNode manager) throws InterruptedException {
    demoPrinter.explain(
        "The swarm keeps running: the page is at " + page + ", the manager at",
        manager.host() + ".",
        "To stop it and remove everything, press Ctrl-C or run: kill "
            + ProcessHandle.current().pid());
    signalled.await();
    new CountDownLatch(1).await();
  }

  private void signalled(ClientCommandRunner clientCommandRunner, DemoDirectory directory) {
    signalled.countDown();
    demoPrinter.printAndMute("\nStopping the daemons and their web servers.\n");
    clientCommandRunner.close();
    try {
      stopNodes();
      directory.delete();
    } catch (DemoFailedException | IOException e) {
      System.err.println("swarm demo: cleanup is incomplete: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Cleans up and returns the exit code. Keeps the daemon logs if the demo failed. */
  private int end(
      ClientCommandRunner clientCommandRunner, DemoDirectory directory, Optional<String> failure)
      throws InterruptedException {
    clientCommandRunner.close();
    List<String> deaths =
        nodesSoFar().stream().flatMap(node -> node.exitMessage().stream()).distinct().toList();
    try {
      boolean logs = stopNodes();
      if (failure.isEmpty() || !logs) {
        directory.delete();
      }
      failure.ifPresent(why -> demoPrinter.error("The demo failed: " + why + "."));
      if (failure.isPresent() && logs) {
        deaths.stream().filter(death -> !failure.get().equals(death)).forEach(demoPrinter::line);
        demoPrinter.line("The daemons are stopped; their logs are " + directory.path() + "/*.log.");
      }
    } catch (DemoFailedException | IOException e) {
      demoPrinter.error("Cleanup is incomplete: " + e.getMessage());
      return 1;
    }
    return failure.isEmpty() ? 0 : 1;
  }

  private List<DemoNode> nodesSoFar() {
    synchronized (nodes) {
      return List.copyOf(nodes);
    }
  }

  /** Stops the demo's daemons and tasks, and returns whether any daemon had been started. */
  private boolean stopNodes() throws DemoFailedException, IOException, InterruptedException {
    Optional<NamespaceMachineSimulator> machines;
    synchronized (nodes) {
      ending = true;
      machines = rack;
    }
    if (machines.isPresent()) {
      machines.get().takeDown();
    }
    List<DemoNode> all = nodesSoFar();
    all.forEach(DemoNode::requestStop);
    boolean any = false;
    for (DemoNode node : all) {
      any |= node.awaitStop();
    }
    return any;
  }
}

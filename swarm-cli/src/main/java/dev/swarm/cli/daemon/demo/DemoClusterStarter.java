package dev.swarm.cli.daemon.demo;

import dev.swarm.cli.terminal.Deadline;
import dev.swarm.cli.terminal.Sleeper;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Starts the demo's nodes and forms a swarm from them. */
final class DemoClusterStarter {
  // These timeouts only detect hangs. They are long because the machine may be busy.
  static final Duration START_WITHIN = Duration.ofMinutes(3);
  static final Duration SETTLE_WITHIN = Duration.ofMinutes(2);
  private static final int JOINS_MAX = 3;

  private final DemoNode manager;
  private final List<DemoNode> workers;
  private final String managerAddress;
  private final ClientCommandRunner clientCommandRunner;
  private final ClusterPoller clusterPoller;
  private final DemoPrinter demoPrinter;
  private final Sleeper sleeper;

  DemoClusterStarter(
      DemoNode manager,
      List<DemoNode> workers,
      String managerAddress,
      ClientCommandRunner clientCommandRunner,
      ClusterPoller clusterPoller,
      DemoPrinter demoPrinter,
      Sleeper sleeper) {
    this.manager = manager;
    this.workers = workers;
    this.managerAddress = managerAddress;
    this.clientCommandRunner = clientCommandRunner;
    this.clusterPoller = clusterPoller;
    this.demoPrinter = demoPrinter;
    this.sleeper = sleeper;
  }

  void form() throws DemoFailedException, InterruptedException {
    manager.start();
    for (DemoNode node : workers) {
      node.start();
    }
    clusterPoller.await("manager0 did not start", START_WITHIN, clusterPoller::answers);
    demoPrinter.explain("manager0 initializes a new swarm.");
    clientCommandRunner.run(
        manager, "init", "--advertise-addr", managerAddress, "--listen-addr", managerAddress);
    demoPrinter.explain("The workers join the swarm with the command that init printed.");
    String token = queryWithRetries(clusterPoller::workerToken);
    for (DemoNode worker : workers) {
      try (ClusterPoller other = new ClusterPoller(worker, sleeper)) {
        other.await(worker.name() + " did not start", START_WITHIN, other::answers);
      } catch (IOException e) {
        throw new DemoFailedException(
            "lost contact with " + worker.name() + ": " + e.getMessage(), e);
      }
    }
    join(token);
    awaitReady("the demo's nodes did not become ready");
    clientCommandRunner.run(manager, "node", "ls");
  }

  /**
   * Runs {@code swarm join} on the workers, up to three times. Checks their membership between
   * tries, because on a slow machine a join can succeed after its command fails.
   */
  private void join(String token) throws DemoFailedException, InterruptedException {
    List<DemoNode> outside = workers;
    for (int tries = 1; !outside.isEmpty(); tries++) {
      clientCommandRunner.runOnEach(
          outside, tries == JOINS_MAX, "join", "--token", token, managerAddress);
      List<DemoNode> still = new ArrayList<>();
      for (DemoNode worker : outside) {
        if (!isInSwarm(worker)) {
          still.add(worker);
        }
      }
      outside = still;
    }
  }

  private boolean isInSwarm(DemoNode worker) throws DemoFailedException {
    try (ClusterPoller other = new ClusterPoller(worker, sleeper)) {
      return other.isInSwarm();
    } catch (IOException e) {
      throw new DemoFailedException(
          "lost contact with " + worker.name() + ": " + e.getMessage(), e);
    }
  }

  void awaitReady(String failureMessage) throws DemoFailedException {
    int nodes = workers.size() + 1;
    clusterPoller.await(
        failureMessage,
        SETTLE_WITHIN,
        () -> {
          List<String> states = List.copyOf(clusterPoller.nodeStates().values());
          return states.size() == nodes && states.stream().allMatch("ready"::equals);
        });
  }

  <T> T queryWithRetries(Deadline.Attempt<T, DemoFailedException> query)
      throws DemoFailedException {
    return clusterPoller.poll(
        "the demo's manager did not respond", SETTLE_WITHIN, query, _ -> true);
  }
}

package dev.swarm.cli.daemon.demo;

import dev.swarm.cli.terminal.Deadline;
import dev.swarm.cli.terminal.Sleeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The container scenario of the demo: deploys a stack on three machines, calls it through the
 * routing mesh, and powers off a worker.
 */
final class ContainerDemoScenario {
  private static final int PORT = 8080;
  private static final int VISITS = 2;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private static final String STACK =
      """
      services:
        page:
          image: busybox
          command: ["sh", "-c", "eval \\"$$SERVER\\""]
          ports: ["8080:80"]
          deploy: {replicas: 3}
          environment: &server
            PLACE: "{{.Service.Name}}.{{.Task.Slot}} on {{.Node.Hostname}}"
            ASKS: http://store
            SERVER: |
              busybox mkdir -p /tmp/cgi-bin
              printf '#!/bin/sh\\necho; echo "$$PLACE saw $${REMOTE_ADDR##*:}" | busybox tr -d "]"
              [ -z "$$ASKS" ] || wget -q -O - $$ASKS\\n' > /tmp/cgi-bin/index.cgi
              busybox chmod +x /tmp/cgi-bin/index.cgi
              exec httpd -f -p 80 -h /tmp
        store:
          image: busybox
          command: ["sh", "-c", "eval \\"$$SERVER\\""]
          deploy: {replicas: 2}
          environment:
            <<: *server
            ASKS: ""
      """;

  private final List<DemoNode> nodes;
  private final DemoClusterStarter demoClusterStarter;
  private final NamespaceMachineSimulator namespaceMachineSimulator;
  private final Path directory;
  private final ClientCommandRunner clientCommandRunner;
  private final ClusterPoller clusterPoller;
  private final DemoPrinter demoPrinter;
  private final Sleeper sleeper;

  /** Creates the scenario. The first of {@code nodes} is the manager. */
  ContainerDemoScenario(
      List<DemoNode> nodes,
      DemoClusterStarter demoClusterStarter,
      NamespaceMachineSimulator namespaceMachineSimulator,
      Path directory,
      ClientCommandRunner clientCommandRunner,
      ClusterPoller clusterPoller,
      DemoPrinter demoPrinter,
      Sleeper sleeper) {
    this.nodes = nodes;
    this.demoClusterStarter = demoClusterStarter;
    this.namespaceMachineSimulator = namespaceMachineSimulator;
    this.directory = directory;
    this.clientCommandRunner = clientCommandRunner;
    this.clusterPoller = clusterPoller;
    this.demoPrinter = demoPrinter;
    this.sleeper = sleeper;
  }

  void run() throws DemoFailedException, IOException, InterruptedException {
    demoClusterStarter.form();
    deploy();
    demoPrinter.explain(
        "An external client calls port "
            + PORT
            + " on each node. The routing mesh forwards the call to any",
        "page task, which sees the client's real address and resolves the backend by DNS name.");
    visitEach(nodes);
    loseWorker();
  }

  private void deploy() throws DemoFailedException, IOException, InterruptedException {
    Path file = Files.writeString(directory.resolve("stack.yml"), STACK);
    demoPrinter.explain(
        "A stack of two services: a web page, published on port " + PORT + ", and its backend",
        "service, named store. The Compose file is " + file + ".");
    DemoNode manager = nodes.getFirst();
    clientCommandRunner.run(
        manager, "stack", "deploy", "--detach=false", "-c", file.toString(), "shop");
    clientCommandRunner.run(manager, "stack", "ps", "shop");
  }

  private void visitEach(List<DemoNode> among) throws DemoFailedException, InterruptedException {
    for (DemoNode node : among) {
      String address = namespaceMachineSimulator.address(node.name());
      demoPrinter.command("visitor", "wget -q -O - http://" + address + ":" + PORT);
      for (int visit = 0; visit < VISITS; visit++) {
        demoPrinter.line(visit(address));
      }
    }
  }

  /**
   * Fetches the demo's web page from a node's address, with retries because a new web server may
   * not be listening yet.
   */
  private String visit(String address) throws DemoFailedException, InterruptedException {
    try {
      return Deadline.after(DemoClusterStarter.SETTLE_WITHIN, POLL_INTERVAL, sleeper, "the demo")
          .retry(
              () -> namespaceMachineSimulator.visit(address, PORT),
              e -> e instanceof IOException || e instanceof DemoFailedException);
    } catch (InterruptedException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new DemoFailedException("the demo web page does not respond: " + e.getMessage(), e);
    }
  }

  private void loseWorker() throws DemoFailedException, InterruptedException {
    DemoNode victim = nodes.getLast();
    demoPrinter.explain(victim.name() + " loses power, with its engine and its containers.");
    namespaceMachineSimulator.losePower(victim.name());
    clusterPoller.await(
        "the manager did not mark the powered-off demo node as Down",
        DemoClusterStarter.SETTLE_WITHIN,
        () -> "down".equals(clusterPoller.nodeStates().get(victim.name())));
    clusterPoller.await(
        "the tasks of the powered-off demo node were not rescheduled",
        DemoClusterStarter.SETTLE_WITHIN,
        () ->
            clusterPoller.running("shop_page").values().stream()
                    .filter(task -> !task.node().equals(victim.name()))
                    .count()
                == 3);
    clientCommandRunner.run(nodes.getFirst(), "node", "ls");
    clientCommandRunner.run(
        nodes.getFirst(), "stack", "ps", "--filter", "desired-state=running", "shop");
    demoPrinter.explain(
        "The failed node's tasks were rescheduled, and the remaining nodes still respond:");
    visitEach(nodes.subList(0, nodes.size() - 1));
  }
}

package dev.swarm.cli.node.demo;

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
final class EngineStory {
  private static final int PORT = 8080;
  private static final int VISITS = 2;
  private static final Duration LOOK_EVERY = Duration.ofMillis(100);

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
  private final Cluster cluster;
  private final Rack rack;
  private final Path directory;
  private final Commands commands;
  private final Observer observer;
  private final Narrator narrator;
  private final Sleeper sleeper;

  /**
   * @param nodes the manager first
   */
  EngineStory(
      List<DemoNode> nodes,
      Cluster cluster,
      Rack rack,
      Path directory,
      Commands commands,
      Observer observer,
      Narrator narrator,
      Sleeper sleeper) {
    this.nodes = nodes;
    this.cluster = cluster;
    this.rack = rack;
    this.directory = directory;
    this.commands = commands;
    this.observer = observer;
    this.narrator = narrator;
    this.sleeper = sleeper;
  }

  void tell() throws DemoFailure, IOException, InterruptedException {
    cluster.found();
    deploy();
    narrator.tell(
        "An external client calls port "
            + PORT
            + " on each node. The routing mesh forwards the call to any",
        "page task, which sees the client's real address and resolves the backend by DNS name.");
    visitEach(nodes);
    loseWorker();
  }

  private void deploy() throws DemoFailure, IOException, InterruptedException {
    Path file = Files.writeString(directory.resolve("stack.yml"), STACK);
    narrator.tell(
        "A stack of two services: a web page, published on port " + PORT + ", and its backend",
        "service, named store. The Compose file is " + file + ".");
    DemoNode manager = nodes.getFirst();
    commands.run(manager, "stack", "deploy", "--detach=false", "-c", file.toString(), "shop");
    commands.run(manager, "stack", "ps", "shop");
  }

  private void visitEach(List<DemoNode> among) throws DemoFailure, InterruptedException {
    for (DemoNode node : among) {
      String address = rack.address(node.name());
      narrator.command("visitor", "wget -q -O - http://" + address + ":" + PORT);
      for (int visit = 0; visit < VISITS; visit++) {
        narrator.line(visit(address));
      }
    }
  }

  /** Fetches the page with retries, because a new web server may not be listening yet. */
  private String visit(String address) throws DemoFailure, InterruptedException {
    long start = sleeper.nanoTime();
    while (true) {
      try {
        return rack.visit(address, PORT);
      } catch (IOException | DemoFailure e) {
        if (sleeper.nanoTime() - start > Cluster.SETTLE_WITHIN.toNanos()) {
          throw new DemoFailure("the demo web page does not respond: " + e.getMessage(), e);
        }
        sleeper.rest(LOOK_EVERY);
      }
    }
  }

  private void loseWorker() throws DemoFailure, InterruptedException {
    DemoNode victim = nodes.getLast();
    narrator.tell(victim.name() + " loses power, with its engine and its containers.");
    rack.losePower(victim.name());
    observer.await(
        "the node was not marked Down",
        Cluster.SETTLE_WITHIN,
        () -> "down".equals(observer.nodeStates().get(victim.name())));
    observer.await(
        "the tasks were not rescheduled",
        Cluster.SETTLE_WITHIN,
        () ->
            observer.running("shop_page").values().stream()
                    .filter(task -> !task.node().equals(victim.name()))
                    .count()
                == 3);
    commands.run(nodes.getFirst(), "node", "ls");
    commands.run(nodes.getFirst(), "stack", "ps", "--filter", "desired-state=running", "shop");
    narrator.tell(
        "The failed node's tasks were rescheduled, and the remaining nodes still respond:");
    visitEach(nodes.subList(0, nodes.size() - 1));
  }
}

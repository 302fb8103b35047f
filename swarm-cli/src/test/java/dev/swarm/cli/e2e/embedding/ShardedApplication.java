package dev.swarm.cli.e2e.embedding;

import static dev.swarm.node.client.Specs.generic;

import dev.swarm.node.SwarmNode;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.node.client.Requeue;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** One of several identical JVMs that divide 36 partitions among them. */
final class ShardedApplication {
  static final String SCHEMA =
      """
      CREATE TABLE fence AS SELECT part, 0::bigint token FROM generate_series(0, 35) part;
      CREATE TABLE writes (at timestamptz DEFAULT now(), task text, shards int, wanted int, held int);
      CREATE TABLE reconciled (task text, present boolean);
      """;

  private final List<String> psql;

  private ShardedApplication(List<String> psql) {
    this.psql = psql;
  }

  /** Takes the copy's directory and version, and the database's client. */
  public static void main(String[] args) throws IOException, InterruptedException {
    var application = new ShardedApplication(List.of(args).subList(2, args.length));
    int version = Integer.parseInt(args[1]);
    SwarmNode node =
        SwarmNode.builder(Path.of(args[0]))
            .hostname(UUID.randomUUID().toString()) // as in a container
            .engine(SimpleEngine.of("shard", application::process))
            .bootstrap(Bootstrap.of(List.of("app-1", "app-2", "app-3"), "s".repeat(32)))
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(node::shutdown));
    SwarmClient swarm = node.client();
    node.onRoleChange(role -> {
      if (role.isManager()) {
        swarm
            .services()
            .apply(
                generic("shards", "shard", "v" + version).replicas(3 + 3 * version).sharded(),
                version);
      }
    });
    node.reconcile(
        swarm.tasks(),
        Map.of(),
        (id, tasks) -> {
          application.insert(
              "INSERT INTO reconciled VALUES ('%s', %b)".formatted(id, tasks.find(id).isPresent()));
          return Requeue.NEVER;
        });
    while (true) {
      try {
        System.out.println("status " + node.role() + (node.isManager() ? describe(node) : ""));
      } catch (SwarmException e) {
        System.out.println("status " + e.getMessage());
      }
      Thread.sleep(2000);
    }
  }

  private static String describe(SwarmNode node) {
    List<Node> nodes = node.client().nodes().list();
    Map<String, Long> shards =
        node.client().tasks().list().stream()
            .filter(task ->
                task.getDesiredState() == TaskState.RUNNING
                    && task.getStatus().getState() == TaskState.RUNNING)
            .collect(Collectors.groupingBy(Task::getNodeId, Collectors.counting()));
    return " managers=%d nodes=%d shards=%s problems=%s"
        .formatted(
            nodes.stream().filter(Node::hasManagerStatus).count(),
            nodes.size(),
            shards.values().stream().sorted().toList(),
            node.health().problems());
  }

  private void process(TaskContext task) throws IOException, InterruptedException {
    String write =
        """
        WITH held AS (UPDATE fence SET token = %1$d WHERE part %% %2$d = %3$d AND token <= %1$d RETURNING part)
        INSERT INTO writes (task, shards, wanted, held) SELECT '%4$s', %2$d, 36 / %2$d, count(*) FROM held RETURNING held;
        """
            .formatted(task.fencingToken(), task.shards(), task.slot() - 1, task.task().getId());
    Process database = new ProcessBuilder(psql).redirectErrorStream(true).start();
    try {
      while (true) {
        database.outputWriter().append(write).flush();
        if (Integer.parseInt(database.inputReader().readLine()) < 36 / task.shards()) {
          throw new IllegalStateException("a newer instance has taken over");
        }
        Thread.sleep(300);
      }
    } finally {
      database.destroy();
    }
  }

  private void insert(String statement) throws IOException, InterruptedException {
    Process database = new ProcessBuilder(psql).redirectErrorStream(true).start();
    database.outputWriter().append(statement).close();
    if (database.waitFor() != 0) {
      throw new IOException("psql failed");
    }
  }
}

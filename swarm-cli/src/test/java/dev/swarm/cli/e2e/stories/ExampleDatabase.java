package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A test fixture that keeps inserting rows into the example stack's Postgres over the overlay
 * network, and checks that none are lost.
 */
final class ExampleDatabase {
  /** Prints the id of each row that the server acknowledged. An id is never tried twice. */
  private static final String WRITER =
      """
      export PGPASSWORD=$(cat /run/secrets/db_password)
      id=0
      while :; do
        id=$((id + 1))
        psql -q 'host=db user=postgres connect_timeout=5 tcp_user_timeout=5000' \\
          -c "INSERT INTO orders VALUES ($id)" && echo $id
        sleep 0.3
      done
      """;

  private final Host manager;
  private final Host node;
  private final String container;
  private final String serverStartTime;
  private final String writer;

  /** Creates the table in the running database on {@code node}, and starts the client. */
  ExampleDatabase(Host manager, Host node, String image) {
    this.manager = manager;
    this.node = node;
    container = container(node, "shop_db");
    serverStartTime = query("SELECT pg_postmaster_start_time()");
    query("CREATE TABLE orders (id integer PRIMARY KEY)");
    manager
        .swarm(
            "service",
            "create",
            "--detach",
            "--no-resolve-image",
            "--name=writer",
            "--network=shop_backend",
            "--secret=db_password",
            "--constraint=node.role==manager",
            image,
            "sh",
            "-c",
            WRITER)
        .ok();
    SwarmDriver.of(manager).awaitReplicas("writer", 1);
    writer = container(manager, "writer");
  }

  static String container(Host host, String service) {
    String filter = "label=com.docker.swarm.service.name=" + service;
    List<String> ids = host.docker("ps", "-q", "--filter", filter).ok().lines().toList();
    assertEquals(1, ids.size(), () -> "containers of " + service + " on " + host + ": " + ids);
    return ids.getFirst();
  }

  private String query(String sql) {
    return node.docker("exec", container, "psql", "-U", "postgres", "-Atc", sql).line();
  }

  private String lastAcknowledged() {
    return manager.docker("logs", "--tail", "1", writer).line();
  }

  void assertWritableAndNeverRestarted() {
    String before = lastAcknowledged();
    Poller.await(
        "another row is committed",
        SwarmDriver.LIMIT,
        () -> {
          String last = lastAcknowledged();
          return !last.isEmpty() && !last.equals(before);
        });
    assertEquals(serverStartTime, query("SELECT pg_postmaster_start_time()"));
    assertEquals(
        List.of(node.name() + " Running"),
        manager
            .swarm("service", "ps", "--format", "{{.Node}} {{.DesiredState}}", "shop_db")
            .ok()
            .lines()
            .toList(),
        "the database's first task is its only one");
  }

  void assertNoCommittedRowIsLost() {
    Set<String> missing = new TreeSet<>(manager.docker("logs", writer).ok().lines().toList());
    assertFalse(missing.isEmpty(), "the client committed rows");
    query("SELECT id FROM orders").lines().forEach(missing::remove);
    assertEquals(Set.of(), missing);
  }
}

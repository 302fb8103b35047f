package com.example.billing;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.h2.tools.Server;

/** The copies' database server, and the queries by which the tests judge them. */
final class Database implements AutoCloseable {
  private final String name = "mem:" + UUID.randomUUID();
  private final Server server;
  private final Connection connection;

  Database() throws SQLException {
    System.setProperty("h2.bindAddress", "127.0.0.1");
    connection = DriverManager.getConnection("jdbc:h2:" + name + ";INIT=RUNSCRIPT FROM 'schema.sql'");
    server = Server.createTcpServer("-tcpPort", "0").start();
  }

  String url() {
    return "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/" + name;
  }

  /** Returns the shard and the price of each task that writes during the next second, sorted. */
  List<String> sampleWriters() throws SQLException, InterruptedException {
    String last = query("SELECT COALESCE(MAX(id), 0) FROM charges").getFirst();
    Thread.sleep(Duration.ofSeconds(1));
    return query(
        """
        SELECT CONCAT_WS(' ', shard, cents, currency) FROM charges JOIN tasks ON task = tasks.id
        WHERE charges.id > %s GROUP BY task, shard, cents, currency ORDER BY 1
        """
            .formatted(last));
  }

  /** Returns the host on which each of the six shards last wrote. */
  List<String> shardHosts() throws SQLException {
    return query(
        """
        SELECT DISTINCT ON (shard) host, charges.id FROM charges JOIN tasks ON task = tasks.id
        WHERE shard LIKE 'subscriptions.%' ORDER BY shard, charges.id DESC
        """);
  }

  /**
   * Returns the tasks that wrote after a later task of their shard had written. The query uses only
   * the database's own sequences, so it also detects wrong fencing tokens.
   */
  List<String> staleWriters() throws SQLException {
    return query(
        """
        SELECT DISTINCT CONCAT_WS(' ', shard, task, host) FROM charges JOIN tasks ON task = tasks.id
        QUALIFY start_order < MAX(start_order) OVER (PARTITION BY shard ORDER BY charges.id)
        """);
  }

  /** Returns the tasks in which build 1 received a payload of build 2. */
  List<String> unreadableTasks() throws SQLException {
    return query(
        "SELECT CONCAT_WS(' ', shard, id, host) FROM tasks WHERE build = 1 AND payload LIKE '%EUR'");
  }

  private List<String> query(String sql) throws SQLException {
    try (var statement = connection.createStatement();
        var rows = statement.executeQuery(sql)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getString(1));
      }
      return values;
    }
  }

  @Override
  public void close() throws SQLException {
    server.stop();
    connection.close();
  }
}

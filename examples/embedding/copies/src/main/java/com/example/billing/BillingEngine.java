package com.example.billing;

import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;

/** Runs shards, which write charges to the database of {@code schema.sql}. */
final class BillingEngine extends SimpleEngine {
  static final String RUNTIME = "billing";

  private static final String RECORD_TASK =
      "INSERT INTO tasks (id, shard, payload, host, build) VALUES (?, ?, ?, ?, ?)";

  /**
   * Inserts nothing if the shard has written with a higher token. The fence and the charge are one
   * statement, so a frozen copy never holds the fence's row lock.
   */
  private static final String FENCED_CHARGE =
      """
      INSERT INTO charges (task, cents, currency)
      SELECT ?3, ?4, ?5 FROM FINAL TABLE (
        MERGE INTO fence USING DUAL ON shard = ?1
        WHEN MATCHED AND token <= ?2 THEN UPDATE SET token = ?2
        WHEN NOT MATCHED THEN INSERT VALUES (?1, ?2))
      """;

  private final String databaseUrl;
  private final String hostname;
  private final Build build;

  BillingEngine(String databaseUrl, String hostname, Build build) {
    super(RUNTIME);
    this.databaseUrl = databaseUrl;
    this.hostname = hostname;
    this.build = build;
  }

  @Override
  protected void run(TaskContext task) throws SQLException, InterruptedException {
    String id = task.task().getId();
    String shard = task.task().getServiceAnnotations().getName() + "." + task.slot();
    long token = task.fencingToken();
    try (Connection db = DriverManager.getConnection(databaseUrl)) {
      task.onStop(db);
      update(db, RECORD_TASK, id, shard, task.payload(), hostname, build.number());
      Build.Price price = build.parse(task.payload());
      while (update(db, FENCED_CHARGE, shard, token, id, price.cents(), price.currency()) > 0) {
        Thread.sleep(Duration.ofMillis(250));
      }
      throw new IllegalStateException("a newer instance of " + shard + " has taken over");
    }
  }

  private static int update(Connection db, String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = db.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      return statement.executeUpdate();
    }
  }
}

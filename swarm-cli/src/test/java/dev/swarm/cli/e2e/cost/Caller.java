package dev.swarm.cli.e2e.cost;

import dev.swarm.cli.e2e.cost.CostTable.Row;
import java.util.Locale;

/** The ways to make a row's call. The command line is last, so that it finds the daemon warm. */
enum Caller {
  API,
  DASHBOARD,
  JAVA,
  CLI;

  boolean makes(Row row, Product product) {
    boolean docker = product == Product.DOCKER;
    return switch (this) {
      case API -> docker ? row.also().contains("docker-api") : !row.api().isEmpty();
      case DASHBOARD -> !docker && row.also().contains("dashboard");
      case JAVA -> !docker && JavaCalls.BY_COMMAND.containsKey(row.command());
      case CLI -> !docker || row.also().contains("docker");
    };
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}

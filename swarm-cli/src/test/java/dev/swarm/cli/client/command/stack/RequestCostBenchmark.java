package dev.swarm.cli.client.command.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how a command's CPU time grows with objects that the command does not concern. A manager
 * and a worker run in this JVM, and their tasks are idle threads. The time is the whole process's
 * until it is idle again, without the client's. Each test first runs a case that warms the JVM up.
 */
final class RequestCostBenchmark {
  private static final Duration IDLE_PERIOD = Duration.ofMillis(300);
  private static final Duration IDLE_CPU_TIME = Duration.ofMillis(10);
  private static final int ROUNDS = 100;
  private static final int STACKS = 40;
  private static final int PLAN_HAS_CHANGES = 2;

  private final Path directory;

  RequestCostBenchmark(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void deployWithVolumes() throws IOException {
    var _ = deployMillis(300, true);
    for (int services : new int[] {100, 600, 1_000}) {
      report(
          "deploy of %d services, with volumes against without".formatted(services),
          deployMillis(services, true),
          deployMillis(services, false));
    }
  }

  @Test
  void changesAmongOtherServices() throws IOException {
    var _ = changeMillis(200);
    compare("among 1,000 services against 200", changeMillis(1_000), changeMillis(200));
  }

  @Test
  void predictionsBesidePendingTasks() throws IOException {
    var _ = predictionMillis(100);
    compare("beside 400 pending tasks against none", predictionMillis(400), predictionMillis(0));
  }

  private double deployMillis(int services, boolean volumes) throws IOException {
    try (StackTestCluster cluster = newCluster()) {
      return cpuMillis(1, _ -> deploy(cluster, "big", file(services, volumes)));
    }
  }

  private Map<String, Double> changeMillis(int services) throws IOException {
    try (StackTestCluster cluster = newCluster()) {
      deploy(cluster, "big", file(services - 3 * STACKS, true));
      for (int i = 0; i < STACKS; i++) {
        deploy(cluster, "small" + i, file(3, true));
      }
      Map<String, Double> millis = new LinkedHashMap<>();
      millis.put(
          "service update",
          cpuMillis(
              ROUNDS,
              i ->
                  run(
                      cluster,
                      "service update -d --env-add=A=B small%d_s%d".formatted(i / 3, i % 3))));
      millis.put(
          "service scale",
          cpuMillis(
              ROUNDS, i -> run(cluster, "service scale -d small%d_s%d=0".formatted(i / 3, i % 3))));
      millis.put("stack rm", cpuMillis(STACKS, i -> run(cluster, "stack rm small" + i)));
      return millis;
    }
  }

  private Map<String, Double> predictionMillis(int pending) throws IOException {
    try (StackTestCluster cluster = newCluster()) {
      deploy(cluster, "app", file(20, false));
      for (int i = 0; i < pending; i++) {
        run(
            cluster,
            "service create -d --no-resolve-image --constraint=node.labels.missing==true"
                + " --name=stuck%1$d --mount=source=stuck%1$d,target=/data busybox".formatted(i));
      }
      String planned = file(3, true);
      String plan = "stack plan --resolve-image=never -c - new";
      Map<String, Double> millis = new LinkedHashMap<>();
      millis.put(
          "stack plan", cpuMillis(ROUNDS, _ -> run(cluster, plan, planned, PLAN_HAS_CHANGES)));
      millis.put("whatif", cpuMillis(ROUNDS, _ -> run(cluster, "whatif --scale=app_s0=4")));
      millis.put("whatif --lose", cpuMillis(ROUNDS, _ -> run(cluster, "whatif --lose=worker")));
      return millis;
    }
  }

  private static String file(int services, boolean volumes) {
    StringBuilder file = new StringBuilder("services:\n");
    StringBuilder declared = new StringBuilder(volumes ? "volumes:\n" : "");
    for (int i = 0; i < services; i++) {
      file.append("  s%d:\n    image: busybox\n".formatted(i));
      if (services > 200) {
        // A default subnet has no room for all tasks.
        file.append("    networks: [n%d]\n".formatted(i / 100));
      }
      if (volumes) {
        file.append("    volumes: ['data%d:/data']\n".formatted(i));
        declared.append("  data%d: {}\n".formatted(i));
      }
    }
    if (services > 200) {
      file.append("networks:\n");
      for (int i = 0; i * 100 < services; i++) {
        file.append("  n%d: {}\n".formatted(i));
      }
    }
    return file.append(declared).toString();
  }

  private static void deploy(StackTestCluster cluster, String stack, String file) {
    run(cluster, "stack deploy --detach --resolve-image=never -c - " + stack, file, 0);
  }

  private static void run(StackTestCluster cluster, String command) {
    run(cluster, command, "", 0);
  }

  private static void run(StackTestCluster cluster, String command, String input, int code) {
    Outcome outcome = cluster.run(input, command.split(" "));
    assertEquals(code, outcome.code(), outcome.err());
  }

  private StackTestCluster newCluster() throws IOException {
    return new StackTestCluster(Files.createTempDirectory(directory, "swarm"));
  }

  /** Returns the mean CPU time of a command, with the work that it causes. */
  private static double cpuMillis(int rounds, IntConsumer command) {
    Duration start = cpuTimeWhenIdle();
    for (int round = 0; round < rounds; round++) {
      command.accept(round);
    }
    return (double) cpuTimeWhenIdle().minus(start).toMillis() / rounds;
  }

  private static Duration cpuTimeWhenIdle() {
    while (true) {
      Duration before = cpuTime();
      LockSupport.parkNanos(IDLE_PERIOD.toNanos());
      Duration after = cpuTime();
      if (after.minus(before).compareTo(IDLE_CPU_TIME) <= 0) {
        return after;
      }
    }
  }

  private static Duration cpuTime() {
    Duration process = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    return process.minusNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
  }

  private static void compare(String what, Map<String, Double> many, Map<String, Double> few) {
    few.forEach(
        (command, millis) -> report(command + " " + what, many.getOrDefault(command, 0.0), millis));
  }

  private static void report(String row, double millis, double baseMillis) {
    System.out.printf(
        Locale.ROOT,
        "FIGURE %s: %.1f ms against %.1f ms, ratio %.2f%n",
        row,
        millis,
        baseMillis,
        millis / baseMillis);
  }
}

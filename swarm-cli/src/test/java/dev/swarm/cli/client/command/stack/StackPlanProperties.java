package dev.swarm.cli.client.command.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.daemon.InProcessNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AfterProperty;

/** Compares {@code stack plan} with the effect of {@code stack deploy} on a real cluster. */
class StackPlanProperties {
  private static final int DEPLOYS = 5;

  private final Path directory = Files.createTempDirectory("plan");
  private final StackTestCluster cluster = new StackTestCluster(directory);
  private int stacks;

  StackPlanProperties() throws IOException {}

  @AfterProperty
  void close() throws IOException {
    cluster.close();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  @Property(tries = 4, shrinking = ShrinkingMode.OFF)
  void planPredictsExactlyTheTasksThatDeployReplaces(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    RandomStack file = new RandomStack(random);
    String stack = "s" + stacks++;
    Set<String> running = Set.of();
    for (int i = 0; i < DEPLOYS; i++) {
      running = planAndDeploy(stack, file.text(), running);
      for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
        file.edit();
      }
    }
    assertEquals(running, cluster.runningTasks(stack));
  }

  private Set<String> planAndDeploy(String stack, String file, Set<String> before)
      throws IOException {
    List<JsonNode> objects = objects();
    Outcome plan = cluster.stack("plan", stack, file, "--prune", "--format=json");
    String context = file + "\n" + plan;
    JsonNode report = Json.parse(plan.out());
    assertEquals(report.path("Changed").asBoolean() ? 2 : 0, plan.code(), context);
    assertFalse(plan.out().contains("secret-v"), context);
    assertEquals(objects, objects(), "plan changes nothing");
    assertEquals(before, cluster.runningTasks(stack), "no task was replaced late");

    Set<String> kept = new TreeSet<>(before);
    report.path("Tasks").forEach(task -> kept.remove(task.path("TaskID").asText()));
    long added =
        report
            .path("Tasks")
            .valueStream()
            .filter(t -> !t.path("Action").asText().equals("stop"))
            .count();
    cluster.deploy(stack, file, "--prune");
    InProcessNodes.await("the stack has settled\n" + context, () -> hasSettled(stack, file));
    Set<String> after = cluster.runningTasks(stack);
    Set<String> survivors = new TreeSet<>(before);
    survivors.retainAll(after);
    assertEquals(kept, survivors, context);
    assertEquals(added, after.size() - survivors.size(), context);
    return after;
  }

  /** A deployed stack must also have an empty plan. */
  private boolean hasSettled(String stack, String file) throws IOException {
    Outcome again = cluster.stack("plan", stack, file, "--prune");
    assertEquals(0, again.code(), again::toString);
    return cluster
        .get("tasks")
        .valueStream()
        .filter(task -> Set.of("ready", "running").contains(task.path("DesiredState").asText()))
        .allMatch(task -> task.at("/Status/State").asText().equals("running"));
  }

  private List<JsonNode> objects() throws IOException {
    return List.of(
        cluster.get("secrets"),
        cluster.get("configs"),
        Json.strings(cluster.get("networks").findValuesAsText("Name")),
        Json.array().addAll(cluster.get("services").findValues("Spec")));
  }
}

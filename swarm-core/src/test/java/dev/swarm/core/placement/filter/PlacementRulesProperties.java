package dev.swarm.core.placement.filter;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Runs random histories with slow agents, and checks the rules between services against an
 * independent implementation after every step.
 */
class PlacementRulesProperties {
  private static final String STACK = "com.docker.stack.namespace";
  private static final List<String> NAMES = List.of("db", "web", "web2", "s_db", "s_web", "t_db");
  private static final List<String> GLOBS =
      List.of("", "", "", "db", "web*", "web?", "s_*", "*db", "db,web", "t_db");

  @Property(tries = 80)
  void conflictingTasksNeverShareANode(@ForAll long seed) {
    History history = new History(new Random(seed));
    for (int step = 0; step < 60; step++) {
      history.step();
    }
    history.finish();
  }

  private static final class History {
    private final Random dice;
    private final ClusterFixture cluster = new ClusterFixture();
    private final List<NodeId> nodes = new ArrayList<>();
    private final Set<TaskId> assigned = new HashSet<>();

    History(Random dice) {
      this.dice = dice;
      cluster.historyLimit(dice.nextInt(4));
      for (int i = 1 + dice.nextInt(4); i > 0; i--) {
        nodes.add(cluster.node("n" + i));
      }
    }

    void step() {
      switch (dice.nextInt(12)) {
        case 0, 1, 2 -> changeService(pick(NAMES));
        case 3 -> failOrReturn(pick(nodes));
        case 4 ->
            cluster.availability(
                pick(nodes), dice.nextInt(3) == 0 ? Availability.DRAIN : Availability.ACTIVE);
        case 5 -> cluster.failOver();
        case 6 -> cluster.advanceTime(Duration.ofSeconds(dice.nextInt(90)));
        default -> cluster.tasks().forEach(this::maybeReport);
      }
      cluster.settle();
      check();
    }

    private void failOrReturn(NodeId node) {
      boolean fails = !cluster.node(node).isDown() && dice.nextBoolean();
      cluster.state(node, fails ? Node.State.DOWN : Node.State.READY);
    }

    private void changeService(String name) {
      Optional<Service> old = cluster.snapshot().serviceNamed(name);
      if (old.isEmpty()) {
        cluster.service(spec(name, dice.nextInt(4) == 0));
      } else if (dice.nextInt(6) == 0) {
        cluster.apply(new Change.RemoveService(old.get().id()));
      } else {
        cluster.update(old.get().id(), spec(name, old.get().mode().isGlobal()));
      }
    }

    private ServiceSpec spec(String name, boolean global) {
      ServiceSpec base =
          global
              ? ServiceSpecFixtures.global(name)
              : ServiceSpecFixtures.replicated(name, dice.nextInt(4));
      // Naming only earlier services rules out cycles, as validation does.
      List<String> earlier = NAMES.subList(0, NAMES.indexOf(name));
      String with = earlier.isEmpty() || dice.nextInt(4) > 0 ? "" : pick(earlier);
      return ServiceSpecFixtures.with(
          ServiceSpecFixtures.image(base, "image:" + dice.nextInt(2)),
          spec -> {
            spec.getUpdateBuilder()
                .setOrder(dice.nextBoolean() ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST);
            spec.getAnnotationsBuilder()
                .putLabels(STACK, name.contains("_") ? name.substring(0, 1) : "")
                .putLabels(PlacementRules.CONFLICTS_LABEL, pick(GLOBS))
                .putLabels(
                    PlacementRules.WITH_LABEL,
                    name.contains("_") && !with.contains("_") ? "" : with);
          });
    }

    private void maybeReport(Task task) {
      if (!task.occupiesNode() || cluster.node(task.node()).isDown() || dice.nextInt(3) == 0) {
        return;
      }
      if (!task.isRunnable()) {
        cluster.report(task.id(), TaskState.SHUTDOWN);
      } else {
        cluster.report(task.id(), dice.nextInt(15) == 0 ? TaskState.FAILED : task.desired());
      }
    }

    private void check() {
      List<Task> placed = cluster.tasks().stream().filter(Task::occupiesNode).toList();
      for (Task task : placed) {
        boolean fresh = assigned.add(task.id()) && task.isRunnable();
        for (Task other : placed) {
          // A rule added to running services takes effect when the evicted task has stopped.
          boolean bothStay =
              task.isRunnable() && other.isRunnable() && !cluster.node(task.node()).isDown();
          if (task.node().equals(other.node()) && (fresh || bothStay)) {
            assertFalse(
                avoids(task, other) || avoids(other, task),
                () -> task.id() + " and " + other.id() + " share " + task.node());
          }
        }
      }
    }

    void finish() {
      for (NodeId node : nodes) {
        cluster.state(node, Node.State.READY);
        cluster.availability(node, Availability.ACTIVE);
      }
      cluster.run();
      check();
      for (Task task : cluster.tasks()) {
        String with = task.isRunnable() ? label(task, PlacementRules.WITH_LABEL) : "";
        if (task.occupiesNode() && !with.isEmpty()) {
          assertTrue(
              cluster.tasks().stream()
                  .filter(other -> other.isRunnable() && nameOf(other).equals(with))
                  .anyMatch(other -> other.node().isNone() || other.node().equals(task.node())),
              () -> task.id() + " runs without " + with);
        }
      }
    }

    private boolean avoids(Task task, Task other) {
      if (task.serviceId().equals(other.serviceId()) && task.slot().equals(other.slot())) {
        return false;
      }
      String stack = label(task, STACK);
      String prefix = stack.isEmpty() ? "" : "(" + stack + "_)?";
      return Stream.of(label(task, PlacementRules.CONFLICTS_LABEL).split(","))
          .filter(glob -> !glob.isEmpty())
          .anyMatch(
              glob -> nameOf(other).matches(prefix + glob.replace('?', '.').replace("*", ".*")));
    }

    private static String nameOf(Task task) {
      return task.template().service().getName();
    }

    private String label(Task task, String key) {
      return cluster
          .snapshot()
          .services()
          .find(task.serviceId())
          .map(service -> service.spec().getAnnotations().getLabelsOrDefault(key, ""))
          .orElse("");
    }

    private <T> T pick(List<T> items) {
      return items.get(dice.nextInt(items.size()));
    }
  }
}

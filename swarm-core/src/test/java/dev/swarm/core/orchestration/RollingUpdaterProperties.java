package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.Rules;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.testing.SlowProperties;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

@SlowProperties
class RollingUpdaterProperties {
  private static final List<TaskState> ENDS =
      List.of(TaskState.FAILED, TaskState.REJECTED, TaskState.COMPLETE);

  /** The production rules, which also compare the two updaters after every change. */
  private static final class ComparingRules implements Rules {
    private int comparisons;

    @Override
    public Stream<Key> all(Snapshot snapshot) {
      compare(snapshot);
      return Controllers.ALL.all(snapshot);
    }

    @Override
    public void wake(Snapshot now, Delta delta, Consumer<? super Key> wake) {
      compare(now);
      Controllers.ALL.wake(now, delta, wake);
    }

    @Override
    public Plan reconcile(Snapshot snapshot, Key key, Instant now) {
      return Controllers.ALL.reconcile(snapshot, key, now);
    }

    private void compare(Snapshot snapshot) {
      for (Service service : snapshot.services().stream().filter(Service::isUpdating).toList()) {
        // An earlier time stands for a new leader whose clock is behind.
        for (int seconds : new int[] {-1, 0, 1, 2, 60}) {
          Instant now = snapshot.at().plusSeconds(seconds);
          Plan.Builder indexed = Plan.builder();
          RollingUpdater.advance(snapshot, service, now, indexed);
          assertEquals(FullScanUpdater.plan(snapshot, service, now), indexed.build());
          comparisons++;
        }
      }
    }
  }

  @Property(tries = 300)
  void indexedUpdaterPlansTheSameAsFullScan(@ForAll int seed) {
    Random dice = new Random(seed);
    ComparingRules rules = new ComparingRules();
    ClusterFixture cluster = new ClusterFixture(rules);
    cluster.historyLimit(dice.nextInt(4));
    List<NodeId> nodes = new ArrayList<>();
    for (int i = 2 + dice.nextInt(5); i > 0; i--) {
      nodes.add(cluster.node("n" + i));
    }
    boolean global = dice.nextInt(3) == 0;
    ServiceId id = cluster.running(randomSpec(dice, global));
    cluster.advanceTime(Duration.ofSeconds(1));
    cluster.update(id, ServiceSpecFixtures.image(randomSpec(dice, global), "changed"));
    cluster.settle();

    for (int step = 0; step < 60; step++) {
      NodeId node = nodes.get(dice.nextInt(nodes.size()));
      switch (dice.nextInt(20)) {
        case 0 -> cluster.update(id, randomSpec(dice, global));
        case 1 -> {
          if (!cluster.node(node).isDown()) {
            cluster.state(node, Node.State.DOWN);
          }
        }
        case 2 -> cluster.state(node, Node.State.READY);
        case 3 -> cluster.availability(node, Availability.forNumber(dice.nextInt(3)));
        case 4 -> cluster.failOver();
        case 5 -> {
          cluster.apply(new Change.RemoveNode(node));
          nodes.set(nodes.indexOf(node), cluster.node("added" + step));
        }
        case 6, 7 -> reportSome(cluster, dice, ENDS.get(dice.nextInt(ENDS.size())));
        case 8 -> reportSome(cluster, dice, TaskState.READY);
        case 9, 10, 11, 12 -> cluster.simulateAgents();
        default -> cluster.advanceTime(Duration.ofMillis(500L * dice.nextInt(4)));
      }
    }
    assertTrue(rules.comparisons > 0);
  }

  private static void reportSome(ClusterFixture cluster, Random dice, TaskState state) {
    for (Task task : cluster.tasks()) {
      if (task.isDispatched() && dice.nextInt(5) == 0) {
        cluster.report(task.id(), state);
      }
    }
  }

  private static ServiceSpec randomSpec(Random dice, boolean global) {
    ServiceSpec spec =
        global
            ? ServiceSpecFixtures.global("web")
            : ServiceSpecFixtures.replicated("web", 3 + dice.nextInt(8));
    spec = ServiceSpecFixtures.image(spec, "image" + dice.nextInt(3));
    spec = ServiceSpecFixtures.cpus(spec, dice.nextInt(3));
    spec =
        ServiceSpecFixtures.restart(
            spec, RestartCondition.forNumber(dice.nextInt(3)), Duration.ofSeconds(dice.nextInt(2)));
    if (dice.nextBoolean()) {
      spec = ServiceSpecFixtures.label(spec, RescheduleDelay.LABEL, "5s");
    }
    return spec.toBuilder().setUpdate(randomConfig(dice)).setRollback(randomConfig(dice)).build();
  }

  private static UpdateConfig randomConfig(Random dice) {
    return UpdateConfig.newBuilder()
        .setParallelism(dice.nextInt(4))
        .setDelay(Durations.toWire(Duration.ofSeconds(dice.nextInt(3))))
        .setMonitor(Durations.toWire(Duration.ofSeconds(dice.nextInt(4))))
        .setMaxFailureRatio(dice.nextInt(3) * 0.3f)
        .setFailureActionValue(dice.nextInt(3))
        .setOrderValue(dice.nextInt(2))
        .build();
  }

  @Example
  void errorFromBeforeANodesReturnStopsNoOldTask() {
    indexedUpdaterPlansTheSameAsFullScan(-211);
  }
}

package dev.swarm.core.placement.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.orchestration.ServiceController.ServiceKey;
import dev.swarm.core.placement.scheduler.WaitingController.WaitingKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeTasks;
import dev.swarm.core.store.plan.Command;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Checks the scheduler in clusters that are large enough for it to use the load index. */
class CandidateFinderProperties {
  private static final int NODES = CandidateFinder.INDEXED_FROM_NODES + 40;
  private static final int REPLICAS = 8;

  @Property(tries = 40)
  void everyTaskGoesToANodeWithTheBestRankInAFullScan(@ForAll int seed) {
    Random dice = new Random(seed);
    ClusterFixture cluster = new ClusterFixture();
    List<NodeId> eligible = new ArrayList<>();
    int oneIn = 1 + dice.nextInt(20);
    for (int i = 0; i < NODES; i++) {
      NodeId node = cluster.node("n" + i);
      if (i == 0 || dice.nextInt(oneIn) == 0) {
        cluster.label(node, "pool", "web");
        eligible.add(node);
      }
      if (i > 0 && dice.nextInt(20) == 0) {
        cluster.running(ServiceSpecFixtures.replicated("load" + i, dice.nextInt(2 * i)));
      }
    }
    ServiceSpec spec =
        ServiceSpecFixtures.restart(
            ServiceSpecFixtures.constraint(
                ServiceSpecFixtures.replicated("web", 1 + dice.nextInt(3)),
                "node.labels.pool==web"),
            RestartCondition.ANY,
            Duration.ZERO);
    ServiceId id = cluster.running(spec);
    for (int failures = dice.nextInt(12); failures > 0; failures--) {
      cluster.report(cluster.liveTasks(id, 1).getFirst().id(), TaskState.FAILED);
      cluster.run();
    }
    spec = ServiceSpecFixtures.replicas(spec, REPLICAS);
    cluster.update(id, dice.nextBoolean() ? spec : ServiceSpecFixtures.image(spec, "next"));
    cluster.carryOut(cluster.reconcileKey(new ServiceKey(id)));

    List<Command> commands = cluster.reconcileKey(new WaitingKey(id)).commands();

    assertTrue(commands.size() >= REPLICAS - 3);
    Service service = cluster.service(id);
    for (Command command : commands) {
      var assign = (Change.AssignTask) ((Command.Make) command).change();
      long best =
          eligible.stream().mapToLong(node -> rank(cluster, service, node)).min().orElseThrow();
      assertTrue(eligible.contains(assign.node()));
      assertEquals(best, rank(cluster, service, assign.node()));
      cluster.apply(assign);
    }
  }

  /** Ranks a node by its failures, then its current tasks of the service, then all its tasks. */
  private static long rank(ClusterFixture cluster, Service service, NodeId node) {
    List<Task> staying =
        cluster
            .snapshot()
            .tasksOnInOrder(node)
            .filter(task -> task.isRunnable() && task.occupiesNode())
            .filter(task ->
                !task.serviceId().equals(service.id()) || service.template().isCurrent(task))
            .toList();
    long own = staying.stream().filter(task -> task.serviceId().equals(service.id())).count();
    NodeTasks tasks = cluster.snapshot().tasksOn(node);
    boolean failing =
        tasks.isFailing(service.id(), service.template().specVersion(), cluster.now());
    return (failing ? 1_000_000 : 0) + own * 1000 + staying.size();
  }
}

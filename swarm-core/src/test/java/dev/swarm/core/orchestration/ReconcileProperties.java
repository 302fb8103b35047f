package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.service.ServiceQueries;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RolloutHistory;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.orchestration.ServiceController.ServiceKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.testing.SlowProperties;
import docker.swarmkit.v1.ListServiceStatusesRequest;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

@SlowProperties
class ReconcileProperties {

  private static ServiceSpec randomSpec(Random dice, String name) {
    ServiceSpec spec =
        dice.nextInt(4) == 0
            ? ServiceSpecFixtures.global(name)
            : ServiceSpecFixtures.replicated(name, dice.nextInt(7));
    spec = ServiceSpecFixtures.image(spec, "image" + dice.nextInt(3));
    if (dice.nextBoolean()) {
      RestartCondition condition = RestartCondition.forNumber(dice.nextInt(3));
      spec = ServiceSpecFixtures.restart(spec, condition, Duration.ofSeconds(dice.nextInt(3)));
    }
    if (dice.nextInt(3) == 0) {
      spec = ServiceSpecFixtures.constraint(spec, "node.labels.zone!=z1");
    }
    spec =
        switch (dice.nextInt(6)) {
          case 0, 1 -> ServiceSpecFixtures.volume(spec, "data");
          case 2 -> ServiceSpecFixtures.bind(spec, "/srv");
          default -> spec;
        };
    if (dice.nextInt(3) == 0) {
      spec =
          ServiceSpecFixtures.label(
              spec, RescheduleDelay.LABEL, dice.nextBoolean() ? "2s" : "never");
    }
    boolean startFirst = dice.nextBoolean();
    int parallelism = dice.nextInt(3);
    FailureAction onFailure = FailureAction.forNumber(dice.nextInt(3));
    return ServiceSpecFixtures.update(
        spec,
        update ->
            update
                .setParallelism(parallelism)
                .setFailureAction(onFailure)
                .setOrder(startFirst ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST));
  }

  private static ClusterFixture randomCluster(Random dice) {
    ClusterFixture clusterFixture = new ClusterFixture();
    clusterFixture.cluster(FeatureLevel.known() - dice.nextInt(2), dice.nextInt(4));
    List<NodeId> nodes = new ArrayList<>();
    for (int i = dice.nextInt(4); i >= 0; i--) {
      nodes.add(clusterFixture.node("n" + i));
    }
    List<ServiceId> services = new ArrayList<>();
    services.add(clusterFixture.service(randomSpec(dice, "s0")));
    for (int step = dice.nextInt(80); step >= 0; step--) {
      NodeId node = nodes.get(dice.nextInt(nodes.size()));
      switch (dice.nextInt(14)) {
        case 0 -> services.add(clusterFixture.service(randomSpec(dice, "s" + services.size())));
        case 1 -> clusterFixture.availability(node, Availability.forNumber(dice.nextInt(3)));
        case 2 -> clusterFixture.state(node, Node.State.values()[dice.nextInt(3)]);
        case 3 -> clusterFixture.label(node, "zone", "z" + dice.nextInt(2));
        case 4, 5 -> {
          for (Task task : clusterFixture.tasks()) {
            if (task.isDispatched() && dice.nextInt(3) == 0) {
              clusterFixture.report(task.id(), TaskState.values()[3 + dice.nextInt(9)]);
            }
          }
        }
        case 6, 7, 8 -> {
          Service service = clusterFixture.service(services.get(dice.nextInt(services.size())));
          ServiceSpec next =
              dice.nextInt(3) == 0
                  ? service.previous().orElse(service.spec())
                  : randomSpec(dice, service.name());
          if (next.hasGlobal() == service.mode().isGlobal()) {
            clusterFixture.update(service.id(), next);
          }
        }
        case 9 -> clusterFixture.failOver();
        case 10 -> clusterFixture.reconcileAllKeys();
        case 11 -> clusterFixture.simulateAgents();
        default ->
            clusterFixture.advanceTime(
                Duration.ofMillis(dice.nextInt(dice.nextInt(5) == 0 ? 400_000 : 4000)));
      }
    }
    return clusterFixture;
  }

  @Property(tries = 300)
  void controllersConvergeAndThenPlanNoCommands(@ForAll int seed) {
    ClusterFixture clusterFixture = randomCluster(new Random(seed));
    clusterFixture.settle();
    assertEquals(0, clusterFixture.reconcileAllKeys());
  }

  @Property(tries = 300)
  void reconcilingAServiceAgainChangesNothingExceptToAdvanceARollingUpdate(@ForAll int seed) {
    ClusterFixture clusterFixture = randomCluster(new Random(seed));
    for (Service service : List.copyOf(clusterFixture.snapshot().services().values())) {
      Key key = new ServiceKey(service.id());
      Plan plan;
      int polls = 0;
      long specVersion;
      do {
        specVersion =
            clusterFixture.service(service.id()).specVersion(); // a rollback changes the spec
        plan = clusterFixture.reconcileKey(key);
        clusterFixture.carryOut(plan);
        assertTrue(++polls < 10, "it never has enough");
      } while (plan.more() || clusterFixture.service(service.id()).specVersion() != specVersion);
      Plan again = clusterFixture.reconcileKey(key);
      assertTrue(again.commands().isEmpty() || isUpdateOnly(again), () -> "asked again: " + again);
    }
  }

  @Property(tries = 150)
  void runningCountOfServiceEqualsScanOfItsTasks(@ForAll int seed) {
    ClusterFixture cluster = randomCluster(new Random(seed));
    for (ServiceId id : List.copyOf(cluster.snapshot().services().keys())) {
      long running =
          cluster.liveTasks(id).stream()
              .filter(task -> task.state() == TaskState.RUNNING)
              .filter(task -> !cluster.node(task.node()).isDown())
              .count();
      var request = ListServiceStatusesRequest.newBuilder().addServices(id.value()).build();
      var response = cluster.accept((state, context) -> ServiceQueries.statuses(state, request));
      assertEquals(running, response.getStatuses(0).getRunningTasks());
    }
  }

  // Whether the plan only advances an update, which follows once slots are filled.
  private static boolean isUpdateOnly(Plan plan) {
    return plan.commands().stream()
        .allMatch(command ->
            switch (command) {
              case dev.swarm.core.store.plan.Command.Create create -> !create.attempt().restart();
              case dev.swarm.core.store.plan.Command.Make make ->
                  make.change() instanceof Change.PutService
                      || make.change() instanceof Change.AdvanceTask
                      || (make.change() instanceof Change.Put<?> put
                          && put.object() instanceof RolloutHistory);
              case dev.swarm.core.store.plan.Command.Draw _ -> false;
            });
  }

  @Property(tries = 300)
  void eachReplicaHasAtMostTwoLiveTasksWithDesiredStateRunning(@ForAll int seed) {
    ClusterFixture clusterFixture = randomCluster(new Random(seed));
    clusterFixture.settle();
    Map<List<Object>, Long> wanted =
        clusterFixture.tasks().stream()
            .filter(task -> task.desired() == TaskState.RUNNING && !task.state().isTerminal())
            .collect(
                Collectors.groupingBy(
                    task -> List.<Object>of(task.serviceId(), task.slot()), Collectors.counting()));
    wanted.forEach(
        (slot, count) -> assertTrue(count <= 2, slot + " is wanted " + count + " times"));
  }

  @Property(tries = 300)
  void servicesReachDesiredSlotCountAfterNodesRecover(@ForAll int seed) {
    Random dice = new Random(seed);
    ClusterFixture clusterFixture = randomCluster(dice);
    List<NodeId> nodes = clusterFixture.snapshot().nodes().keys().stream().sorted().toList();
    for (NodeId node : nodes) {
      clusterFixture.state(node, Node.State.READY);
      clusterFixture.label(node, "zone", "z0");
      clusterFixture.availability(node, Availability.ACTIVE);
    }
    for (int i = 0; i < 40; i++) {
      clusterFixture.run();
      clusterFixture.advanceTime(Duration.ofSeconds(10));
    }
    for (Service service : clusterFixture.snapshot().services().values()) {
      Set<Slot> filled =
          clusterFixture.tasks(service.id()).stream()
              .filter(t ->
                  t.isRunnable() || (endedPermanently(service, t) && !isHistory(clusterFixture, t)))
              .map(Task::slot)
              .collect(Collectors.toSet());
      int expected =
          service.mode() instanceof ServiceMode.Replicated(int replicas) ? replicas : nodes.size();
      assertEquals(
          expected, filled.size(), () -> service + " has " + clusterFixture.tasks(service.id()));
    }
  }

  private static boolean isHistory(ClusterFixture clusterFixture, Task task) {
    return task.meta().version() < clusterFixture.service(task.serviceId()).specVersion()
        && !clusterFixture.snapshot().tasksIn(task.serviceId(), task.slot()).getLast().equals(task);
  }

  private static boolean endedPermanently(Service service, Task task) {
    boolean failed = task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED;
    return service.template().runsLike(task.template())
        && switch (service.template().policy().restart().condition()) {
          case NONE -> failed || task.state() == TaskState.COMPLETE;
          case ON_FAILURE -> task.state() == TaskState.COMPLETE;
          case ANY -> false;
        };
  }

  @Property(tries = 100)
  void scalingYieldsRequestedReplicasSpreadEvenly(
      @ForAll @IntRange(max = 20) int from, @ForAll @IntRange(max = 20) int to) {
    ClusterFixture clusterFixture = new ClusterFixture();
    clusterFixture.node("a");
    clusterFixture.node("b");
    clusterFixture.node("c");
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", from);
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    clusterFixture.update(id, ServiceSpecFixtures.replicas(spec, to));
    clusterFixture.run();
    assertEquals(to, clusterFixture.liveTasks(id).size());
    Map<NodeId, Long> perNode =
        clusterFixture.liveTasks(id).stream()
            .collect(Collectors.groupingBy(Task::node, Collectors.counting()));
    perNode.values().forEach(n -> assertTrue(n <= (to + 2) / 3, perNode.toString()));
  }

  @Example
  void hostPathIsRecordedOnceItsNodeMeetsTheConstraintsAgain() {
    controllersConvergeAndThenPlanNoCommands(-223);
  }
}

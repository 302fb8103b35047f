package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.service.ServiceQueries;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.orchestration.ServiceController.ServiceKey;
import dev.swarm.core.placement.scheduler.WaitingController;
import dev.swarm.core.placement.scheduler.WaitingController.WaitingKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.ReadCounter;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Key;
import docker.swarmkit.v1.ListServiceStatusesRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks, by counting table reads, that the work of a pass does not grow with the service. */
class ReconcileCostTest {
  @Test
  void rollingUpdateStepCostsTheSameStoreReadsWith20And400Replicas() {
    assertEquals(
        readsOfUpdate(cluster(4), ServiceSpecFixtures.replicated("web", 20)),
        readsOfUpdate(cluster(4), ServiceSpecFixtures.replicated("web", 400)));
  }

  @Test
  void readsPerStepOfAGlobalServiceUpdateDoNotGrowWithClusterSize() {
    assertEquals(
        readsOfUpdate(cluster(20), ServiceSpecFixtures.global("agent")),
        readsOfUpdate(cluster(200), ServiceSpecFixtures.global("agent")));
  }

  @Test
  void storeReadsToScheduleGlobalServiceOnOverlayAreAtMostLinearInNodeCount() {
    assertTrue(readsOfGlobalOnOverlay(200) <= 10 * readsOfGlobalOnOverlay(20));
  }

  @Test
  void schedulingThreeReplicasCostsTheSameStoreReadsWith60And400Nodes() {
    assertEquals(readsOfSmallService(60), readsOfSmallService(400));
  }

  @Test
  void overlayTaskThatReportsRunningTriggersNoReconciliation() {
    ClusterFixture cluster = cluster(2);
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", 1);
    ServiceId id = cluster.service(ServiceSpecFixtures.network(spec, overlay(cluster)));
    cluster.settle();
    TaskStatus running = TaskStatus.of(TaskState.RUNNING, cluster.now(), "started");
    Task task = cluster.only(cluster.tasks(id));

    Snapshot.Step step = step(cluster, List.of(Change.AdvanceTask.report(task.id(), running)));

    List<Key> woken = new ArrayList<>();
    Controllers.ALL.wake(step.snapshot(), step.delta(), woken::add);
    assertEquals(List.of(), woken);
  }

  @Test
  void serviceStatusQueryNeedsTheSameNumberOfReadsFor10And200Replicas() {
    assertEquals(readsOfStatus(10), readsOfStatus(200));
  }

  @Test
  void deletingSurplusTaskAfterScaleDownDoesNotReconcileTheService() {
    ClusterFixture cluster = cluster(2);
    ServiceSpec spec = ServiceSpecFixtures.replicated("web", 4);
    ServiceId id = cluster.running(spec);
    cluster.update(id, ServiceSpecFixtures.replicas(spec, 2));
    cluster.settle();
    Task surplus = cluster.tasks(id).stream().filter(t -> !t.isRunnable()).findAny().orElseThrow();

    Snapshot.Step step = step(cluster, List.of(new Change.RemoveTask(surplus.id())));

    List<Key> woken = new ArrayList<>();
    new ServiceController().wake(step.snapshot(), step.delta(), woken::add);
    assertEquals(List.of(), woken);
  }

  @Test
  void manyTaskFailuresInOneCommitTriggerOneSchedulingAttemptPerPendingService() {
    ClusterFixture cluster = cluster(4);
    ServiceId large = cluster.running(ServiceSpecFixtures.replicated("large", 50));
    ServiceId waiting = cluster.service(ServiceSpecFixtures.replicated("waiting", 1));
    cluster.carryOut(cluster.reconcileKey(new ServiceKey(waiting)));
    TaskStatus failed = TaskStatus.of(TaskState.FAILED, cluster.now(), "failed");

    Snapshot.Step step =
        step(
            cluster,
            cluster.tasks(large).stream()
                .<Change>map(task -> Change.AdvanceTask.report(task.id(), failed))
                .toList());

    List<Key> woken = new ArrayList<>();
    new WaitingController().wake(step.snapshot(), step.delta(), woken::add);
    assertEquals(List.of(new WaitingKey(waiting)), woken);
  }

  private static Snapshot.Step step(ClusterFixture cluster, List<Change> changes) {
    return cluster.snapshot().apply(cluster.snapshot().index() + 1, cluster.now(), changes);
  }

  private static ClusterFixture cluster(int nodes) {
    ClusterFixture cluster = new ClusterFixture();
    for (int i = 0; i < nodes; i++) {
      cluster.withNetworkPlugin(cluster.makeNativeNode(cluster.node("n" + i)), Node.GOSSIP);
    }
    return cluster;
  }

  private static String overlay(ClusterFixture cluster) {
    NetworkSpec.Builder network = NetworkSpec.newBuilder();
    network.getAnnotationsBuilder().setName("net");
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.9.0.0/16");
    return cluster.network(network.build()).orElseThrow().id();
  }

  private static long readsOfSmallService(int nodes) {
    ClusterFixture cluster = cluster(nodes);
    ServiceId id = cluster.service(ServiceSpecFixtures.replicated("web", 3));
    cluster.carryOut(cluster.reconcileKey(new ServiceKey(id)));
    assertEquals(3, cluster.reconcileKey(new WaitingKey(id)).commands().size());
    return reads(cluster, new WaitingKey(id));
  }

  private static long readsOfGlobalOnOverlay(int nodes) {
    ClusterFixture cluster = cluster(nodes);
    String net = overlay(cluster);
    cluster.running(ServiceSpecFixtures.network(ServiceSpecFixtures.global("first"), net));
    ServiceId id =
        cluster.service(ServiceSpecFixtures.network(ServiceSpecFixtures.global("second"), net));
    cluster.carryOut(cluster.reconcileKey(new ServiceKey(id)));
    assertEquals(nodes, cluster.reconcileKey(new WaitingKey(id)).commands().size());
    return reads(cluster, new WaitingKey(id));
  }

  private static long readsOfStatus(int replicas) {
    ClusterFixture cluster = cluster(2);
    ServiceId id = cluster.running(ServiceSpecFixtures.replicated("web", replicas));
    var request = ListServiceStatusesRequest.newBuilder().addServices(id.value()).build();
    return ReadCounter.count(
        cluster.snapshot(), counted -> ServiceQueries.statuses(counted, request));
  }

  /** Returns the reads of the updater and the scheduler in each of an update's first steps. */
  private static List<Long> readsOfUpdate(ClusterFixture cluster, ServiceSpec spec) {
    ServiceSpec paced = ServiceSpecFixtures.update(spec, update -> update.setParallelism(2));
    ServiceId id = cluster.running(paced);
    cluster.update(id, ServiceSpecFixtures.image(paced, "next"));
    List<Long> reads = new ArrayList<>();
    for (int step = 0; step < 12; step++) {
      for (Key key : List.of(new ServiceKey(id), new WaitingKey(id))) {
        reads.add(reads(cluster, key));
        cluster.carryOut(cluster.reconcileKey(key));
      }
      cluster.settle();
      cluster.simulateAgents();
    }
    int outdated = cluster.snapshot().tasksOf(id).outdated().size();
    assertTrue(outdated > 0 && outdated < cluster.snapshot().tasksOf(id).slots().size());
    return reads;
  }

  private static long reads(ClusterFixture cluster, Key key) {
    return ReadCounter.count(
        cluster.snapshot(), counted -> Controllers.ALL.reconcile(counted, key, cluster.now()));
  }
}

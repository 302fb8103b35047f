package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.service.ServiceQueries;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.whatif.WhatIf;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.placement.scheduler.Scheduler;
import dev.swarm.core.placement.scheduler.WaitingController;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.ReadCounter;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Checks, by counting operations, that a request's work does not grow with unrelated services. */
class RequestCostTest {
  private static final ServiceSpec DB =
      label(volume(replicated("db", 1), "data"), StackLabel.KEY, "shop");

  @Test
  void updateOfAServiceWithAVolumeNeedsTheSameReadsAmong5And50Services() {
    assertEquals(readsOfUpdate(5), readsOfUpdate(50));
  }

  @Test
  void listsByNameAndByStackNeedTheSameReadsAmong5And50Services() {
    ListServicesRequest.Builder byName = ListServicesRequest.newBuilder();
    byName.getFiltersBuilder().addNames("db").addNames("db").addNames("missing");
    ListServicesRequest.Builder byStack = ListServicesRequest.newBuilder();
    byStack.getFiltersBuilder().putLabels(StackLabel.KEY, "shop");
    for (ListServicesRequest request : List.of(byName.build(), byStack.build())) {
      Consumer<Snapshot> list =
          state -> assertEquals(1, ServiceQueries.list(state, request).getServicesCount());
      assertEquals(reads(cluster(5, 0).snapshot(), list), reads(cluster(50, 0).snapshot(), list));
    }
  }

  @Test
  void updateThatKeepsTheMountsLeavesTheHeldVolumesAlone() {
    assertFalse(HeldVolumes.mayChange(update(cluster(1, 0)).delta()));
  }

  @Test
  void changeOfAnUnsharedVolumesServiceOrANewNetworkWakesNoPendingService() {
    ClusterFixture cluster = cluster(0, 3);
    Snapshot before = cluster.snapshot();
    NetworkSpec.Builder network = NetworkSpec.newBuilder();
    network.getAnnotationsBuilder().setName("net");
    Change creation = new Change.PutNetwork(cluster.network(network.build()).orElseThrow());

    List<Key> woken = new ArrayList<>();
    for (Snapshot.Step step :
        List.of(
            before.apply(before.index() + 1, before.at(), List.of(creation)), update(cluster))) {
      new WaitingController().wake(step.snapshot(), step.delta(), woken::add);
    }

    assertEquals(List.of(), woken);
  }

  @Test
  void lostNodeWakesOnlyThePendingServicesThatHaveData() {
    ClusterFixture cluster = cluster(0, 3);
    NodeId node = cluster.snapshot().nodes().keys().iterator().next();
    var reader =
        cluster.service(
            constraint(
                label(volume(replicated("r", 1), "data"), MultipleWriters.LABEL, "true"),
                "node.id==none"));
    cluster.settle();
    Snapshot before = cluster.snapshot();
    cluster.state(node, Node.State.DOWN);
    Change loss = new Change.PutNode(cluster.snapshot().nodes().find(node).orElseThrow());
    Snapshot.Step step = before.apply(before.index() + 1, before.at(), List.of(loss));

    List<Key> woken = new ArrayList<>();
    new WaitingController().wake(step.snapshot(), step.delta(), woken::add);

    assertEquals(List.of(new WaitingController.WaitingKey(reader)), woken);
  }

  @Test
  void firstStartOnAnUnsharedVolumeWakesTheSameKeysAmong5And50Services() {
    assertEquals(keysWokenByFirstStart(5), keysWokenByFirstStart(50));
  }

  @Test
  void schedulingAWriterNeedsTheSameReadsAmong5And50Services() {
    assertEquals(readsOfScheduling(5), readsOfScheduling(50));
  }

  @Test
  void predictionTakesTheSameRoundsBesidePendingTasks() throws RejectedException {
    assertEquals(roundsOfPrediction(0), roundsOfPrediction(20));
  }

  @Test
  void backlogOmitsPendingTasksThatOnlyAChangeCanStart() {
    assertEquals(
        cluster(0, 0).backlog().stream().toList(), cluster(0, 20).backlog().stream().toList());
  }

  @Test
  void predictionGivesAPendingTaskTheErrorThatItWillHave() throws RejectedException {
    ClusterFixture cluster = cluster(0, 0);
    NodeId second = cluster.node("b");
    var stuck = cluster.running(constraint(replicated("stuck", 1), "node.labels.missing==true"));
    String before = cluster.only(cluster.tasks(stuck)).status().err();
    WhatIfRequest request = WhatIfRequest.newBuilder().addLose("b").build();

    Prediction prediction =
        WhatIf.predict(cluster.backlog(), request, Map.of(), cluster.now(), () -> false);
    cluster.state(second, Node.State.DOWN);
    cluster.advanceTime(Duration.ofMinutes(1));

    String after = cluster.only(cluster.tasks(stuck)).status().err();
    assertNotEquals(before, after);
    assertEquals(after, prediction.getPending(0).getReason());
  }

  private static ClusterFixture cluster(int running, int pending) {
    ClusterFixture cluster = new ClusterFixture();
    cluster.cluster(FeatureLevel.known(), 5);
    cluster.node("a");
    cluster.running(DB);
    for (int i = 0; i < running + pending; i++) {
      ServiceSpec other = volume(replicated("other" + i, 1), "data" + i);
      cluster.service(i < running ? other : constraint(other, "node.labels.missing==true"));
    }
    cluster.run();
    cluster.advanceTime(Duration.ofMinutes(1));
    return cluster;
  }

  private static Snapshot.Step update(ClusterFixture cluster) {
    Snapshot before = cluster.snapshot();
    Service db = before.serviceNamed("db").orElseThrow();
    cluster.update(db.id(), image(DB, "next"));
    return before.apply(
        before.index() + 1, before.at(), List.of(new Change.PutService(cluster.service(db.id()))));
  }

  /** Counts the lookup of the service's data, and the controllers' first reactions. */
  private static long readsOfUpdate(int others) {
    Snapshot.Step step = update(cluster(others, 0));
    return reads(
        step.snapshot(),
        state -> {
          Service db = state.serviceNamed("db").orElseThrow();
          assertEquals(1, new VolumeRule(state).homes(db).getFirst().size());
          List<Key> woken = new ArrayList<>();
          Controllers.ALL.wake(state, step.delta(), woken::add);
          woken.forEach(key -> Controllers.ALL.reconcile(state, key, state.at()));
        });
  }

  private static int keysWokenByFirstStart(int others) {
    ClusterFixture cluster = cluster(others, others);
    var service = cluster.service(volume(replicated("new", 1), "new"));
    cluster.settle();
    Change start =
        Change.AdvanceTask.report(
            cluster.only(cluster.tasks(service)).id(),
            TaskStatus.of(TaskState.RUNNING, cluster.now(), "started"));
    Snapshot before = cluster.snapshot();
    Snapshot.Step step = before.apply(before.index() + 1, before.at(), List.of(start));
    assertEquals(1, Volumes.named(step.snapshot(), "new").size());
    List<Key> woken = new ArrayList<>();
    Controllers.ALL.wake(step.snapshot(), step.delta(), woken::add);
    return woken.size();
  }

  private static long readsOfScheduling(int others) {
    Snapshot snapshot = cluster(others, 1).snapshot();
    Service pending = snapshot.serviceNamed("other" + others).orElseThrow();
    return reads(snapshot, state -> Scheduler.reconcile(state, pending.id(), state.at()));
  }

  /** Omits the reads that build an index at its first use. */
  private static long reads(Snapshot state, Consumer<Snapshot> reader) {
    return ReadCounter.count(state, reader.andThen(reader)) - ReadCounter.count(state, reader);
  }

  /** A simulation checks its time limit once in each round. */
  private static int roundsOfPrediction(int pending) throws RejectedException {
    ClusterFixture cluster = cluster(0, pending);
    WhatIfRequest request =
        WhatIfRequest.newBuilder().addServices(volume(replicated("new", 1), "new")).build();
    AtomicInteger rounds = new AtomicInteger();
    Prediction prediction =
        WhatIf.predict(
            cluster.backlog(),
            request,
            Map.of(),
            cluster.now(),
            () -> rounds.incrementAndGet() < 0);
    assertEquals(pending, prediction.getPendingCount() + prediction.getUnlistedPendingServices());
    return rounds.get();
  }
}

package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.port;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.StackLabel;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** With default settings, a task never starts beside a second writer of its data. */
class SecondWriterTest extends DataSafetyScenario {
  private static final ServiceSpec ON_NFS =
      lastMount(
          volume(replicated("app", 1), "share"),
          mount ->
              mount.getVolumeOptionsBuilder().getDriverConfigBuilder().putOptions("type", "nfs"));
  private static final ServiceSpec FENCED = label(ON_NFS, OnDisconnect.LABEL, "stop=30s");
  private static final String DRAIN =
      "make sure that the node is off, and then run 'swarm node update --availability drain a'";

  @Test
  void singleReplicaWaitsUntilItsDownNodeIsDrained() {
    cluster.rescheduleAfter("0s");
    startOnA(ON_NFS);
    fail(a);
    assertStartsNowhereElse("app");
    assertAdvises("app", DRAIN);
    drain(a);
    assertStartsElsewhere("app", Duration.ZERO);
  }

  @Test
  void singleReplicaOnASharedPathWaitsUntilItsDownNodeIsRemoved() {
    List.of(a, b, c).forEach(node -> mount(node, "/mnt/nfs", true));
    startOnA(bind(replicated("app", 1), "/mnt/nfs/app"));
    fail(a);
    assertStartsNowhereElse("app");
    remove(a);
    assertStartsElsewhere("app", Duration.ZERO);
  }

  @Test
  void fenceEndsTheWait() {
    startOnA(FENCED);
    fail(a);
    assertStartsElsewhere("app", Duration.ofMinutes(1));
  }

  @Test
  void dockerEngineNodeEnforcesNoFence() {
    cluster.runtimes(a);
    startOnA(FENCED);
    fail(a);
    assertStartsNowhereElse("app");
  }

  @Test
  void severalReplicasAndConsentingServicesFailOver() {
    startOnA(replicas(ON_NFS, 2));
    startOnA(
        allowingWriters(
            ON_NFS.toBuilder().setAnnotations(Annotations.newBuilder().setName("shared")).build()));
    fail(a);
    assertStartsElsewhere("app", Duration.ofSeconds(30));
    assertStartsElsewhere("shared", Duration.ZERO);
  }

  @Test
  void ownDelayIsConsent() {
    startOnA(ON_NFS);
    fail(a);
    request(waiting(ON_NFS, "0s"));
    assertStartsElsewhere("app", Duration.ZERO);
  }

  @Test
  void scalingToZeroAndBackDoesNotEndTheWait() {
    startOnA(ON_NFS);
    fail(a);
    request(replicas(ON_NFS, 0));
    request(ON_NFS);
    assertStartsNowhereElse("app");
    assertAdvises("app", DRAIN);
  }

  @Test
  void serviceThatIsCreatedAgainWaitsForItsFormerTask() {
    startOnA(ON_NFS);
    remove("app");
    request(ON_NFS);
    assertContains("waiting for the previous task", reason("app"));
    cluster.run();
    assertEquals(1, writersOf("app").size());
  }

  @Test
  void replacementWaitsIfTheNodeFailsWhileTheOldTaskStops() {
    startOnA(ON_NFS);
    request(on(image(ON_NFS, "two"), c));
    fail(a);
    assertStartsNowhereElse("app");
    assertAdvises("app", DRAIN);
    cluster.state(a, Node.State.READY);
    assertRunOn(c, "app");
  }

  @Test
  void nodeThatFailsDuringItsDrainMustBeRemoved() {
    startOnA(ON_NFS);
    drain(a);
    cluster.advanceTime(Duration.ofSeconds(1));
    fail(a);
    assertStartsNowhereElse("app");
    assertAdvises("app", "swarm node rm a");
    remove(a);
    assertStartsElsewhere("app", Duration.ZERO);
  }

  @Test
  void scalingASingleWriterNeedsConsent() {
    assertRefused(replicas(DB, 2), MultipleWriters.LABEL);
    cluster.submit(replicas(DB, 0));
    assertRefused(replicas(DB, 2), "volume data");
    cluster.submit(bind(replicated("app", 1), "/srv/app"));
    assertRefused(bind(replicated("app", 3), "/srv/app"), "host path /srv/app");

    cluster.submit(allowingWriters(replicas(DB, 2)));
    assertEquals(2, writersOf("db").size());
  }

  @Test
  void replicasThatCannotShareANodeNeedConsentToStartEmpty() {
    ServiceSpec onePerNode =
        with(
            bind(replicated("app", 1), "/srv/app"),
            spec -> spec.getTaskBuilder().getPlacementBuilder().setMaxReplicas(1));
    for (ServiceSpec spec : List.of(port(DB, 5432), onePerNode)) {
      cluster.submit(spec);
      assertRefused(replicas(spec, 2), "would start without the data");
      cluster.submit(allowingWriters(replicas(spec, 2)));
      assertEquals(2, writersOf(spec.getAnnotations().getName()).size());
    }
  }

  @Test
  void onlyTheFirstStepBeyondOneWriterIsRefused() {
    ServiceSpec web = volume(replicated("web", 2), "uploads");
    List.of(2, 3, 1, 0, 4).forEach(count -> cluster.submit(replicas(web, count)));
    assertEquals(4, writersOf("web").size());
  }

  @Test
  void exemptVolumesScaleFreely() {
    for (ServiceSpec spec :
        List.of(
            ON_NFS,
            ofKind(volume(replicated("web", 1), "uploads"), "single"),
            volume(replicated("shard", 1), "shard{{.Task.Slot}}"),
            reading(replicated("report", 1), "data"))) {
      cluster.submit(spec);
      cluster.submit(replicas(spec, 2));
      assertEquals(2, writersOf(spec.getAnnotations().getName()).size());
    }
  }

  @Test
  void renamedServiceOfAStackIsRefusedWhileTheOldOneExists() {
    cluster.submit(label(volume(replicated("shop_db", 1), "rows"), StackLabel.KEY, "shop"));
    ServiceSpec renamed = label(volume(replicated("shop_pg", 1), "rows"), StackLabel.KEY, "shop");
    assertRefused(renamed, "service shop_db runs the same program on volume rows");

    ServiceSpec worker =
        label(volume(replicated("shop_worker", 1), "rows"), StackLabel.KEY, "shop");
    cluster.submit(image(worker, "worker"));
    remove("shop_db");
    cluster.submit(renamed);
    assertRunOn(task("shop_worker").node(), "shop_pg");
  }

  @Test
  void canaryOfASingleWriterIsRefused() {
    ServiceSpec canary = label(ON_NFS, CanaryPolicy.COUNT_LABEL, "1");
    cluster.submit(canary);
    assertRefused(image(canary, "two"), "second writer");
  }

  @Test
  void startFirstStopsAWriterFirst() {
    assertContains("despite the order start-first", cluster.submit(startingFirst(DB)));
    request(image(startingFirst(DB), "two"));
    assertTrue(task("db").isHeld());
  }

  @Test
  void startFirstOverlapsWithConsentOrSeveralReplicasOnSharedStorage() {
    for (ServiceSpec spec : List.of(allowingWriters(DB), replicas(ON_NFS, 2))) {
      cluster.submit(startingFirst(spec));
      request(image(startingFirst(spec), "two"));
      assertEquals(TaskState.RUNNING, task(spec.getAnnotations().getName()).desired());
      assertEquals(TaskState.ASSIGNED, task(spec.getAnnotations().getName()).state());
    }
  }

  @Test
  void previousFeatureLevelOnlyWarns() {
    cluster.cluster(11, 5);
    assertContains("gets a second writer", cluster.submit(replicas(DB, 2)));
  }
}

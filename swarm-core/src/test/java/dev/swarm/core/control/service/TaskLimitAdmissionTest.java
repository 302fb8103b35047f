package dev.swarm.core.control.service;

import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.loop.whatif.WhatIf;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.TaskLimit;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TaskLimitAdmissionTest {
  private static final long HEAP = 256 << 20;
  private static final int LIMIT = 114_688;

  private static final Voters VOTERS =
      new Voters() {
        @Override
        public boolean couldVote(Node node) {
          return true;
        }

        @Override
        public boolean votes(NodeId node) {
          return false;
        }

        @Override
        public boolean canDoWithout(NodeId node) {
          return false;
        }
      };

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId small = cluster.heap(cluster.node("small"), NodeRole.MANAGER, HEAP);

  private static Decision<?> create(ServiceSpec spec) {
    return ServiceControl.create(CreateServiceRequest.newBuilder().setSpec(spec).build());
  }

  private Decision<?> update(ServiceId id, ServiceSpec spec) {
    return ServiceControl.update(
        ClusterFixture.updateOf(cluster.service(id)).setSpec(spec).build());
  }

  private Verdict<?> decide(Decision<?> request) {
    var context = new Decision.Context(cluster.now(), cluster.snapshot().index() + 1, () -> "new");
    return request.decide(cluster.snapshot(), context);
  }

  private String refusal(Decision<?> request) {
    return assertInstanceOf(Verdict.Rejected.class, decide(request)).rejection().message();
  }

  private void assertAccepted(Decision<?> request) {
    assertInstanceOf(Verdict.Accepted.class, decide(request));
  }

  @Test
  void refusalNamesTheSmallestManagerTheLimitAndTheRemedy() {
    cluster.heap(cluster.node("large"), NodeRole.MANAGER, 8L << 30);
    cluster.heap(cluster.node("worker"), NodeRole.WORKER, 64 << 20);
    cluster.service(replicated("db", 3));
    ServiceId web = cluster.service(replicated("web", 1));

    assertEquals(
        "cannot give service web 1000000 tasks: node small can manage 114688 tasks with its heap of"
            + " 256 MiB, and the other services have 3. Ask for fewer tasks, or give each manager"
            + " a heap of at least 1986 MiB (for the daemon, SWARM_DAEMON_JAVA_OPTS=-Xmx1986m)",
        refusal(update(web, replicated("web", 1_000_000))));

    cluster.heap(small, NodeRole.MANAGER, 1986L << 20);
    assertAccepted(update(web, replicated("web", 1_000_000)));
  }

  @Test
  void servicesOfAllModesShareTheLimit() {
    cluster.node("worker");
    cluster.service(global("agent"));
    cluster.job(job("batch", 100, 1));
    cluster.service(replicated("a", 500));
    cluster.service(replicated("b", 500));
    int left = LIMIT - 1102;

    assertAccepted(create(replicated("web", left)));
    assertTrue(refusal(create(replicated("web", left + 1))).contains("have 1102"));

    cluster.service(replicated("web", left - 1));
    assertTrue(refusal(create(global("logs"))).contains("logs 2 tasks"));
  }

  @Test
  void jobCountsByItsCompletions() {
    assertTrue(refusal(create(job("batch", LIMIT + 1, 1))).contains("can manage"));
    assertAccepted(create(job("batch", 3, 1_000_000)));
  }

  @Test
  void documentedClusterFitsTheDefaultHeapOfAMachineWithTwoGigabytes() {
    cluster.heap(small, NodeRole.MANAGER, 480 << 20);
    assertAccepted(create(replicated("web", 200_000)));
  }

  @Test
  void oversizedServiceAcceptsEveryChangeThatAddsNoTasks() {
    ServiceId web = cluster.service(replicated("web", 1_000_000));

    assertAccepted(update(web, replicated("web", 999_999)));
    assertAccepted(update(web, image(replicated("web", 1_000_000), "other")));
    assertAccepted(create(replicated("idle", 0)));
    assertDoesNotThrow(() -> ServiceAdmission.adopt(cluster.snapshot(), cluster.service(web)));
  }

  @Test
  void rollbackDoesNotUndoTheCorrection() {
    ServiceId web = cluster.service(replicated("web", 1_000_000));
    cluster.update(web, replicated("web", 3));
    Service corrected = cluster.service(web);

    var rollback =
        ClusterFixture.updateOf(corrected).setRollback(UpdateServiceRequest.Rollback.PREVIOUS);
    assertTrue(refusal(ServiceControl.update(rollback.build())).contains("can manage"));
    assertThrows(
        RejectedException.class,
        () ->
            ServiceAdmission.rollBack(cluster.snapshot(), corrected, "failed", "", cluster.now()));
  }

  @Test
  void declarationIsRefused() {
    var context = new Decision.Context(cluster.now(), cluster.snapshot().index() + 1, () -> "new");
    SpecChange declared =
        SpecChange.ofDeclaration(
            cluster.snapshot(), context, Optional.empty(), replicated("web", LIMIT + 1));

    RejectedException refused =
        assertThrows(RejectedException.class, () -> ServiceAdmission.admit(declared));
    assertTrue(refused.rejection().message().contains("can manage"));
  }

  @Test
  void whatIfReportsTheRefusalWithoutSimulatingTheTasks() throws RejectedException {
    cluster.running(replicated("web", 1));
    WhatIfRequest request = WhatIfRequest.newBuilder().putScale("web", 1_000_000).build();

    Prediction prediction =
        WhatIf.predict(cluster.backlog(), request, Map.of(), cluster.now(), () -> false);

    assertTrue(prediction.getErrors(0).getMessage().contains("can manage"));
    assertEquals(0, prediction.getChangesCount());
  }

  @Test
  void nodeThatCannotHoldTheTasksIsNotPromoted() {
    cluster.service(replicated("web", LIMIT));
    Node tiny = cluster.node(cluster.heap(cluster.node("tiny"), NodeRole.WORKER, HEAP / 2));
    Node equal = cluster.node(cluster.heap(cluster.node("equal"), NodeRole.WORKER, HEAP));

    String why = promotion(tiny).orElseThrow();
    assertTrue(why.startsWith("cannot promote node tiny"), why);
    assertEquals(Optional.empty(), promotion(equal));
  }

  private Optional<String> promotion(Node worker) {
    Node node =
        worker.withDescription(
            worker.description().toBuilder().setFeatureLevel(FeatureLevel.known()).build());
    var spec = node.spec().toBuilder().setDesiredRole(NodeRole.MANAGER).build();
    return NodeControl.refusalOfRoleChange(node, spec, VOTERS, cluster.snapshot())
        .map(why -> why.message());
  }

  @Test
  void managerOfAnEarlierVersionSetsNoLimit() {
    cluster.heap(small, NodeRole.MANAGER, 0);
    assertEquals(Optional.empty(), TaskLimit.of(cluster.snapshot()));
  }
}

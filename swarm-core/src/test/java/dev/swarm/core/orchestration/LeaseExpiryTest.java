package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.swarm.core.control.node.LeaseExpiry;
import dev.swarm.core.control.service.ServiceSpecValidator;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.TaskLease;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseExpiryTest {
  private static final Duration DUE = Duration.ofMillis(9500);
  private static final ServiceSpec WORKLOAD =
      ServiceSpecFixtures.with(
          ServiceSpecFixtures.replicated("outbox", 1),
          spec -> {
            spec.getTaskBuilder().getGenericBuilder().setKind("outbox");
            spec.getAnnotationsBuilder()
                .putLabels(OnDisconnect.LABEL, "stop=12s")
                .putLabels(TaskLease.LABEL, "12s");
          });

  private final ClusterFixture cluster = new ClusterFixture();

  private Task loseTask(ServiceSpec spec, int nodeLevel) {
    cluster.historyLimit(5);
    for (String name : List.of("a", "b")) {
      NodeId id = cluster.node(name);
      cluster.runtimes(id, "outbox", "container");
      Node node = cluster.node(id);
      NodeDescription leveled = node.description().toBuilder().setFeatureLevel(nodeLevel).build();
      cluster.apply(new Change.PutNode(node.withDescription(leveled)));
    }
    ServiceId service = spec.hasReplicatedJob() ? cluster.job(spec) : cluster.service(spec);
    cluster.settle();
    Task task = cluster.only(cluster.liveTasks(service));
    cluster.report(task.id(), TaskState.RUNNING);
    cluster.state(task.node(), Node.State.DOWN);
    cluster.settle();
    return task;
  }

  private int expire(Task task, Duration unrenewed) {
    int ended = cluster.accept(LeaseExpiry.expire(task.node(), unrenewed));
    cluster.settle();
    return ended;
  }

  @Test
  void replacementStartsAsSoonAsTheLeaseHasCertainlyEnded() {
    Task lost = loseTask(WORKLOAD, 12);

    assertEquals(Optional.of(DUE), LeaseExpiry.nextAfter(cluster.snapshot(), lost.node()));
    assertEquals(0, expire(lost, DUE.minusMillis(1)));
    assertEquals(1, expire(lost, DUE));

    Task next = cluster.only(cluster.liveTasks(lost.serviceId()));
    assertNotEquals(lost.node(), next.node());
    assertEquals(TaskState.RUNNING, next.desired());
  }

  @Test
  void reportedWaitEndsWithTheLease() {
    Task lost = loseTask(WORKLOAD, 12);

    NodeWaits.Wait wait = NodeWaits.of(cluster.snapshot(), cluster.now()).getFirst();

    assertEquals(cluster.node(lost.node()).status().since().plus(DUE), wait.until());
  }

  @Test
  void runOfAJobMovesEvenIfItMayNotRestart() {
    ServiceSpec job =
        ServiceSpecFixtures.with(
            WORKLOAD,
            spec -> {
              spec.getReplicatedJobBuilder().setTotalCompletions(1).setMaxConcurrent(1);
              spec.getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.NONE);
            });
    Task lost = loseTask(job, 12);

    assertEquals(1, expire(lost, DUE));

    Task next = cluster.only(cluster.liveTasks(lost.serviceId()));
    assertNotEquals(lost.node(), next.node());
    assertEquals(TaskState.COMPLETE, next.desired());
  }

  @Test
  void nodeOfTheFormerReleaseKeepsItsTask() {
    assertEquals(0, expire(loseTask(WORKLOAD, 11), Duration.ofHours(1)));
  }

  @Test
  void nodeThatHasReturnedKeepsItsTask() {
    Task lost = loseTask(WORKLOAD, 12);
    cluster.state(lost.node(), Node.State.READY);

    assertEquals(0, expire(lost, DUE));
  }

  @Test
  void taskOfAStoppingNodeAlsoGetsItsGracePeriod() {
    Task lost = loseTask(WORKLOAD, 12);
    cluster.state(lost.node(), Node.State.DISCONNECTED);

    assertEquals(0, expire(lost, DUE.plusSeconds(9)));
    assertEquals(1, expire(lost, DUE.plusSeconds(10)));
  }

  @Test
  void otherEmbeddedTaskHasNoLease() {
    ServiceSpec plain =
        ServiceSpecFixtures.with(
            WORKLOAD, spec -> spec.getAnnotationsBuilder().removeLabels(TaskLease.LABEL));

    assertEquals(0, expire(loseTask(plain, 12), Duration.ofHours(1)));
  }

  @Test
  void containerHasNoLease() {
    ServiceSpec container =
        ServiceSpecFixtures.with(
            WORKLOAD, spec -> spec.getTaskBuilder().getContainerBuilder().setImage("outbox"));

    assertEquals(0, expire(loseTask(container, 12), Duration.ofHours(1)));
  }

  @Test
  void longerRescheduleDelayStillApplies() {
    Task lost = loseTask(ServiceSpecFixtures.label(WORKLOAD, RescheduleDelay.LABEL, "5m"), 12);

    assertEquals(0, expire(lost, Duration.ofMinutes(4)));
    assertEquals(1, expire(lost, Duration.ofMinutes(5)));
  }

  @Test
  void taskThatMustWaitIndefinitelyIsNeverDue() {
    Task lost = loseTask(ServiceSpecFixtures.label(WORKLOAD, RescheduleDelay.LABEL, "never"), 12);

    assertEquals(0, expire(lost, Duration.ofDays(400)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "12", "6s", "86401s", "1m", "-12s"})
  void invalidLabelIsRejected(String value) {
    ServiceSpec spec = ServiceSpecFixtures.label(WORKLOAD, TaskLease.LABEL, value);

    assertEquals(TaskLease.REFUSAL, ServiceSpecValidator.check(true, spec).orElseThrow().message());
  }
}

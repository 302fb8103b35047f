package dev.swarm.core.loop;

import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.AutoRebalance;
import dev.swarm.core.model.spec.SystemService;
import dev.swarm.core.placement.scheduler.WaitingController.WaitingKey;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SystemServiceTest {
  private static final ServiceSpec SYSTEM = label(global("logs"), SystemService.LABEL, "true");

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");

  private List<NodeId> runningOn(ServiceId service) {
    return cluster.liveTasks(service).stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .map(Task::node)
        .sorted()
        .toList();
  }

  private String rejection(Decision<?> decision) {
    var context = new Decision.Context(cluster.now(), cluster.snapshot().index() + 1, () -> "id");
    Verdict<?> verdict = decision.decide(cluster.snapshot(), context);
    return assertInstanceOf(Verdict.Rejected.class, verdict).rejection().message();
  }

  private String rejection(ServiceSpec spec) {
    return rejection(
        ServiceControl.create(CreateServiceRequest.newBuilder().setSpec(spec).build()));
  }

  @Test
  void systemTaskStaysRestartsAndUpdatesOnADrainedNode() {
    ServiceId logs = cluster.running(SYSTEM);
    ServiceId plain = cluster.running(global("plain"));
    Task task = cluster.only(cluster.liveTasks(logs));
    cluster.availability(a, Availability.DRAIN);
    cluster.run();
    assertEquals(task.id(), cluster.only(cluster.liveTasks(logs)).id());
    assertEquals(List.of(), cluster.liveTasks(plain));

    cluster.report(task.id(), TaskState.FAILED);
    cluster.run();
    cluster.advanceTime(Duration.ofMinutes(1));
    cluster.run();
    assertEquals(List.of(a), runningOn(logs));

    cluster.update(logs, image(SYSTEM, "two"));
    cluster.run();
    assertEquals(List.of(a), runningOn(logs));
    assertTrue(cluster.service(logs).template().isCurrent(cluster.only(cluster.liveTasks(logs))));
  }

  @Test
  void labelChangeStartsAndStopsOnlyTheTasksOnDrainedNodes() {
    NodeId b = cluster.node("b");
    cluster.availability(b, Availability.DRAIN);
    ServiceId logs = cluster.running(global("logs"));
    Task before = cluster.only(cluster.liveTasks(logs));
    cluster.update(logs, SYSTEM);
    cluster.run();
    assertEquals(List.of(a, b), runningOn(logs));
    cluster.update(logs, global("logs"));
    cluster.run();
    assertEquals(before.id(), cluster.only(cluster.liveTasks(logs)).id());
  }

  @Test
  void systemTaskGetsANewNodeBeforeTasksThatWaitedLonger() {
    ServiceId logs = cluster.running(cpus(SYSTEM, 1));
    ServiceId web = cluster.running(cpus(replicated("web", 10), 1));
    NodeId b = cluster.node("b");
    cluster.carryOut(cluster.reconcileKey(new WaitingKey(web)));
    cluster.run();
    assertEquals(List.of(a, b), runningOn(logs));
    assertEquals(6, runningOn(web).size());
  }

  @Test
  void systemTaskGetsANewNodeBeforeTasksFromADownNode() {
    ServiceId logs = cluster.running(cpus(SYSTEM, 2));
    ServiceId web = cluster.running(cpus(replicated("web", 2), 1));
    cluster.state(a, Node.State.DOWN);
    cluster.run();
    NodeId b = cluster.node("b", 3, spec -> spec);
    cluster.failOver();
    cluster.run();
    assertTrue(runningOn(logs).contains(b));
    assertEquals(List.of(a, b), runningOn(web));
  }

  @Test
  void systemTaskEvictsNothingButTakesFreedCapacityFirst() {
    ServiceId web = cluster.running(cpus(replicated("web", 5), 1));
    ServiceId filler = cluster.running(cpus(replicated("filler", 1), 1));
    ServiceId logs = cluster.running(cpus(SYSTEM, 1));
    assertEquals(4, runningOn(web).size());
    assertEquals(List.of(), runningOn(logs));
    cluster.update(web, cpus(replicated("web", 3), 1));
    cluster.run();
    assertEquals(List.of(a), runningOn(logs));
    assertEquals(List.of(), runningOn(filler));
  }

  @Test
  void systemTaskIsEvictedLastFromANodeThatShrinks() {
    ServiceId web = cluster.running(cpus(replicated("web", 1), 1));
    cluster.advanceTime(Duration.ofSeconds(1));
    ServiceId logs = cluster.running(cpus(SYSTEM, 1));
    cluster.node("a", 1, spec -> spec);
    cluster.run();
    assertEquals(List.of(a), runningOn(logs));
    assertEquals(List.of(), runningOn(web));
  }

  @Test
  void removalNeedsForceOrTheLabelRemoved() {
    ServiceId first = cluster.running(SYSTEM);
    var request = RemoveServiceRequest.newBuilder().setServiceId(first.value());
    assertTrue(rejection(ServiceControl.remove(request.build())).contains("rm --force logs"));
    cluster.accept(ServiceControl.remove(request.setForce(true).build()));

    ServiceId second = cluster.running(SYSTEM);
    cluster.update(second, global("logs"));
    cluster.accept(
        ServiceControl.remove(request.setServiceId(second.value()).setForce(false).build()));
    cluster.run();
    assertEquals(List.of(), cluster.tasks());
  }

  @Test
  void invalidLabelsAreRejected() {
    ServiceSpec web = replicated("web", 1);
    assertTrue(rejection(label(web, SystemService.LABEL, "true")).endsWith("mode global"));
    assertTrue(rejection(label(SYSTEM, SystemService.LABEL, "yes")).endsWith("true or false"));
    assertTrue(rejection(label(web, AutoRebalance.LABEL, "1s")).contains("from 5s to 24h"));
    assertTrue(rejection(label(SYSTEM, AutoRebalance.LABEL, "1m")).endsWith("mode replicated"));
  }
}

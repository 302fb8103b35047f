package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.UpdateServiceRequest.Rollback;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The operator's requests, with default settings, against nodes that can also be partitioned. */
abstract class DataSafetyScenario extends VolumeScenario {
  static ServiceSpec allowingWriters(ServiceSpec spec) {
    return label(spec, MultipleWriters.LABEL, "true");
  }

  static ServiceSpec leavingVolumes(ServiceSpec spec) {
    return label(spec, LeaveVolumes.LABEL, "true");
  }

  static ServiceSpec waiting(ServiceSpec spec, String delay) {
    return label(spec, RescheduleDelay.LABEL, delay);
  }

  static ServiceSpec on(ServiceSpec spec, NodeId node) {
    return constraint(spec, "node.hostname==" + node.value());
  }

  static ServiceSpec startingFirst(ServiceSpec spec) {
    return update(spec, policy -> policy.setOrder(UpdateOrder.START_FIRST));
  }

  /** Starts a service on node a, without a constraint that keeps it there. */
  void startOnA(ServiceSpec spec) {
    List.of(b, c).forEach(node -> cluster.availability(node, NodeSpec.Availability.PAUSE));
    cluster.submit(spec);
    List.of(b, c).forEach(node -> cluster.availability(node, NodeSpec.Availability.ACTIVE));
    assertRunOn(a, spec.getAnnotations().getName());
  }

  void fail(NodeId node) {
    cluster.state(node, Node.State.DOWN);
    settle(Duration.ofSeconds(1));
  }

  /** Lets time pass, while the agents of Down nodes report nothing. */
  void settle(Duration time) {
    runReachableAgents();
    cluster.advanceTime(time);
    runReachableAgents();
  }

  private void runReachableAgents() {
    for (long index = -1; index != cluster.snapshot().index(); ) {
      index = cluster.snapshot().index();
      cluster.settle();
      for (Task task : cluster.tasks()) {
        TaskState goal = task.isRunnable() ? task.desired() : TaskState.SHUTDOWN;
        if (task.occupiesNode()
            && task.state() != goal
            && !cluster.snapshot().down().contains(task.node())) {
          cluster.report(task.id(), goal);
        }
      }
    }
  }

  /** Returns the nodes that run a task with this service name, as far as the managers know. */
  List<NodeId> writersOf(String service) {
    return cluster.tasks().stream()
        .filter(task ->
            task.template().service().getName().equals(service)
                && task.state() == TaskState.RUNNING)
        .map(Task::node)
        .toList();
  }

  /** Asserts that no task of the service has started on another node, even after two days. */
  void assertStartsNowhereElse(String service) {
    settle(Duration.ofDays(2));
    assertTrue(
        writersOf(service).stream().allMatch(a::equals), () -> writersOf(service).toString());
  }

  void assertStartsElsewhere(String service, Duration within) {
    settle(within);
    assertTrue(
        writersOf(service).stream().anyMatch(node -> !node.equals(a)), () -> reason(service));
  }

  /** Asserts that the task's error and the health report both have the advice. */
  void assertAdvises(String service, String advice) {
    assertContains(advice, reason(service));
    assertContains(advice, Diagnoses.of(cluster).report().toString());
  }

  String reason(String service) {
    return cluster.apiTask(task(service).id()).getStatus().getErr();
  }

  /** Drains a node as {@code node update --availability drain} does. */
  void drain(NodeId node, String... labels) {
    NodeSpec.Builder spec =
        cluster.node(node).spec().toBuilder().setAvailability(NodeSpec.Availability.DRAIN);
    List.of(labels).forEach(label -> spec.getAnnotationsBuilder().putLabels(label, "true"));
    cluster.accept(
        NodeControl.update(
            UpdateNodeRequest.newBuilder()
                .setNodeId(node.value())
                .setNodeVersion(ToWire.version(cluster.node(node).meta().version()))
                .setSpec(spec)
                .build(),
            Voters.ALONE));
    cluster.settle();
  }

  void remove(NodeId node) {
    accept(
        NodeControl.remove(
            RemoveNodeRequest.newBuilder().setNodeId(node.value()).setForce(true).build()));
  }

  void remove(String service) {
    cluster.accept(
        ServiceControl.remove(
            RemoveServiceRequest.newBuilder().setServiceId(service(service).id().value()).build()));
    cluster.settle();
  }

  /** Submits a spec, without any report of an agent. */
  void request(ServiceSpec spec) {
    Optional<Service> old = cluster.snapshot().serviceNamed(spec.getAnnotations().getName());
    if (old.isPresent()) {
      cluster.accept(
          ServiceControl.update(ClusterFixture.updateOf(old.get()).setSpec(spec).build()));
    } else {
      cluster.accept(
          ServiceControl.create(CreateServiceRequest.newBuilder().setSpec(spec).build()));
    }
    cluster.settle();
  }

  void rollBack(String service) {
    accept(
        ServiceControl.update(
            ClusterFixture.updateOf(service(service)).setRollback(Rollback.PREVIOUS).build()));
  }

  void assertRefused(ServiceSpec spec, String reason) {
    Snapshot before = cluster.snapshot();
    assertContains(reason, assertThrows(AssertionError.class, () -> request(spec)).toString());
    assertEquals(before, cluster.snapshot());
  }

  void mount(NodeId id, String point, boolean shared) {
    Node node = cluster.node(id);
    NodeDescription.Builder description = node.description().toBuilder();
    description.getEngineBuilder().putSharedMounts(point, shared);
    cluster.apply(new Change.PutNode(node.withDescription(description.build())));
  }
}

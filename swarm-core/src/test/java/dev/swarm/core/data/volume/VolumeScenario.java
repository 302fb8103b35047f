package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.orchestration.move.CopyChoices;
import dev.swarm.core.orchestration.move.Daemons;
import dev.swarm.core.orchestration.move.MoveSteps;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.orchestration.move.VolumeReport;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.NodeChoice;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Three nodes, of which the first runs a database and is the busiest. */
abstract class VolumeScenario {
  static final ServiceSpec DB = volume(replicated("db", 1), "data");

  final ClusterFixture cluster = new ClusterFixture();
  final NodeId a = node("a");
  final NodeId b;
  final NodeId c;

  VolumeScenario() {
    cluster.submit(replicated("load", 5));
    cluster.submit(DB);
    b = node("b");
    c = node("c");
  }

  final NodeId node(String name) {
    return Daemons.install(cluster, cluster.node(name));
  }

  final void featureLevel(NodeId id, int level) {
    Daemons.setFeatureLevel(cluster, id, level);
  }

  static ServiceSpec reading(ServiceSpec spec, String name) {
    return lastMount(writing(spec, name), mount -> mount.setReadonly(true));
  }

  static ServiceSpec writing(ServiceSpec spec, String name) {
    return lastMount(volume(spec, name), mount -> mount.setTarget("/" + name));
  }

  static ServiceSpec ofKind(ServiceSpec spec, String kind) {
    return lastMount(
        spec, mount -> mount.getVolumeOptionsBuilder().putLabels(VolumeKind.LABEL, kind));
  }

  static ServiceSpec lastMount(ServiceSpec spec, Consumer<Mount.Builder> edit) {
    return with(
        spec,
        all ->
            edit.accept(
                all.getTaskBuilder().getContainerBuilder().getMountsBuilderList().getLast()));
  }

  Service service(String name) {
    return cluster.snapshot().serviceNamed(name).orElseThrow();
  }

  Task task(String service) {
    return cluster.liveTasks(service(service).id()).getLast();
  }

  Set<NodeId> nodesOf(String service) {
    cluster.run();
    return cluster.liveTasks(service(service).id()).stream()
        .map(task -> task.state() == TaskState.RUNNING ? task.node() : NodeId.NONE)
        .collect(Collectors.toSet());
  }

  void assertRunOn(NodeId node, String... services) {
    for (String service : services) {
      assertEquals(
          Set.of(node), nodesOf(service), () -> service + ": " + task(service).status().err());
    }
  }

  void assertWaits(String service, String reason) {
    pass(Duration.ofDays(1));
    assertRunOn(NodeId.NONE, service);
    assertContains(reason, task(service).status().err());
  }

  static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }

  void pass(Duration time) {
    cluster.run();
    cluster.advanceTime(time);
    cluster.run();
  }

  void accept(Decision<?> decision) {
    cluster.accept(decision);
    cluster.run();
  }

  VolumeOperation runningMove() {
    return VolumeOperations.all(cluster.snapshot())
        .filter(VolumeOperation::isTransferring)
        .findFirst()
        .orElseThrow();
  }

  /** Completes the running move, and returns its destination. */
  NodeId finishMove() {
    VolumeOperation move = runningMove();
    MoveSteps steps = MoveSteps.of(move);
    List.of(steps.freeze(), steps.beginInstall(), steps.commit()).forEach(this::accept);
    return move.destination();
  }

  void failMoveInItsLastPass() {
    MoveSteps steps = MoveSteps.of(runningMove());
    accept(steps.freeze());
    accept(steps.fail("the disk is full"));
  }

  void move(NodeId from, NodeId to) {
    accept(new VolumeControl("data", from).move(to));
    finishMove();
  }

  VolumeCopy listed(NodeId node) {
    return VolumeReport.copies(cluster.snapshot(), "data", node, Map.of()).getFirst();
  }

  List<String> resolutions() {
    return CopyChoices.resolutions(cluster.snapshot(), "data").stream()
        .map(NodeChoice::getText)
        .toList();
  }
}

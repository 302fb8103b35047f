package dev.swarm.core.placement.filter;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.permission.SocketGrant;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which services may have a read-only socket, where they run, and what their nodes may read.
 */
class ReadOnlySocketTest {
  private static final ServiceSpec PLAIN = bind(replicated("proxy", 1), "/var/run/docker.sock");
  private static final ServiceSpec LABELLED = label(PLAIN, "dev.swarm.socket", "read-only");

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId node = cluster.node("n1");

  ReadOnlySocketTest() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
  }

  private static ServiceSpec containerLabel(ServiceSpec spec, String key, String value) {
    return with(spec, edit -> edit.getTaskBuilder().getContainerBuilder().putLabels(key, value));
  }

  static List<ServiceSpec> labelled() {
    return List.of(LABELLED, containerLabel(PLAIN, "dev.swarm.socket", "read-only"));
  }

  private ServiceId create(ServiceSpec spec) {
    var request = CreateServiceRequest.newBuilder().setSpec(spec).build();
    ServiceId id =
        new ServiceId(cluster.accept(ServiceControl.create(request)).getService().getId());
    cluster.run();
    return id;
  }

  private void update(ServiceId id, ServiceSpec spec) {
    var request = UpdateServiceRequest.newBuilder().setServiceId(id.value()).setSpec(spec);
    request.getServiceVersionBuilder().setIndex(cluster.service(id).meta().version());
    cluster.accept(ServiceControl.update(request.build()));
    cluster.run();
  }

  private void assertRejected(ServiceSpec spec, String text) {
    String message =
        String.valueOf(assertThrows(AssertionError.class, () -> create(spec)).getMessage());
    assertTrue(message.contains(text), message);
  }

  private void serveSocket() {
    NodeDescription.Builder description = cluster.node(node).description().toBuilder();
    description.getEngineBuilder().addPlugins(ReadOnlySocket.PLUGIN);
    cluster.apply(new Change.PutNode(cluster.node(node).withDescription(description.build())));
    cluster.run();
  }

  private Task task(ServiceId service) {
    return cluster.only(cluster.liveTasks(service));
  }

  private boolean isGranted(NodeId id) {
    return SocketGrant.isHeldBy(id, cluster.snapshot());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "readonly", "READ-ONLY", "true"})
  void otherValuesAreRejected(String value) {
    assertRejected(label(PLAIN, "dev.swarm.socket", value), "must be read-only");
    assertRejected(containerLabel(LABELLED, "dev.swarm.socket", value), "must be read-only");
  }

  @ParameterizedTest
  @MethodSource("labelled")
  void labelConflictsWithTheOptOut(ServiceSpec spec) {
    assertRejected(containerLabel(spec, "dev.swarm.task-socket", "False"), "conflicts with");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/",
        "/run",
        "/var/run/",
        "//var/./run",
        "/etc/../run",
        "/var/run/swarm.sock",
        "/run/swarm-api-1f/docker.sock"
      })
  void mountThatReachesAnUnrestrictedSocketIsRejected(String source) {
    ServiceSpec.Builder spec = LABELLED.toBuilder();
    spec.getTaskBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setType(Mount.Type.BIND)
        .setSource(source)
        .setTarget("/other");
    assertRejected(spec.build(), "conflicts with the mount of " + source);
  }

  @Test
  void volumeThatBindsTheSocketsDirectoryIsRejected() {
    ServiceSpec.Builder spec = LABELLED.toBuilder();
    spec.getTaskBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setType(Mount.Type.VOLUME)
        .setSource("v")
        .setTarget("/other")
        .getVolumeOptionsBuilder()
        .getDriverConfigBuilder()
        .setName("local")
        .putOptions("o", "bind")
        .putOptions("device", "/var/run");
    assertRejected(spec.build(), "conflicts with the mount of /var/run");
  }

  @ParameterizedTest
  @MethodSource("labelled")
  void taskWaitsForANodeThatServesTheSocket(ServiceSpec spec) {
    ServiceId proxy = create(spec);
    assertEquals(
        "no suitable node (missing plugin on 1 node: mount read-only-socket)",
        task(proxy).status().err());
    assertFalse(isGranted(node));

    serveSocket();
    assertEquals(TaskState.RUNNING, task(proxy).state());
    assertTrue(isGranted(node));
    assertFalse(isGranted(cluster.node("n2")));
  }

  @Test
  void globalTaskIsNotSentToANodeWithoutTheSocket() {
    ServiceId proxy = create(label(global("proxy"), "dev.swarm.socket", "read-only"));
    assertTrue(cluster.tasks(proxy).stream().noneMatch(Task::isDispatched));
    assertFalse(isGranted(node));
  }

  @ParameterizedTest
  @MethodSource("labelled")
  void addingOrRemovingTheLabelReplacesTheTasks(ServiceSpec spec) {
    serveSocket();
    ServiceId proxy = create(PLAIN);
    TaskId first = task(proxy).id();
    assertFalse(isGranted(node));

    update(proxy, spec);
    TaskId second = task(proxy).id();
    assertNotEquals(first, second);
    assertTrue(isGranted(node));

    update(proxy, PLAIN);
    assertNotEquals(second, task(proxy).id());
    assertFalse(isGranted(node));
  }

  @Test
  void nodeThatDoesNotReportTheEndOfItsTaskLosesTheGrant() {
    serveSocket();
    ServiceId proxy = create(LABELLED);
    TaskId task = task(proxy).id();

    cluster.update(proxy, with(LABELLED, spec -> spec.getReplicatedBuilder().setReplicas(0)));
    cluster.settle();

    assertEquals(TaskState.RUNNING, cluster.task(task).state());
    assertFalse(isGranted(node));
  }
}

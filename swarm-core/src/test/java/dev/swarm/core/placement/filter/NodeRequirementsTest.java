package dev.swarm.core.placement.filter;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.Privilege;
import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.wire.ContainerOptionFallback;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.ServiceSpec;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what tasks require of a node's engine: its version, and the privileges that it allows. */
class NodeRequirementsTest {
  private static final ServiceSpec WEB = replicated("web", 1);

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId node = cluster.node("n1");

  private void describe(Consumer<NodeDescription.Builder> edit) {
    NodeDescription.Builder description = cluster.node(node).description().toBuilder();
    edit.accept(description);
    cluster.apply(new Change.PutNode(cluster.node(node).withDescription(description.build())));
    cluster.run();
  }

  private void allow(Privilege privilege) {
    describe(d ->
        d.getEngineBuilder()
            .addPluginsBuilder()
            .setType(Privilege.PLUGIN_TYPE)
            .setName(privilege.key()));
  }

  private Task task(ServiceId service) {
    return cluster.only(cluster.liveTasks(service));
  }

  private Task update(ServiceId service, ServiceSpec spec) {
    cluster.update(service, spec);
    cluster.run();
    return task(service);
  }

  @ParameterizedTest
  @CsvSource({
    "28.5.1, >=28, true",
    "28.5.1, ==28.5, true",
    "28.5.1, !=28, false",
    "28.5.1, >28, false",
    "28.5.1, >28.4, true",
    "28.5.1, <=28.5, true",
    "28.5.1, <28.5.1, false",
    "20.10.24+dfsg1, >20.9, true",
    "20.10.24+dfsg1, <100, true",
    "20.10.24+dfsg1, ==20.10.24+dfsg1, true",
    "17.03.0-ce, ==17.3, true",
    "28, <28.0.1, true",
    "dev, <28, false",
    "'', >=0, false",
    "'', !=28, true"
  })
  void engineVersionIsComparedByTheNumbersThatTheConstraintHas(
      String version, String comparison, boolean expected) throws Exception {
    describe(d -> d.getEngineBuilder().setEngineVersion(version));
    Constraint constraint = Constraint.parse("node.engine.version " + comparison);

    assertEquals(expected, constraint.matches(cluster.node(node)));
    assertEquals(expected, constraint.matchesValue(version));
    assertEquals("node.engine.version" + comparison, constraint.text());
  }

  @Test
  void taskStartsAfterAnEngineUpgradeAndStaysWhileTheEngineIsAway() {
    describe(d -> d.getEngineBuilder().setEngineVersion("20.10.24"));
    ServiceId web = cluster.running(constraint(WEB, "node.engine.version>=28"));
    assertEquals(
        "no suitable node (scheduling constraints not satisfied on 1 node:"
            + " node.engine.version>=28)",
        task(web).status().err());

    describe(d -> d.getEngineBuilder().setEngineVersion("28.5.1"));
    describe(d ->
        d.clearEngine()
            .getEngineBuilder()
            .addPluginsBuilder()
            .setType("Runtime")
            .setName(Node.ENGINE_AWAY));

    assertEquals(TaskState.RUNNING, task(web).state());
  }

  @Test
  void taskWithAnEngineLabelConstraintStaysWhenTheDaemonStartsBeforeItsEngine() {
    describe(d -> d.getEngineBuilder().setEngineVersion("28.5.1").putLabels("disk", "ssd"));
    ServiceId web = cluster.running(constraint(WEB, "engine.labels.disk==ssd"));
    describe(d ->
        d.clearEngine()
            .getEngineBuilder()
            .addPluginsBuilder()
            .setType("Runtime")
            .setName(Node.ENGINE_AWAY));
    assertEquals(TaskState.RUNNING, task(web).state());

    describe(d -> d.clearEngine().getEngineBuilder().setEngineVersion("28.5.1"));
    assertEquals(TaskState.PENDING, task(web).state());
  }

  @Test
  void taskIsPendingUntilANodeAllowsAllOfItsPrivileges() {
    allow(Privilege.DEVICES);
    ServiceId web =
        cluster.running(
            label(label(WEB, "dev.swarm.devices", "/dev/fuse"), "dev.swarm.privileged", "true"));
    assertEquals(
        "no suitable node (privileges not allowed on 1 node: needs a Swarm daemon with"
            + " --allow-privilege privileged)",
        task(web).status().err());

    cluster.failOver();
    cluster.run();
    assertEquals(TaskState.PENDING, task(web).state());

    allow(Privilege.PRIVILEGED);
    assertEquals(TaskState.RUNNING, task(web).state());
  }

  @Test
  void changedOptionReplacesTasksUnlessItIsDeferred() {
    ServiceId web = cluster.running(WEB);
    Task before = task(web);
    ServiceSpec shm = label(WEB, ContainerOption.SHM_SIZE.label(), "1g");

    assertEquals(before, update(web, label(WEB, "dev.swarm.privileged", "false")));
    assertEquals(before, update(web, label(shm, ContainerOption.SHM_SIZE.deferredLabel(), "1g")));
    Task with = update(web, shm);
    assertNotEquals(before.id(), with.id());
    assertNotEquals(with.id(), update(web, WEB).id());
  }

  @Test
  void revokedPrivilegeReplacesTasksEvenIfItWasMarkedAsDeferred() {
    allow(Privilege.PRIVILEGED);
    ServiceSpec privileged = label(WEB, ContainerOption.PRIVILEGED.label(), "true");
    ServiceId web =
        cluster.running(label(privileged, ContainerOption.PRIVILEGED.deferredLabel(), "true"));

    assertNotEquals(task(web).id(), update(web, WEB).id());
  }

  @Test
  void dockerEngineNodeGetsOptionsAsSpecFields() {
    ServiceId web =
        cluster.running(
            label(
                label(WEB, "dev.swarm.shm-size", "2m"),
                "dev.swarm.security-opt",
                "no-new-privileges"));
    docker.swarmkit.v1.Task wire = cluster.apiTask(task(web).id());

    ContainerSpec sent =
        ContainerOptionFallback.forNode(wire, cluster.node(node)).getSpec().getContainer();
    assertEquals("/dev/shm", sent.getMounts(0).getTarget());
    assertEquals(2 << 20, sent.getMounts(0).getTmpfsOptions().getSizeBytes());
    assertEquals(01777, sent.getMounts(0).getTmpfsOptions().getMode());
    assertTrue(sent.getPrivileges().getNoNewPrivileges());

    describe(d -> d.setFeatureLevel(FeatureLevel.MINIMUM));
    assertSame(wire, ContainerOptionFallback.forNode(wire, cluster.node(node)));
  }
}

package dev.swarm.core.operation.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.RevisionSummary;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ContainerOptionGateTest {
  private static final Map<String, String> NONE = Map.of();
  private static final Map<String, String> PRIVILEGED = Map.of("dev.swarm.privileged", "true");
  private static final Map<String, String> SHM = Map.of("dev.swarm.shm-size", "1g");
  private static final String GLOBAL = "global {} ";
  private static final String ON_A = "task {placement {constraints: 'node.labels.my.name==a'}}";

  private final List<Node> nodes = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private int level = FeatureLevel.MINIMUM;
  private RevisionSummary revision =
      revision(StackRevision.Cause.DEPLOY, StackRevision.Status.SUBMITTED);

  private static RevisionSummary revision(StackRevision.Cause cause, StackRevision.Status status) {
    return RevisionSummary.newBuilder().setCause(cause).setStatus(status).build();
  }

  private void node(String name, String state, String privilege) throws IOException {
    String text =
        """
        spec {annotations {labels {key: 'my.name' value: '%s'}}} status {state: %s}
        description {engine {plugins {type: 'Privilege' name: '%s'}}}
        """
            .formatted(name, state, privilege);
    nodes.add(FromWire.node(TextFormat.parse(text, docker.swarmkit.v1.Node.class), Instant.EPOCH));
  }

  /** Returns the labels to deploy for a new service, whose other fields are protobuf text. */
  private Map<String, String> create(Map<String, String> labels, String fields)
      throws IOException, RejectedException {
    return deploy(spec(labels, fields), Optional.empty());
  }

  private Map<String, String> update(
      Map<String, String> labels, String fields, Map<String, String> before)
      throws IOException, RejectedException {
    return deploy(spec(labels, fields), Optional.of(spec(before, "")));
  }

  private static ServiceSpec spec(Map<String, String> labels, String fields) throws IOException {
    ServiceSpec.Builder spec = TextFormat.parse(fields, ServiceSpec.class).toBuilder();
    spec.getAnnotationsBuilder().setName("web").putAllLabels(labels);
    return spec.build();
  }

  private Map<String, String> deploy(ServiceSpec spec, Optional<ServiceSpec> stored)
      throws RejectedException {
    warnings.clear();
    StackCluster cluster =
        (StackCluster)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StackCluster.class},
                (_, method, arguments) ->
                    switch (method.getName()) {
                      case "featureLevel" -> level;
                      case "nodes" -> nodes;
                      case "history" -> List.of(revision);
                      case "warn" -> warnings.add((String) arguments[0]);
                      default -> throw new AssertionError("the gate must not call " + method);
                    });
    return new ContainerOptionGate(cluster, spec, stored).labels();
  }

  private void assertWarned(String text) {
    assertTrue(warnings.size() == 1 && warnings.getFirst().contains(text), warnings::toString);
  }

  @Test
  void keyThatNoNodeAllowsIsAWarningAndTheOthersApply() throws IOException, RejectedException {
    node("a", "READY", "devices");
    node("b", "DOWN", "security-opt");

    assertEquals(
        Map.of("dev.swarm.devices", "/dev/a", "dev.swarm.security-opt", "no-new-privileges"),
        create(
            Map.of(
                "dev.swarm.devices",
                "/dev/a",
                "dev.swarm.security-opt",
                "no-new-privileges;seccomp=unconfined"),
            ""));
    assertWarned("ignoring security_opt of service web: no available node");
  }

  @Test
  void nodeThatAllowsTheKeyMustMeetTheConstraints() throws IOException, RejectedException {
    node("a", "READY", "gpus");
    node("b", "READY", "privileged");

    assertEquals(PRIVILEGED, create(PRIVILEGED, ""));
    assertEquals(NONE, create(PRIVILEGED, ON_A));
  }

  @Test
  void globalServiceOrServiceWithDataNeedsAllOfItsNodes() throws IOException, RejectedException {
    node("a", "READY", "privileged");
    node("b", "READY", "gpus");
    String volume = "task {container {mounts {type: VOLUME}}}";

    assertEquals(NONE, create(PRIVILEGED, GLOBAL));
    assertWarned("set --allow-privilege privileged on all of its nodes");
    assertEquals(PRIVILEGED, create(PRIVILEGED, GLOBAL + ON_A));
    assertEquals(NONE, update(PRIVILEGED, volume, NONE));
    assertEquals(PRIVILEGED, create(PRIVILEGED, volume));
  }

  @Test
  void serviceThatLimitsItsTasksPerNodeNeedsAllOfItsNodes() throws IOException, RejectedException {
    node("a", "READY", "privileged");
    node("b", "READY", "gpus");
    String hostPort = "endpoint {ports {publish_mode: HOST}} ";

    assertEquals(NONE, update(PRIVILEGED, "task {placement {max_replicas: 1}}", NONE));
    assertEquals(NONE, update(PRIVILEGED, hostPort, NONE));
    assertEquals(NONE, create(PRIVILEGED, hostPort + "replicated {replicas: 2}"));
    assertEquals(PRIVILEGED, create(PRIVILEGED, hostPort));
  }

  @Test
  void onlyADeployThatDidNotFailShowsThatKeysWereApplied() throws IOException, RejectedException {
    assertEquals(SHM, update(SHM, "", NONE));

    revision = revision(StackRevision.Cause.DEPLOY, StackRevision.Status.FAILED);
    assertEquals("1g", update(SHM, "", NONE).get("dev.swarm.shm-size.deferred"));

    revision = revision(StackRevision.Cause.ROLLBACK, StackRevision.Status.SUBMITTED);
    assertEquals("1g", update(SHM, "", NONE).get("dev.swarm.shm-size.deferred"));
  }

  @Test
  void appliedKeyIsKeptWhileItsNodeIsDown() throws IOException, RejectedException {
    node("a", "DOWN", "privileged");

    assertEquals(PRIVILEGED, update(PRIVILEGED, "", PRIVILEGED));
    assertEquals(List.of(), warnings);
  }

  @Test
  void keyThatAnEarlierDeployIgnoredIsDeferredUntilItChanges()
      throws IOException, RejectedException {
    Map<String, String> deferred =
        Map.of("dev.swarm.shm-size", "1g", "dev.swarm.shm-size.deferred", "1g");
    Map<String, String> larger = Map.of("dev.swarm.shm-size", "2g");
    revision = revision(StackRevision.Cause.DEPLOY, StackRevision.Status.FAILED);
    assertEquals(SHM, create(SHM, ""));
    assertEquals(deferred, update(SHM, "", NONE));
    assertWarned("swarm service update --force web");

    revision = revision(StackRevision.Cause.DEPLOY, StackRevision.Status.SUBMITTED);
    assertEquals(deferred, update(SHM, "", deferred));
    assertEquals(larger, update(larger, "", deferred));
    assertEquals(SHM, update(SHM, "", NONE));
  }

  @Test
  void restrictionIsRejectedOnDockerEngineManagers() {
    level = 0;
    Map<String, String> restriction = Map.of("dev.swarm.security-opt", "no-new-privileges=true");

    assertThrows(RejectedException.class, () -> create(restriction, ""));
  }

  @Test
  void profileAppliesWhereANodeAllowsItAndStaysWhileThatNodeIsDown()
      throws IOException, RejectedException {
    Map<String, String> profile = Map.of("dev.swarm.security-opt", "apparmor=strict");
    node("a", "DOWN", "security-opt");
    assertEquals(profile, update(profile, "", profile));
    assertThrows(RejectedException.class, () -> create(profile, ""));

    node("b", "READY", "security-opt");
    assertEquals(profile, create(profile, ""));
  }

  @Test
  void keysAreWarningsOnDockerEngineManagers() throws IOException, RejectedException {
    level = 0;

    assertEquals(NONE, create(SHM, ""));
    assertWarned("ignoring shm_size of service web: it needs Swarm managers with feature level 11");
  }
}

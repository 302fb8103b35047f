package dev.swarm.core.model.spec;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.project.ProjectJob;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.v1.Problem;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest.Rollback;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a failed request for the read-only socket never gives an unrestricted one. */
class SocketLabelMistakesTest {
  private static final String SOCKET = "/var/run/docker.sock";
  private static final String VOLUMES = "volumes: ['%1$s:%1$s']\n".formatted(SOCKET);
  private static final ServiceSpec PLAIN = bind(replicated("proxy", 1), SOCKET);
  private static final ServiceSpec MISSPELLED = label(PLAIN, "dev.swarm.sokcet", "read-only");

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId node = cluster.node("n1");

  SocketLabelMistakesTest() {
    cluster.historyLimit(5);
  }

  private static ServiceSpec containerLabel(ServiceSpec spec, String key, String value) {
    return with(spec, edit -> edit.getTaskBuilder().getContainerBuilder().putLabels(key, value));
  }

  private static ServiceSpec variable(String text) {
    return with(PLAIN, edit -> edit.getTaskBuilder().getContainerBuilder().addEnv(text));
  }

  private void assertRejected(ServiceSpec spec, String setting) {
    assertRejected(() -> cluster.submit(spec), setting);
  }

  private static void assertRejected(Executable request, String setting) {
    String message = String.valueOf(assertThrows(AssertionError.class, request).getMessage());
    assertTrue(message.contains("unrestricted Docker socket, because its " + setting), message);
  }

  private List<String> problems() {
    return Diagnoses.of(cluster).problems().stream()
        .filter(ProblemKind.SOCKET_UNRESTRICTED::matches)
        .map(Problem::getSummary)
        .toList();
  }

  private void serveSocket() {
    cluster.runtimes(node, "container");
    var description = cluster.node(node).description().toBuilder();
    description.getEngineBuilder().addPlugins(ReadOnlySocket.PLUGIN);
    cluster.apply(new Change.PutNode(cluster.node(node).withDescription(description.build())));
  }

  @ParameterizedTest
  @CsvSource({
    "dev.swarm.sokcet, read-only",
    "dev.swarm.sock, true",
    "dev.swarm.Socket, read-only",
    "'dev.swarm.socket ', read-only",
    "dev.swram.socket, readonly",
    "dev_swarm_socket, ro",
    "swarm.socket, read-only",
    "com.docker.swarm.socket, read_only",
    "dev.swarm.docker-socket, viewer",
    "dev.swarm.task-socket, read-only",
    "dev.swarm.api, read-only",
    "dev.swarm.socket.read-only, true",
    "dev.swarm.read-only-socket, true",
    "dev.swarm.socket:read-only, ''"
  })
  void misspelledKeyIsRejected(String key, String value) {
    assertRejected(label(PLAIN, key, value), "label " + key);
    assertRejected(containerLabel(PLAIN, key, value), "container label " + key);
    assertEquals(0, cluster.snapshot().services().stream().count());
  }

  @Test
  void labelOnAVolumeOrAsAVariableIsRejected() {
    assertRejected(variable("dev.swarm.socket=read-only"), "variable dev.swarm.socket");
    assertRejected(variable("DEV_SWARM_SOCKET=read-only"), "variable DEV_SWARM_SOCKET");
    Mount.Builder volume = Mount.newBuilder().setType(Mount.Type.VOLUME).setTarget("/cache");
    volume.getVolumeOptionsBuilder().putLabels(ReadOnlySocket.LABEL, ReadOnlySocket.VALUE);
    assertRejected(
        with(PLAIN, edit -> edit.getTaskBuilder().getContainerBuilder().addMounts(volume)),
        "volume label dev.swarm.socket");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/var/run", "/", "/run/swarm.sock", "/run/user/1000/podman/podman.sock"})
  void everyMountThatMayLeadToASocketCounts(String source) {
    ServiceSpec withoutMount = label(replicated("proxy", 1), "dev.swarm.sokcet", "read-only");
    assertTrue(cluster.submit(withoutMount).contains("did you mean dev.swarm.socket?"));

    assertRejected(bind(withoutMount, source), "label dev.swarm.sokcet");
  }

  @Test
  void unrelatedSettingsAreAccepted() {
    for (ServiceSpec spec :
        List.of(
            containerLabel(PLAIN, ReadOnlySocket.OPT_OUT_LABEL, "False"),
            label(PLAIN, "traefik.http.routers.swarm-websocket.rule", "Host(`a.test`)"),
            label(PLAIN, "mode", "read-only"),
            variable("DOCKER_SOCKET_MODE=read-only"),
            variable("DEV_SWARM_SOCKET=/run/swarm.sock"))) {
      cluster.submit(spec);
      assertEquals(List.of(), problems());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "labels: {%s: read-only}",
        "labels: [%s=read-only]",
        "deploy: {labels: {%s: read-only}}",
        "annotations: {%s: read-only}",
        "annotations: [%s=read-only]",
        "build: {context: ., labels: {%s: read-only}}"
      })
  void composeLabelTakesEffectOrIsRejectedAlsoForAOneOffJob(String keys) throws IOException {
    ServiceSpec right = ComposeFixture.web(VOLUMES + keys.formatted(ReadOnlySocket.LABEL));
    assertTrue(ReadOnlySocket.isSet(right));
    assertTrue(ReadOnlySocket.isSet(ProjectJob.of(right, List.of()).build()));
    assertEquals(List.of(), LabelScope.warnings(right));

    ServiceSpec wrong = ComposeFixture.web(VOLUMES + keys.formatted("dev.swarm.sokcet"));
    assertTrue(SocketLabelMistakes.find(wrong).isPresent());
    assertTrue(SocketLabelMistakes.find(ProjectJob.of(wrong, List.of()).build()).isPresent());
  }

  @Test
  void deployedServiceKeepsRunningAndIsReportedUntilItHasTheLabel() {
    serveSocket();
    ServiceId proxy = cluster.running(MISSPELLED);
    TaskId task = cluster.only(cluster.liveTasks(proxy)).id();

    cluster.submit(with(MISSPELLED, spec -> spec.getReplicatedBuilder().setReplicas(2)));
    cluster.run();
    assertTrue(cluster.task(task).isRunnable());
    assertEquals(
        List.of(
            "service proxy has an unrestricted Docker socket, because its label dev.swarm.sokcet"
                + " has no effect"),
        problems());

    cluster.submit(label(MISSPELLED, ReadOnlySocket.LABEL, ReadOnlySocket.VALUE));
    cluster.run();
    assertEquals(List.of(), problems());
    var rollback = ClusterFixture.updateOf(cluster.service(proxy)).setRollback(Rollback.PREVIOUS);
    assertRejected(() -> cluster.accept(ServiceControl.update(rollback.build())), "label");
  }

  @Test
  void labelledTaskOnADockerEngineNodeIsReported() {
    serveSocket();
    cluster.running(label(PLAIN, ReadOnlySocket.LABEL, ReadOnlySocket.VALUE));
    assertEquals(List.of(), problems());

    cluster.runtimes(node);

    assertEquals(
        List.of(
            "service proxy has an unrestricted Docker socket on a Docker Engine node, which"
                + " ignores the label dev.swarm.socket"),
        problems());
  }
}

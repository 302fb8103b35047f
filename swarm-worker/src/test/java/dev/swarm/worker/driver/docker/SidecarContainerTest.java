package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.api.Privilege;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.LifecycleHook;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class SidecarContainerTest {
  private static final String OWNER_ENDED = TaskPhrase.OWNER_ENDED.text();
  private static final Task OWNER = FakeNode.task("vpn").build();
  private static final Task SIDECAR = sidecar("app", "vpn", "network").build();

  private FakeNode node;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    node = new FakeNode(directory);
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  private static Task.Builder sidecar(String id, String owner, String shares) {
    Task.Builder task = FakeNode.task(id).setOwnerTaskId(owner);
    task.getServiceAnnotationsBuilder()
        .putLabels(Sidecar.OWNER_LABEL, "owner")
        .putLabels(Sidecar.SHARES_LABEL, shares);
    return task;
  }

  private String joined(String owner) {
    return "container:" + node.containers.inspect(owner).path("Id").asText();
  }

  @Test
  void sidecarJoinsItsOwnersContainerWithoutTheSettingsThatTheEngineRejects() {
    Task.Builder owner = OWNER.toBuilder();
    owner.getServiceAnnotationsBuilder().putLabels(ContainerOption.IPC.label(), "shareable");
    Task.Builder sidecar = sidecar("app", "vpn", "network,pid,ipc");
    sidecar
        .getSpecBuilder()
        .getContainerBuilder()
        .setHostname("own")
        .addHosts("10.0.0.1 db")
        .getDnsConfigBuilder()
        .addNameservers("10.0.0.2");
    node.run(owner.build());
    node.run(sidecar.build());

    assertEquals("shareable", node.containers.inspect("vpn").at("/HostConfig/IpcMode").asText());
    JsonNode container = node.containers.inspect("app");
    assertFalse(container.path("Config").has("Hostname"));
    assertEquals(
        EngineApi.JSON
            .createObjectNode()
            .put("NetworkMode", joined("vpn"))
            .put("PidMode", joined("vpn"))
            .put("IpcMode", joined("vpn")),
        container.path("HostConfig"));
  }

  @Test
  void hostNamespacesNeedThePrivilegeAndYieldToThoseOfTheOwner() throws IOException {
    Task.Builder sidecar = sidecar("app", "vpn", "pid");
    sidecar
        .getServiceAnnotationsBuilder()
        .putLabels(ContainerOption.PID.label(), "host")
        .putLabels(ContainerOption.IPC.label(), "host");
    assertTrue(
        node.failure(node.prepare(sidecar.build())).contains("--allow-privilege privileged"));
    node.restartDaemon(Privilege.PRIVILEGED);
    node.run(
        OWNER.toBuilder()
            .setServiceAnnotations(
                sidecar.getServiceAnnotations().toBuilder().removeLabels(Sidecar.OWNER_LABEL))
            .build());
    node.run(sidecar.build());

    assertEquals("host", node.containers.inspect("vpn").at("/HostConfig/PidMode").asText());
    assertEquals(
        EngineApi.JSON.createObjectNode().put("PidMode", joined("vpn")).put("IpcMode", "host"),
        node.containers.inspect("app").path("HostConfig"));
  }

  @Test
  void sidecarThatSharesOnlyProcessesKeepsItsOwnNetwork() {
    node.run(OWNER);
    node.run(sidecar("app", "vpn", "pid").build());

    assertEquals(
        EngineApi.JSON.createObjectNode().put("PidMode", joined("vpn")),
        node.containers.inspect("app").path("HostConfig"));
  }

  @Test
  void sidecarWithoutAnOwnersContainerGetsNoContainer() {
    assertTrue(
        node.failure(node.prepare(sidecar("app", "", "network").build())).contains("not bound"));
    assertEquals(OWNER_ENDED, node.failure(node.prepare(SIDECAR)));
    assertEquals(List.of(), node.containers.names());
  }

  @Test
  void sidecarStartsAfterItsOwnerAndStopsBeforeIt() {
    Task last = sidecar("last", "app", "network").build();
    List<Task> chain = List.of(OWNER, SIDECAR, last);
    chain.forEach(task -> node.done(node.prepare(task)));
    List<CompletionStage<Unit>> starts =
        chain.reversed().stream().map(node.engine()::start).toList();
    starts.forEach(node::done);
    CompletionStage<Exit> exit = node.engine().await(SIDECAR);
    CompletionStage<Exit> lastExit = node.engine().await(last);

    node.done(node.engine().stop(OWNER));

    assertEquals(
        List.of("start vpn", "start app", "start last", "stop last", "stop app", "stop vpn"),
        node.containers.history());
    assertEquals(OWNER_ENDED, node.failure(exit));
    assertEquals(OWNER_ENDED, node.failure(lastExit));
  }

  @Test
  void sidecarStartsAfterItsOwnersPostStartHooks() {
    Task.Builder owner = OWNER.toBuilder();
    LifecycleHooks.POST_START.set(
        owner.getSpecBuilder().getContainerBuilder(),
        List.of(LifecycleHook.of("hang"), LifecycleHook.of("exit", "0")));
    node.done(node.prepare(owner.build()));
    node.done(node.prepare(SIDECAR));
    node.engine().start(owner.build());
    node.await(() -> node.containers.history().contains("exec hang"));
    CompletionStage<Unit> start = node.engine().start(SIDECAR);
    node.containers.finishCommands();
    node.done(start);

    assertEquals(
        List.of("start vpn", "exec hang", "exec exit 0", "start app"), node.containers.history());
  }

  @Test
  void sidecarThatAwaitsAHealthyOwnerStartsOnlyThen() {
    Task.Builder sidecar = SIDECAR.toBuilder();
    sidecar.getServiceAnnotationsBuilder().putLabels(ProjectLabels.AWAITS_HEALTHY_OWNER, "true");
    node.run(OWNER);
    node.containers.setHealth("vpn", "starting");
    node.done(node.prepare(sidecar.build()));
    int requests = node.docker.requests.size();
    CompletionStage<Unit> start = node.engine().start(sidecar.build());
    // The sidecar's container is inspected once, and the owner's in each poll.
    node.await(() -> node.docker.requests.size() >= requests + 3);
    node.containers.setHealth("vpn", "healthy");
    node.done(start);

    assertEquals(
        List.of("start vpn", "starting vpn", "healthy vpn", "start app"),
        node.containers.history());
  }

  @Test
  void sidecarOfAnOwnerThatIsStoppedBeforeItsStartNeverStarts() {
    node.done(node.prepare(OWNER));
    node.done(node.prepare(SIDECAR));
    CompletionStage<Unit> start = node.engine().start(SIDECAR);
    node.done(node.engine().stop(OWNER));

    assertEquals(OWNER_ENDED, node.failure(start));
    assertEquals(List.of(), node.containers.history());
  }

  @Test
  void containerThatWasCreatedForAnEarlierContainerOfTheOwnerNeverStarts() throws IOException {
    node.run(OWNER);
    node.done(node.prepare(SIDECAR));
    node.done(node.engine().remove("vpn"));
    node.run(OWNER);
    node.restartDaemon();
    node.done(node.prepare(SIDECAR));

    assertEquals(OWNER_ENDED, node.failure(node.engine().start(SIDECAR)));
    assertFalse(node.containers.history().contains("start app"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ownersCrashStopsTheSidecar(boolean daemonRestarts) throws IOException {
    assertStopsSidecar(daemonRestarts, () -> node.containers.exit("vpn", 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void dockerRestartOfTheOwnerStopsTheSidecar(boolean daemonRestarts) throws IOException {
    assertStopsSidecar(daemonRestarts, () -> node.containers.start("vpn"));
  }

  private void assertStopsSidecar(boolean daemonRestarts, Runnable fault) throws IOException {
    node.run(OWNER);
    node.run(SIDECAR);
    CompletionStage<Exit> exit;
    if (daemonRestarts) {
      node.restartDaemon();
      fault.run();
      exit = node.engine().await(SIDECAR);
    } else {
      exit = node.engine().await(SIDECAR);
      fault.run();
    }
    assertEquals(OWNER_ENDED, node.failure(exit));
    assertEquals("stop app", node.containers.history().getLast());
  }

  @Test
  void sidecarsOwnExitIsReportedAfterADaemonRestartAndLeavesTheOwnerRunning() throws IOException {
    node.run(OWNER);
    node.run(SIDECAR);
    node.restartDaemon();
    CompletionStage<Exit> exit = node.engine().await(SIDECAR);
    node.containers.exit("app", 3);

    assertEquals("task: non-zero exit (3)", node.done(exit).failure());
    assertEquals(List.of("start vpn", "start app"), node.containers.history());
  }
}

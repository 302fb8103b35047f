package dev.swarm.worker.driver.docker;

import static dev.swarm.core.model.spec.LifecycleHooks.POST_START;
import static dev.swarm.core.model.spec.LifecycleHooks.PRE_START;
import static dev.swarm.core.model.spec.LifecycleHooks.PRE_STOP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.api.Privilege;
import dev.swarm.core.model.spec.LifecycleHook;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.model.spec.StopGrace;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class LifecycleHookRunTest {
  private static final LifecycleHook SUCCEEDS = LifecycleHook.of("exit", "0");
  private static final LifecycleHook FAILS = LifecycleHook.of("exit", "4", "bad:hunter22");
  private static final LifecycleHook HANGS = LifecycleHook.of("hang");

  private FakeNode node;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    node = new FakeNode(directory);
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  private static Task task(LifecycleHooks phase, LifecycleHook... hooks) {
    Task.Builder task = FakeNode.task("web");
    task.getSpecBuilder().getContainerBuilder().addEnv("A=service").addEnv("KEY=hunter22");
    phase.set(task.getSpecBuilder().getContainerBuilder(), List.of(hooks));
    return task.build();
  }

  private CompletionStage<Unit> startUntil(Task task, String event) {
    node.done(node.prepare(task));
    CompletionStage<Unit> start = node.engine().start(task);
    node.await(() -> node.containers.history().contains(event));
    return start;
  }

  @Test
  void postStartRunsWithItsSettingsAndTheContainerDoesNotGetTheStoredHooks() throws IOException {
    Task task =
        task(
            POST_START,
            new LifecycleHook(SUCCEEDS.command(), "root", "/srv", List.of("A=b"), true, "", false));
    assertTrue(node.failure(node.prepare(task)).contains("--allow-privilege privileged"));
    node.restartDaemon(Privilege.PRIVILEGED);
    node.run(task);

    assertEquals(
        List.of(
            EngineApi.JSON.readTree(
                """
                {"Cmd": ["exit", "0"], "Env": ["A=b"],
                 "User": "root", "WorkingDir": "/srv", "Privileged": true}
                """)),
        node.docker.requests.stream()
            .filter(request -> request.target().endsWith("/exec"))
            .map(FakeDocker.Request::body)
            .toList());
    assertEquals(
        "[\"A=service\",\"KEY=hunter22\"]",
        node.containers.inspect("web").at("/Config/Env").toString());
  }

  @Test
  void failedPostStartFailsTheStartAndSkipsTheLaterHooks() {
    Task task = task(POST_START, SUCCEEDS, FAILS, HANGS);
    node.done(node.prepare(task));

    assertEquals(
        "hook post_start[1] exited with code 4: its output is not kept",
        node.failure(node.engine().start(task)));
    assertFalse(node.containers.history().contains("exec hang"));
  }

  @Test
  void restartedDaemonAwaitsTheRunningHookAndRunsEachHookOncePerContainer() throws IOException {
    Task task = task(POST_START, HANGS, SUCCEEDS);
    startUntil(task, "exec hang");
    node.restartDaemon();
    CompletionStage<Unit> start = node.engine().start(task);
    node.containers.finishCommands();
    node.done(start);
    node.restartDaemon();
    node.containers.forgetCommands();
    node.done(node.engine().start(task));
    assertEquals(List.of("start web", "exec hang", "exec exit 0"), node.containers.history());

    node.done(node.engine().remove("web"));
    node.done(node.prepare(task));
    node.engine().start(task);
    node.await(() -> node.containers.history().getLast().equals("exec hang"));
  }

  @Test
  void hookWhoseOutcomeTheEngineHasForgottenFailsTheStart() throws IOException {
    Task task = task(POST_START, HANGS);
    startUntil(task, "exec hang");
    node.restartDaemon();
    node.containers.forgetCommands();

    assertEquals("hook post_start[0] did not finish", node.failure(node.engine().start(task)));
  }

  @Test
  void stopDoesNotWaitForAPostStartHook() {
    Task task = task(POST_START, HANGS);
    startUntil(task, "exec hang");
    node.done(node.engine().stop(task));

    assertEquals(List.of("start web", "exec hang", "stop web"), node.containers.history());
  }

  @Test
  void preStopRunsOnceBeforeTheSignalAndItsFailureDoesNotPreventTheStop() {
    Task task = task(PRE_STOP, SUCCEEDS, FAILS, HANGS);
    node.run(task);
    CompletionStage<Unit> first = node.engine().stop(task);
    node.done(node.engine().stop(task));
    node.done(first);

    assertEquals(
        List.of("start web", "exec exit 0", "exec exit 4 bad:hunter22"),
        node.containers.history().stream().filter(event -> !event.equals("stop web")).toList());
    assertEquals("stop web", node.containers.history().getLast());
  }

  @Test
  void preStopIsSkippedAfterACrash() {
    Task task = task(PRE_STOP, SUCCEEDS);
    node.run(task);
    node.containers.exit("web", 1);
    node.done(node.engine().stop(task));

    assertEquals(List.of("start web"), node.containers.history());
  }

  @Test
  void timeForAStopIncludesThatOfItsHooks() {
    Task.Builder task = task(PRE_STOP, HANGS).toBuilder();
    task.getSpecBuilder().getContainerBuilder().getStopGracePeriodBuilder().setSeconds(1);
    assertEquals(Duration.ofSeconds(11), StopGrace.of(task.getSpec()));
    task.getSpecBuilder().getContainerBuilder().getStopGracePeriodBuilder().setSeconds(60);
    assertEquals(Duration.ofMinutes(2), StopGrace.of(task.getSpec()));
  }

  @Test
  void preStartRunsInContainersWithTheTasksVolumesAndSurvivesADaemonRestart() throws IOException {
    Task task =
        task(
            PRE_START,
            new LifecycleHook(HANGS.command(), "root", "", List.of("A=hook"), false, "tool", false),
            SUCCEEDS);
    startUntil(task, "start web.pre_start-0");
    JsonNode hook = node.containers.inspect("web.pre_start-0").path("Config");
    assertEquals("tool", hook.path("Image").asText());
    assertEquals("root", hook.path("User").asText());
    assertEquals("[\"KEY=hunter22\",\"A=hook\"]", hook.path("Env").toString());
    assertEquals(
        node.containers.inspect("web").at("/Mounts/0/Name"),
        hook.at("/HostConfig/Mounts/0/Source"));

    node.restartDaemon();
    CompletionStage<Unit> start = node.engine().start(task);
    node.containers.exit("web.pre_start-0", 0);
    node.done(start);

    assertEquals(
        List.of("start web.pre_start-0", "start web.pre_start-1", "start web"),
        node.containers.history());
    assertEquals(List.of("web"), node.containers.names());
  }

  @Test
  void failedPreStartKeepsTheContainerFromStartingAndIsRemovedWithTheTask() {
    Task task = task(PRE_START, FAILS, SUCCEEDS);
    node.done(node.prepare(task));

    assertEquals(
        "hook pre_start[0] exited with code 4: bad:${KEY}",
        node.failure(node.engine().start(task)));
    assertEquals(List.of("start web.pre_start-0"), node.containers.history());
    node.done(node.engine().remove("web"));
    assertEquals(List.of(), node.containers.names());
  }

  @Test
  void stopEndsARunningPreStartHook() {
    Task task = task(PRE_START, HANGS);
    CompletionStage<Unit> start = startUntil(task, "start web.pre_start-0");
    node.done(node.engine().stop(task));

    assertEquals("hook pre_start[0] did not finish", node.failure(start));
    assertEquals(
        List.of("start web.pre_start-0", "stop web.pre_start-0"), node.containers.history());
  }
}

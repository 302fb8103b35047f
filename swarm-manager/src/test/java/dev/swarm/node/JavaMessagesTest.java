package dev.swarm.node;

import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.TaskPhrase;
import dev.swarm.host.wording.JavaReports;
import dev.swarm.node.client.JobSchedule;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.SimpleEngine;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Checks the ways by which a message reaches an application. */
class JavaMessagesTest {
  private static final Pattern COMMAND_LINE = Pattern.compile("docker |'swarm |--[a-z]");

  private static void assertNames(String call, Object message) {
    String text = String.valueOf(message);
    assertTrue(text.contains(call), text);
    assertFalse(COMMAND_LINE.matcher(text).find(), text);
  }

  private static String error(Executable call) {
    return String.valueOf(assertThrows(SwarmException.class, call).getMessage());
  }

  @Test
  void errorsAndStatusOfANodeNameItsMethods(@TempDir Path directory) throws IOException {
    try (SwarmNode node = SwarmNode.builder(directory).listen("127.0.0.1:0").start()) {
      assertNames("init(", error(node.client().nodes()::list));
      node.init(InitRequest.of("127.0.0.1").withAutoLock());
      assertNames("leave(false)", error(() -> node.init("127.0.0.1")));
      assertNames("leave(true)", error(() -> node.leave(false)));
    }
    try (SwarmNode locked = SwarmNode.builder(directory).listen("127.0.0.1:0").start()) {
      assertNames("unlock(", locked.status().error());
      assertNames("unlock(", locked.whyNotReady());
      assertNames("leave(true)", error(() -> locked.leave(false)));
    }
  }

  @Test
  void taskErrorsNameTheClientsMethods() throws IOException {
    try (Engine engine = refusingWith(TaskPhrase.PREVIOUS_NOT_STOPPED.text("n1", "t1", "web"));
        SwarmNode node = SwarmNode.local().engine(engine).start();
        var watch = node.client().tasks().watch(Map.of())) {
      var tasks = node.client().tasks();
      node.client()
          .services()
          .create(
              generic("web", "broken", "")
                  .job(1, 1)
                  .restart(RestartCondition.NONE, Duration.ZERO)
                  .schedule(JobSchedule.cron("@yearly")));
      var jobs = node.client().jobs();
      var _ = jobs.run("web");
      EmbeddedNodes.await("the run has failed", () -> jobs.runs("web").getRuns(0).hasEndedAt());
      EmbeddedNodes.await("the watch has the error", () -> !errorOf(watch.list()).isEmpty());

      assertNames("services()", errorOf(tasks.ofService("web")));
      assertNames("services()", errorOf(tasks.list()));
      assertNames("services()", errorOf(List.of(tasks.get(tasks.list().getFirst().getId()))));
      assertNames("services()", errorOf(watch.list()));
      assertNames("services()", jobs.runs("web").getRuns(0).getMessage());
    }
  }

  @Test
  void tasksOwnErrorStays() {
    String error = "java.io.IOException: run 'swarm init' first";
    assertEquals(error, JavaReports.ofTaskError(error));
  }

  private static Engine refusingWith(String error) {
    Engine engine = SimpleEngine.of("broken", task -> {});
    return (Engine)
        Proxy.newProxyInstance(
            Engine.class.getClassLoader(),
            new Class<?>[] {Engine.class},
            (_, method, arguments) ->
                method.getName().equals("prepare")
                    ? CompletableFuture.failedStage(new EngineException(error))
                    : method.invoke(engine, arguments));
  }

  private static String errorOf(Collection<Task> tasks) {
    return tasks.iterator().next().getStatus().getErr();
  }

  @Test
  void rejectionsAndRemediesOfTheLeaderNameTheClientsMethods() throws IOException {
    try (var engine = SimpleEngine.of("broken", task -> Integer.parseInt("x"));
        SwarmNode node = SwarmNode.local().engine(engine).start()) {
      var services = node.client().services();
      services.create(
          generic("web", "broken", "")
              .spec(spec -> spec.getTaskBuilder().getRestartBuilder().setMaxAttempts(1))
              .spec(spec -> spec.getTaskBuilder().getRestartBuilder().getDelayBuilder().clear()));
      assertNames("schedule()", error(() -> node.client().jobs().run("web")));

      EmbeddedNodes.await("a problem is found", () -> !node.health().problems().isEmpty());
      assertNames("tasks().ofService(", node.health().problems());
      assertNames("tasks().ofService(", node.diagnose().problems());
      assertNames("tasks().ofService(", node.client().alerts().problems());
      assertNames("alerts().add(", node.advice());
    }
  }
}

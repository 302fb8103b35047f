package dev.swarm.worker.driver.docker;

import static dev.swarm.worker.driver.secret.SecretEnvironmentTest.key;
import static dev.swarm.worker.driver.secret.SecretEnvironmentTest.withVariable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.SlowStart;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.agent.task.AssignmentSet;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.docker.FakeDocker.Request;
import dev.swarm.worker.driver.secret.SecretFiles;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DockerEngineTest {
  private static final String INFO =
      "{\"NCPU\":3,\"MemTotal\":5000,\"Architecture\":\"x86_64\",\"OSType\":\"linux\","
          + "\"ServerVersion\":\"28.5\",\"Plugins\":{\"Network\":[\"bridge\"]}}";

  @TempDir Path directory;
  private final VirtualTime clock = new VirtualTime();
  private FakeDocker docker;
  private DockerEngine engine;
  private volatile String state = "created";
  private volatile String health = "";

  @BeforeEach
  void start() throws IOException {
    docker = new FakeDocker(directory);
    docker.answer = this::answer;
    engine =
        new DockerEngine(
            docker.address(),
            () -> "n1",
            new SecretFiles(directory.resolve("s")),
            clock,
            true,
            Optional.empty());
  }

  @AfterEach
  void stop() throws IOException {
    engine.close();
    docker.close();
  }

  private Optional<Reply> answer(Request request) {
    if (request.is("GET", "/info")) {
      return Optional.of(Reply.ok(INFO));
    }
    if (request.is("POST", "/containers/create")) {
      return Optional.of(new Reply(201, "{\"Id\":\"c1\"}"));
    }
    if (request.is("GET", "/containers/json")) {
      return Optional.of(Reply.ok("[{\"Id\":\"c1\",\"State\":\"" + state + "\"}]"));
    }
    if (request.is("POST", "/containers/c1/start")) {
      state = "running";
      return Optional.of(new Reply(204, ""));
    }
    if (request.is("GET", "/containers/c1/json")) {
      return Optional.of(
          Reply.ok(
              "{\"Id\":\"c1\",\"State\":{\"Status\":\"%s\",\"Running\":%b,\"ExitCode\":7%s}}"
                  .formatted(state, state.equals("running"), health)));
    }
    return Optional.of(Reply.ok("[]"));
  }

  private static Task task() {
    Task.Builder task = Task.newBuilder().setId("t1").setNodeId("n1").setSlot(1);
    task.getSpecBuilder().getContainerBuilder().setImage("busybox");
    task.getServiceAnnotationsBuilder().setName("web");
    return task.build();
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static EngineException failure(CompletionStage<?> stage) {
    CompletableFuture<?> future = stage.toCompletableFuture();
    return assertInstanceOf(
        EngineException.class, assertThrows(CompletionException.class, future::join).getCause());
  }

  private long asked(String method, String prefix) {
    return docker.requests.stream().filter(request -> request.is(method, prefix)).count();
  }

  private void joinDockerSwarmAs(String nodeId) {
    String info = "{\"Swarm\":{\"LocalNodeState\":\"active\",\"NodeID\":\"%s\"}}".formatted(nodeId);
    docker.answer =
        request -> request.is("GET", "/info") ? Optional.of(Reply.ok(info)) : answer(request);
  }

  @Test
  void engineThatIsTheSameNodeInItsOwnSwarmModeGetsNoTasks() {
    joinDockerSwarmAs("n1");
    EngineOffer offer = done(engine.describe());

    assertEquals(offer.away(), offer);
    EngineException refusal = failure(engine.prepare(task(), AssignmentSet.EMPTY));
    assertTrue(String.valueOf(refusal.getMessage()).contains("its own swarm mode"));
    assertEquals(List.of(), done(engine.list()));
    assertEquals(0, asked("GET", "/containers") + asked("POST", "/containers"));
  }

  @Test
  void containersOfTheSameNodeInTheEnginesSwarmModeAreKeptBeforeTheFirstDescription() {
    joinDockerSwarmAs("n1");

    assertEquals(List.of(), done(engine.list()));
    done(engine.remove("t1"));

    assertEquals(0, asked("GET", "/containers") + asked("DELETE", "/containers"));
  }

  @Test
  void listIsRetryableWhileTheEngineIsDownAndNeedsNoSwarmSection() throws IOException {
    docker.stop();
    assertTrue(failure(engine.list()).isAway());
    docker.begin();

    done(engine.list());

    assertEquals(2, asked("GET", "/containers/json"), "one for debug containers, one for tasks");
  }

  @Test
  void engineThatIsAnotherNodeInItsOwnSwarmModeRunsTasks() {
    joinDockerSwarmAs("n2");
    done(engine.describe());

    done(engine.prepare(task(), AssignmentSet.EMPTY));

    assertEquals(1, asked("POST", "/containers/create"));
  }

  @Test
  void taskOnAnOverlayNetworkStartsWithFourEngineCalls() {
    docker.answer =
        request ->
            request.is("GET", "/networks")
                ? Optional.of(Reply.ok("[{\"Name\":\"front\"}]"))
                : answer(request);
    Task.Builder task = task().toBuilder();
    var network =
        task.addNetworksBuilder().addAddresses("10.0.0.5/24").getNetworkBuilder().setId("net");
    network.getDriverStateBuilder().setName("overlay");
    network.getSpecBuilder().getAnnotationsBuilder().setName("front");
    List<String> wanted =
        List.of("/networks", "/containers/create", "/containers/c1/start", "/containers/c1/json");
    List<String> calls = List.of();
    // The engine's settings are cached only once the event stream is open.
    for (int number = 0; number < 200 && !calls.equals(wanted); number++) {
      docker.requests.clear();
      task.setId("t" + number);
      done(engine.prepare(task.build(), AssignmentSet.EMPTY));
      done(engine.start(task.build()));
      calls = docker.requests.stream().map(request -> request.target().split("\\?")[0]).toList();
    }
    assertEquals(wanted, calls);
  }

  @ParameterizedTest
  @ValueSource(strings = {"exit", "stop", "remove"})
  void networkOfARunningTaskIsKeptWithoutAListingUntilTheTaskEnds(String end) {
    String networks =
        "[{\"Id\":\"e1\",\"Name\":\"front\",\"Labels\":{\"dev.swarm.network.id\":\"net\"}}]";
    String listing =
        "/containers/json?all=1&filters=" + EngineNetworkManager.filter("network", "front");
    docker.answer =
        request ->
            request.is("GET", "/networks") || request.is("GET", listing)
                ? Optional.of(Reply.ok(request.is("GET", listing) ? "[]" : networks))
                : answer(request);
    Task.Builder task = task().toBuilder();
    task.addNetworksBuilder().getNetworkBuilder().setId("net");
    state = "running";
    CompletionStage<?> exit = engine.await(task.build());

    done(engine.remove("other"));
    assertEquals(0, asked("GET", listing) + asked("DELETE", "/networks"));

    state = "exited";
    switch (end) {
      case "stop" -> done(engine.stop(task.build()));
      case "remove" -> done(engine.remove("t1"));
      default -> {
        engine.checkContainers();
        done(exit);
        done(engine.remove("other"));
      }
    }
    assertTrue(asked("DELETE", "/networks/e1") > 0);
  }

  @Test
  void waitForTheExitReusesTheInspectionOfTheStartUntilTheEngineRestarts() throws IOException {
    state = "running";
    try (EngineApi api = new EngineApi(docker.address());
        ContainerStateWatcher watcher =
            new ContainerStateWatcher(
                api,
                new TaskContainerClient(api),
                new EngineAvailability(clock),
                Runnable::run,
                _ -> false,
                (task, container) -> {})) {
      done(watcher.until(task(), "c1", InspectedContainer::isRunning));
      assertFalse(watcher.until(task(), "c1", container -> !container.isRunning()).isDone());
      assertEquals(1, asked("GET", "/containers/c1/json"));
    }
    done(engine.start(task()));
    state = "exited";
    docker.restart();
    assertEquals(7, done(engine.await(task())).unit().container().getExitCode());
  }

  @Test
  void callsSucceedAfterEngineRestart() throws Exception {
    List<CompletionStage<EngineOffer>> atOnce =
        List.of(engine.describe(), engine.describe(), engine.describe());
    atOnce.forEach(DockerEngineTest::done);
    docker.stop();
    docker.begin();
    done(engine.prepare(task(), AssignmentSet.EMPTY));
    done(engine.start(task()));
    assertEquals("running", state);
  }

  @Test
  void unansweredCallsFailWithRetryableError() throws Exception {
    docker.answer =
        request -> request.is("POST", "/containers/create") ? Optional.empty() : answer(request);
    assertTrue(failure(engine.prepare(task(), AssignmentSet.EMPTY)).isAway());
    docker.stop();
    assertTrue(failure(engine.prepare(task(), AssignmentSet.EMPTY)).isAway());
    assertTrue(failure(engine.start(task())).isAway());
    assertTrue(failure(engine.await(task())).isAway());
    assertTrue(failure(engine.remove("t1")).isAway());
    docker.begin();
    // The unanswered request had created the container.
    docker.answer =
        request ->
            request.is("POST", "/containers/create")
                ? Optional.of(new Reply(409, "{\"message\":\"the name is in use\"}"))
                : answer(request);
    assertFalse(
        failure(engine.prepare(task(), AssignmentSet.EMPTY)).isAway(),
        "the removal has overtaken it");
    assertEquals(
        "c1", done(engine.prepare(other(), AssignmentSet.EMPTY)).container().getContainerId());
  }

  private static Task other() {
    return task().toBuilder().setId("t2").build();
  }

  @Test
  void retryOfUnansweredStartDoesNotStartContainerTwice() throws Exception {
    done(engine.prepare(task(), AssignmentSet.EMPTY));
    docker.answer =
        request -> {
          Optional<Reply> reply = answer(request);
          return request.is("POST", "/containers/c1/start") ? Optional.empty() : reply;
        };
    assertTrue(failure(engine.start(task())).isAway());
    state = "exited";
    docker.answer = this::answer;
    done(engine.start(task()));
    assertEquals(1, asked("POST", "/containers/c1/start"));
  }

  @Test
  void engineErrorResponseFailsPrepare() {
    docker.answer =
        request ->
            request.is("POST", "/containers/create")
                ? Optional.of(new Reply(404, "{\"message\":\"no such image\"}"))
                : answer(request);
    CompletionException refused =
        assertThrows(
            CompletionException.class, () -> done(engine.prepare(task(), AssignmentSet.EMPTY)));
    assertTrue(String.valueOf(refused.getMessage()).contains("no such image"));
  }

  @Test
  void engineOutageMarksRuntimeUnavailableButKeepsResourcesAndPlugins() throws Exception {
    EngineOffer there = done(engine.describe());
    assertEquals(
        List.of("env", "container", "bridge", "project", "image", "hooks", "host-namespaces"),
        names(there));
    docker.stop();
    assertTrue(failure(engine.describe()).isAway(), "it may be back in a moment");
    clock.pass(EngineAvailability.AWAY_AFTER);
    EngineOffer away = done(engine.describe());
    assertEquals(
        List.of("env", Node.ENGINE_AWAY, "bridge", "project", "image", "hooks", "host-namespaces"),
        names(away));
    assertEquals(there.resources(), away.resources());
    docker.begin();
    assertEquals(there, done(engine.describe()));
  }

  private static List<String> names(EngineOffer offer) {
    return offer.engine().getPluginsList().stream()
        .sorted((a, b) -> b.getType().compareTo(a.getType()))
        .map(PluginDescription::getName)
        .toList();
  }

  @Test
  void imageMountsAreAdvertisedOnlyFromVersion28() {
    assertTrue(names(done(engine.describe())).contains("image"));
    for (String version : List.of("27.5.1", "5.8.0", "dev", "")) {
      docker.answer =
          request ->
              request.is("GET", "/info")
                  ? Optional.of(Reply.ok(INFO.replace("28.5", version)))
                  : answer(request);
      assertFalse(names(done(engine.describe())).contains("image"), version);
    }
  }

  @Test
  void mountedImagesArePulledWithCredentialsForTheirRegistryOnly() throws Exception {
    Task.Builder task = task().toBuilder();
    ContainerSpec.Builder container = task.getSpecBuilder().getContainerBuilder();
    container.setImage("r.example/web").getPullOptionsBuilder().setRegistryAuth("a-secret");
    for (String mounted : List.of("r.example/tools", "other.example/tools")) {
      container.addMountsBuilder().setType(Mount.Type.IMAGE).setSource(mounted).setTarget("/t");
    }
    try (DockerEngine pulling =
        new DockerEngine(
            docker.address(),
            () -> "n1",
            new SecretFiles(directory.resolve("p")),
            clock,
            false,
            Optional.empty())) {
      done(pulling.prepare(task.build(), AssignmentSet.EMPTY));
    }
    assertEquals(List.of(true), sentCredentials("r.example%2Fweb"));
    assertEquals(List.of(true), sentCredentials("r.example%2Ftools"));
    assertEquals(List.of(false), sentCredentials("other.example%2Ftools"));
  }

  private List<Boolean> sentCredentials(String image) {
    return docker.requests.stream()
        .filter(request -> request.is("POST", "/images/create?fromImage=" + image))
        .map(request -> request.headers().stream().anyMatch(line -> line.endsWith("a-secret")))
        .toList();
  }

  @Test
  void containerExitIsDetectedByPollingWithoutEvent() {
    done(engine.prepare(task(), AssignmentSet.EMPTY));
    done(engine.start(task()));
    CompletionStage<Exit> exit = engine.await(task());
    state = "exited";
    engine.checkContainers();
    assertEquals(7, done(exit).unit().container().getExitCode());
  }

  @Test
  void eventsRequestFiltersOnTaskLabelWithTrailingEqualsSign() {
    done(engine.describe());
    String events =
        docker.requests.stream()
            .filter(request -> request.target().startsWith("/events"))
            .findFirst()
            .orElseThrow()
            .target();
    assertTrue(events.contains("com.docker.swarm.task%3D%22"), events);
  }

  /** Adds a health check's state to the container, as Docker Engine 20.10 and 29 report it. */
  private void health(String status, int failures, int exitCode, String output) {
    ObjectNode reported =
        EngineApi.JSON.createObjectNode().put("Status", status).put("FailingStreak", failures);
    ArrayNode log = reported.putArray("Log");
    for (int i = 1; i <= failures; i++) {
      log.addObject().put("ExitCode", exitCode).put("Output", i == failures ? output : "earlier");
    }
    health = ",\"Health\":" + reported;
  }

  @Test
  void logIsAvailableOnceTheContainerRunsAndBeforeItIsHealthy() throws Exception {
    done(engine.prepare(task(), AssignmentSet.EMPTY));
    CompletableFuture<Void> log = engine.logAvailable(task()).toCompletableFuture();
    assertFalse(log.isDone(), "the engine does not follow the log of a created container");
    health("starting", 0, 0, "");
    CompletableFuture<Unit> healthy = engine.start(task()).toCompletableFuture();
    log.get(60, TimeUnit.SECONDS);
    assertEquals("running", state);
    assertFalse(healthy.isDone());
  }

  @Test
  void containerThatIsStartedAfterItsExitGetsNoGracePeriod() throws Exception {
    CompletableFuture<String> stop = new CompletableFuture<>();
    docker.answer =
        request -> {
          if (request.is("POST", "/containers/c1/stop")) {
            stop.complete(request.target());
          }
          return answer(request);
        };
    state = "exited";
    done(engine.await(task()));

    state = "running";
    docker.emit(
        "{\"Action\":\"start\",\"Actor\":{\"ID\":\"c1\",\"Attributes\":{\"com.docker.swarm.task.id\":\"t1\"}}}");

    assertEquals("/containers/c1/stop?t=0", stop.get(60, TimeUnit.SECONDS));
  }

  @Test
  void containerThatNeverBecomesHealthyReportsItsLastCheck() {
    done(engine.prepare(task(), AssignmentSet.EMPTY));
    health("unhealthy", 3, 1, "wget: can't connect\r\n\tConnection refused\n");
    assertEquals(
        "task: non-zero exit (7): dockerexec: unhealthy container: the last health check exited"
            + " with code 1: wget: can't connect Connection refused",
        failure(engine.start(task())).getMessage());
  }

  @Test
  void slowStarterIsStoppedOnlyAfterItHasBeenHealthy() {
    Task.Builder slow = task().toBuilder();
    slow.getServiceAnnotationsBuilder().putLabels(SlowStart.LABEL, SlowStart.ALWAYS);
    done(engine.prepare(slow.build(), AssignmentSet.EMPTY));
    health("unhealthy", 3, 1, "migrating");
    assertTrue(failure(engine.start(slow.build())).isNotYet());
    assertEquals(0, asked("POST", "/containers/c1/stop"));

    assertTrue(done(engine.await(slow.build())).failure().contains("unhealthy"));
  }

  @Test
  void containerThatBecomesUnhealthyReportsItsLastCheck() {
    health("unhealthy", 3, -1, "Health check exceeded timeout (2s)");
    assertEquals(
        "task: non-zero exit (7): dockerexec: unhealthy container: the last health check failed:"
            + " Health check exceeded timeout (2s)",
        failureOfRunningContainer());
    health("unhealthy", 3, 2, "");
    assertTrue(failureOfRunningContainer().endsWith("exited with code 2 and no output"));
  }

  @Test
  void healthCheckOutputIsShortAndPrintable() {
    health("unhealthy", 3, 1, "first" + "\033[2J\n".repeat(800) + "last");
    String error = failureOfRunningContainer();
    assertTrue(error.contains(": first") && error.endsWith("last") && error.length() < 500, error);
    assertEquals(Printable.of(error), error);
  }

  private String failureOfRunningContainer() {
    state = "running";
    return done(engine.await(task())).failure();
  }

  @Test
  void containerThatExitsBeforeItsHealthCheckFailsIsNotCalledUnhealthy() {
    state = "exited";
    health("unhealthy", 0, 0, "");
    assertEquals("task: non-zero exit (7)", failure(engine.start(task())).getMessage());
    health("unhealthy", 3, 1, "no");
    assertTrue(String.valueOf(failure(engine.start(task())).getMessage()).endsWith("code 1: no"));
  }

  @Test
  void secretVariableIsSetWithoutAFile() {
    done(engine.prepare(withVariable(task(), "KEY"), key("hush\n")));
    JsonNode body =
        docker.requests.stream()
            .filter(request -> request.is("POST", "/containers/create"))
            .findAny()
            .orElseThrow()
            .body();
    assertEquals("[\"KEY=hush\"]", body.path("Env").toString());
    assertTrue(body.at("/HostConfig/Mounts").isMissingNode());
  }

  @Test
  void errorsAndHealthOutputDoNotQuoteASecretVariable() {
    Task task = withVariable(task(), "KEY");
    String inspected =
        """
        {"Id":"c1","Config":{"Env":["KEY=hush"]},"State":{"Status":"created","ExitCode":1,"Running":RUNNING,
        "Error":"bad hush","Health":{"Status":"unhealthy","FailingStreak":3,"Log":[{"Output":"bad hush"}]}}}\
        """;
    docker.answer =
        request ->
            request.is("POST", "/containers/create")
                ? Optional.of(new Reply(400, "{\"message\":\"bad hush\"}"))
                : answer(request);
    assertRedacted(
        assertThrows(CompletionException.class, () -> done(engine.prepare(task, key("hush"))))
            .getMessage());

    // As after a restart of the daemon, only the container has the value.
    for (boolean running : List.of(false, true)) {
      docker.answer =
          request ->
              request.is("POST", "/containers/c1/start")
                  ? Optional.of(new Reply(500, "{\"message\":\"bad hush\"}"))
                  : request.is("GET", "/containers/c1/json")
                      ? Optional.of(Reply.ok(inspected.replace("RUNNING", "" + running)))
                      : answer(request);
      assertRedacted(failure(engine.start(task)).getMessage());
      assertRedacted(done(engine.await(task)).failure());
    }
  }

  private static void assertRedacted(@Nullable String text) {
    assertTrue(text != null && text.contains("bad [secret]") && !text.contains("hush"), text);
  }
}

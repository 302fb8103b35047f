package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.agent.task.AssignmentSet;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.docker.FakeDocker.Request;
import dev.swarm.worker.driver.secret.SecretFiles;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.support.MountWaits;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The engine does not answer one task's call, as when the task's file server hangs. */
final class HangingMountTest {
  private static final String AWAITS_MEDIA = "waiting for the mount of volume media";

  /** Each container is named after its task. */
  private final Map<String, String> states = new ConcurrentHashMap<>();

  private final Map<String, String> networkOf = new ConcurrentHashMap<>();
  private final Map<String, JsonNode> networks = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> hanging = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final VirtualTime time = new VirtualTime(); // guarded by itself
  private final List<String> errors = new ArrayList<>();
  private volatile Predicate<Request> hangs = request -> false;
  private volatile String localVolume = "old";

  @TempDir Path directory;
  private FakeDocker docker;
  private DockerEngine engine;

  @BeforeEach
  void start() throws IOException {
    docker = new FakeDocker(directory);
    docker.answer = request -> Optional.of(answer(request));
    engine =
        new DockerEngine(
            docker.address(),
            () -> "n1",
            new SecretFiles(directory.resolve("secrets")),
            new VirtualTime(),
            true,
            Optional.empty());
    engine.reportMountWaits(new MountWaits(new SharedLoop(), (task, error) -> errors.add(error)));
  }

  @AfterEach
  void stop() throws IOException {
    released.complete(null);
    engine.close();
    docker.close();
  }

  private final class SharedLoop implements EventLoop {
    @Override
    public void execute(Runnable task) {
      var _ = schedule(Duration.ZERO, task);
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
      synchronized (time) {
        return time.schedule(delay, task);
      }
    }
  }

  private String errorAfter(int seconds) {
    synchronized (time) {
      time.pass(Duration.ofSeconds(seconds));
    }
    return errors.isEmpty() ? "" : errors.getLast();
  }

  private Reply answer(Request request) {
    if (hangs.test(request)) {
      hanging.complete(null);
      released.join();
    }
    String target = URLDecoder.decode(request.target(), StandardCharsets.UTF_8);
    if (target.startsWith("/networks")) {
      return answerForNetworks(request, target);
    }
    if (target.startsWith("/containers")) {
      return answerForContainers(request, target);
    }
    String local = "{\"Name\":\"%s\",\"Driver\":\"local\"}".formatted(localVolume);
    String others = target.contains("driver") ? "" : ",{\"Name\":\"share\",\"Driver\":\"sshfs\"}";
    return Reply.ok(
        target.matches("/volumes(\\?.*)?") ? "{\"Volumes\":[" + local + others + "]}" : "{}");
  }

  private Reply answerForNetworks(Request request, String target) {
    if (request.is("POST", "/networks/create")) {
      String name = request.body().path("Name").asText();
      networks.put(name, ((ObjectNode) request.body()).put("Id", name));
    } else if (request.method().equals("DELETE")) {
      networks.remove(target.substring("/networks/".length()));
    }
    ArrayNode found = EngineApi.JSON.createArrayNode();
    networks.forEach((name, network) -> {
      if (target.contains("=n1") || target.contains(name)) {
        found.add(network);
      }
    });
    return Reply.ok(found.toString());
  }

  private Reply answerForContainers(Request request, String target) {
    if (request.is("POST", "/containers/create")) {
      String id = target.substring(target.lastIndexOf('.') + 1);
      networkOf.put(id, request.body().at("/HostConfig/NetworkMode").asText());
      states.put(id, "created");
      return Reply.ok("{\"Id\":\"%s\"}".formatted(id));
    }
    if (request.is("GET", "/containers/json")) {
      ArrayNode found = EngineApi.JSON.createArrayNode();
      states.forEach((id, state) -> {
        if (target.contains("=" + id) || target.contains(networkOf.getOrDefault(id, id))) {
          ObjectNode container = found.addObject().put("Id", id).put("State", state);
          container.putObject("Labels").put(DockerVolumeStore.TASK_LABEL, id);
        }
      });
      return Reply.ok(found.toString());
    }
    String id = target.split("[/?]", -1)[2];
    if (request.method().equals("DELETE")) {
      states.remove(id);
    } else if (request.method().equals("POST")) {
      states.put(id, target.endsWith("/start") ? "running" : "exited");
    }
    return Reply.ok(
        """
        {"Id": "%s", "read": "2026-01-01T00:00:00Z",
         "HostConfig": {"LogConfig": {"Type": "json-file"}},
         "State": {"Status": "%s", "Running": %b, "Health": {"Status": "healthy"}}}
        """
            .formatted(id, states.get(id), "running".equals(states.get(id))));
  }

  private static Task.Builder task(String id, String networkName) {
    Task.Builder task = Task.newBuilder().setId(id).setNodeId("n1").setSlot(1);
    task.setLogLimitBytes(1_000_000).getServiceAnnotationsBuilder().setName(id);
    task.getSpecBuilder().getContainerBuilder().setImage("busybox");
    var network = task.addNetworksBuilder().getNetworkBuilder().setId(networkName + "id");
    network.getDriverStateBuilder().setName("bridge");
    network.getSpecBuilder().getAnnotationsBuilder().setName(networkName);
    return task;
  }

  private static Task withVolume(String name, String type) {
    Task.Builder task = task("stuck", "back");
    task.getSpecBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setType(Mount.Type.VOLUME)
        .setSource(name)
        .setTarget("/data")
        .getVolumeOptionsBuilder()
        .getDriverConfigBuilder()
        .putOptions("type", type);
    return task.build();
  }

  private static <T> T done(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private CompletionStage<Unit> run(Task task) {
    return engine.prepare(task, AssignmentSet.EMPTY).thenCompose(unit -> engine.start(task));
  }

  /** Runs the task until its first request with this text in the target. */
  private CompletionStage<Unit> runUntil(String call, Task task) throws Exception {
    hangs = request -> request.target().contains(call) && !hanging.isDone();
    CompletionStage<Unit> started = run(task);
    done(hanging);
    return started;
  }

  @ParameterizedTest
  @CsvSource({
    "/containers/create, back",
    "/containers/create, front",
    "/stuck/start, back",
    "/networks/create, front"
  })
  void otherTaskStartsStopsAndIsRemoved(String call, String network) throws Exception {
    CompletionStage<Unit> stuck = runUntil(call, withVolume("media", "nfs"));
    Task web = task("web", network).build();

    done(run(web));
    assertEquals("running", states.get("web"));
    done(engine.stop(web));
    assertFalse(networks.containsKey("front"));
    done(engine.remove("web"));
    assertFalse(states.containsKey("web"));

    released.complete(null);
    done(stuck);
    assertEquals("running", states.get("stuck"));
    assertEquals(Set.of("back"), networks.keySet());
  }

  @Test
  void networkThatIsPrunedDuringAHangingCreationIsCreatedAgain() throws Exception {
    var _ = runUntil("/containers/create", withVolume("media", "nfs"));
    networks.remove("back");

    done(run(task("web", "back").build()));
    assertEquals(Set.of("back"), networks.keySet());
  }

  @Test
  void hangingRemovalOfANetworkDelaysNoTaskOnAnotherNetwork() throws Exception {
    Task stuck = task("stuck", "back").build();
    Task web = task("web", "front").build();
    done(run(stuck));
    hangs = request -> request.is("DELETE", "/networks/back");
    CompletionStage<Unit> stopped = engine.stop(stuck);
    done(hanging);
    CompletionStage<Unit> next = run(task("next", "back").build());

    done(run(web));
    done(engine.stop(web));

    released.complete(null);
    done(stopped);
    done(next);
    assertEquals(Set.of("back"), networks.keySet());
  }

  @Test
  void taskWhoseCreationHangsStopsAndNeverStarts() throws Exception {
    Task stuck = withVolume("media", "nfs");
    CompletionStage<Unit> started = runUntil("/containers/create", stuck);

    done(engine.stop(stuck));

    CompletionStage<Void> removed = engine.remove("stuck");
    released.complete(null);
    done(removed);
    assertThrows(ExecutionException.class, () -> done(started));
    assertTrue(docker.requests.stream().noneMatch(request -> request.target().endsWith("/start")));
    assertEquals(Map.of(), states);
    assertEquals(Map.of(), networks);
  }

  @Test
  void stopOfATaskWhoseStartHangsEndsItsContainer() throws Exception {
    Task stuck = withVolume("media", "nfs");
    var _ = runUntil("/stuck/start", stuck);

    CompletionStage<Unit> stopped = engine.stop(stuck);
    released.complete(null);
    done(stopped);

    assertEquals("exited", states.get("stuck"));
  }

  @ParameterizedTest
  @CsvSource({
    "/containers/create, media, nfs, " + AWAITS_MEDIA,
    "/stuck/start, media, nfs, " + AWAITS_MEDIA,
    "/containers/create, '', cifs, waiting for the mount of the volume at /data",
    "/containers/create, share, '', waiting for the mount of volume share",
    "/containers/create, old, '', ''"
  })
  void remoteMountIsNamedUntilItAnswers(String call, String volume, String type, String error)
      throws Exception {
    done(engine.describe());
    CompletionStage<Unit> stuck = runUntil(call, withVolume(volume, type));

    assertEquals("", errorAfter(9));
    assertEquals(error, errorAfter(600));

    released.complete(null);
    done(stuck);
    assertEquals("", errorAfter(60));
  }

  @Test
  void usageAndHealthLeaveOutTheHangingContainer() throws Exception {
    List<Task> tasks = List.of(task("stuck", "back").build(), task("web", "back").build());
    for (Task task : tasks) {
      done(run(task));
    }
    hangs = request -> request.is("GET", "/containers/stuck");

    assertEquals(Set.of("web"), done(engine.usage(tasks)).keySet());
    assertEquals(Map.of("web", "healthy"), done(engine.health(tasks)));
  }

  @Test
  void localVolumesAreListedWhileAPluginHangs() {
    VolumeStore store = engine.volumes().orElseThrow();
    assertEquals(List.of("old", "share"), names(store));
    hangs = request -> request.target().equals("/volumes");

    for (String name : List.of("new", "newer")) {
      localVolume = name;
      assertEquals(List.of(name, "share"), names(store));
    }

    assertEquals(2, docker.requests.stream().filter(hangs).count());
  }

  private static List<String> names(VolumeStore store) {
    return store.list().stream().map(VolumeStore.Volume::name).toList();
  }
}

package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.api.Clock;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.host.NodeThreads;
import dev.swarm.v1.NodeImages;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.docker.FakeDocker.Request;
import dev.swarm.worker.os.MemoryDisk;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ImageInventoryTest {
  private static final String ID = "sha256:" + "1".repeat(64);

  /** The engine's images, with their tags. */
  private final Map<String, List<String>> images = new ConcurrentHashMap<>();

  private final MemoryDisk records = new MemoryDisk();
  private volatile String containers = "[]";
  private volatile boolean refuses;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  @TempDir Path directory;
  private FakeDocker docker;
  private EngineApi api;
  private ImageInventory inventory;

  @BeforeEach
  void start() throws IOException {
    docker = new FakeDocker(directory);
    docker.answer = request -> Optional.of(answer(request));
    api = new EngineApi(docker.address());
    restart();
  }

  @AfterEach
  void stop() throws IOException {
    api.close();
    docker.close();
  }

  private void restart() {
    Clock clock =
        new Clock() {
          @Override
          public Instant now() {
            return now;
          }

          @Override
          public long nanoTime() {
            return 0;
          }
        };
    inventory = new ImageInventory(api, new EngineDiskMonitor(), records, clock);
  }

  private Reply answer(Request request) {
    if (request.is("GET", "/containers/json")) {
      return Reply.ok(containers);
    }
    if (request.is("GET", "/images/json")) {
      return Reply.ok(images.keySet().stream().map(this::json).toList().toString());
    }
    String name = request.target().replaceAll("^/images/|/json$|\\?noprune=1$", "");
    Optional<String> id =
        images.keySet().stream()
            .filter(one -> one.equals(name) || tags(one).contains(name))
            .findAny();
    if (id.isEmpty() || (refuses && request.method().equals("DELETE"))) {
      return new Reply(id.isEmpty() ? 404 : 409, "{\"message\":\"refused\"}");
    }
    if (request.method().equals("DELETE")) {
      tags(id.get()).remove(name);
      images.remove(id.get(), List.of());
    }
    return Reply.ok(json(id.get()));
  }

  private String json(String id) {
    ObjectNode image = EngineApi.JSON.createObjectNode().put("Id", id);
    tags(id).forEach(image.putArray("RepoTags")::add);
    return image.toString();
  }

  private List<String> tags(String id) {
    return images.getOrDefault(id, List.of());
  }

  private void tag(String id, String tag) {
    images.computeIfAbsent(id, key -> new CopyOnWriteArrayList<>()).add(tag);
  }

  private void pull(String tag) {
    inventory.track(
        tag,
        () -> {
          tag(ID, tag);
          return Optional.empty();
        });
  }

  private void assertKept() {
    List<String> before = List.copyOf(tags(ID));
    assertFalse(inventory.remove(ID).getRemoved());
    assertEquals(before, images.get(ID));
  }

  private long lastUse() {
    return inventory.list().getImages(0).getLastUsedAt().getSeconds();
  }

  @Test
  void imageWithSeveralTagsIsRemovedAfterARestart() throws IOException {
    pull("app:1");
    pull("app:latest");
    restart();
    assertTrue(inventory.remove(ID).getRemoved());
    assertEquals(Map.of(), images);
    assertEquals(Map.of(), records.readAll());
    assertFalse(inventory.remove(ID).getRemoved());
  }

  /** The engine locks every container for a removal, so it waits for a start that hangs. */
  @Test
  void hangingRemovalDelaysOnlyTheTasksOfItsImage() throws Exception {
    pull("app:1");
    CompletableFuture<Void> hanging = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    docker.answer =
        request -> {
          if (request.method().equals("DELETE")) {
            hanging.complete(null);
            released.join();
          }
          return Optional.of(answer(request));
        };
    NodeThreads.start(() -> inventory.remove(ID));
    hanging.get(60, TimeUnit.SECONDS);

    CompletableFuture<Boolean> sameImage = seesImageWhilePreparing("app:1");
    assertTrue(seesImageWhilePreparing("other:1").get(60, TimeUnit.SECONDS));
    released.complete(null);
    assertFalse(sameImage.get(60, TimeUnit.SECONDS));
  }

  private CompletableFuture<Boolean> seesImageWhilePreparing(String image) {
    Task.Builder task = Task.newBuilder();
    task.getSpecBuilder().getContainerBuilder().setImage(image);
    return CompletableFuture.supplyAsync(
        () -> inventory.keepFor(task.build(), () -> images.containsKey(ID)), NodeThreads::start);
  }

  @Test
  void imageThatWasThereBeforeThePullIsKept() {
    images.put(ID, new CopyOnWriteArrayList<>());
    pull("app:1");
    assertKept();
  }

  @Test
  void imageThatTheOperatorTaggedIsKept() {
    pull("app:1");
    tag(ID, "app:mine");
    assertKept();
  }

  @Test
  void imageThatTheOperatorRemovedAndLoadedIsKept() {
    pull("app:1");
    images.clear();
    inventory.list();
    tag(ID, "app:1");
    assertKept();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'ImageID':'THE_ID'}", "{'Mounts':[{'Type':'image','Name':'app:1'}]}"})
  void imageOfAContainerIsKept(String container) {
    pull("app:1");
    containers = "[" + container.replace('\'', '"').replace("THE_ID", ID) + "]";
    assertKept();
  }

  @Test
  void imageIsKeptBetweenItsPullAndItsContainer() {
    Task.Builder task = Task.newBuilder();
    task.getSpecBuilder().getContainerBuilder().setImage("app:1");
    inventory.keepFor(
        task.build(),
        () -> {
          pull("app:1");
          assertKept();
          return true;
        });
    assertTrue(inventory.remove(ID).getRemoved());
  }

  @Test
  void refusalIsReportedAndNotForced() {
    pull("app:1");
    refuses = true;
    assertEquals("refused", inventory.remove(ID).getError());
    assertEquals(1, docker.requests.stream().filter(one -> one.is("DELETE", "/")).count());
  }

  @Test
  void lastUseSurvivesARestartButNotAClockThatWasAhead() {
    pull("app:1");
    now = now.plus(Duration.ofDays(1));
    inventory.use("app:1");
    long used = now.getEpochSecond();
    now = now.plus(Duration.ofDays(1));
    restart();
    assertEquals(used, lastUse());
    now = now.minus(Duration.ofDays(400));
    assertEquals(now.getEpochSecond(), lastUse());
  }

  @Test
  void longListIsCutButHasTheRemovableImages() {
    pull("app:1");
    for (int i = 0; i < 2500; i++) {
      tag("sha256:%064x".formatted(i), "x".repeat(400) + ":" + i);
    }
    NodeImages list = inventory.list();
    assertTrue(list.getOmitted() > 0 && list.getSerializedSize() <= AgentMethod.ANSWER_BYTES_MAX);
    assertEquals(ID, list.getImages(0).getId());
  }
}

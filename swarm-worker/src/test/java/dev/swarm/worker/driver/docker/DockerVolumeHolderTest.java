package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.docker.FakeDocker.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code VolumePruneIT} covers the events of real engines. */
class DockerVolumeHolderTest {
  private static final String VOLUMES =
      """
      {"Volumes": [{"Name": "db"}, {"Name": "files"}, {"Name": "nfs", "Options": {"type": "nfs"}}]}
      """;

  private final FakeDocker docker;
  private final EngineApi api;
  private final DockerVolumeHolder holder;
  private final Map<String, ObjectNode> holders = new ConcurrentSkipListMap<>();
  private volatile boolean canStart = true;

  DockerVolumeHolderTest(@TempDir Path directory) throws IOException {
    docker = new FakeDocker(directory);
    api = new EngineApi(docker.address());
    holder = new DockerVolumeHolder(api, eventReader -> {});
    docker.answer = request -> Optional.of(answer(request));
  }

  @AfterEach
  void close() throws Exception {
    api.close();
    docker.close();
  }

  private Reply answer(Request request) {
    String id = request.target().replaceAll("^/containers/|[/?].*", "");
    if (request.is("GET", "/volumes")) {
      return Reply.ok(VOLUMES);
    } else if (request.is("GET", "/containers/json?all")) {
      return Reply.ok(holders.values().toString());
    } else if (request.is("POST", "/containers/create")) {
      return create(request.target().replaceAll(".*=", ""), request.body());
    } else if (request.is("POST", "/containers/") && !canStart) {
      return new Reply(500, "{\"message\":\"exec format error\"}");
    } else if (request.is("POST", "/containers/")) {
      Objects.requireNonNull(holders.get(id)).put("State", "running");
    } else if (request.is("DELETE", "/containers/")) {
      holders.remove(id);
    }
    return Reply.ok("{}");
  }

  private Reply create(String name, JsonNode request) {
    ObjectNode listed = EngineApi.JSON.createObjectNode().put("Id", name).put("State", "created");
    listed.set("Labels", request.path("Labels"));
    listed.putArray("Names").add("/" + name);
    ArrayNode mounts = listed.putArray("Mounts");
    for (JsonNode mount : request.at("/HostConfig/Mounts")) {
      mounts.addObject().put("Type", "volume").put("Name", mount.path("Source").asText());
    }
    return holders.putIfAbsent(name, listed) == null
        ? Reply.ok(listed.toString())
        : new Reply(409, "{\"message\":\"Conflict\"}");
  }

  private void assertHolders(String... expected) {
    assertEquals(
        List.of(expected),
        HolderContainer.list(api).stream().map(one -> one.state() + " " + one.volumes()).toList());
  }

  @Test
  void oneRunningHolderHasExactlyTheListedVolumes() {
    holder.hold(List.of("db"));
    assertHolders("running [db]");

    holder.hold(List.of("db", "files"));
    assertHolders("running [db, files]");

    holder.hold(List.of("db"));
    assertHolders("running [db]");

    holder.hold(List.of());
    assertHolders();
  }

  @Test
  void engineThatShutsDownKeepsTheHolderThatItWillStartAgain() {
    holder.hold(List.of("db"));
    holders.values().forEach(listed -> listed.put("State", "exited"));
    canStart = false;

    holder.hold(List.of("db"));

    assertHolders("exited [db]");
  }

  @Test
  void absentVolumeIsNotCreatedAndRemoteVolumeIsNotMounted() {
    holder.hold(List.of("absent", "files", "nfs"));

    assertHolders("running [files]");
  }

  @Test
  void removalReleasesOnlyItsVolumeAndHoldsItAgainAfterAFailure() {
    holder.hold(List.of("db", "files"));

    assertThrows(
        IllegalStateException.class,
        () ->
            holder.remove(
                "db",
                () -> {
                  holder.hold(List.of("db", "files"));
                  assertHolders("running [files]");
                  throw new IllegalStateException("the volume is in use");
                }));

    assertHolders("running [db, files]");
  }

  @Test
  void holderThatCannotStartStillHoldsAndIsStartedByTheNextRequest() {
    canStart = false;
    holder.hold(List.of("files"));
    assertHolders("created [files]");

    canStart = true;
    holder.hold(List.of("files"));
    assertHolders("running [files]");
  }
}

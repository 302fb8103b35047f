package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.v1.AnonymousVolume;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.docker.FakeDocker.Request;
import dev.swarm.worker.engine.VolumeStore;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A container with anonymous volumes at /data, /logs and /tmp, and a secret within /data. */
class InspectedVolumesTest {
  private static final String DATA = "d".repeat(64);
  private static final String LOGS = "a".repeat(64);
  private static final String TEMPORARY = "e".repeat(64);

  private final Instant created = Instant.now().minusSeconds(60);

  // The tests' files are born before this time, like the files that the engine copies.
  private final Instant started = Instant.now().plus(Duration.ofHours(1));

  private final Task.Builder task = Task.newBuilder().setId("t").setServiceId("s").setNodeId("n");

  @TempDir Path directory;
  private FakeDocker docker;
  private EngineApi api;
  private TaskContainerClient containers;

  @BeforeEach
  void start() throws IOException {
    for (String volume : List.of(DATA, LOGS, TEMPORARY)) {
      Files.createDirectories(data(volume));
    }
    docker = new FakeDocker(directory);
    docker.answer = request -> Optional.of(Reply.ok(answer(request)));
    api = new EngineApi(docker.address());
    containers = new TaskContainerClient(api);
    containers.inspect("c");
    docker.requests.clear();
  }

  @AfterEach
  void stop() throws Exception {
    api.close();
    docker.close();
  }

  @Test
  void imageFilesDirectoriesMountPointsAndTemporaryFilesAreNotData() throws IOException {
    fromImage("old", created.minusSeconds(1));
    fromImage("dated-in-the-future", started.plusSeconds(1));
    Files.createDirectories(data(DATA).resolve("empty/too"));
    Files.createFile(data(DATA).resolve("secret"));
    Files.writeString(data(TEMPORARY).resolve("scratch"), "1");

    assertEquals(List.of(), keepWritten());
    assertEquals(List.of(), docker.requests);
    assertEquals(List.of(), listed());
    containers.delete("t");
    assertEquals(List.of("/containers/c?v=1&force=1"), deletions());
  }

  @Test
  void changedImageFileKeepsOnlyItsVolume() throws IOException {
    Files.writeString(fromImage("old", created.minusSeconds(1)), "changed");

    assertEquals(
        List.of(
            AnonymousVolume.newBuilder()
                .setName(DATA)
                .setTarget("/data")
                .setTaskId("t")
                .setServiceId("s")
                .setNodeId("n")
                .build()),
        keepWritten());
    assertEquals(List.of(DATA), listed());
    containers.delete("t");
    assertEquals(
        List.of("/containers/c?v=0&force=1", "/volumes/" + LOGS, "/volumes/" + TEMPORARY),
        deletions());
    assertFalse(containers.anonymousVolumes().hasVolumes("t"));
  }

  @Test
  void volumeStaysKeptAfterItsFilesAreDeleted() throws IOException {
    Path file = Files.writeString(data(DATA).resolve("new"), "1");
    List<AnonymousVolume> kept = keepWritten();

    Files.delete(file);

    assertEquals(1, kept.size());
    assertEquals(kept, keepWritten());
  }

  @Test
  void volumeThatTheSpecNamesIsNotAnonymous() throws IOException {
    Files.writeString(data(DATA).resolve("new"), "1");
    task.getSpecBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setType(Mount.Type.VOLUME)
        .setSource(DATA)
        .setTarget("/data/");

    assertEquals(List.of(), keepWritten());
  }

  private List<AnonymousVolume> keepWritten() {
    return containers.anonymousVolumes().keepWritten(task.build());
  }

  private Path fromImage(String name, Instant modified) throws IOException {
    return Files.setLastModifiedTime(
        Files.writeString(data(DATA).resolve(name), "image"), FileTime.from(modified));
  }

  private List<String> listed() {
    return new DockerVolumeStore(
            api, _ -> {}, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty())
        .list().stream().map(VolumeStore.Volume::name).toList();
  }

  private List<String> deletions() {
    return docker.requests.stream()
        .filter(request -> request.is("DELETE", "/"))
        .map(Request::target)
        .toList();
  }

  private Path data(String volume) {
    return directory.resolve(volume).resolve("_data");
  }

  private String answer(Request request) {
    if (request.is("GET", "/containers/json")) {
      return "[" + container() + "]";
    }
    if (request.is("GET", "/containers/")) {
      return container();
    }
    if (request.is("GET", "/volumes/")) {
      return volume(request.target().substring("/volumes/".length()));
    }
    return "{\"Volumes\":[%s,%s]}".formatted(volume(DATA), volume(LOGS));
  }

  private String container() {
    return """
    {"Id":"c","Created":"%s","State":{"Running":true,"Status":"running","StartedAt":"%s"},
     "Config":{"Labels":{"com.docker.swarm.task.id":"t"}},
     "Mounts":[%s,%s,%s,{"Type":"bind","Destination":"/data/secret"}]}
    """
        .formatted(
            created, started, mount(DATA, "/data"), mount(LOGS, "/logs"), mount(TEMPORARY, "/tmp"));
  }

  private String mount(String volume, String target) {
    return """
    {"Name":"%s","Driver":"local","RW":true,"Source":"%s","Destination":"%s"}
    """
        .formatted(volume, data(volume), target);
  }

  private String volume(String name) {
    return "{\"Name\":\"%s\",\"Driver\":\"local\",\"Mountpoint\":\"%s\"}"
        .formatted(name, data(name));
  }
}

package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ImageVolumes;
import dev.swarm.v1.ImageVolumesRequest;
import dev.swarm.v1.InspectImagesRequest;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.v1.LocalImage;
import dev.swarm.v1.ResolveImageRequest;
import dev.swarm.worker.api.ImagePulls;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.os.MemoryDisk;
import docker.swarmkit.v1.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DockerImageStoreTest {
  @TempDir Path directory;
  private FakeDocker docker;
  private EngineApi api;
  private DockerImageStore images;

  @BeforeEach
  void start() throws IOException {
    docker = new FakeDocker(directory);
    api = new EngineApi(docker.address());
    ImageInventory inventory =
        new ImageInventory(api, new EngineDiskMonitor(), new MemoryDisk(), new SystemClock());
    images =
        new DockerImageStore(
            api,
            new TaskContainerClient(api),
            inventory,
            new EngineCallRunner(Runnable::run),
            new ImagePuller(
                api,
                inventory,
                NodeThreads::start,
                new SystemClock(),
                false,
                ImagePulls.UNWATCHED,
                Optional.empty()));
  }

  @AfterEach
  void stop() throws IOException {
    api.close();
    docker.close();
  }

  @Test
  void lookupSendsCredentialsAndLeavesArmUnconstrained() {
    serve(
        Map.of(
            "/distribution/web:latest/json",
            """
            {"Descriptor": {"digest": "sha256:ab"}, "Platforms": [
              {"architecture": "amd64", "os": "linux"},
              {"architecture": "arm", "os": "linux", "variant": "v7"}]}
            """));
    assertEquals(
        ImageLookup.newBuilder()
            .setDigest("sha256:ab")
            .addPlatforms(Platform.newBuilder().setOs("linux").setArchitecture("amd64"))
            .addPlatforms(Platform.newBuilder().setOs("linux"))
            .build(),
        resolve("docker.io/library/web", "e30="));
    assertTrue(docker.requests.getFirst().headers().contains("X-Registry-Auth: e30="));
  }

  @Test
  void registryErrorIsReportedButAStoppedEngineIsNot() throws IOException {
    serve(Map.of());
    assertEquals("not found", resolve("[::1]:5000/web:1", "").getError());
    docker.stop();
    assertEquals(ImageLookup.getDefaultInstance(), resolve("web:1", ""));
  }

  @Test
  void invalidImageOrCredentialsNeverReachTheEngine() {
    assertTrue(resolve("../info?", "").getError().contains("not a valid image reference"));
    assertEquals("the registry credentials are not in Base64", resolve("web", "a\nb").getError());
    assertEquals(List.of(), docker.requests);
  }

  @Test
  void inspectionReturnsTheImagesOfTagsAndOfTheRequestedTasks() {
    String image =
        """
        {"Id": "sha256:%s", "Os": "linux", "Architecture": "arm", "Variant": "v7", "Created": "%s"}
        """;
    serve(
        Map.of(
            "/images/web:1/json", image.formatted("new", "1970-01-01T01:00:02.000000001+01:00"),
            "/images/old/json", image.formatted("old", "0001-01-01T00:00:00Z"),
            "/containers/json",
                """
                [{"ImageID": "sha256:old", "Labels": {"com.docker.swarm.task.id": "t1"}},
                 {"ImageID": "sha256:deleted", "Labels": {"com.docker.swarm.task.id": "t2"}},
                 {"ImageID": "sha256:new", "Labels": {"com.docker.swarm.task.id": "other"}}]
                """));
    var request =
        InspectImagesRequest.newBuilder()
            .addAllTags(List.of("web:1", "absent:1"))
            .addAllTaskIds(List.of("t1", "t2", "t3"));
    LocalImage arm = LocalImage.newBuilder().setPlatform("linux/arm/v7").build();
    assertEquals(
        InspectImagesResponse.newBuilder()
            .putTags("web:1", arm.toBuilder().setId("new").setCreatedMillis(2000).build())
            .putTasks("t1", arm.toBuilder().setId("old").build())
            .putTasks("t2", LocalImage.newBuilder().setId("deleted").build())
            .build(),
        images.inspect(request.build()).toCompletableFuture().join());
  }

  private void serve(Map<String, String> bodies) {
    docker.answer =
        request ->
            Optional.ofNullable(bodies.get(request.target().split("\\?", 2)[0]))
                .map(Reply::ok)
                .or(() -> Optional.of(new Reply(404, "{\"message\":\"not found\"}")));
  }

  private ImageLookup resolve(String image, String auth) {
    var request = ResolveImageRequest.newBuilder().setImage(image).setRegistryAuth(auth).build();
    return images.resolve(request).toCompletableFuture().join();
  }

  @Test
  void volumesOfAMissingImageAreKnownOnlyAfterAPull() {
    ImageVolumesRequest.Builder request = ImageVolumesRequest.newBuilder().setImage("web:1");
    AtomicBoolean pulled = new AtomicBoolean();
    docker.answer =
        call -> {
          if (call.target().contains("/images/create")) {
            pulled.set(true);
            return Optional.of(FakeDocker.Reply.ok("{}"));
          }
          return Optional.of(
              pulled.get()
                  ? FakeDocker.Reply.ok(
                      "{\"Id\":\"sha256:ab\",\"Config\":{\"Volumes\":{\"/data\":{}}}}")
                  : new FakeDocker.Reply(404, "{\"message\":\"No such image\"}"));
        };
    assertEquals(
        ImageVolumes.State.UNKNOWN,
        images.volumesOf(request.build()).toCompletableFuture().join().getState());
    ImageVolumes found;
    do {
      found = images.volumesOf(request.setPull(true).build()).toCompletableFuture().join();
    } while (found.getState() == ImageVolumes.State.PULLING);
    assertEquals(List.of("/data"), found.getPathsList());
  }
}

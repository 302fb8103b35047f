package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProjectMountPreparerTest {
  private static final String ANONYMOUS = "a".repeat(64);

  @TempDir Path directory;
  private FakeDocker docker;
  private EngineApi api;
  private ProjectMountPreparer preparer;
  private final Task.Builder task = Task.newBuilder().setId("new").setServiceId("s").setSlot(1);

  private ResolvedTaskImages images = ResolvedTaskImages.AS_SPECIFIED;

  @BeforeEach
  void start() throws IOException {
    docker = new FakeDocker(directory);
    docker.answer = request -> Optional.of(FakeDocker.Reply.ok(answer(request)));
    api = new EngineApi(docker.address());
    preparer =
        new ProjectMountPreparer(
            new DockerVolumeStore(
                api,
                _ -> {},
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()),
            new TaskContainerClient(api));
    Files.createDirectories(data(ANONYMOUS));
    Files.createDirectories(data("kept"));
    task.getServiceAnnotationsBuilder().setName("web").putLabels(ProjectLabels.PROJECT, "shop");
    task.getSpecBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setType(Mount.Type.VOLUME)
        .setSource("kept")
        .setTarget("/uploads");
  }

  @AfterEach
  void stop() throws IOException {
    api.close();
    docker.close();
  }

  private Path data(String volume) {
    return directory.resolve(volume).resolve("_data");
  }

  private String answer(FakeDocker.Request request) {
    if (request.is("GET", "/containers/json")) {
      return """
      [{"State": "running", "Labels": {"com.docker.swarm.task.name": "web.1.old"},
        "Mounts": [{"Destination": "/uploads", "Name": "%s"}]}]\
      """
          .formatted(ANONYMOUS);
    }
    String name = request.target().contains(ANONYMOUS) ? ANONYMOUS : "kept";
    return """
    {"Name": "%s", "Driver": "local", "Mountpoint": "%s"}\
    """
        .formatted(name, data(name));
  }

  /** Creates a container, and returns whether the engine would fill its empty volume. */
  private boolean fills() {
    List<Mount> mounts = new ArrayList<>();
    preparer.createWith(
        task.build(),
        images,
        ready -> mounts.addAll(ready.getSpec().getContainer().getMountsList()));
    return !mounts.getFirst().getVolumeOptions().getNocopy();
  }

  @Test
  void emptyAnonymousVolumeIsTakenOverOnceSoThatLaterWritesArrive() throws IOException {
    task.getSpecBuilder()
        .getContainerBuilder()
        .getMountsBuilder(0)
        .getVolumeOptionsBuilder()
        .putLabels(ProjectLabels.ANONYMOUS, ProjectLabels.INHERITED);
    Object mounted = Files.getAttribute(data(ANONYMOUS), "fileKey");
    for (int attempt = 0; attempt < 2; attempt++) {
      preparer.createWith(task.build(), images, _ -> {});
      assertEquals(mounted, Files.getAttribute(data("kept"), "fileKey"));
    }
  }

  @Test
  void volumeIsFilledByANewConfigurationButNotByARestart() {
    assertTrue(fills());
    task.setId("after a crash");
    assertFalse(fills());
    task.getSpecBuilder().setForceUpdate(1);
    assertFalse(fills());
    task.getSpecBuilder().getContainerBuilder().addConfigsBuilder().setConfigId("an edited file");
    assertFalse(fills());
    task.getServiceAnnotationsBuilder().putLabels(ProjectLabels.RECREATED, "2");
    assertTrue(fills());
    task.getSpecBuilder().getContainerBuilder().addEnv("A=1");
    assertTrue(fills());
    task.setServiceId("after down and up");
    assertTrue(fills());
  }

  @Test
  void failedCreationLeavesTheFillingToTheNextTask() {
    assertThrows(
        EngineException.class,
        () ->
            preparer.createWith(
                task.build(),
                images,
                _ -> {
                  throw new EngineException("no space");
                }));
    assertTrue(fills());
  }

  @Test
  void taskOfAPlainServiceAlwaysFillsItsVolume() {
    task.getServiceAnnotationsBuilder().clearLabels();
    assertTrue(fills());
    assertTrue(fills());
  }

  @Test
  void anotherLocalNameOfTheImageIsNoNewConfiguration() {
    pullAs("127.0.0.1:40001/web");
    assertTrue(fills());
    pullAs("127.0.0.1:40002/web");
    assertFalse(fills());
  }

  @Test
  void recordWithTheLocalNameOfTheImageStillCounts() {
    task.getSpecBuilder().getContainerBuilder().setImage("127.0.0.1:40001/web");
    assertTrue(fills());
    pullAs("127.0.0.1:40001/web");
    assertFalse(fills());
  }

  private void pullAs(String localName) {
    String image = "pushed.swarm/web";
    task.getSpecBuilder().getContainerBuilder().setImage(image);
    images =
        new ResolvedTaskImages(
            Map.of(image, new ResolvedTaskImages.Image(localName, Optional.empty())));
  }
}

package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.host.tar.TarHeader;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("root")
class ClusterVolumeOwnerTest {
  private static final String UNCHANGED = "0:0 755";

  @TempDir Path directory;
  private final Task.Builder task = Task.newBuilder();
  private final Mount.Builder mount =
      task.getSpecBuilder().getContainerBuilder().addMountsBuilder();
  private volatile Optional<Reply> archive = Optional.of(Reply.ok(directoryHeader()));
  private FakeDocker docker;
  private EngineApi api;
  private Path volume;

  @BeforeEach
  void start() throws IOException {
    docker = new FakeDocker(directory);
    docker.answer =
        request ->
            request.target().contains("/archive")
                ? archive
                : Optional.of(Reply.ok("{\"Image\":\"sha256:1\"}"));
    api = new EngineApi(docker.address());
    assumeTrue(Files.getAttribute(directory, "unix:uid").equals(0), "needs root");
    volume = Files.createDirectories(directory.resolve("v1/rw"));
    Files.setAttribute(volume, "unix:mode", 0755);
    task.addClusterVolumesBuilder().setId("v1");
    mount.setType(Mount.Type.BIND).setSource(volume.toString()).setTarget("/data");
  }

  @AfterEach
  void stop() throws IOException {
    api.close();
    docker.close();
  }

  private static String directoryHeader() {
    TarHeader header = new TarHeader();
    header.bytes[TarHeader.TYPE] = '5';
    assertTrue(
        header.put(TarHeader.MODE, 0770)
            && header.put(TarHeader.UID, 999)
            && header.put(TarHeader.GID, 998)
            && header.put(TarHeader.CHECKSUM, header.checksum()));
    return new String(header.bytes, StandardCharsets.US_ASCII);
  }

  private String ownerAfterStart() throws IOException {
    new ClusterVolumeOwner(api).apply(task.build(), "c1");
    Map<String, Object> found = Files.readAttributes(volume, "unix:uid,gid,mode");
    int mode = (int) Files.getAttribute(volume, "unix:mode");
    return "%s:%s %o".formatted(found.get("uid"), found.get("gid"), mode & 07777);
  }

  private void assertHelperWasRemoved() {
    assertTrue(docker.requests.getLast().is("DELETE", "/containers/swarm-volume-owner-c1?v=1"));
  }

  @Test
  void newFileSystemGetsTheImagesOwnerAndKeepsItsPermissions() throws IOException {
    Files.createDirectory(volume.resolve("lost+found"));
    assertEquals("999:998 775", ownerAfterStart());
    assertHelperWasRemoved();
  }

  @Test
  void volumeWithDataOrWithAnOwnerIsUnchanged() throws IOException {
    Path data = Files.createFile(volume.resolve("rows"));
    assertEquals(UNCHANGED, ownerAfterStart());
    Files.delete(data);
    Files.setAttribute(volume, "unix:uid", 33);
    assertEquals("33:0 755", ownerAfterStart());
    assertEquals(List.of(), docker.requests);
  }

  @Test
  void readerAndOtherBindMountChangeNothing() throws IOException {
    mount.setReadonly(true);
    assertEquals(UNCHANGED, ownerAfterStart());
    mount.setReadonly(false);
    task.getClusterVolumesBuilder(0).setId("v2");
    assertEquals(UNCHANGED, ownerAfterStart());
  }

  @Test
  void taskStartsIfTheEngineCannotShowTheDirectory() throws IOException {
    for (int status : List.of(404, 500)) {
      archive = Optional.of(new Reply(status, "no"));
      assertEquals(UNCHANGED, ownerAfterStart());
      assertHelperWasRemoved();
    }
  }

  @Test
  void taskWaitsIfTheEngineDoesNotAnswer() {
    archive = Optional.empty();
    assertTrue(assertThrows(ApiException.class, this::ownerAfterStart).isUnanswered());
  }
}

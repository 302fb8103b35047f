package dev.swarm.compose.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.core.model.spec.ExternalMounts;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.testing.FakeProjectCluster;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobMountsTest {
  private static final String PROJECT =
      """
      == compose.yaml
      name: app
      services:
        web: {image: nginx, volumes: ["./data:/data", "./conf:/conf:ro"]}
      volumes: {unused: {}}
      == data/row
      == conf/file
      text
      """;
  private final FakeProjectCluster cluster = new FakeProjectCluster();
  @TempDir Path directory;

  /** The project's volume is on the node {@code n1}. */
  private TaskSpec job(String volume, String localNode) throws IOException {
    cluster.up(ComposeFixture.write(directory, PROJECT));
    cluster.listing.getCopiesBuilder(0).setNodeId("n1");
    JobMounts mounts =
        new JobMounts(
            ComposeFile.project(directory).variables(Map.of()).read().contents(),
            cluster,
            Optional.of(localNode).filter(id -> !id.isEmpty()));
    mounts.add(volume, directory);
    ServiceSpec.Builder job = ProjectJob.of(cluster.deployed.getFirst(), List.of());
    mounts.applyTo(job);
    return job.getTask();
  }

  @Test
  void localDirectoryIsCreatedReplacesTheServicesFilesAndPinsTheJob() throws IOException {
    TaskSpec job = job("./backup:/conf", "n1");
    assertTrue(Files.isDirectory(directory.resolve("backup")));
    assertEquals(List.of("node.id==n1"), job.getPlacement().getConstraintsList());
    assertEquals(
        List.of("app_dir-data", directory + "/backup"),
        job.getContainer().getMountsList().stream().map(Mount::getSource).toList());
    assertEquals(0, job.getContainer().getConfigsCount() + job.getContainer().getSecretsCount());
  }

  @Test
  void undeclaredVolumeIsNotExternal() throws IOException {
    TaskSpec job = job("other:/x", "");
    assertEquals(List.of(), ExternalMounts.of(cluster.deployed.getFirst().getAnnotations(), job));
  }

  @ParameterizedTest
  @CsvSource({"unused:/x, app_unused", "other:/x, other", "/x, ''", "/etc/ssl:/x:ro, /etc/ssl"})
  void remoteClientMountsVolumesAndReadOnlyNodePaths(String volume, String source)
      throws IOException {
    assertEquals(source, job(volume, "").getContainer().getMountsList().getLast().getSource());
  }

  @ParameterizedTest
  @CsvSource({
    "./backup:/x, '', cannot reach its files",
    "/srv/backup:/x, '', cannot reach its files",
    "./backup:/x, n2, which is on node one",
    "./data:/x, n1, keeps these files in volume app_dir-data",
    "./backup:x, n1, absolute target",
    "./backup:/x:fast, n1, not supported",
    "a/b:/x, n1, begin a path"
  })
  void mountThatIsInvalidOrWouldMissItsFilesIsRefused(String volume, String node, String error) {
    String message =
        String.valueOf(assertThrows(ComposeError.class, () -> job(volume, node)).getMessage());
    assertTrue(message.contains(error), message);
    assertFalse(Files.exists(directory.resolve("backup")));
  }
}

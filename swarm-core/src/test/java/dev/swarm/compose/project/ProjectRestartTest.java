package dev.swarm.compose.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.testing.FakeProjectCluster;
import dev.swarm.v1.ApplyDataResponse;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProjectRestartTest {
  private static final String MOUNTS =
      "'./www:/www/:ro', './inner:/www/inner:ro', './conf:/conf:ro'";

  @TempDir Path folder;
  private ProjectOptions options = ProjectOptions.DEFAULTS;
  private final List<String> warnings = new ArrayList<>();
  private final FakeProjectCluster cluster =
      new FakeProjectCluster() {
        @Override
        public void warn(String line) {
          warnings.add(line);
        }
      };

  @BeforeEach
  void deploy() throws IOException {
    write(MOUNTS, "== www/a\n1\n== www/b\n1\n== inner/c\n1\n== conf\n1\n");
    var _ = cluster.up(folder);
  }

  @Test
  void editedAddedAndDeletedFilesApply() throws IOException {
    write(MOUNTS, "== www/a\n2\n== www/d\n2\n== www/inner/hidden\n2\n== conf\n2\n");
    Files.delete(folder.resolve("www/b"));
    assertEquals("{/conf=2, /www/a=2, /www/d=2, /www/inner/c=1}", restart());
    assertEquals(List.of(), warnings);
  }

  @Test
  void specWithoutEditsStaysTheSame() throws IOException {
    write(MOUNTS + ", /cache", "");
    var _ = cluster.up(folder);
    ProjectRestart restart =
        new ProjectRestart(
            ComposeFile.project(folder).read().contents(),
            cluster.deployed,
            ProjectOptions.DEFAULTS,
            cluster);
    assertEquals(
        Map.of("app_web", cluster.deployed.getFirst()),
        restart.send(request -> ApplyDataResponse.getDefaultInstance()));
  }

  @Test
  void changedMountsDoNotApply() throws IOException {
    options = options.withConfirmed(); // without records, every source counts as edited
    write("'./other:/www:ro', './conf:/moved:ro', './data:/data'", "== other/a\n2\n== data/x\n2\n");
    assertEquals("{/conf=, /www/a=, /www/b=, /www/inner/c=}", restart());
    assertEquals(3, warnings.size());
    assertEquals(Map.of(), cluster.created);
  }

  @Test
  void removedMountAndMissingSourceKeepTheirFiles() throws IOException {
    write("'./www:/www/:ro', './conf:/conf:ro'", "== www/a\n2\n");
    Files.delete(folder.resolve("conf"));
    assertEquals("{/conf=, /www/a=2, /www/b=1, /www/inner/c=}", restart());
  }

  @Test
  void fileThatHasOutgrownAConfigNeedsConsent() throws IOException {
    Files.writeString(folder.resolve("conf"), "x".repeat(2 << 20));
    ComposeError refusal = assertThrows(ComposeError.class, this::restart);
    assertTrue(refusal.toString().contains("local edits to ./conf"), refusal::toString);

    options = options.withConfirmed();
    assertTrue(restart().startsWith("{/conf=,"));
    assertLinesMatch(List.of("web: .* ./conf, .*'swarm compose up web'"), warnings);
  }

  private void write(String mounts, String files) throws IOException {
    ComposeFixture.write(
        folder,
        "== compose.yaml\nname: app\nservices: {web: {image: a, volumes: ["
            + mounts
            + "]}}\n"
            + files);
  }

  /** Returns the content that was sent for each file of the task. */
  private String restart() throws IOException {
    Map<String, ServiceSpec> specs =
        new ProjectRestart(
                ComposeFile.project(folder).read().contents(), cluster.deployed, options, cluster)
            .send(request ->
                ApplyDataResponse.newBuilder()
                    .setId(request.getConfig().getData().toStringUtf8().strip())
                    .build());
    Map<String, String> files = new TreeMap<>();
    specs.values().stream()
        .flatMap(spec -> TaskFiles.configs(spec.getTask()).stream())
        .forEach(config ->
            files.put(Path.of(config.getFile().getName()).toString(), config.getConfigId()));
    return files.toString();
  }
}

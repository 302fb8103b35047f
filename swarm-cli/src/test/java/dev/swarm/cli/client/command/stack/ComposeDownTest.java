package dev.swarm.cli.client.command.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.daemon.InProcessNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Removes projects by their name, in a directory without their files. */
final class ComposeDownTest {
  private static final String SERVICE =
      "{image: a, volumes: [%s], deploy: {update_config: {monitor: 10ms},"
          + " placement: {constraints: [node.role==worker]}}}";

  @TempDir Path folder;
  private StackTestCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster =
        new StackTestCluster(
            folder, (engine, node) -> new VolumeEngine(engine, folder.resolve(node + "-volumes")));
    Files.createDirectories(folder.resolve("checkout/uploads"));
    Files.createDirectories(folder.resolve("empty"));
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  private static String project(String mounts, String volumes) {
    return "services: {db: %s}\nvolumes: {%s}\n".formatted(SERVICE.formatted(mounts), volumes);
  }

  private void write(String file) throws IOException {
    Files.writeString(folder.resolve("checkout/compose.yaml"), file);
  }

  private void up(String name, String file) throws IOException {
    write(file);
    succeeds(compose("checkout", name, "up --pull=never --yes"));
  }

  private Outcome compose(String directory, String name, String words) {
    String line =
        "compose -p %s --project-directory=%s %s".formatted(name, folder.resolve(directory), words);
    return cluster.run("", line.split(" "));
  }

  private Outcome down(String name, String words) {
    return compose("empty", name, "down " + words);
  }

  private static String succeeds(Outcome outcome) {
    assertEquals(0, outcome.code(), outcome.out() + outcome.err());
    return outcome.out() + outcome.err();
  }

  /** Omits the random part of an anonymous volume's name. */
  private List<String> volumes() throws IOException {
    return cluster
        .get("swarm", "volumes")
        .path("Volumes")
        .valueStream()
        .map(copy -> copy.path("Name").asText().replaceFirst("_anon-.*", "_anon"))
        .toList();
  }

  private JsonNode record(String name) throws IOException {
    try (ApiClient api = cluster.api()) {
      return api.get(RequestTarget.of("swarm", "volumes").with("composeProject", name))
          .path("Project");
    }
  }

  @Test
  void deletesDeclaredAndAnonymousVolumesButNoCopiedDirectoryOrOtherStacksVolume()
      throws IOException {
    String file = project("'data:/data', /cache, './uploads:/uploads'", "data: {}");
    up("pr-1", file);
    up("pr-10", project("'data:/data'", "data: {}"));
    up("pr-1_eu", project("'data:/data'", "data: {}"));

    String printed = succeeds(down("pr-1", "-v --rmi=all"));

    assertTrue(printed.contains("Keeping volume pr-1_dir-uploads on worker"), printed);
    assertEquals(List.of("pr-10_data", "pr-1_dir-uploads", "pr-1_eu_data"), volumes());
    assertEquals(List.of("Stack"), record("pr-1").propertyStream().map(Map.Entry::getKey).toList());
    succeeds(down("pr-1", "-v --rmi=all"));
    assertEquals(3, volumes().size());
  }

  @Test
  void deletesTheAnonymousVolumeOfAJob() throws IOException {
    up(
        "pr-1",
        "services: {migrate: {image: job, volumes: [/tmp], deploy: {mode: replicated-job}}}");
    InProcessNodes.await(
        "the job has run", () -> cluster.events.contains("pr-1_migrate completed"));
    assertEquals(List.of("pr-1_anon"), volumes());

    succeeds(down("pr-1", "-v"));

    assertEquals(List.of(), volumes());
  }

  @Test
  void recordOutlivesTheServicesAndTheDeclaration() throws IOException {
    up("pr-1", project("'old:/old', /cache", "old: {}"));
    up("pr-1", project("'data:/data', /cache", "data: {}"));
    succeeds(down("pr-1", ""));
    assertEquals(List.of("pr-1_anon", "pr-1_data", "pr-1_old"), volumes());

    succeeds(down("pr-1", "-v"));

    assertEquals(List.of(), volumes());
  }

  @Test
  void volumeThatBecameExternalIsKept() throws IOException {
    String mounts = "'va:/a', 'vb:/b', 'vc:/c', 'vd:/d'";
    String a = "va: {external: true, name: app_va}";
    String b = "vb: {external: true, name: app_vb}";
    up("app", project(mounts, "va: {}, vb: {}, vc: {}, vd: {}"));
    up("app", project("'vb:/b', 'vc:/c', 'vd:/d'", a + ", vb: {}, vc: {}, vd: {}"));
    // A stack's deploy records nothing.
    cluster.deploy(
        "app",
        project("'vb:/b', 'vc:/c', 'vd:/d'", b + ", vc: {}, vd: {}"),
        "--resolve-image=never",
        "--yes");
    succeeds(down("app", ""));
    // This edit was never deployed.
    write(project("'vc:/c'", "vc: {external: true, name: app_vc}"));

    succeeds(compose("checkout", "app", "down -v"));

    assertEquals(List.of("app_va", "app_vb", "app_vc"), volumes());
  }

  @Test
  void previewThatDeclaresProductionsVolumesKeepsThemWhileProductionIsDown() throws IOException {
    up("shop", project("'data:/data', 'media:/media'", "data: {}, media: {name: media}"));
    succeeds(down("shop", ""));
    up(
        "pr-1",
        project(
            "'data:/data', 'media:/media', 'own:/own'",
            "data: {name: shop_data}, media: {name: media}, own: {name: custom}"));

    String printed = succeeds(down("pr-1", "-v"));

    assertTrue(printed.contains("shop_data on worker, because it belongs to stack shop"), printed);
    assertTrue(printed.contains("media on worker, because project shop declares it"), printed);
    // Without a record, the files decide.
    succeeds(compose("checkout", "pr-1", "down -v"));
    assertEquals(List.of("media", "shop_data"), volumes());
  }

  @Test
  void downOfAServiceDeletesOnlyTheVolumesThatNoOtherServiceMounts() throws IOException {
    up(
        "app",
        "services: {db: %s, web: %s}\nvolumes: {data: {}, both: {}}"
            .formatted(
                SERVICE.formatted("'data:/data', 'both:/both', /cache"),
                SERVICE.formatted("'both:/both'")));

    succeeds(down("app", "-v db"));

    assertEquals(List.of("app_both"), volumes());
    assertEquals(1, down("app", "--rmi=local web").code());
  }

  @Test
  void projectWithoutARecordIsLeftAsItIs() throws IOException {
    String file = project("'data:/data'", "data: {}");
    cluster.deploy("app", file, "--resolve-image=never");

    Outcome refused = down("app", "-v");

    assertTrue(refused.err().contains("no deploy has recorded them"), refused.err());
    assertEquals(1, cluster.get("services").size());
    write(file);
    succeeds(down("app", "-v --file=" + folder.resolve("checkout/compose.yaml")));
    assertEquals(List.of(), volumes());
  }

  @Test
  void currentCopyStaysUntilTheCopyWithOtherWritesIsDeleted() throws IOException {
    String file = project("'data:/data'", "data: {}");
    up("pr-1", file);
    write(file.replace("==worker", "==manager"));
    succeeds(compose("checkout", "pr-1", "up --pull=never --yes --leave-volumes"));

    Outcome failed = down("pr-1", "-v");

    assertEquals(1, failed.code(), failed.out());
    assertTrue(failed.err().contains("remove volume pr-1_data on node worker"), failed.err());
    assertEquals(List.of("pr-1_data", "pr-1_data"), volumes());
    succeeds(cluster.run("", "volume", "rm", "--force", "--node=worker", "pr-1_data"));
    succeeds(down("pr-1", "-v"));
    assertEquals(List.of(), volumes());
  }

  @Test
  void volumesOfAnUnreachableNodeFailTheCommandUntilItIsRepeatedAfterTheNodesReturn()
      throws IOException {
    up("pr-1", project("'data:/data', /cache", "data: {}"));
    succeeds(down("pr-1", ""));
    cluster.stopWorker();

    Outcome failed = down("pr-1", "-v");

    assertEquals(1, failed.code(), failed.out());
    assertTrue(
        failed.err().contains("cannot remove volume pr-1_data on node worker"), failed.err());
    cluster.startWorker();
    InProcessNodes.await("the volumes are deleted", () -> down("pr-1", "-v").code() == 0);
    assertEquals(List.of(), volumes());
    assertFalse(Files.exists(folder.resolve("worker-volumes/pr-1_data")));
  }
}

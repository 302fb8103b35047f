package dev.swarm.node;

import static dev.swarm.node.DirectoryProjectCluster.content;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.project.ProjectRestart;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.host.tar.PipedContent;
import dev.swarm.host.tar.TarEncoder;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.testing.FakeProjectCluster;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.FileState;
import dev.swarm.v1.FileSurvey;
import dev.swarm.v1.FileSync;
import dev.swarm.v1.SentFiles;
import dev.swarm.worker.os.files.TarArchive;
import dev.swarm.worker.os.files.TreePatcher;
import dev.swarm.worker.os.files.TreeSurvey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends a project's local edits to a real directory, which stands for the volume. */
@EnabledForJreRange(min = JRE.JAVA_25)
class ProjectEditsTest {
  private static final List<String> DIFFERENT =
      List.of("web: not updated (keeps its own version of ./code)");

  @TempDir Path folder;
  private Path local;
  private Path volume;
  private DirectoryProjectCluster cluster;

  @BeforeEach
  void writeProject() throws IOException {
    local = Files.createDirectory(folder.resolve("code"));
    volume = folder.resolve("volume");
    cluster = new DirectoryProjectCluster(volume);
    ComposeFixture.write(
        folder, "== compose.yaml\nservices: {web: {image: web, volumes: ['./code:/code']}}");
  }

  private String refusal() {
    return String.valueOf(assertThrows(ComposeError.class, () -> cluster.up(folder)).getMessage());
  }

  private void up(List<String> send, List<String> skip) throws IOException {
    var _ =
        cluster.up(
            folder,
            new ProjectOptions(
                false,
                false,
                send.stream().map(local::resolve).toList(),
                skip.stream().map(local::resolve).toList()));
  }

  @Test
  void editsArriveAndTheTasksWritesStay() throws IOException {
    ComposeFixture.write(
        local, "== edited\n1\n== theirs\n1\n== old/gone\n1\n== was-file\n1\n== was-dir/a\n1");
    var _ = cluster.up(folder);
    ComposeFixture.write(volume, "== theirs\ntask\n== old/upload\ntask");
    Files.setPosixFilePermissions(
        volume.resolve("edited"), PosixFilePermissions.fromString("rw-rw----"));
    for (String path : List.of("old/gone", "old", "was-file", "was-dir/a", "was-dir")) {
      Files.delete(local.resolve(path));
    }
    ComposeFixture.write(local, "== edited\n2\n== was-file/deep/b\n2\n== was-dir\n2");
    Files.createSymbolicLink(local.resolve("link"), Path.of("edited"));
    assertTrue(local.resolve("theirs").toFile().setExecutable(true));
    assertTrue(
        cluster
            .up(folder)
            .changes()
            .getFirst()
            .matches("web: updated \\(\\d+ files sent, 2 files deleted, not restarted\\)"));
    assertEquals(
        "{edited=2, link=-> edited, old/upload=task, theirs=task, was-dir=2, was-file/deep/b=2}",
        content(volume).toString());
    assertEquals(
        "rw-rw----",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(volume.resolve("edited"))));
    assertTrue(Files.isExecutable(volume.resolve("theirs")));
    assertEquals(DIFFERENT, cluster.up(folder).changes());
  }

  @Test
  void restartRefusesToLeaveOutEditsUnlessTheyAreSkipped() throws IOException {
    var _ = cluster.up(folder);
    ComposeFixture.write(local, "== added\n1");
    ComposeError refusal = assertThrows(ComposeError.class, () -> restart(List.of()));
    assertTrue(refusal.toString().contains("No service was changed"), refusal::toString);

    restart(List.of(local));
    assertEquals("{}", content(volume).toString());
  }

  private void restart(List<Path> skip) throws IOException {
    var _ =
        new ProjectRestart(
                ComposeFile.project(folder).name("app").read().contents(),
                cluster.deployed,
                new ProjectOptions(false, false, List.of(), skip),
                cluster)
            .send(request -> ApplyDataResponse.getDefaultInstance());
  }

  @Test
  void conflictChangesNothingUntilTheUserChooses() throws IOException {
    ComposeFixture.write(local, "== a\n1\n== b\n1\n== c\n1");
    var _ = cluster.up(folder);
    ComposeFixture.write(volume, "== a\ntask\n== b\ntask");
    ComposeFixture.write(local, "== a\n2\n== b\n2\n== c\n2");
    assertTrue(
        refusal().matches(".*: ./code/a, ./code/b changed both .*--send.*--skip.*"), refusal());
    assertEquals("{a=task, b=task, c=1}", content(volume).toString());
    up(List.of("a"), List.of("b"));
    assertEquals("{a=2, b=task, c=2}", content(volume).toString());
    assertEquals(DIFFERENT, cluster.up(folder).changes());
    assertEquals("{a=2, b=task, c=2}", content(volume).toString());
  }

  @Test
  void directoryThatWasEmptyIsDataUntilTheUserSendsIt() throws IOException {
    var _ = cluster.up(folder);
    ComposeFixture.write(local, "== rows\nlocal");
    assertTrue(refusal().contains("pass --send ./code"), refusal());
    assertEquals(Map.of(), content(volume));
    ComposeFixture.write(volume, "== rows\ntask");
    assertLinesMatch(
        List.of("./code differs .* ./code/rows.* not sent.*"), cluster.up(folder).warnings());
    assertEquals("{rows=task}", content(volume).toString());
    up(List.of(""), List.of());
    assertEquals(content(local), content(volume));
  }

  @Test
  void checkoutThatLacksTheFilesDeletesNothing() throws IOException {
    ComposeFixture.write(local, "== main\n1\n== upload\n1");
    var unused = cluster.up(folder);
    Files.delete(local.resolve("upload"));
    SentFiles.Builder foreign = SentFiles.parseFrom(cluster.record).toBuilder();
    foreign.getFilesBuilderList().forEach(file -> file.setCheckout(1));
    cluster.record = foreign.build().toByteString();
    assertLinesMatch(List.of(".* held back .*./code/upload.*"), cluster.up(folder).warnings());
    Files.delete(local.resolve("main"));
    unused = cluster.up(folder);
    assertEquals("{main=1, upload=1}", content(volume).toString());
  }

  @Test
  void editNeverLeavesTheVolume() throws IOException {
    ComposeFixture.write(local, "== dir/a\n1");
    var _ = cluster.up(folder);
    Path outside = Files.move(volume.resolve("dir"), folder.resolve("outside"));
    Files.createSymbolicLink(volume.resolve("dir"), outside);
    ComposeFixture.write(local, "== dir/a\n2");
    assertTrue(refusal().contains("./code/dir/a changed both"));
    assertThrows(ComposeError.class, () -> up(List.of("dir/a"), List.of()));
    for (String path : List.of("../outside/a", "/", "dir/..")) {
      FileSync.Builder hostile = FileSync.newBuilder();
      hostile
          .addChangesBuilder()
          .setPath(ByteString.copyFromUtf8(path))
          .setOverwrite(true)
          .getAfterBuilder()
          .setKind(FileState.Kind.DIRECTORY);
      try (TreePatcher patcher = new TreePatcher(volume, hostile.build())) {
        assertThrows(IOException.class, () -> patcher.apply(InputStream.nullInputStream()));
      }
    }
    FileSurvey.Builder survey = FileSurvey.newBuilder();
    survey.addQueriesBuilder().setPath(ByteString.copyFromUtf8("dir/a"));
    assertEquals(
        FileState.Kind.ABSENT, TreeSurvey.of(volume, survey.build()).getStates(0).getKind());
    survey.addQueriesBuilder().setPath(ByteString.copyFromUtf8("../outside/a"));
    assertThrows(IOException.class, () -> TreeSurvey.of(volume, survey.build()));
    assertEquals("{a=1}", content(outside).toString());
  }

  @Test
  void firstCopyKeepsLinksAndOmitsOnlyTheNestedVolume() throws IOException {
    ComposeFixture.write(local, "== data/inner\n1\n== src/data/kept\n1");
    Files.createLink(local.resolve("second"), local.resolve("src/data/kept"));
    try (InputStream archive =
        PipedContent.of(out -> {
          TarEncoder tar = new TarEncoder(out, false);
          LocalTree.archive(local, "", List.of(local.resolve("data")), tar);
          tar.finish();
        })) {
      Files.copy(archive, folder.resolve("first.tar"));
    }
    // Root owns a mount point. Unlike a node, tar can extract it as another user.
    Process extraction =
        new ProcessBuilder("tar", "-xf", folder.resolve("first.tar").toString())
            .directory(Files.createDirectory(volume).toFile())
            .start();
    assertEquals(0, extraction.onExit().join().exitValue());
    assertEquals("{second=1, src/data/kept=1}", content(volume).toString());
    assertTrue(Files.isSameFile(volume.resolve("second"), volume.resolve("src/data/kept")));
    assertTrue(Files.isDirectory(volume.resolve("data")));
    try (InputStream broken =
        PipedContent.of(out ->
            LocalTree.archive(
                folder.resolve("missing"), "", List.of(), new TarEncoder(out, false)))) {
      assertThrows(IOException.class, broken::readAllBytes);
    }
  }

  /**
   * Each up either refuses and changes nothing, or changes exactly the files that were edited
   * locally.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void randomEditsNeverOverwriteAWrite(long seed) throws IOException {
    Random random = new Random(seed);
    ComposeFixture.write(local, "== keep\n1");
    var _ = cluster.up(folder);
    Map<String, String> sent = content(local);
    for (int step = 0; step < 25; step++) {
      for (Path root : List.of(local, random.nextBoolean() ? local : volume)) {
        String path = List.of("a", "b", "d/a", "d/e/f", "g/h").get(random.nextInt(5));
        if (random.nextInt(3) == 0) {
          Files.deleteIfExists(root.resolve(path));
        } else {
          ComposeFixture.write(root, "== " + path + "\n" + random.nextLong());
        }
      }
      Map<String, String> before = content(volume);
      Map<String, String> now = content(local);
      Map<String, String> expected = new TreeMap<>(before);
      List<String> conflicts = new ArrayList<>();
      for (String path :
          Stream.concat(sent.keySet().stream(), now.keySet().stream()).distinct().toList()) {
        if (Objects.equals(sent.get(path), now.get(path))
            || Objects.equals(before.get(path), now.get(path))) {
          continue;
        }
        if (Objects.equals(sent.get(path), before.get(path))) {
          expected.compute(path, (key, old) -> now.get(path));
        } else {
          conflicts.add(path);
        }
      }
      if (!conflicts.isEmpty()) {
        assertTrue(refusal().contains(conflicts.getFirst()));
        assertEquals(before, content(volume));
      }
      up(List.of(), conflicts);
      assertEquals(expected, content(volume));
      sent = now;
    }
  }

  private static void chmod(Path directory, String mode) throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(mode));
  }

  private static String modeOf(Path directory) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
  }

  @Test
  void directoryModeIsSentIfThisCheckoutChangedItAndNoTaskHas() throws IOException {
    ComposeFixture.write(local, "== uploads/a\n1\n== cache/a\n1");
    var _ = cluster.up(folder);
    chmod(volume.resolve("cache"), "rwx------");
    assertEquals(List.of("web: unchanged"), cluster.up(folder).changes());

    for (String directory : List.of("", "uploads", "cache")) {
      chmod(local.resolve(directory), "rwxrwxrwx");
    }
    ProjectDeploy deploy = cluster.up(folder);

    assertLinesMatch(List.of("web: updated .directory permissions sent.*"), deploy.changes());
    assertLinesMatch(
        List.of(".* of ./code/cache are not sent, because a task has changed them.*"),
        deploy.warnings());
    assertEquals("rwxrwxrwx", modeOf(volume));
    assertEquals("rwxrwxrwx", modeOf(volume.resolve("uploads")));
    assertEquals("rwx------", modeOf(volume.resolve("cache")));
  }

  @Test
  @ResourceLock(Resources.SYSTEM_PROPERTIES)
  void directoriesFromAMacAreWritableByAllUsers() throws IOException {
    ComposeFixture.write(local, "== uploads/a\n1");
    // A first deploy loads the classes that check the real system.
    new FakeProjectCluster().up(folder);
    FakeProjectCluster fromMac = new FakeProjectCluster();
    String system = System.setProperty("os.name", "Mac OS X");
    try {
      fromMac.up(folder);
    } finally {
      System.setProperty("os.name", system);
    }
    InputStream sent = Objects.requireNonNull(fromMac.created.get("app_dir-code")).newInput();
    assertTrue(FileSync.parseDelimitedFrom(sent).getRecord().size() > 0);
    TarArchive.extract(sent, Files.createDirectory(volume), false);

    assertEquals("rwxrwxrwx", modeOf(volume));
    assertEquals("rwxrwxrwx", modeOf(volume.resolve("uploads")));
    assertEquals("rw-r--r--", modeOf(volume.resolve("uploads/a")));
  }
}

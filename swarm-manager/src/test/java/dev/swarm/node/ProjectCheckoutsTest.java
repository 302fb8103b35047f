package dev.swarm.node;

import static dev.swarm.node.DirectoryProjectCluster.content;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.sync.ProjectCopies;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.testing.TestSuite;
import dev.swarm.v1.SentFiles;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deploys one project from several git checkouts, while tasks write and commands fail. */
@EnabledForJreRange(min = JRE.JAVA_25)
class ProjectCheckoutsTest {
  private static final List<String> UNCHANGED = List.of("web: unchanged");

  @TempDir Path folder;
  private Path volume;
  private Path first;
  private DirectoryProjectCluster cluster;

  @BeforeEach
  void writeProject() throws IOException {
    volume = folder.resolve("volume");
    cluster = new DirectoryProjectCluster(volume);
    first = checkout("first", "== key\nlive\n== main.py\n1");
  }

  /** Replaces any checkout of that name. Git ignores all files but {@code *.py}. */
  private Path checkout(String name, String files) throws IOException {
    run(folder, "rm -rf " + name);
    Path root = folder.resolve(name);
    ComposeFixture.write(
        root,
        """
        == compose.yaml
        services: {web: {image: web, volumes: ['./data:/data']}}
        == .gitignore
        data/*
        !data/*.py
        """);
    write(root, files);
    run(root, "git init -q && git add -A");
    return root;
  }

  private static void write(Path checkout, String files) throws IOException {
    ComposeFixture.write(checkout.resolve("data"), files);
  }

  private static void run(Path directory, String script) throws IOException {
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", script).directory(directory.toFile());
    shell.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    assertEquals(0, shell.start().onExit().join().exitValue(), script);
  }

  private ProjectDeploy up(Path checkout, String... flags) throws IOException {
    Function<String, List<Path>> paths =
        name ->
            Stream.of(flags)
                .filter(flag -> flag.startsWith(name))
                .map(flag -> checkout.resolve(flag.substring(name.length())))
                .toList();
    return cluster.up(
        checkout,
        new ProjectOptions(
            false,
            false,
            paths.apply("--send="),
            paths.apply("--skip="),
            paths.apply("--replace="),
            List.of(flags).contains("--yes")));
  }

  private void assertRejected(String part, Path checkout, String... flags) throws IOException {
    Map<String, String> before = content(volume);
    String message =
        String.valueOf(assertThrows(ComposeError.class, () -> up(checkout, flags)).getMessage());
    assertTrue(message.contains(part), message);
    assertEquals(before, content(volume));
  }

  private void assertVolume(String files) throws IOException {
    assertEquals(files, content(volume).toString());
  }

  private static void assertHeld(String names, ProjectDeploy deploy) {
    assertLinesMatch(List.of(".* held back the changes to " + names + ": .*"), deploy.warnings());
  }

  private List<String> down(Path checkout) throws IOException {
    return ProjectCopies.differences(
        ComposeFile.project(checkout).variables(Map.of()).read().contents(), "app", cluster);
  }

  /** Returns a checkout without git history, whose files are newer than any deploy. */
  private Path copy(String name, String files) throws IOException {
    Path root = checkout(name, files);
    run(root, "rm -rf .git && find . -exec touch -t 209901010000 {} +");
    return root;
  }

  @Test
  void copyWithAReplacedFileNeedsConsent() throws IOException {
    cluster.storesCheckouts = true;
    up(copy("one", "== main.py\n1"));
    up(copy("two", "== main.py\n2"));
    up(copy("three", "== main.py\n3"));

    Path old = copy("old", "== new.py\nedit\n== main.py\n1");
    assertRejected("main.py", old);
    up(old, "--yes");
    assertVolume("{main.py=1, new.py=edit}");
  }

  private void downgradeRecord() throws IOException {
    SentFiles.Builder record = SentFiles.parseFrom(cluster.record).toBuilder();
    record
        .getFilesBuilderList()
        .forEach(file -> file.clearCheckout().clearGit().getStateBuilder().clearModified());
    cluster.record = record.build().toByteString();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ignoredFileBelongsToTheCheckoutThatSentIt(boolean oldRecord) throws IOException {
    up(first);
    if (oldRecord) {
      downgradeRecord();
    }
    Path second = checkout("second", "== main.py\n2");
    assertHeld("./data/key", up(second));
    Files.copy(first.resolve("data/key"), second.resolve("data/key"));
    assertEquals(UNCHANGED, up(second).changes());
    write(second, "== key\ntest\n== key-wal\ntest");
    assertRejected("./data/key, ./data/key-wal", second);
    assertRejected("--yes", second, "--skip=data/key");
    assertHeld("./data/key, ./data/key-wal", up(second, "--skip=data/key", "--skip=data/key-wal"));
    up(second, "--skip=data");
    up(second, "--yes");
    assertVolume("{key=live, main.py=2}");
    up(first);
    write(first, "== key\nrotated");
    up(first);
    assertVolume("{key=rotated, main.py=1}");
    Files.delete(second.resolve("data/key-wal"));
    up(second, "--send=data/key");
    assertHeld("./data/key", up(first, "--yes"));
    assertVolume("{key=test, main.py=1}");
  }

  @ParameterizedTest
  @CsvSource({"key, key-wal", "key-wal, key", "key-wal, key-journal"})
  void noFileOfALocalDatabaseJoinsOneThatATaskHasWritten(String written, String edited)
      throws IOException {
    up(first);
    ComposeFixture.write(volume, "== " + written + "\ntask");
    Map<String, String> expected = new TreeMap<>(content(volume));
    expected.put("main.py", "2");
    write(first, "== main.py\n2\n== " + edited + "\ndevelopment");

    String warnings = up(first, "--yes").warnings().toString();

    assertTrue(warnings.contains("held back the changes to ./data/" + edited + ":"), warnings);
    assertEquals(expected, content(volume));
  }

  @Test
  void cleanedOrNewlyClonedCheckoutAtTheSamePathKeepsTheData() throws IOException {
    Files.createDirectory(first.resolve("data/empty"));
    up(first);
    run(first, "git clean -qfdx");
    assertHeld("./data/empty, ./data/key", up(first));
    assertHeld(
        "./data/empty, ./data/key", up(checkout("first", "== key\ntest\n== main.py\n2"), "--yes"));
    assertVolume("{key=live, main.py=2}");
  }

  @Test
  void withoutARepositoryAnotherCopySendsEditsButNoDeletions() throws IOException {
    run(first, "rm -rf .git");
    up(first);
    run(folder, "cp -a first second && cd second/data && rm key && echo 2 >main.py");
    assertHeld("./data/key", up(folder.resolve("second")));
    assertVolume("{key=live, main.py=2}");
    write(first, "== main.py\n3");
    up(first);
    assertVolume("{key=live, main.py=3}");
  }

  @Test
  void applicationsOwnRepositoryIsData() throws IOException {
    String nest =
        "git rm -qrf --ignore-unmatch --cached data && echo data/ >.gitignore && cd data && git"
            + " init -q && git add -A";
    run(first, nest);
    up(first);
    Path second = checkout("second", "== key\ntest");
    run(second, nest);
    assertFalse(up(second, "--yes").plan().getChanged());
    assertEquals("live", Files.readString(volume.resolve("key")).strip());
  }

  @Test
  void buildOutputIsSentByItsCheckoutOrOnRequestAndDeletionsAreNamed() throws IOException {
    write(first, "== dist/a\n1");
    up(first);
    run(first, "mv data/dist/a data/dist/b");
    ProjectDeploy plan = cluster.plan(first, ProjectOptions.DEFAULTS);
    assertTrue(plan.plan().getChanged());
    assertLinesMatch(List.of(".*gets 1 changed file; deletes ./data/dist/a"), plan.planNotes());
    assertLinesMatch(List.of(".* deletes ./data/dist/a from .*"), plan.warnings());
    assertEquals(
        List.of("web: updated (1 file sent, 1 file deleted, not restarted)"), up(first).changes());
    for (String name : List.of("c", "d")) {
      up(checkout("ci", "== new.py\n1\n== dist/" + name + "\n1"), "--send=data/dist");
      assertVolume("{dist/" + name + "=1, key=live, new.py=1}");
    }
  }

  @Test
  void newCloneFailsInsteadOfDeployingWithoutItsBuildOutput() throws IOException {
    write(first, "== dist/app\n1");
    up(first);
    Path clone = checkout("ci", "== main.py\n2\n== dist/app\n2");

    assertRejected("held back the changes to ./data/dist/app", clone);

    up(clone, "--send=data/dist");
    assertVolume("{dist/app=2, key=live, main.py=2}");
  }

  @Test
  void volumeWithoutARecordNeedsAChoiceOnlyIfItDiffers() throws IOException {
    up(first);
    cluster.record = ByteString.EMPTY;
    up(first);
    write(first, "== main.py\n2");

    assertRejected("has no record of what was sent", first);

    up(first, "--skip=data");
    up(first);
    assertVolume("{key=live, main.py=1}");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sendingADirectoryNeverMixesStatesUnlessAsked(boolean imported) throws IOException {
    up(first);
    if (imported) {
      cluster.record = ByteString.EMPTY;
    }
    ComposeFixture.write(volume, "== key\ntask\n== wal/2\ntask");
    Files.createDirectories(volume.resolve("mount/point"));
    assertRejected("only the volume has ./data/wal. ", first, "--send=data");
    assertEquals(
        List.of("web: updated (new tasks, 1 file sent)"),
        up(first, "--send=data", "--skip=data/wal").changes());
    assertVolume("{key=live, main.py=1, wal/2=task}");
  }

  @Test
  void rebuiltDirectoryBesideTheProjectIsStillSent() throws IOException {
    Path project =
        ComposeFixture.write(
            first.resolve("deploy"),
            "== compose.yaml\nservices: {web: {image: web, volumes: ['../data:/data']}}");
    up(project);
    run(first, "mv data old; mkdir data; echo 2 >data/key");
    up(project);
    assertVolume("{key=2}");
  }

  @Test
  void wholeCheckoutGetsAnotherClonesCodeAndKeepsItsIgnoredFiles() throws IOException {
    String project = "== compose.yaml\nservices: {web: {image: web, volumes: ['.:/app']}}";
    up(ComposeFixture.write(first, project));
    assertLinesMatch(
        List.of(".* deletes ./.git/objects/.*", ".* held back the changes to ./data/key: .*"),
        up(ComposeFixture.write(checkout("second", "== main.py\n2"), project)).warnings());
    assertEquals("{key=live, main.py=2}", content(volume.resolve("data")).toString());
  }

  @Test
  void longListOfTheTasksFilesHidesNoOtherDirectory() throws IOException {
    write(first, "== a/seed\n1\n== b/seed\n1");
    up(first);
    run(volume, "echo task >key; echo task >b/wal; cd a; touch $(seq 300)");
    assertRejected("only the volume has ./data/b/wal. ", first, "--send=data", "--skip=data/a");
  }

  @Test
  void replacementNeedsStoppedTasksAndAWholeSource() throws IOException {
    up(first);
    ComposeFixture.write(volume, "== wal\ntask");
    assertRejected("not the source", first, "--replace=data/key");
    assertRejected("choose one", first, "--replace=data", "--skip=data/key");
    cluster.listing.getCopiesBuilder(0).setInUse(true);
    assertRejected("swarm compose stop", first, "--replace=data");
    cluster.listing.getCopiesBuilder(0).setInUse(false);
    assertEquals(
        List.of("web: updated (new tasks, ./data replaced)"),
        up(first, "--replace=data").changes());
    assertLinesMatch(
        List.of(".* app_dir-data-replaced-2.*"), up(first, "--replace=data").warnings());
    assertEquals(UNCHANGED, up(first).changes());
  }

  @Test
  void nodeThatIgnoresARequestFailsTheDeployAndKeepsItsFiles() throws IOException {
    up(first);
    Map<String, String> before = DirectoryProjectCluster.content(volume);
    cluster.old = true;
    for (String flag : List.of("--send=data", "--replace=data")) {
      IOException failure = assertThrows(IOException.class, () -> up(first, flag));
      assertEquals(
          "the node of volume app_dir-data ignored the request; upgrade its daemon",
          failure.getMessage());
    }
    assertEquals(before, DirectoryProjectCluster.content(volume));
  }

  @Test
  void upAndDownReportWritesThatKeepTheSizeAndMissingDirectories() throws IOException {
    write(first, "== pages\n" + "a".repeat(10_000));
    up(first);
    assertEquals(List.of(), down(first));
    ComposeFixture.write(volume, "== pages\n" + "b".repeat(10_000));
    List<String> warning = List.of("./data differs .*./data/pages.*");
    assertLinesMatch(warning, up(first).warnings());
    assertLinesMatch(warning, down(first));
    run(first, "rm -r data");
    assertLinesMatch(warning, up(first).warnings());
    assertLinesMatch(warning, down(first));
    run(folder, "rm -r volume");
    assertLinesMatch(List.of("./data may differ .*"), down(first));
  }

  @Test
  void restartForASingleFileStaysDueUntilItIsDeployed() throws IOException {
    String project = "== compose.yaml\nservices: {web: {image: web, volumes: ['./data/key:/key']}}";
    List<String> restart = List.of("web: updated (new tasks)");
    ComposeFixture.write(first, project);
    up(first);
    ServiceSpec original = cluster.deployed.getFirst();
    write(first, "== key\nrotated");
    var _ = cluster.plan(first, ProjectOptions.DEFAULTS).prepare();
    assertEquals(restart, up(first).changes());
    assertEquals(UNCHANGED, up(first).changes());
    cluster.deployed.set(0, original); // a rollback
    assertEquals(restart, up(first).changes());

    write(first, "== key\nagain");
    cluster.failAfterBytes = 100;
    assertThrows(IOException.class, () -> up(first));
    cluster.failAfterBytes = -1;
    assertEquals(restart, up(first).changes());
    Path second = ComposeFixture.write(checkout("second", "== key\ntest"), project);
    assertRejected("held back the changes to ./data/key", second);
    assertVolume("{file=again}");
    up(second, "--send=data/key");
    assertVolume("{file=test}");
  }

  @Test
  void deployThatAnotherOvertakesIsRejected() throws IOException {
    up(first);
    ProjectDeploy slow = cluster.plan(first, ProjectOptions.DEFAULTS);
    up(checkout("second", "== main.py\n2"));
    assertThrows(ComposeError.class, slow::prepare);
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("checkouts.seeds", TestSuite.FULL ? 20 : 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void randomDeploysLoseNoDataAndReportEveryDifference(long seed) throws IOException {
    Model model = new Model(new Random(seed));
    for (int step = 0; step < 25; step++) {
      model.step();
    }
  }

  /** Knows who wrote each version of a file. All versions are different. */
  private final class Model {
    private static final List<String> PATHS = List.of("a.py", "b.py", "key", "db/1", "db/2");
    private static final String TASK = "task";

    private final Random random;

    /** A new clone at the same path has a new author. */
    private final Map<Path, String> authors = new HashMap<>();

    private final Map<String, String> writers = new HashMap<>();

    /** Whether a task's write or a skip may keep an edit from being sent. */
    private boolean diverged;

    private int replacements;

    Model(Random random) throws IOException {
      this.random = random;
      authors.put(first, "first");
      writers.put("live", "first");
      up(first);
    }

    private String anyPath() {
      return PATHS.get(random.nextInt(PATHS.size()));
    }

    private void edit(Path root, String author) throws IOException {
      if (random.nextInt(3) == 0) {
        Files.deleteIfExists(root.resolve(anyPath()));
      } else {
        String version = "v" + (1000 + writers.size());
        writers.put(version, author);
        ComposeFixture.write(root, "== " + anyPath() + "\n" + version);
      }
      run(root, "[ ! -d db ] || rmdir --ignore-fail-on-non-empty db");
    }

    void step() throws IOException {
      String name = random.nextInt(3) == 0 ? "second" : "first";
      Path checkout = folder.resolve(name);
      if (!authors.containsKey(checkout) || random.nextInt(10) == 0) {
        authors.put(checkout(name, "== main.py\n1"), name + random.nextLong());
      }
      for (int edits = random.nextInt(3); edits > 0; edits--) {
        edit(checkout.resolve("data"), Objects.requireNonNull(authors.get(checkout)));
        run(checkout, "git add -A");
      }
      if (random.nextInt(6) == 0) {
        edit(volume, TASK);
        diverged = true;
      }
      cluster.failAfterBytes = random.nextInt(5) == 0 ? random.nextInt(15) : -1;
      deploy(
          checkout,
          switch (random.nextInt(12)) {
            case 0 -> "--send=data";
            case 1 -> "--send=data/" + anyPath();
            case 2 -> "--skip=data/" + anyPath();
            case 3 -> "--replace=data";
            default -> "";
          });
    }

    private void deploy(Path checkout, String flag) throws IOException {
      Map<String, String> before = content(volume);
      diverged |= flag.startsWith("--skip");
      try {
        checkSuccess(checkout, flag, before, up(checkout, flag, "--yes"));
      } catch (ComposeError e) {
        assertTrue(diverged, e::getMessage);
        assertEquals(before, content(volume));
      } catch (IOException e) {
        assertTrue(cluster.failAfterBytes >= 0, e::toString);
      }
      if (flag.startsWith("--replace")) {
        replacements++;
        assertEquals(before, content(folder.resolve("app_dir-data-replaced-" + replacements)));
        diverged = false;
        return;
      }
      Map<String, String> lost = new TreeMap<>(before);
      lost.entrySet().removeAll(content(volume).entrySet());
      lost.forEach((path, version) -> {
        String writer = writers.getOrDefault(version, "");
        boolean forced =
            flag.equals("--send=data/" + path)
                || (flag.equals("--send=data")
                    && (!writer.equals(TASK) || Files.exists(volume.resolve(path))));
        assertTrue(
            forced
                || writer.equals(authors.get(checkout))
                || (path.endsWith(".py") && !writer.equals(TASK)),
            "lost %s of %s".formatted(path, writer));
      });
    }

    private void checkSuccess(
        Path checkout, String flag, Map<String, String> before, ProjectDeploy deploy)
        throws IOException {
      Map<String, String> local = content(checkout.resolve("data"));
      Map<String, String> after = content(volume);
      String warnings = deploy.warnings().toString();
      boolean replaced = flag.startsWith("--replace");
      if (replaced
          || deploy.changes().equals(UNCHANGED)
          || (flag.equals("--send=data") && !before.equals(after))) {
        assertEquals(local, after);
      }
      assertTrue(before.equals(after) || deploy.changes().getFirst().startsWith("web: updated"));
      assertEquals(local.equals(after), down(checkout).isEmpty());
      for (String path : PATHS) {
        if (!Objects.equals(local.get(path), after.get(path))) {
          assertTrue(warnings.contains("./data/" + path.replaceFirst("/.*", "")), path + warnings);
          assertTrue(diverged || !path.endsWith(".py"), path + " was not sent");
        }
        if (before.containsKey(path) && !after.containsKey(path) && !replaced) {
          assertTrue(warnings.matches(".* deletes .*" + path + ".* from volume .*"), warnings);
        }
      }
    }
  }
}

package dev.swarm.compose.sync;

import static dev.swarm.compose.mount.ProjectMode.IN_PLACE;
import static dev.swarm.compose.mount.ProjectMode.STORED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.TakeoverFixture;
import dev.swarm.compose.mount.ProjectMode;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.project.ProjectRestart;
import dev.swarm.compose.takeover.ProjectEjection;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ImageLookup;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a project's commands from several git checkouts. */
class CheckoutComparisonTest {
  private static final String PROJECT =
      """
      == compose.yaml
      services:
        db: {image: db, volumes: ['./key:/key:ro', './certs:/certs:ro', './conf:/conf:ro']}
      == .gitignore
      /key
      /token
      *.pem
      == conf
      one
      == certs/README
      text
      """;
  private static final String PRODUCTION = "== key\nlive\n== certs/site.pem\ncertificate\n";
  private static final String SECRET =
      "== compose.override.yaml\n"
          + "services: {db: {secrets: [token]}}\n"
          + "secrets: {token: {file: token}}\n";

  @TempDir Path root;
  private final TakeoverFixture cluster = new TakeoverFixture();

  private Path checkout(String name, String files) throws IOException {
    Path folder = ComposeFixture.write(root.resolve(name), PROJECT + files);
    shell(folder, "git init -q && git add -A");
    return folder;
  }

  private static void shell(Path folder, String script) throws IOException {
    ProcessBuilder git = new ProcessBuilder("sh", "-c", script).directory(folder.toFile());
    git.environment().keySet().removeIf(variable -> variable.startsWith("GIT_"));
    assertEquals(0, git.start().onExit().join().exitValue());
  }

  /** Commits the files, at a second after the first commit's date. */
  private static void commit(Path folder, int second, String files) throws IOException {
    ComposeFixture.write(folder, files);
    shell(
        folder,
        "git add -A && GIT_COMMITTER_DATE='%d +0000' git -c user.name=a -c user.email=a@example.com commit -qm a"
            .formatted(1_700_000_000 + second));
  }

  /** Clones a branch. Its files are newer than any deploy. */
  private Path clone(String branch, String flags) throws IOException {
    Path folder = Files.createTempDirectory(root, "clone");
    String origin = root.resolve("origin").toUri().toString();
    shell(folder, "git clone -q %s -b %s '%s' .".formatted(flags, branch, origin));
    shell(folder, "git ls-files | xargs touch -t 209901010000");
    return folder;
  }

  private static ProjectOptions sending(Path folder, String... paths) {
    return new ProjectOptions(
        false, false, Stream.of(paths).map(folder::resolve).toList(), List.of());
  }

  /** Returns the warnings. */
  private String up(Path folder, String... send) throws IOException {
    ProjectDeploy deploy = cluster.planAs(STORED, folder, sending(folder, send));
    cluster.deploy(deploy.prepare());
    return deploy.warnings().toString();
  }

  private void restart(Path folder, String... send) throws IOException {
    Map<String, ServiceSpec> specs =
        new ProjectRestart(
                TakeoverFixture.read(folder).contents(),
                cluster.deployed,
                sending(folder, send),
                cluster)
            .send(request ->
                ApplyDataResponse.newBuilder()
                    .setId(
                        TakeoverFixture.idOf(
                            request.hasSecret()
                                ? request.getSecret().getData()
                                : request.getConfig().getData()))
                    .build());
    cluster.deployed.replaceAll(spec -> specs.get(spec.getAnnotations().getName()));
  }

  /** Asserts the content of the task's files, in the order of their paths. */
  private void assertFiles(String contents) {
    TaskSpec task = cluster.deployed.getFirst().getTask();
    Map<String, String> files = new TreeMap<>();
    TaskFiles.configs(task)
        .forEach(file -> files.put(file.getFile().getName(), file.getConfigId()));
    TaskFiles.secrets(task)
        .forEach(file -> files.put(file.getFile().getName(), file.getSecretId()));
    assertEquals(contents, String.join(" ", files.values()));
  }

  private static void assertContains(String part, Object actual) {
    assertTrue(actual.toString().contains(part), actual::toString);
  }

  @Test
  void ignoredFilesOfTheProjectsOwnDirectoryChangeOnlyWithSend() throws IOException {
    cluster.upAs(IN_PLACE, checkout("server", PRODUCTION));
    Path laptop = checkout("laptop", "== key\ndevelopment\n== conf\ntwo\n");

    assertContains("keep their version of ./certs/site.pem, ./key,", up(laptop));
    assertFiles("text certificate two live");
    ComposeFixture.write(laptop, "== key\nedited\n");
    restart(laptop);
    assertFiles("text certificate two live");

    assertContains("removes files that git ignores: ./certs/site.pem", up(laptop, "certs"));
    assertFiles("text two live");
    assertContains("replaces files that git ignores: ./key", up(laptop, "key"));
    assertFiles("text two edited");
  }

  @Test
  void ignoredSecretOfTheProjectsOwnDirectorySurvivesAnotherCheckout() throws IOException {
    cluster.upAs(IN_PLACE, checkout("server", PRODUCTION + SECRET + "== token\nreal\n"));
    Path laptop = checkout("laptop", SECRET + "== token\nfake\n");

    up(laptop);
    assertFiles("text certificate one live real");

    cluster.removeStack();
    assertContains("pass --send ./token", assertThrows(ComposeError.class, () -> up(laptop)));
  }

  @Test
  void afterADownAnotherCheckoutMountsTheIgnoredFilesInPlace() throws IOException {
    Path server = checkout("server", PRODUCTION);
    cluster.upAs(IN_PLACE, server);
    cluster.removeStack();

    up(checkout("laptop", "== key\ndevelopment\n"));

    assertFiles("one");
    assertEquals(
        Set.of(server + "/key", server + "/certs"),
        cluster.deployed.getFirst().getTask().getContainer().getMountsList().stream()
            .map(mount -> mount.getSource())
            .collect(Collectors.toSet()));
  }

  @Test
  void successiveCiClonesDeployTheirIgnoredBuildOutput() throws IOException {
    String build =
        "== .gitignore\n"
            + "/dist\n"
            + "== compose.yaml\n"
            + "services: {db: {image: db, volumes: ['./dist:/dist:ro']}}\n";
    cluster.upAs(IN_PLACE, checkout("server", ""));
    up(checkout("first", build + "== dist/app\n1\n== dist/old\n1\n"));
    assertFiles("1 1");

    String warnings = up(checkout("second", build + "== dist/app\n2\n"));

    assertFiles("2");
    assertContains("replaces files that git ignores: ./dist/app", warnings);
    assertContains("removes files that git ignores: ./dist/old", warnings);
  }

  @Test
  void restartSendsOnlyTheEditsOfItsCheckout() throws IOException {
    Path server = checkout("server", PRODUCTION);
    cluster.upAs(IN_PLACE, server);
    up(checkout("laptop", "== conf\ntwo\n== certs/new\nadded\n"));

    restart(server);
    assertFiles("text added certificate two live");
    ComposeFixture.write(server, "== key\nrotated\n");
    restart(server);
    assertFiles("text added certificate two rotated");
    restart(server, "conf");
    assertFiles("text added certificate one rotated");
  }

  @Test
  void restartIgnoresANewMountButRefusesToDropAnEdit() throws IOException {
    String project = "== compose.yaml\nservices: {db: {image: db, volumes: [%s]}}\n";
    Path folder = checkout("laptop", project.formatted("'./conf:/conf:ro'"));
    up(folder);
    ComposeFixture.write(folder, project.formatted("'./conf:/conf:ro', './certs:/certs:ro'"));
    shell(folder, "touch -t 209901010000 certs/README");
    restart(folder);
    assertFiles("one");

    Files.writeString(folder.resolve("conf"), "x".repeat(2 << 20));
    shell(folder, "touch -t 209901010000 conf");
    assertContains("edits to ./conf", assertThrows(ComposeError.class, () -> restart(folder)));
  }

  @Test
  void upInAnOlderCheckoutNeedsConsent() throws IOException {
    Path older = checkout("older", PRODUCTION);
    up(older);
    up(checkout("newer", PRODUCTION + "== conf\ntwo\n"));

    cluster.answer = Optional.of(false);
    assertContains("cancelled", assertThrows(IOException.class, () -> up(older)));
    assertFiles("text certificate two live");

    cluster.answer = Optional.empty();
    for (int attempt = 0; attempt < 2; attempt++) {
      assertContains("older version of ./conf", assertThrows(ComposeError.class, () -> up(older)));
    }
    assertFiles("text certificate two live");

    ProjectDeploy confirmed =
        cluster.planAs(STORED, older, ProjectOptions.DEFAULTS.withConfirmed());
    cluster.deploy(confirmed.prepare());
    assertContains("returns to this checkout's older version of ./conf", confirmed.warnings());
    assertFiles("text certificate one live");
    assertEquals("[]", up(older));
  }

  @ParameterizedTest
  @CsvSource({"0, ''", "60, --depth=1"})
  void freshCloneOfAnOlderCommitNeedsConsent(int secondsLater, String flags) throws IOException {
    String readOnly =
        "== compose.yaml\nservices: {db: {image: db, volumes: ['./conf:/conf:ro']}}\n";
    Path origin = checkout("origin", "");
    commit(origin, 0, readOnly);
    shell(origin, "git branch old");
    commit(origin, secondsLater, "== conf\ntwo\n");
    shell(origin, "git branch new");
    up(clone("old", flags));
    up(clone("new", flags));
    assertFiles("two");

    Path old = clone("old", flags);
    assertContains("older version of ./conf", assertThrows(ComposeError.class, () -> up(old)));
    restart(old);
    assertFiles("two");

    ComposeFixture.write(old, "== conf\nedited\n");
    shell(old, "touch -t 209901010000 conf");
    up(old);
    assertFiles("edited");
  }

  /** Writes a copy without git history. Its files are newer than any deploy. */
  private Path copy(String command, String files) throws IOException {
    String project =
        "== compose.yaml\nservices: {db: {image: db, command: %s, volumes: ['./conf:/conf:ro']}}\n"
            .formatted(command);
    Path folder = Files.createTempDirectory(root, "copy");
    ComposeFixture.write(folder, project + files);
    shell(folder, "find . -exec touch -t 209901010000 {} +");
    return folder;
  }

  @Test
  void copyWithReplacedContentNeedsConsent() throws IOException {
    Path laptop = copy("a", "== conf/main\none\n");
    up(laptop);
    up(ComposeFixture.write(laptop, "== conf/main\ntwo\n"));
    up(copy("b", "== conf/main\nthree\n"));

    Path old = copy("b", "== conf/main\none\n");
    assertContains("older version of ./conf/main", assertThrows(ComposeError.class, () -> up(old)));
    restart(old);
    assertFiles("three");
    Path oldKeys = copy("a", "== conf/main\nthree\n");
    assertContains("db: returns to this", assertThrows(ComposeError.class, () -> up(oldKeys)));

    cluster.answer = Optional.of(true);
    up(old);
    assertFiles("one");
    cluster.answer = Optional.empty();
    up(copy("c", "== conf/main\nfour\n"));
    assertFiles("four");
  }

  @Test
  void copyWithAFileThatALaterDeployRemovedNeedsConsent() throws IOException {
    String both = "== conf/main\none\n== conf/open\nall\n";
    Path laptop = copy("a", both);
    up(laptop);
    Files.delete(laptop.resolve("conf/open"));
    up(laptop);

    Path old = copy("a", both);
    assertContains("older version of ./conf/open", assertThrows(ComposeError.class, () -> up(old)));
  }

  @Test
  void revertInTheLatestCheckoutOrByACommitIsAnEdit() throws IOException {
    Path origin = copy("a", "== conf/main\none\n");
    up(origin);
    up(ComposeFixture.write(origin, "== conf/main\ntwo\n"));
    up(ComposeFixture.write(origin, "== conf/main\none\n"));
    assertFiles("one");

    shell(origin, "mv \"$PWD\" ../origin && cd ../origin && git init -q");
    commit(root.resolve("origin"), 0, "== conf/main\nthree\n");
    up(root.resolve("origin"));
    commit(root.resolve("origin"), 1, "== conf/main\ntwo\n");
    shell(root.resolve("origin"), "git branch reverted");
    up(clone("reverted", ""));
    assertFiles("two");
  }

  @Test
  void pullOfACommitThatIsNotTheLatestNeedsConsent() throws IOException {
    String image = "== compose.yaml\nservices: {db: {image: db, command: '%s'}}\n";
    Path origin = checkout("origin", "");
    commit(origin, 0, image.formatted("one"));
    shell(origin, "git branch main-line");
    Path runner = clone("main-line", "");
    up(runner);
    commit(origin, 1, image.formatted("two"));
    shell(origin, "git branch second");
    commit(origin, 2, image.formatted("three"));
    up(origin);

    shell(runner, "git pull -q --ff-only origin second");
    assertContains("db: returns to this", assertThrows(ComposeError.class, () -> up(runner)));
  }

  @Test
  void jobLeavesADependencyThatAnotherCheckoutHasDeployed() throws IOException {
    String web = "== compose.override.yaml\nservices: {web: {image: web, depends_on: [db]}}\n";
    Path older = checkout("older", PRODUCTION + web);
    up(older);
    up(checkout("newer", PRODUCTION + web + "== conf\ntwo\n"));

    ProjectDeploy job =
        new ProjectDeploy(
            ComposeFile.project(older)
                .variables(Map.of())
                .name("app")
                .service("web")
                .read()
                .contents(),
            DeployRequest.newBuilder().setStack("app").build(),
            new ImageLookups(name -> ImageLookup.getDefaultInstance(), name -> ""),
            ResolveImage.NEVER,
            ProjectOptions.DEFAULTS,
            ProjectMode.JOB,
            cluster);

    assertEquals(Set.of("db"), job.keptDependencies());
    assertEquals(1, job.prepare().getSpec().getServicesCount());
  }

  @Test
  void ejectInAnOlderCheckoutRefusesToLoseTheImageOrAVolume() throws IOException {
    String newer =
        "== compose.override.yaml\n"
            + "services: {db: {image: 'db:2', volumes: ['rows:/rows']}}\n"
            + "volumes: {rows: {}}\n";
    Path server = checkout("server", PRODUCTION);
    cluster.upAs(IN_PLACE, server);
    up(checkout("laptop", newer));

    ComposeError refusal =
        assertThrows(
            ComposeError.class,
            () -> new ProjectEjection(TakeoverFixture.read(server).contents(), "app", cluster));
    assertContains("has image db:latest instead of db:2", refusal);
    assertContains("does not mount volume app_rows", refusal);

    new ProjectEjection(
            TakeoverFixture.read(ComposeFixture.write(server, newer)).contents(), "app", cluster)
        .run();
    assertEquals(List.of(), cluster.deployed);
  }

  @Test
  void ejectDeletesNoIgnoredFileThatOnlyTheSwarmHas() throws IOException {
    Path server = checkout("server", PRODUCTION + SECRET + "== token\nold\n");
    cluster.upAs(IN_PLACE, server);
    up(checkout("laptop", SECRET + "== token\nrotated\n== conf\ntwo\n"), "token");

    assertContains(
        "exec -T db cat /run/secrets/token >./token",
        assertThrows(
            ComposeError.class,
            () -> new ProjectEjection(TakeoverFixture.read(server).contents(), "app", cluster)));

    ComposeFixture.write(server, "== token\nrotated\n");
    assertContains(
        "differs in ./conf",
        new ProjectEjection(TakeoverFixture.read(server).contents(), "app", cluster).notes());
  }

  @Test
  void recordOfTheProjectsOwnDirectoryOutlastsManyClones() throws IOException {
    cluster.upAs(IN_PLACE, checkout("server", PRODUCTION));
    for (int run = 0; run < 14; run++) {
      up(checkout("run" + run, "== key\ntest\n"));
    }

    assertFiles("text certificate one live");
    assertEquals(12, cluster.volumes().getProject().getCheckoutsCount());
  }
}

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
    ProcessBuilder git =
        new ProcessBuilder("sh", "-c", "git init -q && git add -A").directory(folder.toFile());
    git.environment().keySet().removeIf(variable -> variable.startsWith("GIT_"));
    assertEquals(0, git.start().onExit().join().exitValue());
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

package dev.swarm.compose;

import static dev.swarm.compose.TakeoverFixture.NEW;
import static dev.swarm.compose.TakeoverFixture.OLD;
import static dev.swarm.compose.mount.ProjectMode.IN_PLACE;
import static dev.swarm.compose.mount.ProjectMode.STORED;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.compose.project.ProjectStops;
import dev.swarm.compose.takeover.ProjectEjection;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.testing.ComposeFixture;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a project keeps across {@code down}: its images, and where its files are. */
class ProjectStateTest {
  @TempDir Path root;
  private final TakeoverFixture cluster = new TakeoverFixture();

  private Path checkout(String name, String volumes, String files) throws IOException {
    return ComposeFixture.write(
        root.resolve(name),
        "== compose.yaml\nservices: {db: {image: db, volumes: [%s]}}\n%s"
            .formatted(volumes, files));
  }

  private void assertDeploys(String digest, Path folder) throws IOException {
    assertEquals("db:latest@" + digest, cluster.upAs(STORED, folder).getImage());
  }

  private static List<String> binds(ContainerSpec container) {
    return container.getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.BIND)
        .map(Mount::getSource)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void tagKeepsItsDigestAcrossDownUntilAPull(boolean pullWhileDown) throws IOException {
    Path folder = checkout("server", "/cache", "");
    assertDeploys(OLD, folder);
    cluster.newest = NEW;
    cluster.removeStack();
    assertDeploys(OLD, folder);

    cluster.haveOldImage();
    if (pullWhileDown) {
      cluster.removeStack();
    }
    cluster.pull(folder);
    cluster.removeStack();
    assertDeploys(NEW, folder);
  }

  @Test
  void newServiceGetsTheDigestThatItsTagHasInTheProject() throws IOException {
    Path folder = checkout("server", "", "");
    assertDeploys(OLD, folder);
    cluster.newest = NEW;
    assertDeploys(
        OLD, ComposeFixture.write(folder, "== compose.yaml\nservices: {renamed: {image: db}}"));
  }

  @Test
  void tagKeepsItsDigestWhileNoServiceUsesIt() throws IOException {
    Path folder = checkout("server", "", "");
    assertDeploys(OLD, folder);
    ServiceId id = cluster.managers.service(cluster.deployed.getFirst());
    cluster.newest = NEW;
    cluster.upAs(
        STORED, ComposeFixture.write(folder, "== compose.yaml\nservices: {db: {image: 'db:2'}}"));
    cluster.managers.accept(
        ServiceControl.update(
            ClusterFixture.updateOf(cluster.managers.service(id))
                .setSpec(
                    cluster.deployed.getFirst().toBuilder()
                        .setTask(cluster.deployed.getFirst().getTask().toBuilder().clearNetworks()))
                .build()));

    assertDeploys(OLD, checkout("server", "", ""));
  }

  @Test
  void firstDeployOnANodeKeepsTheEnginesImage() throws IOException {
    cluster.haveOldImage();
    assertDeploys(OLD, checkout("server", "'./data:/data'", ""));
  }

  @Test
  void everyCheckoutDeploysTheSameMountsAndSendsNothing() throws IOException {
    String volumes = "'./data:/data', './app.db:/app.db', './media:/media:ro', './conf:/conf:ro'";
    Path server =
        checkout(
            "server", volumes, "== app.db\n== conf/a\n1\n== media/film\n" + "x".repeat(2 << 20));
    ContainerSpec first = cluster.upAs(IN_PLACE, server);
    assertEquals(
        Set.of(server + "/data", server + "/app.db", server + "/media"), Set.copyOf(binds(first)));
    assertTrue(Files.isDirectory(server.resolve("data")));

    cluster.removeStack();
    cluster.listing.clearMachines();
    Path laptop = checkout("laptop", volumes, "== conf/a\n1\n== data/rows\n== media/.gitkeep\n");
    assertEquals(first, cluster.upAs(STORED, laptop));
    assertEquals(first, cluster.upAs(IN_PLACE, laptop));
    assertEquals(Map.of(), cluster.created);
    assertLinesMatch(
        List.of("./data: the local files are not sent.*"),
        cluster.planAs(STORED, laptop).warnings());
  }

  @Test
  void directoryStaysInPlaceWhenItBecomesReadOnly() throws IOException {
    Path server = checkout("server", "'./data:/data'", "== data/rows\n");
    cluster.upAs(IN_PLACE, server);
    assertEquals(
        List.of(server + "/data"),
        binds(cluster.upAs(STORED, checkout("server", "'./data:/data:ro'", ""))));
  }

  @Test
  void movedDirectoryIsRefusedInsteadOfCreatedEmpty() throws IOException {
    Path server = checkout("server", "'./data:/data'", "");
    cluster.upAs(IN_PLACE, server);
    Path moved = Files.move(server, root.resolve("moved"));
    assertTrue(
        assertThrows(ComposeError.class, () -> cluster.upAs(STORED, moved))
            .toString()
            .contains("is gone"));
  }

  @Test
  void ejectReplacesNestedSourcesOnlyAfterEveryDownloadIsComplete() throws IOException {
    Path server =
        checkout(
            "server",
            "'./code:/code', './code/data:/data', './app.db:/app.db'",
            "== code/main\nvolume\n== code/data/rows\nvolume\n== app.db\nvolume\n");
    cluster.upAs(STORED, server);
    ComposeFixture.write(
        server, "== code/data/rows\nlocal\n== code/data/stale\n== app.db\nlocal\n");
    assertThrows(ComposeError.class, () -> cluster.planAs(IN_PLACE, server));

    cluster.failing = "export app_dir-code-.*";
    assertThrows(IOException.class, () -> eject(server));
    assertEquals("local\n", Files.readString(server.resolve("app.db")));
    assertEquals(1, cluster.deployed.size());

    cluster.failing = "";
    eject(server);
    for (String file : List.of("code/main", "code/data/rows", "app.db")) {
      assertEquals("volume\n", Files.readString(server.resolve(file)));
    }
    assertFalse(Files.exists(server.resolve("code/data/stale")));
    assertEquals("local\n", Files.readString(server.resolve("code.before-eject/data/rows")));
    assertLinesMatch(
        List.of(
            ">>>>", "give app_dir-code to app_dir-code-replaced-1", "remove app_dir-code", ">>>>"),
        cluster.changes);
    assertEquals(3, binds(cluster.upAs(STORED, server)).size());
  }

  @Test
  void ejectStopsNothingWhileANetworkIsShared() throws IOException {
    Path server = checkout("server", "", "");
    cluster.upAs(STORED, server);
    ServiceSpec.Builder proxy = ServiceSpec.newBuilder();
    proxy.getTaskBuilder().addNetworksBuilder().setTarget("n1");
    cluster.otherServices.add(proxy.build());
    assertTrue(
        assertThrows(ComposeError.class, () -> eject(server))
            .toString()
            .contains("uses its network app_default"));

    ComposeFixture.write(
        server, "== compose.override.yaml\nnetworks: {default: {external: true, name: proxy}}");
    assertTrue(
        assertThrows(ComposeError.class, () -> eject(server)).toString().contains("cannot join"));
    assertEquals(List.of("deploy"), cluster.changes);
  }

  private Path deployWithARunningJob() throws IOException {
    Path server =
        checkout(
            "server",
            "'./data:/data'",
            """
            == compose.override.yaml
            services:
              idle: {image: db}
              dump: {image: db, deploy: {mode: replicated-job, labels: {dev.swarm.schedule: "* * * * *"}}}
            """);
    cluster.haveOldImage();
    cluster.upAs(STORED, server);
    cluster.edit("app_idle", ProjectStops::stop);
    cluster.tasks.add(Task.newBuilder().setDesiredState(TaskState.COMPLETE).build());
    return server;
  }

  @Test
  void ejectEndsJobsBeforeTheExportAndUndoesItsStopsIfThatFails() throws IOException {
    Path server = deployWithARunningJob();
    List<ServiceSpec> before = cluster.services();
    List<String> events = new ArrayList<>();
    cluster.failing = "export.*";
    cluster.onChange =
        event -> {
          events.add(event);
          cluster.tasks.clear();
          assertEquals(
              List.of(true),
              cluster.deployed.stream()
                  .flatMap(spec -> Schedule.of(spec).stream())
                  .map(Schedule::suspended)
                  .toList());
        };

    assertThrows(IOException.class, () -> eject(server));

    assertLinesMatch(
        List.of("pause", "docker tag .*", "stop services", "export app_dir-data"), events);
    assertEquals(before, cluster.services());
  }

  @Test
  void ejectStopsNoServiceIfAJobDoesNotEnd() throws IOException {
    Path server = deployWithARunningJob();
    List<ServiceSpec> before = cluster.services();

    assertTrue(
        assertThrows(IOException.class, () -> eject(server))
            .toString()
            .contains("wait for its job"));

    assertFalse(cluster.changes.contains("stop services"));
    assertEquals(before, cluster.services());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void repeatedEjectKeepsNewerLocalFiles(boolean volumeChanged) throws IOException {
    Path server = checkout("server", "'./data:/data'", "== data/rows\nvolume\n");
    cluster.upAs(STORED, server);
    cluster.failing = "remove stack";
    assertThrows(IOException.class, () -> eject(server));
    cluster.failing = "";
    Path rows = Files.writeString(server.resolve("data/rows"), "newer");

    if (volumeChanged) {
      cluster.created.replaceAll((name, data) ->
          ByteString.copyFrom(
              data.toString(ISO_8859_1).replace("volume\n", "edited\n"), ISO_8859_1));
      assertTrue(
          assertThrows(IOException.class, () -> eject(server))
              .toString()
              .contains("both may have new data"));
    } else {
      eject(server);
    }

    assertEquals("newer", Files.readString(rows));
    assertEquals(volumeChanged, Files.exists(server.resolve("data.swarm-ejected")));
  }

  @Test
  void ejectNamesUnsentEdits() throws IOException {
    Path server = checkout("server", "'./code:/code'", "== code/edited\n== code/same\n");
    cluster.upAs(STORED, server);
    Files.writeString(server.resolve("code/edited"), "new");

    String notes =
        new ProjectEjection(TakeoverFixture.read(server).contents(), "app", cluster)
            .notes()
            .toString();

    assertTrue(notes.contains("edits to ./code/edited were never sent"), notes);
  }

  private void eject(Path folder) throws IOException {
    new ProjectEjection(TakeoverFixture.read(folder).contents(), "app", cluster).run();
  }

  @Test
  void cancelledEjectStartsTheServicesAgain() throws IOException {
    Path server = checkout("server", "'./data:/data'", "== data/rows\nvolume\n");
    cluster.upAs(STORED, server);
    List<ServiceSpec> before = cluster.services();
    ProjectEjection ejection =
        new ProjectEjection(TakeoverFixture.read(server).contents(), "app", cluster);
    cluster.onChange =
        change -> {
          if (change.equals("stop services")) {
            ejection.cancel();
          }
        };

    assertTrue(assertThrows(IOException.class, ejection::run).toString().contains("interrupted"));

    assertEquals(before, cluster.services());
    assertFalse(Files.exists(server.resolve("data.before-eject")));
  }

  @Test
  void dailyPullPolicyLooksUpTheTagOnceADay() throws IOException {
    Path folder =
        checkout("server", "", "== compose.override.yaml\nservices: {db: {pull_policy: daily}}");
    assertDeploys(OLD, folder);
    cluster.newest = NEW;
    cluster.managers.advanceTime(Duration.ofHours(23));
    assertDeploys(OLD, folder);
    cluster.managers.advanceTime(Duration.ofHours(2));
    assertDeploys(NEW, folder);

    ComposeFixture.write(folder, "== compose.override.yaml\nservices: {db: {pull_policy: hourly}}");
    assertTrue(
        assertThrows(ComposeError.class, () -> cluster.upAs(STORED, folder))
            .toString()
            .contains("every_12h"));
  }
}

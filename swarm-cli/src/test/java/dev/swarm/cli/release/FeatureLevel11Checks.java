package dev.swarm.cli.release;

import static dev.swarm.cli.release.ReleasedDataIT.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.DeclaredService;
import dev.swarm.core.model.Service;
import dev.swarm.core.network.route.RouteChanges;
import dev.swarm.core.network.route.RouteVersions;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.host.tls.UserCredential;
import dev.swarm.node.client.Services;
import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.VolumeBackup;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Checks that a manager still acts on the state that feature level 11 added. Each nested type
 * covers one recorded swarm, whose objects {@code record-data} or {@code single-node.sh} creates.
 */
final class FeatureLevel11Checks {
  private FeatureLevel11Checks() {}

  /** The swarm of several nodes. Its plugins do not run during a test. */
  record Cluster(ManagerApi manager) {
    void assertStoredStateApplies() throws IOException {
      assertOnlyDockersClientsSeeTheResubmissions();
      assertTheClusterVolumesKeepTheirTasks();
      assertANewTaskWaitsForTheSecretDriver();
    }

    private void assertOnlyDockersClientsSeeTheResubmissions() throws IOException {
      String previous = "/PreviousSpec/TaskTemplate/ContainerSpec/Image";
      for (String service : List.of("services/resubmitted", "services/reverted")) {
        assertEquals("app:2", manager.getAsDocker(service).at(previous).asText(), service);
        assertEquals("app:1", manager.get(service).at(previous).asText(), service);
      }
      assertEquals(
          "rollback_completed",
          manager.getAsDocker("services/reverted").at("/UpdateStatus/State").asText());
    }

    private void assertTheClusterVolumesKeepTheirTasks() throws IOException {
      Snapshot state = manager.storedState();
      ClusterVolumeState disk = clusterVolume(state, "disk");
      assertEquals("source-machine", disk.getAttachments(0).getDriverNodeId());
      assertEquals(manager.runningTask("on-disk"), disk.getUses(0).getTaskId());
      assertEquals(1, clusterVolume(state, "shard-a").getOwners(0).getReplica());
      assertThrows(DaemonErrorException.class, () -> manager.delete("volumes/disk"));

      manager.scale("on-disk", 2);

      awaitTaskError(manager, "on-disk", "volume disk");
    }

    private static ClusterVolumeState clusterVolume(Snapshot state, String name) {
      return state.table(StoredKinds.CLUSTER_VOLUMES).stream()
          .filter(volume -> volume.name().equals(name))
          .map(ClusterVolume::state)
          .findFirst()
          .orElseThrow();
    }

    /** The node "worker" must be connected. */
    private void assertANewTaskWaitsForTheSecretDriver() throws IOException {
      manager.scale("idle-lessee", 1);

      awaitTaskError(manager, "idle-lessee", "plugin \"vault\"");
    }
  }

  /** The swarm that was restored from a backup whose versions and tokens are ahead of the clock. */
  record Restored(ManagerApi manager) {
    void assertStoredStateApplies() throws IOException {
      Snapshot state = manager.storedState();
      assertTheRestoreIndexSeparatesTheVersions(state);
      assertTheRouteChangeIsPending(state);
      long recordedToken = highestToken(state);

      var _ = manager.post("swarm/restore/finish", Map.of());

      Poller.await(
          "a task of the update is no longer held back",
          LIMIT,
          () -> {
            Snapshot now = manager.storedState();
            return !RouteChanges.isPending(now, front(now).id())
                && RouteVersions.live(now, front(now)).contains(front(now).template());
          });
      manager.update("fenced", "/TaskTemplate", "ForceUpdate", 1);
      Poller.await(
          "a new task has a token above the backup's",
          LIMIT,
          () -> highestToken(manager.storedState()) > recordedToken);
    }

    private static void assertTheRestoreIndexSeparatesTheVersions(Snapshot state) {
      long restoredAt = Generations.restoredAt(state);
      assertTrue(state.serviceNamed("fenced").orElseThrow().meta().version() <= restoredAt);
      assertTrue(front(state).meta().version() > restoredAt);
    }

    /** The task was created with the port 8001, and the service now has 8003. */
    private static void assertTheRouteChangeIsPending(Snapshot state) {
      assertTrue(RouteChanges.isPending(state, front(state).id()));
      assertEquals(
          Map.of("dev.swarm.domain", "front.example:8002"),
          RouteChanges.keptLabels(state, RouteVersions.live(state, front(state)).getLast()));
    }

    private static Service front(Snapshot state) {
      return state.serviceNamed("front").orElseThrow();
    }

    private static long highestToken(Snapshot state) {
      return state.table(StoredKinds.TASK_INSTANCES).stream()
          .mapToLong(instance -> instance.info().getFencingToken())
          .max()
          .orElseThrow();
    }
  }

  /**
   * The swarm of one node.
   *
   * @param node the manager's own node
   * @param directory the unpacked recording
   */
  record SingleNode(
      ManagerApi manager, StubEngineWorker node, Path directory, RecordedClock clock) {
    /** Runs the checks that need no repository. */
    void assertStoredStateApplies() throws IOException {
      assertTheWritersKeepTheirData();
      assertAnOlderCheckoutKeepsTheDeployedFile();
      assertTheWildcardRouteKeepsItsOptions();
      assertDeclarationsUndoNothingOfTheOperator();
      assertTheRecordsOfBuildsAndProjectPathsRemain();
    }

    private void assertTheWritersKeepTheirData() throws IOException {
      Map<String, String> sources =
          Map.of(
              "volume-writer", "written",
              "start-first-writer", "overlapped",
              "two-writers", "shared",
              "path-writer", RecordedHostPaths.ROOT + "/drop");
      for (Map.Entry<String, String> source : sources.entrySet()) {
        Poller.await(
            source.getKey() + " runs with its data",
            LIMIT,
            () ->
                node.volumes(manager.runningTask(source.getKey()))
                    .equals(List.of(source.getValue())));
      }
      Poller.await("both writers run", LIMIT, () -> runningTasks("two-writers") == 2);
      for (String volume : List.of("written", "overlapped", "shared")) {
        assertEquals(volume + " data", node.read(volume));
      }
      assertEquals("path data", Files.readString(RecordedHostPaths.ROOT.resolve("drop/file")));
    }

    private long runningTasks(String service) throws IOException {
      return manager.tasksOf(service).stream()
          .filter(task -> task.at("/Status/State").asText().equals("running"))
          .count();
    }

    /** Only the checkouts' records show that the local file is older, and not an edit. */
    private void assertAnOlderCheckoutKeepsTheDeployedFile() throws IOException {
      JsonNode deployed = manager.taskTemplate("site_app").path("ContainerSpec");

      var restart =
          node.swarm(
              clock.environment(), "compose", "-f", directory + "/site/compose.yaml", "restart");

      assertTrue(restart.ok().contains("keeps the deployed version"), restart.toString());
      assertEquals(deployed, manager.taskTemplate("site_app").path("ContainerSpec"));
    }

    /** The new route makes this version write the proxy's configuration. */
    private void assertTheWildcardRouteKeepsItsOptions() throws IOException {
      manager.addRoute("tenants", "*.wild.example/tenant-api:9000");

      Poller.await(
          "the proxy gets the route", LIMIT, () -> manager.proxyConfig().contains("/tenant-api"));
      String config = manager.proxyConfig();
      Map.of(
              "the wildcard", "*.wild.example",
              "cors-preflight", "Access-Control-Request-Method",
              "forward-auth", "/recorded-auth",
              "sticky", "cookie")
          .forEach((option, text) ->
              assertTrue(config.contains(text), option + " is missing from " + config));
    }

    /**
     * An operator has rolled back the secret of "ranker". The unfinished rollout of "crawler" was
     * rolled back, and the service was then scaled from two to four.
     */
    private void assertDeclarationsUndoNothingOfTheOperator() throws IOException {
      JsonNode ranker = manager.taskTemplate("ranker");
      String credential = manager.renew("app");
      ManagedChannel channel =
          UserChannel.open(
              ReleasedSingleNodeIT.MANAGER_PORT, UserCredential.parse(credential), clock);
      try {
        Services services = SwarmClient.of(channel).services();

        List<String> warnings =
            services
                .declare(Specs.generic("ranker", "rank", "v1").secret("ranker-key").replicas(0))
                .warnings();
        var crawler = services.declare(Specs.generic("crawler", "crawl", "v2").replicas(2));

        assertTrue(warnings.toString().contains("has rolled back the current"), "" + warnings);
        assertEquals(ranker, manager.taskTemplate("ranker"));
        assertEquals(
            Specs.generic("crawler", "crawl", "v2").build().getTask().getGeneric(),
            crawler.service().getSpec().getTask().getGeneric());
        assertEquals(4, crawler.service().getSpec().getReplicated().getReplicas());
      } finally {
        channel.shutdownNow();
      }
    }

    /** These values apply only with further copies, or after a project's directory has moved. */
    private void assertTheRecordsOfBuildsAndProjectPathsRemain() throws IOException {
      Snapshot state = manager.storedState();
      assertEquals(
          List.of(2L),
          state.secrets().stream()
              .filter(secret -> secret.name().equals("billing-key"))
              .map(secret -> secret.dataVersion().getApplicationVersion())
              .toList());
      var declared = state.table(StoredKinds.DECLARED_SERVICES);
      assertTrue(
          declared
              .find(DeclaredService.idOf("mapper"))
              .orElseThrow()
              .declarations()
              .getLastWithoutVersion());
      VolumeBackup orders =
          BackupCatalog.lastGood(state, RecordedHostPaths.ROOT + "/shop/orders").orElseThrow();
      assertEquals(
          List.of("shop", "/orders"), List.of(orders.getProject(), orders.getPathInProject()));
    }

    /** The other repository has the same password, so only the stored ID tells them apart. */
    void assertAMoveToAnotherRepositoryIsRejected() throws IOException {
      Path recovery = directory.resolve("swarm.recovery");
      String password = Files.readString(recovery).split("password: \"", 2)[1].split("\"", 2)[0];
      String other = "s3:http://127.0.0.1:" + RecordedStore.PORT + "/bucket/other";
      ExternalCommands.run(
              List.of("restic", "init", "--no-cache", "--repo=" + other),
              Map.of(
                  "RESTIC_PASSWORD", password,
                  "AWS_ACCESS_KEY_ID", "store-user",
                  "AWS_SECRET_ACCESS_KEY", "store-secret"),
              LIMIT)
          .ok();

      node.swarm(
              clock.environment(),
              "backup",
              "update",
              "--repository=" + other,
              "--recovery-file=" + recovery)
          .assertRejected("has another repository");
    }
  }

  /**
   * Restarts the two embedded copies with a list that names only the first. Without its recorded
   * seat, the second would count as an operator's manager, and stay one.
   */
  static void assertAShorterPeerListDemotesTheFormerPeer(
      Path directory, RecordedClock clock, Path log) throws IOException {
    try (ListedCopy first = ListedCopy.start(directory, 1, clock, log);
        ListedCopy second = ListedCopy.start(directory, 2, clock, log)) {
      Poller.await("the former peer is a worker", LIMIT, second::isWorker);
      Poller.await("the listed peer is a manager", LIMIT, () -> !first.isWorker());
      assertEquals(Files.readString(directory.resolve("copy-2.id")), second.nodeId());
      assertFalse(Files.exists(directory.resolve("copy-1/quarantine")));
    }
  }

  private static void awaitTaskError(ManagerApi manager, String service, String text) {
    Poller.await(
        "a task of " + service + " waits for " + text,
        LIMIT,
        () -> {
          List<String> errors =
              manager.tasksOf(service).stream()
                  .map(task -> task.at("/Status/Err").asText())
                  .toList();
          assertTrue(errors.stream().anyMatch(error -> error.contains(text)), errors.toString());
          return true;
        });
  }
}

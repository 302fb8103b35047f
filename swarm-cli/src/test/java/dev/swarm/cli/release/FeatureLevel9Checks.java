package dev.swarm.cli.release;

import static dev.swarm.cli.release.ReleasedDataIT.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.host.tls.UserCredential;
import dev.swarm.node.client.Services;
import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Checks that a manager still acts on the state that feature level 9 added. {@code single-node.sh}
 * creates the objects that this class names.
 *
 * @param node the manager's own node
 * @param directory the unpacked recording
 */
record FeatureLevel9Checks(
    ManagerApi manager, StubEngineWorker node, Path directory, RecordedClock clock) {
  /** Runs the checks for the state that is also in the repository. */
  void assertStoredStateApplies() throws IOException {
    assertTheTasksKeepTheirShardCount();
    assertOnlyANewerDeclarationReplacesTheSpec();
    assertANewRouteUsesTheStoredCertificatesAndAccount();
    assertTheProjectSendsOnlyLocalEdits();
  }

  /** The orchestrator would replace tasks with another count. */
  private void assertTheTasksKeepTheirShardCount() throws IOException {
    var instances = manager.storedState().table(StoredKinds.TASK_INSTANCES);
    assertEquals(
        List.of(3, 3, 3),
        read("sharded-tasks")
            .lines()
            .map(task -> instances.find(task).orElseThrow().info().getShards())
            .toList());
  }

  /** Version 5 declared two replicas, and an operator then scaled the service to three. */
  private void assertOnlyANewerDeclarationReplacesTheSpec() throws IOException {
    String credential = manager.renew("app");
    ManagedChannel channel =
        UserChannel.open(
            ReleasedSingleNodeIT.MANAGER_PORT, UserCredential.parse(credential), clock);
    try {
      Services services = SwarmClient.of(channel).services();
      assertEquals(3, replicasAfterDeclaring(services, 4), "an older version");
      assertEquals(3, replicasAfterDeclaring(services, 5), "the same declaration");
      assertEquals(2, replicasAfterDeclaring(services, 6), "a newer version");
    } finally {
      channel.shutdownNow();
    }
  }

  private int replicasAfterDeclaring(Services services, int version) throws IOException {
    var indexer =
        Specs.generic("indexer", "search", "v" + version).label("team", "search").sharded();
    var _ = services.apply(indexer.replicas(2), version);
    return manager.get("services/indexer").at("/Spec/Mode/Replicated/Replicas").asInt();
  }

  private void assertANewRouteUsesTheStoredCertificatesAndAccount() throws IOException {
    JsonNode certificates = container("swarm-proxy").path("Secrets");

    manager.addRoute("front", "issued.example/added");

    Poller.await("the proxy gets the route", LIMIT, () -> manager.proxyConfig().contains("/added"));
    Poller.await(
        "the proxy gets this version's default image",
        LIMIT,
        () ->
            container("swarm-proxy").path("Image").asText().equals(DefaultImage.CADDY.reference()));
    String config = manager.proxyConfig();
    // The file has a line for each place where the recorded configuration had the thumbprint.
    String thumbprint = read("acme-thumbprint").lines().findFirst().orElseThrow();
    for (String part : List.of("issued.example", "supplied.example", thumbprint)) {
      assertTrue(config.contains(part), part + " is missing from " + config);
    }
    assertEquals(certificates, container("swarm-proxy").path("Secrets"));
    JsonNode file =
        certificates
            .valueStream()
            .filter(secret -> secret.at("/File/Name").asText().contains("supplied.example"))
            .findFirst()
            .orElseThrow();
    String supplied = manager.storedSecret(file.path("SecretName").asText());
    assertTrue(supplied.startsWith(read("supplied.crt")), supplied);
  }

  /** Only the record of sent files can tell the local edit of "home" from the task's edits. */
  private void assertTheProjectSendsOnlyLocalEdits() throws IOException {
    JsonNode recorded = container("wiki_app");
    Files.writeString(directory.resolve("wiki/pages/home"), "home 2");

    node.swarm(clock.environment(), "compose", "up", "-q", "-f", directory + "/wiki/compose.yaml")
        .ok();

    assertEquals("home 2", node.read("wiki_dir-pages", "home"));
    assertEquals("about 1, edited", node.read("wiki_dir-pages", "about"));
    assertEquals("settings 1, edited", node.read("wiki_file-settings"));
    assertEquals(recorded, container("wiki_app"), "the anonymous volume must keep its name");
    String anonymous = cacheMount(restart("wiki_app")).path("Source").asText();
    assertEquals("cached", node.read(anonymous));
  }

  /** A file beside the volume says that the recorded container has filled it from the image. */
  void assertARestartDoesNotRefillTheAnonymousVolume() throws IOException {
    JsonNode mount = cacheMount(restart("notes_app"));

    assertTrue(mount.at("/VolumeOptions/NoCopy").asBoolean(), mount.toString());
  }

  /** Replaces the service's only task without a change of its spec, and returns the new task. */
  private String restart(String service) throws IOException {
    String old = manager.runningTask(service);
    var _ = manager.post("services/" + service + "/restart", Map.of());
    Poller.await("a new task runs", LIMIT, () -> !manager.runningTask(service).equals(old));
    return manager.runningTask(service);
  }

  private JsonNode cacheMount(String task) throws IOException {
    return node.mounts(task)
        .filter(mount -> mount.path("Target").asText().equals("/cache"))
        .findFirst()
        .orElseThrow();
  }

  /** The dependency's monitor period is ten hours. */
  void assertTheDeployContinuesOnceItsDependencyIsHealthy() throws IOException {
    JsonNode self = manager.get("nodes/manager");
    self.withObject("/Spec/Labels").put("blog", "yes");

    var _ =
        manager.post(
            "nodes/manager/update?version=" + self.at("/Version/Index"), self.path("Spec"));

    Poller.await(
        "the deploy creates the next service",
        LIMIT,
        () -> manager.get("services/blog_web").has("ID"));
  }

  /** The repeated restore takes the older of the catalog's two backups. */
  void assertTheUnfinishedRestoreHoldsItsTaskUntilRepeated() throws IOException {
    Poller.await(
        "the task waits for the restore",
        LIMIT,
        () ->
            manager.tasksOf("db").stream()
                .anyMatch(task -> task.at("/Status/Err").asText().contains("is unfinished")));
    JsonNode older = manager.get("swarm/backups").at("/Backups/1/TakenAt");

    manager.awaitBackupOperation(manager.post("swarm/volumes/rows/restore", Map.of("At", older)));

    assertEquals("row 1", node.read("rows"));
    manager.awaitRunning("db");
  }

  /** Only the generation and the fork that created a repository may write to it. */
  void assertANewBackupJoinsTheRecordedOnes() throws IOException {
    manager.awaitBackupOperation(manager.post("swarm/backups/run", Map.of("VerifyAll", true)));

    assertEquals(3, manager.get("swarm/backups").path("Backups").size());
  }

  private JsonNode container(String service) throws IOException {
    return manager.taskTemplate(service).path("ContainerSpec");
  }

  private String read(String file) throws IOException {
    return Files.readString(directory.resolve(file)).strip();
  }
}

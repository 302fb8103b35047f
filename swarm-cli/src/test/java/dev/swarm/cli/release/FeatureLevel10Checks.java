package dev.swarm.cli.release;

import static dev.swarm.cli.release.ReleasedDataIT.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.core.model.HostPath;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.HostPathUse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Checks that a manager still acts on the state that feature level 10 added. {@code single-node.sh}
 * creates the objects that this class names.
 *
 * @param node the manager's own node
 * @param directory the unpacked recording
 */
record FeatureLevel10Checks(
    ManagerApi manager, StubEngineWorker node, Path directory, RecordedClock clock) {
  private static final Path SHOP = RecordedHostPaths.ROOT.resolve("shop");

  /** The service "mailer" was removed, so only the project's state has its image and its node. */
  void assertTheAdoptedProjectKeepsItsPathsAndImages() throws IOException {
    String spool = SHOP.resolve("spool").toString();
    assertEquals(List.of(manager.get("info").at("/Swarm/NodeID").asText()), nodesOf(spool));
    JsonNode app = manager.taskTemplate("shop_app");
    Path checkout = Files.createDirectories(directory.resolve("checkout/shop"));
    Path file = Files.copy(recorded("compose.yaml"), checkout.resolve("compose.yaml"));
    Files.writeString(checkout.resolve("counter"), "from another checkout");

    node.swarm(clock.environment(), "compose", "up", "-q", "-f", file.toString()).ok();

    assertEquals(app, manager.taskTemplate("shop_app"));
    assertEquals("counter 1", Files.readString(SHOP.resolve("counter")));
    assertEquals(
        Files.readString(directory.resolve("kept-image")).strip(),
        manager.taskTemplate("shop_mailer").at("/ContainerSpec/Image").asText());
    assertEquals(List.of(spool), node.volumes(manager.runningTask("shop_mailer")));
  }

  private List<String> nodesOf(String path) throws IOException {
    var paths = manager.storedState().table(StoredKinds.HOST_PATHS);
    return paths.find(HostPath.idOf("shop", path)).orElseThrow().state().getUsesList().stream()
        .map(HostPathUse::getNodeId)
        .toList();
  }

  /** The new route makes this version write the proxy's configuration. */
  void assertANewRouteGetsTheOptionsAndTheWildcardCertificate() throws IOException {
    manager.addRoute("portal", "new.wild.example:8000");

    Poller.await(
        "the proxy gets the domain's certificate",
        LIMIT,
        () -> manager.proxyConfig().contains("/run/secrets/new.wild.example"));
    String config = manager.proxyConfig();
    Map.ofEntries(
            Map.entry("access-log", "access_logger_names"),
            Map.entry("allow", "198.51.100.0/24"),
            Map.entry("basic-auth", "\"username\":\"ann\""),
            Map.entry("compress", "zstd"),
            Map.entry("header", "recorded-value"),
            Map.entry("protocol", "h2c"),
            Map.entry("redirect", "https://www.wild.example"),
            Map.entry("strip-prefix", "\"strip_path_prefix\":\"/admin\""),
            Map.entry("--health-path", "/balancer"),
            Map.entry("--proxy-protocol", "proxy_protocol"),
            Map.entry("--trusted-proxies", "192.0.2.0/24"))
        .forEach((option, text) ->
            assertTrue(config.contains(text), option + " is missing from " + config));
  }

  /** Version 2 changed "billing", which an operator had scaled to three, and retired "export". */
  void assertAnOlderCopyBringsBackItsDeclarations(Path log) throws IOException {
    assertFalse(manager.storedState().serviceNamed("export").isPresent());
    String token = manager.get("swarm").at("/JoinTokens/Worker").asText();

    try (var _ = VersionedCopy.join(directory.resolve("copy"), token, clock, log)) {
      Poller.await(
          "version 1 is in effect",
          LIMIT,
          () -> manager.get("services/billing").at("/Spec/Labels/build").asText().equals("1"));
      Poller.await(
          "the retired service returns", LIMIT, () -> manager.get("services/export").has("ID"));
    }

    assertEquals(3, manager.get("services/billing").at("/Spec/Mode/Replicated/Replicas").asInt());
    manager.delete("nodes/copy?force=1");
  }

  /**
   * The snapshot of "orders" is incremental, "counter" is a file, and no service mounts "spool".
   */
  void assertTheHostPathsAreRestored() throws IOException {
    manager.awaitRunning("shop_app");
    for (String path : List.of("orders", "counter", "spool")) {
      assertEquals(
          VolumeListing.ofHostPath(recorded(path)),
          VolumeListing.ofHostPath(SHOP.resolve(path)),
          path);
    }
  }

  void assertAHostPathReturnsToItsOlderBackup() throws IOException {
    String older = manager.get("swarm/backups").at("/Backups/1/TakenAt").asText();

    node.swarm(clock.environment(), "volume", "restore", "--at=" + older, SHOP + "/orders").ok();

    assertEquals("order 1", Files.readString(SHOP.resolve("orders/file")));
    manager.awaitRunning("shop_app");
  }

  private Path recorded(String path) {
    return directory.resolve("manager-host/shop").resolve(path);
  }
}

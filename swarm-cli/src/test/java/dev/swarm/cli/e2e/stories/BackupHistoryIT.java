package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Gets older data back: for a stack, with plain restic, in a drill, and after a recovery. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class BackupHistoryIT {
  private static final String REPOSITORY = "s3:http://127.0.0.1:9000/bucket/";
  private static final String SHOP =
      """
      services:
        db:
          image: busybox
          init: true
          command: sleep 3600
          volumes: ["data:/v"]
          deploy: {placement: {constraints: [node.labels.db == true]}}
        web:
          image: busybox
          init: true
          command: sleep 3600
          volumes: ["uploads:/v"]
          deploy: {placement: {constraints: [node.role == manager]}}
        invoices:
          image: busybox
          command: "true"
          deploy: {mode: replicated-job, labels: ["dev.swarm.schedule=* * * * *"]}
      volumes: {data: {}, uploads: {}}
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("backup-history");
  private final Host manager = lab.host("manager");
  private final Host worker = lab.host("worker");
  private final Host spare = lab.host("spare");
  private final Path recoveryFile = manager.disk().resolve("swarm.recovery");
  private final String from = "--from=" + recoveryFile;

  @Test
  void olderBackupsStayWithinReach() throws IOException {
    deployShop();
    write("one");
    run(manager, "backup", "enable", REPOSITORY + "first", "--recovery-file=" + recoveryFile);
    write("two");
    run(manager, "backup", "run");

    lab.journal().step("list the backups without a swarm");
    List<String> times =
        run(spare, "backup", "ls", from)
            .lines()
            .filter(line -> line.endsWith("Complete"))
            .map(line -> line.split(" ", 2)[0])
            .toList();
    assertEquals(2, times.size());
    String at = "--at=" + times.getLast();
    assertEquals(2, run(spare, "backup", "ls", from, at, "shop_data").lines().count());

    lab.journal().step("restore the stack on two nodes");
    run(manager, "volume", "restore", "--stack=shop", at);
    awaitData(manager, "one");
    assertEquals("two\n", fileFromTheGuide());

    lab.journal().step("drill");
    String text = restore("--drill").ok();
    assertTrue(text.contains("real secrets") && text.contains("swarm unlock-key"), text);
    awaitData(spare, "two");
    assertFalse(run(spare, "alert", "ls").contains("pulse"));
    restore("--drill=false").assertRejected("with --drill");
    assertOnlyOutboundTrafficIsBlocked();
    Poller.await(
        "the job's run is skipped",
        Duration.ofMinutes(3),
        () ->
            run(spare, "service", "runs", "shop_invoices").matches("(?si).*skipped[^\n]*drill.*"));

    lab.journal().step("recover, and change the repository");
    manager.powerOff();
    worker.powerOff();
    run(spare, "leave", "--force");
    spare.docker("volume", "rm", "shop_data", "shop_uploads").ok();
    restore("--drill=false").ok();
    assertTrue(run(spare, "alert", "ls").contains("pulse"));
    assertFalse(spare.run("nft", "list", "tables").ok().contains("drill"));
    run(spare, "backup", "enable", REPOSITORY + "second", "--recovery-file=" + recoveryFile + "2");
    assertTrue(run(spare, "backup", "ls").contains("(in " + REPOSITORY + "first)"));
    run(spare, "volume", "restore", "shop_data", "shop_uploads", at);
    awaitData(spare, "one");
  }

  /** Tries the default bridge, an overlay network, and the ingress network as the default route. */
  private void assertOnlyOutboundTrafficIsBlocked() {
    String server = " busybox httpd -f -p 80 -h /etc";
    run(
        spare,
        ("service create -d --name=plain -p mode=host,published=81,target=80" + server).split(" "));
    run(
        spare,
        ("service create -d --name=site --network=shop_default -p 82:80" + server).split(" "));
    String page = "http://%s:%d/hostname";
    for (int port : List.of(81, 82)) {
      Poller.await(
          "another machine reaches port " + port,
          SwarmDriver.LIMIT,
          () -> worker.run("curl", "-fsm5", page.formatted(spare.address(), port)).code() == 0);
    }
    run(spare, "exec", "shop_web", "wget", "-qO-", page.formatted("site", 80));
    List<String> httpd = List.of("busybox", "httpd", "-f", "-p", "83", "-h", "/etc");
    var _ = worker.start(httpd, Map.of(), worker.log("httpd"));
    String outside = "http://%s:83/passwd".formatted(worker.address());
    Poller.await(
        "the original's task reaches the other machine",
        SwarmDriver.LIMIT,
        () -> manager.swarm("exec", "shop_web", "wget", "-qO-", outside).code() == 0);
    for (String client : List.of("plain", "site", "shop_web")) {
      CommandResult refused = spare.swarm("exec", client, "wget", "-qO-", outside);
      assertTrue(refused.err().contains("can't connect"), refused::toString);
    }

    String key = spare.swarm("unlock-key", "-q").line();
    spare.daemon().stop();
    spare.daemon().start();
    spare.daemon().swarmWithInput(key, "unlock").ok();
    spare.run("nft", "delete", "table", "inet", "swarm_drill").ok();
    Poller.await(
        "the rules return",
        SwarmDriver.LIMIT,
        () -> spare.run("nft", "list", "tables").ok().contains("swarm_drill"));
  }

  private void deployShop() throws IOException {
    List<Host> hosts = List.of(manager, worker, spare);
    Path store = manager.disk().resolve("store");
    Files.createDirectories(store.resolve("bucket"));
    for (Host host : hosts) {
      host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
      serveOnLoopback(host, store);
    }
    worker.engine().of(EngineKind.STOCK);
    SwarmDriver swarm = SwarmSetup.start(manager, worker);
    spare.engine().start();
    spare.daemon().start();
    RealImages.restic(hosts);
    run(manager, "update", "--autolock");
    run(manager, "node", "update", "--label-add=db=true", "worker");
    run(manager, "alert", "add", "--heartbeat", "pulse", "http://127.0.0.1:9000/pulse");
    Path file = Files.writeString(manager.disk().resolve("shop.yml"), SHOP);
    run(manager, "stack", "deploy", "-d", "--resolve-image=never", "-c", file.toString(), "shop");
    swarm.awaitReplicas("shop_db", 1);
    swarm.awaitReplicas("shop_web", 1);
  }

  private static String keys() {
    return BackupStore.s3Keys().get("AWS_ACCESS_KEY_ID") + "," + BackupStore.SECRET;
  }

  private static void serveOnLoopback(Host host, Path store) {
    List<String> command =
        List.of(
            "rclone",
            "serve",
            "s3",
            store.toString(),
            "--addr=127.0.0.1:9000",
            "--auth-key=" + keys(),
            "--dir-cache-time=200ms",
            "--config=/dev/null",
            "--cache-dir=" + host.disk().resolve("cache"));
    var _ = host.start(command, Map.of(), host.log("rclone"));
    Poller.await(
        "the store listens",
        SwarmDriver.LIMIT,
        () -> host.run("ss", "-ltn").ok().contains(":9000"));
  }

  /** Runs the guide's commands, after checking that they give restic the store and its keys. */
  private String fileFromTheGuide() throws IOException {
    Matcher block =
        Pattern.compile("(?s)## Get one file without Swarm.*?```sh\n(.*?)\n(restic .*?)```")
            .matcher(Files.readString(Path.of("../docs/operations/backup.md")));
    assertTrue(block.find());
    String setup =
        "cd %s; export RESTIC_CACHE_DIR=$PWD/restic\n%s\n"
            .formatted(manager.disk(), block.group(1));
    String show = "echo $RESTIC_REPOSITORY $AWS_ACCESS_KEY_ID,$AWS_SECRET_ACCESS_KEY";
    assertEquals(REPOSITORY + "first " + keys(), manager.run("sh", "-ec", setup + show).line());
    String listing = manager.run("sh", "-ec", setup + block.group(2)).ok();
    assertTrue(listing.contains("2 snapshots") && listing.contains("/data/logo.png"), listing);
    return Files.readString(manager.disk().resolve("logo.png"));
  }

  private CommandResult restore(String flag) {
    return BackupStore.swarm(
        spare, "restore", from, flag, "--nodes=1", "--advertise-addr=" + spare.address());
  }

  private static String run(Host host, String... words) {
    return BackupStore.swarm(host, words).ok();
  }

  private void write(String text) {
    for (String service : List.of("shop_db", "shop_web")) {
      manager.swarm("exec", service, "sh", "-c", "echo " + text + " >/v/logo.png").ok();
    }
  }

  private static void awaitData(Host host, String text) {
    for (String service : List.of("shop_db", "shop_web")) {
      Poller.await(
          service + " reads " + text,
          SwarmDriver.LIMIT,
          () -> host.swarm("exec", service, "cat", "/v/logo.png").out().strip().equals(text));
    }
  }
}

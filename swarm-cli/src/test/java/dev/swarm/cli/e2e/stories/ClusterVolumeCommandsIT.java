package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsPlugins;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.TestPlugins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the volume and Compose commands on cluster volumes, with the remedies that they advise. */
@NeedsPlugins
@FullSuiteOnly
final class ClusterVolumeCommandsIT {
  private static final String PROJECT =
      """
      name: shop
      services:
        db:
          image: busybox:latest
          init: true
          command: sh -c 'echo row >>/data/rows; sleep 600'
          volumes: ["data:/data"]
      volumes:
        data:
          driver: disks
          x-cluster-spec:
            secrets: [{key: token, secret: cloud}]
      secrets:
        cloud: {content: hush}
      """;

  private final TestEnvironment lab = TestEnvironment.open("cluster-volume-commands");
  private final Host host = lab.host("manager0");
  private final TestPlugins plugins = new TestPlugins(lab);

  @AfterEach
  void close() {
    lab.close();
  }

  @Test
  void commandsManageClusterVolumesAndKeepTheirData() throws IOException {
    start();
    manageVolumes();
    manageProject();
  }

  private void start() {
    host.engine().sharingMounts();
    host.engine().start();
    plugins.installDisks(host, "a");
    host.daemon().start();
    run("init --advertise-addr " + host.address()).ok();
  }

  private void manageVolumes() throws IOException {
    run("volume create --driver disks --opt refuse=1 big")
        .assertRejected("quota exceeded", "keeps retrying", "swarm volume rm big");
    assertTrue(run("volume ls --cluster").ok().contains("quota exceeded"));
    run("volume rm big").ok();
    run("volume create --driver disks big").ok();
    run("volume rm big").ok();
    assertFalse(Files.exists(plugins.store().resolve("disks/big")));
    run("volume create --driver disks --type block raw").assertRejected("block access");

    run("volume create --driver disks data").ok();
    run("volume update --availability pause data").ok();
    assertEquals(
        "pause", run("volume inspect -f {{.ClusterVolume.Spec.Availability}} data").ok().strip());
    run("volume move data " + host).assertRejected("is a cluster volume");
    run("volume resolve data").assertRejected("is a cluster volume");

    host.docker("volume", "create", "data").ok();
    run("volume rm data").assertRejected("a cluster volume and a copy", "--node");
    run("volume rm --node self data").ok();
    Path attached = Files.createDirectories(plugins.store().resolve("attached"));
    Files.createSymbolicLink(attached.resolve("data"), Path.of("elsewhere"));
    run("volume rm data").assertRejected("attached to elsewhere", "swarm volume rm --force data");
    run("volume rm --force data").ok();
    assertEquals("", run("volume ls --quiet").ok().strip());
    assertTrue(Files.exists(plugins.store().resolve("disks/data")));
  }

  private void manageProject() throws IOException {
    Path directory = Files.createDirectories(host.disk().resolve("shop"));
    String compose = "compose -f " + Files.writeString(directory.resolve("compose.yml"), PROJECT);
    Path production = Files.createDirectory(plugins.store().resolve("disks/shop_data"));

    CommandResult up = run(compose + " up -d");
    up.ok();
    String disk = run("volume inspect -f {{.ClusterVolume.Spec.DiskName}} shop_data").ok().strip();
    assertTrue(up.err().contains("gets the disk " + disk + ", which is new"), up::toString);
    Path rows = plugins.store().resolve("disks").resolve(disk).resolve("rows");
    assertTrue(run("volume ls --cluster").ok().contains("shop_data"));
    assertTrue(
        run("volume ls --format {{.Name}}:{{.Services}}").ok().contains("shop_data:shop_db"));
    CommandResult second = run(compose + " run --rm db true");
    assertEquals(1, second.code(), second::toString);
    assertTrue(second.err().contains("sharing mode excludes another task"), second::toString);
    assertEquals("row", run(compose + " exec -T db cat /data/rows").ok().strip());
    run(compose + " eject --yes").assertRejected("cannot mount cluster volume shop_data");

    assertTrue(run(compose + " down").ok().contains("Keeping volume shop_data"));
    assertEquals("row", run(compose + " run --rm db cat /data/rows").ok().strip());
    assertTrue(Files.exists(rows));

    String local = PROJECT.replaceAll("(?s)  data:\n    driver:.*", "  data: {}\n");
    Path other = Files.writeString(directory.resolve("local.yml"), local);
    String kept = run("compose -f " + other + " down --volumes --yes").ok();
    assertTrue(kept.contains("Keeping volume shop_data") && Files.exists(rows), kept);

    run(compose + " down --volumes --yes").ok();
    assertFalse(Files.exists(rows));
    assertEquals("", run("secret ls --quiet").ok().strip());
    assertTrue(Files.exists(production));

    lab.journal().step("name: takes over an existing disk");
    Files.writeString(production.resolve("rows"), "old\n");
    String named = PROJECT.replace("driver: disks", "driver: disks\n    name: shop_data");
    Files.writeString(directory.resolve("compose.yml"), named);
    assertEquals("old", run(compose + " run --rm db cat /data/rows").ok().strip());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writerThatIsNotRootSharesANewVolumeWithAReader(boolean olderEngine) throws IOException {
    if (olderEngine) {
      host.engine().of(EngineKind.STOCK);
    }
    start();
    String script = "mkdir -p /var/app; chown 999:998 /var/app; ln -s var/app /data";
    host.docker("run", "--name=build", "--network=none", "busybox", "sh", "-c", script).ok();
    host.docker("commit", "--change=USER 999", "build", "app:1").ok();
    host.docker("rm", "build").ok();
    run("volume create --driver disks --sharing onewriter --topology-required zone=a data").ok();
    String create =
        "service create --quiet --no-resolve-image --init"
            + " --mount type=cluster,source=data,target=/data";

    run(create + ",readonly --name reader app:1 sleep 600").ok();
    run(create + " --name writer app:1 sleep 600").ok();

    run("exec writer touch /data/row").ok();
    assertEquals("row", run("exec reader ls /data/").ok().strip());
    run("exec reader touch /data/other").assertRejected("Read-only file system");
    assertEquals(998, Files.getAttribute(plugins.store().resolve("disks/data"), "unix:gid"));
    assertEquals(2, host.docker("ps", "--all", "--quiet").ok().lines().count());
  }

  private CommandResult run(String command) {
    return host.swarm(command.split(" "));
  }
}

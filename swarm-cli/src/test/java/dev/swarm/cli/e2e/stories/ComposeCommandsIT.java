package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Maintains a project with the commands that applications' instructions use. */
@NeedsHosts
@NeedsDockerCompose
@FullSuiteOnly
final class ComposeCommandsIT {
  private static final String PROJECT =
      """
      == compose.yaml
      x-quick: &quick {stop_grace_period: 0s, deploy: {update_config: {monitor: 100ms}}}
      services:
        web:
          <<: *quick
          build: app
          command: sh -c 'trap "touch /hup" HUP; while sleep 0.1; do true; done'
          environment: {SETTING: $SETTING}
          volumes: ["./conf:/conf:ro", "./www:/www:ro", "./large:/large:ro", "./data:/data", "./state:/state", /cache]
          secrets: [key]
          depends_on: [db]
        db: {<<: *quick, image: busybox, command: sleep 600, volumes: ["rows:/rows"]}
      secrets: {key: {file: key}}
      volumes: {rows: {}}
      == app/Dockerfile
      FROM busybox
      ARG FLAVOR=plain
      ENV FLAVOR=$FLAVOR
      COPY code /
      == www/obsolete
      == large/obsolete
      == large/blob
      """
          + "x".repeat(2 << 20);

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("compose-commands");

  @ParameterizedTest
  @EnumSource(names = {"NEWER", "STOCK"})
  void commandsHaveDockerComposesMeaning(EngineKind engine) throws IOException {
    Host manager = lab.host("manager");
    manager.engine().of(engine);
    SwarmSetup.start(manager);
    Shop shop = new Shop(manager, ComposeFixture.write(manager.disk().resolve("shop"), PROJECT));
    shop.edit("1");

    lab.journal().step("deploy what was built");
    shop.swarm("build --no-cache --build-arg FLAVOR=mint").ok();
    shop.swarm("create").ok();
    assertEquals("", shop.swarm("ps -q").ok());
    shop.swarm("start").ok();
    assertEquals("mint 1 1 111111 2", shop.served());

    lab.journal().step("restart with the edited files only");
    shop.edit("2");
    Files.delete(shop.folder().resolve("www/obsolete"));
    Files.delete(shop.folder().resolve("large/obsolete"));
    shop.swarm("build --build-arg FLAVOR=lime").ok();
    shop.swarm("restart web").ok();
    assertEquals("mint 1 1 222222 0", shop.served());
    shop.swarm("up").ok();
    assertEquals("lime 2 2 222222 0", shop.served());
    shop.swarm("up --build").ok();
    assertEquals("plain 2 2 222222 0", shop.served());
    Files.writeString(shop.folder().resolve("www/page"), "3");
    Files.writeString(shop.folder().resolve("large/page"), "3");
    shop.swarm("restart web").ok();
    assertEquals(
        Set.of("web: unchanged", "db: unchanged"),
        Set.copyOf(shop.swarm("up -d").ok().lines().limit(2).toList()));

    lab.journal().step("signal, kill and remove");
    shop.swarm("kill -s SIGHUP web").ok();
    Poller.await(
        "the signal has arrived",
        SwarmDriver.LIMIT,
        () -> shop.swarm("exec web ls /hup").succeeded());
    shop.swarm("kill web").ok();
    assertTrue(shop.swarm("rm -fv").ok().contains("Removing volume shop_anon-web-cache"));
    assertEquals("db\n", shop.swarm("ps -a --services").ok());
    String down = shop.swarm("down -v db").ok();
    assertTrue(
        down.contains("Removing volume shop_rows") && down.contains("Keeping volume shop_dir-data"),
        down);
  }

  @Test
  void downOfAServiceRemovesTheSameServicesAsInDockerCompose() throws IOException {
    Host manager = lab.host("manager");
    SwarmSetup.start(manager);
    Shop shop =
        new Shop(
            manager,
            ComposeFixture.write(
                manager.disk().resolve("shop"),
                """
                == compose.yaml
                services:
                  db: &db {image: busybox, command: sleep 600}
                  api: {<<: *db, depends_on: [db]}
                  web: {<<: *db, depends_on: [api]}
                """));
    List<String> remaining = new ArrayList<>();
    for (String program : List.of("docker-compose", DaemonProcess.program() + " compose")) {
      shop.run(program + " create").ok();
      shop.run(program + " down api").ok();
      remaining.add(shop.run(program + " ps -a --services").ok());
      shop.run(program + " down").ok();
    }
    assertEquals(remaining.getFirst(), remaining.getLast());
  }

  private record Shop(Host host, Path folder) {
    void edit(String version) throws IOException {
      for (String file :
          List.of("app/code", "conf", "www/page", "large/page", "data/page", "state", "key")) {
        ComposeFixture.write(folder, "== " + file + "\n" + version);
      }
      Files.writeString(folder.resolve(".env"), "SETTING=" + version);
    }

    /**
     * Returns the build argument, the setting, the code, the mounted files and the number of
     * obsolete files.
     */
    String served() {
      return host.swarm(
              "exec",
              "shop_web",
              "sh",
              "-c",
              "echo $FLAVOR $SETTING $(cat /code) $(cat /conf /www/page /large/page /data/page"
                  + " /state /run/secrets/key) $(ls /www /large | grep -c obsolete)")
          .ok()
          .strip();
    }

    CommandResult swarm(String words) {
      return run(DaemonProcess.program() + " compose " + words);
    }

    CommandResult run(String words) {
      CommandResult result =
          host.run(
              Stream.concat(
                      Stream.of(
                          "env",
                          "-C",
                          folder.toString(),
                          "DOCKER_HOST=" + host.engine().url(),
                          "SWARM_HOST=" + host.daemon().url()),
                      Stream.of(words.split(" ")))
                  .toArray(String[]::new));
      host.lab().journal().ran(result);
      return result;
    }
  }
}

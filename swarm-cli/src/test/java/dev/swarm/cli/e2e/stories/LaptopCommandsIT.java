package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Buildx;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Laptop;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests shared SSH logins, and builds that run while a deploy is planned. */
@NeedsHosts
@FullSuiteOnly
final class LaptopCommandsIT {
  private static final String PROJECT =
      """
      == compose.yaml
      services:
        web:
          build: {context: web, network: none, tags: [extra]}
          init: true
      == rejected.yaml
      services: {web: {secrets: [missing]}}
      secrets: {missing: {external: true}}
      == uncached.yaml
      services: {web: {build: {no_cache: true}}}
      == derived.yaml
      services: {api: {build: {context: web, dockerfile_inline: FROM shop-web}}}
      == web/Dockerfile
      FROM busybox
      COPY page /
      CMD ["sleep", "1000"]
      == web/page
      first
      """;

  /** Logs its arguments. A build for s390x never ends. With RETAG, a tag keeps moving. */
  private static final String DOCKER =
      """
      #!/bin/sh
      echo "$*" >> ~/docker.log
      case $* in build*s390x*) exec sleep 1000 ;; esac
      [ "$RETAG $2" != "1 inspect" ] || docker tag busybox shop-web
      PATH=${PATH#*:} exec docker "$@"
      """;

  @Test
  void consecutiveCommandsShareALoginUntilItFails() throws Exception {
    try (TestEnvironment lab = TestEnvironment.open("shared-login")) {
      Host server = lab.host("server");
      SwarmSetup.start(server);
      Laptop laptop = Laptop.start(lab.host("laptop"), Duration.ZERO, server);
      // The pipe would hang if the master kept it open.
      String list = "swarm -H " + Laptop.swarmUrl(server) + " node ls 2>&1 | cat";
      laptop.run(list + " && " + list).ok();
      assertEquals(1, laptop.logins(server));

      lab.journal().step("a killed command leaves no session in the master");
      String swarm = "swarm -H " + Laptop.swarmUrl(server);
      laptop
          .run(
              swarm
                  + " service create -q --name=web --no-resolve-image --update-monitor=1s busybox"
                  + " sh -c 'echo up; sleep 1000'")
          .ok();
      for (String stream : List.of("service logs -f web", "exec web sh -c 'echo up; sleep 1000'")) {
        laptop
            .run(
                "coproc exec %s %s; read -u $COPROC && kill -KILL $COPROC_PID"
                    .formatted(swarm, stream))
            .ok();
        Poller.await(
            "the end of " + stream,
            SwarmDriver.LIMIT,
            () -> !server.run("ps", "-eww", "-o", "args").ok().contains("dial-stdio"));
      }

      lab.journal().step("the master is killed, and leaves its socket");
      laptop.run("kill -KILL " + master(laptop) + " && " + list).ok();
      assertEquals(2, laptop.logins(server));

      lab.journal().step("the master does not respond, as after the laptop's sleep");
      String stopped = master(laptop);
      laptop.run("kill -STOP " + stopped).ok();
      try {
        laptop.run(list + " && " + list).ok();
      } finally {
        laptop.run("kill -KILL " + stopped).ok();
      }
      assertEquals(3, laptop.logins(server));

      laptop.run("SWARM_SSH_REUSE=0 " + list).ok();
      assertEquals(4, laptop.logins(server));
    }
  }

  /** Returns the process ID of the control master in the laptop's network namespace. */
  private static String master(Laptop laptop) {
    return laptop.run("ss -xlpH | grep -oP '\"ssh\",pid=\\K\\d+'").line();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyAnAcceptedPlanMovesTagsAndOnlyAChangedImageIsPushed(boolean buildKitAndContainerd)
      throws Exception {
    try (TestEnvironment lab = TestEnvironment.open("early-builds")) {
      Host server = lab.host("server");
      Host client = lab.host("laptop");
      client.engine().with("--feature=containerd-snapshotter=" + buildKitAndContainerd);
      if (buildKitAndContainerd) {
        Buildx.install(client.disk());
      }
      SwarmSetup.start(server);
      Laptop laptop = Laptop.start(client, Duration.ZERO, server);
      Path project = client.disk().resolve("shop");
      ComposeFixture.write(project, PROJECT);
      String compose = "cd shop && SWARM_TRACE=1 swarm -H " + Laptop.swarmUrl(server) + " compose ";
      String up = compose + "up --wait 2>&1";
      String rejected = compose + "-f compose.yaml -f rejected.yaml up";
      String ids = "docker image inspect --format={{.Id}} shop-web extra | uniq";
      laptop.run(up).ok();

      Files.writeString(client.disk().resolve("programs/docker"), DOCKER);
      laptop.run("chmod +x programs/docker").ok();

      lab.journal().step("an unchanged image is not pushed");
      String trace = laptop.run(up).ok();
      assertTrue(trace.contains("/plan") && !trace.contains("/pushes"), trace);

      lab.journal().step("a layer that the manager has lost is pushed again");
      String layer =
          laptop
              .run(
                  "docker image inspect --format='{{index .RootFS.Layers 0}}' shop-web | cut -d:"
                      + " -f2")
              .line();
      server.run("find", server.daemon().data().toString(), "-name", "*" + layer, "-delete").ok();
      assertTrue(laptop.run(up).ok().contains("/layer"));

      lab.journal().step("a rejected project keeps its tags");
      String before = laptop.run(ids).ok();
      Files.writeString(project.resolve("web/page"), "second");
      assertFails(laptop, rejected, "missing");
      assertEquals(before, laptop.run(ids).ok());

      lab.journal().step("an accepted project gets all its tags");
      laptop.run(up).ok();
      assertNotEquals(before, laptop.run(ids).ok());
      assertEquals(1, laptop.run(ids).ok().lines().count());
      String web = server.docker("ps", "-q", "--filter=name=web").line();
      assertEquals("second", server.docker("exec", web, "cat", "/page").ok());

      String calls = laptop.run("cat docker.log").ok();
      assertTrue(calls.contains("--iidfile") && !calls.contains("--tag"), calls);

      lab.journal().step("a deploy uses its own build, although another command moves the tag");
      for (String files : List.of("-f compose.yaml", "-f compose.yaml -f uncached.yaml")) {
        Files.writeString(project.resolve("web/page"), files);
        laptop.run("export RETAG=1; " + compose + files + " up --wait").ok();
        String task = server.docker("ps", "-q", "--filter=name=web").line();
        assertEquals(files, server.docker("exec", task, "cat", "/page").ok());
      }

      lab.journal().step("a deploy fails if another command moves the tag of a base image");
      assertFails(
          laptop,
          "export RETAG=1; " + compose + "-f compose.yaml -f derived.yaml up",
          "replaced the base image");

      lab.journal().step("a build for the wrong platform is replaced");
      laptop.run("tar -c shop | docker import --platform=linux/s390x - shop-web").ok();
      laptop.run(up).ok();
      laptop.run("grep '^build.*s390x' docker.log").ok();
      assertEquals(1, laptop.run(ids).ok().lines().count());

      lab.journal().step("a failed build shows its output");
      Path dockerfile = project.resolve("web/Dockerfile");
      Files.writeString(dockerfile, "FROM busybox\nRUN echo result $((6 * 7)); false");
      assertFails(laptop, up, "result 42");

      lab.journal().step("a rejection ends the build");
      Files.writeString(dockerfile, "FROM busybox\nRUN sleep 1000");
      assertFails(laptop, rejected, "missing");
      Poller.await(
          "the build has ended",
          SwarmDriver.LIMIT,
          () ->
              !client
                  .run("ps", "-eww", "-o", "args")
                  .ok()
                  .contains(project.resolve("web").toString()));
    }
  }

  private static void assertFails(Laptop laptop, String command, String message) {
    String output = laptop.run("! (" + command + ") 2>&1").ok();
    assertTrue(output.contains(message), output);
  }
}

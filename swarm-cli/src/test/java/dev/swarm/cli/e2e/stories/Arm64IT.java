package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Arm64Build;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.LoopbackNode;
import dev.swarm.cli.e2e.lab.NeedsArm64Emulation;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.identity.CryptoOperations;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;

/** Builds for arm64 on amd64, and runs the result under QEMU. */
@NeedsArm64Emulation
@EnabledOnOs(architectures = "amd64")
@FullSuiteOnly
final class Arm64IT {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static Arm64Build build;
  private static Path home;

  @BeforeAll
  @Timeout(value = 35, unit = TimeUnit.MINUTES) // longer than the download's and the build's limits
  static void build(@TempDir Path sources, @TempDir Path installation) throws IOException {
    build = new Arm64Build(sources);
    home = build.installEmulated(installation);
  }

  @Test
  void packageDeclaresWhatItsBinariesNeed(@TempDir Path files) {
    String file = build.debianPackage().toString();
    run("dpkg-deb", "--extract", file, files.toString());
    String headers = "find \"$0\" -type f -exec readelf -hV {} + 2>/dev/null | ";
    String machines = run("sh", "-c", headers + "sed -n 's/ *Machine: *//p' | uniq", "" + files);
    String glibc =
        run("sh", "-c", headers + "grep -oP 'GLIBC_\\K[0-9.]+' | sort -V | tail -1", "" + files);

    assertEquals("AArch64", machines);
    assertEquals("arm64", run("dpkg-deb", "--field", file, "Architecture"));
    assertEquals("", run("dpkg-deb", "--field", file, "Homepage"));
    List<String> depends = List.of(run("dpkg-deb", "--field", file, "Depends").split(", "));
    assertTrue(
        depends.containsAll(List.of("libc6 (>= " + glibc + ")", "libstdc++6", "zlib1g")),
        depends::toString);
  }

  @Test
  void nativeCryptographyWorks() throws URISyntaxException {
    Path tests =
        Path.of(CryptoOperations.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    assertEquals(
        "AmazonCorrettoCryptoProvider",
        run(
            home.resolve("runtime/bin/java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "-Djava.library.path=" + home.resolve("lib/native"),
            "-Dcom.amazon.corretto.crypto.provider.useExternalLib=true",
            "-cp",
            home.resolve("lib/daemon") + "/*:" + tests,
            CryptoOperations.class.getName()));
  }

  @Test
  void workerJoinsAnAmd64ManagerAndRunsATask(@TempDir Path directory) throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    Path records = Path.of(System.getProperty("swarm.e2e.records", "target/e2e"));
    ScenarioLog log = ScenarioLog.of("arm64", records.resolve("arm64"));
    Path program = home.resolve("bin/swarm");
    try (LoopbackNode amd = new LoopbackNode("amd", directory, log);
        LoopbackNode arm = LoopbackNode.emulated("arm", directory, log, program)) {
      log.step("the client and the daemon name the same platform");
      String format = "{{.Client.Os}}/{{.Client.Arch}} {{.Server.Os}}/{{.Server.Arch}}";
      assertEquals("linux/amd64 linux/amd64", amd.swarm("version", "-f", format).line());
      assertEquals(
          "linux/arm64 linux/arm64",
          run(program.toString(), "--host", arm.url(), "version", "-f", format));

      log.step("the arm64 node joins");
      amd.swarm("init", "--advertise-addr", amd.address(), "--dispatcher-heartbeat", "1m").ok();
      String token = amd.swarm("join-token", "-q", "worker").line();
      // Under emulation, the first TLS handshakes can outlast the join's timeout.
      Poller.await(
          "the join succeeds",
          LIMIT,
          () -> arm.isMember() || arm.swarm("join", "--token", token, amd.address()).succeeded());

      log.step("the arm64 node runs a task");
      amd.swarm(
              "service",
              "create",
              "--detach",
              "--name=hello",
              "--runtime=process",
              "--constraint=node.platform.arch==arm64",
              "sh",
              "-c",
              "echo started; exec sleep 1000")
          .ok();
      Poller.await(
          "the task runs",
          LIMIT,
          () -> amd.ask("tasks").findValuesAsText("State").contains("running"));
      Poller.await(
          "the task's log reaches the manager",
          LIMIT,
          () -> amd.swarm("service", "logs", "hello").out().contains("@arm    | started"));
    }
  }

  private static String run(String... command) {
    return ExternalCommands.run(List.of(command), Map.of(), LIMIT).ok().strip();
  }
}

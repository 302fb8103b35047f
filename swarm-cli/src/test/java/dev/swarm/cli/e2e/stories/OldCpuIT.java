package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsQemu;
import dev.swarm.cli.identity.CryptoOperations;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;

/** The distribution, with its AOT caches, runs on an emulated CPU without AVX. */
@NeedsQemu
@EnabledOnOs(architectures = "amd64")
@FullSuiteOnly
class OldCpuIT {
  @TempDir Path home;

  /** Lays out a distribution whose launcher starts the real runtime under QEMU. */
  @BeforeEach
  void emulate() throws IOException {
    Path real = DaemonProcess.program().resolveSibling("..").normalize();
    Files.createSymbolicLink(home.resolve("lib"), real.resolve("lib"));
    Files.copy(
        DaemonProcess.program(), Files.createDirectory(home.resolve("bin")).resolve("swarm"));
    Path java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
    // AOTMode=on makes the JVM fail instead of silently running without the cache.
    Files.writeString(
        java,
        "#!/bin/sh\nexec qemu-x86_64 -cpu Westmere '%s' -XX:AOTMode=on \"$@\"\n"
            .formatted(real.resolve("runtime/bin/java")));
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void theClientConvertsAComposeFile() throws IOException {
    Path file =
        Files.writeString(
            home.resolve("stack.yml"),
            "services: {web: {image: nginx, deploy: {resources: {limits: {cpus: 0.5}}}}}");

    assertTrue(swarm("stack", "config", "-c", file.toString()).contains("image: nginx"));
  }

  @Test
  void theDaemonStarts() {
    assertTrue(swarm("daemon", "--hostname", "westmere", "--show-config").contains("westmere"));
  }

  /** The native libraries select their code by CPU features at run time. */
  @Test
  void nativeCryptographyWorks() throws URISyntaxException {
    Path real = DaemonProcess.program().resolveSibling("..").normalize();
    Path tests =
        Path.of(CryptoOperations.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<String> command =
        List.of(
            "qemu-x86_64",
            "-cpu",
            "Westmere",
            real.resolve("runtime/bin/java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "-Djava.library.path=" + real.resolve("lib/native"),
            "-Dcom.amazon.corretto.crypto.provider.useExternalLib=true",
            "-cp",
            real.resolve("lib/daemon") + "/*:" + tests,
            CryptoOperations.class.getName());

    String provider = ExternalCommands.run(command, Map.of(), Duration.ofMinutes(5)).line();

    assertEquals("AmazonCorrettoCryptoProvider", provider);
  }

  private String swarm(String... arguments) {
    List<String> command = new ArrayList<>(List.of("sh", home.resolve("bin/swarm").toString()));
    command.addAll(List.of(arguments));
    return ExternalCommands.run(command, Map.of(), Duration.ofMinutes(3)).ok();
  }
}

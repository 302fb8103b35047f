package dev.swarm.cli;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.worker.api.SwarmVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code ./build} with a PATH that has no real installer, and the shares of CI. */
class BuildScriptsTest {
  @TempDir Path programs;

  @BeforeEach
  void provideBasicPrograms() throws IOException {
    for (String name : "cp dirname grep id mkdir mktemp mv readlink rm sed uname".split(" ")) {
      String real = ExternalCommands.run(List.of("sh", "-c", "command -v " + name)).line();
      Files.createSymbolicLink(programs.resolve(name), Path.of(real));
    }
    program("git", "");
    program("objcopy", "");
    program("sudo", "exec \"$@\"");
  }

  @Test
  void installedToolsAreUsedAndGetTheArguments() throws IOException {
    maven("mvn", "3.10.3");
    program("apt-get", "echo installs");

    assertEquals(List.of("-B", "verify", "-Dtest=A B"), buildTest().ok().lines().toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"apt-get", "dnf", "brew", "micromamba"})
  void firstInstallerThatWorksGetsOnlyTheMissingTool(String installer) throws IOException {
    maven("packaged", "3.10.0");
    program("apt-get", "exit 100");
    program(installer, "case $* in *maven) cp \"$HOME/packaged\" \"$HOME/mvn\" ;; esac");

    String out = buildTest().ok();

    assertTrue(out.matches("(?s).*Installing [^\n]*" + installer + " .* maven\n-B\n.*"), out);
    assertFalse(out.contains("openjdk"), out);
  }

  @Test
  void olderMavenDownloadsTheRequiredOneOnce() throws IOException {
    maven("downloaded", "3.10.3");
    program(
        "mvn",
        """
        case $* in
          --version | *' --version') echo Apache Maven 3.9.9 ;;
          *:unpack*apache-maven:3.10.3:*)
            mkdir -p apache-maven-3.10.3/bin && cp "$HOME/downloaded" apache-maven-3.10.3/bin/mvn ;;
        esac
        """);

    String first = buildTest().ok();

    assertTrue(first.matches("(?s)Installing Maven 3.10.3 [^\n]*\n-B\nverify\n.*"), first);
    assertEquals(List.of("-B", "verify", "-Dtest=A B"), buildTest().ok().lines().toList());
  }

  @Test
  void toolThatCannotBeInstalledIsNamed() throws IOException {
    maven("mvn", "3.6.3");

    CommandResult result = buildTest();

    assertEquals(1, result.code());
    assertTrue(result.err().contains("missing:\n  Maven 3.10 or later\nInstall"), result.err());
  }

  @Test
  void packageSkipsTheTestsAndPrintsThePackagesOfThisVersion(@TempDir Path checkout)
      throws IOException {
    maven("mvn", "3.10.3");
    Path script = Files.copy(Path.of("../build"), checkout.resolve("build"), COPY_ATTRIBUTES);
    Files.copy(Path.of("../pom.xml"), checkout.resolve("pom.xml"));
    Path target = Files.createDirectories(checkout.resolve("swarm-cli/target"));
    Files.createFile(target.resolve("swarm_0.3.0_amd64.deb"));
    List<String> expected = new ArrayList<>(List.of("-B", "package", "-DskipTests", "-Dtest=A B"));
    for (String name : List.of("swarm_V_amd64.deb", "swarm_V_amd64.tar.gz", "swarm-client_V.zip")) {
      Path file = target.resolve(name.replace("V", SwarmVersion.CURRENT));
      expected.add(Files.createFile(file).toString());
    }

    assertEquals(expected, build(script.toString(), "package").ok().lines().toList());
  }

  @Test
  void sharesContainEachEndToEndClassOnce() throws IOException {
    List<String> shared =
        Stream.of("1", "2", "3", "4")
            .map(share -> ExternalCommands.run(List.of("../.ci/test-order", share, "4")))
            .flatMap(result -> result.ok().lines())
            .map(name -> "src/test/java/" + name.replace('.', '/') + ".java")
            .sorted()
            .toList();

    try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
      assertEquals(
          files.map(Path::toString).filter(file -> file.endsWith("IT.java")).sorted().toList(),
          shared);
    }
  }

  private CommandResult buildTest() {
    return build("../build", "test");
  }

  private CommandResult build(String script, String goal) {
    String jdk = "JAVA_HOME=" + System.getProperty("java.home");
    String path = "PATH=" + programs;
    return ExternalCommands.run(
        List.of("env", "-i", path, "HOME=" + programs, jdk, script, goal, "-Dtest=A B"));
  }

  private void maven(String name, String version) throws IOException {
    program(
        name,
        "case $* in *--version) echo Apache Maven %s ;; *) printf '%%s\\n' \"$@\" ;; esac"
            .formatted(version));
  }

  private void program(String name, String script) throws IOException {
    Path file = Files.writeString(programs.resolve(name), "#!/bin/sh\n" + script + "\n");
    assertTrue(file.toFile().setExecutable(true));
  }
}

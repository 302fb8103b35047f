package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.cli.config.Build;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The arm64 archive and package, built with {@code -Darm64.jmods} in a copy of the project. */
public final class Arm64Build {
  private static final Duration LIMIT = Duration.ofMinutes(15);

  /** Reuses the compiled classes, which are the same on every platform. */
  private static final String BUILD =
      """
      cd ..
      tar -c --exclude=target --exclude=.git --exclude=node_modules . | tar -x -C "$0"
      tar -c ./*/target/classes | tar -x -C "$0"
      cd "$0"
      ./build exec mvn -B -q package -DskipTests "-Darm64.jmods=$1" '-P!release' \\
        -Dmaven.main.skip -Dprotobuf.skip -Dmaven.test.skip
      """;

  private final Path directory;

  /** Debian's arm64 JDK and libraries. */
  private final Path root =
      Path.of(System.getProperty("swarm.e2e.records", "target/e2e"))
          .toAbsolutePath()
          .resolveSibling("e2e-roots/ARM64");

  /** Builds in an empty directory. A failed download skips the test, or fails it in CI. */
  public Arm64Build(Path directory) {
    this.directory = directory;
    CommandResult jmods = run("../.ci/arm64-root", root.toString());
    assumeTrue(jmods.succeeded() || Boolean.parseBoolean(System.getenv("CI")), jmods::toString);
    run("sh", "-ec", BUILD, directory.toString(), jmods.line()).ok();
  }

  public Path debianPackage() {
    return artifact(".deb");
  }

  private Path artifact(String extension) {
    return directory.resolve(
        "swarm-cli/target/arm64/swarm_" + Build.VERSION + "_arm64" + extension);
  }

  /**
   * Unpacks the archive, and returns the installation's directory. Scripts start its executables
   * under QEMU, so that the kernel needs no binfmt_misc entry.
   */
  public Path installEmulated(Path parent) throws IOException {
    run("tar", "-xzf", artifact(".tar.gz").toString(), "-C", parent.toString()).ok();
    Path home = parent.resolve("swarm-" + Build.VERSION);
    for (String name : List.of("runtime/bin/java", "runtime/lib/jspawnhelper")) {
      Path script = home.resolve(name);
      Path binary = Files.move(script, home.resolve(name + ".arm64"));
      Files.writeString(
          script,
          "#!/bin/sh\nexec qemu-aarch64 -cpu cortex-a72 -L '%s' '%s' \"$@\"\n"
              .formatted(root, binary));
      Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    return home;
  }

  private static CommandResult run(String... command) {
    return ExternalCommands.run(
        List.of(command), Map.of("JAVA_HOME", System.getProperty("java.home")), LIMIT);
  }
}

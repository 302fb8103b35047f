package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Locates and installs the Debian package that the build produced. */
public final class DebianPackage {
  private static final String INSIDE = "/var/cache/swarm.deb";

  private DebianPackage() {}

  /** Returns the package file. If there is none, the test is skipped, or fails in CI. */
  public static Path file() throws IOException {
    Path build = DaemonProcess.program().resolve("../../..").normalize();
    try (Stream<Path> files = Files.list(build)) {
      List<Path> packages = files.filter(file -> file.toString().endsWith(".deb")).toList();
      boolean mustBeThere = Boolean.parseBoolean(System.getenv("CI"));
      assumeTrue(
          mustBeThere || !packages.isEmpty(), "no package in " + build + ": run mvn package");
      return packages.getFirst();
    }
  }

  public static void install(DisposableDebian system) throws IOException {
    if (!Files.exists(system.file(INSIDE))) {
      Files.copy(file(), system.file(INSIDE));
    }
    system.run("dpkg", "--install", INSIDE).ok();
  }
}

package dev.swarm.cli.e2e.lab;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.worker.api.SwarmVersion;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Provides the packages of an older version: this build with another number, or a real release from
 * the directory in the property {@code swarm.e2e.previous}.
 */
public final class PreviousVersion {
  public static final String NUMBER = "0.4.0";

  private static final String RELEASES = System.getProperty("swarm.e2e.previous", "");

  private PreviousVersion() {}

  /** Returns this build's file that ends in ".tar.gz" or ".deb". */
  public static Path current(String suffix) {
    return DaemonProcess.program()
        .resolve("../../..")
        .normalize()
        .resolve(name(SwarmVersion.CURRENT, suffix));
  }

  /** Returns the older version's file, which it may have to write in {@code scratch}. */
  public static Path file(String suffix, Path scratch) throws IOException {
    if (!RELEASES.isEmpty()) {
      return Path.of(RELEASES, name(NUMBER, suffix));
    }
    Path tree = Files.createTempDirectory(scratch, "tree");
    Path file = scratch.resolve(name(NUMBER, suffix));
    if (suffix.equals(".deb")) {
      run(
          "dpkg-deb --raw-extract \"$0\" \"$1\"; rm -f \"$1/DEBIAN/md5sums\"",
          current(suffix),
          tree);
      renumberInstallation(tree.resolve("usr/lib/swarm"));
      renumber(tree.resolve("DEBIAN/control"));
      run("chmod 755 \"$0\"; dpkg-deb -Zgzip -z1 --build \"$0\" \"$1\"", tree, file);
    } else {
      Path home = Files.createDirectory(tree.resolve("swarm-" + NUMBER));
      run("tar -xzf \"$0\" --strip-components=1 -C \"$1\"", current(suffix), home);
      renumberInstallation(home);
      run("cd \"$0\"; tar -c -I 'gzip -1' -f \"$1\" *", tree, file);
    }
    return file;
  }

  /** Unpacks a real release into the directory {@code home}. Skips the test if there is none. */
  public static void unpackRelease(String version, Path home) {
    Path archive = Path.of(RELEASES, name(version, ".tar.gz"));
    assumeTrue(
        Files.exists(archive),
        "needs -Dswarm.e2e.previous=DIRECTORY with the release's " + archive.getFileName());
    run("mkdir -p \"$1\"; tar -xzf \"$0\" --strip-components=1 -C \"$1\"", archive, home);
  }

  private static String name(String version, String suffix) {
    return "swarm_"
        + version
        + "_"
        + System.getProperty("os.arch").replace("aarch64", "arm64")
        + suffix;
  }

  private static void run(String script, Path from, Path to) {
    ExternalCommands.run(
            List.of("sh", "-ec", script, from.toString(), to.toString()),
            Map.of(),
            Duration.ofMinutes(3))
        .ok();
  }

  private static void renumberInstallation(Path home) throws IOException {
    assertEquals(NUMBER.length(), SwarmVersion.CURRENT.length(), "class files store the length");
    Path launcher = home.resolve("bin/swarm");
    for (Path file : files(home.resolve("lib"))) {
      String name = String.valueOf(file.getFileName());
      if (name.endsWith(".aot")) {
        Files.delete(file);
      } else if (name.matches("swarm-(cli|worker)-.*")) {
        try (FileSystem jar = FileSystems.newFileSystem(file)) {
          for (Path entry : files(jar.getPath("/dev"))) {
            renumber(entry);
          }
        }
        String renamed = name.replace(SwarmVersion.CURRENT, NUMBER);
        Files.move(file, file.resolveSibling(renamed));
        Files.writeString(launcher, Files.readString(launcher).replace(name, renamed));
      }
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  private static void renumber(Path file) throws IOException {
    String bytes = Files.readString(file, ISO_8859_1);
    if (bytes.contains(SwarmVersion.CURRENT)) {
      Files.writeString(file, bytes.replace(SwarmVersion.CURRENT, NUMBER), ISO_8859_1);
    }
  }
}

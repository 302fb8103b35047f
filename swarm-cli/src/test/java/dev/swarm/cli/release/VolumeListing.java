package dev.swarm.cli.release;

import dev.swarm.core.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Describes what a backup must preserve of a stub engine's volumes, except the files' owners. */
final class VolumeListing {
  private static final String PRESERVED = "[^/]+/(_data/.+|_data\\.swarm-sent|labels\\.json)";

  private VolumeListing() {}

  /** Returns a description for each path below {@code volumes}. */
  static Map<String, String> of(Path volumes) throws IOException {
    Map<String, String> listing = new TreeMap<>();
    try (Stream<Path> files = Files.walk(volumes)) {
      for (Path file : files.toList()) {
        String name = volumes.relativize(file).toString();
        if (name.matches(PRESERVED)) {
          listing.put(name, name.contains("/_data/") ? describe(file) : digest(file));
        }
      }
    }
    return listing;
  }

  /** Returns a description for a host path, and for each path below it. */
  static Map<String, String> ofHostPath(Path path) throws IOException {
    Map<String, String> listing = new TreeMap<>();
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.toList()) {
        listing.put(path.relativize(file).toString(), describe(file));
      }
    }
    return listing;
  }

  private static String describe(Path file) throws IOException {
    if (Files.isSymbolicLink(file)) {
      return "link to " + Files.readSymbolicLink(file);
    }
    String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    return Files.isDirectory(file)
        ? "directory " + mode
        : "%s %s, %s links, modified at %d"
            .formatted(
                digest(file),
                mode,
                Files.getAttribute(file, "unix:nlink"),
                Files.getLastModifiedTime(file).toInstant().getEpochSecond());
  }

  private static String digest(Path file) throws IOException {
    return HexFormat.of().formatHex(Sha256.of(Files.readAllBytes(file)));
  }
}

package dev.swarm.worker.volume;

import java.util.regex.Pattern;
import java.util.Optional;
import dev.swarm.core.spec.HostPathMount;
import java.nio.file.Files;
import java.util.stream.Stream;
import java.nio.file.Path;
import java.nio.file.LinkOption;
import dev.swarm.worker.engine.VolumeStore;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.io.IOException;
import dev.swarm.core.spec.HostData;
/** Checks a host path before a backup reads it or a restore replaces it. All methods block. */
final class HostFiles {
  /** The name of a single file in a snapshot's data. */
  static final String FILE = "file";

  private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  private HostFiles() {}

  /** Follows links, as the engine does for a bind mount. The path need not exist. */
  static Path resolve(VolumeStore engine, String name) throws IOException {
    if (!engine.sharesHostPaths()) {
      throw new IOException("the daemon does not see the host paths of its engine");
    }
    Path path = Path.of(name);
    if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
      return path;
    }
    Path real = path.toRealPath();
    if (!HostData.isData(new HostPathMount(real.toString(), true, false))) {
      throw new IOException("host path %s leads to the system's files".formatted(name));
    }
    // A copy would silently omit that file system's files.
    Optional<Path> inner = mountPoints().filter(mount -> mount.startsWith(real) && !mount.equals(real)).findFirst();
    if (inner.isPresent()) {
      throw new IOException("host path %s contains the mount point %s; let the service mount its directories separately".formatted(name, inner.get()));
    }
    return real;
  }

  static boolean isMountPoint(Path path) throws IOException {
    return mountPoints().anyMatch(path::equals);
  }

  private static Stream<Path> mountPoints() throws IOException {
    return new String(Files.readAllBytes(Path.of("/proc/self/mountinfo")), StandardCharsets.UTF_8)
        .lines()
        .map(line -> OCTAL_ESCAPE.matcher(line.split(" ", -1)[4])
            .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8)))))
        .map(Path::of);
  }
}

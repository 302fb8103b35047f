package dev.swarm.cli.e2e.lab;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Assumptions;

/**
 * A Debian root filesystem with a container engine other than the installed one. It is built with
 * {@code engine-root.sh} and cached in the build directory.
 */
enum EngineRootFilesystem {
  /** The newest Docker Engine, from Debian unstable, or the root in {@code -Dswarm.e2e.engine}. */
  DOCKER(""),

  /** Like {@link #DOCKER}, with Buildx, an SSH server and sudo. */
  CLOUD(""),
  /** Must stay unchanged: a concurrent {@link DisposableDebian} lists its files. */
  PODMAN("var/cache var/lib var/tmp");

  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final String SCRIPT = "engine-root.sh";

  /**
   * A script that runs a command in the root filesystem, sharing the host's /proc, /sys, /dev, /run
   * and /tmp, and a file system at /srv. It uses pivot_root, because a process that enters a
   * container would escape a chroot. An engine with live restore needs its earlier mounts, so it
   * joins the mount namespace of the running containers' shims.
   */
  private static final String ENTER =
      """
      root=$1; scratch=$2; shift 2
      case "$*" in *--live-restore*)
        shim=$(pgrep -o containerd-shim) && exec nsenter -t $shim --mount -- "$@"
      esac
      mount --bind "$root" "$root" && cd "$root" || exit 1
      for dir in proc sys dev run tmp; do mount --rbind /$dir $dir || exit 1; done
      if mountpoint -q /srv; then mount --rbind /srv srv || exit 1; fi
      for dir in $scratch; do mount -t tmpfs tmpfs $dir || exit 1; done
      mount --bind /etc/resolv.conf etc/resolv.conf || exit 1
      pivot_root . mnt && cd / && mount --make-rprivate /mnt && umount -l /mnt && exec "$@"
      """;

  /** The directories that each command gets as an empty tmpfs, separated by spaces. */
  private final String scratch;

  EngineRootFilesystem(String scratch) {
    this.scratch = scratch;
  }

  List<String> inside(List<String> command) {
    return inside("private", command);
  }

  /** Like {@link #inside}, but the caller sees what the command mounts below a shared mount. */
  List<String> sharingMounts(List<String> command) {
    return inside("unchanged", command);
  }

  private List<String> inside(String propagation, List<String> command) {
    List<String> words =
        new ArrayList<>(List.of("unshare", "--mount", "--propagation", propagation, "sh", "-c"));
    words.addAll(List.of(ENTER, "root", path().toString(), scratch));
    words.addAll(command);
    return words;
  }

  /** Returns the root, building it if needed. A failed build skips the test, or fails it in CI. */
  synchronized Path path() {
    String given = System.getProperty("swarm.e2e.engine", "");
    if (this == DOCKER && !given.isEmpty()) {
      return Path.of(given).toAbsolutePath();
    }
    Path records = Path.of(System.getProperty("swarm.e2e.records", "target/e2e"));
    Path roots = records.toAbsolutePath().resolveSibling("e2e-roots");
    Path root = roots.resolve(name());
    try {
      Files.createDirectories(roots);
      // Several JVMs run end-to-end tests concurrently.
      try (FileChannel file = FileChannel.open(roots.resolve(name() + ".lock"), CREATE, WRITE);
          FileLock _ = file.lock()) {
        if (!Files.isDirectory(root)) {
          make(roots);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return root;
  }

  private void make(Path roots) throws IOException {
    String script;
    try (InputStream text = EngineRootFilesystem.class.getResourceAsStream(SCRIPT)) {
      script = new String(Objects.requireNonNull(text).readAllBytes(), StandardCharsets.UTF_8);
    }
    List<String> command = List.of("bash", "-c", script, SCRIPT, roots.toString(), name());
    CommandResult made = ExternalCommands.run(command, Map.of(), LIMIT);
    if (!made.succeeded() && !Boolean.parseBoolean(System.getenv("CI"))) {
      Assumptions.abort("no root for " + this + " can be made: " + made);
    }
    made.ok();
  }
}

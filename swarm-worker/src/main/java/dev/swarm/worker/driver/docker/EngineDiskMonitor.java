package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.worker.os.files.Inodes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Detects that the filesystems on which an engine stores images, containers and volumes are almost
 * full. The Engine API does not report free space, so the directories are examined directly.
 * Thread-safe.
 */
final class EngineDiskMonitor {
  /** The low-space threshold. Filesystems under 40 GiB use a tenth of their size instead. */
  private static final long FREE_BYTES_MIN = 4L << 30;

  /** The same for inodes. A large image has about this many files. */
  private static final long FREE_INODES_MIN = 100_000;

  /** The default location of the containerd image store, which {@code /info} does not name. */
  private static final String CONTAINERD_ROOT = "/var/lib/containerd";

  private static final Path CONTAINERD_CONFIG = Path.of("/etc/containerd/config.toml");
  private static final Pattern ROOT_SETTING =
      Pattern.compile("\\s*root\\s*=\\s*[\"'](/[^\"']*)[\"'].*");

  /** A filesystem's free and total size; both are 0 if this process cannot see the directory. */
  record Space(long freeBytes, long totalBytes, Inodes inodes) {}

  private final Function<String, Space> measure;
  private final Path containerdConfig;
  private volatile Set<String> low = Set.of();
  private volatile String imageDirectory = "";

  EngineDiskMonitor() {
    this(
        path ->
            new Space(
                new File(path).getUsableSpace(), new File(path).getTotalSpace(), Inodes.of(path)),
        CONTAINERD_CONFIG);
  }

  EngineDiskMonitor(Function<String, Space> measure, Path containerdConfig) {
    this.containerdConfig = containerdConfig;
    this.measure = measure;
  }

  /**
   * Returns a low-disk warning for each of Docker Engine's storage directories that is almost full.
   * May block.
   *
   * @param info the engine's reply to {@code GET /info}
   */
  List<NodeCondition> conditions(JsonNode info) {
    String root = info.path("DockerRootDir").asText();
    imageDirectory = storesImagesInSystemContainerd(info) ? containerdRoot() : root;
    List<String> nowLow =
        Stream.of(root, imageDirectory)
            .distinct()
            .filter(path -> !path.isEmpty())
            .flatMap(path -> shortage(path).stream())
            .toList();
    low = Set.copyOf(nowLow);
    return nowLow.stream()
        .map(detail -> new NodeCondition(NodeCondition.Kind.LOW_DISK, detail))
        .toList();
  }

  /** Returns the condition's detail if the directory is low on bytes or inodes. */
  private Optional<String> shortage(String directory) {
    Space space = measure.apply(directory);
    if (isLow(directory, space.freeBytes(), Math.min(FREE_BYTES_MIN, space.totalBytes() / 10))) {
      return Optional.of(directory);
    }
    Inodes inodes = space.inodes();
    return Optional.of(directory + " (few free inodes; see 'df -i')")
        .filter(
            detail -> isLow(detail, inodes.free(), Math.min(FREE_INODES_MIN, inodes.total() / 10)));
  }

  private boolean isLow(String detail, long free, long limit) {
    // Recovery needs a margin, or a disk near the limit would make the node register repeatedly.
    return free < (low.contains(detail) ? limit + limit / 4 : limit);
  }

  /** Returns how full the filesystem with the images is; 0 if that is unknown. May block. */
  int imagesUsedPercent() {
    Space space = measure.apply(imageDirectory);
    return space.totalBytes() == 0 ? 0 : (int) (100 - 100 * space.freeBytes() / space.totalBytes());
  }

  /** A containerd that the engine starts itself has another socket, and is under its root. */
  private static boolean storesImagesInSystemContainerd(JsonNode info) {
    String socket = info.at("/Containerd/Address").asText("");
    return (socket.isEmpty() || socket.endsWith("/run/containerd/containerd.sock"))
        && info.path("DriverStatus")
            .valueStream()
            .anyMatch(status -> status.path(1).asText().equals("io.containerd.snapshotter.v1"));
  }

  private String containerdRoot() {
    try {
      return Files.readAllLines(containerdConfig).stream()
          .takeWhile(line -> !line.strip().startsWith("["))
          .map(ROOT_SETTING::matcher)
          .filter(Matcher::matches)
          .map(setting -> setting.group(1))
          .findFirst()
          .orElse(CONTAINERD_ROOT);
    } catch (IOException e) {
      return CONTAINERD_ROOT; // the file is optional
    }
  }
}

package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.NodeCondition;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Detects that the filesystems on which an engine stores images, containers and volumes are almost
 * full. The Engine API does not report free space, so the directories are examined directly.
 * Thread-safe.
 */
final class EngineDiskMonitor {
  /** The low-space threshold. Filesystems under 40 GiB use a tenth of their size instead. */
  private static final long FREE_BYTES_MIN = 4L << 30;

  /** The default location of the containerd image store, which {@code /info} does not name. */
  private static final String CONTAINERD_ROOT = "/var/lib/containerd";

  /** A filesystem's free and total size; both are 0 if this process cannot see the directory. */
  record Space(long freeBytes, long totalBytes) {}

  private final Function<String, Space> measure;
  private volatile Set<String> low = Set.of();

  EngineDiskMonitor() {
    this(path -> new Space(new File(path).getUsableSpace(), new File(path).getTotalSpace()));
  }

  EngineDiskMonitor(Function<String, Space> measure) {
    this.measure = measure;
  }

  /**
   * Returns a low-disk warning for each of Docker Engine's storage directories that is almost full.
   * May block.
   *
   * @param info the engine's reply to {@code GET /info}
   */
  List<NodeCondition> conditions(JsonNode info) {
    List<String> nowLow = directories(info).stream().filter(this::isLow).toList();
    low = Set.copyOf(nowLow);
    return nowLow.stream()
        .map(directory -> new NodeCondition(NodeCondition.Kind.LOW_DISK, directory))
        .toList();
  }

  private static List<String> directories(JsonNode info) {
    List<String> directories = new ArrayList<>();
    String root = info.path("DockerRootDir").asText();
    if (!root.isEmpty()) {
      directories.add(root);
    }
    for (JsonNode status : info.path("DriverStatus")) {
      if (status.path(1).asText().equals("io.containerd.snapshotter.v1")) {
        directories.add(CONTAINERD_ROOT);
      }
    }
    return directories;
  }

  private boolean isLow(String directory) {
    Space space = measure.apply(directory);
    long limit = Math.min(FREE_BYTES_MIN, space.totalBytes() / 10);
    // Recovery needs a margin, or a disk near the limit would make the node register repeatedly.
    return space.freeBytes() < (low.contains(directory) ? limit + limit / 4 : limit);
  }
}

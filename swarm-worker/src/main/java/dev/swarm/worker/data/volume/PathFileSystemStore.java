package dev.swarm.worker.data.volume;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.base.io.Disk;
import dev.swarm.v1.PathFileSystem;
import dev.swarm.v1.PathFileSystems;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the file system of each host path on the node's disk. Thread-safe. */
final class PathFileSystemStore {
  private static final Logger LOG = LoggerFactory.getLogger(PathFileSystemStore.class);
  private static final String NAME = "file-systems";
  private static final int PATHS_MAX = 2000;

  private final Disk disk;
  private final Executor loop;
  private final SequencedMap<String, PathFileSystem> paths = new LinkedHashMap<>();

  /** Only {@code loop} uses the disk, so a change is stored before the task's next step. */
  PathFileSystemStore(Disk disk, Executor loop) {
    this.disk = disk;
    this.loop = loop;
  }

  /** Must be called on the event loop, before any task starts. */
  synchronized void restore() throws IOException {
    try {
      PathFileSystems.parseFrom(disk.readAll().getOrDefault(NAME, new byte[0]))
          .getPathsList()
          .forEach(stored -> paths.put(stored.getPath(), stored));
    } catch (InvalidProtocolBufferException e) {
      LOG.warn("discarding the corrupt record of the host paths' file systems", e);
    }
  }

  synchronized Optional<PathFileSystem> find(String path) {
    return Optional.ofNullable(paths.get(path));
  }

  synchronized List<PathFileSystem> all() {
    return List.copyOf(paths.values());
  }

  /** Stores a record, and forgets the least recently used one if there are too many. */
  synchronized void put(PathFileSystem next) {
    PathFileSystem old = paths.putLast(next.getPath(), next);
    if (paths.size() > PATHS_MAX) {
      paths.pollFirstEntry();
    }
    if (!next.equals(old)) {
      loop.execute(this::save);
    }
  }

  private void save() {
    try {
      disk.put(NAME, PathFileSystems.newBuilder().addAllPaths(all()).build().toByteArray());
    } catch (IOException e) {
      LOG.warn(
          "cannot record the host paths' file systems, so tasks may not wait for them after a boot",
          e);
    }
  }
}

package dev.swarm.worker.runtime.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Records the IDs of the nodes that have used a Docker Engine since the host booted. Each node has
 * a file that holds the path of the node's data directory and is locked while the node runs. The
 * files are in the engine's plugin directory, so they remain if a data directory is emptied.
 */
final class HostNodeIdRegistry {
  private static final Pattern NODE_ID = Pattern.compile("[A-Za-z0-9]{1,64}");
  private static final int PATH_BYTES_MAX = 4096;

  private final Path directory;

  HostNodeIdRegistry(Path enginePlugins) {
    directory = enginePlugins.resolve("swarm.nodes");
  }

  /** The locked file of one node ID. Closing it releases the lock and keeps the file. */
  record Entry(Path file, FileChannel channel) implements AutoCloseable {
    Optional<Path> dataDir() throws IOException {
      byte[] bytes = Channels.newInputStream(channel.position(0)).readNBytes(PATH_BYTES_MAX);
      return bytes.length == 0 ? Optional.empty() : Optional.of(Path.of(new String(bytes, UTF_8)));
    }

    void setDataDir(Path dataDir) throws IOException {
      var _ = channel.truncate(0).write(ByteBuffer.wrap(dataDir.toString().getBytes(UTF_8)), 0);
    }

    void delete() throws IOException {
      Files.deleteIfExists(file);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }

  static boolean isNodeId(String text) {
    return NODE_ID.matcher(text).matches();
  }

  List<String> nodeIds() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(HostNodeIdRegistry::isNodeId)
          .sorted()
          .toList();
    }
  }

  /**
   * Locks a node ID's file, creating it if needed.
   *
   * @return empty if a running daemon holds the lock
   */
  Optional<Entry> lock(String nodeId) throws IOException {
    if (!isNodeId(nodeId)) {
      throw new IOException("'" + nodeId + "' is not a node id");
    }
    Files.createDirectories(directory.getParent());
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path file = directory.resolve(nodeId);
    FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE);
    boolean locked = false;
    try {
      locked = channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      // Another node in this process holds the lock.
    } finally {
      if (!locked) {
        channel.close();
      }
    }
    return locked ? Optional.of(new Entry(file, channel)) : Optional.empty();
  }
}

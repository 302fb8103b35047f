package dev.swarm.worker.os.files;

import dev.swarm.core.Sha256;
import dev.swarm.host.tar.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * Copies large files as reflinks, which need no space until the original changes. The reflinks wait
 * in a directory of their own while a {@link TreeReceiver} builds the tree.
 */
final class Reflinks implements AutoCloseable {
  /** XFS and Btrfs, whose reflinks include the writes through a memory mapping. */
  private static final Set<Long> FILE_SYSTEMS = Set.of(0x58465342L, 0x9123683eL);

  /**
   * The size of the smallest file that is cloned. Cloning flushes the file, which costs more than
   * it saves for a smaller one.
   */
  private static final long BYTES_MIN = 256 << 10;

  private final boolean possible;
  private final Descriptor directory;

  /** The caller must remove the scratch directory. */
  Reflinks(Path scratchDirectory) throws IOException {
    try (Descriptor scratch = Descriptor.root(scratchDirectory)) {
      possible = FILE_SYSTEMS.contains(scratch.fileSystemType());
    }
    directory = Descriptor.root(Files.createTempDirectory(scratchDirectory, "reflinks"));
  }

  boolean suits(Entry file) {
    return possible && file.size() >= BYTES_MIN;
  }

  /** Whether a regular file of a volume can be cloned. */
  boolean probe(Entry file, Path volume) throws IOException {
    try (Descriptor root = Descriptor.root(volume);
        Descriptor descriptors = Descriptor.root(Path.of("/proc/self/fd"));
        Descriptor pinned = root.pinPath(file.path())) {
      if (pinned.status().kind() != Entry.Kind.FILE) {
        return false; // a writer has replaced it
      }
      try (Descriptor source = pinned.reopen(descriptors, false)) {
        return add(file, source);
      }
    } catch (Linux.Failure e) {
      return false;
    } finally {
      remove(file);
    }
  }

  /** Replaces the file's reflink. Returns false, and leaves none, if it cannot be cloned. */
  boolean add(Entry file, Descriptor source) throws IOException {
    if (!suits(file)) {
      return false;
    }
    remove(file);
    try (Descriptor reflink = directory.createFile(nameOf(file))) {
      reflink.cloneFrom(source);
      if (reflink.status().size() < file.size()) {
        remove(file); // a writer has truncated the original
        return false;
      }
      return true;
    } catch (Linux.Failure e) {
      remove(file);
      return false;
    }
  }

  boolean has(Entry file) throws IOException {
    return suits(file) && TreeWriter.statusOf(directory, nameOf(file)) != null;
  }

  /** Gives the reflink's content to the file in the finished tree. */
  void install(Entry file, TreeWriter tree) throws IOException {
    try (Descriptor reflink = directory.openFile(nameOf(file));
        TreeWriter.Target target = tree.updateFile(file)) {
      target.cloneFrom(reflink);
      target.finish();
    }
    remove(file);
  }

  private void remove(Entry file) throws IOException {
    if (has(file)) {
      directory.unlink(nameOf(file), false);
    }
  }

  private static String nameOf(Entry file) {
    return Sha256.hex(file.path());
  }

  @Override
  public void close() {
    directory.close();
  }
}

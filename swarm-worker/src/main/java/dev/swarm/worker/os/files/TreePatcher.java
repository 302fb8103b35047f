package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.swarm.core.pki.NativeCrypto;
import dev.swarm.host.tar.Entry;
import dev.swarm.v1.DirectoryAccess;
import dev.swarm.v1.DirectoryChange;
import dev.swarm.v1.FileChange;
import dev.swarm.v1.FileState;
import dev.swarm.v1.FileState.Kind;
import dev.swarm.v1.FileSync;
import dev.swarm.worker.os.libc.CLibrary;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies a client's edits to a volume that tasks may be writing, and overwrites none of their
 * writes. Neither the paths nor the volume's files are trusted.
 */
public final class TreePatcher implements AutoCloseable {
  static final String TEMPORARY = ".swarm-incoming";

  /** The state of a device or socket, or of a path below something that is no directory. */
  private static final FileState OTHER = FileState.newBuilder().setKindValue(-1).build();

  private final Descriptor root;
  private final Descriptor descriptors;
  private final FileSync request;
  private final Map<String, Kind> planned = new HashMap<>();
  private final ByteBuffer data = Linux.allocate(Linux.BUFFER_BYTES);
  private final byte[] chunk = new byte[Linux.BUFFER_BYTES];

  public TreePatcher(Path volume, FileSync request) throws IOException {
    this.request = request;
    request.getChangesList().forEach(each -> planned.put(path(each), each.getAfter().getKind()));
    descriptors = Descriptor.root(Path.of("/proc/self/fd"));
    try {
      root = Descriptor.root(volume);
    } catch (IOException e) {
      descriptors.close();
      throw e;
    }
  }

  private static String path(FileChange change) {
    return change.getPath().toString(ISO_8859_1);
  }

  /** Returns the paths at which a change would overwrite what a task wrote. */
  public List<ByteString> conflicts() throws IOException {
    List<ByteString> conflicts = new ArrayList<>();
    for (FileChange change : request.getChangesList()) {
      checkDepth(path(change));
      FileState now = state(path(change));
      boolean replacesDirectory =
          now.getKind() == Kind.DIRECTORY
              && change.getAfter().getKind() != Kind.DIRECTORY
              && change.getAfter().getKind() != Kind.ABSENT;
      if (!allows(change, now) || (replacesDirectory && !isEmptied(path(change)))) {
        conflicts.add(change.getPath());
      }
    }
    return conflicts;
  }

  static void checkDepth(String path) throws IOException {
    if (path.split("/", -1).length > Entry.DEPTH_MAX) {
      throw new IOException(Entry.quote(path) + " is nested too deeply");
    }
  }

  private static boolean allows(FileChange change, FileState now) {
    return isSame(now, change.getBefore())
        || isSame(now, change.getAfter())
        || isSame(change.getBefore(), change.getAfter()) // only the mode changes
        || (change.getOverwrite() && !now.equals(OTHER));
  }

  private static boolean isSame(FileState one, FileState other) {
    return one.getKindValue() == other.getKindValue()
        && one.getContent().equals(other.getContent());
  }

  /** Whether the changes remove everything in a directory. */
  private boolean isEmptied(String path) throws IOException {
    List<String> children = new ArrayList<>();
    try (Descriptor directory = open(path, null)) {
      if (directory != null) {
        directory.list(name -> children.add(path + "/" + name));
      }
    }
    for (String child : children) {
      if (planned.get(child) != Kind.ABSENT || !isEmptied(child)) {
        return false;
      }
    }
    return true;
  }

  private FileState state(String path) throws IOException {
    String directory = TreeWriter.directoryOf(path);
    try (Descriptor parent = open(directory, null)) {
      if (parent != null) {
        return state(parent, TreeWriter.nameOf(path));
      }
    }
    FileState above = state(directory);
    return above.getKind() == Kind.ABSENT
            || planned.get(path) == Kind.ABSENT
            || (planned.get(directory) == Kind.DIRECTORY && !above.equals(OTHER))
        ? FileState.getDefaultInstance()
        : OTHER;
  }

  private FileState state(Descriptor parent, String name) throws IOException {
    return state(parent, name, status -> Optional.empty());
  }

  /** Reads a regular file only if {@code assumedDigest} has no digest for it. */
  FileState state(
      Descriptor parent, String name, Function<Status, Optional<ByteString>> assumedDigest)
      throws IOException {
    if (TreeWriter.statusOf(parent, name) == null) {
      return FileState.getDefaultInstance();
    }
    try (Descriptor pinned = parent.pin(name)) {
      Status status = pinned.status();
      FileState.Builder state =
          FileState.newBuilder()
              .setMode(status.mode() & 07777)
              .setUid(status.uid())
              .setGid(status.gid())
              .setStamp(status.changeNanos());
      switch (status.kind()) {
        case FILE -> {
          Optional<ByteString> assumed = assumedDigest.apply(status);
          state.setKind(Kind.FILE).setSize(status.size());
          state.setContent(assumed.isPresent() ? assumed.get() : digest(pinned));
        }
        case SYMLINK ->
            state
                .setKind(Kind.SYMLINK)
                .setContent(ByteString.copyFrom(pinned.readLink(), ISO_8859_1));
        case DIRECTORY -> state.setKind(Kind.DIRECTORY);
        case null, default -> {
          return OTHER;
        }
      }
      return state.build();
    }
  }

  private ByteString digest(Descriptor pinned) throws IOException {
    MessageDigest digest = NativeCrypto.sha256();
    try (Descriptor file = pinned.reopen(descriptors, false)) {
      int count = chunk.length;
      for (long at = 0; count == chunk.length; at += count) {
        Linux.checkInterrupt();
        count = file.read(at, CLibrary.address(data), chunk.length);
        digest.update(data.slice(0, count));
      }
    }
    return ByteString.copyFrom(digest.digest());
  }

  /**
   * Opens a directory, or returns null if the path is none.
   *
   * @param owner if set, missing directories are created for its user
   */
  @Nullable Descriptor open(String path, @Nullable FileState owner) throws IOException {
    if (path.isEmpty()) {
      return root.reopen(descriptors, false);
    }
    try (Descriptor parent = open(TreeWriter.directoryOf(path), owner)) {
      String name = TreeWriter.nameOf(path);
      if (parent != null && owner != null) {
        makeDirectory(parent, name, owner.toBuilder().setMode(0755).build());
      }
      Status status = parent == null ? null : TreeWriter.statusOf(parent, name);
      return parent != null && status != null && status.kind() == Entry.Kind.DIRECTORY
          ? parent.openDirectory(name)
          : null;
    }
  }

  private static void makeDirectory(Descriptor parent, String name, FileState state)
      throws IOException {
    if (parent.makeDirectory(name)) {
      try (Descriptor created = parent.openDirectory(name)) {
        created.setOwner(state.getUid(), state.getGid());
        created.setMode(state.getMode() & 07777);
      }
      parent.syncData();
    }
  }

  /**
   * Makes the changes durably. Call it only without {@link #conflicts}. After a failure, the same
   * changes can be sent again.
   */
  public void apply(InputStream content) throws IOException {
    for (FileChange change : request.getChangesList()) {
      FileState after = change.getAfter();
      boolean removes = after.getKind() == Kind.ABSENT;
      try (Descriptor parent = open(TreeWriter.directoryOf(path(change)), removes ? null : after)) {
        if (parent != null) {
          apply(change, parent, content);
          parent.syncData();
        } else if (!removes) {
          throw changedMeanwhile(change);
        }
      }
    }
  }

  private void apply(FileChange change, Descriptor parent, InputStream content) throws IOException {
    FileState after = change.getAfter();
    String name = TreeWriter.nameOf(path(change));
    discardTemporary(parent);
    try {
      if (after.getKind() == Kind.FILE) {
        receive(change, parent, content);
      } else if (after.getKind() == Kind.SYMLINK) {
        parent.makeSymlink(TEMPORARY, after.getContent().toString(ISO_8859_1));
      }
      // Checks for a task's write only after the slow transfer, so that there is almost no time
      // between the check and the replacement.
      FileState now = state(parent, name);
      Status latest = TreeWriter.statusOf(parent, name);
      boolean unchanged =
          now.getKind() != Kind.FILE || (latest != null && latest.changeNanos() == now.getStamp());
      if (!change.getOverwrite() && (isSame(now, after) || isSame(change.getBefore(), after))) {
        setMode(parent, name, now, after);
      } else if (allows(change, now) && (unchanged || change.getOverwrite())) {
        replace(parent, name, now, after);
      } else {
        throw changedMeanwhile(change);
      }
    } finally {
      discardTemporary(parent);
    }
  }

  /**
   * Changes the owners and modes of directories, and returns the paths of those that a task has
   * changed.
   */
  public List<ByteString> changeDirectories() throws IOException {
    List<ByteString> conflicts = new ArrayList<>();
    for (DirectoryChange change : request.getDirectoriesList()) {
      DirectoryAccess after = change.getAfter();
      String path = after.getPath().toString(ISO_8859_1);
      checkDepth(path);
      try (Descriptor directory = open(path, null)) {
        if (directory == null || has(directory, after)) {
          continue;
        }
        if (has(directory, change.getBefore())) {
          directory.setOwner(after.getUid(), after.getGid());
          directory.setMode(after.getMode() & 07777);
          directory.syncData();
        } else {
          conflicts.add(after.getPath());
        }
      }
    }
    return conflicts;
  }

  private static boolean has(Descriptor directory, DirectoryAccess access) throws IOException {
    Status status = directory.status();
    return (status.mode() & 07777) == access.getMode()
        && status.uid() == access.getUid()
        && status.gid() == access.getGid();
  }

  private static void discardTemporary(Descriptor parent) throws IOException {
    if (TreeWriter.statusOf(parent, TEMPORARY) != null) {
      parent.unlink(TEMPORARY, false);
    }
  }

  private static IOException changedMeanwhile(FileChange change) {
    return new IOException(
        "a task changed " + Entry.quote(path(change)) + " meanwhile; deploy again");
  }

  private void receive(FileChange change, Descriptor parent, InputStream content)
      throws IOException {
    MessageDigest digest = NativeCrypto.sha256();
    try (Descriptor file = parent.createFile(TEMPORARY)) {
      for (long at = 0, size = change.getAfter().getSize(); at < size; ) {
        int count = content.readNBytes(chunk, 0, (int) Math.min(chunk.length, size - at));
        if (count == 0) {
          throw new EOFException("the data is truncated");
        }
        digest.update(chunk, 0, count);
        file.write(at, chunk, count);
        at += count;
      }
      if (!ByteString.copyFrom(digest.digest()).equals(change.getAfter().getContent())) {
        throw new IOException(
            "the local file " + Entry.quote(path(change)) + " changed meanwhile; deploy again");
      }
      file.syncData();
    }
  }

  private void setMode(Descriptor parent, String name, FileState now, FileState after)
      throws IOException {
    if (now.getKind() == Kind.FILE) {
      try (Descriptor pinned = parent.pin(name)) {
        if (pinned.status().kind() == Entry.Kind.FILE) {
          pinned.setMode(mode(now, after));
        }
      }
    }
  }

  /**
   * Returns an edited file's mode: its present read and write bits, with the client's execute bits.
   * An entrypoint may have changed the mode to one that the program needs.
   */
  private static int mode(FileState now, FileState after) {
    return (now.getMode() & 0666) | (after.getMode() & 0111);
  }

  private void replace(Descriptor parent, String name, FileState now, FileState after)
      throws IOException {
    boolean edit = now.getKind() == Kind.FILE && after.getKind() == Kind.FILE;
    boolean isDirectory = now.getKind() == Kind.DIRECTORY;
    if (edit && request.getInPlace()) {
      overwrite(parent, name, after.getSize());
      setMode(parent, name, now, after);
    } else if (after.getKind() == Kind.FILE || after.getKind() == Kind.SYMLINK) {
      try (Descriptor pinned = parent.pin(TEMPORARY)) {
        FileState owner = edit ? now : after;
        pinned.setOwner(owner.getUid(), owner.getGid());
        if (pinned.status().kind() == Entry.Kind.FILE) {
          pinned.setMode(edit ? mode(now, after) : after.getMode() & 0777);
        }
      }
      if (isDirectory) {
        parent.unlink(name, true);
      }
      parent.rename(TEMPORARY, name);
    } else if (after.getKind() == Kind.DIRECTORY) {
      if (!isDirectory && now.getKind() != Kind.ABSENT) {
        parent.unlink(name, false);
      }
      makeDirectory(parent, name, after);
    } else if (now.getKind() != Kind.ABSENT) {
      try {
        parent.unlink(name, isDirectory);
      } catch (Linux.Failure e) {
        if (e.errno != Linux.ENOTEMPTY) { // a directory stays while it has the tasks' files
          throw e;
        }
      }
    }
  }

  private void overwrite(Descriptor parent, String name, long size) throws IOException {
    try (Descriptor from = openRegular(parent, TEMPORARY, false);
        Descriptor to = openRegular(parent, name, true)) {
      int count = chunk.length;
      for (long at = 0; count == chunk.length; at += count) {
        count = from.read(at, CLibrary.address(data), chunk.length);
        data.get(0, chunk, 0, count);
        to.write(at, chunk, count);
      }
      to.resize(size);
      to.syncData();
    }
  }

  private Descriptor openRegular(Descriptor parent, String name, boolean write) throws IOException {
    try (Descriptor pinned = parent.pin(name)) {
      if (pinned.status().kind() != Entry.Kind.FILE) {
        throw new IOException(Entry.quote(name) + " is no longer a regular file");
      }
      return pinned.reopen(descriptors, write);
    }
  }

  @Override
  public void close() {
    root.close();
    descriptors.close();
  }
}

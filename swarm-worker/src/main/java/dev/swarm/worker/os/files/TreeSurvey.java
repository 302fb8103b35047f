package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.swarm.host.tar.Entry;
import dev.swarm.v1.FileState;
import dev.swarm.v1.FileState.Kind;
import dev.swarm.v1.FileSurvey;
import dev.swarm.v1.FileSync;
import dev.swarm.v1.FileSyncResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reports a volume's files to a client, while tasks may be writing. The cost depends on the number
 * and size of the client's files, not on how much the tasks have written. Neither the paths nor the
 * volume's files are trusted.
 */
public final class TreeSurvey {
  private static final int OTHERS_PER_DIRECTORY_MAX = 100;
  private static final int OTHERS_MAX = 2000;
  private static final int MOUNT_POINT_DEPTH_MAX = 4;

  /** Files up to this size are cheap to read, so their modification time is not trusted. */
  private static final int SMALL_FILE_BYTES = 4096;

  /**
   * Once a difference is known, at most this many bytes are read only to find further differences.
   */
  private static final long OPTIONAL_BYTES_MAX = 64 << 20;

  private final TreePatcher tree;
  private final Set<String> asked = new HashSet<>();
  private final FileSyncResult.Builder result = FileSyncResult.newBuilder().setSurveyed(true);
  private boolean differs;
  private long optionalBytes;

  private TreeSurvey(TreePatcher tree) {
    this.tree = tree;
  }

  public static FileSyncResult of(Path volume, FileSurvey request) throws IOException {
    try (TreePatcher tree = new TreePatcher(volume, FileSync.getDefaultInstance())) {
      return new TreeSurvey(tree).answer(request);
    }
  }

  private FileSyncResult answer(FileSurvey request) throws IOException {
    for (FileSurvey.Query query : request.getQueriesList()) {
      String path = query.getPath().toString(ISO_8859_1);
      TreePatcher.checkDepth(path);
      if (!asked.add(path)) {
        throw new IOException(Entry.quote(path) + " is listed twice");
      }
    }
    addOthers("");
    for (FileSurvey.Query query : request.getQueriesList()) {
      FileState state = visit(query);
      result.addStates(state);
      differs |=
          query.getSizesCount() == 0
              && !state.getContent().equals(query.getExpected().getContent());
    }
    return result.build();
  }

  private FileState visit(FileSurvey.Query query) throws IOException {
    Linux.checkInterrupt();
    String path = query.getPath().toString(ISO_8859_1);
    try (Descriptor parent = tree.open(TreeWriter.directoryOf(path), null)) {
      if (parent == null) {
        return FileState.getDefaultInstance();
      }
      FileState state =
          tree.state(parent, TreeWriter.nameOf(path), status -> assumedDigest(query, status));
      if (state.getKind() == Kind.DIRECTORY) {
        addOthers(path);
      }
      return state;
    } catch (Linux.Failure e) {
      requireRemoved(e);
      return FileState.getDefaultInstance();
    }
  }

  /** Rethrows any failure but a missing file, because a task may remove a file at any time. */
  private static void requireRemoved(Linux.Failure failure) throws Linux.Failure {
    if (failure.errno != Linux.ENOENT) {
      throw failure;
    }
  }

  /**
   * Returns the digest to report for a file without reading it. That is an empty digest if the size
   * matches no known version, and the expected one if the file seems unchanged or {@link
   * #OPTIONAL_BYTES_MAX} forbids reading it. Returns no value if the file must be read.
   */
  private Optional<ByteString> assumedDigest(FileSurvey.Query query, Status status) {
    FileState expected = query.getExpected();
    if (query.getSizesList().contains(status.size())) {
      return Optional.empty();
    }
    if (expected.getKind() != Kind.FILE || expected.getSize() != status.size()) {
      return Optional.of(ByteString.EMPTY);
    }
    if (status.size() <= SMALL_FILE_BYTES) {
      return Optional.empty();
    }
    boolean untouched =
        expected.getModified() != 0
            && expected.getModified() == status.seconds() * 1_000_000_000 + status.nanos();
    if (untouched || (differs && optionalBytes + status.size() > OPTIONAL_BYTES_MAX)) {
      return Optional.of(expected.getContent());
    }
    optionalBytes += status.size();
    return Optional.empty();
  }

  private void addOthers(String path) throws IOException {
    String prefix = path.isEmpty() ? "" : path + "/";
    int limit = result.getOthersCount() < OTHERS_MAX ? OTHERS_PER_DIRECTORY_MAX : 0;
    try (Descriptor directory = tree.open(path, null)) {
      if (directory == null) {
        return;
      }
      List<String> names = unaskedNames(directory, prefix, limit + 1);
      for (int i = 0; i < names.size(); i++) {
        if (i == limit || hasData(directory, names.get(i), 0)) {
          result.addOthers(
              ByteString.copyFrom(prefix + (i == limit ? "*" : names.get(i)), ISO_8859_1));
          differs = true;
        }
      }
    }
  }

  private List<String> unaskedNames(Descriptor directory, String prefix, int limit)
      throws IOException {
    List<String> names = new ArrayList<>();
    directory.list(name -> {
      if (names.size() < limit
          && !asked.contains(prefix + name)
          && !name.equals(TreePatcher.TEMPORARY)) {
        names.add(name);
      }
    });
    return names;
  }

  /** False for sockets and pipes, and for the empty directories that the engine mounts on. */
  private boolean hasData(Descriptor parent, String name, int depth) throws IOException {
    Linux.checkInterrupt();
    Status status = TreeWriter.statusOf(parent, name);
    Entry.Kind kind = status == null ? null : status.kind();
    if (kind != Entry.Kind.DIRECTORY || depth == MOUNT_POINT_DEPTH_MAX) {
      return kind != null && kind != Entry.Kind.FIFO;
    }
    try (Descriptor directory = parent.openDirectory(name)) {
      List<String> children =
          unaskedNames(directory, directory.path + "/", OTHERS_PER_DIRECTORY_MAX);
      for (String child : children) {
        if (hasData(directory, child, depth + 1)) {
          return true;
        }
      }
      return children.size() == OTHERS_PER_DIRECTORY_MAX;
    } catch (Linux.Failure e) {
      requireRemoved(e);
      return false;
    }
  }
}

package dev.swarm.compose;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.swarm.core.Sha256;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.v1.FileChange;
import dev.swarm.v1.FileState;
import dev.swarm.v1.FileState.Kind;
import dev.swarm.v1.SentFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Compares a bind mount's source with the record of what was last sent from it. */
final class LocalEdits implements LocalTree.Visitor {
  /** With more files, the record would exceed the size of a request. */
  static final int FILES_MAX = 100_000;

  private static final FileState ABSENT = FileState.getDefaultInstance();

  private final List<Path> others;
  private final Map<String, FileState> sent = new HashMap<>();
  private final SortedMap<String, FileState> local = new TreeMap<>(Entry::compare);
  private final Map<String, Path> files = new HashMap<>();
  private final List<String> unreadable = new ArrayList<>();
  private final List<String> unvisited = new ArrayList<>();
  private Optional<IOException> firstFailure = Optional.empty();
  private long bytes;
  private int count;

  /**
   * Reads a source.
   *
   * @param name its path in the volume
   * @param others the paths in it that have volumes of their own
   */
  LocalEdits(Path source, String name, List<Path> others, SentFiles record) throws IOException {
    this.others = others;
    record
        .getFilesList()
        .forEach(each -> sent.put(each.getPath().toString(ISO_8859_1), each.getState()));
    others.forEach(other -> unvisited.add(LocalTree.bytes(source.relativize(other))));
    LocalTree.walk(source, name, this);
    unvisited.addAll(unreadable);
    sent.forEach(
        (path, state) -> {
          if (isIn(path, unvisited)) {
            local.put(path, state);
          }
        });
  }

  @Override
  public boolean visit(Path file, Entry entry, long stamp) throws IOException {
    if (others.contains(file) || entry.path().isEmpty() || entry.kind() == Entry.Kind.FIFO) {
      return entry.path().isEmpty();
    }
    bytes += entry.size();
    if (++count > FILES_MAX) {
      return true;
    }
    FileState.Builder state =
        FileState.newBuilder().setMode(entry.mode()).setUid(entry.uid()).setGid(entry.gid());
    if (entry.kind() == Entry.Kind.FILE) {
      FileState old = sent.getOrDefault(entry.path(), ABSENT);
      boolean same =
          old.getKind() == Kind.FILE && old.getStamp() == stamp && old.getSize() == entry.size();
      state.setKind(Kind.FILE).setSize(entry.size()).setStamp(stamp);
      state.setContent(same ? old.getContent() : digest(file));
      files.put(entry.path(), file);
    } else {
      state.setKind(entry.kind() == Entry.Kind.SYMLINK ? Kind.SYMLINK : Kind.DIRECTORY);
      state.setContent(ByteString.copyFrom(entry.target(), ISO_8859_1));
    }
    local.put(entry.path(), state.build());
    return true;
  }

  @Override
  public void failed(String path, IOException failure) {
    unreadable.add(path);
    firstFailure = firstFailure.or(() -> Optional.of(failure));
  }

  private static ByteString digest(Path file) throws IOException {
    try (DigestInputStream in = new DigestInputStream(Files.newInputStream(file), Sha256.start())) {
      in.transferTo(OutputStream.nullOutputStream());
      return ByteString.copyFrom(in.getMessageDigest().digest());
    }
  }

  /** Whether a path is one of the others, or below one. The empty path is the whole volume. */
  static boolean isIn(String path, List<String> parents) {
    return parents.stream()
        .anyMatch(parent -> parent.isEmpty() || (path + "/").startsWith(parent + "/"));
  }

  /** Returns why a file counts as unchanged although it could not be read. */
  Optional<IOException> firstFailure() {
    return firstFailure;
  }

  /** Whether not even the source itself can be read. */
  boolean isUnreadable() {
    return unreadable.contains("");
  }

  boolean isEmpty() {
    return count == 0 && unreadable.isEmpty();
  }

  boolean isTooLarge() {
    return count > FILES_MAX;
  }

  long bytes() {
    return bytes;
  }

  /**
   * Returns the changes in the order in which a node can make them.
   *
   * @param forced the paths that are sent even if unchanged, and replace the tasks' writes
   */
  List<FileChange> changes(List<String> forced) {
    Stream<String> removed =
        sent.keySet().stream()
            .filter(path -> !local.containsKey(path))
            .sorted(local.comparator().reversed());
    return Stream.concat(removed, local.keySet().stream())
        .filter(path -> !isIn(path, unvisited))
        .map(
            path ->
                FileChange.newBuilder()
                    .setPath(ByteString.copyFrom(path, ISO_8859_1))
                    .setBefore(sent.getOrDefault(path, ABSENT))
                    .setAfter(local.getOrDefault(path, ABSENT))
                    .setOverwrite(isIn(path, forced))
                    .build())
        .filter(change -> change.getOverwrite() || differs(change.getBefore(), change.getAfter()))
        .toList();
  }

  /** Other parts of a mode differ between checkouts. */
  private static boolean differs(FileState before, FileState after) {
    return before.getKind() != after.getKind()
        || !before.getContent().equals(after.getContent())
        || (after.getKind() == Kind.FILE && ((before.getMode() ^ after.getMode()) & 0100) != 0);
  }

  /** Returns the record of the files as they are now. */
  SentFiles record(String origin) {
    SentFiles.Builder record = SentFiles.newBuilder().setOrigin(origin);
    local.forEach(
        (path, state) ->
            record
                .addFilesBuilder()
                .setPath(ByteString.copyFrom(path, ISO_8859_1))
                .setState(state));
    return record.build();
  }

  /** Writes the new content of each changed file. The node verifies it. */
  void writeContent(List<FileChange> changes, OutputStream out) throws IOException {
    for (FileChange change : changes) {
      if (change.getAfter().getKind() == Kind.FILE) {
        Path file = Objects.requireNonNull(files.get(change.getPath().toString(ISO_8859_1)));
        try (InputStream in = Files.newInputStream(file)) {
          for (long left = change.getAfter().getSize(); left > 0; left -= 1 << 16) {
            out.write(in.readNBytes((int) Math.min(left, 1 << 16)));
          }
        }
      }
    }
  }
}

package dev.swarm.compose.local;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.swarm.core.Sha256;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.host.tar.TarEncoder;
import dev.swarm.v1.FileChange;
import dev.swarm.v1.FileState;
import dev.swarm.v1.FileState.Kind;
import dev.swarm.v1.SentFiles;
import dev.swarm.v1.SentFiles.GitStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The files that a writable bind mount's source has on the client. */
public final class LocalFiles implements LocalTree.Visitor {
  /** With more files, the volume's record of sent files would not fit in a request. */
  public static final int FILES_MAX = 100_000;

  /** How many earlier contents the record has for each file. */
  private static final int REPLACED_MAX = 32;

  static final FileState ABSENT = FileState.getDefaultInstance();

  private final List<Path> others;
  private final Path source;
  private final long checkout;
  private final boolean digests;
  private final Map<String, SentFiles.File> sent;
  private final Map<String, GitStatus> git;
  private final SortedMap<String, FileState> local = new TreeMap<>();
  private final Map<String, Path> files = new HashMap<>();
  private final List<String> unreadable = new ArrayList<>();
  private final List<String> unvisited = new ArrayList<>();
  private Optional<IOException> firstFailure = Optional.empty();
  private long bytes;
  private long newest;
  private int count;

  private LocalFiles(BindSources binds, Path source, SentFiles record, boolean digests)
      throws IOException {
    this.source = source;
    this.digests = digests;
    others = binds.volumesBelow(source);
    checkout = Checkout.id(binds.projectDirectory(), source);
    sent = VolumeFiles.byPath(record.getFilesList());
    others.forEach(other -> unvisited.add(LocalTree.bytes(source.relativize(other))));
    if (!Files.notExists(source)) {
      LocalTree.walk(source, pathInVolume(binds, source), this);
    }
    unvisited.addAll(unreadable);
    Set<String> paths = new HashSet<>(sent.keySet());
    paths.addAll(VolumeFiles.byPath(record.getPendingList()).keySet());
    // Git cannot report on a path that leads through a symbolic link, so such paths are left out.
    paths.removeIf(path ->
        VolumePaths.parents(path).stream()
            .anyMatch(parent -> state(parent).getKind() == Kind.SYMLINK));
    paths.addAll(local.keySet());
    git =
        digests && count > 0
            ? GitFiles.statuses(binds.projectDirectory(), source, paths)
            : Map.of();
  }

  /** Reads a source. The record supplies the digests of unchanged files. */
  public static LocalFiles read(BindSources binds, Path source, SentFiles record)
      throws IOException {
    return new LocalFiles(binds, source, record, true);
  }

  /** Lists a source's names and sizes, without reading any file. */
  public static LocalFiles list(BindSources binds, Path source) throws IOException {
    return new LocalFiles(binds, source, SentFiles.getDefaultInstance(), false);
  }

  private static String pathInVolume(BindSources binds, Path source) {
    return binds.isFile(source) ? BindSources.FILE_IN_VOLUME : VolumePaths.ROOT;
  }

  /** Writes a whole source as a tar archive. */
  public static void archive(BindSources binds, Path source, OutputStream out) throws IOException {
    TarEncoder tar = new TarEncoder(out, false);
    if (Files.exists(source)) {
      LocalTree.archive(
          source,
          pathInVolume(binds, source),
          binds.volumesBelow(source),
          DirectoryPermissions::forVolume,
          tar);
    } else if (DirectoryPermissions.isMac()) {
      tar.add(
          DirectoryPermissions.forVolume(Entry.of(VolumePaths.ROOT, Entry.Kind.DIRECTORY, 0)),
          new byte[0]);
    }
    tar.finish();
  }

  @Override
  public boolean visit(Path file, Entry entry, long stamp) throws IOException {
    if (others.contains(file) || entry.path().isEmpty() || entry.kind() == Entry.Kind.FIFO) {
      return entry.path().isEmpty();
    }
    bytes += entry.size();
    newest = Math.max(newest, entry.seconds() * 1_000_000_000 + entry.nanos());
    if (++count > FILES_MAX) {
      // Beyond the limit, list() enters no further directories. read() still does, because a first
      // copy needs the total size and every failure.
      return digests;
    }
    FileState.Builder state =
        FileState.newBuilder()
            .setMode(DirectoryPermissions.forVolume(entry).mode())
            .setUid(entry.uid())
            .setGid(entry.gid());
    if (entry.kind() == Entry.Kind.FILE) {
      SentFiles.File recorded =
          sent.getOrDefault(entry.path(), SentFiles.File.getDefaultInstance());
      FileState old = recorded.getState();
      boolean same =
          (recorded.getCheckout() == checkout || recorded.getCheckout() == 0)
              && old.getKind() == Kind.FILE
              && old.getStamp() == stamp
              && old.getSize() == entry.size();
      state.setKind(Kind.FILE).setSize(entry.size()).setStamp(stamp);
      state.setModified(entry.seconds() * 1_000_000_000 + entry.nanos());
      if (digests) {
        state.setContent(same ? old.getContent() : digest(file));
      }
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
    if (firstFailure.isEmpty()) {
      firstFailure = Optional.of(failure);
    }
  }

  private static ByteString digest(Path file) throws IOException {
    try (DigestInputStream in = new DigestInputStream(Files.newInputStream(file), Sha256.start())) {
      in.transferTo(OutputStream.nullOutputStream());
      return ByteString.copyFrom(in.getMessageDigest().digest());
    }
  }

  /**
   * Whether the path was scanned. False if it cannot be read, or is in a nested source that has a
   * volume of its own.
   */
  boolean covers(String path) {
    return !VolumePaths.isIn(path, unvisited);
  }

  public Set<String> paths() {
    return local.keySet();
  }

  public FileState state(String path) {
    return local.getOrDefault(path, ABSENT);
  }

  GitStatus git(String path) {
    return git.getOrDefault(path, GitStatus.UNKNOWN);
  }

  long checkout() {
    return checkout;
  }

  /** Whether the local file is the very file that was recorded. A copy has another change time. */
  boolean isOriginalOf(SentFiles.File file) {
    long stamp = file.getState().getStamp();
    return LocalTree.isUnix(source)
        && stamp != 0
        && stamp == state(VolumePaths.decode(file.getPath())).getStamp();
  }

  /** Returns the first failure to read a path. Such a path counts as unchanged. */
  public Optional<IOException> firstFailure() {
    return firstFailure;
  }

  public List<String> unreadable() {
    return unreadable;
  }

  /** Whether not even the source itself can be read. */
  public boolean isUnreadable() {
    return unreadable.contains(VolumePaths.ROOT);
  }

  public boolean isEmpty() {
    return count == 0 && unreadable.isEmpty();
  }

  public boolean isTooLarge() {
    return count > FILES_MAX;
  }

  /** Returns the latest modification time, in nanoseconds since 1970; 0 without files. */
  public long newest() {
    return newest;
  }

  public long bytes() {
    return bytes;
  }

  /**
   * Compares the kind, the size, the content and the owner's execute bit. The mode's other bits are
   * ignored, because they differ between checkouts.
   */
  public static boolean differs(FileState before, FileState after) {
    return before.getKindValue() != after.getKindValue()
        || before.getSize() != after.getSize()
        || !before.getContent().equals(after.getContent())
        || (after.getKind() == Kind.FILE && ((before.getMode() ^ after.getMode()) & 0100) != 0);
  }

  /** Returns the record's entry for a path as it is now. */
  public SentFiles.File entry(String path) {
    return SentFiles.File.newBuilder()
        .setPath(VolumePaths.encode(path))
        .setState(state(path))
        .setCheckout(checkout)
        .setGit(git(path))
        .addAllReplaced(replacedAfterSend(path))
        .build();
  }

  /**
   * Whether the local file is an old version: its content was once sent to the volume, and a later
   * deploy has replaced that content.
   */
  public boolean hasReplacedContent(String path) {
    SentFiles.File recorded = sent.getOrDefault(path, SentFiles.File.getDefaultInstance());
    return shortDigest(state(path)).filter(recorded.getReplacedList()::contains).isPresent();
  }

  private List<Long> replacedAfterSend(String path) {
    SentFiles.File recorded = sent.getOrDefault(path, SentFiles.File.getDefaultInstance());
    List<Long> replaced = new ArrayList<>(recorded.getReplacedList());
    shortDigest(recorded.getState()).ifPresent(replaced::add);
    shortDigest(state(path)).ifPresent(current -> replaced.removeIf(current::equals));
    return replaced.subList(Math.max(0, replaced.size() - REPLACED_MAX), replaced.size());
  }

  private static Optional<Long> shortDigest(FileState state) {
    return state.getKind() == Kind.FILE && state.getContent().size() >= Long.BYTES
        ? Optional.of(state.getContent().asReadOnlyByteBuffer().getLong())
        : Optional.empty();
  }

  /** Writes the new content of each changed file. The node verifies it. */
  public void writeContent(List<FileChange> changes, OutputStream out) throws IOException {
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

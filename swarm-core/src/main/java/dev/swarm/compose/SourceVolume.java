package dev.swarm.compose;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.swarm.core.port.Reason;
import dev.swarm.core.text.Printable;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.host.tar.PipedContent;
import dev.swarm.host.tar.TarEncoder;
import dev.swarm.v1.FileChange;
import dev.swarm.v1.FileState;
import dev.swarm.v1.FileSync;
import dev.swarm.v1.FileSyncResult;
import dev.swarm.v1.SentFiles;
import dev.swarm.v1.SyncVolumeRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Keeps the volume of one writable bind mount up to date with the mount's source on the client.
 * Local edits reach the tasks, and the tasks' writes are never overwritten.
 */
final class SourceVolume {
  private static final int NAMED_CONFLICTS_MAX = 5;

  private final Path source;
  private final LocalBinds local;
  private final ProjectCluster cluster;
  private final List<String> send;
  private final List<String> skip;
  private final List<String> warnings = new ArrayList<>();
  private List<FileChange> changes = List.of();
  private Optional<LocalEdits> edits = Optional.empty();
  private Optional<SentFiles> record = Optional.empty();
  private String note = "";

  SourceVolume(Path source, LocalBinds local, ProjectOptions options, ProjectCluster cluster) {
    this.source = source;
    this.local = local;
    this.cluster = cluster;
    send = own(options.send());
    skip = own(options.skip());
  }

  private List<String> own(List<Path> paths) {
    return paths.stream()
        .filter(path -> local.volumeOf(path).equals(Optional.of(source)))
        .map(path -> LocalTree.bytes(source.relativize(path)))
        .toList();
  }

  Path source() {
    return source;
  }

  String name() {
    return local.volumeName(source);
  }

  /** Says what a deploy does with the source. */
  String note() {
    return note;
  }

  List<String> warnings() {
    return warnings;
  }

  /** Returns how many files a deploy changes in the existing volume. */
  long changedFiles() {
    return changes.stream()
        .filter(change -> !isDirectory(change.getBefore()) || !isDirectory(change.getAfter()))
        .count();
  }

  private static boolean isDirectory(FileState state) {
    return state.getKind() == FileState.Kind.DIRECTORY;
  }

  private LocalEdits read(SentFiles last) throws IOException {
    return new LocalEdits(source, pathInVolume(), local.volumesBelow(source), last);
  }

  private String pathInVolume() {
    return local.isFile(source) ? LocalBinds.FILE_IN_VOLUME : "";
  }

  /** Reads the files for a volume that does not exist yet. */
  void planCreation() throws IOException {
    record = Optional.of(data());
    note = "new and empty; it holds data, so local files are never sent";
    if (Files.notExists(source)) {
      return;
    }
    LocalEdits found = read(SentFiles.getDefaultInstance());
    if (found.firstFailure().isPresent()) {
      throw error(LocalCommands.unreadable(found.firstFailure().get()));
    }
    if (found.isTooLarge()) {
      warnings.add(tooLarge());
    } else {
      record = Optional.of(found.record(hostName()));
    }
    if (!found.isEmpty()) {
      note =
          "new; filled with the local files (%d KiB)".formatted(Math.ceilDiv(found.bytes(), 1024));
    }
  }

  private static SentFiles data() {
    return SentFiles.newBuilder().setOrigin(hostName()).build();
  }

  private String tooLarge() {
    return "%s: local edits are not sent, because it has over %d files"
        .formatted(local.shown(source), LocalEdits.FILES_MAX);
  }

  void create(String node) throws IOException {
    FileSync header = FileSync.newBuilder().setRecord(record.orElseThrow().toByteString()).build();
    var unused =
        exchange(
            node,
            header,
            out -> {
              TarEncoder tar = new TarEncoder(out, false);
              if (Files.exists(source)) {
                LocalTree.archive(source, pathInVolume(), local.volumesBelow(source), tar);
              }
              tar.finish();
            });
  }

  /**
   * Finds the local edits to an existing volume.
   *
   * @param supported false if the managers or the volume's node are too old to receive edits
   * @throws ComposeError if a task has changed one of the files too, or the volume is unreachable
   */
  void planEdits(boolean supported) throws IOException {
    // A checkout without the ignored files must not empty the volume.
    if (Files.notExists(source) || isEmptyDirectory()) {
      return;
    }
    String shown = local.shown(source);
    ByteString stored;
    try {
      stored = exchange("", FileSync.getDefaultInstance(), out -> {}).getRecord();
    } catch (IOException e) {
      if (!send.isEmpty()) {
        throw error("cannot send %s: %s".formatted(shown, Reason.of(e)));
      }
      if (supported && !skip.contains("")) {
        throw error(
            "cannot compare %1$s with its volume: %2$s; try again, or pass --skip %1$s to deploy without its edits"
                .formatted(shown, Reason.of(e)));
      }
      warnings.add("%s: local edits are not sent: %s".formatted(shown, Reason.of(e)));
      return;
    }
    SentFiles last = SentFiles.parseFrom(stored);
    if (last.getFilesCount() > 0 || send.contains("")) {
      compare(last);
    } else if (!send.isEmpty()) {
      throw error(
          "its volume has no record of sent files; pass --send " + shown + " to send them all");
    } else if (!stored.isEmpty()) {
      note = "it holds data, so local files are not sent";
    } else if (skip.contains("")) {
      record = Optional.of(data());
    } else {
      warnings.add(
          "%1$s: local edits are not sent, because volume %2$s has no record of what was sent. If the local files are current, pass --send %1$s once, which overwrites the volume's. If the volume holds data, pass --skip %1$s once."
              .formatted(shown, name()));
    }
  }

  private boolean isEmptyDirectory() {
    String[] names = source.toFile().list();
    return names != null && names.length == 0;
  }

  private void compare(SentFiles last) throws IOException {
    String shown = local.shown(source);
    LocalEdits found = read(last);
    if (found.isTooLarge()) {
      warnings.add(tooLarge());
      return;
    }
    if (found.isUnreadable() && skip.contains("")) {
      record = Optional.of(data());
      return;
    }
    found
        .firstFailure()
        .ifPresent(
            failure ->
                warnings.add(
                    "%s: some local edits may not be sent: %s%s"
                        .formatted(
                            shown,
                            LocalCommands.unreadable(failure),
                            found.isUnreadable()
                                ? ". If the volume holds data, pass --skip " + shown + " once."
                                : "")));
    List<FileChange> all = found.isEmpty() ? List.of() : found.changes(send);
    List<FileChange> wanted =
        all.stream()
            .filter(change -> !LocalEdits.isIn(path(change), skip) || change.getOverwrite())
            .toList();
    // Another machine may have sent uploads, for example, that this one never had.
    changes =
        wanted.stream()
            .filter(
                change ->
                    change.getAfter().getKind() != FileState.Kind.ABSENT
                        || change.getOverwrite()
                        || last.getOrigin().equals(hostName()))
            .toList();
    if (changes.size() < wanted.size()) {
      warnings.add(
          "%s: the volume keeps %d files that %s sent and this machine lacks, such as %s; remove them in a task if they are obsolete"
              .formatted(
                  shown,
                  wanted.size() - changes.size(),
                  last.getOrigin(),
                  shown(wanted.getFirst().getPath())));
    }
    if (!all.isEmpty()) {
      edits = Optional.of(found);
      record = Optional.of(found.record(hostName()));
    }
    if (!changes.isEmpty()) {
      note = "gets %d changed %s".formatted(changes.size(), changes.size() == 1 ? "file" : "files");
      requireNoConflict(
          exchange("", FileSync.newBuilder().addAllChanges(changes).build(), out -> {}));
    }
  }

  private static String path(FileChange change) {
    return change.getPath().toString(ISO_8859_1);
  }

  private String shown(ByteString path) {
    String whole = local.shown(source);
    return local.isFile(source) ? whole : whole.replaceFirst("/$", "") + "/" + path.toStringUtf8();
  }

  private void requireNoConflict(FileSyncResult result) {
    int count = result.getConflictsCount();
    if (count > 0) {
      throw error(
          Printable.of(
              "%s%s changed both here and in volume %s. To overwrite the volume's version, pass --send PATH; to keep it, pass --skip PATH; to see it, run 'swarm compose cp'"
                  .formatted(
                      result.getConflictsList().stream()
                          .limit(NAMED_CONFLICTS_MAX)
                          .map(this::shown)
                          .collect(Collectors.joining(", ")),
                      count > NAMED_CONFLICTS_MAX
                          ? " and %d more".formatted(count - NAMED_CONFLICTS_MAX)
                          : "",
                      name())));
    }
  }

  /** Sends what {@link #planEdits} found. */
  void sendEdits() throws IOException {
    if (record.isPresent()) {
      FileSync header =
          FileSync.newBuilder()
              .addAllChanges(changes)
              .setRecord(record.get().toByteString())
              .setInPlace(local.isFile(source))
              .build();
      requireNoConflict(
          exchange(
              "",
              header,
              out -> {
                if (edits.isPresent()) {
                  edits.get().writeContent(changes, out);
                }
              }));
    }
  }

  /** With a node, creates the volume there. */
  private FileSyncResult exchange(String node, FileSync header, PipedContent.Writer rest)
      throws IOException {
    SyncVolumeRequest.Builder request = SyncVolumeRequest.newBuilder().setCreate(!node.isEmpty());
    request.getVolumeBuilder().setName(name()).setNode(node);
    try (InputStream data =
        PipedContent.of(
            out -> {
              header.writeDelimitedTo(out);
              rest.write(out);
            })) {
      return FileSyncResult.parseFrom(cluster.sync(request.build(), data));
    }
  }

  ComposeError error(String message) {
    return Objects.requireNonNull(local.volumes().get(source)).error(message);
  }

  private static String hostName() {
    try {
      Path linux = Path.of("/proc/sys/kernel/hostname"); // InetAddress would wait for DNS
      return Files.exists(linux)
          ? Files.readString(linux).strip()
          : InetAddress.getLocalHost().getHostName();
    } catch (IOException e) {
      return "an unnamed machine";
    }
  }
}

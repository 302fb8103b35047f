package dev.swarm.compose.sync;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.compose.local.BindSources;
import dev.swarm.compose.local.Checkout;
import dev.swarm.compose.local.DirectoryPermissions;
import dev.swarm.compose.local.LocalCommands;
import dev.swarm.compose.local.LocalEdits;
import dev.swarm.compose.local.LocalFiles;
import dev.swarm.compose.local.SourceMessages;
import dev.swarm.compose.local.VolumeFiles;
import dev.swarm.compose.local.VolumePaths;
import dev.swarm.compose.local.VolumeSync;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.wire.ReplacedVolume;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.host.tar.PipedContent;
import dev.swarm.v1.DirectoryChange;
import dev.swarm.v1.FileChange;
import dev.swarm.v1.FileSync;
import dev.swarm.v1.FileSyncResult;
import dev.swarm.v1.SentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the volume of one writable bind mount up to date with the mount's source on the client.
 * Local edits reach the tasks, and the tasks' writes are overwritten only if the user asks for
 * that.
 *
 * <p>Each volume has a record, {@link SentFiles}, of the versions that clients last sent. A local
 * file that differs from the record was edited by the user. A file in the volume that differs from
 * the record was written by a task.
 */
public final class SourceVolume {
  private final Path source;
  private final LocalBinds local;
  private final VolumeSync volume;
  private final SourceMessages messages;
  private final List<String> send;
  private final List<String> skip;
  private final List<String> warnings = new ArrayList<>();
  private final List<String> unsent = new ArrayList<>();
  private Optional<SentFiles> stored = Optional.empty();
  private Optional<SentFiles> record = Optional.empty();
  private Optional<LocalEdits> edits = Optional.empty();
  private PipedContent.Writer content = out -> {};
  private OptionalInt replacement = OptionalInt.empty();
  private Optional<DirectoryPermissions> directories = Optional.empty();
  private Predicate<Path> outdated = path -> false;
  private boolean replacedIsOutdated;
  private boolean sendsOutdated = true;
  private Set<String> outdatedPaths = Set.of();
  private long newestFile;
  private boolean differs;
  private boolean begun;
  private @Nullable String note;

  public SourceVolume(
      Path source, LocalBinds local, ProjectOptions options, ProjectCluster cluster) {
    this.source = source;
    this.local = local;
    volume = new VolumeSync(cluster::sync, name());
    messages = new SourceMessages(shown(), name(), local.isFile(source));
    send = own(options.send());
    skip = own(options.skip());
  }

  /**
   * Lets {@link #planEdits} recognize the files that another checkout has sent since this one
   * deployed. A deploy replaces those files, whereas a start or restart keeps them.
   */
  public void compareWith(CheckoutComparison comparison, boolean isDeploy) {
    outdated = comparison.outdatedIn(source);
    replacedIsOutdated = comparison.isBehindWithoutCommits(CheckoutComparison.SHARED, shown());
    sendsOutdated = isDeploy;
  }

  private boolean isOutdated(String path) {
    try {
      return outdated.test(
          local.isFile(source) ? source : source.resolve(VolumePaths.encode(path).toStringUtf8()));
    } catch (InvalidPathException notOnThisSystem) {
      return outdated.test(source);
    }
  }

  /**
   * Returns the latest modification time of the files that are sent; 0 if the volume holds only
   * data.
   */
  long newestFile() {
    return newestFile;
  }

  boolean keepsOthersFiles() {
    return !sendsOutdated && !outdatedPaths.isEmpty();
  }

  /** Describes the newer files of another checkout that this deploy would replace, if any. */
  public Optional<String> undone() {
    return sendsOutdated && !outdatedPaths.isEmpty()
        ? Optional.of(messages.undone(outdatedPaths))
        : Optional.empty();
  }

  public boolean changesDirectories() {
    return directories.filter(planned -> !planned.changes().isEmpty()).isPresent();
  }

  private List<String> own(List<Path> paths) {
    return paths.stream()
        .filter(path -> local.volumeOf(path).equals(Optional.of(source)))
        .map(path ->
            local.isFile(source) && path.equals(source)
                ? whole()
                : LocalTree.bytes(source.relativize(path)))
        .toList();
  }

  /** Returns the path at which the volume has the source: its root, or its only file. */
  private String whole() {
    return local.isFile(source) ? BindSources.FILE_IN_VOLUME : VolumePaths.ROOT;
  }

  public String shown() {
    return local.shown(source);
  }

  public Path source() {
    return source;
  }

  public String name() {
    return local.volumeName(source);
  }

  /** Says what a deploy does with the source, if anything. */
  public Optional<String> note() {
    return Optional.ofNullable(note);
  }

  public List<String> warnings() {
    return warnings;
  }

  /** Returns the warnings about edits that the tasks would lack, and that were not skipped. */
  public List<String> unsent() {
    return unsent;
  }

  /** Returns how many files a deploy writes to the existing volume. */
  public int sentFiles() {
    return VolumePaths.leaves(edits.map(LocalEdits::written).orElse(List.of())).size();
  }

  public int deletedFiles() {
    return VolumePaths.leaves(edits.map(LocalEdits::deleted).orElse(List.of())).size();
  }

  public boolean isReplaced() {
    return replacement.isPresent();
  }

  /** Whether a deploy changes the existing volume's files. */
  public boolean isChanged() {
    return isReplaced() || edits.isPresent() || changesDirectories();
  }

  /** Whether {@link #sendEdits} has begun to change files. */
  public boolean hasBegun() {
    return begun;
  }

  /** Whether the volume may still differ from the source after a deploy. */
  public boolean differs() {
    return differs;
  }

  /**
   * Whether the tasks must restart to use the sent files. A program reads a single mounted file
   * when it starts, as it does a config. It may also have a file open that {@code --send}
   * overwrites, and would continue to write to the old version.
   */
  boolean needsRestart() {
    return isReplaced()
        || edits
            .filter(planned -> local.isFile(source) || !planned.overwritten().isEmpty())
            .isPresent();
  }

  /**
   * Returns the number of deploys, including this one, whose changes to the volume needed a
   * restart. Empty if the volume's record was not read. See {@link FileRestarts}.
   */
  Optional<Long> revision() {
    return stored.map(last -> last.getRevision() + (needsRestart() ? 1 : 0));
  }

  /**
   * Returns a record of these sent files. A record without files marks a volume that holds only the
   * tasks' data, and to which no local edits are sent.
   */
  private SentFiles recordOf(Collection<SentFiles.File> files) {
    return SentFiles.newBuilder()
        .setOrigin("a checkout on " + Checkout.hostName())
        .setRevision(revision().orElse(0L))
        .addAllFiles(files)
        .mergeFrom(directoryRecord())
        .build();
  }

  private SentFiles directoryRecord() {
    SentFiles.Builder part = SentFiles.newBuilder();
    directories.ifPresent(planned -> part.setDirectories(planned.next()));
    return part.build();
  }

  /** Reads the files for a volume that does not exist yet. */
  void planCreation() throws IOException {
    LocalFiles found = planCopy();
    note =
        found.isEmpty()
            ? "new and empty; it holds data, so local files are never sent"
            : "new; filled with the local files (%d KiB)"
                .formatted(Math.ceilDiv(found.bytes(), 1024));
  }

  private LocalFiles planCopy() throws IOException {
    LocalFiles found = LocalFiles.read(local, source, SentFiles.getDefaultInstance());
    if (found.firstFailure().isPresent()) {
      throw error(LocalCommands.unreadable(found.firstFailure().get()));
    }
    if (found.isTooLarge()) {
      warnings.add(messages.tooLarge());
    }
    newestFile = found.newest();
    if (!local.isFile(source)) {
      directories = Optional.of(new DirectoryPermissions(local, source, Optional.empty()));
    }
    record =
        Optional.of(
            recordOf(
                found.isTooLarge()
                    ? List.of()
                    : found.paths().stream().map(found::entry).toList()));
    content = out -> LocalFiles.archive(local, source, out);
    return found;
  }

  public void create(String node) throws IOException {
    volume.create(node, record.orElseThrow(), content);
  }

  /**
   * Reads the local files that replace the volume's, as {@code --replace} asks. The former data
   * moves to another volume, whose name contains {@code number}.
   */
  void planReplacement(int number) throws IOException {
    if (!send.isEmpty() || !skip.isEmpty()) {
      throw error(
          "cannot replace %s, and also send or skip its files; choose one".formatted(shown()));
    }
    if (Files.notExists(source)) {
      throw error("cannot replace volume %s: %s does not exist".formatted(name(), shown()));
    }
    stored = Optional.of(volume.readRecord());
    replacement = OptionalInt.of(number);
    note =
        "replaced with the local files (%d KiB)".formatted(Math.ceilDiv(planCopy().bytes(), 1024));
    warnings.add(messages.replaced(ReplacedVolume.name(name(), number)));
  }

  /**
   * Finds the local edits to an existing volume.
   *
   * @param supported false if the volume's node cannot receive edits, such as a Docker Engine node
   * @throws ComposeError if a task has changed one of the files too, or the volume is unreachable
   */
  public void planEdits(boolean supported) throws IOException {
    planFiles(supported);
    SentFiles last = stored.filter(found -> !isMissing(found)).orElse(null);
    if (last == null) {
      return;
    }
    if (!Files.isDirectory(source) || skip.contains(whole())) {
      if (last.hasDirectories()) {
        record = record.map(next -> next.toBuilder().setDirectories(last.getDirectories()).build());
      }
      return;
    }
    DirectoryPermissions planned =
        new DirectoryPermissions(local, source, Optional.of(last.getDirectories()));
    directories = Optional.of(planned);
    record = Optional.of(record.orElse(last).toBuilder().setDirectories(planned.next()).build());
    if (!planned.unknown().isEmpty()) {
      warnings.add(messages.directoriesKept(planned.unknown(), "the volume has no record of them"));
    }
  }

  private void planFiles(boolean supported) throws IOException {
    // A fresh clone lacks a source that git ignores. That must not delete the volume's files.
    if (Files.notExists(source) || isEmptyDirectory()) {
      if (supported) {
        compareOnly();
      }
      return;
    }
    SentFiles last;
    try {
      last = volume.readRecord();
    } catch (IOException e) {
      if (!send.isEmpty()) {
        throw error("cannot send %s: %s".formatted(shown(), Reason.of(e)));
      }
      if (supported && !skip.contains(whole())) {
        throw error(
            "cannot compare %1$s with its volume: %2$s; try again, or pass --skip %1$s to deploy without its edits"
                .formatted(shown(), Reason.of(e)));
      }
      warnOfUnsent("%s: local edits are not sent: %s".formatted(shown(), Reason.of(e)), true);
      return;
    }
    stored = Optional.of(last);
    if (last.getFilesCount() > 0 || send.contains(whole())) {
      planChanges(last);
    } else if (!send.isEmpty()) {
      throw error(
          "its volume has no record of sent files; pass --send " + shown() + " to send them all");
    } else if (isMissing(last) && !skip.contains(whole())) {
      warnOfUnsent(messages.noRecord(), compare(last).isPresent());
    } else {
      note = "it holds data, so local files are not sent";
      if (isMissing(last)) {
        record = Optional.of(recordOf(List.of()));
      }
      Optional<String> difference = compare(last);
      if (difference.isPresent()) {
        warnOfUnsent(difference.get() + messages.notSent(shown()), onlySourceHasFiles());
      }
    }
  }

  /**
   * Whether the local source has files and the volume has none. The source is then more likely code
   * that was added later than data of the tasks.
   */
  private boolean onlySourceHasFiles() throws IOException {
    LocalFiles found = LocalFiles.list(local, source);
    return InPlaceFiles.hasContent(source)
        && !found.isTooLarge()
        && new VolumeFiles(volume, found, SentFiles.getDefaultInstance(), List.of()).isEmpty();
  }

  /**
   * Whether the volume has no record of sent files. Reading a missing record gives an empty one.
   */
  private static boolean isMissing(SentFiles record) {
    return record.getOrigin().isEmpty();
  }

  private boolean isEmptyDirectory() {
    String[] names = source.toFile().list();
    return names != null && names.length == 0;
  }

  private void warnOfDifference(String warning) {
    differs = true;
    warnings.add(warning);
  }

  private void warnOfUnsent(String warning, boolean needsConsent) {
    warnOfDifference(warning);
    if (needsConsent && !skip.contains(whole())) {
      unsent.add(warning);
    }
  }

  /** Warns if the source differs from the volume, and plans no change. */
  void compareOnly() {
    try {
      stored = Optional.of(volume.readRecord());
      compare(stored.get()).ifPresent(this::warnOfDifference);
    } catch (IOException e) {
      warnOfDifference(messages.notCompared(Reason.of(e)));
    }
  }

  /** Describes the difference. Reads the files only if all names and sizes are equal. */
  private Optional<String> compare(SentFiles last) throws IOException {
    LocalFiles found = LocalFiles.list(local, source);
    if (found.isTooLarge()) {
      return Optional.of(
          messages.notCompared("it has over %d files".formatted(LocalFiles.FILES_MAX)));
    }
    VolumeFiles files = new VolumeFiles(volume, found, SentFiles.getDefaultInstance(), List.of());
    if (files.differences().isEmpty() && !found.isEmpty()) {
      found = LocalFiles.read(local, source, last);
      files = new VolumeFiles(volume, found, last, List.of());
    }
    return files.differences().isEmpty()
        ? found.firstFailure().map(LocalCommands::unreadable).map(messages::notCompared)
        : Optional.of(messages.difference(files.differences()));
  }

  private void planChanges(SentFiles last) throws IOException {
    LocalFiles found = LocalFiles.read(local, source, last);
    if (found.isTooLarge()) {
      warnOfUnsent(messages.tooLarge(), true);
      return;
    }
    if (found.isEmpty()) {
      compareOnly();
      return;
    }
    if (found.isUnreadable() && skip.contains(whole())) {
      record = Optional.of(recordOf(List.of()));
      compareOnly();
      return;
    }
    found
        .firstFailure()
        .ifPresent(failure -> warnOfDifference(messages.unreadable(failure, found.isUnreadable())));
    VolumeFiles files = new VolumeFiles(volume, found, last, send);
    Predicate<String> older =
        path -> isOutdated(path) || (replacedIsOutdated && found.hasReplacedContent(path));
    LocalEdits planned = new LocalEdits(found, files, send, skip, older, sendsOutdated);
    newestFile = found.newest();
    outdatedPaths = planned.outdated();
    requireOneState(planned, found);
    List<FileChange> changes = planned.changes();
    if (!changes.isEmpty()) {
      requireNoConflict(volume.send(FileSync.newBuilder().addAllChanges(changes)));
      edits = Optional.of(planned);
      content = out -> found.writeContent(changes, out);
      note = messages.plan(sentFiles(), planned.deleted());
    }
    if (keepsOthersFiles()) {
      note = (note == null ? "" : note + "; ") + messages.keptNewer(outdatedPaths);
    }
    record = Optional.of(recordOf(planned.after()));
    warnAbout(planned, found);
  }

  private void requireOneState(LocalEdits planned, LocalFiles found) {
    if (!planned.mixed().isEmpty()) {
      throw error(messages.mixture(planned.mixed()));
    }
    for (String path : found.unreadable()) {
      if (planned.mustSend(path)) {
        throw error(
            "cannot send only part of a directory: "
                + LocalCommands.unreadable(found.firstFailure().orElseThrow()));
      }
    }
  }

  private void warnAbout(LocalEdits planned, LocalFiles found) {
    if (!planned.deleted().isEmpty()) {
      warnings.add(messages.deletion(planned.deleted()));
    }
    if (!planned.overwritten().isEmpty()) {
      warnings.add(messages.overwrite(planned.overwritten()));
    }
    if (!planned.withheld().isEmpty()) {
      warnOfUnsent(messages.withheld(planned.withheld()), planned.withholdsContent());
    }
    List<String> rest = planned.differences();
    if (!rest.isEmpty()) {
      boolean hasLocalVersion = rest.stream().anyMatch(found.paths()::contains);
      warnOfDifference(
          messages.difference(rest) + (hasLocalVersion ? messages.notSent("PATH") : ""));
    }
  }

  private void requireNoConflict(FileSyncResult result) {
    if (result.getConflictsCount() > 0) {
      throw error(
          messages.conflict(result.getConflictsList().stream().map(VolumePaths::decode).toList()));
    }
  }

  /** Sends what {@link #planEdits} or {@link #planReplacement} found. */
  public void sendEdits() throws IOException {
    if (record.isEmpty()) {
      return;
    }
    SentFiles next = record.get();
    // Reads the record again, because a build may have taken minutes since the plan, and another
    // deploy may have changed the volume meanwhile.
    SentFiles current = volume.readRecord();
    if (!current.equals(stored.orElseThrow()) && !current.equals(next)) {
      throw error(
          "cannot send %s: another deploy changed volume %s meanwhile; deploy again"
              .formatted(shown(), name()));
    }
    begun = isChanged();
    if (changesDirectories()) {
      sendDirectories();
    }
    if (replacement.isPresent()) {
      FileSync.Builder header = FileSync.newBuilder();
      header
          .getReplacementBuilder()
          .setRecord(next.toByteString())
          .setNumber(replacement.getAsInt());
      var _ = volume.send(header, content);
    } else if (edits.isPresent()) {
      // Records the changes as pending before they are sent. If this deploy is interrupted, the
      // next one can then tell the delivered files from the tasks' writes.
      volume.writeRecord(
          next.toBuilder()
              .setOrigin(current.getOrigin())
              .clearFiles()
              .addAllFiles(edits.get().before())
              .addAllPending(edits.get().pending())
              .build());
      requireNoConflict(
          volume.send(
              FileSync.newBuilder()
                  .addAllChanges(edits.get().changes())
                  .setRecord(next.toByteString())
                  .setInPlace(local.isFile(source)),
              content));
    } else if (!current.equals(next)) {
      updateRecord(next);
    }
  }

  private void sendDirectories() throws IOException {
    List<DirectoryChange> changes = directories.orElseThrow().changes();
    FileSyncResult result = volume.send(FileSync.newBuilder().addAllDirectories(changes));
    if (result.getConflictsCount() > 0) {
      warnOfDifference(
          messages.directoriesKept(
              result.getConflictsList().stream().map(VolumePaths::decode).toList(),
              "a task has changed them"));
    }
    if (result.getConflictsCount() == changes.size()) {
      directories = Optional.empty();
    }
  }

  /**
   * Writes the record of sent files. A failure is only a warning, because the next deploy can
   * derive the record again. It cannot derive a choice of {@code --send} or {@code --skip}, so with
   * those flags a failure is an error.
   */
  private void updateRecord(SentFiles next) throws IOException {
    try {
      volume.writeRecord(next);
    } catch (IOException e) {
      if (!send.isEmpty() || !skip.isEmpty()) {
        throw e;
      }
      warnings.add(
          "%s: cannot update the record of sent files: %s".formatted(shown(), Reason.of(e)));
    }
  }

  public ComposeError error(String message) {
    return Objects.requireNonNull(local.volumes().get(source)).error(message);
  }
}

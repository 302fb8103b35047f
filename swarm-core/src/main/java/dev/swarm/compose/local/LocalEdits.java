package dev.swarm.compose.local;

import static dev.swarm.compose.local.LocalFiles.ABSENT;
import static dev.swarm.compose.local.LocalFiles.differs;

import dev.swarm.v1.FileChange;
import dev.swarm.v1.FileState;
import dev.swarm.v1.SentFiles;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which differences between a bind mount's source and its volume a deploy sends.
 *
 * <p>An edit is a local file that differs both from the volume and from the volume's record of sent
 * files. Edits are sent, unless the user skips them or {@link FileOwnership} withholds them.
 */
public final class LocalEdits {
  private final LocalFiles local;
  private final VolumeFiles volume;
  private final List<String> send;
  private final List<String> skip;
  private final FileOwnership ownership;
  private final Set<String> held;
  private final Set<String> outdated;
  private final Set<String> keptOutdated;
  private final List<String> sentDirectories;
  private final Set<String> changed = new LinkedHashSet<>();

  /**
   * Plans the changes.
   *
   * @param send the paths whose local version replaces any other
   * @param skip the paths whose edits are recorded, but not sent
   * @param isOutdated selects the paths that this checkout has not edited since another one
   *     deployed
   * @param sendsOutdated whether those paths are sent too, as in a deploy
   */
  public LocalEdits(
      LocalFiles local,
      VolumeFiles volume,
      List<String> send,
      List<String> skip,
      Predicate<String> isOutdated,
      boolean sendsOutdated) {
    this.local = local;
    this.volume = volume;
    this.send = send;
    this.skip = skip;
    ownership = new FileOwnership(local, volume);
    List<String> edits =
        volume.paths().stream().filter(path -> isEdit(path) && !isForced(path)).toList();
    held = ownership.withheld(edits);
    outdated =
        edits.stream()
            .filter(path ->
                !held.contains(path) && !VolumePaths.isIn(path, skip) && isOutdated.test(path))
            .collect(Collectors.toCollection(LinkedHashSet::new));
    keptOutdated = sendsOutdated ? Set.of() : outdated;
    for (String path : volume.paths()) {
      if (isForced(path)
          ? isDifferent(path)
          : isEdit(path) && !isKept(path) && !VolumePaths.isIn(path, skip)) {
        changed.add(path);
      }
    }
    Set<String> affected = VolumePaths.parents(changed);
    sentDirectories =
        send.stream().filter(path -> affected.contains(path) && !skip.contains(path)).toList();
  }

  private boolean isKept(String path) {
    return held.contains(path) || keptOutdated.contains(path);
  }

  /** Returns the paths at which the volume has a newer version that another checkout has sent. */
  public Set<String> outdated() {
    return outdated;
  }

  private boolean isDifferent(String path) {
    return differs(volume.state(path), local.state(path));
  }

  private boolean isEdit(String path) {
    return isDifferent(path) && differs(volume.sent(path).getState(), local.state(path));
  }

  private boolean isMissing(String path) {
    return local.state(path).equals(ABSENT);
  }

  /**
   * Whether {@code --send} forces the path. If {@code --skip} also matches, the option with the
   * longer path applies. Sending a directory does not delete a file in it that a task has written.
   */
  private boolean isForced(String path) {
    int sent = VolumePaths.longestMatch(path, send);
    int skipped = VolumePaths.longestMatch(path, skip);
    return isMissing(path)
        ? send.contains(path) || (sent > skipped && !volume.isWritten(path))
        : sent >= 0 && sent >= skipped;
  }

  /** Returns the changes in the order in which a node can make them. */
  public List<FileChange> changes() {
    return Stream.concat(deleted().reversed().stream(), written().stream())
        .map(path ->
            FileChange.newBuilder()
                .setPath(VolumePaths.encode(path))
                .setBefore(volume.sent(path).getState())
                .setAfter(local.state(path))
                .setOverwrite(isForced(path))
                .build())
        .toList();
  }

  public List<String> written() {
    return changed.stream().filter(path -> !isMissing(path)).toList();
  }

  public List<String> deleted() {
    return changed.stream().filter(this::isMissing).toList();
  }

  /**
   * Returns the files that a task has written, and that {@code --send} of an enclosing directory
   * overwrites.
   */
  public List<String> overwritten() {
    return written().stream()
        .filter(path -> isForced(path) && volume.isWritten(path) && !send.contains(path))
        .toList();
  }

  public Set<String> withheld() {
    return held;
  }

  /**
   * Whether an edit that {@link FileOwnership} withholds is a new or changed file, as opposed to a
   * deletion, and the user has not skipped it.
   */
  public boolean withholdsContent() {
    return held.stream().anyMatch(path -> !isMissing(path) && !VolumePaths.isIn(path, skip));
  }

  /**
   * Returns the paths that still differ after the changes, other than the withheld edits and the
   * kept files of another checkout.
   */
  public List<String> differences() {
    return volume.differences().stream()
        .filter(path -> !isKept(path) && (!changed.contains(path) || keepsContent(path)))
        .toList();
  }

  /**
   * Whether the volume keeps the content that a task wrote, because the local file's content is
   * still the one that was sent.
   */
  private boolean keepsContent(String path) {
    FileState after = local.state(path);
    return !isForced(path)
        && after.getContent().equals(volume.sent(path).getState().getContent())
        && !after.getContent().equals(volume.state(path).getContent());
  }

  /**
   * Whether a path is in a directory that {@code --send} changes, and is not skipped. Such a
   * directory must be sent completely.
   */
  public boolean mustSend(String path) {
    return VolumePaths.longestMatch(path, sentDirectories) > VolumePaths.longestMatch(path, skip);
  }

  /**
   * Returns the tasks' files that would remain in a directory that {@code --send} changes. They
   * would mix with the sent files, as an old database's journal would with a new database.
   */
  public List<String> mixed() {
    return Stream.concat(
            volume.others().stream(),
            volume.paths().stream()
                .filter(path -> isMissing(path) && volume.isWritten(path) && !isForced(path)))
        .filter(this::mustSend)
        .toList();
  }

  /** Returns the record's files before the changes. */
  public Collection<SentFiles.File> before() {
    return new TreeMap<>(volume.sent()).values();
  }

  /** Returns the record's entries for the changes. */
  public List<SentFiles.File> pending() {
    return changed.stream().map(this::entry).toList();
  }

  /** Returns the record's files after the changes. */
  public Collection<SentFiles.File> after() {
    Map<String, SentFiles.File> files = new TreeMap<>(volume.sent());
    for (String path : volume.paths()) {
      boolean gone = isMissing(path) && !isDifferent(path);
      if (gone || isForced(path) || (!isKept(path) && ownership.mayChange(path))) {
        files.put(path, entry(path));
      }
    }
    files.values().removeIf(file -> file.getState().equals(ABSENT));
    return files.values();
  }

  private SentFiles.File entry(String path) {
    SentFiles.File old = volume.sent(path);
    SentFiles.File.Builder entry = local.entry(path).toBuilder();
    // A file in the volume has the local modification time only if it came with the volume's first
    // copy. For a file that is sent later, the record has no time.
    entry
        .getStateBuilder()
        .setModified(differs(old.getState(), entry.getState()) ? 0 : old.getState().getModified());
    if (entry.getGit() == SentFiles.GitStatus.UNKNOWN) {
      entry.setGit(old.getGit());
    }
    return entry.build();
  }
}

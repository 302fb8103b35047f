package dev.swarm.compose.local;

import static dev.swarm.compose.local.LocalFiles.ABSENT;

import dev.swarm.v1.FileState.Kind;
import dev.swarm.v1.SentFiles;
import dev.swarm.v1.SentFiles.GitStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which files of a volume a checkout may change without {@code --send}. A file outside
 * version control may be live data, so it belongs to the checkout that sent it.
 */
final class FileOwnership {
  private static final Pattern PLACEHOLDER = Pattern.compile("(.*/)?\\.(gitkeep|keep|gitignore)");

  /** The endings of the files that SQLite, DuckDB and LMDB keep beside a database. */
  private static final Pattern COMPANION = Pattern.compile("(-(wal|shm|journal|lock)|\\.wal)$");

  private final LocalFiles local;
  private final VolumeFiles volume;

  /**
   * Whether this checkout sent the files whose entries in the record name no checkout, as those of
   * version 0.2 do.
   */
  private final boolean sentUnattributed;

  /**
   * Whether the source has no file that git may ignore, as after {@code git clean}. The absence of
   * such a file is then no request to delete it from the volume.
   */
  private final boolean cleaned;

  FileOwnership(LocalFiles local, VolumeFiles volume) {
    this.local = local;
    this.volume = volume;
    sentUnattributed =
        volume.sent().values().stream()
            .anyMatch(file -> file.getCheckout() == 0 && local.isOriginalOf(file));
    cleaned =
        local.paths().stream()
            .filter(path -> local.state(path).getKind() != Kind.DIRECTORY)
            .noneMatch(path -> mayBeIgnored(path) && !PLACEHOLDER.matcher(path).matches());
  }

  private boolean mayBeIgnored(String path) {
    return local.git(path) == GitStatus.IGNORED || local.git(path) == GitStatus.UNKNOWN;
  }

  private boolean isOwn(SentFiles.File file) {
    return file.getCheckout() == 0 ? sentUnattributed : file.getCheckout() == local.checkout();
  }

  /** Whether the local version of a path, or its absence, may replace the recorded version. */
  boolean mayChange(String path) {
    SentFiles.File sent = volume.sent(path);
    boolean deletes = local.state(path).equals(ABSENT);
    if (!sent.hasState()) {
      return true;
    }
    if (sent.getGit() == GitStatus.TRACKED) {
      return local.git(path) != GitStatus.IGNORED || (isOwn(sent) && !deletes);
    }
    // The file had no git status when it was sent, and has none now, as outside a repository.
    // Nothing marks it as data, so any checkout may change it: each release may be unpacked in a
    // new directory.
    if (!deletes && sent.getGit() == GitStatus.UNKNOWN && local.git(path) == GitStatus.UNKNOWN) {
      return true;
    }
    return isOwn(sent)
        ? !(deletes && cleaned && mayBeIgnored(path))
        : !deletes && local.git(path) == GitStatus.TRACKED && sent.getGit() != GitStatus.IGNORED;
  }

  /** Returns the edits that must not be sent. */
  Set<String> withheld(List<String> edits) {
    Set<String> protectedPaths = new HashSet<>(edits);
    protectedPaths.removeIf(this::mayChange);
    Set<String> around = VolumePaths.parents(protectedPaths);
    Set<String> foreign = new HashSet<>(around);
    foreign.removeAll(
        VolumePaths.parents(volume.sent().keySet().stream().filter(this::isOwnOutput).toList()));
    Set<String> held = new HashSet<>(protectedPaths);
    Set<String> liveDatabases =
        Stream.concat(volume.others().stream(), volume.paths().stream().filter(volume::isWritten))
            .map(FileOwnership::databaseOf)
            .collect(Collectors.toSet());
    for (String path : edits) {
      // A database that a task has written must not get a local companion file, such as its WAL. An
      // edit of the written file itself is not withheld: the node reports a conflict.
      boolean joinsLiveDatabase =
          !volume.isWritten(path) && liveDatabases.contains(databaseOf(path));
      boolean isNew = !volume.sent(path).hasState();
      String parent = recordedParent(path);
      boolean removesProtected = !isNew && around.contains(path);
      boolean lacksDirectory = isNew && protectedPaths.contains(parent);
      // A new file that may be data must not enter a directory with another checkout's data. That
      // could mix the files of two databases.
      boolean joinsForeignData = isNew && mayBeIgnored(path) && foreign.contains(parent);
      if (removesProtected || lacksDirectory || joinsForeignData || joinsLiveDatabase) {
        held.add(path);
      }
    }
    return held;
  }

  private static String databaseOf(String path) {
    return COMPANION.matcher(path).replaceFirst("");
  }

  private boolean isOwnOutput(String path) {
    return isOwn(volume.sent(path))
        && mayBeIgnored(path)
        && volume.sent(path).getGit() != GitStatus.TRACKED;
  }

  private String recordedParent(String path) {
    return VolumePaths.parents(path).stream()
        .filter(volume.sent()::containsKey)
        .findFirst()
        .orElse(VolumePaths.ROOT);
  }
}

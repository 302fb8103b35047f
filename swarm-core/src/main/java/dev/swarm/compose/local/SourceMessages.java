package dev.swarm.compose.local;

import dev.swarm.core.base.text.Printable;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The warnings and errors about the files of one writable bind mount.
 *
 * @param source the mount's source, as the user would write it
 */
public record SourceMessages(String source, String volume, boolean isFile) {
  private static final int NAMES_MAX = 5;

  /** Names git's own files last, so that they do not hide the user's. */
  private String names(Collection<String> paths) {
    return abridged(
        VolumePaths.leaves(paths).stream()
            .sorted(Comparator.comparing(path -> path.startsWith(".git/")))
            .map(this::name)
            .toList());
  }

  /** Joins the first names, and counts the rest. */
  public static String abridged(Collection<String> names) {
    return names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "))
        + (names.size() > NAMES_MAX ? " and %d more".formatted(names.size() - NAMES_MAX) : "");
  }

  private String name(String path) {
    return isFile
        ? source
        : source.replaceFirst("/$", "")
            + "/"
            + Printable.of(VolumePaths.encode(path).toStringUtf8());
  }

  private String replacement() {
    return "run 'swarm compose stop' and pass --replace %s, which keeps the old data in another volume"
        .formatted(source);
  }

  public String tooLarge() {
    return "%s: local edits are not sent, because it has over %d files"
        .formatted(source, LocalFiles.FILES_MAX);
  }

  public String noRecord() {
    return "%1$s: local edits are not sent, because volume %2$s has no record of what was sent. If the local files are current code, pass --send %1$s once, which overwrites the volume's. If the volume holds data, pass --skip %1$s once."
        .formatted(source, volume);
  }

  public String conflict(List<String> paths) {
    return "%s changed both here and in volume %s. To overwrite the volume's version, pass --send PATH; to keep it, pass --skip PATH; to see it, run 'swarm compose cp'. For a database, choose one whole version: pass --skip %s, or %s"
        .formatted(names(paths), volume, source, replacement());
  }

  public String mixture(List<String> paths) {
    return "cannot send a directory to volume %s: that would mix two states, because only the volume has %s. To use only the local files, %s. To keep independent files such as uploads, but never part of a database, add --skip PATH for them or their directory"
        .formatted(volume, names(paths), replacement());
  }

  public String withheld(Collection<String> paths) {
    return "%s: held back the changes to %s: files outside git may be live data, and those in volume %s came from another checkout, or from before this one was cleaned, or are part of a database that a task has written. To overwrite or delete a file, or to send build output, pass --send PATH. For a database, %s."
        .formatted(source, names(paths), volume, replacement());
  }

  public String keptNewer(Collection<String> paths) {
    return "keeps %s, which another checkout has changed since this one deployed"
        .formatted(names(paths));
  }

  public String undone(Collection<String> paths) {
    return "%s: returns to this checkout's older version of %s, which another checkout has changed since"
        .formatted(source, names(paths));
  }

  public String directoriesKept(Collection<String> paths, String cause) {
    return "%s: the owner and mode of %s are not sent, because %s. To change them, run chmod or chown with 'swarm compose run --user 0'."
        .formatted(
            source,
            abridged(paths.stream().map(path -> path.isEmpty() ? source : name(path)).toList()),
            cause);
  }

  public String deletion(List<String> paths) {
    return "%s: this deploy deletes %s from volume %s".formatted(source, names(paths), volume);
  }

  public String overwrite(List<String> paths) {
    return "%s: --send overwrites the volume's own version of %s".formatted(source, names(paths));
  }

  public String difference(List<String> paths) {
    return "%s differs from the tasks' copy in volume %s%s. Back up the volume, not the local path; 'swarm compose eject' copies it back for Docker Compose."
        .formatted(source, volume, isFile ? "" : ", at " + names(paths));
  }

  /** Follows a {@link #difference} if the source has files that the tasks lack. */
  public String notSent(String path) {
    return " The local version is not sent. To send code, pass --send %s; for a database, %s."
        .formatted(path, replacement());
  }

  public String movedAside(List<String> paths) {
    return "%s: the local edits to %s were never sent, and move aside too. For Docker Compose to use them, run 'swarm compose up' first."
        .formatted(source, names(paths));
  }

  public String notCompared(String reason) {
    return "%s may differ from the tasks' copy in volume %s: %s.".formatted(source, volume, reason);
  }

  public String unreadable(IOException failure, boolean whole) {
    return "%s: some local edits may not be sent: %s%s"
        .formatted(
            source,
            LocalCommands.unreadable(failure),
            whole ? ". If the volume holds data, pass --skip " + source + " once." : "");
  }

  public String plan(int sent, List<String> deleted) {
    String gets = "gets %d changed %s".formatted(sent, sent == 1 ? "file" : "files");
    if (deleted.isEmpty()) {
      return gets;
    }
    String deletes = "deletes " + names(deleted);
    return sent == 0 ? deletes : gets + "; " + deletes;
  }

  public String replaced(String kept) {
    return "%1$s: --replace moves the old data to volume %2$s. To recover it, run 'swarm volume export %2$s'; to delete it, run 'swarm volume rm %2$s'."
        .formatted(source, kept);
  }
}

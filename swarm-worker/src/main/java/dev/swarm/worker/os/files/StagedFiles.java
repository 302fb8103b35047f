package dev.swarm.worker.os.files;

import dev.swarm.host.tar.Entry;
import dev.swarm.worker.os.files.ParentSnapshot.Match;
import dev.swarm.worker.os.files.SavedFile.Proof;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The regular files that the last pass of a {@link BackupCopy} has seen. A file with several hard
 * links counts once for each name.
 */
final class StagedFiles implements AutoCloseable {
  /**
   * The temporary modification time of a lookalike, in seconds since 1970. Every file system can
   * store this value.
   */
  private static final long ALTERED_SECONDS = 86_399;

  private final Spool files;
  private final Spool lookalikes;
  private final HardLinks firstNames;
  private long placeholders;
  private long placeholderBytes;
  private boolean allProven = true;

  /**
   * What was found for the first name of a file with hard links. It applies to the later names too.
   */
  private record FirstName(Match match, boolean proven, long changeNanos) {
    String encode() {
      return match + " " + proven + " " + changeNanos;
    }

    static FirstName decode(String text) {
      String[] fields = text.split(" ", -1);
      return new FirstName(
          Match.valueOf(fields[0]), Boolean.parseBoolean(fields[1]), Long.parseLong(fields[2]));
    }
  }

  StagedFiles(Path scratchDirectory) {
    files = new Spool(scratchDirectory);
    lookalikes = new Spool(scratchDirectory);
    firstNames = new HardLinks(scratchDirectory);
  }

  void addFile(Entry file, Status status, Match match, boolean proven) throws IOException {
    boolean linked = status.links() > 1;
    // The walk has not reached the file's other names yet. Under one of those, the parent may have
    // a file with the same size and time, so the file must count as a lookalike.
    Match shared = linked && match == Match.DIFFERENT ? Match.LOOKALIKE : match;
    if (linked) {
      firstNames.add(status, new FirstName(shared, proven, status.changeNanos()).encode());
    }
    if (match == Match.UNCHANGED) {
      placeholderBytes += status.allocated();
    }
    addName(file, status, shared, proven);
  }

  void addLink(Entry link, Status status, Match match) throws IOException {
    String encoded = firstNames.find(status);
    FirstName first = encoded == null ? null : FirstName.decode(encoded);
    if (first == null || first.changeNanos() != status.changeNanos()) {
      throw new FileChangedException(link.path());
    }
    if (first.match() == Match.UNCHANGED && match != Match.UNCHANGED) {
      throw new ParentSnapshot.UnusableException("a directory with hard links was renamed");
    }
    addName(link, status, first.match(), first.proven());
  }

  private void addName(Entry entry, Status status, Match match, boolean proven) throws IOException {
    files.add(
        SavedFile.of(entry.path(), status, proven ? Proof.ofSaved(entry) : Proof.NONE).encode());
    allProven &= proven;
    if (match == Match.UNCHANGED) {
      placeholders++;
    } else if (match == Match.LOOKALIKE) {
      lookalikes.add(entry.encode());
    }
  }

  /** Returns the encoded {@link SavedFile}s. */
  Spool files() {
    return files;
  }

  boolean allProven() {
    return allProven;
  }

  long placeholders() {
    return placeholders;
  }

  long placeholderBytes() {
    return placeholderBytes;
  }

  long lookalikes() {
    return lookalikes.size();
  }

  void setLookalikeTimes(TreeWriter tree, boolean altered) throws IOException {
    lookalikes.forEach(record -> {
      Entry entry = Entry.decode(record);
      long other = entry.seconds() == ALTERED_SECONDS ? ALTERED_SECONDS - 1 : ALTERED_SECONDS;
      tree.setTime(entry, altered ? other : entry.seconds());
    });
  }

  @Override
  public void close() {
    files.close();
    lookalikes.close();
    firstNames.close();
  }
}

package dev.swarm.cli.client.command.backup;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.operation.backup.BackupHead;
import dev.swarm.core.operation.backup.SummedInput;
import dev.swarm.host.DurableFiles;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes, verifies and prunes backup files. A backup is verified and synced to disk before it gets
 * its final name, and only its owner can read it.
 */
final class BackupFileStore {
  private static final String UNFINISHED = ".swarm-backup-";
  private static final String ENDING = ".backup";

  private BackupFileStore() {}

  /**
   * A verified backup in a temporary file. Closing deletes the file unless {@link #publish} renamed
   * it.
   */
  record TemporaryBackup(Path unfinished, BackupHead head) implements AutoCloseable {
    /** Renames the temporary file to {@code file}, replacing any existing file. */
    void publish(Path file) throws IOException {
      DurableFiles.publish(unfinished, file);
    }

    @Override
    public void close() throws IOException {
      Files.deleteIfExists(unfinished);
    }
  }

  /**
   * Throws if saving a backup to {@code file} would overwrite the encryption key in {@code
   * keyFile}, or anything other than an empty file or another backup.
   */
  static void requireOverwritable(Path file, Optional<Path> keyFile) throws IOException {
    if (keyFile.isPresent() && resolved(keyFile.get()).equals(resolved(file))) {
      throw new IOException(
          file + " cannot hold the backup and its key: specify two different files");
    }
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory: specify a file in it, or use --to");
    }
    if (Files.exists(file) && !(Files.isRegularFile(file) && isEmptyOrBackup(file))) {
      throw new IOException(file + " already exists and is not a backup: specify another file");
    }
  }

  /** Resolves symbolic links in a path that may not exist yet. */
  private static Path resolved(Path file) throws IOException {
    return file.toFile().getCanonicalFile().toPath();
  }

  private static boolean isEmptyOrBackup(Path file) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      var _ = BackupHead.read(in);
      return true;
    } catch (AccessDeniedException e) {
      throw new IOException(
          file + " already exists and cannot be read (permission denied): specify another file", e);
    } catch (IOException noBackup) {
      return Files.size(file) == 0;
    }
  }

  /**
   * Durably creates {@code directory} and its missing parents with mode 0700. An existing directory
   * keeps its mode.
   *
   * @return {@code directory}
   */
  static Path createDirectory(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath();
    Path parent = absolute.getParent();
    if (parent == null || Files.isDirectory(absolute)) {
      return directory;
    }
    createDirectory(parent);
    try {
      DurableFiles.createDirectory(absolute);
      DurableFiles.force(parent);
    } catch (IOException e) {
      throw new IOException("cannot create the directory " + absolute + ": " + Reason.of(e), e);
    }
    return directory;
  }

  /** Writes a backup to a temporary file and verifies its checksum. */
  static TemporaryBackup receive(Path directory, InputStream from) throws IOException {
    Path unfinished;
    try {
      unfinished = Files.createTempFile(directory, UNFINISHED, DurableFiles.UNFINISHED);
    } catch (IOException e) {
      throw new IOException("cannot create a file in " + directory + ": " + Reason.of(e), e);
    }
    try (FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
      BackupHead head = read(new TeeInputStream(from, Channels.newOutputStream(channel)));
      channel.force(true);
      return new TemporaryBackup(unfinished, head);
    } catch (IOException | RuntimeException e) {
      Files.deleteIfExists(unfinished);
      throw e;
    }
  }

  /** Reads a whole backup, verifies its checksum and returns its header. */
  static BackupHead read(InputStream from) throws IOException {
    InputStream summed = new BufferedInputStream(new SummedInput(from));
    BackupHead head = BackupHead.read(summed);
    summed.transferTo(OutputStream.nullOutputStream());
    return head;
  }

  /** Returns the path for a new backup. File names sort by swarm ID, then by time. */
  static Path pathFor(Path directory, BackupHead head) {
    String time = head.fact(BackupHead.TAKEN).replaceAll("[^0-9TZ]", "");
    return directory.resolve(beginning(head) + time + ENDING);
  }

  private static String beginning(BackupHead head) {
    return "swarm-" + head.fact(BackupHead.SWARM).replaceAll("[^0-9A-Za-z]", "") + "-";
  }

  /**
   * Removes the oldest backups in the directory of {@code newest} that belong to the swarm named in
   * {@code head}.
   *
   * @param newest the new backup, which is kept regardless of its timestamp
   * @param keep the number of backups to keep, including {@code newest}; at least 1
   */
  static void removeOld(Path newest, BackupHead head, long keep) throws IOException {
    Pattern name =
        Pattern.compile(Pattern.quote(beginning(head)) + "\\d{8}T\\d{6}Z" + Pattern.quote(ENDING));
    List<Path> others;
    try (Stream<Path> files = Files.list(newest.resolveSibling("."))) {
      others =
          files
              .filter(file -> name.matcher(file.getFileName().toString()).matches())
              .filter(file -> !file.getFileName().equals(newest.getFileName()))
              .sorted(Comparator.comparing(Path::getFileName).reversed())
              .skip(keep - 1)
              .toList();
    }
    for (Path old : others) {
      Files.deleteIfExists(old);
    }
  }

  private static final class TeeInputStream extends FilterInputStream {
    private final OutputStream copy;

    private TeeInputStream(InputStream in, OutputStream copy) {
      super(in);
      this.copy = copy;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int count = super.read(into, offset, length);
      if (count > 0) {
        copy.write(into, offset, count);
      }
      return count;
    }
  }
}

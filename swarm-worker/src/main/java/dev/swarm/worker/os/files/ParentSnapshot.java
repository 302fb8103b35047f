package dev.swarm.worker.os.files;

import dev.swarm.core.base.io.Reason;
import dev.swarm.host.tar.Entry;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's list of the files in its last snapshot of a volume. The list is a cache: without it, a
 * backup reads all files. Calls block.
 */
public final class ParentSnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(ParentSnapshot.class);
  private static final int VERSION = 1;

  /**
   * The parent snapshot cannot supply the unchanged files. The backup must start again without it.
   */
  public static final class UnusableException extends IOException {
    private static final long serialVersionUID = 1L;

    public UnusableException(String reason) {
      super("cannot build on the previous snapshot: " + reason);
    }
  }

  /** How a file relates to the snapshot. */
  enum Match {
    /** The snapshot has the file's content. */
    UNCHANGED,
    /** The content may differ, although restic could find the same size and modification time. */
    LOOKALIKE,
    DIFFERENT
  }

  /**
   * How a snapshot was taken. The codes are stored, and version 0.3 reads every code but 0 as "the
   * list is exact".
   */
  enum Origin {
    /**
     * A {@link Seed}. Its list is not exact: the snapshot may have unlisted files, or other
     * versions of the listed ones.
     */
    SEED(0),
    QUIET_VOLUME(1),
    /** A writer changed the volume during the backup. */
    BUSY_VOLUME(2);

    private final int code;

    Origin(int code) {
      this.code = code;
    }
  }

  private final Path file;
  private final String scope;
  private Optional<String> id = Optional.empty();
  private boolean quiet = true;

  /**
   * Reads the list in {@code file}. A list that is missing, damaged, or was written with another
   * {@code scope} counts as no parent.
   */
  public ParentSnapshot(Path file, String scope) {
    this.file = file;
    this.scope = VERSION + " " + scope;
    try (DataInputStream in = open()) {
      String writtenScope = in.readUTF();
      String writtenId = in.readUTF();
      int writtenOrigin = in.readByte();
      in.transferTo(OutputStream.nullOutputStream()); // verifies the checksum
      id = Optional.of(writtenId).filter(_ -> writtenScope.equals(this.scope));
      quiet = writtenOrigin == Origin.QUIET_VOLUME.code;
    } catch (IOException e) {
      LOG.debug("no usable list of saved files in {}: {}", file, Reason.of(e));
    }
  }

  /** Returns an empty list, for a copy that needs all files. Nothing is written. */
  public static ParentSnapshot none(Path stagingDirectory) {
    return new ParentSnapshot(stagingDirectory.resolve("no-parent"), "");
  }

  private DataInputStream open() throws IOException {
    InputStream compressed = Files.newInputStream(file);
    try {
      return new DataInputStream(
          new BufferedInputStream(new GZIPInputStream(compressed, Linux.BUFFER_BYTES)));
    } catch (IOException e) {
      compressed.close();
      throw e;
    }
  }

  public Optional<String> id() {
    return id;
  }

  /**
   * Whether the last backup saw no write to the volume, according to the list that the constructor
   * has read. True if there was no readable list, and false for the list of a {@link Seed}.
   */
  public boolean wasQuiet() {
    return quiet;
  }

  public void forget() throws IOException {
    id = Optional.empty();
    Files.deleteIfExists(file);
  }

  /**
   * Replaces the list with that of a newer snapshot.
   *
   * @param files the encoded {@link SavedFile}s, in the order of a walk
   */
  void replace(String snapshot, Spool files, Origin origin) throws IOException {
    forget();
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try (OutputStream compressed = Files.newOutputStream(file);
        DataOutputStream out =
            new DataOutputStream(
                new BufferedOutputStream(new GZIPOutputStream(compressed, Linux.BUFFER_BYTES)))) {
      out.writeUTF(scope);
      out.writeUTF(snapshot);
      out.writeByte(origin.code);
      files.forEach(record -> {
        out.writeInt(record.length);
        out.write(record);
      });
      out.writeInt(0);
    } catch (IOException e) {
      forget();
      throw e;
    }
    id = Optional.of(snapshot);
  }

  Cursor cursor() throws IOException {
    Cursor cursor =
        new Cursor(id.isPresent() ? open() : new DataInputStream(InputStream.nullInputStream()));
    try {
      if (id.isPresent()) {
        cursor.start(scope, id.get());
      }
      return cursor;
    } catch (IOException e) {
      cursor.close();
      throw e;
    }
  }

  /** Looks up files in the order of a walk. */
  static final class Cursor implements AutoCloseable {
    private final DataInputStream in;
    private boolean exact = true;
    private @Nullable SavedFile head;

    private Cursor(DataInputStream in) {
      this.in = in;
    }

    private void start(String scope, String id) throws IOException {
      if (!in.readUTF().equals(scope) || !in.readUTF().equals(id)) {
        throw new UnusableException("another job has replaced the list of its files");
      }
      exact = in.readByte() != Origin.SEED.code;
      advance();
    }

    Match match(String path, Status status) throws IOException {
      SavedFile saved = find(path);
      if (saved == null || !saved.looksLike(status)) {
        return exact ? Match.DIFFERENT : Match.LOOKALIKE;
      }
      boolean proven = saved.proof() != SavedFile.Proof.NONE && saved.hasStatus(status);
      return proven ? Match.UNCHANGED : Match.LOOKALIKE;
    }

    /**
     * Whether the file had no extended attributes when it was saved. That still holds only if
     * {@link #match} finds the file unchanged.
     */
    boolean lacksXattrs(String path) throws IOException {
      SavedFile saved = find(path);
      return saved != null && saved.proof() == SavedFile.Proof.CONTENT_AND_NO_XATTRS;
    }

    private @Nullable SavedFile find(String path) throws IOException {
      while (head != null && !head.path().equals(path)) {
        if (Entry.compare(head.path(), path) > 0) {
          return null;
        }
        advance();
      }
      return head;
    }

    private void advance() throws IOException {
      int length = in.readInt();
      head = length == 0 ? null : SavedFile.decode(in.readNBytes(length));
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}

package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.swarm.host.tar.Entry;
import java.nio.ByteBuffer;

/** One name of a regular file in a snapshot, with the status of its original. */
record SavedFile(
    String path,
    long device,
    long inode,
    long size,
    long changeNanos,
    long seconds,
    int nanos,
    Proof proof) {
  /** What is known about the original for as long as it has this status. */
  enum Proof {
    NONE('n'),
    /** The original has the saved content. */
    CONTENT('c'),
    /** The original also has no extended attributes, so a pass need not open it. */
    CONTENT_AND_NO_XATTRS('x');

    private final byte code;

    Proof(char code) {
      this.code = (byte) code;
    }

    /**
     * Returns what a saved entry proves about its file. Only an entry of kind {@code FILE} shows
     * whether there are extended attributes; that of a further hard link never has them.
     */
    static Proof ofSaved(Entry entry) {
      boolean lacksXattrs = entry.kind() == Entry.Kind.FILE && entry.xattrs().isEmpty();
      return lacksXattrs ? CONTENT_AND_NO_XATTRS : CONTENT;
    }

    static Proof of(byte code) {
      if (code == CONTENT_AND_NO_XATTRS.code) {
        return CONTENT_AND_NO_XATTRS;
      }
      return code == CONTENT.code ? CONTENT : NONE;
    }
  }

  private static final int FIXED_BYTES = 5 * Long.BYTES + Integer.BYTES + 1;

  static SavedFile of(String path, Status status, Proof proof) {
    return new SavedFile(
        path,
        status.device(),
        status.inode(),
        status.size(),
        status.changeNanos(),
        status.seconds(),
        status.nanos(),
        proof);
  }

  boolean hasStatus(Status status) {
    return looksLike(status)
        && device == status.device()
        && inode == status.inode()
        && changeNanos == status.changeNanos();
  }

  /** Compares what restic compares with {@code --ignore-inode}. */
  boolean looksLike(Status status) {
    return size == status.size() && seconds == status.seconds() && nanos == status.nanos();
  }

  byte[] encode() {
    ByteBuffer record = ByteBuffer.allocate(FIXED_BYTES + path.length());
    record.putLong(device).putLong(inode).putLong(size).putLong(changeNanos);
    record.putLong(seconds).putInt(nanos).put(proof.code);
    return record.put(path.getBytes(ISO_8859_1)).array();
  }

  static SavedFile decode(byte[] record) {
    String path = new String(record, FIXED_BYTES, record.length - FIXED_BYTES, ISO_8859_1);
    ByteBuffer in = ByteBuffer.wrap(record);
    return new SavedFile(
        path,
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getInt(),
        Proof.of(in.get()));
  }
}

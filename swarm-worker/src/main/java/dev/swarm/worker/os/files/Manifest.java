package dev.swarm.worker.os.files;

import dev.swarm.core.pki.NativeCrypto;
import dev.swarm.host.tar.Entry;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Describes the tree that a pass produces, as records in the order of a walk: each entry, followed
 * by the hashes of its data. During a pass, the sender and the receiver each read their previous
 * manifest and write the next one. Equal digests prove that the receiver wrote what the sender
 * read.
 */
final class Manifest implements AutoCloseable {
  static final int HASH_BYTES = 32;

  /** Small enough that scattered writes of database pages cause little extra traffic. */
  static final int BLOCK_BYTES = 16 << 10;

  private static final byte BLOCK = 'b';
  private static final int BLOCK_RECORD_BYTES = 1 + Long.BYTES + Integer.BYTES + HASH_BYTES;
  private static final byte[] END = {};

  private final Path scratchDirectory;
  private final MessageDigest digest = NativeCrypto.sha256();
  private BlockHash hash = BlockHash.sha256();
  private @Nullable ScratchFile previous;
  private @Nullable ScratchFile next;
  private @Nullable DataInputStream in;
  private DataOutputStream out = new DataOutputStream(OutputStream.nullOutputStream());
  private byte[] head = END;
  private boolean ready = true;

  Manifest(Path scratchDirectory) {
    this.scratchDirectory = scratchDirectory;
  }

  /** Both sides must choose the same hash, before their first pass. */
  void hashWith(BlockHash chosen) {
    hash = chosen;
  }

  void beginPass(boolean last) throws IOException {
    if (!ready) {
      throw new IOException("cannot continue the copy: it has already ended or failed");
    }
    ready = false;
    next = last ? null : new ScratchFile(scratchDirectory);
    OutputStream file = next == null ? OutputStream.nullOutputStream() : next.output();
    out =
        new DataOutputStream(
            new BufferedOutputStream(new DigestOutputStream(file, digest), Linux.BUFFER_BYTES));
    in = previous == null ? null : previous.input(0, Linux.BUFFER_BYTES);
    advance();
  }

  /** Returns the digest of the new manifest. */
  byte[] endPass() throws IOException {
    add(END);
    out.flush();
    if (previous != null) {
      previous.close();
    }
    previous = next;
    return digest.digest();
  }

  /** Allows another pass, unless this pass was the last. */
  void confirmPass() {
    ready = previous != null;
  }

  /** The current record of the previous manifest. */
  byte[] head() {
    return head;
  }

  boolean atEnd() {
    return head.length == 0;
  }

  boolean atBlock() {
    return !atEnd() && head[0] == BLOCK;
  }

  long blockOffset() {
    return ByteBuffer.wrap(head).getLong(1);
  }

  int blockLength() {
    return ByteBuffer.wrap(head).getInt(1 + Long.BYTES);
  }

  void advance() throws IOException {
    head = in == null ? END : read(in);
  }

  /** Reads a record that the other node may have forged. An empty record ends a manifest. */
  static byte[] read(DataInputStream in) throws IOException {
    int length = in.readInt();
    require(length >= 0 && length <= Entry.ENCODED_BYTES_MAX);
    byte[] record = new byte[length];
    in.readFully(record);
    if (length > 0 && record[0] == BLOCK) {
      require(length == BLOCK_RECORD_BYTES);
      int bytes = ByteBuffer.wrap(record).getInt(1 + Long.BYTES);
      require(bytes > 0 && bytes <= BLOCK_BYTES);
    }
    return record;
  }

  /**
   * Advances past an unchanged file's blocks without reading them, in the last pass. The new digest
   * covers only their number, because the previous pass's digest has verified their hashes.
   */
  void skipBlocks(long count) throws IOException {
    int bytes = Integer.BYTES + BLOCK_RECORD_BYTES;
    require(next == null && atBlock() && count > 0 && count < Long.MAX_VALUE / bytes);
    Objects.requireNonNull(in).skipNBytes((count - 1) * bytes);
    out.writeLong(count);
    advance();
  }

  private static void require(boolean condition) throws IOException {
    if (!condition) {
      throw new IOException("cannot copy the volume: the other node's data is malformed");
    }
  }

  /** Advances past the current entry, its blocks and everything below it. */
  void skipTree(Entry entry) throws IOException {
    String prefix = entry.path() + "/";
    do {
      advance();
    } while (atBlock() || (!atEnd() && Entry.decode(head).path().startsWith(prefix)));
  }

  void add(byte[] record) throws IOException {
    out.writeInt(record.length);
    out.write(record);
  }

  /** Returns the record for a block, and consumes {@code data}. */
  byte[] block(long offset, ByteBuffer data) {
    ByteBuffer record = ByteBuffer.allocate(BLOCK_RECORD_BYTES);
    record.put(BLOCK).putLong(offset).putInt(data.remaining());
    hash.append(data, record);
    return record.array();
  }

  @Override
  public void close() {
    ready = false;
    if (previous != null) {
      previous.close();
    }
    if (next != null) {
      next.close();
    }
  }
}

package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.DockerDirectoryException.damaged;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.manager.adopt.DockerDirectoryException.Reason;
import docker.storage.v1.WalRecord;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one file of etcd's write-ahead log record by record, and verifies the checksums. A frame is
 * a little-endian length word, a record, and padding to a multiple of 8 bytes.
 */
final class WalSegment implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(WalSegment.class);

  /** SwarmKit limits a transaction to 1.5 MiB. */
  private static final int RECORD_BYTES_MAX = 16 * 1024 * 1024;

  private static final long PREALLOCATED_BYTES = 64_000_000;
  private static final int SECTOR_BYTES = 512;
  private static final int BUFFER_BYTES = 64 * 1024;
  private static final long LENGTH_MASK = -1L >>> Byte.SIZE;

  // The protobuf tags of a record's fields.
  private static final int TYPE_TAG = 0x08;
  private static final int CRC_TAG = 0x10;
  private static final int DATA_TAG = 0x1a;

  private final Path file;
  private final boolean last;
  private final FileChannel channel;
  private final InputStream in;
  private long offset;
  private int crc;

  /**
   * Opens a segment for reading.
   *
   * @param last whether this is the newest segment, the only one that may end in a torn write
   */
  WalSegment(Path file, boolean last) throws IOException, DockerDirectoryException {
    DirectoryFiles.sizeOf(file);
    this.file = file;
    this.last = last;
    this.channel = FileChannel.open(file);
    this.in = new BufferedInputStream(Channels.newInputStream(channel), BUFFER_BYTES);
  }

  /** Returns the next record, or nothing at the end, after which it must not be called again. */
  Optional<WalRecord> next() throws IOException, DockerDirectoryException {
    Frame frame = Frame.read(in);
    Optional<WalRecord> record = verified(frame);
    if (record.isPresent()) {
      offset += Long.BYTES + frame.body().length;
      crc = record.get().getCrc();
    } else if (last) {
      checkTail();
    } else if (frame.word() != 0) {
      throw corruptRecord();
    }
    return record;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  private Optional<WalRecord> verified(Frame frame) {
    if (!isLengthWord(frame.word()) || frame.truncated()) {
      return Optional.empty();
    }
    try {
      WalRecord record =
          WalRecord.parser().parseFrom(frame.body(), 0, (int) (frame.word() & LENGTH_MASK));
      boolean valid =
          offset == 0
              ? record.getType() == WalRecord.Type.CRC_SEED
              : record.getCrc() == Checksum.extend(crc, record.getData());
      return valid ? Optional.of(record) : Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  /**
   * Accepts the bytes after the last valid record only if they are unused space or a torn write.
   * This is stricter than etcd, which drops everything after a zeroed sector or a wrong length.
   */
  private void checkTail() throws IOException, DockerDirectoryException {
    boolean continues = hasLaterFrame() || hasIntactRecord();
    // A running manager writes in order. If it wrote the data just found, this frame is now whole.
    Frame frame = Frame.read(streamAt(offset));
    if (verified(frame).isPresent()) {
      return;
    }
    if (frame.word() == 0 && !continues) {
      requireNotFull();
      return;
    }
    if (!frame.truncated() && !hasUnwrittenSector(frame)) {
      throw corruptRecord();
    }
    // A crash does not shorten a preallocated file, but an interrupted copy does.
    if (continues || (frame.truncated() && channel.size() < PREALLOCATED_BYTES)) {
      throw new DockerDirectoryException(
          Reason.DAMAGED,
          file,
          "it is damaged (data is missing from the record at byte "
              + offset
              + "); use another manager or an intact copy of the directory. After a power loss,"
              + " you can instead back up the directory and start Docker, which discards the rest"
              + " of the log");
    }
    LOG.info("Ignoring the incompletely written last record at byte {} of {}", offset, file);
  }

  /**
   * Docker starts the next segment with the write that fills this one, or with the write after it.
   * A running manager, which locks its segments, may be between those steps.
   */
  private void requireNotFull() throws IOException, DockerDirectoryException {
    if (offset >= PREALLOCATED_BYTES && !FileLocks.anyLocked(List.of(file))) {
      throw new DockerDirectoryException(
          Reason.DAMAGED,
          file,
          "it is full, and the log segment after it is missing; use another manager or a complete"
              + " copy of the directory. If no file was lost, Docker stopped before it created that"
              + " segment: start Docker, change a node label, and stop Docker again");
    }
  }

  /** Whether another frame starts after the current length word. Ciphertext never looks so. */
  private boolean hasLaterFrame() throws IOException {
    InputStream rest = streamAt(offset + Long.BYTES);
    byte[] chunk = new byte[BUFFER_BYTES];
    byte[] zeros = new byte[BUFFER_BYTES];
    ByteBuffer words = ByteBuffer.wrap(chunk).order(ByteOrder.LITTLE_ENDIAN);
    long previous = 0;
    for (int size; (size = rest.readNBytes(chunk, 0, chunk.length)) > 0; ) {
      if (Arrays.equals(chunk, zeros)) {
        previous = 0;
        continue;
      }
      for (int at = 0; at + Long.BYTES <= size; at += Long.BYTES) {
        if (chunk[at] == TYPE_TAG && chunk[at + 2] == CRC_TAG && isLengthWord(previous)) {
          return true;
        }
        previous = words.getLong(at);
      }
    }
    return false;
  }

  /** Whether the current record matches its checksum when the length word is disregarded. */
  private boolean hasIntactRecord() throws IOException {
    CodedInputStream fields = CodedInputStream.newInstance(streamAt(offset + Long.BYTES));
    fields.setSizeLimit(RECORD_BYTES_MAX);
    try {
      if (fields.readTag() != TYPE_TAG || fields.readEnum() == 0 || fields.readTag() != CRC_TAG) {
        return false;
      }
      int stored = fields.readUInt32();
      ByteString data = fields.readTag() == DATA_TAG ? fields.readBytes() : ByteString.EMPTY;
      return stored == Checksum.extend(crc, data);
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  /** Whether the part of the frame in some disk sector is all zeros. */
  private boolean hasUnwrittenSector(Frame frame) {
    byte[] body = frame.body();
    byte[] zeros = new byte[SECTOR_BYTES];
    for (int from = 0, size; from < body.length; from += size) {
      int leftInSector = (int) (SECTOR_BYTES - (offset + Long.BYTES + from) % SECTOR_BYTES);
      size = Math.min(leftInSector, body.length - from);
      if (Arrays.equals(body, from, from + size, zeros, 0, size)) {
        return true;
      }
    }
    return frame.word() == 0;
  }

  private InputStream streamAt(long position) throws IOException {
    return Channels.newInputStream(channel.position(position));
  }

  private DockerDirectoryException corruptRecord() {
    return damaged(file, "the record at byte " + offset + " has a wrong length or checksum");
  }

  /** Whether the length is within the limit and the top byte states the matching padding. */
  private static boolean isLengthWord(long word) {
    long length = word & LENGTH_MASK;
    long padding = paddingOf(word);
    return length > 0
        && length <= RECORD_BYTES_MAX
        && word >>> (Long.SIZE - Byte.SIZE) == (padding == 0 ? 0 : 0x80 | padding);
  }

  private static int paddingOf(long word) {
    return (int) (-word & (Long.BYTES - 1));
  }

  /**
   * An unverified frame.
   *
   * @param word 0 in unused space and at the end of the file
   * @param body the record and its padding; empty if the word is invalid
   * @param truncated whether the file ends within the frame
   */
  private record Frame(long word, byte[] body, boolean truncated) {
    static Frame read(InputStream in) throws IOException {
      byte[] header = new byte[Long.BYTES];
      boolean whole = in.readNBytes(header, 0, header.length) == header.length;
      long word = ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).getLong();
      if (!whole || !isLengthWord(word)) {
        return new Frame(word, new byte[0], !whole);
      }
      int size = (int) (word & LENGTH_MASK) + paddingOf(word);
      byte[] body = in.readNBytes(size);
      return new Frame(word, body, body.length < size);
    }
  }
}

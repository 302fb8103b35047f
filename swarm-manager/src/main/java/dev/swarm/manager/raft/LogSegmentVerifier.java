package dev.swarm.manager.raft;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the checksums in one Raft log segment file before Ratis opens it. Each record holds a
 * length, an entry and a CRC-32C; the preallocated rest of the file is zeros. A write torn by power
 * loss was never acknowledged, so this class truncates it. Ratis itself fails to truncate torn
 * writes in preallocated space. Other corruption causes an exception that names the file and entry.
 */
final class LogSegmentVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(LogSegmentVerifier.class);
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  private static final int CHECKSUM_BYTES = 4;

  /** The protobuf tag that starts every entry: field 1 (the term), a varint. */
  private static final byte FIRST_TAG = 1 << 3;

  /** The unit that a disk writes atomically. */
  private static final int SECTOR_BYTES = 512;

  /** This many consecutive zeros indicate unwritten space, as ciphertext has no such run. */
  private static final int ZEROS_MIN = 16;

  private final Path file;
  private final byte[] bytes;
  private int position;
  private long lastIndex = -1;
  private long lastTerm;
  private Consumer<LogEntryProto> reader = logEntryProto -> {};

  private LogSegmentVerifier(Path file) throws IOException {
    this.file = file;
    this.bytes = Files.readAllBytes(file);
  }

  /** Verifies a segment and returns its last entry; index -1 if it has none. */
  static RaftLogFileInspector.LastEntry check(Path file, boolean open) throws IOException {
    var scan = new LogSegmentVerifier(file);
    scan.entries(open);
    return new RaftLogFileInspector.LastEntry(scan.lastTerm, scan.lastIndex);
  }

  /**
   * The readable prefix of a damaged segment.
   *
   * @param last the last entry before the damage; index -1 if there is none
   * @param bytes the offset of that entry's end
   * @param newest the index of the last intact entry anywhere in the file
   */
  record ReadablePrefix(RaftLogFileInspector.LastEntry last, int bytes, long newest) {}

  static ReadablePrefix readable(Path file) throws IOException {
    var scan = new LogSegmentVerifier(file);
    int readable = scan.readablePrefixEnd();
    var last = new RaftLogFileInspector.LastEntry(scan.lastTerm, scan.lastIndex);
    while (scan.position < scan.bytes.length) {
      int next = scan.bytes[scan.position] == 0 ? -1 : scan.entry();
      scan.position = next < 0 ? scan.position + 1 : next;
    }
    return new ReadablePrefix(last, readable, scan.lastIndex);
  }

  /** Passes the entries before any damage to {@code reader}, without changing the file. */
  static void read(Path file, Consumer<LogEntryProto> reader) throws IOException {
    var scan = new LogSegmentVerifier(file);
    scan.reader = reader;
    var _ = scan.readablePrefixEnd();
  }

  private int readablePrefixEnd() {
    position = HEADER.length;
    for (int end = headerIsWhole() ? entry() : -1; end >= 0; end = entry()) {
      position = end;
    }
    return position;
  }

  private boolean headerIsWhole() {
    return bytes.length >= HEADER.length
        && Arrays.equals(HEADER, 0, HEADER.length, bytes, 0, HEADER.length);
  }

  private void entries(boolean open) throws IOException {
    if (!header()) {
      return;
    }
    position = HEADER.length;
    while (!isZero(position, bytes.length)) {
      int end = entry();
      if (end < 0) {
        if (!open || !isTorn()) {
          throw damaged();
        }
        truncate();
        return;
      }
      position = end;
    }
  }

  /** Checks the header; returns false if a crash left it incomplete, which Ratis handles. */
  private boolean header() throws IOException {
    for (int i = 0; i < HEADER.length; i++) {
      if (i >= bytes.length || (bytes[i] == 0 && isZero(i, bytes.length))) {
        return false;
      }
      if (bytes[i] != HEADER[i]) {
        throw damaged();
      }
    }
    return true;
  }

  /** Parses the entry at the current position; returns its end offset, or -1 if it is invalid. */
  private int entry() {
    try {
      var in = CodedInputStream.newInstance(bytes, position, bytes.length - position);
      int length = in.readRawVarint32();
      int start = position + in.getTotalBytesRead();
      int end = Math.addExact(start, length);
      if (length <= 0 || end > bytes.length - CHECKSUM_BYTES || bytes[start] != FIRST_TAG) {
        return -1;
      }
      var checksum = new CRC32C();
      checksum.update(bytes, position, end - position);
      if (ByteBuffer.wrap(bytes, end, CHECKSUM_BYTES).getInt() != (int) checksum.getValue()) {
        return -1;
      }
      LogEntryProto entry = LogEntryProto.parseFrom(ByteBuffer.wrap(bytes, start, length));
      lastTerm = entry.getTerm();
      lastIndex = entry.getIndex();
      reader.accept(entry);
      return end + CHECKSUM_BYTES;
    } catch (IOException | ArithmeticException e) {
      return -1;
    }
  }

  /**
   * Returns whether the current entry is a torn write: a sector is zero although data follows, or
   * the data stops at the end of a sector or of the file before the entry ends.
   */
  private boolean isTorn() {
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    long claimed = claimedEnd();
    if (lacksSector((int) Math.min(end, claimed))) {
      return true;
    }
    int sectorEnd = Math.ceilDiv(end, SECTOR_BYTES) * SECTOR_BYTES;
    int boundary = Math.min(sectorEnd, bytes.length);
    // The last bytes that were written may be zeros themselves.
    boolean stops = boundary - end < ZEROS_MIN;
    // A corrupt length looks the same, but then intact entries follow.
    return claimed > boundary && stops && !isFollowed(end);
  }

  private boolean lacksSector(int end) {
    for (int from = position; from < end; ) {
      int to = (from / SECTOR_BYTES + 1) * SECTOR_BYTES;
      if (Math.min(end, to) - from >= ZEROS_MIN && isZero(from, Math.min(end, to))) {
        return true;
      }
      from = to;
    }
    return false;
  }

  private boolean isFollowed(int end) {
    int start = position;
    long index = lastIndex;
    long term = lastTerm;
    try {
      for (position = start + 1; position < end; position++) {
        if (bytes[position] != 0 && entry() >= 0) {
          return true;
        }
      }
      return false;
    } finally {
      position = start;
      lastIndex = index;
      lastTerm = term;
    }
  }

  /** Returns the end offset from the entry's length field, or Long.MAX_VALUE if it is missing. */
  private long claimedEnd() {
    if (bytes[position] == 0) {
      return Long.MAX_VALUE;
    }
    try {
      var in = CodedInputStream.newInstance(bytes, position, bytes.length - position);
      int length = in.readRawVarint32();
      return (long) position + in.getTotalBytesRead() + length + CHECKSUM_BYTES;
    } catch (IOException e) {
      return Long.MAX_VALUE;
    }
  }

  private boolean isZero(int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }

  private void truncate() throws IOException {
    LOG.warn(
        "{}: truncated an incomplete write of {} bytes after Raft entry {}: the write was never"
            + " acknowledged",
        file,
        bytes.length - position,
        lastIndex);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(position);
      channel.force(true);
    }
  }

  private IOException damaged() {
    String after = lastIndex < 0 ? "at its beginning" : "after entry " + lastIndex;
    return new IOException(
        "%s is damaged %s (byte %d): on another manager, demote this node and promote it again; without one, restore a backup"
            .formatted(file, after, position));
  }
}

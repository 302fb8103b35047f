package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.DirectoryFiles.parse;
import static dev.swarm.manager.adopt.DockerDirectoryException.damaged;
import static dev.swarm.manager.adopt.DockerDirectoryException.unsupported;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import docker.storage.v1.HardState;
import docker.storage.v1.RaftEntry;
import docker.storage.v1.RaftMember;
import docker.storage.v1.RaftSnapshot;
import docker.storage.v1.SnapshotMarker;
import docker.storage.v1.WalRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Streams the entries of etcd's write-ahead log that follow a snapshot, in index order. Only
 * uncommitted entries stay in memory, because a later entry can replace them.
 */
final class WalReader {
  /** A segment's name has its sequence number and the index of its first entry. */
  static final Pattern SEGMENT_NAME = Pattern.compile("[0-7][0-9a-f]{15}-[0-7][0-9a-f]{15}\\.wal");

  private static final long UNCOMMITTED_BYTES_MAX = 64L * 1024 * 1024;
  private static final int HEX_DIGITS = 16;

  /** Receives each entry that no later entry replaces. */
  interface EntryHandler {
    void apply(RaftEntry entry, Path file) throws DockerDirectoryException;
  }

  /** The manager that wrote the log, and the index of the last entry. */
  record Result(RaftMember owner, long lastIndex) {}

  private record Uncommitted(RaftEntry entry, Path file) {}

  private final RaftSnapshot.Metadata snapshot;
  private final EntryHandler handler;
  private final Deque<Uncommitted> uncommitted = new ArrayDeque<>();
  private long uncommittedBytes;
  private long applied;
  private boolean snapshotMarked;
  private @Nullable RaftMember owner;
  private int crc;

  private WalReader(RaftSnapshot.Metadata snapshot, EntryHandler handler) {
    this.snapshot = snapshot;
    this.handler = handler;
    this.applied = snapshot.getIndex();
    this.snapshotMarked = snapshot.getIndex() == 0;
  }

  /**
   * Passes the entries after a snapshot to a handler. That includes entries after the stored commit
   * index, which can lag behind acknowledged changes.
   *
   * @param snapshot index 0 for the whole log
   */
  static Result replay(Path directory, RaftSnapshot.Metadata snapshot, EntryHandler handler)
      throws IOException, DockerDirectoryException {
    var reader = new WalReader(snapshot, handler);
    List<Path> segments = segmentsFrom(directory, snapshot.getIndex());
    for (int i = 0; i < segments.size(); i++) {
      reader.readSegment(segments.get(i), i == 0, i == segments.size() - 1);
    }
    if (!reader.snapshotMarked || reader.owner == null) {
      throw damaged(directory, "the log does not reach the snapshot at entry " + reader.applied);
    }
    reader.applyUpTo(reader.lastIndex());
    return new Result(reader.owner, reader.applied);
  }

  /** Returns the segment that contains {@code index} and all later segments. */
  private static List<Path> segmentsFrom(Path directory, long index)
      throws IOException, DockerDirectoryException {
    List<Path> all = DirectoryFiles.list(directory, SEGMENT_NAME);
    for (int i = all.size() - 1; i >= 0; i--) {
      if (i < all.size() - 1 && sequenceOf(all.get(i)) + 1 != sequenceOf(all.get(i + 1))) {
        throw damaged(all.get(i + 1), "the log segment before this one is missing");
      }
      if (numberAt(all.get(i), HEX_DIGITS + 1) <= index) {
        return all.subList(i, all.size());
      }
    }
    throw damaged(directory, "no snapshot or log segment contains entry " + (index + 1));
  }

  private static long sequenceOf(Path segment) {
    return numberAt(segment, 0);
  }

  private static long numberAt(Path segment, int from) {
    return Long.parseLong(segment.getFileName().toString(), from, from + HEX_DIGITS, 16);
  }

  private void readSegment(Path file, boolean first, boolean last)
      throws IOException, DockerDirectoryException {
    try (var segment = new WalSegment(file, last)) {
      // Docker names a segment only after it has flushed these two records.
      WalRecord seed = header(segment, file, WalRecord.Type.CRC_SEED);
      if (!first && seed.getCrc() != crc) {
        throw damaged(file, "the end of the log segment before this one is missing");
      }
      Optional<WalRecord> next = Optional.of(header(segment, file, WalRecord.Type.METADATA));
      for (; next.isPresent(); next = segment.next()) {
        accept(next.get(), file);
        crc = next.get().getCrc();
      }
    }
  }

  private static WalRecord header(WalSegment segment, Path file, WalRecord.Type type)
      throws IOException, DockerDirectoryException {
    return segment
        .next()
        .filter(record -> record.getType() == type)
        .orElseThrow(() -> damaged(file, "the segment's header is missing"));
  }

  /** The checksum does not cover a record's type, so each case also checks that its data fits. */
  private void accept(WalRecord record, Path file) throws DockerDirectoryException {
    String what = "the record after entry " + lastIndex();
    switch (record.getType()) {
      case METADATA -> acceptOwner(parse(RaftMember.parser(), record.getData(), file, what), file);
      case ENTRY -> acceptEntry(parse(RaftEntry.parser(), record.getData(), file, what), file);
      case HARD_STATE ->
          acceptCommit(parseNonEntry(HardState.parser(), record, file, what).getCommit(), file);
      case SNAPSHOT_MARKER ->
          acceptMarker(parseNonEntry(SnapshotMarker.parser(), record, file, what), file);
      case CRC_SEED, UNSPECIFIED, UNRECOGNIZED ->
          throw damaged(file, what + " has the unexpected type " + record.getTypeValue());
    }
  }

  private static <T extends Message> T parseNonEntry(
      Parser<T> parser, WalRecord record, Path file, String what) throws DockerDirectoryException {
    T message = parse(parser, record.getData(), file, what);
    if (message.getUnknownFields().hasField(RaftEntry.DATA_FIELD_NUMBER)) {
      throw damaged(file, what + " has the wrong type");
    }
    return message;
  }

  private void acceptOwner(RaftMember member, Path file) throws DockerDirectoryException {
    if (owner != null && !owner.equals(member)) {
      throw damaged(file, "the log names more than one manager as its owner");
    }
    owner = member;
  }

  private void acceptEntry(RaftEntry entry, Path file) throws DockerDirectoryException {
    long index = entry.getIndex();
    if (index <= 0 || entry.getData().isEmpty()) {
      throw damaged(file, "the entry after entry " + lastIndex() + " is malformed");
    }
    if (index > lastIndex() + 1) {
      throw damaged(file, "entries " + (lastIndex() + 1) + " to " + (index - 1) + " are missing");
    }
    if (index <= applied && applied > snapshot.getIndex()) {
      throw damaged(file, "entry " + index + " replaces a committed entry");
    }
    dropFrom(index);
    // Entries up to the snapshot may be encrypted with a key that no longer exists.
    if (index > snapshot.getIndex()) {
      uncommitted.addLast(new Uncommitted(entry, file));
      uncommittedBytes += entry.getSerializedSize();
    }
    if (uncommittedBytes > UNCOMMITTED_BYTES_MAX) {
      throw unsupported(file, "the log has more than 64 MiB of uncommitted entries");
    }
  }

  private void acceptCommit(long commit, Path file) throws DockerDirectoryException {
    if (Long.compareUnsigned(commit, lastIndex()) > 0) {
      throw damaged(file, "committed entries after entry " + lastIndex() + " are missing");
    }
    applyUpTo(commit);
  }

  private void acceptMarker(SnapshotMarker marker, Path file) throws DockerDirectoryException {
    if (marker.getIndex() != snapshot.getIndex()) {
      return;
    }
    if (marker.getTerm() != snapshot.getTerm()) {
      throw damaged(file, "the snapshot at entry " + marker.getIndex() + " is from another log");
    }
    snapshotMarked = true;
    // A snapshot from the leader supersedes a follower's entries of earlier terms.
    if (!uncommitted.isEmpty() && uncommitted.getFirst().entry().getTerm() < marker.getTerm()) {
      dropFrom(applied + 1);
    }
  }

  private void dropFrom(long index) {
    while (!uncommitted.isEmpty() && lastIndex() >= index) {
      uncommittedBytes -= uncommitted.removeLast().entry().getSerializedSize();
    }
  }

  private void applyUpTo(long index) throws DockerDirectoryException {
    for (; applied < index; applied++) {
      Uncommitted next = uncommitted.removeFirst();
      uncommittedBytes -= next.entry().getSerializedSize();
      handler.apply(next.entry(), next.file());
    }
  }

  private long lastIndex() {
    return applied + uncommitted.size();
  }
}

package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.DockerDirectoryException.damaged;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import dev.swarm.manager.adopt.DockerDirectoryException.Reason;
import docker.storage.v1.ChecksummedSnapshot;
import docker.storage.v1.ManagerSnapshot;
import docker.storage.v1.RaftSnapshot;
import docker.swarmkit.v1.MaybeEncryptedRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** A Raft snapshot file whose checksum is correct. */
final class SnapshotFile {
  /** A snapshot's name has its term and index, so the newest sorts last. */
  static final Pattern NAME = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.snap");

  private static final long MIB = 1024 * 1024;
  private static final long BYTES_MAX = 1024 * MIB;

  /** The heap needed per byte of the file. Parsed tasks alone take about 7 times their size. */
  private static final int HEAP_FACTOR = 12;

  private final Path file;
  private final RaftSnapshot snapshot;

  private SnapshotFile(Path file, RaftSnapshot snapshot) {
    this.file = file;
    this.snapshot = snapshot;
  }

  /** Reads a snapshot, or nothing if the file is incomplete or corrupt. */
  static Optional<SnapshotFile> read(Path file, long heapBytes)
      throws IOException, DockerDirectoryException {
    long size = DirectoryFiles.sizeOf(file);
    if (size > BYTES_MAX) {
      throw DockerDirectoryException.unsupported(file, "the snapshot is larger than 1 GiB");
    }
    // The daemon exits when it runs out of memory.
    if (size * HEAP_FACTOR > heapBytes) {
      throw new DockerDirectoryException(
          Reason.UNREADABLE,
          file,
          "the snapshot needs more memory than the swarm daemon has; restart the daemon with"
              + " SWARM_DAEMON_JAVA_OPTS=-Xmx"
              + Math.ceilDiv(2 * size * HEAP_FACTOR, MIB)
              + "m");
    }
    byte[] bytes = new byte[(int) size];
    try (InputStream in = Files.newInputStream(file)) {
      int read = in.readNBytes(bytes, 0, bytes.length);
      var outer =
          view(ChecksummedSnapshot.parser(), UnsafeByteOperations.unsafeWrap(bytes, 0, read));
      if (outer.getCrc() != Checksum.extend(0, outer.getData())) {
        return Optional.empty();
      }
      RaftSnapshot snapshot = view(RaftSnapshot.parser(), outer.getData());
      return snapshot.getMetadata().getIndex() > 0
          ? Optional.of(new SnapshotFile(file, snapshot))
          : Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  RaftSnapshot.Metadata metadata() {
    return snapshot.getMetadata();
  }

  ManagerSnapshot decrypt(RecordDecrypter decrypter) throws DockerDirectoryException {
    String what = "the snapshot";
    try {
      var record = view(MaybeEncryptedRecord.parser(), snapshot.getData());
      return ManagerSnapshot.parseFrom(decrypter.decrypt(record, file, what));
    } catch (InvalidProtocolBufferException e) {
      throw damaged(file, what + " is malformed");
    }
  }

  /** Parses a wrapper message without copying its large payload. */
  private static <T> T view(Parser<T> parser, ByteString data)
      throws InvalidProtocolBufferException {
    CodedInputStream in = data.newCodedInput();
    in.enableAliasing(true);
    return parser.parseFrom(in);
  }
}

package dev.swarm.testing;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import docker.storage.v1.ChecksummedSnapshot;
import docker.storage.v1.HardState;
import docker.storage.v1.ManagerSnapshot;
import docker.storage.v1.MembershipChange;
import docker.storage.v1.RaftEntry;
import docker.storage.v1.RaftMember;
import docker.storage.v1.RaftSnapshot;
import docker.storage.v1.SnapshotMarker;
import docker.storage.v1.StoreAction;
import docker.storage.v1.StoreTransaction;
import docker.storage.v1.WalRecord;
import docker.swarmkit.v1.MaybeEncryptedRecord;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

/** Writes a Docker manager's Raft log and snapshots, with the file operations in Docker's order. */
public final class DockerLogWriter implements Closeable {
  /** Docker preallocates 64 MB, which would only slow tests down. */
  private static final int PREALLOCATED_BYTES = 16 * 1024;

  private final Path wal;
  private final Path snapshots;
  private final RaftMember owner;
  private final Random nonces = new Random(1);
  private final CRC32C crc = new CRC32C();
  private final List<Path> segments = new ArrayList<>();
  private RandomAccessFile tail;
  private byte[] key;
  private long term = 1;
  private long lastIndex;

  DockerLogWriter(Path raft, RaftMember owner, byte[] key) throws IOException {
    this.wal = Files.createDirectories(raft.resolve("wal-v3-encrypted"));
    this.snapshots = Files.createDirectories(raft.resolve("snap-v3-encrypted"));
    this.owner = owner;
    this.key = key;
    this.tail = new RandomAccessFile(wal.resolve("0.tmp").toFile(), "rw");
    startSegment(0);
    record(WalRecord.Type.SNAPSHOT_MARKER, SnapshotMarker.getDefaultInstance());
  }

  /** Returns a transaction with the same action for each object. */
  public static StoreTransaction transaction(StoreAction.Kind kind, Message... objects) {
    var transaction = StoreTransaction.newBuilder();
    for (Message object : objects) {
      var action = transaction.addActionsBuilder().setKind(kind);
      action.setField(fieldFor(action, object), object);
    }
    return transaction.build();
  }

  /** Appends an uncommitted entry with a {@link MembershipChange} or a {@link StoreTransaction}. */
  public void append(Message content) throws IOException {
    record(
        WalRecord.Type.ENTRY,
        RaftEntry.newBuilder()
            .setType(
                content instanceof MembershipChange
                    ? RaftEntry.Type.MEMBERSHIP
                    : RaftEntry.Type.NORMAL)
            .setTerm(term)
            .setIndex(++lastIndex)
            .setData(encrypt(key, content.toByteArray(), nonces).toByteString())
            .build());
  }

  /** Commits all entries. */
  public void commit() throws IOException {
    record(
        WalRecord.Type.HARD_STATE,
        HardState.newBuilder()
            .setTerm(term)
            .setVote(owner.getRaftId())
            .setCommit(lastIndex)
            .build());
  }

  /** Starts a new term, whose first entry follows the entry at {@code index}. */
  public void newTermAfter(long index) {
    term++;
    lastIndex = index;
  }

  /** Encrypts later entries and snapshots with another key. */
  public void useKey(byte[] next) {
    key = next;
  }

  /** Ends the current segment and starts the next. */
  public void cut() throws IOException {
    tail.setLength(position());
    tail.close();
    tail = new RandomAccessFile(wal.resolve("0.tmp").toFile(), "rw");
    startSegment(lastIndex + 1);
  }

  /** Saves a snapshot of the state after the last entry, and returns its file. */
  public Path snapshot(ManagerSnapshot content) throws IOException {
    record(
        WalRecord.Type.SNAPSHOT_MARKER,
        SnapshotMarker.newBuilder().setIndex(lastIndex).setTerm(term).build());
    ByteString data =
        RaftSnapshot.newBuilder()
            .setData(encrypt(key, content.toByteArray(), nonces).toByteString())
            .setMetadata(RaftSnapshot.Metadata.newBuilder().setIndex(lastIndex).setTerm(term))
            .build()
            .toByteString();
    var checksum = new CRC32C();
    checksum.update(data.asReadOnlyByteBuffer());
    return Files.write(
        snapshots.resolve("%016x-%016x.snap".formatted(term, lastIndex)),
        ChecksummedSnapshot.newBuilder()
            .setCrc((int) checksum.getValue())
            .setData(data)
            .build()
            .toByteArray());
  }

  public long lastIndex() {
    return lastIndex;
  }

  /** Returns the end of the last record in the current segment. */
  public long position() throws IOException {
    return tail.getFilePointer();
  }

  /** Returns all segments written so far, oldest first. */
  public List<Path> segments() {
    return List.copyOf(segments);
  }

  @Override
  public void close() throws IOException {
    tail.close();
  }

  static FieldDescriptor fieldFor(Message.Builder container, Message object) {
    return container.getDescriptorForType().getFields().stream()
        .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
        .filter(field -> field.getMessageType().equals(object.getDescriptorForType()))
        .findFirst()
        .orElseThrow();
  }

  static MaybeEncryptedRecord encrypt(byte[] key, byte[] plain, Random random) {
    byte[] nonce = new byte[24];
    random.nextBytes(nonce);
    // NaCl's own layout: 32 zero bytes before the message become the tag's key.
    byte[] box = ByteBuffer.allocate(32 + plain.length).put(32, plain).array();
    var cipher = new XSalsa20Engine();
    cipher.init(true, new ParametersWithIV(new KeyParameter(key), nonce));
    cipher.processBytes(box, 0, box.length, box, 0);
    var mac = new Poly1305();
    mac.init(new KeyParameter(box, 0, 32));
    mac.update(box, 32, plain.length);
    mac.doFinal(box, 16);
    return MaybeEncryptedRecord.newBuilder()
        .setAlgorithm(MaybeEncryptedRecord.Algorithm.SECRETBOX_SALSA20_POLY1305)
        .setData(ByteString.copyFrom(box, 16, box.length - 16))
        .setNonce(ByteString.copyFrom(nonce))
        .build();
  }

  private void startSegment(long firstIndex) throws IOException {
    tail.setLength(PREALLOCATED_BYTES);
    record(WalRecord.Type.CRC_SEED, WalRecord.getDefaultInstance());
    record(WalRecord.Type.METADATA, owner);
    Path name = wal.resolve("%016x-%016x.wal".formatted(segments.size(), firstIndex));
    segments.add(Files.move(wal.resolve("0.tmp"), name));
  }

  private void record(WalRecord.Type type, Message content) throws IOException {
    crc.update(content.toByteArray());
    byte[] record =
        WalRecord.newBuilder()
            .setType(type)
            .setCrc((int) crc.getValue())
            .setData(content.toByteString())
            .build()
            .toByteArray();
    int padding = (8 - record.length % 8) % 8;
    tail.write(
        ByteBuffer.allocate(8 + record.length + padding)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(record.length | (padding == 0 ? 0 : (0x80L | padding) << 56))
            .put(record)
            .array());
  }
}

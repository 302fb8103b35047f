package dev.swarm.manager.operation.image;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.core.operation.image.ImageSpace;
import dev.swarm.core.pki.NativeCrypto;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.DurableFiles;
import dev.swarm.host.NodeThreads;
import dev.swarm.v1.BlobChunk;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.ImageBlob;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One manager's blobs, as files that are named by their digests. A blob appears only after its
 * digest is verified and its content is on disk. Thread-safe.
 */
final class BlobStore {
  private static final Logger LOG = LoggerFactory.getLogger(BlobStore.class);
  private static final String SHA256 = "sha256:";

  private final Path directory;
  private final NodeId self;
  private final Supplier<Snapshot> state;
  private final FileStore disk;
  private final AtomicLong usedBytes = new AtomicLong();

  /** The size of each blob. */
  private final Map<String, Long> sizes = new ConcurrentHashMap<>();

  /** Each file's modification time when this process verified its digest. */
  private final Map<String, FileTime> verified = new ConcurrentHashMap<>();

  private final ReentrantLock verifying = new ReentrantLock();

  /** Opens or creates the store, and deletes unfinished files. */
  BlobStore(Path directory, NodeId self, Supplier<Snapshot> state) throws IOException {
    this.self = self;
    this.directory = directory;
    this.state = state;
    DurableFiles.createDirectory(directory);
    DurableFiles.force(directory.resolve(".."));
    disk = Files.getFileStore(directory);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        String digest = SHA256 + file.getFileName();
        if (PushProtocol.isDigest(digest)) {
          sizes.put(digest, Files.size(file));
          usedBytes.addAndGet(Files.size(file));
        } else if (digest.endsWith(DurableFiles.UNFINISHED)) {
          Files.delete(file);
        }
      }
    }
  }

  Set<String> digests() {
    return Set.copyOf(sizes.keySet());
  }

  /** Whether the store has the blob, as far as it knows without reading the file. */
  boolean lists(String digest) {
    return sizes.containsKey(digest);
  }

  /** Returns a blob if it is intact. Deletes a damaged blob, so that it is copied again. */
  Optional<ImageBlob> find(String digest) throws IOException {
    Long size = sizes.get(digest);
    if (size == null) {
      return Optional.empty();
    }
    if (!isIntact(digest)) {
      LOG.warn("blob {} of a pushed image is damaged or missing on this manager's disk", digest);
      delete(digest);
      return Optional.empty();
    }
    return Optional.of(ImageBlob.newBuilder().setDigest(digest).setSize(size).build());
  }

  /** Whether a blob is known to be intact. Does not read the blob. */
  boolean isVerified(String digest) {
    try {
      return lists(digest) && Files.getLastModifiedTime(file(digest)).equals(verified.get(digest));
    } catch (IOException e) {
      return false;
    }
  }

  private boolean isIntact(String digest) throws IOException {
    try {
      FileTime modified = Files.getLastModifiedTime(file(digest));
      return modified.equals(verified.get(digest)) || verify(digest, modified);
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Runs one at a time, because many nodes ask for the same blob together. */
  private boolean verify(String digest, FileTime modified) throws IOException {
    verifying.lock();
    try (var in =
        new DigestInputStream(Files.newInputStream(file(digest)), NativeCrypto.sha256())) {
      if (!modified.equals(verified.get(digest))) {
        in.transferTo(OutputStream.nullOutputStream());
        if (!text(in.getMessageDigest().digest()).equals(digest)) {
          return false;
        }
        verified.put(digest, modified);
      }
      return true;
    } finally {
      verifying.unlock();
    }
  }

  Optional<BlobChunk> read(GetBlobRequest request) throws IOException {
    Optional<ImageBlob> blob = find(request.getDigest());
    if (blob.isEmpty()) {
      return Optional.empty();
    }
    long size = blob.get().getSize();
    long offset = Math.clamp(request.getOffset(), 0, size);
    byte[] data = new byte[(int) Math.min(size - offset, PushProtocol.CHUNK_BYTES_MAX)];
    try (RandomAccessFile file = new RandomAccessFile(file(request.getDigest()).toFile(), "r")) {
      file.seek(offset);
      file.readFully(data);
    }
    return Optional.of(
        BlobChunk.newBuilder()
            .setData(UnsafeByteOperations.unsafeWrap(data))
            .setSize(size)
            .build());
  }

  static ImageBlob describe(ByteString content) {
    return ImageBlob.newBuilder()
        .setDigest(text(NativeCrypto.sha256().digest(content.toByteArray())))
        .setSize(content.size())
        .build();
  }

  void put(ByteString content) throws IOException {
    String digest = describe(content).getDigest();
    if (find(digest).isEmpty()) {
      try (Upload upload = new Upload(digest)) {
        upload.append(content);
        upload.commit();
      }
    }
  }

  /** Gives a blob another name in a directory on the same file system, unless it has one. */
  void link(String digest, Path other) throws IOException {
    Path link = other.resolve(file(digest).getFileName());
    if (!Files.exists(link)) {
      Files.createLink(link, file(digest));
    }
  }

  /** Copies and verifies a blob that this store lacks, if the other directory has it. */
  void take(String digest, Path other) throws IOException {
    Path source = other.resolve(file(digest).getFileName());
    if (Files.isRegularFile(source, LinkOption.NOFOLLOW_LINKS) && find(digest).isEmpty()) {
      try (Upload upload = new Upload(digest);
          InputStream in = Files.newInputStream(source)) {
        for (byte[] chunk = in.readNBytes(PushProtocol.CHUNK_BYTES_MAX);
            chunk.length > 0;
            chunk = in.readNBytes(PushProtocol.CHUNK_BYTES_MAX)) {
          upload.append(UnsafeByteOperations.unsafeWrap(chunk));
        }
        upload.commit();
      }
    }
  }

  Upload upload(String digest) throws IOException {
    return new Upload(digest);
  }

  Optional<String> spaceRefusal(long bytes) throws IOException {
    return new ImageSpace(usedBytes.get(), disk.getUsableSpace(), disk.getTotalSpace())
        .refusal(state.get(), bytes);
  }

  void requireSpace(long bytes) throws IOException {
    Optional<String> refusal = spaceRefusal(bytes);
    if (refusal.isPresent()) {
      throw new IOException(
          "manager %s has no room: %s".formatted(state.get().nodeName(self), refusal.get()));
    }
  }

  private synchronized void reserve(long bytes) throws IOException {
    requireSpace(bytes);
    usedBytes.addAndGet(bytes);
  }

  synchronized void delete(String digest) throws IOException {
    Files.deleteIfExists(file(digest));
    verified.remove(digest);
    usedBytes.addAndGet(-Objects.requireNonNullElse(sizes.remove(digest), 0L));
  }

  /** Deletes the store's directory. */
  void destroy() throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        Files.deleteIfExists(file);
      }
    }
    Files.delete(directory);
  }

  private synchronized void publish(Path unfinished, String digest, long size) throws IOException {
    verified.put(digest, Files.getLastModifiedTime(unfinished));
    DurableFiles.publish(unfinished, file(digest));
    usedBytes.addAndGet(-Objects.requireNonNullElse(sizes.put(digest, size), 0L));
  }

  private Path file(String digest) {
    return directory.resolve(digest.substring(SHA256.length()));
  }

  private static String text(byte[] hash) {
    return SHA256 + HexFormat.of().formatHex(hash);
  }

  /** A blob that is being written. Closing it before the commit discards it. Not thread-safe. */
  final class Upload implements Closeable {
    /** A large flush would delay the Raft log's own flushes. */
    private static final int FLUSH_BYTES = 8 << 20;

    private final String digest;
    private final MessageDigest hash = NativeCrypto.sha256();
    private final Path unfinished = Files.createTempFile(directory, "", DurableFiles.UNFINISHED);
    private final FileChannel out =
        FileChannel.open(unfinished, StandardOpenOption.READ, StandardOpenOption.WRITE);

    /** The start and end of each part that is written, but not hashed because a gap precedes it. */
    private final Map<Long, Long> ahead = new HashMap<>();

    private long reserved;
    private long size;
    private long flushed;
    private Future<?> flush = CompletableFuture.completedFuture(true);
    private final ByteBuffer buffer = ByteBuffer.allocate(64 << 10);

    private Upload(String digest) throws IOException {
      this.digest = digest;
    }

    String digest() {
      return digest;
    }

    /** Returns the number of bytes before the first gap. */
    long size() {
      return size;
    }

    void append(ByteString data) throws IOException {
      write(size, data);
      for (Long end = ahead.remove(size); end != null; end = ahead.remove(size)) {
        hashUpTo(end);
      }
      if (size - flushed >= FLUSH_BYTES) {
        awaitFlush();
        FutureTask<Boolean> next =
            new FutureTask<>(() -> {
              out.force(false);
              return true;
            });
        NodeThreads.start(next);
        flush = next;
        flushed = size;
      }
    }

    /** Stores data beyond {@link #size}, so that it takes no memory until the gap is filled. */
    void writeAhead(long offset, ByteString data) throws IOException {
      write(offset, data);
      ahead.put(offset, offset + data.size());
    }

    private void write(long offset, ByteString data) throws IOException {
      long growth = Math.max(0, offset + data.size() - reserved);
      reserve(growth);
      reserved += growth;
      for (int done = 0; done < data.size(); done += buffer.limit()) {
        data.substring(done, Math.min(data.size(), done + buffer.capacity()))
            .copyTo(buffer.clear());
        buffer.flip();
        while (buffer.hasRemaining()) {
          out.write(buffer, offset + done + buffer.position());
        }
        if (offset + done == size) {
          hashBuffer();
        }
      }
    }

    private void hashUpTo(long end) throws IOException {
      while (size < end) {
        if (out.read(buffer.clear().limit((int) Math.min(buffer.capacity(), end - size)), size)
            < 0) {
          throw new EOFException("the file of layer " + digest + " was truncated");
        }
        hashBuffer();
      }
    }

    private void hashBuffer() {
      hash.update(buffer.array(), 0, buffer.position());
      size += buffer.position();
    }

    /** The kernel reports a write error only once, so no flush's result may be dropped. */
    private void awaitFlush() throws IOException {
      try {
        flush.get();
      } catch (ExecutionException e) {
        throw new IOException(Reason.of(Objects.requireNonNullElse(e.getCause(), e)), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the manager has been shut down");
      }
    }

    void commit() throws IOException {
      if (reserved > size) {
        throw new IOException("layer " + digest + " is damaged: it has data after its end");
      }
      String actual = text(hash.digest());
      if (!actual.equals(digest)) {
        throw new IOException(
            "layer " + digest + " is damaged: its content has the digest " + actual);
      }
      awaitFlush();
      out.force(true);
      publish(unfinished, digest, size);
    }

    @Override
    public void close() throws IOException {
      out.close();
      if (Files.deleteIfExists(unfinished)) {
        usedBytes.addAndGet(-reserved);
      }
    }
  }
}

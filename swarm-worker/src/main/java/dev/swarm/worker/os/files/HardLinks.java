package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The first path of each inode with several names: a hash table with chains in a scratch file. */
final class HardLinks implements AutoCloseable {
  private static final int BUCKET_BITS = 18;

  private final Path scratchDirectory;
  private @Nullable ScratchFile file;

  /** For each bucket, one more than the offset of its newest record. */
  private long[] buckets = {};

  HardLinks(Path scratchDirectory) {
    this.scratchDirectory = scratchDirectory;
  }

  @Nullable String find(Status status) throws IOException {
    if (file == null) {
      return null;
    }
    for (long next = buckets[bucket(status)]; next != 0; ) {
      DataInputStream in = file.input(next - 1, 256);
      next = in.readLong();
      if (in.readLong() == status.inode() && in.readLong() == status.device()) {
        return new String(in.readNBytes(in.readInt()), ISO_8859_1);
      }
    }
    return null;
  }

  void add(Status status, String path) throws IOException {
    if (file == null) {
      file = new ScratchFile(scratchDirectory);
      buckets = new long[1 << BUCKET_BITS];
    }
    ByteBuffer record = ByteBuffer.allocate(3 * Long.BYTES + Integer.BYTES + path.length());
    record.putLong(buckets[bucket(status)]).putLong(status.inode()).putLong(status.device());
    record.putInt(path.length()).put(path.getBytes(ISO_8859_1));
    buckets[bucket(status)] = file.size() + 1;
    file.output().write(record.array());
  }

  private static int bucket(Status status) {
    return (int) ((status.inode() * 0x9e3779b97f4a7c15L) >>> (Long.SIZE - BUCKET_BITS));
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
  }
}

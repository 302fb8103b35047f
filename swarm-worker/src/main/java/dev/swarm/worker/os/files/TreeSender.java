package dev.swarm.worker.os.files;

import dev.swarm.host.SystemClock;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * Sends a volume's files to a {@link TreeReceiver} in passes. A pass reads every file, unless its
 * {@link FileStamps stamp} proves it unchanged. A renamed file is sent again.
 *
 * <p>Calls block and must not overlap. To end a call, close its stream or interrupt its thread.
 * After a failure, the copy must start again with a new sender and receiver.
 */
public final class TreeSender implements AutoCloseable {
  /**
   * After this many unchanged records, the sender sends and flushes their count. The receiver can
   * then work in parallel, and the sender notices a closed stream even while nothing differs.
   */
  private static final int KEPT_RECORDS_MAX = 4096;

  /**
   * From this many unchanged blocks, the last pass sends a {@code SKIP}. Fewer blocks are cheaper
   * to send as part of a run of kept records.
   */
  private static final int SKIPPED_BLOCKS_MIN = 16;

  private final Path volume;
  private final Path scratchDirectory;
  private final Manifest manifest;

  private final FileStamps stamps;
  private ContentFilter filter = new ContentFilter() {};
  private boolean receiverSkips;
  private TreeWalker.Tolerance lastTolerance = TreeWalker.Tolerance.NONE;

  TreeSender(Path volume, Path scratchDirectory, InstantSource clock) {
    this.volume = volume;
    this.scratchDirectory = scratchDirectory;
    manifest = new Manifest(scratchDirectory);
    stamps = new FileStamps(scratchDirectory, clock);
  }

  /**
   * Opens a volume for sending. The scratch directory must exist outside the volume. It gets only
   * temporary files that are unlinked immediately.
   */
  public static TreeSender open(Path volume, Path scratchDirectory) throws IOException {
    Descriptor.root(volume).close();
    return new TreeSender(volume, scratchDirectory, new SystemClock()::now);
  }

  void filterWith(ContentFilter chosen) {
    filter = chosen;
  }

  void allowHostWrites() {
    lastTolerance = TreeWalker.Tolerance.HOST_WRITES;
  }

  void hashWith(BlockHash hash) {
    manifest.hashWith(hash);
  }

  /**
   * Reads a {@linkplain TreeReceiver#describe description}, so that the first pass sends only what
   * differs.
   */
  public void compareWith(InputStream description) throws IOException {
    DataInputStream in = PassFormat.input(description);
    if (in.readInt() != PassFormat.HASH_KEY) {
      throw new IOException("the receiver's description has no hash key; upgrade its node");
    }
    byte[] key = new byte[BlockHash.KEY_BYTES];
    in.readFully(key);
    hashWith(BlockHash.keyed(key));
    manifest.beginPass(false);
    for (byte[] record = Manifest.read(in); record.length > 0; record = Manifest.read(in)) {
      manifest.add(record);
    }
    if (!Arrays.equals(manifest.endPass(), in.readNBytes(Manifest.HASH_BYTES)) || in.read() >= 0) {
      throw new IOException(
          "cannot send the volume: the list of the destination's files is damaged");
    }
    manifest.confirmPass();
    receiverSkips = true;
  }

  /**
   * Sends what differs from the previous pass, flushes {@code out} and leaves it open.
   *
   * @param last whether this pass completes the copy. No writer may run during the last pass: a
   *     file that changes or cannot be read is then an error.
   */
  public void sendPass(OutputStream out, boolean last) throws IOException {
    manifest.beginPass(last);
    stamps.beginPass(volume, last);
    new Pass(PassFormat.output(out), last).send();
    manifest.confirmPass();
  }

  @Override
  public void close() {
    manifest.close();
    stamps.close();
  }

  /**
   * One pass. It walks the volume and the previous manifest side by side, and sends the
   * differences.
   */
  private final class Pass implements TreeWalker.Visitor {
    private final DataOutputStream out;
    private final byte[] block = new byte[Manifest.BLOCK_BYTES];
    private final boolean last;
    private int kept;

    Pass(DataOutputStream out, boolean last) {
      this.out = out;
      this.last = last;
    }

    void send() throws IOException {
      out.writeByte(PassFormat.VERSION);
      out.writeBoolean(last);
      TreeWalker.walk(
          volume, scratchDirectory, last ? lastTolerance : TreeWalker.Tolerance.UNREADABLE, this);
      while (!manifest.atEnd()) {
        remove(Entry.decode(manifest.head()));
      }
      begin(PassFormat.END);
      out.write(manifest.endPass());
      out.close();
    }

    @Override
    public boolean visitUnopened(String path, Status status) throws IOException {
      Entry entry = TreeWalker.plainEntry(path, status);
      if (!filter.omitsUnopened(entry, status)) {
        return false;
      }
      sendEntry(entry);
      removeOtherBlocks();
      return true;
    }

    @Override
    public void visit(Entry entry, TreeWalker.Source source) throws IOException {
      sendEntry(entry);
      filter.opened(source.status());
      if (entry.kind() == Kind.HARD_LINK) {
        filter.linked(entry, source.status());
      }
      if (entry.kind() != Kind.FILE) {
        return;
      }
      if (!filter.omits(entry, source.status())) {
        sendContent(entry, source);
      }
      removeOtherBlocks();
    }

    private void removeOtherBlocks() throws IOException {
      while (manifest.atBlock()) {
        removeBlock();
      }
    }

    private void sendContent(Entry entry, TreeWalker.Source source) throws IOException {
      OptionalLong unchanged = stamps.unchanged(entry.path(), source.status());
      if (unchanged.isPresent()) {
        filter.kept(entry, source.status());
        keepBlocks(unchanged.getAsLong());
        stamps.add(entry.path(), source.status(), unchanged.getAsLong());
        return;
      }
      boolean watched = stamps.watch(source);
      long blocks = filter.copiesItself(entry, source) ? 0 : source.readBlocks(this::sendBlock);
      if (watched) {
        stamps.add(entry.path(), source.status(), blocks);
      }
    }

    private void keepBlocks(long count) throws IOException {
      if (last && receiverSkips && count >= SKIPPED_BLOCKS_MIN) {
        begin(PassFormat.SKIP);
        out.writeLong(count);
        manifest.skipBlocks(count);
      }
      while (manifest.atBlock()) {
        manifest.add(manifest.head());
        keep();
      }
    }

    private void sendEntry(Entry entry) throws IOException {
      byte[] record = entry.encode();
      manifest.add(record);
      int operation = PassFormat.CREATE;
      while (!manifest.atEnd()) {
        if (Arrays.equals(record, manifest.head())) {
          keep();
          return;
        }
        Entry old = Entry.decode(manifest.head());
        int order = Entry.compare(old.path(), entry.path());
        if (order > 0) {
          break;
        }
        if (order == 0
            && old.kind() == entry.kind()
            && (old.kind() == Kind.FILE || old.kind() == Kind.DIRECTORY)) {
          operation = PassFormat.UPDATE;
          manifest.advance();
          break;
        }
        remove(old);
      }
      begin(operation);
      out.writeInt(record.length);
      out.write(record);
    }

    private void sendBlock(long offset, ByteBuffer data) throws IOException {
      int start = data.position();
      int length = data.remaining();
      byte[] record = manifest.block(offset, data);
      manifest.add(record);
      int operation = PassFormat.WRITE;
      while (manifest.atBlock() && manifest.blockOffset() < offset + length) {
        if (Arrays.equals(record, manifest.head())) {
          keep();
          return;
        }
        if (manifest.blockOffset() == offset && manifest.blockLength() == length) {
          operation = PassFormat.OVERWRITE;
          manifest.advance();
        } else {
          removeBlock();
        }
      }
      begin(operation);
      out.writeLong(offset);
      out.writeInt(length);
      data.get(start, block, 0, length);
      out.write(block, 0, length);
    }

    private void remove(Entry old) throws IOException {
      begin(PassFormat.REMOVE);
      manifest.skipTree(old);
    }

    private void removeBlock() throws IOException {
      begin(PassFormat.REMOVE);
      manifest.advance();
    }

    private void keep() throws IOException {
      manifest.advance();
      if (++kept == KEPT_RECORDS_MAX) {
        sendKept();
        out.flush();
      }
    }

    private void begin(int operation) throws IOException {
      sendKept();
      out.writeByte(operation);
    }

    private void sendKept() throws IOException {
      if (kept > 0) {
        out.writeByte(PassFormat.KEEP);
        out.writeInt(kept);
        kept = 0;
      }
    }
  }
}

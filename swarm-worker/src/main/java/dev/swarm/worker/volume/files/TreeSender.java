package dev.swarm.worker.volume.files;

import dev.swarm.worker.volume.files.Entry.Kind;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Sends a volume's files to a {@link TreeReceiver} in passes. Each pass reads all data, because a
 * write through a memory mapping need not change a file's time. A renamed file is sent again.
 *
 * <p>Calls block and must not overlap. To end a call, close its stream or interrupt its thread.
 * After a failure, the copy must start again with a new sender and receiver.
 */
public final class TreeSender implements AutoCloseable {
  /** Lets the receiver work in parallel, and reveals a closed stream while nothing differs. */
  private static final int KEPT_RECORDS_MAX = 4096;

  private final Path volume;
  private final Path scratchDirectory;
  private final Manifest manifest;

  private TreeSender(Path volume, Path scratchDirectory) {
    this.volume = volume;
    this.scratchDirectory = scratchDirectory;
    manifest = new Manifest(scratchDirectory);
  }

  /** The scratch directory must exist outside the volume. Its files never have lasting names. */
  public static TreeSender open(Path volume, Path scratchDirectory) throws IOException {
    Descriptor.root(volume).close();
    return new TreeSender(volume, scratchDirectory);
  }

  /**
   * Sends what differs from the previous pass, flushes {@code out} and leaves it open.
   *
   * @param last whether this pass completes the copy. No writer may run during the last pass: a
   *     file that changes or cannot be read is then an error.
   */
  public void sendPass(OutputStream out, boolean last) throws IOException {
    manifest.beginPass(last);
    new Pass(PassFormat.output(out)).send(last);
    manifest.confirmPass();
  }

  @Override
  public void close() {
    manifest.close();
  }

  /** Merges a walk with the previous manifest. */
  private final class Pass {
    private final DataOutputStream out;
    private final byte[] block = new byte[Manifest.BLOCK_BYTES];
    private int kept;

    Pass(DataOutputStream out) {
      this.out = out;
    }

    void send(boolean last) throws IOException {
      out.writeByte(PassFormat.VERSION);
      out.writeBoolean(last);
      TreeWalker.walk(
          volume,
          scratchDirectory,
          last ? TreeWalker.Tolerance.NONE : TreeWalker.Tolerance.UNREADABLE,
          this::visit);
      while (!manifest.atEnd()) {
        remove(Entry.decode(manifest.head()));
      }
      begin(PassFormat.END);
      out.write(manifest.endPass());
      out.close();
    }

    private void visit(Entry entry, TreeWalker.Source source) throws IOException {
      sendEntry(entry);
      if (entry.kind() != Kind.FILE) {
        return;
      }
      for (long at = source.nextData(0); at < entry.size(); at = source.nextData(at)) {
        long hole = source.nextHole(at);
        while (at < hole) {
          ByteBuffer data = source.read(at, span(at, hole, TreeWalker.READ_BYTES));
          for (long end = at + data.remaining(); at < end; ) {
            int length = span(at, end, Manifest.BLOCK_BYTES);
            sendBlock(at, data.limit(data.position() + length));
            at += length;
          }
        }
      }
      while (manifest.atBlock()) {
        removeBlock();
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

  /** Aligned blocks keep their ranges when the holes around them change. */
  private static int span(long offset, long end, int alignment) {
    return (int) Math.min(end - offset, alignment - offset % alignment);
  }
}

package dev.swarm.worker.os.files;

import dev.swarm.host.SystemRandom;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a copy of a volume from the passes of an untrusted {@link TreeSender}. It verifies the
 * copy with hashes of the data that it wrote, so nothing else may write to the directory meanwhile.
 *
 * <p>Calls block and must not overlap. To end a call, close its stream or interrupt its thread.
 * After a failure, the directory's content is good only for another {@link #overwrite}.
 */
public final class TreeReceiver implements AutoCloseable {
  private final Path directory;
  private final Path scratchDirectory;
  private final TreeWriter writer;
  private final Manifest manifest;

  /** Adjacent blocks that are not written yet. One large write costs less than four small ones. */
  private final byte[] run = new byte[Linux.BUFFER_BYTES];

  private long runOffset;
  private int runBytes;
  private boolean last;

  /** Whether the manifest describes the directory. */
  private boolean known;

  /** The record of the regular file that the next blocks belong to. */
  private byte @Nullable [] fileRecord;

  /** That file, once the pass has changed it. */
  private TreeWriter.@Nullable Target target;

  private TreeReceiver(Path directory, Path scratchDirectory, TreeWriter writer) {
    this.directory = directory;
    this.scratchDirectory = scratchDirectory;
    this.writer = writer;
    manifest = new Manifest(scratchDirectory);
  }

  /** The scratch directory must exist. Its files never have lasting names. */
  public static TreeReceiver open(Path emptyDirectory, Path scratchDirectory) throws IOException {
    return new TreeReceiver(
        emptyDirectory, scratchDirectory, TreeWriter.open(emptyDirectory, scratchDirectory));
  }

  /**
   * Like {@link #open}, but replaces whatever the directory holds, such as an older copy. The
   * scratch directory must be outside it.
   */
  public static TreeReceiver overwrite(Path directory, Path scratchDirectory) throws IOException {
    return new TreeReceiver(
        directory, scratchDirectory, TreeWriter.overwrite(directory, scratchDirectory));
  }

  /** For changes to the copy after the last pass. */
  TreeWriter writer() {
    return writer;
  }

  void hashWith(BlockHash hash) {
    manifest.hashWith(hash);
  }

  /**
   * Lists the directory's files and hashes for {@link TreeSender#compareWith}, and leaves {@code
   * description} open. Without this call, the first pass empties the directory.
   */
  public void describe(OutputStream description) throws IOException {
    describe(description, SystemRandom.create());
  }

  /** Draws the hash's key from {@code random}, which the volume's writers must not predict. */
  void describe(OutputStream description, RandomGenerator random) throws IOException {
    byte[] key = new byte[BlockHash.KEY_BYTES];
    random.nextBytes(key);
    DataOutputStream out = PassFormat.output(description);
    out.writeInt(PassFormat.HASH_KEY);
    out.write(key);
    hashWith(BlockHash.keyed(key));
    listFiles(out);
  }

  private void listFiles(DataOutputStream out) throws IOException {
    manifest.beginPass(false);
    TreeWalker.walk(
        directory,
        scratchDirectory,
        TreeWalker.Tolerance.NONE,
        (entry, source) -> {
          list(entry.encode(), out);
          if (entry.kind() == Kind.FILE) {
            var _ = source.readBlocks((offset, data) -> list(manifest.block(offset, data), out));
          }
        });
    out.writeInt(0);
    out.write(manifest.endPass());
    out.close();
    manifest.confirmPass();
    known = true;
  }

  private void list(byte[] record, DataOutputStream out) throws IOException {
    manifest.add(record);
    out.writeInt(record.length);
    out.write(record);
  }

  /**
   * Reads exactly one pass and syncs it to disk. Returns true after the last pass, when the tree is
   * complete and verified against the sender's.
   */
  public boolean receivePass(InputStream in) throws IOException {
    if (!known) {
      writer.clear();
      known = true;
    }
    try {
      receive(PassFormat.input(in));
    } catch (EOFException e) {
      throw new IOException("cannot receive the volume: the sender's data ended early", e);
    }
    if (last) {
      writer.finish();
    } else {
      writer.sync();
    }
    manifest.confirmPass();
    return last;
  }

  private void receive(DataInputStream in) throws IOException {
    if (in.readUnsignedByte() != PassFormat.VERSION) {
      throw new IOException(
          "cannot receive the volume: the sender uses an unknown format; run the same version on"
              + " both nodes");
    }
    int flag = in.readUnsignedByte();
    require(flag <= 1);
    last = flag == 1;
    manifest.beginPass(last);
    for (int operation = in.readByte(); operation != PassFormat.END; operation = in.readByte()) {
      Linux.checkInterrupt();
      switch (operation) {
        case PassFormat.KEEP -> {
          for (int count = in.readInt(); count > 0; count--) {
            keep();
          }
        }
        case PassFormat.SKIP -> manifest.skipBlocks(in.readLong());
        case PassFormat.REMOVE -> remove();
        case PassFormat.CREATE, PassFormat.UPDATE ->
            receiveEntry(in, operation == PassFormat.UPDATE);
        case PassFormat.WRITE, PassFormat.OVERWRITE ->
            receiveBlock(in, operation == PassFormat.OVERWRITE);
        default -> throw malformed();
      }
    }
    finishFile();
    byte[] digest = new byte[Manifest.HASH_BYTES];
    in.readFully(digest);
    require(manifest.atEnd() && in.read() < 0);
    if (!MessageDigest.isEqual(digest, manifest.endPass())) {
      throw new IOException(
          "cannot receive the volume: the copy's checksum differs from the sender's");
    }
  }

  private void keep() throws IOException {
    require(!manifest.atEnd());
    byte[] record = manifest.head();
    if (!manifest.atBlock()) {
      beginEntry(record);
      if (record[0] == Kind.HARD_LINK.flag) {
        writer.create(Entry.decode(record)); // this pass may have replaced the link's target
      }
    }
    manifest.add(record);
    manifest.advance();
  }

  private void remove() throws IOException {
    require(!manifest.atEnd());
    if (manifest.atBlock()) {
      writeRun();
      target().erase(manifest.blockOffset(), manifest.blockLength());
      manifest.advance();
    } else {
      finishFile();
      Entry entry = Entry.decode(manifest.head());
      writer.remove(entry);
      manifest.skipTree(entry);
    }
  }

  private void receiveEntry(DataInputStream in, boolean update) throws IOException {
    int length = in.readInt();
    require(length > 0 && length <= Entry.ENCODED_BYTES_MAX);
    byte[] record = new byte[length];
    in.readFully(record);
    Entry entry = Entry.decode(record);
    beginEntry(record);
    if (update) {
      require(!manifest.atEnd() && manifest.head()[0] == record[0]);
      require(Entry.decode(manifest.head()).path().equals(entry.path()));
      manifest.advance();
    }
    if (entry.kind() == Kind.FILE) {
      target = update ? writer.updateFile(entry) : writer.createFile(entry);
    } else {
      writer.create(entry);
    }
    manifest.add(record);
  }

  private void receiveBlock(DataInputStream in, boolean overwrite) throws IOException {
    long offset = in.readLong();
    int length = in.readInt();
    require(length > 0 && length <= Manifest.BLOCK_BYTES && fileRecord != null);
    if (offset != runOffset + runBytes || length > run.length - runBytes) {
      writeRun();
      runOffset = offset;
    }
    in.readFully(run, runBytes, length);
    if (overwrite) {
      require(
          manifest.atBlock()
              && manifest.blockOffset() == offset
              && manifest.blockLength() == length);
      manifest.advance();
    }
    manifest.add(manifest.block(offset, ByteBuffer.wrap(run, runBytes, length)));
    runBytes += length;
  }

  private void writeRun() throws IOException {
    if (runBytes > 0) {
      target().write(runOffset, run, runBytes);
      runBytes = 0;
    }
  }

  private void beginEntry(byte[] record) throws IOException {
    finishFile();
    if (record[0] == Kind.FILE.flag) {
      fileRecord = record;
    } else if (record[0] == Kind.DIRECTORY.flag && last) {
      writer.deferMetadata(Entry.decode(record));
    }
  }

  private TreeWriter.Target target() throws IOException {
    if (target == null) {
      if (fileRecord == null) {
        throw malformed();
      }
      target = writer.updateFile(Entry.decode(fileRecord));
    }
    return target;
  }

  private void finishFile() throws IOException {
    writeRun();
    if (target != null) {
      target.finish();
      target.close();
    }
    target = null;
    fileRecord = null;
  }

  private static void require(boolean condition) throws IOException {
    if (!condition) {
      throw malformed();
    }
  }

  private static IOException malformed() {
    return new IOException("cannot receive the volume: the sender's data is malformed");
  }

  @Override
  public void close() {
    if (target != null) {
      target.close();
    }
    writer.close();
    manifest.close();
  }
}

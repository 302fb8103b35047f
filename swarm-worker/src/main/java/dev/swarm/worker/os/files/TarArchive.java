package dev.swarm.worker.os.files;

import dev.swarm.host.tar.TarEncoder;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Converts between a volume and a tar archive that GNU tar, bsdtar and BusyBox can read and write.
 * Calls block; to end a call, close its stream or interrupt its thread. They leave their streams
 * open.
 */
public final class TarArchive {
  private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b, 8};

  private TarArchive() {}

  /**
   * Writes an archive in pax format. If a task is writing meanwhile, the archive is well-formed but
   * not a snapshot. After a failure, the archive lacks its end marker.
   */
  public static void write(Path volume, OutputStream out) throws IOException {
    write(volume, out, false);
  }

  /** If {@code sparse}, omits holes in GNU tar's format, which BusyBox misreads. */
  public static void write(Path volume, OutputStream out, boolean sparse) throws IOException {
    TarEncoder encoder = new TarEncoder(out, sparse);
    TreeWalker.walk(
        volume, ScratchFile.defaultDirectory(), TreeWalker.Tolerance.REMOVED, encoder::add);
    encoder.finish();
  }

  /**
   * Extracts an untrusted archive, which may be gzipped, reading {@code in} to its end. The files
   * are durable on return. After a failure, such as a truncated archive, the caller must discard
   * the directory's content.
   */
  public static void extract(InputStream in, Path emptyDirectory) throws IOException {
    extract(in, emptyDirectory, true);
  }

  /** Unless {@code privileged}, rejects devices and extended attributes. */
  public static void extract(InputStream in, Path emptyDirectory, boolean privileged)
      throws IOException {
    try (TreeWriter writer = TreeWriter.open(emptyDirectory, emptyDirectory);
        InputStream tar = decompressed(in)) {
      if (!privileged) {
        writer.forbidPrivileged();
      }
      new TarDecoder(tar, writer).extract();
      in.transferTo(OutputStream.nullOutputStream()); // gzip hides a failure after its last member

      writer.finish();
    } catch (EOFException e) {
      throw new IOException("cannot extract the archive: it is truncated", e);
    } catch (ZipException e) {
      throw new IOException("cannot extract the archive: its gzip data is damaged", e);
    }
  }

  /** Closing the result leaves {@code in} open. */
  private static InputStream decompressed(InputStream in) throws IOException {
    byte[] start = in.readNBytes(GZIP_MAGIC.length);
    PushbackInputStream whole =
        new PushbackInputStream(in, GZIP_MAGIC.length) {
          // Makes GZIPInputStream wait for a further member.
          @Override
          public int available() {
            return 1;
          }

          @Override
          public void close() {}
        };
    whole.unread(start);
    return Arrays.equals(start, GZIP_MAGIC)
        ? new GZIPInputStream(whole, Linux.BUFFER_BYTES)
        : whole;
  }
}

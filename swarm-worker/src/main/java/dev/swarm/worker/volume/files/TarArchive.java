package dev.swarm.worker.volume.files;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * Converts between a volume and a tar archive that GNU tar can read and write. Calls block; to end
 * a call, close its stream or interrupt its thread. They leave their streams open.
 */
public final class TarArchive {
  private TarArchive() {}

  /**
   * Writes an archive in pax format. If a task is writing meanwhile, the archive is well-formed but
   * not a snapshot. After a failure, the archive lacks its end marker.
   */
  public static void write(Path volume, OutputStream out) throws IOException {
    TarEncoder encoder = new TarEncoder(out);
    TreeWalker.walk(
        volume, ScratchFile.defaultDirectory(), TreeWalker.Tolerance.REMOVED, encoder::add);
    encoder.finish();
  }

  /**
   * Extracts an untrusted archive, reading {@code in} to its end. The files are durable on return.
   * After a failure, such as a truncated archive, the caller must discard the directory's content.
   */
  public static void extract(InputStream in, Path emptyDirectory) throws IOException {
    try (TreeWriter writer = TreeWriter.open(emptyDirectory, emptyDirectory)) {
      new TarDecoder(in, writer).extract();
      writer.finish();
    } catch (EOFException e) {
      throw new IOException("cannot extract the archive: it is truncated", e);
    }
  }
}

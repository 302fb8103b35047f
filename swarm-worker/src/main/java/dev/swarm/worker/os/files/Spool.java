package dev.swarm.worker.os.files;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A list of records that may be too long for the heap. */
final class Spool implements AutoCloseable {
  interface Visitor {
    void visit(byte[] record) throws IOException;
  }

  private final Path scratchDirectory;
  private @Nullable ScratchFile file;
  private DataOutputStream out = new DataOutputStream(OutputStream.nullOutputStream());
  private long size;

  Spool(Path scratchDirectory) {
    this.scratchDirectory = scratchDirectory;
  }

  void add(byte[] record) throws IOException {
    if (file == null) {
      file = new ScratchFile(scratchDirectory);
      out = new DataOutputStream(new BufferedOutputStream(file.output(), Linux.BUFFER_BYTES));
    }
    out.writeInt(record.length);
    out.write(record);
    size++;
  }

  long size() {
    return size;
  }

  void forEach(Visitor visitor) throws IOException {
    if (file == null) {
      return;
    }
    out.flush();
    DataInputStream in = file.input(0, Linux.BUFFER_BYTES);
    for (long i = 0; i < size; i++) {
      visitor.visit(in.readNBytes(in.readInt()));
    }
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
  }
}

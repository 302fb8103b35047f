package dev.swarm.host.image;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.wire.PushProtocol;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A range of an open file. */
record FilePart(FileChannel file, long offset, long size) {
  /** Opens a file that disappears when it is closed, or when the process is killed. */
  static FileChannel temporary(Path file) throws IOException {
    return FileChannel.open(
        file,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** Reads a config or a manifest. */
  ByteString readSmall() throws IOException {
    if (size == 0 || size > PushProtocol.CONFIG_BYTES_MAX) {
      throw new IOException("the image's config or manifest is empty or larger than 1 MiB");
    }
    return ByteString.readFrom(read());
  }

  InputStream read() {
    return new InputStream() {
      private long done;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] bytes, int start, int length) throws IOException {
        if (done == size) {
          return -1;
        }
        int count =
            file.read(
                ByteBuffer.wrap(bytes, start, (int) Math.min(length, size - done)), offset + done);
        if (count < 0) {
          throw TarFile.invalid("ends too early");
        }
        done += count;
        return count;
      }
    };
  }
}

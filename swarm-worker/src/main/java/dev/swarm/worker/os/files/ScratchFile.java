package dev.swarm.worker.os.files;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A temporary file without a name, so that a crash leaves nothing behind. */
final class ScratchFile implements AutoCloseable {
  private final FileChannel channel;

  ScratchFile(Path directory) throws IOException {
    try {
      // On Linux, DELETE_ON_CLOSE removes the name immediately.
      channel =
          FileChannel.open(
              Files.createTempFile(directory, "swarm-volume", null),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE,
              LinkOption.NOFOLLOW_LINKS);
    } catch (IOException e) {
      throw new IOException("cannot create a temporary file in " + directory + ": " + e, e);
    }
  }

  static Path defaultDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  long size() throws IOException {
    return channel.position();
  }

  /** Returns an unbuffered stream that appends to the file. */
  OutputStream output() {
    return Channels.newOutputStream(channel);
  }

  /** Returns a stream with its own position. */
  DataInputStream input(long offset, int bufferBytes) {
    InputStream in =
        new BlockInputStream() {
          private long position = offset;

          @Override
          public int read(byte[] bytes, int start, int length) throws IOException {
            int count = channel.read(ByteBuffer.wrap(bytes, start, length), position);
            position += Math.max(count, 0);
            return count;
          }

          @Override
          public long skip(long bytes) throws IOException {
            long count = Math.clamp(bytes, 0, channel.size() - position);
            position += count;
            return count;
          }
        };
    return new DataInputStream(new BufferedInputStream(in, bufferBytes));
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException ignored) {
      // The content is no longer needed.
    }
  }
}

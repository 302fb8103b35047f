package dev.swarm.host.tar;

import dev.swarm.core.base.io.Reason;
import dev.swarm.host.NodeThreads;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lets a reader pull what a writer pushes. If the writer fails, so does the end of the stream. */
public final class PipedContent extends FilterInputStream {
  /** Writes the content, on a thread of its own. */
  public interface Writer {
    void write(OutputStream out) throws IOException;
  }

  private final CompletableFuture<Optional<Throwable>> failure = new CompletableFuture<>();

  private PipedContent(Pipe pipe) {
    super(Channels.newInputStream(pipe.source()));
  }

  /** Closing the result ends the writer. */
  public static InputStream of(Writer writer) throws IOException {
    Pipe pipe = Pipe.open();
    PipedContent content = new PipedContent(pipe);
    NodeThreads.start(() -> {
      try (OutputStream out = Channels.newOutputStream(pipe.sink())) {
        writer.write(out);
      } catch (IOException | RuntimeException | Error e) {
        content.failure.complete(Optional.of(e));
      }
      content.failure.complete(Optional.empty());
    });
    return content;
  }

  @Override
  public int read() throws IOException {
    return checked(in.read());
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    return checked(in.read(bytes, offset, length));
  }

  private int checked(int result) throws IOException {
    Optional<Throwable> cause = result < 0 ? failure.join() : Optional.empty();
    if (cause.isPresent()) {
      throw new IOException(Reason.of(cause.get()), cause.get());
    }
    return result;
  }
}

package dev.swarm.host.image;

import dev.swarm.core.api.Clock;
import dev.swarm.v1.BlobChunk;
import java.io.IOException;
import java.io.OutputStream;

/** Reads a blob's chunks in order, and requests the following ones ahead. One thread uses it. */
public final class BlobDownload implements AutoCloseable {
  /** Must be thread-safe. All chunks but the last have the same size. */
  public interface Source {
    BlobChunk read(long offset) throws IOException;
  }

  private final Source source;
  private final ChunkCalls<BlobChunk> calls;

  /** The offset of the last chunk that was requested. */
  private long requested;

  public BlobDownload(Source source, long start, Clock clock) {
    this.source = source;
    calls = new ChunkCalls<>(clock);
    request(start);
  }

  /** Writes the remaining chunks. */
  public void transferTo(OutputStream out) throws IOException {
    while (hasNext()) {
      next().getData().writeTo(out);
    }
  }

  public boolean hasNext() {
    return calls.inFlight() > 0;
  }

  public BlobChunk next() throws IOException {
    BlobChunk chunk = calls.take();
    int length = chunk.getData().size();
    while (length > 0 && requested + length < chunk.getSize() && calls.hasRoom()) {
      request(requested + length);
    }
    return chunk;
  }

  private void request(long offset) {
    requested = offset;
    calls.start(() -> source.read(offset));
  }

  @Override
  public void close() {
    calls.close();
  }
}

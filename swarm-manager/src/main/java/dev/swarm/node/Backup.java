package dev.swarm.node;

import dev.swarm.core.PublicApi;
import java.io.IOException;
import java.io.OutputStream;

/** A backup of a swarm's state at one moment, which can be written to a stream. */
@PublicApi
public final class Backup {
  /** Writes the cluster state to a stream as an encrypted backup file. */
  @FunctionalInterface
  public interface Writer {
    void write(OutputStream out) throws IOException;
  }

  private final String key;
  private final Writer writer;

  public Backup(String key, Writer writer) {
    this.key = key;
    this.writer = writer;
  }

  /** The secret key that a restore needs. The backup file does not contain it. */
  public String key() {
    return key;
  }

  /** Writes the encrypted backup file, and leaves the stream open. */
  public void writeTo(OutputStream out) throws IOException {
    writer.write(out);
  }
}

package dev.swarm.cli.connection;

import dev.swarm.host.http.HttpReply;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;

/** An HTTP response whose body is a file. Closing it closes its connection. */
public final class FileDownloadResponse implements Closeable {
  private final HttpConnection connection;
  private final HttpReply reply;

  FileDownloadResponse(HttpConnection connection, HttpReply reply) {
    this.connection = connection;
    this.reply = reply;
  }

  /** Returns the header's value, or an empty string if it is missing. */
  public String header(String name) {
    return reply.header(name);
  }

  /** Returns the body, which throws if the daemon disconnects before the end. */
  public InputStream body() {
    return reply.body();
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}

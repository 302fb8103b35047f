package dev.swarm.worker.engine.docker;

import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.FilterInputStream;
import java.io.IOException;

/**
 * An engine response body that another thread may close during a read. The read then throws {@code
 * IOException} instead of the HTTP client's {@code IllegalStateException}.
 */
final class ResponseBodyStream extends FilterInputStream {
  ResponseBodyStream(Response response) {
    super(response.getBody());
  }

  @Override
  public int read() throws IOException {
    try {
      return super.read();
    } catch (IllegalStateException closed) {
      throw new IOException(closed);
    }
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    try {
      return super.read(into, offset, length);
    } catch (IllegalStateException closed) {
      throw new IOException(closed);
    }
  }
}

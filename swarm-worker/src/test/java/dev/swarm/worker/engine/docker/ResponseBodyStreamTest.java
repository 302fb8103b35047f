package dev.swarm.worker.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ResponseBodyStreamTest {
  /**
   * Returns one byte, then throws like the HTTP client does for a concurrently closed connection.
   */
  private static final class ConcurrentlyClosedStream extends ByteArrayInputStream {
    ConcurrentlyClosedStream() {
      super(new byte[] {7});
    }

    @Override
    public synchronized int read(byte[] into, int offset, int length) {
      int read = super.read(into, offset, length);
      if (read < 0) {
        throw new IllegalStateException("Connection already closed");
      }
      return read;
    }

    @Override
    public synchronized int read() {
      int read = super.read();
      if (read < 0) {
        throw new IllegalStateException("Connection already closed");
      }
      return read;
    }
  }

  private record FakeResponse(InputStream getBody) implements Response {
    @Override
    public InputStream getBody() {
      return getBody;
    }

    @Override
    public int getStatusCode() {
      return 200;
    }

    @Override
    public Map<String, List<String>> getHeaders() {
      return Map.of();
    }

    @Override
    public void close() {}
  }

  @Test
  void readAfterConcurrentCloseThrowsIoException() throws IOException {
    try (ResponseBodyStream body =
        new ResponseBodyStream(new FakeResponse(new ConcurrentlyClosedStream()))) {
      assertEquals(7, body.read());
      assertThrows(IOException.class, body::read);
      assertThrows(IOException.class, body::readAllBytes);
    }
  }
}

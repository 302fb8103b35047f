package dev.swarm.cli.connection;

import java.io.ByteArrayInputStream;
import java.io.InputStream;

/**
 * The body of an HTTP request.
 *
 * @param type the Content-Type
 * @param length the size in bytes, or -1 if unknown
 */
public record RequestBody(String type, long length, InputStream bytes) {
  /** Returns a body of unknown size, which is sent in chunks. */
  public static RequestBody chunked(String type, InputStream bytes) {
    return new RequestBody(type, -1, bytes);
  }

  static RequestBody json(byte[] json) {
    return new RequestBody("application/json", json.length, new ByteArrayInputStream(json));
  }
}

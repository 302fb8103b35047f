package dev.swarm.cli.http;

import java.io.ByteArrayInputStream;
import java.io.InputStream;

/**
 * The body of an HTTP request.
 *
 * @param type the Content-Type
 * @param length the size in bytes
 */
public record RequestBody(String type, long length, InputStream bytes) {
  static RequestBody json(byte[] json) {
    return new RequestBody("application/json", json.length, new ByteArrayInputStream(json));
  }
}

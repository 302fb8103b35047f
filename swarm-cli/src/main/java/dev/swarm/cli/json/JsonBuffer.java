package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * Collects JSON text as UTF-8 bytes. Values are encoded as Jackson encodes them; the caller writes
 * the names and punctuation. Not thread-safe.
 */
final class JsonBuffer {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private byte[] bytes = new byte[2048];
  private int size;

  /** Appends ASCII text without quoting or escaping it. */
  @SuppressWarnings("deprecation") // correct for ASCII, and the only copy that allocates nothing
  JsonBuffer raw(String ascii) {
    int length = ascii.length();
    reserve(length);
    ascii.getBytes(0, length, bytes, size);
    size += length;
    return this;
  }

  /** Appends JSON that is already encoded. */
  JsonBuffer raw(byte[] json) {
    return append(json, 0, json.length);
  }

  JsonBuffer string(String text) throws IOException {
    int length = text.length();
    reserve(length + 2);
    byte[] into = bytes;
    int at = size;
    into[at++] = '"';
    for (int i = 0; i < length; i++) {
      char c = text.charAt(i);
      if (c < ' ' || c > '~' || c == '"' || c == '\\') {
        return value(TextNode.valueOf(text));
      }
      into[at++] = (byte) c;
    }
    into[at++] = '"';
    size = at;
    return this;
  }

  JsonBuffer number(int value) {
    return raw(Integer.toString(value));
  }

  JsonBuffer unsigned(long value) {
    return raw(Long.toUnsignedString(value));
  }

  JsonBuffer value(JsonNode value) throws IOException {
    return raw(MAPPER.writeValueAsBytes(value));
  }

  /** Appends an object's members, without its braces. */
  JsonBuffer members(ObjectNode object) throws IOException {
    byte[] json = MAPPER.writeValueAsBytes(object);
    return append(json, 1, json.length - 2);
  }

  /** Writes the collected bytes, and empties this buffer. */
  void drainTo(OutputStream out) throws IOException {
    out.write(bytes, 0, size);
    size = 0;
  }

  private JsonBuffer append(byte[] json, int offset, int length) {
    reserve(length);
    System.arraycopy(json, offset, bytes, size, length);
    size += length;
    return this;
  }

  private void reserve(int length) {
    if (length > bytes.length - size) {
      bytes = Arrays.copyOf(bytes, Math.max(size + length, 2 * size));
    }
  }
}

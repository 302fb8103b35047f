package dev.swarm.cli.connection;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The percent-encoded path and query of an HTTP request. Immutable. */
public final class RequestTarget {
  private static final String UNRESERVED =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";

  private final String encoded;
  private final boolean hasQuery;

  private RequestTarget(String encoded, boolean hasQuery) {
    this.encoded = encoded;
    this.hasQuery = hasQuery;
  }

  /** Returns the path made of {@code segments}, each encoded separately. */
  public static RequestTarget of(String... segments) {
    StringBuilder path = new StringBuilder();
    for (String segment : segments) {
      path.append('/');
      encode(segment, path);
    }
    return new RequestTarget(path.toString(), false);
  }

  public RequestTarget with(String name, String value) {
    StringBuilder text = new StringBuilder(encoded).append(hasQuery ? '&' : '?');
    encode(name, text);
    encode(value, text.append('='));
    return new RequestTarget(text.toString(), true);
  }

  private static void encode(String text, StringBuilder out) {
    // Encode "." and "..", which would otherwise be read as relative path segments.
    boolean dots = text.equals(".") || text.equals("..");
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      if (UNRESERVED.indexOf(b) >= 0 && !(dots && b == '.')) {
        out.append((char) b);
      } else {
        out.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
      }
    }
  }

  @Override
  public String toString() {
    return encoded;
  }
}

package dev.swarm.host.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** An HTTP response: its status, its headers and a stream of its body. */
public final class HttpReply {
  public static final int SWITCHING_PROTOCOLS = 101;

  /** The size limit for response headers, which guards against a broken or hostile server. */
  public static final int HEAD_BYTES_MAX = 64 * 1024;

  private final int status;
  private final Map<String, String> headers;
  private final InputStream body;
  private final boolean reusable;

  private HttpReply(int status, Map<String, String> headers, InputStream body, boolean reusable) {
    this.status = status;
    this.headers = headers;
    this.body = body;
    this.reusable = reusable;
  }

  /** Reads the headers from a buffered stream. */
  public static HttpReply read(InputStream connection) throws IOException {
    while (true) {
      int budget = HEAD_BYTES_MAX;
      String line = line(connection, budget);
      budget -= line.length();
      int status = status(line);
      Map<String, String> headers = new TreeMap<>();
      for (line = line(connection, budget); !line.isEmpty(); line = line(connection, budget)) {
        budget -= line.length() + 2;
        int colon = line.indexOf(':');
        if (colon > 0 && budget > 0) {
          headers.put(
              line.substring(0, colon).strip().toLowerCase(Locale.ROOT),
              line.substring(colon + 1).strip());
        }
      }
      if (status >= 200 || status == SWITCHING_PROTOCOLS) {
        return of(status, headers, connection);
      }
    }
  }

  private static int status(String line) throws IOException {
    if (line.startsWith("HTTP/1.") && line.length() >= 12 && line.charAt(8) == ' ') {
      try {
        return Integer.parseInt(line.substring(9, 12));
      } catch (NumberFormatException e) {
        throw new IOException("invalid reply: the endpoint is not an HTTP server", e);
      }
    }
    throw new IOException("invalid reply: the endpoint is not an HTTP server");
  }

  private static HttpReply of(int status, Map<String, String> headers, InputStream connection)
      throws IOException {
    boolean keep = !headers.getOrDefault("connection", "").equalsIgnoreCase("close");
    if (status == 204 || status == 304) {
      return new HttpReply(status, headers, InputStream.nullInputStream(), keep);
    }
    if (headers
        .getOrDefault("transfer-encoding", "")
        .toLowerCase(Locale.ROOT)
        .contains("chunked")) {
      return new HttpReply(status, headers, new ChunkedBodyInputStream(connection), keep);
    }
    String length = headers.get("content-length");
    if (length == null) {
      return new HttpReply(
          status, headers, new FixedLengthInputStream(connection, Long.MAX_VALUE), false);
    }
    try {
      long bytes = Long.parseLong(length);
      if (bytes >= 0) {
        return new HttpReply(status, headers, new FixedLengthInputStream(connection, bytes), keep);
      }
    } catch (NumberFormatException e) {
      throw new IOException(
          "the daemon's reply has a malformed Content-Length header: " + length, e);
    }
    throw new IOException("the daemon's reply has a malformed Content-Length header: " + length);
  }

  public int status() {
    return status;
  }

  /** Returns the header's value, or an empty string if it is missing. */
  public String header(String name) {
    return headers.getOrDefault(name.toLowerCase(Locale.ROOT), "");
  }

  public InputStream body() {
    return body;
  }

  /** Returns all headers, with lower-case names. */
  public Map<String, String> headers() {
    return Map.copyOf(headers);
  }

  public boolean reusable() {
    return reusable;
  }

  /** Reads a line of at most {@code limit} bytes and returns it without its terminator. */
  static String line(InputStream connection, int limit) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int b = connection.read(); b != '\n'; b = connection.read()) {
      if (b < 0) {
        throw new EOFException("the daemon closed the connection in the middle of a reply");
      }
      if (line.length() >= limit) {
        throw new IOException("the daemon's reply has headers longer than " + limit + " bytes");
      }
      line.append((char) b);
    }
    int end = line.length();
    return end > 0 && line.charAt(end - 1) == '\r' ? line.substring(0, end - 1) : line.toString();
  }
}

package dev.swarm.cli.daemon.dashboard;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Serves the dashboard's static files, which are loaded from the jar into memory. */
final class StaticFileHandler {
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "svg", "image/svg+xml");

  private static final Set<String> NAMES =
      Set.of(
          "index.html",
          "dashboard.js",
          "dashboard.css",
          "sign-in.js",
          "icon.svg",
          "ended.html",
          "link.html",
          "forward.html",
          "sign-in.html",
          "users.html",
          "wrong.html",
          "too-many.html");

  /** The assets of the sign-in pages, which need no authentication. */
  private static final Set<String> PUBLIC_PATHS =
      Set.of("/dashboard.css", "/icon.svg", "/sign-in.js");

  private final Map<String, byte[]> files = new TreeMap<>();

  StaticFileHandler() {
    for (String name : NAMES) {
      try (InputStream in = StaticFileHandler.class.getResourceAsStream(name)) {
        if (in == null) {
          throw new IllegalStateException("this build is missing the dashboard file " + name);
        }
        files.put(name, in.readAllBytes());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  static boolean isPublic(String path) {
    return PUBLIC_PATHS.contains(path);
  }

  /** Returns whether a file exists for this path; {@code /} is the index page. */
  boolean has(String path) {
    return path.equals("/") || files.containsKey(path.substring(1));
  }

  void send(String name, int status, Response response, Callback callback) {
    byte[] file = files.get(name.isEmpty() ? "index.html" : name);
    if (file == null) {
      throw new IllegalArgumentException("unknown dashboard file " + name);
    }
    String type = name.isEmpty() ? "html" : name.substring(name.lastIndexOf('.') + 1);
    response.setStatus(status);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, TYPES.get(type));
    response.getHeaders().put(HttpHeader.CONTENT_LENGTH, file.length);
    response.write(true, ByteBuffer.wrap(file), callback);
  }
}

package dev.swarm.cli.daemon.dashboard;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A raw HTTP client for dashboard tests, which sends its headers exactly as given. */
record DashboardTestClient(int port, Map<String, String> headers) {

  record Reply(int status, String headers, String body) {
    Optional<String> header(String name) {
      String start = name.toLowerCase(Locale.ROOT) + ": ";
      return headers
          .lines()
          .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(start))
          .map(line -> line.substring(start.length()))
          .findFirst();
    }
  }

  static DashboardTestClient anonymous(int port) {
    return new DashboardTestClient(port, Map.of("Host", "127.0.0.1:" + port));
  }

  DashboardTestClient with(String name, String value) {
    Map<String, String> all = new TreeMap<>(headers);
    all.put(name, value);
    return new DashboardTestClient(port, all);
  }

  DashboardTestClient without(String name) {
    Map<String, String> all = new TreeMap<>(headers);
    all.remove(name);
    return new DashboardTestClient(port, all);
  }

  Reply get(String path) throws IOException {
    return send("GET", path, "");
  }

  Reply send(String method, String path, String body) throws IOException {
    StringBuilder request = new StringBuilder(method + " " + path + " HTTP/1.1\r\n");
    headers.forEach(
        (name, value) -> request.append(name).append(": ").append(value).append("\r\n"));
    request.append("Connection: close\r\nContent-Length: ").append(body.length());
    request.append("\r\n\r\n").append(body);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.getOutputStream().write(request.toString().getBytes(StandardCharsets.UTF_8));
      String reply = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      int end = reply.indexOf("\r\n\r\n");
      int status = Integer.parseInt(reply.split(" ", 3)[1]);
      return new Reply(status, reply.substring(0, end), reply.substring(end + 4));
    }
  }
}

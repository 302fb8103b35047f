package dev.swarm.worker.network.names;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The servers that the node itself asks, from its resolv.conf; read again whenever that changes.
 * Safe for use by many threads.
 */
final class HostServers {
  private static final int PORT = 53;
  private static final int SERVERS_MAX = 3; // as everybody who reads this file

  private record Known(FileTime modified, List<InetSocketAddress> servers) {}

  private final Path file;
  private volatile Known known = new Known(FileTime.fromMillis(0), List.of());

  HostServers(Path file) {
    this.file = file;
  }

  /** Those of now; none if there is no such file. */
  List<InetSocketAddress> get() {
    try {
      FileTime modified = Files.getLastModifiedTime(file);
      Known before = known;
      if (before.modified().equals(modified)) {
        return before.servers();
      }
      // Comments may be in any encoding; addresses are ASCII.
      List<InetSocketAddress> servers =
          parse(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
      known = new Known(modified, servers);
      return servers;
    } catch (IOException e) {
      return List.of();
    }
  }

  static List<InetSocketAddress> parse(List<String> lines) {
    List<InetSocketAddress> servers = new ArrayList<>();
    for (String line : lines) {
      String[] words = line.strip().split("\\s+", 3);
      if (words.length > 1
          && words[0].toLowerCase(Locale.ROOT).equals("nameserver")
          && servers.size() < SERVERS_MAX) {
        try {
          servers.add(new InetSocketAddress(InetAddress.ofLiteral(words[1]), PORT));
        } catch (IllegalArgumentException e) {
          // No address: the other lines count all the same.
        }
      }
    }
    return List.copyOf(servers);
  }
}

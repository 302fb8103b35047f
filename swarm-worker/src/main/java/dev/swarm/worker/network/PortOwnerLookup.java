package dev.swarm.worker.network;

import dev.swarm.core.network.view.PublishedPort.Transport;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Finds the process that has bound a port on this node, for error messages. */
final class PortOwnerLookup {
  private static final Path PROC = Path.of("/proc");
  private static final int ADDRESS = 1;
  private static final int STATE = 3;
  private static final int INODE = 9;
  private static final String LISTENS = "0A";

  private PortOwnerLookup() {}

  /** Returns a description such as "nginx (process 412)", or "another program" if it is unknown. */
  static String of(Transport transport, int port) {
    try {
      Set<String> sockets = sockets(transport, port);
      try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[1-9]*")) {
        for (Path process : processes) {
          if (holds(process, sockets)) {
            return Files.readString(process.resolve("comm")).strip()
                + " (process "
                + process.getFileName()
                + ")";
          }
        }
      }
    } catch (IOException e) {
      return "another program";
    }
    return "another program";
  }

  private static Set<String> sockets(Transport transport, int port) throws IOException {
    Set<String> sockets = new HashSet<>();
    String ending = String.format(Locale.ROOT, ":%04X", port);
    for (String table : List.of(transport.word(), transport.word() + "6")) {
      Path file = PROC.resolve("self/net").resolve(table);
      if (Files.exists(file)) {
        for (String line : Files.readAllLines(file)) {
          String[] fields = line.strip().split("\\s+");
          if (fields.length > INODE
              && fields[ADDRESS].endsWith(ending)
              && (transport != Transport.TCP || fields[STATE].equals(LISTENS))) {
            sockets.add("socket:[" + fields[INODE] + "]");
          }
        }
      }
    }
    return sockets;
  }

  private static boolean holds(Path process, Set<String> sockets) {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(process.resolve("fd"))) {
      for (Path file : files) {
        if (sockets.contains(Files.readSymbolicLink(file).toString())) {
          return true;
        }
      }
    } catch (IOException e) {
      return false; // the process exited, closed a file, or denies access
    }
    return false;
  }
}

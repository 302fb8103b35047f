package dev.swarm.worker.driver.docker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The engine's file descriptor for its listening socket, which it closes first when it stops.
 *
 * @param target the descriptor's link in {@code /proc}, which names the socket's inode
 */
record EngineListener(Path descriptor, String target) {
  private static final String LISTENING = "00010000";

  /** Returns empty if the process does not listen on the socket, or belongs to another user. */
  static Optional<EngineListener> find(Path pidFile, Path socket) {
    try (Stream<Path> descriptors =
            Files.list(Path.of("/proc", Files.readString(pidFile).strip(), "fd"));
        Stream<String> sockets =
            Files.lines(Path.of("/proc/net/unix"), StandardCharsets.ISO_8859_1)) {
      List<String> targets =
          sockets
              .filter(line -> line.endsWith(" " + socket) || line.endsWith(" /var" + socket))
              .map(line -> line.split(" +", -1))
              .filter(columns -> columns.length == 8 && columns[3].equals(LISTENING))
              .map(columns -> "socket:[" + columns[6] + "]")
              .toList();
      return descriptors
          .flatMap(each -> targets.stream().map(target -> new EngineListener(each, target)))
          .filter(EngineListener::isOpen)
          .findFirst();
    } catch (IOException | UncheckedIOException e) {
      return Optional.empty();
    }
  }

  boolean isOpen() {
    try {
      return Files.readSymbolicLink(descriptor).toString().equals(target);
    } catch (IOException e) {
      return false;
    }
  }
}

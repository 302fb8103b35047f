package dev.swarm.cli.daemon;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** A Docker Engine outside any swarm that answers {@code /info} and fails every other request. */
final class BrokenDockerEngine implements AutoCloseable {
  private final ServerSocketChannel server;
  private final String info;

  BrokenDockerEngine(Path socket, Path dataRoot) throws IOException {
    info =
        "{\"DockerRootDir\":\"%s\",\"Swarm\":{\"LocalNodeState\":\"inactive\"}}"
            .formatted(dataRoot);
    server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    Thread.ofVirtual().start(this::serve);
  }

  private void serve() {
    while (server.isOpen()) {
      try (SocketChannel connection = server.accept()) {
        BufferedReader request = new BufferedReader(Channels.newReader(connection, UTF_8));
        boolean isInfo =
            request
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .toList()
                .toString()
                .contains("/info ");
        String body = isInfo ? info : "{\"message\":\"device is busy\"}";
        String reply =
            "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(isInfo ? 200 : 500, body.getBytes(UTF_8).length, body);
        Channels.newOutputStream(connection).write(reply.getBytes(UTF_8));
      } catch (IOException | UncheckedIOException closed) {
        // The client hung up, or the engine has stopped.
      }
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}

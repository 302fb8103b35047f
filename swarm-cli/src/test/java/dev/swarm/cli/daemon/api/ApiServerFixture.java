package dev.swarm.cli.daemon.api;

import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import dev.swarm.cli.daemon.api.http.HostFacts;
import dev.swarm.cli.daemon.api.proxy.UnixSocketEngineClient;
import dev.swarm.core.api.Clock;
import dev.swarm.host.SystemClock;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A test fixture that runs the Engine API server with a fake container engine, node and leader. */
final class ApiServerFixture implements AutoCloseable {
  final FakeNode node = new FakeNode();
  final FakeLeader leader;
  final FakeEngine engine;
  final EngineApiServer server;
  final RawHttpClient client;

  /** A client of the socket that tasks mount. */
  final RawHttpClient task;

  ApiServerFixture(Path directory) throws IOException {
    this(directory, List.of());
  }

  ApiServerFixture(Path directory, List<EngineApiServer.TcpListenAddress> tcp) throws IOException {
    Clock clock = new SystemClock();
    leader = new FakeLeader(directory.toString());
    engine = new FakeEngine(directory.resolve("engine.sock"));
    client = new RawHttpClient(directory.resolve("front.sock"));
    task = new RawHttpClient(directory.resolve("task.sock"));
    server =
        EngineApiServer.start(
            new EngineApiServer.ListenAddresses(List.of(client.socket()), tcp)
                .withTaskSocket(task.socket()),
            new DaemonVersionAndHostInfo(
                "0.1.0", 24, 47, "amd64", () -> new HostFacts("host", 2, 1 << 30)),
            node,
            leader::channel,
            () -> "abcdefghijklmnopqrstuvwxy",
            clock,
            Optional.of(new UnixSocketEngineClient(engine.socket(), clock)));
  }

  /** Opens a connection and sends {@code head}, with HTTP line endings and the final blank line. */
  SocketChannel send(String head) throws IOException {
    SocketChannel channel = client.open();
    write(channel, head.replace("\n", "\r\n") + "\r\n\r\n");
    return channel;
  }

  static void write(SocketChannel channel, String text) {
    RawHttpClient.writeAll(channel, text.getBytes(StandardCharsets.UTF_8));
  }

  void stopEngine() throws IOException {
    engine.close();
    Files.deleteIfExists(engine.socket());
  }

  @Override
  public void close() throws IOException {
    server.close();
    leader.close();
    engine.close();
  }
}

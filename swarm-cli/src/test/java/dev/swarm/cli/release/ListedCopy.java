package dev.swarm.cli.release;

import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.bootstrap.Bootstrap;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/**
 * One of the two embedded copies that {@code Peer.java} recorded, with a peer list that names only
 * the first. It has its own process, because it needs the recording's clock.
 *
 * @param status the file in which the process reports its node's ID and role
 */
record ListedCopy(Process process, Path status) implements AutoCloseable {
  /** {@code number} is 1 or 2. */
  static ListedCopy start(Path directory, int number, RecordedClock clock, Path log)
      throws IOException {
    Path status = directory.resolve("status-" + number);
    String data = directory.resolve("copy-" + number).toString();
    return new ListedCopy(
        clock.startJava(log, ListedCopy.class, "" + number, data, status.toString()), status);
  }

  boolean isWorker() throws IOException {
    return Files.readString(status).endsWith(" worker");
  }

  String nodeId() throws IOException {
    return Files.readString(status).split(" ", 2)[0];
  }

  /** Runs until standard input ends, so that it cannot outlive the test. */
  public static void main(String[] arguments) throws IOException {
    int number = Integer.parseInt(arguments[0]);
    String address = "127.0.0.1:" + (23790 + number);
    Bootstrap bootstrap =
        Bootstrap.of(List.of("127.0.0.1:23793"), "recorded-secret-".repeat(2))
            .withListen(new InetSocketAddress("127.0.0.1", 23792 + number));
    var builder = SwarmNode.builder(Path.of(arguments[1])).hostname("copy-" + number);
    try (SwarmNode node = builder.listen(address).advertise(address).bootstrap(bootstrap).start()) {
      Thread.ofPlatform().daemon().start(() -> report(node, Path.of(arguments[2])));
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  private static void report(SwarmNode node, Path status) {
    Path unfinished = Path.of(status + ".tmp");
    try {
      while (true) {
        if (node.isReady()) {
          Files.writeString(unfinished, node.id() + (node.isManager() ? " manager" : " worker"));
          Files.move(unfinished, status, StandardCopyOption.ATOMIC_MOVE);
        }
        Poller.pause(Duration.ofMillis(100));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}

package dev.swarm.cli.connection;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LinkTest {
  @Test
  void waitBetweenTheClosingOfSelectorAndChannelIsAnIoFailure() throws IOException {
    Pipe pipe = Pipe.open();
    try (Link link = new Link(pipe.source(), pipe.sink(), null)) {
      link.block(); // closes only the selector
      pipe.source().configureBlocking(false);
      assertThrows(IOException.class, () -> link.await(SelectionKey.OP_READ, Duration.ZERO));
    }
  }
}

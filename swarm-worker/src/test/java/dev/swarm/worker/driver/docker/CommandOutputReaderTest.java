package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.wire.ExecProtocol;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CommandOutputReaderTest {
  private static final int OUT = 1;
  private static final int ERR = 2;

  private final ByteBuffer frames = ByteBuffer.allocate(1 << 20);

  private void frame(int stream, int length) {
    frames.putInt(stream << 24).putInt(length).put(new byte[length]);
  }

  private CommandOutputReader reader(int missingBytes) {
    return new CommandOutputReader(
        new ByteArrayInputStream(frames.array(), 0, frames.position() - missingBytes),
        false,
        false);
  }

  private static int nextSize(CommandOutputReader reader) throws IOException {
    return reader.read().orElseThrow().bytes().size();
  }

  @Test
  void framesOfOneStreamAreMergedUpToTheMessageLimit() throws IOException {
    for (int i = 0; i < 5; i++) {
      frame(OUT, ExecProtocol.OUTPUT_BYTES_MAX / 4);
    }
    frame(ERR, 3);
    frame(ERR, 4);
    frame(OUT, 5);
    CommandOutputReader reader = reader(0);

    assertEquals(ExecProtocol.OUTPUT_BYTES_MAX, nextSize(reader));
    assertEquals(ExecProtocol.OUTPUT_BYTES_MAX / 4, nextSize(reader));
    assertEquals(7, nextSize(reader));
    assertEquals(5, nextSize(reader));
    assertEquals(Optional.empty(), reader.read());
  }

  @Test
  void outputDoesNotWaitForAFrameThatHasPartlyArrived() throws IOException {
    frame(OUT, 2);
    frame(OUT, 10);

    assertEquals(2, nextSize(reader(1)));
  }
}

package dev.swarm.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.v1.VolumeFrame;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class VolumeStreamTest {
  private static final VolumeFrame DATA =
      VolumeFrame.newBuilder().setData(ByteString.copyFromUtf8("x")).build();

  private final List<VolumeFrame> sent = new ArrayList<>();
  private final VolumeStream stream = new VolumeStream(sent::add);

  private boolean hasEnded() {
    return stream.ended().toCompletableFuture().isDone();
  }

  @Test
  void dataWithoutAnEndFrameFailsInsteadOfEnding() throws IOException {
    stream.next(DATA);
    stream.next(VolumeFrame.newBuilder().setError("disk error").build());
    InputStream in = stream.input();
    assertEquals('x', in.read());
    assertEquals("disk error", assertThrows(IOException.class, in::read).getMessage());
  }

  @Test
  void framesAreAcknowledgedOnlyOnceConsumed() throws IOException {
    Collections.nCopies(VolumeProtocol.WINDOW, DATA).forEach(stream::next);
    assertEquals(List.of(), sent);
    stream.input().skipNBytes(VolumeProtocol.FRAMES_PER_ACK);
    assertEquals(List.of(VolumeProtocol.ACK), sent);
  }

  @Test
  void peerThatExceedsTheWindowEndsTheStream() {
    Collections.nCopies(VolumeProtocol.WINDOW + 1, DATA).forEach(stream::next);
    assertTrue(hasEnded());
  }

  @Test
  void ackForFramesThatWereNotSentEndsTheStream() {
    stream.next(VolumeProtocol.ACK);
    assertTrue(hasEnded());
  }

  @Test
  void senderWaitsWhileTheWindowIsFull() throws IOException {
    for (int i = 0; i < VolumeProtocol.WINDOW; i++) {
      stream.send(DATA);
    }
    Thread.currentThread().interrupt(); // makes the wait fail
    assertThrows(IOException.class, () -> stream.send(DATA));
    assertTrue(Thread.interrupted());
    stream.next(VolumeProtocol.ACK);
    stream.send(DATA);
    assertEquals(VolumeProtocol.WINDOW + 1, sent.size());
  }

  /** A blocked reader can see the end before the listeners do, so both need the same message. */
  @Test
  void readerAndListenerGetTheSameCauseWithThePrefix() {
    VolumeStream named = new VolumeStream(sent::add, "node w: ");

    named.next(VolumeFrame.newBuilder().setError("the disk is full").build());

    IOException failure = assertThrows(IOException.class, () -> named.input().read());
    assertEquals("node w: the disk is full", failure.getMessage());
    assertEquals(failure.getMessage(), named.ended().toCompletableFuture().join());
  }
}

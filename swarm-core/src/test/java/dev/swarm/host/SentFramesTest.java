package dev.swarm.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.v1.VolumeFrame;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SentFramesTest implements Clock {
  private long nanos;

  @Override
  public Instant now() {
    return Instant.EPOCH;
  }

  @Override
  public long nanoTime() {
    return nanos;
  }

  private int framesInFifthRoundTrip(int millis, VolumeFrame ack) {
    SentFrames sent = new SentFrames(this);
    int inFlight = 0;
    for (int round = 0; round < 5; round++) {
      nanos += Duration.ofMillis(millis).toNanos();
      while (sent.acknowledge(ack)) {
        inFlight -= VolumeProtocol.FRAMES_PER_ACK;
      }
      for (; sent.hasRoom(); inFlight++) {
        sent.add();
      }
    }
    return inFlight;
  }

  @Test
  void onlyADistantPeerGetsMoreFrames() {
    assertEquals(64, framesInFifthRoundTrip(150, VolumeProtocol.ACK));
    assertEquals(16, framesInFifthRoundTrip(1, VolumeProtocol.ACK));
  }

  @ParameterizedTest
  @CsvSource({"0, 16", "-1, 16", "32, 32", "1000000, 64"})
  void limitsOfBothSidesApply(int announced, int expected) {
    assertEquals(
        expected,
        framesInFifthRoundTrip(150, VolumeProtocol.ACK.toBuilder().setWindow(announced).build()));
  }

  @Test
  void receiverAcceptsExactlyTheWindowThatItAnnounced() throws IOException {
    List<VolumeFrame> acks = new ArrayList<>();
    VolumeStream stream = new VolumeStream(acks::add);
    while (acks.isEmpty()) {
      stream.next(VolumeProtocol.END);
      stream.receive(VolumeFrame.KindCase.END);
    }
    Collections.nCopies(acks.getFirst().getWindow(), VolumeProtocol.END).forEach(stream::next);
    assertFalse(stream.ended().toCompletableFuture().isDone());
    stream.next(VolumeProtocol.END);
    assertTrue(stream.ended().toCompletableFuture().isDone());
  }
}

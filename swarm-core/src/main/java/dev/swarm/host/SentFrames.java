package dev.swarm.host;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.wire.TransferWindow;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.v1.VolumeFrame;
import java.util.ArrayDeque;
import java.util.Queue;

/** The unacknowledged frames of a {@link VolumeStream}. Not thread-safe. */
final class SentFrames {
  private final Clock clock;
  private final Queue<Long> sentNanos = new ArrayDeque<>();
  private final TransferWindow window = new TransferWindow();
  private int peersWindow;

  SentFrames(Clock clock) {
    this.clock = clock;
  }

  boolean hasRoom() {
    int raised = Math.min(peersWindow, window.bytes() / VolumeProtocol.CHUNK_BYTES_MAX);
    return sentNanos.size() < Math.max(VolumeProtocol.WINDOW, raised);
  }

  void add() {
    sentNanos.add(clock.nanoTime());
  }

  /** Returns false if the ack is for frames that were not sent. */
  boolean acknowledge(VolumeFrame ack) {
    if (sentNanos.size() < VolumeProtocol.FRAMES_PER_ACK) {
      return false;
    }
    long newest = 0;
    for (int i = 0; i < VolumeProtocol.FRAMES_PER_ACK; i++) {
      newest = sentNanos.remove();
    }
    window.answeredAfter(clock.nanoTime() - newest);
    peersWindow = ack.getWindow();
    return true;
  }
}

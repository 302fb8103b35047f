package dev.swarm.core.model.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransferWindowTest {
  private static final int CHUNK = PushProtocol.CHUNK_BYTES_MAX;

  /** Returns the largest window in 200 MB. Each round trip carries one window. */
  private static int largestWindow(double roundTripMillis, double bytesPerSecond) {
    TransferWindow window = new TransferWindow();
    int largest = 0;
    for (int sent = 0; sent < 800; ) {
      int bytes = window.bytes();
      largest = Math.max(largest, bytes);
      for (int chunk = 0; chunk < bytes / CHUNK; chunk++, sent++) {
        window.answeredAfter((long) (roundTripMillis * 1e6 + bytes / bytesPerSecond * 1e9));
      }
    }
    return largest;
  }

  @Test
  void distantPeerGetsEightMebibytes() {
    assertEquals(8 << 20, largestWindow(150, 125e6));
  }

  @Test
  void nearbyPeerCostsLittleMemory() {
    assertTrue(largestWindow(0.5, 125e6) < 1 << 20);
  }

  @ParameterizedTest
  @ValueSource(doubles = {1e5, 3e5, 1e6, 3e6})
  void slowLinkQueuesLessThanThreeSecondsOfData(double bytesPerSecond) {
    assertTrue(largestWindow(150, bytesPerSecond) < 3 * bytesPerSecond);
  }
}

package dev.swarm.worker.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SocketActivationGuardTest {
  @ParameterizedTest
  @CsvSource({
    "active, inactive, 5, false, true",
    "active, deactivating, 5, true, true",
    "active, active, 5, true, false",
    "active, activating, 5, false, false",
    "active, failed, 5, false, false",
    "active, inactive, 0, false, false",
    "active, inactive, 5, true, false",
    "inactive, inactive, 5, false, false"
  })
  void onlyAServiceThatWasStoppedBehindAListeningSocketIsLeftAlone(
      String socket, String service, long startedAt, boolean hasPidFile, boolean expected) {
    String answer =
        "ActiveState=%s\n\nActiveState=%s\nInactiveExitTimestampMonotonic=%d\n"
            .formatted(socket, service, startedAt);

    assertEquals(expected, SocketActivationGuard.isStopped(answer, hasPidFile));
  }
}

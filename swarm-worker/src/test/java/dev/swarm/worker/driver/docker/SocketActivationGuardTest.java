package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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

  @Test
  void listenerIsOpenUntilItsProcessClosesIt(@TempDir Path run) throws IOException {
    Path pidFile = Files.writeString(run.resolve("pid"), "" + ProcessHandle.current().pid());
    Path socket = run.resolve("sock");
    EngineListener listener;
    try (ServerSocketChannel engine = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      engine.bind(UnixDomainSocketAddress.of(socket));
      listener = EngineListener.find(pidFile, socket).orElseThrow();
      assertTrue(listener.isOpen());
    }
    assertFalse(listener.isOpen());
    assertEquals(Optional.empty(), EngineListener.find(pidFile, socket));
  }
}

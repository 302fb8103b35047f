package dev.swarm.cli.connection;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class DaemonErrorExceptionTest {
  @Test
  void anErrorThatNamesTheAdvertiseFlagNeedsNoSecondHint() {
    String docker = "could not find the system's IP address";
    assertTrue(new DaemonErrorException(400, docker).needsAdvertiseAddressHint());
    assertFalse(
        new DaemonErrorException(400, docker + " - specify one with --advertise-addr")
            .needsAdvertiseAddressHint());
  }
}

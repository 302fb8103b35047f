package dev.swarm.core.base.io;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionErrorTest {
  @ParameterizedTest
  @CsvSource({
    "UNKNOWN_NODE, node not registered",
    "UNKNOWN_NODE, heartbeats to the manager failed: NOT_FOUND: node not registered",
    "COPY_OF_NODE, the machine at 192.0.2.2 is a copy of node a",
    "UNIMPLEMENTED, UNIMPLEMENTED: unknown service",
    "UNREACHABLE, UNAVAILABLE: io exception",
    "UNREACHABLE, UNAVAILABLE: Connection closed while performing TLS negotiation",
    "OTHER, UNAVAILABLE: this manager lost its connection to the leader (io exception)"
  })
  void aManagersTextIsDecodedAndKeepsItsKindAfterAPrefix(SessionError.Kind kind, String text) {
    assertEquals(
        new SessionError(kind, "ended: " + text), SessionError.decode(text).withPrefix("ended: "));
  }
}

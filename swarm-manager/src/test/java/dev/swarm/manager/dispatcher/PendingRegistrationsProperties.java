package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;

class PendingRegistrationsProperties {
  private static final Duration TIMEOUT = HeartbeatTiming.of(5, Duration.ZERO).timeout();
  private static final NodeId NODE = new NodeId("n");

  @Property
  void registrationDeadlineIsExtendedWhileManyNodesAreStillReconnecting(
      @ForAll @LongRange(min = 15, max = 200) long returnSeconds) {
    PendingRegistrations pending = new PendingRegistrations();
    pending.expect(NODE, TIMEOUT);
    int seconds = 1;
    while (pending
        .advance(
            Duration.ofSeconds(1),
            PendingRegistrations.MASS_RETURN_SESSIONS_MIN + (int) Math.min(seconds, returnSeconds))
        .isEmpty()) {
      seconds++;
    }
    Duration quiet = PendingRegistrations.QUIET_BEFORE_END;
    assertEquals(
        Math.min(
            returnSeconds + quiet.toSeconds(), PendingRegistrations.MASS_RETURN_MAX.toSeconds()),
        seconds);
  }

  @Property
  void nodeTimesOutUnlessItRegisters(
      @ForAll @LongRange(min = 1, max = 2800) long millis, @ForAll boolean registers) {
    PendingRegistrations pending = new PendingRegistrations();
    pending.expect(NODE, TIMEOUT);
    assertEquals(List.of(), pending.advance(Duration.ofMillis(millis), 0));
    assertEquals(Map.of(NODE, TIMEOUT.minusMillis(millis)), pending.left());
    if (registers) {
      pending.registered(NODE);
    }
    assertEquals(registers ? List.of() : List.of(NODE), pending.advance(TIMEOUT, 0));
  }
}

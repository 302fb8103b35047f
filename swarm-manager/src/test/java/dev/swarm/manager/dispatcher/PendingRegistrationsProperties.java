package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

  private static Duration awaited(PendingRegistrations pendingRegistrations) {
    Duration time = Duration.ZERO;
    while (pendingRegistrations.takeTimedOut(TIMEOUT).isEmpty()
        && !pendingRegistrations.ends(HeartbeatTimeoutChecker.REGISTER_WITHIN)) {
      pendingRegistrations.advance(HeartbeatTimeoutChecker.CHECK_INTERVAL);
      time = time.plus(HeartbeatTimeoutChecker.CHECK_INTERVAL);
    }
    return time;
  }

  @Property
  void registrationDeadlineIsExtendedWhileManyNodesAreStillReconnecting(
      @ForAll @LongRange(min = 15, max = 200) long returnSeconds, @ForAll boolean ageIsKnown) {
    PendingRegistrations pending = new PendingRegistrations();
    pending.storeLeaderReport(ageIsKnown ? Map.of(NODE, Duration.ZERO) : Map.of(), 0);
    pending.begin(0);
    int seconds = 0;
    while (pending.takeTimedOut(TIMEOUT).isEmpty()
        && !pending.ends(HeartbeatTimeoutChecker.REGISTER_WITHIN)) {
      pending.advance(Duration.ofSeconds(1));
      seconds++;
      pending.countSessions(
          PendingRegistrations.MASS_RETURN_SESSIONS_MIN + (int) Math.min(seconds, returnSeconds));
    }
    Duration quiet =
        ageIsKnown ? PendingRegistrations.RECONNECT_WITHIN : PendingRegistrations.QUIET_BEFORE_END;
    assertEquals(
        Math.min(
            returnSeconds + quiet.toSeconds(), PendingRegistrations.MASS_RETURN_MAX.toSeconds()),
        seconds);
  }

  @Property
  void newLeaderThatKnowsLastHeartbeatWaitsAtMostTimeoutPlusReconnectTime(
      @ForAll @LongRange(max = 2700) long silentMillis,
      @ForAll @LongRange(max = 8000) long withoutLeaderMillis) {
    PendingRegistrations pendingRegistrations = new PendingRegistrations();
    pendingRegistrations.storeLeaderReport(Map.of(NODE, Duration.ofMillis(silentMillis)), 0);
    pendingRegistrations.begin(Duration.ofMillis(withoutLeaderMillis).toNanos());
    Duration time = awaited(pendingRegistrations);
    assertTrue(time.compareTo(PendingRegistrations.RECONNECT_WITHIN) >= 0, time::toString);
    assertTrue(
        time.compareTo(TIMEOUT.plus(PendingRegistrations.RECONNECT_WITHIN).plusMillis(100)) <= 0);
  }

  @Property
  void nodeGetsFullTimeToRegisterIfOldLeaderSentNoRecentHeartbeatData(
      @ForAll @LongRange(min = 8001, max = 1 << 20) long age) {
    PendingRegistrations unheard = new PendingRegistrations();
    unheard.begin(0);
    PendingRegistrations old = new PendingRegistrations();
    old.storeLeaderReport(Map.of(NODE, TIMEOUT), 0);
    old.begin(Duration.ofMillis(age).toNanos());
    for (PendingRegistrations pendingRegistrations : List.of(unheard, old)) {
      assertTrue(
          awaited(pendingRegistrations).compareTo(HeartbeatTimeoutChecker.REGISTER_WITHIN) > 0);
      assertTrue(pendingRegistrations.isOver());
    }
  }

  @Property
  void nodeThatRegistersDoesNotTimeOut(@ForAll @LongRange(max = 2700) long silentMillis) {
    PendingRegistrations pendingRegistrations = new PendingRegistrations();
    pendingRegistrations.storeLeaderReport(Map.of(NODE, Duration.ofMillis(silentMillis)), 0);
    pendingRegistrations.begin(0);
    pendingRegistrations.advance(PendingRegistrations.RECONNECT_WITHIN);
    assertEquals(
        Map.of(NODE, PendingRegistrations.RECONNECT_WITHIN.plusMillis(silentMillis)),
        pendingRegistrations.silences(Duration.ZERO));
    pendingRegistrations.registered(NODE);
    pendingRegistrations.advance(TIMEOUT);
    assertEquals(List.of(), pendingRegistrations.takeTimedOut(TIMEOUT));
    assertFalse(pendingRegistrations.isOver());
  }
}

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

/** Property tests of the deadlines for nodes to register with a new leader. */
class AwaitedProperties {
  private static final Duration TIMEOUT = HeartbeatPlan.of(5, Duration.ZERO).timeout();
  private static final NodeId NODE = new NodeId("n");

  /** Returns the time until the node times out or the registration period ends. */
  private static Duration awaited(Awaited awaited) {
    Duration time = Duration.ZERO;
    while (awaited.silent(TIMEOUT).isEmpty() && !awaited.ends(Liveness.REGISTER_WITHIN)) {
      awaited.pass(Liveness.LOOK_EVERY);
      time = time.plus(Liveness.LOOK_EVERY);
    }
    return time;
  }

  @Property
  void recentlyActiveNodeGetsReconnectTimePlusAtMostOneTimeout(
      @ForAll @LongRange(max = 2700) long silentMillis,
      @ForAll @LongRange(max = 8000) long withoutLeaderMillis) {
    Awaited awaited = new Awaited();
    awaited.leaderSaid(Map.of(NODE, Duration.ofMillis(silentMillis)), 0);
    awaited.begin(Duration.ofMillis(withoutLeaderMillis).toNanos());
    Duration time = awaited(awaited);
    assertTrue(time.compareTo(Awaited.RETURN_WITHIN) >= 0, time::toString);
    assertTrue(time.compareTo(TIMEOUT.plus(Awaited.RETURN_WITHIN).plusMillis(100)) <= 0);
  }

  @Property
  void nodeWithoutRecentLeaderReportGetsFullRegistrationTime(
      @ForAll @LongRange(min = 8001, max = 1 << 20) long age) {
    Awaited unheard = new Awaited();
    unheard.begin(0);
    Awaited old = new Awaited();
    old.leaderSaid(Map.of(NODE, TIMEOUT), 0);
    old.begin(Duration.ofMillis(age).toNanos());
    for (Awaited awaited : List.of(unheard, old)) {
      assertTrue(awaited(awaited).compareTo(Liveness.REGISTER_WITHIN) > 0);
      assertTrue(awaited.isOver());
    }
  }

  @Property
  void nodeThatRegistersDoesNotTimeOut(@ForAll @LongRange(max = 2700) long silentMillis) {
    Awaited awaited = new Awaited();
    awaited.leaderSaid(Map.of(NODE, Duration.ofMillis(silentMillis)), 0);
    awaited.begin(0);
    awaited.pass(Awaited.RETURN_WITHIN);
    assertEquals(
        Map.of(NODE, Awaited.RETURN_WITHIN.plusMillis(silentMillis)),
        awaited.silences(Duration.ZERO));
    awaited.comes(NODE);
    awaited.pass(TIMEOUT);
    assertEquals(List.of(), awaited.silent(TIMEOUT));
    assertFalse(awaited.isOver());
  }
}

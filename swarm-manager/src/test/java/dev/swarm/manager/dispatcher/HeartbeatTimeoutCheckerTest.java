package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.port.StreamReceiver;
import docker.swarmkit.v1.SessionMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

class HeartbeatTimeoutCheckerTest {
  private static final HeartbeatTiming PLAN = HeartbeatTiming.of(1, Duration.ZERO);
  private static final NodeId NODE = new NodeId("n");
  private static final NodeId RELAY = new NodeId("follower");
  private static final long LOOK_MILLIS = HeartbeatTimeoutChecker.CHECK_INTERVAL.toMillis();
  private static final long TIMEOUT_MILLIS = PLAN.timeout().toMillis();
  private static final long STOCK_MILLIS = PLAN.dockerEngineTimeout().toMillis();

  /** The longest gap between checks that is not a pause. */
  private static final long IN_TIME_MILLIS = LOOK_MILLIS + PauseDetector.LATE.toMillis();

  private static final long REGISTER_MILLIS = HeartbeatTimeoutChecker.REGISTER_WITHIN.toMillis();

  private long nowMillis = 1000;
  private long suspendedMillis;
  private long raftRepliesUntil = Long.MAX_VALUE;

  private boolean relayIsHeard = true;
  private PauseDetector pauses = pauses();
  private final AgentSession ours = session(true);
  private final AgentSession stock = session(false);

  private long nanos() {
    return Duration.ofMillis(nowMillis).toNanos();
  }

  private Instant time() {
    return Instant.EPOCH.plusMillis(nowMillis + suspendedMillis);
  }

  private PauseDetector pauses() {
    return new PauseDetector(HeartbeatTimeoutChecker.CHECK_INTERVAL, nanos(), time());
  }

  private AgentSession session(boolean isOurAgent) {
    return session(isOurAgent, RELAY);
  }

  private AgentSession session(boolean isOurAgent, NodeId relay) {
    StreamReceiver<SessionMessage> nobody =
        new StreamReceiver<>() {
          @Override
          public void next(SessionMessage message) {}

          @Override
          public void closed(String cause) {}
        };
    return new AgentSession(NODE, "s", "192.0.2.1", relay, isOurAgent, PLAN, nanos(), nobody);
  }

  private boolean downAfter(AgentSession session, long millis) {
    nowMillis += millis;
    return !HeartbeatTimeoutChecker.findTimedOut(
            List.of(session),
            pauses.measure(HeartbeatTimeoutChecker.CHECK_INTERVAL, nanos(), time()),
            id -> relayIsHeard,
            id -> Optional.of(Duration.ofMillis(Math.max(0, nowMillis - raftRepliesUntil))))
        .isEmpty();
  }

  private void heard(AgentSession session) {
    session.recordHeartbeat(PLAN, nanos());
    assertEquals(false, downAfter(session, 0));
  }

  /**
   * Runs checks at the normal interval until the node is Down, and returns the elapsed
   * milliseconds.
   */
  private long lives(AgentSession session) {
    long from = nowMillis;
    while (!downAfter(session, LOOK_MILLIS)) {
      assertTrue(nowMillis - from < 60_000, "it never dies");
    }
    return nowMillis - from;
  }

  @Example
  void nodeWithoutHeartbeatsIsDownAfterTimeout() {
    assertEquals(TIMEOUT_MILLIS + LOOK_MILLIS, lives(ours));
    heard(stock);
    assertEquals(STOCK_MILLIS + LOOK_MILLIS, lives(stock));
  }

  @Example
  void nodeTimeoutIsExtendedIfTheManagerForwardingItsHeartbeatsIsUnresponsive() {
    relayIsHeard = false;
    assertEquals(REGISTER_MILLIS + TIMEOUT_MILLIS + LOOK_MILLIS, lives(ours));
    assertEquals(REGISTER_MILLIS + STOCK_MILLIS + LOOK_MILLIS, lives(stock));
    assertEquals(TIMEOUT_MILLIS + LOOK_MILLIS, lives(session(true, NodeId.NONE)));
    assertEquals(TIMEOUT_MILLIS + LOOK_MILLIS, lives(session(true, NODE)), "the relay's own");

    relayIsHeard = true;
    heard(ours);
    assertEquals(TIMEOUT_MILLIS + LOOK_MILLIS, lives(ours));
  }

  @Example
  void eachHeartbeatResetsTimeout() {
    for (int i = 0; i < 10; i++) {
      for (long silent = 0; silent < TIMEOUT_MILLIS; silent += LOOK_MILLIS) {
        assertEquals(false, downAfter(ours, LOOK_MILLIS));
      }
      ours.recordHeartbeat(PLAN, nanos());
    }
  }

  @Example
  void failedManagerIsDownATimeoutAfterItsLastRaftReply() {
    ours.besideManager = true;
    raftRepliesUntil = nowMillis + 1500;
    assertEquals(1500 + 200 + TIMEOUT_MILLIS + LOOK_MILLIS, lives(ours));
  }

  @Example
  void raftRepliesDoNotHideAHungAgent() {
    ours.besideManager = true;
    assertEquals(2 * ours.period().toMillis() + TIMEOUT_MILLIS + LOOK_MILLIS, lives(ours));
  }

  @Example
  void managerPauseResetsAllTimeouts() {
    assertEquals(false, downAfter(ours, IN_TIME_MILLIS + 1));
    assertEquals(TIMEOUT_MILLIS + LOOK_MILLIS, lives(ours));
    heard(stock);
    assertEquals(false, downAfter(stock, IN_TIME_MILLIS + 1));
    assertEquals(STOCK_MILLIS + LOOK_MILLIS, lives(stock));
  }

  @Example
  void longManagerPauseGivesAgentsTimeToRegisterAgain() {
    assertEquals(false, downAfter(ours, 600_000));
    assertEquals(REGISTER_MILLIS + LOOK_MILLIS, lives(ours));
    heard(stock);
    assertEquals(false, downAfter(stock, 600_000));
    assertEquals(REGISTER_MILLIS + LOOK_MILLIS, lives(stock));
  }

  @Example
  void systemSuspendIsDetectedByWallClock() {
    assertEquals(false, downAfter(ours, TIMEOUT_MILLIS));
    suspendedMillis = 3_600_000;
    assertEquals(false, downAfter(ours, LOOK_MILLIS));
    assertEquals(REGISTER_MILLIS + LOOK_MILLIS, lives(ours));
  }

  @Example
  void backwardClockJumpDoesNotAffectTimeout() {
    suspendedMillis = -3_600_000;
    assertEquals(TIMEOUT_MILLIS + LOOK_MILLIS, lives(ours));
  }

  /** Every check is late, but not late enough to be a pause. */
  @Example
  void lateCheckCountsAtMostTwoCheckIntervalsTowardHeartbeatTimeout() {
    long looks = 0;
    while (!downAfter(ours, IN_TIME_MILLIS)) {
      looks++;
    }
    assertEquals(TIMEOUT_MILLIS / (2 * LOOK_MILLIS), looks);
  }

  /**
   * A node is Down exactly when the manager ran for a full timeout without a pause or heartbeat.
   */
  @Property
  void timeoutExcludesTimeInWhichManagerWasPaused(@ForAll @Size(max = 60) List<Step> steps) {
    pauses = pauses();
    ours.recordHeartbeat(PLAN, nanos());
    downAfter(ours, 0);
    long silentMillis = 0;
    for (Step step : steps) {
      if (step.beats) {
        ours.recordHeartbeat(PLAN, nanos() + Duration.ofMillis(step.gapMillis).toNanos());
      }
      boolean down = downAfter(ours, step.gapMillis);
      if (step.gapMillis > TIMEOUT_MILLIS) {
        silentMillis = TIMEOUT_MILLIS - REGISTER_MILLIS;
      } else if (step.beats || step.gapMillis > IN_TIME_MILLIS) {
        silentMillis = 0;
      } else {
        silentMillis += Math.min(step.gapMillis, 2 * LOOK_MILLIS);
      }
      assertEquals(silentMillis > TIMEOUT_MILLIS, down);
    }
  }

  enum Step {
    LOOK(LOOK_MILLIS, false),
    BEAT(LOOK_MILLIS, true),
    SLOW(IN_TIME_MILLIS, false),
    SLOWER(LOOK_MILLIS + 50, false),
    PAUSE(IN_TIME_MILLIS + 1, false),
    LONG_PAUSE(30_000, false);

    private final long gapMillis;
    private final boolean beats;

    Step(long gapMillis, boolean beats) {
      this.gapMillis = gapMillis;
      this.beats = beats;
    }
  }
}

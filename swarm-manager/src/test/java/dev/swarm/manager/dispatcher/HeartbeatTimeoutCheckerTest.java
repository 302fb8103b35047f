package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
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
  private static final long CHECK_MILLIS = HeartbeatTimeoutChecker.CHECK_INTERVAL.toMillis();
  private static final long TIMEOUT_MILLIS = PLAN.timeout().toMillis();
  private static final long DOCKER_ENGINE_MILLIS = PLAN.dockerEngineTimeout().toMillis();

  /** The longest gap between checks that is not a pause. */
  private static final long IN_TIME_MILLIS = CHECK_MILLIS + PauseDetector.LATE.toMillis();

  private static final long REGISTER_MILLIS = HeartbeatTimeoutChecker.REGISTER_WITHIN.toMillis();

  private long nowMillis = 1000;
  private long suspendedMillis;
  private long raftRepliesUntil = Long.MAX_VALUE;

  private boolean relayConnected = true;
  private PauseDetector pauses = pauses();
  private final AgentSession nativeSession = session(true);
  private final AgentSession dockerSession = session(false);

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
            id -> relayConnected,
            id -> Optional.of(Duration.ofMillis(Math.max(0, nowMillis - raftRepliesUntil))))
        .isEmpty();
  }

  private void receiveHeartbeat(AgentSession session) {
    session.recordHeartbeat(PLAN, nanos());
    assertEquals(false, downAfter(session, 0));
  }

  /**
   * Runs checks at the normal interval until the node is Down, and returns the elapsed
   * milliseconds.
   */
  private long lives(AgentSession session) {
    long from = nowMillis;
    while (!downAfter(session, CHECK_MILLIS)) {
      assertTrue(nowMillis - from < 60_000, "it never dies");
    }
    return nowMillis - from;
  }

  @Example
  void nodeWithoutHeartbeatsIsDownAfterTimeout() {
    assertEquals(TIMEOUT_MILLIS + CHECK_MILLIS, lives(nativeSession));
    receiveHeartbeat(dockerSession);
    assertEquals(DOCKER_ENGINE_MILLIS + CHECK_MILLIS, lives(dockerSession));
  }

  @Example
  void nodeTimeoutIsExtendedIfTheManagerForwardingItsHeartbeatsIsUnresponsive() {
    relayConnected = false;
    assertEquals(REGISTER_MILLIS + TIMEOUT_MILLIS + CHECK_MILLIS, lives(nativeSession));
    assertEquals(REGISTER_MILLIS + DOCKER_ENGINE_MILLIS + CHECK_MILLIS, lives(dockerSession));
    assertEquals(TIMEOUT_MILLIS + CHECK_MILLIS, lives(session(true, NodeId.NONE)));
    assertEquals(TIMEOUT_MILLIS + CHECK_MILLIS, lives(session(true, NODE)), "the relay's own");

    relayConnected = true;
    receiveHeartbeat(nativeSession);
    assertEquals(TIMEOUT_MILLIS + CHECK_MILLIS, lives(nativeSession));
  }

  @Example
  void eachHeartbeatResetsTimeout() {
    for (int i = 0; i < 10; i++) {
      for (long silent = 0; silent < TIMEOUT_MILLIS; silent += CHECK_MILLIS) {
        assertEquals(false, downAfter(nativeSession, CHECK_MILLIS));
      }
      nativeSession.recordHeartbeat(PLAN, nanos());
    }
  }

  @Example
  void failedManagerIsDownATimeoutAfterItsLastRaftReply() {
    nativeSession.viaLocalManager = true;
    raftRepliesUntil = nowMillis + 1500;
    assertEquals(1500 + 200 + TIMEOUT_MILLIS + CHECK_MILLIS, lives(nativeSession));
  }

  @Example
  void raftRepliesDoNotHideAHungAgent() {
    nativeSession.viaLocalManager = true;
    assertEquals(
        2 * nativeSession.period().toMillis() + TIMEOUT_MILLIS + CHECK_MILLIS,
        lives(nativeSession));
  }

  @Example
  void managerPauseResetsAllTimeouts() {
    assertEquals(false, downAfter(nativeSession, IN_TIME_MILLIS + 1));
    assertEquals(TIMEOUT_MILLIS + CHECK_MILLIS, lives(nativeSession));
    receiveHeartbeat(dockerSession);
    assertEquals(false, downAfter(dockerSession, IN_TIME_MILLIS + 1));
    assertEquals(DOCKER_ENGINE_MILLIS + CHECK_MILLIS, lives(dockerSession));
  }

  @Example
  void longManagerPauseGivesAgentsTimeToRegisterAgain() {
    assertEquals(false, downAfter(nativeSession, 600_000));
    assertEquals(REGISTER_MILLIS + CHECK_MILLIS, lives(nativeSession));
    receiveHeartbeat(dockerSession);
    assertEquals(false, downAfter(dockerSession, 600_000));
    assertEquals(REGISTER_MILLIS + CHECK_MILLIS, lives(dockerSession));
  }

  @Example
  void systemSuspendIsDetectedByWallClock() {
    assertEquals(false, downAfter(nativeSession, TIMEOUT_MILLIS));
    suspendedMillis = 3_600_000;
    assertEquals(false, downAfter(nativeSession, CHECK_MILLIS));
    assertEquals(REGISTER_MILLIS + CHECK_MILLIS, lives(nativeSession));
  }

  @Example
  void backwardClockJumpDoesNotAffectTimeout() {
    suspendedMillis = -3_600_000;
    assertEquals(TIMEOUT_MILLIS + CHECK_MILLIS, lives(nativeSession));
  }

  /** Every check is late, but not late enough to be a pause. */
  @Example
  void lateCheckCountsAtMostTwoCheckIntervalsTowardHeartbeatTimeout() {
    long checks = 0;
    while (!downAfter(nativeSession, IN_TIME_MILLIS)) {
      checks++;
    }
    assertEquals(TIMEOUT_MILLIS / (2 * CHECK_MILLIS), checks);
  }

  /**
   * A node is Down exactly when the manager ran for a full timeout without a pause or heartbeat.
   */
  @Property
  void timeoutExcludesTimeInWhichManagerWasPaused(@ForAll @Size(max = 60) List<Step> steps) {
    pauses = pauses();
    nativeSession.recordHeartbeat(PLAN, nanos());
    downAfter(nativeSession, 0);
    long silentMillis = 0;
    for (Step step : steps) {
      if (step.heartbeats) {
        nativeSession.recordHeartbeat(PLAN, nanos() + Duration.ofMillis(step.gapMillis).toNanos());
      }
      boolean down = downAfter(nativeSession, step.gapMillis);
      if (step.gapMillis > TIMEOUT_MILLIS) {
        silentMillis = TIMEOUT_MILLIS - REGISTER_MILLIS;
      } else if (step.heartbeats || step.gapMillis > IN_TIME_MILLIS) {
        silentMillis = 0;
      } else {
        silentMillis += Math.min(step.gapMillis, 2 * CHECK_MILLIS);
      }
      assertEquals(silentMillis > TIMEOUT_MILLIS, down);
    }
  }

  enum Step {
    LOOK(CHECK_MILLIS, false),
    BEAT(CHECK_MILLIS, true),
    SLOW(IN_TIME_MILLIS, false),
    SLOWER(CHECK_MILLIS + 50, false),
    PAUSE(IN_TIME_MILLIS + 1, false),
    LONG_PAUSE(30_000, false);

    private final long gapMillis;
    private final boolean heartbeats;

    Step(long gapMillis, boolean heartbeats) {
      this.gapMillis = gapMillis;
      this.heartbeats = heartbeats;
    }
  }
}

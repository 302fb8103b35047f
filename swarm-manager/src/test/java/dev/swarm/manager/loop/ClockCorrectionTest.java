package dev.swarm.manager.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.raft.MemoryLog;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader whose clock was ten years ahead and is then corrected. */
class ClockCorrectionTest {
  private static final Duration ERROR = Duration.ofDays(3650);

  private final VirtualTime time = new VirtualTime();
  private final MemoryLog log = new MemoryLog(new Peer("m", "m:2377"), time::execute);
  private final ClusterStateMachine follower =
      new ClusterStateMachine(new Faults(), (snapshot, _) -> {});
  private Duration ahead = Duration.ZERO;

  private final Clock clock =
      new Clock() {
        @Override
        public Instant now() {
          return time.now().plus(ahead);
        }

        @Override
        public long nanoTime() {
          return time.nanoTime();
        }
      };

  private final ReplicatedLog replicated =
      (ReplicatedLog)
          Proxy.newProxyInstance(
              ReplicatedLog.class.getClassLoader(),
              new Class<?>[] {ReplicatedLog.class},
              (_, method, arguments) -> {
                if (method.getName().equals("propose")) {
                  follower.committed((byte[]) arguments[0]);
                }
                return method.invoke(log, arguments);
              });

  private final ControlLoop control =
      new ControlLoop(replicated, time, clock, () -> "id", Controllers.ALL);

  private void runWithTheWrongClock() {
    log.start(control.stateMachine());
    time.passMillis(50);
    var object =
        docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(FeatureLevel.known()).build();
    Change create = new Change.PutCluster(new Cluster("c", Meta.NONE, object));
    var _ = control.submit((snapshot, context) -> Verdict.accept(List.of(create), _ -> true));
    time.pass(Duration.ofMinutes(1));
    ahead = ERROR;
    time.pass(Duration.ofMinutes(2));
    ahead = Duration.ZERO;
    assertTrue(isAhead());
  }

  private boolean isAhead() {
    return control.snapshot().at().isAfter(time.now());
  }

  private Cluster cluster() {
    return control.snapshot().cluster().orElseThrow();
  }

  @Test
  void idleLeaderReturnsToItsClockAndKeepsRotatingKeys() {
    runWithTheWrongClock();
    long keys = cluster().object().getEncryptionKeyLamportClock();

    time.pass(Duration.ofMinutes(10));

    assertFalse(isAhead());
    assertTrue(cluster().meta().updatedAt().isBefore(time.now()));
    assertEquals(keys, cluster().object().getEncryptionKeyLamportClock());
    time.pass(Duration.ofHours(12));
    assertNotEquals(keys, cluster().object().getEncryptionKeyLamportClock());
    assertFalse(isAhead());
    assertEquals(control.snapshot().cluster(), follower.snapshot().cluster());
  }

  @Test
  void clockThatIsBrieflyBehindChangesNothing() {
    runWithTheWrongClock();
    Cluster before = cluster();

    time.pass(Duration.ofMinutes(4));
    ahead = ERROR;
    time.pass(Duration.ofHours(1));

    assertEquals(before, cluster());
  }

  @Test
  void clockFromBeforeTheSwarmsCreationIsNotFollowed() {
    runWithTheWrongClock();
    Cluster before = cluster();
    ahead = ERROR.negated();

    time.pass(Duration.ofHours(1));

    assertEquals(before, cluster());
  }
}

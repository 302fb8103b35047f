package dev.swarm.manager.report.health;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.swarm.core.report.health.ObjectStates;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.StateReport;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class StateCacheTest {
  private final VirtualTime time = new VirtualTime();
  private final StateCache cache = new StateCache(ObjectStates::of, time);

  @Test
  void clientsShareAReportOnlyForAMoment() {
    StateReport first = cache.of(Snapshot.EMPTY);
    assertSame(first, cache.of(Snapshot.EMPTY));

    time.pass(Duration.ofSeconds(1));
    assertNotSame(first, cache.of(Snapshot.EMPTY));
  }
}

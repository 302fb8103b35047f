package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class HeartbeatTimingProperties {
  private static final int NODES_MAX = 1_000_000;
  private static final long CUT_MILLIS = 2300;
  private static final long CUT_STOCK_MILLIS = 3400;

  private static HeartbeatTiming adapted(int nodes) {
    return HeartbeatTiming.of(nodes, Duration.ZERO);
  }

  private static HeartbeatTiming asked(int millis) {
    return HeartbeatTiming.of(10, Duration.ofMillis(millis));
  }

  @Property
  void totalHeartbeatRateStaysWithinLimit(@ForAll @IntRange(max = NODES_MAX) int nodes) {
    long beatsMilli = nodes * 1000L;
    long budget = HeartbeatTiming.HEARTBEATS_PER_SECOND_MAX * adapted(nodes).period().toMillis();
    assertTrue(beatsMilli <= budget, () -> nodes + " nodes: " + adapted(nodes));
  }

  @Property
  void synchronizingHeartbeatsAcrossAgentsChangesThePeriodOnlySlightly(
      @ForAll @IntRange(max = NODES_MAX) int nodes, @ForAll long nowNanos) {
    HeartbeatTiming plan = adapted(nodes);
    Duration shortenedBy = plan.period().minus(plan.alignedPeriod(nowNanos));
    assertTrue(shortenedBy.compareTo(Duration.ofMillis(-60)) >= 0);
    assertTrue(shortenedBy.compareTo(HeartbeatTiming.TICK_MAX.multipliedBy(3).dividedBy(2)) < 0);
    assertTrue(shortenedBy.compareTo(plan.period().dividedBy(3)) <= 0);
  }

  @Property
  void agentsOfALargeClusterNeverGetASmallClustersPeriod(
      @ForAll @IntRange(min = 801, max = 1200) int nodes, @ForAll long nowNanos) {
    Duration period = adapted(nodes).alignedPeriod(nowNanos);
    assertTrue(period.compareTo(HeartbeatTiming.SMALL_CLUSTER_PERIOD_MAX) > 0, period::toString);
  }

  @Example
  void oneAdjustedIntervalMakesHeartbeatsOfManyAgentsArriveInBatches() {
    HeartbeatTiming plan = adapted(1000);
    Set<Long> arrivals = new HashSet<>();
    for (int agent = 0; agent < 1000; agent++) {
      long first = plan.period().toNanos() * agent / 1000;
      long second = first + plan.alignedPeriod(first).toNanos();
      arrivals.add(second % plan.period().toNanos());
      assertEquals(plan.period(), plan.alignedPeriod(second));
    }
    assertEquals(plan.period().dividedBy(HeartbeatTiming.TICK_MAX), arrivals.size());
  }

  @Property
  void periodIs300MsOrJustLongEnoughToRespectTheClusterHeartbeatRateLimit(
      @ForAll @IntRange(max = NODES_MAX) int nodes) {
    Duration period = adapted(nodes).period();
    assertTrue(period.toMillis() >= 300, period::toString);
    Duration shorter = period.minusMillis(1);
    boolean tooOften =
        nodes * 1000L > HeartbeatTiming.HEARTBEATS_PER_SECOND_MAX * shorter.toMillis();
    assertTrue(shorter.toMillis() < 300 || tooOften, period::toString);
  }

  @Property
  void configuredPeriodOverridesAdaptivePeriod(
      @ForAll @IntRange(max = NODES_MAX) int nodes,
      @ForAll @IntRange(min = 1, max = 600_000) int millis) {
    Duration asked = Duration.ofMillis(millis);
    HeartbeatTiming plan = HeartbeatTiming.of(nodes, asked);
    assertEquals(asked, plan.period());
    assertEquals(HeartbeatTiming.of(0, asked), plan);
  }

  @Property
  void timeoutsGrowWithTheCluster(
      @ForAll @IntRange(max = NODES_MAX) int a, @ForAll @IntRange(max = NODES_MAX) int b) {
    assertOrdered(adapted(Math.min(a, b)), adapted(Math.max(a, b)));
  }

  @Property
  void timeoutsGrowWithThePeriod(
      @ForAll @IntRange(min = 1, max = 10_000) int a,
      @ForAll @IntRange(min = 1, max = 10_000) int b) {
    assertOrdered(asked(Math.min(a, b)), asked(Math.max(a, b)));
  }

  private static void assertOrdered(HeartbeatTiming less, HeartbeatTiming more) {
    assertTrue(less.period().compareTo(more.period()) <= 0);
    assertTrue(less.timeout().compareTo(more.timeout()) <= 0);
    assertTrue(less.dockerEngineTimeout().compareTo(more.dockerEngineTimeout()) <= 0);
  }

  @Property
  void timeoutCoversShortPartitionAndOneLostHeartbeat(
      @ForAll @IntRange(min = 1, max = 600_000) int millis) {
    HeartbeatTiming plan = asked(millis);
    long heartbeats = millis > 1000 ? 2L * millis : millis;
    assertTrue(plan.timeout().toMillis() > heartbeats + CUT_MILLIS);
    assertTrue(plan.dockerEngineTimeout().toMillis() > heartbeats + CUT_STOCK_MILLIS);
    assertTrue(plan.dockerEngineTimeout().compareTo(plan.timeout()) > 0);
  }

  @Example
  void smallClusterDetectsFailureWithinThreeSeconds() {
    HeartbeatTiming plan = adapted(100);
    assertEquals(Duration.ofMillis(300), plan.period());
    assertTrue(
        plan.timeout().plus(HeartbeatTimeoutChecker.CHECK_INTERVAL).compareTo(Duration.ofSeconds(3))
            < 0);
  }
}

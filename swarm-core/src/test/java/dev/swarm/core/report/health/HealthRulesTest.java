package dev.swarm.core.report.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.health.HealthReport;
import dev.swarm.core.health.HealthReport.Status;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.report.health.ManagerHealth.Answer;
import dev.swarm.core.report.health.ManagerHealth.Disk;
import dev.swarm.core.report.health.ManagerHealth.Trial;
import dev.swarm.core.report.health.NodeHealth.Beat;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class HealthRulesTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final Duration LIFE = Duration.ofDays(90);
  private static final long GIB = 1L << 30;
  private static final Trial QUICK = new Trial(Duration.ofMillis(3), "");
  private static final Trial FAILED = new Trial(Duration.ofSeconds(3), "there is no leader");
  private static final Disk ROOMY = new Disk(50 * GIB, 100 * GIB, 1 << 20);
  private static final Answer WELL = new Answer(QUICK, QUICK, ROOMY);
  private static final Answer LEADERLESS = new Answer(FAILED, FAILED, ROOMY);

  /** A test case; {@code words} are phrases of its only problem, or empty if it has no problem. */
  record Row(String name, HealthFacts facts, Status status, String... words) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static ManagerHealth manager(String name, Answer answer) {
    return new ManagerHealth(
        name, name, name + ":2377", name.equals("m1"), Optional.of(answer), "");
  }

  private static ManagerHealth unresponsive(String name) {
    return new ManagerHealth(
        name, name, name + ":2377", false, Optional.empty(), "connection refused");
  }

  private static List<ManagerHealth> three() {
    return List.of(manager("m1", WELL), manager("m2", WELL), manager("m3", WELL));
  }

  private static NodeHealth node(Node.State state, boolean drained, boolean away, Beat heartbeat) {
    return node(state, drained, away, heartbeat, NOW.plus(Duration.ofDays(60)));
  }

  private static NodeHealth node(
      Node.State state, boolean drained, boolean away, Beat heartbeat, Instant until) {
    return new NodeHealth(
        new NodeId("id1"),
        "w1",
        state,
        NOW.minusSeconds(300),
        drained,
        away,
        Optional.of(heartbeat),
        Optional.of(until),
        LIFE,
        List.of(),
        "",
        Optional.empty(),
        false);
  }

  private static Beat heartbeat(int clockAheadMillis) {
    return new Beat(
        Duration.ofMillis(100), Optional.of(Duration.ofMillis(clockAheadMillis)), List.of());
  }

  private static HealthFacts facts(List<ManagerHealth> managers) {
    return facts(managers, List.of(), List.of(), List.of(), List.of());
  }

  private static HealthFacts with(NodeHealth... nodes) {
    return facts(three(), List.of(nodes), List.of(), List.of(), List.of());
  }

  private static HealthFacts with(PendingTasks tasks) {
    return facts(three(), List.of(), List.of(tasks), List.of(), List.of());
  }

  private static HealthFacts with(NetworkHealth network) {
    return facts(three(), List.of(), List.of(), List.of(network), List.of());
  }

  private static HealthFacts facts(
      List<ManagerHealth> managers,
      List<NodeHealth> nodes,
      List<PendingTasks> tasks,
      List<NetworkHealth> networks,
      List<String> quarantined) {
    return new HealthFacts(
        NOW,
        managers,
        nodes,
        tasks,
        networks,
        quarantined,
        false,
        Instant.MIN,
        true,
        List.of(),
        List.of(),
        false,
        List.of(),
        NOW,
        Optional.empty(),
        Map.of());
  }

  private static HealthFacts still(boolean holdsStill, Instant tasksStayUntil) {
    return new HealthFacts(
        NOW,
        three(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        holdsStill,
        tasksStayUntil,
        true,
        List.of(),
        List.of(),
        false,
        List.of(),
        NOW,
        Optional.empty(),
        Map.of());
  }

  static Stream<Row> rows() {
    Node.State ready = Node.State.READY;
    Node.State down = Node.State.DOWN;
    Node.State away = Node.State.DISCONNECTED;
    Instant soon = NOW.plus(Duration.ofDays(10));
    return Stream.of(
        new Row("three managers", facts(three()), Status.HEALTHY),
        new Row("one manager", facts(List.of(manager("m1", WELL))), Status.HEALTHY),
        new Row(
            "two managers",
            facts(List.of(manager("m1", WELL), manager("m2", WELL))),
            Status.HEALTHY),
        new Row(
            "one of three silent",
            facts(List.of(manager("m1", WELL), manager("m2", WELL), unresponsive("m3"))),
            Status.DEGRADED,
            "manager m3 (m3:2377) does not respond: connection refused",
            "swarm node demote m3"),
        new Row(
            "two of three silent",
            facts(List.of(manager("m1", LEADERLESS), unresponsive("m2"), unresponsive("m3"))),
            Status.NO_QUORUM,
            "accepts no changes",
            "daemons of m2, m3",
            "--force-new-cluster"),
        new Row(
            "two of three silent, and the last word still good",
            facts(List.of(manager("m1", WELL), unresponsive("m2"), unresponsive("m3"))),
            Status.NO_QUORUM,
            "accepts no changes"),
        new Row(
            "nobody elected",
            facts(
                List.of(
                    manager("m2", LEADERLESS),
                    manager("m3", LEADERLESS),
                    manager("m4", LEADERLESS))),
            Status.NO_QUORUM,
            "no leader",
            "reach each other"),
        new Row("not let in yet", facts(List.of()), Status.NO_QUORUM, "swarm info"),
        new Row(
            "one cut off from the leader",
            facts(List.of(manager("m1", WELL), manager("m2", WELL), manager("m3", LEADERLESS))),
            Status.DEGRADED,
            "manager m3 responds",
            "there is no leader"),
        new Row(
            "a slow disk",
            facts(
                List.of(
                    manager(
                        "m1", new Answer(QUICK, new Trial(Duration.ofMillis(2500), ""), ROOMY)))),
            Status.DEGRADED,
            "took 2.5 s",
            "slow disk"),
        new Row(
            "a full disk",
            facts(
                List.of(
                    manager(
                        "m1", new Answer(QUICK, QUICK, new Disk(100_000_000, GIB, 5_000_000))))),
            Status.DEGRADED,
            "100.0 MB left",
            "free up space"),
        new Row(
            "no disk",
            facts(List.of(manager("m1", new Answer(QUICK, QUICK, Disk.NONE)))),
            Status.HEALTHY),
        new Row("a node", with(node(ready, false, false, heartbeat(20))), Status.HEALTHY),
        new Row(
            "a node down",
            with(node(down, false, false, heartbeat(0))),
            Status.DEGRADED,
            "node w1 has been down for 5 minutes",
            "swarm node rm w1"),
        new Row(
            "a node that left, and joined again",
            with(node(down, false, false, heartbeat(0)), node(ready, false, false, heartbeat(0))),
            Status.DEGRADED,
            "swarm node rm id1"),
        new Row(
            "a node on a break",
            with(node(away, false, false, heartbeat(0))),
            Status.DEGRADED,
            "the daemon of node w1 was stopped gracefully",
            "start it again"),
        new Row(
            "a node down that is to rest",
            with(node(down, true, false, heartbeat(0))),
            Status.HEALTHY),
        new Row(
            "an engine away",
            with(node(ready, false, true, heartbeat(0))),
            Status.DEGRADED,
            "engine of node w1 does not respond"),
        new Row(
            "a clock ahead",
            with(node(ready, false, false, heartbeat(7000))),
            Status.DEGRADED,
            "7.0 s ahead of the leader's"),
        new Row(
            "a clock behind",
            with(node(ready, false, false, heartbeat(-90_000))),
            Status.DEGRADED,
            "90 s behind the leader's"),
        new Row(
            "a certificate not renewed",
            with(node(ready, false, false, heartbeat(0), soon)),
            Status.DEGRADED,
            "expires in 10 days",
            "should have been renewed"),
        new Row(
            "a certificate ended",
            with(node(ready, false, false, heartbeat(0), NOW.minusSeconds(1))),
            Status.DEGRADED,
            "has expired",
            "swarm node readmit --expired"),
        new Row(
            "tasks nobody can take",
            with(new PendingTasks("web", "no suitable node (there are no nodes)", 3, NOW)),
            Status.DEGRADED,
            "service web: 3 tasks are pending: no suitable node (there are no nodes)"),
        new Row(
            "tasks without an address",
            with(new PendingTasks("web", TaskStatus.NO_ADDRESS, 3, NOW)),
            Status.DEGRADED,
            "a larger --subnet"),
        new Row(
            "a task whose fixed address another task still has",
            with(
                new PendingTasks(
                    "web", "waiting for the previous task t to stop on node a", 1, NOW)),
            Status.DEGRADED,
            "on node a; wait for that task to stop, or complete the update that replaces it"),
        new Row(
            "tasks just made",
            with(new PendingTasks("web", "", 3, NOW.minusSeconds(1))),
            Status.HEALTHY),
        new Row(
            "a task nobody looks at",
            with(new PendingTasks("web", "", 1, NOW.minusSeconds(60))),
            Status.DEGRADED,
            "1 task is pending: not scheduled yet"),
        new Row(
            "a network",
            with(new NetworkHealth("n", 3, 12, 253, false, Optional.empty())),
            Status.HEALTHY),
        new Row(
            "a network full",
            with(new NetworkHealth("n", 3, 250, 253, false, Optional.empty())),
            Status.DEGRADED,
            "3 of 253 addresses left"),
        new Row(
            "a network going",
            with(new NetworkHealth("n", 3, 253, 253, true, Optional.empty())),
            Status.HEALTHY),
        new Row(
            "set aside",
            facts(three(), List.of(), List.of(), List.of(), List.of("service web")),
            Status.DEGRADED,
            "service web is quarantined after an internal error"),
        new Row(
            "restored, and not told to go on",
            still(true, Instant.MIN),
            Status.DEGRADED,
            "orchestration is paused",
            "swarm restore --finish"),
        new Row(
            "nodes that vanished together",
            still(false, NOW.plusSeconds(20)),
            Status.DEGRADED,
            "went down together",
            "rescheduled in 20 s"));
  }

  @ParameterizedTest
  @MethodSource("rows")
  void eachClusterFaultSetsTheStatusAndYieldsAtMostOneProblemMessage(Row row) {
    HealthReport report = HealthRules.judge(row.facts());
    assertEquals(row.status(), report.status(), report.problems().toString());
    assertEquals(
        row.words().length == 0 ? 0 : 1, report.problems().size(), report.problems()::toString);
    for (String words : row.words()) {
      assertTrue(report.problems().getFirst().contains(words), report.problems()::toString);
    }
  }

  @Test
  void toleratedManagerFailuresEqualManagerCountMinusMajority() {
    List<Integer> spare = new ArrayList<>();
    for (int managers = 1; managers <= 7; managers++) {
      List<ManagerHealth> all = new ArrayList<>();
      for (int i = 1; i <= managers; i++) {
        all.add(manager("m" + i, WELL));
      }
      spare.add(HealthRules.judge(facts(all)).quorum().spare());
    }
    assertEquals(List.of(0, 0, 1, 1, 2, 2, 3), spare);
  }

  @Test
  void workersThatNeverReachedASoleManagerAreToldItsAddress() {
    NodeHealth lost =
        new NodeHealth(
            new NodeId("id1"),
            "w1",
            Node.State.DOWN,
            NOW,
            false,
            false,
            Optional.empty(),
            Optional.empty(),
            LIFE,
            List.of(),
            "",
            Optional.empty(),
            false);
    HealthFacts sole =
        facts(List.of(manager("m1", WELL)), List.of(lost), List.of(), List.of(), List.of());
    assertTrue(
        HealthRules.judge(sole).problems().getLast().contains("'swarm join --rejoin m1:2377'"));
    assertEquals(1, HealthRules.judge(with(lost)).problems().size());
  }

  @Test
  void lostQuorumNamesTheManagerWithTheNewestLogEvenIfItIsUnlisted() {
    LogPosition longer = new LogPosition("m1", "m1:2377", 2, 90);
    LogPosition laterTerm = new LogPosition("m4", "m4:2377", 3, 80);

    assertTrue(recoveryAdvice(longer).endsWith("(m1:2377)"));
    assertTrue(recoveryAdvice(longer, laterTerm).endsWith("on manager m4 (m4:2377)"));
    assertTrue(recoveryAdvice(laterTerm).endsWith("that lost contact with the leader last"));
  }

  @Test
  void refusedManagerWithoutAQuorumDoesNotAdviseANewCluster() {
    HealthFacts facts =
        facts(List.of(manager("m1", LEADERLESS), unresponsive("m2"), unresponsive("m3")));

    assertEquals(
        List.of(
            "manager m2 no longer accepts this node as a manager: wait until this node has its new"
                + " role, and check the health on that manager"),
        problems(facts, new RaftObservations(List.of(), List.of("m2"), List.of())));
  }

  @Test
  void refusingVoterIsASplitAndNoFailedManager() {
    HealthFacts facts =
        facts(List.of(manager("m1", WELL), manager("m2", WELL), unresponsive("m3")));

    List<String> problems =
        problems(facts, new RaftObservations(List.of(), List.of("m3"), List.of()));

    assertEquals(1, problems.size(), problems::toString);
    assertTrue(problems.getFirst().startsWith("manager m3 is in a forced new cluster"));
    assertTrue(problems.getFirst().contains("stop the daemons of m1, m2; then start one at a"));
  }

  @Test
  void downWorkerIsToldToRejoinOnlyIfEveryManagerHasChangedSince() {
    ClusterFixture cluster = new ClusterFixture();
    cluster.advanceTime(Duration.between(cluster.now(), NOW.minus(Duration.ofHours(1))));
    cluster.node("m1");
    cluster.advanceTime(Duration.ofHours(1));
    cluster.node("m2");
    NodeHealth down = node(Node.State.DOWN, false, false, heartbeat(0));
    ManagerHealth known = manager("m1", WELL);
    ManagerHealth promoted = manager("m2", WELL);

    assertEquals("", NodeHealthRules.rejoin(down, List.of(known, promoted), cluster.snapshot()));
    assertTrue(
        NodeHealthRules.rejoin(down, List.of(promoted), cluster.snapshot())
            .contains("run 'swarm join --rejoin m2:2377'"));
  }

  private static List<String> problems(HealthFacts facts, RaftObservations raft) {
    return HealthRules.diagnose(
            facts,
            Snapshot.EMPTY,
            new HealthProbes(
                facts.at(),
                facts.managers(),
                Optional.empty(),
                List.of(),
                ImageCopies.NONE,
                List.of(),
                raft,
                Map.of()),
            Optional.empty())
        .report()
        .problems();
  }

  private static String recoveryAdvice(LogPosition... logs) {
    HealthFacts facts =
        facts(List.of(manager("m1", LEADERLESS), unresponsive("m2"), unresponsive("m3")));
    return problems(facts, new RaftObservations(List.of(logs), List.of(), List.of())).getFirst();
  }
}

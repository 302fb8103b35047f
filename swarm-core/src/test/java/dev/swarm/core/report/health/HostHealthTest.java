package dev.swarm.core.report.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.FailedPath.Cause;
import dev.swarm.v1.HostMemory;
import dev.swarm.v1.HostReport;
import dev.swarm.v1.NodeStats.Paths;
import dev.swarm.v1.Problem;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NetworkSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the conclusions from the reports in the nodes' heartbeats. */
class HostHealthTest {
  private static final List<String> BLOCKED = List.of("OverlayPathFailed path/blocked");

  private final ClusterFixture cluster = new ClusterFixture();
  private final Map<NodeId, HostReport> reports = new HashMap<>();
  private final Map<NodeId, NodeHealth.Beat> heartbeats = new HashMap<>();
  private final NodeId a = node("a");
  private final NodeId b = node("b");
  private Optional<HealthCheckResult> previous = Optional.empty();

  @BeforeEach
  void waitUntilTheNodesAreLongReady() {
    cluster.advanceTime(Duration.ofHours(1));
  }

  private NodeId node(String name) {
    NodeId id = cluster.makeNativeNode(cluster.node(name));
    Node node = cluster.node(id);
    String address = "192.0.2." + (heartbeats.size() + 1);
    cluster.apply(
        new Change.PutNode(
            node.withDescription(node.description().toBuilder().setDataPathAddr(address).build())));
    lastHeartbeat(id, 0);
    return id;
  }

  private void lastHeartbeat(NodeId node, int secondsAgo) {
    heartbeats.put(
        node, new NodeHealth.Beat(Duration.ofSeconds(secondsAgo), Optional.empty(), List.of()));
  }

  private void change(NodeId node, Consumer<HostReport.Builder> change) {
    HostReport.Builder report =
        reports.getOrDefault(node, HostReport.getDefaultInstance()).toBuilder();
    change.accept(report);
    reports.put(node, report.build());
  }

  private void fail(NodeId from, NodeId to, Cause cause, int seconds) {
    change(
        from,
        report ->
            report
                .getPathsBuilder()
                .addFailedBuilder()
                .setNodeId(to.value())
                .setCause(cause)
                .setFirstAgoSeconds(seconds));
  }

  private void reach(NodeId from, int nodes) {
    change(from, report -> report.getPathsBuilder().setWorking(nodes));
  }

  private Diagnosis diagnose() {
    return check().diagnosis();
  }

  private HealthCheckResult check() {
    Snapshot state = cluster.snapshot();
    List<ManagerHealth> managers = Diagnoses.check(cluster).facts().managers();
    HealthFacts facts =
        HealthFacts.of(
            cluster.now(), state, managers, NodeHealth.of(state, heartbeats), List.of(), false);
    return new HealthCheckResult(
        facts,
        HealthRules.diagnose(
            facts,
            state,
            new HealthProbes(
                facts.at(),
                facts.managers(),
                Optional.empty(),
                List.of(),
                ImageCopies.NONE,
                List.of(),
                RaftObservations.NONE,
                reports),
            previous));
  }

  private List<String> problems() {
    return diagnose().problems().stream().map(ProblemKind::key).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "BLOCKED, blocked, allow UDP port 4789",
    "ENCRYPTED, encrypted, IP protocol 50 (ESP)",
    "MTU, mtu, lower the MTU",
    "IP_VERSION, ip-version, swarm update --advertise-addr",
    "UNKNOWN, unknown, swarm info"
  })
  void oneNodesReportIsAProblemWithTheRemedyForItsCause(Cause cause, String name, String remedy) {
    fail(b, a, cause, 30);
    assertEquals(List.of("OverlayPathFailed path/" + name), problems());
    Problem problem = diagnose().problems().getFirst();
    assertTrue(
        problem.getSummary().contains("between a (192.0.2.1) and b (192.0.2.2)"),
        problem::toString);
    assertTrue(problem.getRemedy().contains(remedy), problem::toString);

    previous = Optional.of(check());
    reports.clear();
    assertEquals(List.of(), problems());
  }

  @Test
  void failedPathNamesTheNodeBehindNat() {
    Node node = cluster.node(b);
    cluster.apply(
        new Change.PutNode(
            node.withDescription(
                node.description().toBuilder().addHostNetworks("192.168.1.7/24").build())));
    fail(a, b, Cause.ENCRYPTED, 30);
    Problem problem = diagnose().problems().getFirst();
    assertTrue(
        problem.getSummary().contains("a (192.0.2.1) and b (192.0.2.2, behind NAT)"),
        problem::toString);
    assertTrue(problem.getRemedy().contains("VPN"), problem::toString);
  }

  @Test
  void briefFailureIsNoProblem() {
    fail(a, b, Cause.BLOCKED, 29);
    assertEquals(List.of(), problems());
  }

  @ParameterizedTest
  @EnumSource(names = {"DOWN", "DISCONNECTED", "UNKNOWN"})
  void onlyTheTimeInWhichBothNodesAreReadyCounts(Node.State absent) {
    fail(a, b, Cause.BLOCKED, 600);
    fail(b, a, Cause.BLOCKED, 600);
    cluster.state(b, absent);
    assertTrue(problems().stream().allMatch("NodeDown node/b"::equals), problems()::toString);
    cluster.state(b, Node.State.READY);
    cluster.advanceTime(Duration.ofSeconds(29));
    assertEquals(List.of(), problems());
    cluster.advanceTime(Duration.ofSeconds(1));
    assertEquals(BLOCKED, problems());
  }

  @Test
  void deadNodeThatIsNotYetDownIsNoPathProblem() {
    fail(a, b, Cause.BLOCKED, 100);
    lastHeartbeat(b, 110);
    assertEquals(List.of(), problems());
  }

  @Test
  void knownProblemContinuesWhenTheNodesRegisterWithANewLeader() {
    fail(a, b, Cause.BLOCKED, 600);
    previous = Optional.of(check());
    cluster.state(b, Node.State.READY);
    assertEquals(BLOCKED, problems());
  }

  @Test
  void nodesOwnNetworkFailureReplacesThePathProblem() {
    fail(a, b, Cause.BLOCKED, 600);
    var description = cluster.node(b).description().toBuilder();
    description
        .getEngineBuilder()
        .addPlugins(new NodeCondition(NodeCondition.Kind.NETWORK_FAILED, "no nft").toPlugin());
    cluster.apply(new Change.PutNode(cluster.node(b).withDescription(description.build())));
    assertEquals(List.of("NodeNetworkFailed node/b"), problems());
  }

  @Test
  void pathsToUnknownNodesOrToTheReporterAreIgnored() {
    fail(a, a, Cause.BLOCKED, 600);
    fail(a, new NodeId("removed"), Cause.BLOCKED, 600);
    assertEquals(List.of(), problems());
  }

  @Test
  void manyPathsAreOneShortProblemThatCountsEachPairOnce() {
    for (int i = 0; i < 20; i++) {
      NodeId other = node("n" + i);
      fail(other, a, Cause.BLOCKED, 600);
      fail(a, other, Cause.ENCRYPTED, 600);
    }
    cluster.advanceTime(Duration.ofMinutes(1));
    assertEquals(BLOCKED, problems());
    String summary = diagnose().problems().getFirst().getSummary();
    assertTrue(summary.contains("and on 15 more paths"), summary);
  }

  @Test
  void lowMemoryIsAProblemOnlyOnAReadyNode() {
    change(
        a,
        report ->
            report
                .setMemoryLow(true)
                .getMemoryBuilder()
                .setTotalBytes(4_000_000_000L)
                .setAvailableBytes(90_000_000));
    assertEquals(List.of("HostMemoryLow node/a"), problems());
    String summary = diagnose().problems().getFirst().getSummary();
    assertTrue(summary.contains("is short of memory (90.0 MB of 4.0 GB available"), summary);
    change(a, report -> report.getMemoryBuilder().setAvailableBytes(3_000_000_000L));
    summary = diagnose().problems().getFirst().getSummary();
    assertTrue(summary.contains("was short of memory"), summary);
    cluster.state(a, Node.State.DOWN);
    assertEquals(List.of("NodeDown node/a"), problems());
  }

  @Test
  void nodeIsConfirmedWhenAllReadyNativeNodesAnswer() {
    NodeId older = node("older");
    NodeId down = node("down");
    NodeId docker = cluster.makeDockerEngineNode(cluster.node("docker"));
    joinIngress();
    cluster.state(down, Node.State.DOWN);
    reports.put(older, HostReport.getDefaultInstance());
    reports.put(docker, HostReport.getDefaultInstance());
    reach(a, 1);
    assertEquals(Map.of(a, Paths.UNCONFIRMED, b, Paths.UNCONFIRMED), statuses());

    reach(a, 2);
    reach(b, 2);
    fail(a, down, Cause.BLOCKED, 600);
    assertEquals(Map.of(a, Paths.CONFIRMED, b, Paths.CONFIRMED), statuses());

    fail(a, older, Cause.ENCRYPTED, 600);
    assertEquals(Map.of(a, Paths.UNCONFIRMED, b, Paths.CONFIRMED), statuses());
  }

  @Test
  void sixteenAnswersConfirmANodeInALargeSwarm() {
    IntStream.range(0, 30).forEach(i -> node("n" + i));
    joinIngress();
    reach(a, 16);
    reach(b, 15);
    assertEquals(Paths.CONFIRMED, statuses().get(a));
    assertEquals(Paths.UNCONFIRMED, statuses().get(b));
  }

  private void joinIngress() {
    var _ =
        cluster.network(
            NetworkSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName("ingress"))
                .setIngress(true)
                .build());
    cluster.settle();
  }

  private Map<NodeId, Paths> statuses() {
    return OverlayPaths.statuses(cluster.snapshot(), reports);
  }

  @Test
  void fullReportIsValidAndShortenedOnlyInALargeSwarm() {
    for (int i = 0; i < OverlayPaths.REPORTED_MAX; i++) {
      fail(a, new NodeId("x".repeat(25)), Cause.MTU, Integer.MAX_VALUE);
    }
    HostReport full = Objects.requireNonNull(reports.get(a));
    assertEquals(full, HostReports.validated(full));
    assertEquals(full, HostReports.shortened(full, 600));
    assertEquals(2, HostReports.shortened(full, 5000).getPaths().getFailedCount());
  }

  @Test
  void oversizedOrImpossibleReportIsDropped() {
    fail(a, new NodeId("x".repeat(3000)), Cause.MTU, 60);
    change(b, report -> report.setMemory(HostMemory.newBuilder().setTotalBytes(-1)));
    reports
        .values()
        .forEach(
            report -> assertEquals(HostReport.getDefaultInstance(), HostReports.validated(report)));
  }
}

package dev.swarm.core.install.upgrade;

import static docker.swarmkit.v1.NodeStatus.State.DISCONNECTED;
import static docker.swarmkit.v1.NodeStatus.State.DOWN;
import static docker.swarmkit.v1.NodeStatus.State.READY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.install.upgrade.UpgradeFacts.Operations;
import dev.swarm.core.install.upgrade.UpgradeFacts.Replicas;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.spec.UpgradePin;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.Node;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpgradePlanTest {
  private static final Operations IDLE = new Operations(false, false, List.of());

  private final Cluster.Builder swarm = Cluster.newBuilder().setFeatureLevel(11);
  private final Map<String, Node.Builder> nodes = new HashMap<>();
  private final Set<String> serving = new HashSet<>();
  private Map<String, Set<String>> problems = Map.of();
  private List<Replicas> services = List.of();

  private Node.Builder node(String name) {
    return nodes.computeIfAbsent(
        name,
        id -> {
          Node.Builder node = Node.newBuilder().setId(id);
          node.getDescriptionBuilder().setProgram("0.4.0").setFeatureLevel(11);
          node.getStatusBuilder().setState(READY);
          return node;
        });
  }

  private void managers(int count) {
    for (int i = 1; i <= count; i++) {
      node("m" + i).getManagerStatusBuilder().setLeader(i == 1);
      serving.add("m" + i);
    }
  }

  private void install(String name, String version) {
    node(name).getDescriptionBuilder().setProgram(version);
  }

  private UpgradePlan plan(String... skipped) {
    List<UpgradeNode> all =
        nodes.values().stream().map(Node.Builder::build).map(UpgradeNode::of).toList();
    return new UpgradePlan(
        new UpgradeFacts(swarm.build(), all, Set.copyOf(serving), problems, services),
        Set.of(skipped));
  }

  private void pin() {
    UpgradePin pin = plan().pin();
    swarm.setFeatureLevelMax(pin.level());
    swarm.getSpecBuilder().getAnnotationsBuilder().putLabels(UpgradePin.LABEL, pin.labelValue());
  }

  @ParameterizedTest
  @CsvSource({"11, 0.5.0, true", "11, 0.4.0, false", "12, 0.5.1, false"})
  void dataWaitsAreNewOnlyIfTheUpgradeReachesTheirLevel(int level, String version, boolean isNew) {
    swarm.setFeatureLevel(level);
    assertEquals(isNew, plan().addsDataWaits(version));
  }

  private static void assertReason(String expected, Optional<String> reason) {
    assertTrue(reason.orElse("").contains(expected), reason::toString);
  }

  @Test
  void workersGoFirstAndTheLeaderLastAndOtherNodesAreNamed() {
    managers(3);
    node("worker");
    node("skipped");
    node("down").getStatusBuilder().setState(DOWN);
    node("docker").clearDescription();
    node("app")
        .getDescriptionBuilder()
        .getEngineBuilder()
        .addPluginsBuilder()
        .setType("Runtime")
        .setName("orders");

    UpgradePlan plan = plan("skipped");
    assertEquals(
        List.of("worker", "m2", "m3", "m1"), plan.order().stream().map(UpgradeNode::name).toList());
    assertEquals("m3", plan.next(Set.of("m1", "m3", "down")).orElseThrow().name());
    assertEquals(4, plan.exclusions().size());
    assertEquals(Optional.empty(), plan.refusal("0.5.0").or(() -> plan.obstacle(IDLE)));
  }

  @ParameterizedTest
  @CsvSource({
    "1,0,true",
    "2,0,true",
    "3,0,true",
    "3,1,false",
    "4,1,false",
    "5,1,true",
    "5,2,false"
  })
  void failedManagersMustBeSkippedAndLeaveAQuorum(int count, int failed, boolean allowed) {
    managers(count);
    String[] names =
        IntStream.range(0, failed).mapToObj(i -> "m" + (count - i)).toArray(String[]::new);
    List.of(names).forEach(serving::remove);

    assertEquals(failed == 0, plan().obstacle(IDLE).isEmpty());
    assertEquals(allowed, plan(names).obstacle(IDLE).isEmpty());
    assertEquals(count >= 3, plan().warnings().isEmpty());
  }

  @Test
  void operationsAndRestartingNodesAreObstacles() {
    managers(1);
    assertReason("backup", plan().obstacle(new Operations(true, false, List.of())));
    assertReason("maintenance", plan().obstacle(new Operations(false, true, List.of())));
    assertReason("stack shop", plan().obstacle(new Operations(false, false, List.of("shop"))));
    node("worker").getStatusBuilder().setState(DISCONNECTED);
    assertReason("worker is not Ready", plan().obstacle(IDLE));
  }

  @Test
  void returnIsPossibleUntilTheLevelRises() {
    managers(1);
    assertFalse(plan().isPinned());
    pin();
    install("m1", "0.10.0");
    assertTrue(plan().isPinned());
    assertEquals(Optional.empty(), plan().refusal("0.4.0"));
    assertReason("install 0.4.0 or later", plan().refusal("0.3.0"));

    swarm.setFeatureLevelMax(0).setFeatureLevel(12);
    assertFalse(plan().isPinned());
    assertReason("install 0.10.0 or later", plan().refusal("0.4.0"));
  }

  @Test
  void oldNodesThatDoNotReadTheRaftLogPermitNoDowngrade() {
    managers(3);
    node("worker");
    install("m1", "0.5.0");
    install("m2", "0.5.0");
    serving.remove("m3");
    assertReason("unable to read", plan().refusal("0.4.0"));
  }

  @ParameterizedTest
  @CsvSource({"0, ''", "8, 0.1.0", "10, 0.3.0"})
  void swarmBelowTheMinimumLevelIsRefusedWithBothWaysForward(int level, String version) {
    managers(3);
    swarm.setFeatureLevel(level);
    install("m1", version);

    assertReason("release by release", plan().refusal("0.5.0"));
    assertReason("all managers at once", plan("m1").refusal("0.5.0"));
  }

  @Test
  void swarmThatOnlyAPinKeepsBelowTheMinimumLevelMustBeUnpinned() {
    managers(1);
    swarm.setFeatureLevel(10);
    pin();
    assertReason("'swarm upgrade --finish'", plan().refusal("0.5.0"));
    assertEquals(Optional.empty(), plan().refusalToFinish());
  }

  @Test
  void olderWorkersFollowManagersThatSkippedARelease() {
    managers(1);
    install("m1", "0.5.0");
    install("worker", "0.3.0");

    assertEquals(Optional.empty(), plan().refusal("0.5.0"));
  }

  @Test
  void earlyReleasesAndEmptyPlansAreRefused() {
    managers(1);
    assertReason("no Swarm daemon", plan("m1").refusal("0.5.0"));
    install("worker", "0.1.0");
    assertReason("by hand", plan().refusal("0.5.0"));
  }

  @ParameterizedTest
  @CsvSource({"0", "11", "12"})
  void usersOwnLimitSurvivesRepeatedUpgrades(int limit) {
    managers(1);
    swarm.setFeatureLevelMax(limit);
    pin();
    pin();
    assertEquals(limit, plan().usersLimit());
    swarm.setFeatureLevelMax(13);
    assertEquals(13, plan().usersLimit());
  }

  @Test
  void finishingNeedsOneVersionAndReadyNodes() {
    managers(1);
    node("worker");
    install("m1", "0.5.0");
    assertReason("worker runs version 0.4.0", plan().refusalToFinish());
    assertEquals(Optional.empty(), plan("worker").refusalToFinish());
    install("worker", "0.5.0");
    assertEquals(Optional.empty(), plan().refusalToFinish());
    serving.clear();
    assertReason("m1 is not Ready", plan().refusalToFinish());
  }

  @Test
  void skippedManagerOfTheOldVersionIsNamed() {
    managers(2);
    install("m1", "0.5.0");
    assertEquals(List.of("m2"), plan("m2").olderManagers());
  }

  private Optional<String> regression(UpgradePlan before) {
    return UpgradeHealth.regression(before.facts(), plan().facts(), "m1", "0.5.0");
  }

  @Test
  void nodeMustReturnWithTheVersionAndWithoutNewFailures() {
    managers(1);
    problems = Map.of("m1", Set.of("EngineDown"));
    UpgradePlan before = plan();
    assertReason("reports version 0.4.0", regression(before));
    install("m1", "0.5.0");
    problems = Map.of("m1", Set.of("EngineDown", "KnownOnlyToTheNewVersion"));
    assertEquals(Optional.empty(), regression(before));
    problems = Map.of("m1", Set.of("NodeNetworkFailed"));
    assertReason("NodeNetworkFailed", regression(before));
    serving.clear();
    assertReason("does not serve", regression(before));
    node("m1").getStatusBuilder().setState(DISCONNECTED);
    assertReason("not Ready", regression(before));
  }

  @ParameterizedTest
  @CsvSource({
    "3,2,false,false,false",
    "3,1,false,false,true",
    "1,1,false,false,false",
    "3,1,true,false,false",
    "3,1,false,true,false"
  })
  void onlyUnexpectedlyLostTasksAreARegression(
      int desired, int running, boolean crashing, boolean fenced, boolean worse) {
    managers(1);
    install("m1", "0.5.0");
    services = List.of(new Replicas("web", 3, 2, crashing, fenced));
    UpgradePlan before = plan();
    services = List.of(new Replicas("web", desired, running, crashing, fenced));
    assertEquals(worse, regression(before).isPresent());
    assertEquals(fenced, before.warnings().getLast().endsWith(": web"));
  }

  @Test
  void thePlanNamesTheReplacementOfTheProxyAndWhatHappensToItsConnections() {
    managers(1);
    node("worker");
    assertEquals(Optional.empty(), plan().proxyReplacement("0.5.0"));

    services = List.of(new Replicas(ProxyObject.SERVICE, 2, 2, false, false));
    assertReason("then replaces the HTTPS proxy's tasks", plan().proxyReplacement("0.5.0"));
    assertReason("finish their connections", plan().proxyReplacement("0.5.0"));
    assertReason("may replace", plan().proxyReplacement("0.4.0"));
    assertEquals(Optional.empty(), plan("m1").proxyReplacement("0.5.0"));
  }
}

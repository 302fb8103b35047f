package dev.swarm.core.placement.filter;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PlacementRulesTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId first = cluster.node("n1");
  private final NodeId second = cluster.node("n2");

  private static ServiceSpec conflicts(ServiceSpec spec, String globs) {
    return label(spec, PlacementRules.CONFLICTS_LABEL, globs);
  }

  private static ServiceSpec with(ServiceSpec spec, String names) {
    return label(spec, PlacementRules.WITH_LABEL, names);
  }

  private static ServiceSpec inStack(String stack, String name) {
    return label(replicated(stack + "_" + name, 1), "com.docker.stack.namespace", stack);
  }

  private static ServiceSpec on(NodeId node, ServiceSpec spec) {
    return constraint(spec, "node.id==" + node.value());
  }

  private Task task(ServiceId service) {
    return cluster.only(cluster.liveTasks(service));
  }

  private List<NodeId> nodes(ServiceId service) {
    return cluster.liveTasks(service).stream().map(Task::node).sorted().toList();
  }

  @Test
  void withoutRulesNoNeighborsAreEvaluated() {
    ServiceId web = cluster.running(replicated("web", 2));
    ServiceId db = cluster.running(conflicts(replicated("db", 0), "web"));
    cluster.apply(new Change.RemoveService(db));

    assertSame(Neighbors.NONE, Neighbors.of(cluster.snapshot(), cluster.service(web)));
  }

  @Test
  void pendingTaskNamesTheRuleOfEitherService() {
    cluster.running(on(first, conflicts(replicated("cache", 1), "w?b")));
    cluster.running(on(second, replicated("db1", 1)));

    ServiceId web = cluster.running(conflicts(replicated("web", 1), "db*"));

    assertEquals(
        "no suitable node (conflicting service on 2 nodes: cache has --conflicts w?b, db1 matches"
            + " --conflicts db*)",
        task(web).status().err());
  }

  @Test
  void taskWaitsUntilTheConflictingTaskHasStopped() {
    ServiceId db = cluster.running(replicated("db", 2));
    ServiceId web = cluster.running(conflicts(replicated("web", 1), "db"));

    cluster.apply(new Change.RemoveService(db));
    cluster.settle();
    assertEquals(TaskState.PENDING, task(web).state());

    cluster.run();
    assertEquals(TaskState.RUNNING, task(web).state());
  }

  @Test
  void addedRuleMovesOnlyTheTasksThatBreakIt() {
    ServiceId web = cluster.running(replicated("web", 2));
    Task db = task(cluster.running(on(first, replicated("db", 1))));
    Task kept =
        cluster.only(cluster.liveTasks(web).stream().filter(t -> t.node().equals(second)).toList());

    cluster.update(web, conflicts(replicated("web", 2), "db"));
    cluster.run();

    assertEquals(List.of(second, second), nodes(web));
    assertTrue(cluster.task(kept.id()).isRunnable());
    assertTrue(cluster.task(db.id()).isRunnable());
    assertEquals(
        "replaces a task: constraint no longer met: --conflicts db on node n1",
        cluster.apiTask(cluster.tasks(web).getLast().id()).getReason());
  }

  @Test
  void patternThatMatchesTheOwnNameAllowsOneReplicaPerNode() {
    ServiceId web = cluster.running(conflicts(replicated("web", 3), "web*"));

    assertEquals(List.of(NodeId.NONE, first, second), nodes(web));
    assertEquals(
        "no suitable node (another replica on 2 nodes: the service matches its own --conflicts"
            + " web*)",
        cluster.only(cluster.liveTasks(web, 3)).status().err());
  }

  @ParameterizedTest
  @EnumSource(names = {"START_FIRST", "STOP_FIRST"})
  void updateOfSelfConflictingServiceNeedsNoSpareNode(UpdateOrder order) {
    ServiceSpec spec = update(conflicts(replicated("web", 2), "*"), c -> c.setOrder(order));
    ServiceId web = cluster.running(spec);

    cluster.update(web, image(spec, "new"));
    cluster.run();

    assertEquals(List.of(first, second), nodes(web));
    assertTrue(
        cluster.liveTasks(web).stream().allMatch(cluster.service(web).template()::isCurrent));
  }

  @Test
  void globalServiceSkipsNodesUntilTheRulesAllowThem() {
    ServiceId db = cluster.running(on(first, conflicts(replicated("db", 1), "batch")));
    ServiceId batch = cluster.running(global("batch"));
    ServiceId exporter = cluster.running(with(global("exporter"), "db"));
    assertEquals(List.of(second), nodes(batch));
    assertEquals(List.of(first), nodes(exporter));

    cluster.apply(new Change.RemoveService(db));
    cluster.run();

    assertEquals(List.of(first, second), nodes(batch));
    assertEquals(List.of(), nodes(exporter));
  }

  @ParameterizedTest
  @EnumSource(names = {"FAILED", "REJECTED"})
  void restartingTaskKeepsItsNodeFromWaitingServices(TaskState end) {
    ServiceId db = cluster.service(on(first, replicated("db", 1)));
    cluster.settle();
    ServiceId everywhere = cluster.service(conflicts(global("agent"), "db"));
    ServiceId waiting = cluster.service(on(first, conflicts(replicated("batch", 1), "db")));
    cluster.settle();

    cluster.report(task(db).id(), end);
    cluster.run();
    cluster.advanceTime(Duration.ofMinutes(1));
    cluster.run();

    assertEquals(List.of(first), nodes(db));
    assertEquals(List.of(second), nodes(everywhere));
    assertEquals(List.of(NodeId.NONE), nodes(waiting));
  }

  @Test
  void pinnedTaskReturnsToItsDrainedNodeBeforeAConflictingSystemService() {
    ServiceId db = cluster.running(on(first, conflicts(replicated("db", 1), "agent")));
    ServiceId agent = cluster.running(label(global("agent"), "dev.swarm.system", "true"));

    cluster.availability(first, Availability.DRAIN);
    cluster.run();
    cluster.availability(first, Availability.ACTIVE);
    cluster.run();

    assertEquals(List.of(first), nodes(db));
    assertEquals(List.of(second), nodes(agent));
  }

  @Test
  void evictedTaskDoesNotBlockTheRestartOfTheTaskThatStayed() {
    ServiceId db = cluster.running(on(first, replicated("db", 1)));
    ServiceId web = cluster.running(on(first, replicated("web", 1)));
    cluster.update(web, on(first, conflicts(replicated("web", 1), "db")));
    cluster.run();

    cluster.report(task(db).id(), TaskState.FAILED);
    cluster.run();

    assertEquals(List.of(first), nodes(db));
    assertEquals(List.of(NodeId.NONE), nodes(web));
  }

  @Test
  void followerWaitsForItsTargetAndMovesWithIt() {
    ServiceId backup = cluster.running(with(replicated("backup", 1), "db"));
    assertEquals(
        "no suitable node (required service missing on 2 nodes: --with db names no existing"
            + " service)",
        task(backup).status().err());

    ServiceId db = cluster.running(on(second, replicated("db", 1)));
    assertEquals(List.of(second), nodes(backup));

    cluster.update(db, on(first, replicated("db", 1)));
    cluster.run();
    assertEquals(List.of(first), nodes(backup));
  }

  @Test
  void drainMovesTargetAndFollowerToTheSameNode() {
    ServiceId db = cluster.running(replicated("db", 1));
    ServiceId backup = cluster.running(with(replicated("backup", 1), "db"));
    NodeId drained = task(db).node();
    cluster.node("n3");

    cluster.availability(drained, Availability.DRAIN);
    cluster.run();

    assertNotEquals(drained, task(db).node());
    assertEquals(nodes(db), nodes(backup));
  }

  @Test
  void restartAndUpdateOfTheTargetKeepItsFollowerRunning() {
    ServiceId db = cluster.running(replicated("db", 1));
    ServiceId backup = cluster.running(with(replicated("backup", 1), "db"));
    Task follower = task(backup);

    cluster.report(task(db).id(), TaskState.FAILED);
    cluster.run();
    cluster.advanceTime(Duration.ofMinutes(1));
    cluster.run();
    cluster.update(db, image(replicated("db", 1), "new"));
    cluster.run();

    assertEquals(TaskState.RUNNING, task(db).state());
    assertEquals(follower.node(), task(db).node());
    assertEquals(follower.id(), task(backup).id());
  }

  @Test
  void namesWithoutPrefixReferToTheSameStackOnly() {
    cluster.running(on(first, inStack("shop", "db")));
    cluster.running(on(second, inStack("blog", "db")));

    assertEquals(List.of(second), nodes(cluster.running(conflicts(inStack("shop", "web"), "db"))));
    assertEquals(List.of(first), nodes(cluster.running(with(inStack("shop", "backup"), "db"))));
    assertEquals(List.of(second), nodes(cluster.running(with(inStack("shop", "x"), "blog_db"))));
  }
}

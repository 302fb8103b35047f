package dev.swarm.manager.operation.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.wire.LogCursor;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.SyncKeptLogsRequest;
import dev.swarm.v1.SyncKeptLogsResponse;
import docker.swarmkit.v1.LogContext;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.NodeDescription;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The node n1 is the only one with an archive. The services were created at the epoch. */
final class KeptLogHoldersTest {
  private static final LogSelector WEB = LogSelector.newBuilder().addServiceIds("web").build();

  private final VirtualTime loop = new VirtualTime(Instant.EPOCH.plus(Duration.ofDays(10)));
  private final FakeCluster cluster = new FakeCluster();
  private final LogBroker broker =
      new LogBroker(loop, loop, cluster::nextId, () -> cluster.snapshot, this::sync);
  private final Set<String> archive = new TreeSet<>();
  private boolean requestsFail;

  @BeforeEach
  void start() {
    cluster.commits = broker::committed;
    cluster.featureLevel(FeatureLevel.known());
    cluster.service("web");
    node("n1", Node.State.READY);
    node("n2", Node.State.READY);
  }

  @Test
  void onlyTheNodeOfATaskThatLeftTheHistoryIsAskedAndOnlyForKeptLines() throws RejectedException {
    FakeAgent n1 = agent("n1");
    FakeAgent n2 = agent("n2");
    runAndDeleteTask();

    assertEquals(Optional.of(""), subscribe(LogSubscriptionOptions.newBuilder()).end);
    assertEquals(List.of(), n1.asked);
    subscribe(kept());
    assertTrue(n1.last().getKept());
    assertEquals(List.of(), n2.asked);
  }

  @Test
  void newLeaderAsksTheNodeThatReportsTheService() throws RejectedException {
    archive.add("web");
    FakeAgent n1 = agent("n1");
    FakeAgent n2 = agent("n2");
    subscribe(kept());
    assertEquals(1, n1.asked.size());
    assertEquals(List.of(), n2.asked);
  }

  @Test
  void holderThatIsDownIsReportedUntilItsLinesHaveExpired() throws RejectedException {
    FakeAgent n1 = agent("n1");
    agent("n2");
    runAndDeleteTask();
    n1.disconnect();
    node("n1", Node.State.DOWN);
    node("n2", Node.State.DOWN);

    assertTrue(subscribe(kept()).end.orElseThrow().endsWith(": node n1 is not available"));
    assertEquals(
        List.of("(some output is missing: the node is down)\n"),
        subscribe(kept().setFollow(true)).lines);
    loop.pass(Duration.ofHours(49));
    assertEquals(Optional.of(""), subscribe(kept()).end);
  }

  @Test
  void followedLogNamesANodeThatGoesDown() throws RejectedException {
    agent("n1");
    agent("n2");
    cluster.task("t1", "web", 1, "n1", TaskState.RUNNING);
    FakeReader reader = subscribe(kept().setFollow(true));
    FakeReader docker = subscribe(LogSubscriptionOptions.newBuilder().setFollow(true));
    node("n1", Node.State.DOWN);
    assertEquals(List.of("(some output is missing: the node is down)\n"), reader.lines);
    assertEquals(List.of(), docker.lines);
  }

  @Test
  void followedAccessLogReportsAGapAsANoticeAboutTheRequestedService() {
    LogSelector proxy = LogSelector.newBuilder().addServiceIds("proxy").build();
    LogSubscriptionOptions options = kept().setAccessLog(true).setFollow(true).build();
    var subscription = new ClientLogSubscription(WEB, proxy, options, loop.now(), new FakeReader());
    LogMessage.Builder gap =
        LogMessage.newBuilder().setData(ByteString.copyFromUtf8(LogCursor.GAP_PREFIX + "rotated)"));
    gap.getContextBuilder().setServiceId("proxy").setTaskId("t1").setNodeId("n1");

    assertTrue(subscription.accept(gap.build()));
    assertEquals(
        LogContext.newBuilder().setServiceId("web").setNodeId("n1").build(),
        subscription.forClient(gap.build()).getContext());
  }

  @Test
  void leaderSearchesForAnOlderNodeAndLimitsTheText() throws RejectedException {
    FakeAgent n1 = agent("n1");
    cluster.task("t1", "web", 1, "n1", TaskState.RUNNING);
    FakeReader reader = subscribe(kept().setSearch("error"));
    Publication publication = broker.publish(n1.node, () -> {});
    publication.send(n1.line("an ERROR"));
    publication.send(n1.line("fine"));
    loop.run();
    assertEquals(List.of("an ERROR"), reader.lines);
    assertThrows(RejectedException.class, () -> subscribe(kept().setSearch("x".repeat(257))));
  }

  @Test
  void nodeThatHasNotReportedSinceTheManagerStartedMayBeAHolder() throws RejectedException {
    agent("n2");
    assertTrue(subscribe(kept()).end.orElseThrow().endsWith(": node n1 is not available"));
  }

  @Test
  void removalOfTheServiceReachesItsHolderDespiteAFailedRequest() {
    agent("n1");
    runAndDeleteTask();
    requestsFail = true;
    cluster.apply(new Change.RemoveService(new ServiceId("web")));
    loop.run();
    assertEquals(Set.of("web"), archive);
    requestsFail = false;
    loop.pass(Duration.ofMinutes(1));
    assertEquals(Set.of(), archive);
  }

  @Test
  void taskThatEndsAfterItsServiceLeavesNoLog() {
    agent("n1");
    cluster.task("t1", "web", 1, "n1", TaskState.RUNNING);
    cluster.apply(new Change.RemoveService(new ServiceId("web")));
    loop.run();
    archive.add("web");
    cluster.apply(new Change.RemoveTask(new TaskId("t1")));
    loop.run();
    assertEquals(Set.of(), archive);
  }

  @Test
  void returningNodeDeletesOnlyTheServicesThatWereRemovedMeanwhile() {
    archive.addAll(List.of("web", "removed"));
    agent("n1");
    assertEquals(Set.of("web"), archive);
  }

  @Test
  void swarmWithAnOlderManagerRequestsNoKeptLines() throws RejectedException {
    cluster.featureLevel(FeatureLevel.MINIMUM);
    FakeAgent n1 = agent("n1");
    cluster.task("t1", "web", 1, "n1", TaskState.RUNNING);
    subscribe(kept());
    assertFalse(n1.last().getKept());
  }

  @Test
  void periodOfMoreThan48HoursGetsANotice() throws RejectedException {
    agent("n1");
    agent("n2");
    LogSubscriptionOptions.Builder options = kept();
    options.getSinceBuilder().setSeconds(loop.now().minus(Duration.ofDays(2)).getEpochSecond() - 1);
    assertEquals(List.of(), subscribe(options).lines);
    options.getSinceBuilder().setSeconds(loop.now().minus(Duration.ofDays(3)).getEpochSecond());
    assertEquals(
        List.of("(some output is missing: the logs of old tasks are kept for 48 hours)\n"),
        subscribe(options).lines);
  }

  @Test
  void leaderAppliesTheEndTimeForADockerEngineNode() throws RejectedException {
    FakeAgent n1 = agent("n1");
    cluster.task("t1", "web", 1, "n1", TaskState.RUNNING);
    LogSubscriptionOptions.Builder options = LogSubscriptionOptions.newBuilder();
    options.getUntilBuilder().setSeconds(5);
    FakeReader reader = subscribe(options);
    Publication publication = broker.publish(n1.node, () -> {});
    publication.send(n1.line("in time", "n1", 5));
    publication.send(n1.line("late", "n1", 6));
    loop.run();
    assertEquals(List.of("in time"), reader.lines);

    assertThrows(RejectedException.class, () -> subscribe(options.clone().setFollow(true)));
    assertThrows(RejectedException.class, () -> subscribe(options.clone().setTail(-11)));
    options.getSinceBuilder().setSeconds(6);
    assertThrows(RejectedException.class, () -> subscribe(options));
  }

  private CompletionStage<SyncKeptLogsResponse> sync(NodeId node, SyncKeptLogsRequest request) {
    if (requestsFail) {
      return CompletableFuture.failedStage(new IOException("no answer"));
    }
    if (!node.value().equals("n1")) {
      return CompletableFuture.completedStage(SyncKeptLogsResponse.getDefaultInstance());
    }
    request.getRemovedServiceIdsList().forEach(archive::remove);
    return CompletableFuture.completedStage(
        SyncKeptLogsResponse.newBuilder().addAllServiceIds(archive).build());
  }

  private void runAndDeleteTask() {
    cluster.task("t1", "web", 1, "n1", TaskState.FAILED);
    archive.add("web");
    cluster.apply(new Change.RemoveTask(new TaskId("t1")));
    loop.run();
  }

  private void node(String id, Node.State state) {
    cluster.node(id, state);
    Node node = cluster.snapshot.nodes().find(new NodeId(id)).orElseThrow();
    NodeDescription current =
        NodeDescription.newBuilder().setFeatureLevel(FeatureLevel.known()).build();
    cluster.apply(new Change.PutNode(node.withDescription(current)));
    loop.run();
  }

  private FakeAgent agent(String node) {
    FakeAgent agent = new FakeAgent(broker, node);
    loop.run();
    return agent;
  }

  private static LogSubscriptionOptions.Builder kept() {
    return LogSubscriptionOptions.newBuilder().setKept(true);
  }

  private FakeReader subscribe(LogSubscriptionOptions.Builder options) throws RejectedException {
    FakeReader reader = new FakeReader();
    broker.subscribe(WEB, options.build(), reader);
    loop.run();
    return reader;
  }
}

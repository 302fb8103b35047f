package dev.swarm.manager.dispatcher;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.store.Change;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.NodeUpdate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class NodeUpdatesTest {
  private final DispatcherFixture fixture = new DispatcherFixture();
  private final FakeNodeUpdateReceiver a = follower("a", "192.0.2.1");
  private final FakeNodeUpdateReceiver b = follower("b", "192.0.2.2");

  private FakeNodeUpdateReceiver follower(String id, String addr) {
    NodeId node = fixture.node(id);
    return new FakeNodeUpdateReceiver(fixture, node, addr).connect();
  }

  private ServiceId runningWeb() {
    fixture.network("back");
    ServiceId web = fixture.service("web", 2, 8080, "back");
    fixture.tasks(web).forEach(task -> fixture.report(task.id(), TaskState.RUNNING));
    return web;
  }

  private static NetworkEndpoint endpoint(FakeNodeUpdateReceiver at, TaskId task) {
    return at.endpoints("back").stream().filter(e -> e.task().equals(task)).findAny().orElseThrow();
  }

  @Test
  void everyNodeReceivesIngressPortsAndEndpointsOfItsNetworks() {
    FakeNodeUpdateReceiver idle = follower("idle", "192.0.2.3");
    fixture.network("back");
    ServiceId web = fixture.service("web", 2, 8080, "back");
    Set<String> on = Set.of("back", "ingress");
    for (Task task : fixture.tasks(web)) {
      FakeNodeUpdateReceiver at =
          List.of(a, b, idle).stream()
              .filter(f -> f.node.equals(task.node()))
              .findAny()
              .orElseThrow();
      assertEquals(on, at.view.networks().keySet());
      assertFalse(endpoint(at, task.id()).serves(), "it does not run yet");
      assertEquals(
          List.of("web." + task.slot() + "." + task.id()), endpoint(at, task.id()).names());
      assertEquals(List.of("web-alias"), endpoint(at, task.id()).aliases());
    }
    for (FakeNodeUpdateReceiver each : List.of(a, b, idle)) {
      each.assertUpToDate();
      assertEquals(2, each.endpoints("ingress").size());
      assertEquals(
          8080, ingress(each).services().find(web).orElseThrow().ports().getFirst().published());
      assertEquals(3, ingress(each).nodes().size());
    }
  }

  @Test
  void taskMayStopOnlyAfterAllNodesAcknowledgeItsEndpointIsDraining() {
    ServiceId web = runningWeb();
    Task leaving = fixture.tasks(web).getFirst();
    FakeNodeUpdateReceiver its = leaving.node().equals(a.node) ? a : b;
    FakeNodeUpdateReceiver other = its == a ? b : a;
    other.follows = false;
    fixture.commit(Change.AdvanceTask.desire(leaving.id(), TaskState.SHUTDOWN));
    assertTrue(endpoint(its, leaving.id()).draining());
    assertTrue(endpoint(other, leaving.id()).draining());
    assertEquals(Set.of(), its.withdrawn, "one still sends to it");
    other.apply(other.view.index());
    fixture.time.pass(DispatcherFixture.SOON);
    assertEquals(Set.of(leaving.id().value()), its.withdrawn);
    assertEquals(Set.of(), other.withdrawn);
  }

  @Test
  void hungNodeDelaysTaskShutdownOnlyUntilTimeout() {
    ServiceId web = runningWeb();
    Task leaving = fixture.tasks(web).getFirst();
    FakeNodeUpdateReceiver its = leaving.node().equals(a.node) ? a : b;
    FakeNodeUpdateReceiver other = its == a ? b : a;
    other.follows = false;
    other.busy(true);
    fixture.commit(Change.AdvanceTask.desire(leaving.id(), TaskState.SHUTDOWN));
    assertEquals(Set.of(), its.withdrawn);
    fixture.time.pass(TaskDrainTracker.DRAIN_TIMEOUT);
    assertEquals(Set.of(leaving.id().value()), its.withdrawn);
  }

  @Test
  void nodeNotSubscribedToNetworkUpdatesDoesNotDelayTaskShutdown() {
    ServiceId web = runningWeb();
    Task leaving = fixture.tasks(web).getFirst();
    FakeNodeUpdateReceiver its = leaving.node().equals(a.node) ? a : b;
    (its == a ? b : a).stop();
    fixture.commit(Change.AdvanceTask.desire(leaving.id(), TaskState.SHUTDOWN));
    assertEquals(Set.of(leaving.id().value()), its.withdrawn);
  }

  @Test
  void changesDuringBackpressureAreCoalescedIntoOneMessage() {
    ServiceId web = runningWeb();
    FakeNodeUpdateReceiver idle = follower("idle", "192.0.2.3");
    idle.busy(true);
    int before = idle.messages.size();
    for (int port = 8081; port < 8090; port++) {
      fixture.service("web", 2, port, "back");
    }
    fixture.tasks(web).forEach(task -> fixture.report(task.id(), TaskState.FAILED));
    a.assertUpToDate();
    idle.busy(false);
    assertEquals(before + 1, idle.messages.size());
    idle.assertUpToDate();
  }

  @Test
  void updateMessageIsBuiltOnceForAllNodes() {
    runningWeb();
    int ofA = a.messages.size();
    int ofB = b.messages.size();
    fixture.service("other", 0, 9000);
    List<NodeUpdate> news = a.messages.subList(ofA, a.messages.size());
    assertEquals(1, news.size());
    assertSame(news.getFirst(), b.messages.get(ofB));
  }

  @Test
  void endpointOnDownNodeStopsServingAndIsRemovedWithTheTask() {
    ServiceId web = runningWeb();
    Task task = fixture.tasks(web).getFirst();
    FakeNodeUpdateReceiver its = task.node().equals(a.node) ? a : b;
    FakeNodeUpdateReceiver other = its == a ? b : a;
    var node = fixture.snapshot().nodes().find(task.node()).orElseThrow();
    fixture.commit(
        new Change.PutNode(
            node.withStatus(
                new dev.swarm.core.model.Node.Status(
                    dev.swarm.core.model.Node.State.UNKNOWN,
                    "",
                    node.status().addr(),
                    node.status().since()))));
    assertTrue(other.endpoints("back").stream().anyMatch(e -> e.task().equals(task.id())));
    fixture.commit(
        new Change.PutNode(
            node.withStatus(
                new dev.swarm.core.model.Node.Status(
                    dev.swarm.core.model.Node.State.DOWN,
                    "",
                    node.status().addr(),
                    node.status().since()))));
    assertTrue(
        other.endpoints("back").stream().anyMatch(e -> e.task().equals(task.id()) && !e.serves()));
    fixture.commit(Change.AdvanceTask.desire(task.id(), TaskState.SHUTDOWN));
    assertTrue(other.endpoints("back").stream().noneMatch(e -> e.task().equals(task.id())));
  }

  @Test
  void acknowledgementWithUnsentIndexOrForeignSessionIsRejected() {
    runningWeb();
    for (long index : new long[] {-1, a.view.index() + 1, Long.MIN_VALUE}) {
      var answer =
          fixture.dispatcher.applied(
              a.node, AppliedRequest.newBuilder().setSessionId(a.session).setIndex(index).build());
      fixture.time.pass(Duration.ofMillis(1));
      assertThrows(CompletionException.class, () -> answer.toCompletableFuture().getNow(null));
    }
    var other =
        fixture.dispatcher.applied(
            a.node, AppliedRequest.newBuilder().setSessionId(b.session).build());
    fixture.time.pass(Duration.ofMillis(1));
    assertThrows(CompletionException.class, () -> other.toCompletableFuture().getNow(null));
  }

  private static NetworkState ingress(FakeNodeUpdateReceiver of) {
    return requireNonNull(of.view.networks().get("ingress"));
  }
}

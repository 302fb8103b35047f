package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.AgentAnswer;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.TakeBreakRequest;
import dev.swarm.v1.TellTasksRequest;
import docker.swarmkit.v1.AssignmentsRequest;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.ListenSubscriptionsRequest;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ManagerFuturesTest {
  private static final String CLOSED = "the manager has been shut down";

  @Test
  void onlyTheExpectedManagerAndAgentLinkMethodsReturnFutures() {
    assertEquals(
        Set.of(
            "ready",
            "entered",
            "ended",
            "when",
            "admitWorker",
            "health",
            "checkHealth",
            "diagnose",
            "upToDate",
            "keysStored"),
        stages(Manager.class));
    assertEquals(
        Set.of(
            "answer",
            "applied",
            "tellTasks",
            "takeBreak",
            "heartbeat",
            "heartbeatOnFreshConnection",
            "updateTaskStatus"),
        stages(AgentLink.class));
  }

  private static Set<String> stages(Class<?> type) {
    return Arrays.stream(type.getMethods())
        .filter(method -> CompletionStage.class.isAssignableFrom(method.getReturnType()))
        .map(Method::getName)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void afterCloseEveryFutureFailsWithTheSameError() throws Exception {
    Manager manager = Manager.inMemory();
    manager.ready().toCompletableFuture().get();
    NodeId node = manager.admitWorker().toCompletableFuture().get();
    CompletionStage<?> never = manager.when(state -> false);
    CompletionStage<?> neverStored = manager.keysStored(Long.MAX_VALUE);
    manager.close();
    manager.close();
    manager.ended().toCompletableFuture().get();
    AgentLink link = manager.link(node);
    for (CompletionStage<?> stage :
        List.of(
            never,
            manager.when(state -> true),
            manager.admitWorker(),
            manager.health(),
            manager.checkHealth(),
            manager.diagnose(),
            manager.upToDate(),
            neverStored,
            manager.keysStored(0),
            manager
                .requests()
                .submit((draft, context) -> Verdict.accept(List.of(), snapshot -> "done")),
            link.answer(AgentAnswer.getDefaultInstance()),
            link.applied(AppliedRequest.getDefaultInstance()),
            link.tellTasks(TellTasksRequest.getDefaultInstance()),
            link.takeBreak(TakeBreakRequest.getDefaultInstance()),
            link.heartbeat(HeartbeatRequest.getDefaultInstance()),
            link.heartbeatOnFreshConnection(HeartbeatRequest.getDefaultInstance()),
            link.updateTaskStatus(UpdateTaskStatusRequest.getDefaultInstance()))) {
      assertEquals(CLOSED, failure(stage));
    }
  }

  @Test
  void closingDuringStartupCompletesPendingFutures() throws Exception {
    Manager manager = Manager.inMemory();
    CompletionStage<Void> ready = manager.ready();
    CompletionStage<NodeId> admitted = manager.admitWorker();
    manager.close();
    assertTrue(ready.toCompletableFuture().isDone());
    assertTrue(admitted.toCompletableFuture().isDone());
    manager.ended().toCompletableFuture().get();
  }

  @Test
  void requestsMadeDuringCloseStillComplete() throws Exception {
    Manager manager = Manager.inMemory();
    manager.ready().toCompletableFuture().get();
    Thread closing = Thread.ofVirtual().start(manager::close);
    List<CompletableFuture<NodeId>> asked =
        java.util.stream.Stream.generate(() -> manager.admitWorker().toCompletableFuture())
            .limit(2000)
            .toList();
    closing.join();
    for (CompletableFuture<NodeId> one : asked) {
      // Any outcome is fine, as long as the future completes.
      one.handle((id, error) -> true).get(10, TimeUnit.SECONDS);
    }
  }

  @Test
  void agentStreamsEndWhenTheManagerCloses() throws Exception {
    Manager manager = Manager.inMemory();
    manager.ready().toCompletableFuture().get();
    AgentLink open = manager.link(manager.admitWorker().toCompletableFuture().get());
    List<StreamEndRecorder<?>> ends = streams(open);
    manager.close();
    ends.addAll(streams(open));
    ends.addAll(streams(manager.link(new NodeId("late"))));
    for (StreamEndRecorder<?> end : ends) {
      assertFalse(end.cause.get(10, TimeUnit.SECONDS).isEmpty());
    }
  }

  @Test
  void closingAnAgentLinkEndsItsStreamsAndFailsCalls() throws Exception {
    try (Manager manager = Manager.inMemory()) {
      manager.ready().toCompletableFuture().get();
      AgentLink link = manager.link(manager.admitWorker().toCompletableFuture().get());
      List<StreamEndRecorder<?>> ends = streams(link);
      link.close();
      for (StreamEndRecorder<?> end : ends) {
        assertFalse(end.cause.get(10, TimeUnit.SECONDS).isEmpty());
      }
      assertEquals(
          "the in-process connection between the worker and its manager was closed",
          failure(link.heartbeat(HeartbeatRequest.getDefaultInstance())));
    }
  }

  @Test
  void sessionOfNodeFromAnotherClusterFailsAsUnknown() throws Exception {
    try (Manager one = Manager.inMemory();
        Manager other = Manager.inMemory()) {
      one.ready().toCompletableFuture().get();
      other.ready().toCompletableFuture().get();
      AgentLink wrong = other.link(one.admitWorker().toCompletableFuture().get());
      StreamEndRecorder<docker.swarmkit.v1.SessionMessage> session = new StreamEndRecorder<>();
      wrong.session(SessionRequest.getDefaultInstance(), session);
      assertEquals(AgentLink.UNKNOWN_NODE, session.cause.get(10, TimeUnit.SECONDS));
    }
  }

  private static List<StreamEndRecorder<?>> streams(AgentLink link) {
    StreamEndRecorder<docker.swarmkit.v1.SessionMessage> session = new StreamEndRecorder<>();
    StreamEndRecorder<docker.swarmkit.v1.AssignmentsMessage> assignments =
        new StreamEndRecorder<>();
    StreamEndRecorder<docker.swarmkit.v1.SubscriptionMessage> subscriptions =
        new StreamEndRecorder<>();
    link.session(SessionRequest.getDefaultInstance(), session);
    link.assignments(AssignmentsRequest.getDefaultInstance(), assignments);
    link.listenSubscriptions(ListenSubscriptionsRequest.getDefaultInstance(), subscriptions);
    return new java.util.ArrayList<>(List.of(session, assignments, subscriptions));
  }

  private static final class StreamEndRecorder<T> implements StreamReceiver<T> {
    private final CompletableFuture<String> cause = new CompletableFuture<>();

    @Override
    public void next(T message) {}

    @Override
    public void closed(String why) {
      cause.complete(why);
    }
  }

  private static String failure(CompletionStage<?> stage) {
    ExecutionException thrown =
        assertThrows(
            ExecutionException.class, () -> stage.toCompletableFuture().get(10, TimeUnit.SECONDS));
    Throwable cause = thrown.getCause();
    assertInstanceOf(IllegalStateException.class, cause);
    return String.valueOf(cause.getMessage());
  }
}

package dev.swarm.worker.agent.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.SessionError;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.sim.VirtualTime;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.SubscriptionMessage;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class AgentInternalErrorRecoveryTest {
  private final ManualEventLoop loop = new ManualEventLoop();
  private final List<String> refused = new ArrayList<>();
  private int described;

  @Test
  void agentRetriesAfterInternalException() {
    Agent agent =
        new Agent(
            loop,
            new FrozenClock(),
            new SplittableRandom(1),
            address -> {
              throw new AssertionError("nobody gets that far");
            },
            new Managers(List.of("192.0.2.1:2377")),
            this::describe,
            new RecordingWork(),
            new AgentListener() {});
    loop.execute(agent::start);
    loop.runAll();
    assertTrue(described >= 3, "described " + described + " times");
    assertEquals(
        "internal error in the agent: java.lang.IllegalStateException: planted", refused.get(1));
  }

  @Test
  void stoppedEngineIsPolledWithoutBackoffForTenSeconds() {
    VirtualTime time = new VirtualTime();
    new Agent(
            time,
            time,
            new SplittableRandom(1),
            address -> {
              throw new AssertionError("a node without a description must not connect");
            },
            new Managers(List.of("192.0.2.1:2377")),
            () -> CompletableFuture.failedFuture(new IllegalStateException("no engine")),
            new RecordingWork(),
            new AgentListener() {})
        .start();

    time.passMillis(9_900);
    assertEquals(40, refused.size());
    time.passMillis(60_000);
    assertTrue(refused.size() < 140, refused.size() + " tries");
  }

  @Test
  void registrationThatTimesOutIsRetriedWithoutBackoff() {
    VirtualTime time = new VirtualTime();
    AgentLink unresponsive = link(receiver -> {});
    new Agent(
            time,
            time,
            new SplittableRandom(1),
            _ -> unresponsive,
            new Managers(List.of("192.0.2.1:2377")),
            () -> CompletableFuture.completedFuture(NodeDescription.getDefaultInstance()),
            new RecordingWork(),
            new AgentListener() {})
        .start();

    time.pass(SessionTimeouts.FIRST_MESSAGE.plusMillis(100).multipliedBy(20));
    assertEquals(20, refused.size());
  }

  /** After a short partition, the manager that timed out may be the only one at a known address. */
  @Test
  void unresponsiveManagerIsNotAvoidedIfTheOthersRefuseConnections() {
    VirtualTime time = new VirtualTime();
    AgentLink refusing =
        link(receiver -> receiver.closed("UNAVAILABLE: io exception: Connection refused"));
    AtomicInteger timeouts = new AtomicInteger();
    AgentLink unresponsive = link(receiver -> timeouts.incrementAndGet());
    new Agent(
            time,
            time,
            new SplittableRandom(1),
            address -> address.equals("192.0.2.1:2377") ? unresponsive : refusing,
            new Managers(List.of("192.0.2.1:2377", "192.0.2.2:2377")),
            () -> CompletableFuture.completedFuture(NodeDescription.getDefaultInstance()),
            new RecordingWork(),
            new AgentListener() {})
        .start();

    time.pass(SessionTimeouts.FIRST_MESSAGE.plusSeconds(1));
    assertEquals(2, timeouts.get());
  }

  /** Returns a link that only reports each attempt to open a session. */
  private AgentLink link(Consumer<StreamReceiver<?>> onSession) {
    return (AgentLink)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {AgentLink.class},
            (_, method, arguments) -> {
              if (method.getName().equals("session")) {
                onSession.accept((StreamReceiver<?>) arguments[1]);
              }
              return (Cancellable) () -> {};
            });
  }

  private CompletionStage<NodeDescription> describe() {
    described++;
    if (described == 1) {
      return CompletableFuture.failedFuture(new IllegalStateException("no engine"));
    }
    if (described == 2) {
      throw new IllegalStateException("planted");
    }
    return new CompletableFuture<>();
  }

  private final class RecordingWork implements Agent.Handler {
    @Override
    public void opened(AgentLink link, String sessionId, Consumer<String> failed) {}

    @Override
    public Optional<SessionError> applyAssignments(AssignmentsMessage message) {
      return Optional.empty();
    }

    @Override
    public void subscription(SubscriptionMessage message) {}

    @Override
    public void failed(SessionError error) {
      refused.add(error.message());
    }

    @Override
    public void closed() {}
  }

  private static final class FrozenClock implements Clock {
    @Override
    public Instant now() {
      return Instant.EPOCH;
    }

    @Override
    public long nanoTime() {
      return 0;
    }
  }

  /** Runs tasks in submission order and ignores delays. */
  private static final class ManualEventLoop implements EventLoop {
    private static final int STEPS_MAX = 20;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
      tasks.add(task);
      return () -> tasks.remove(task);
    }

    void runAll() {
      for (int i = 0; i < STEPS_MAX && !tasks.isEmpty(); i++) {
        tasks.remove().run();
      }
    }
  }
}

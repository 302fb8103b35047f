package dev.swarm.manager.operation.logs;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.KeptLogs;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.host.Timeouts;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.v1.SyncKeptLogsResponse;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.SubscriptionMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Requests task logs from agents and forwards them to clients with backpressure. Methods may be
 * called from any thread, through gRPC or in-process. Callbacks run on the given event loop. Avoid
 * running other heavy work on that loop.
 */
public final class LogBroker implements CommitListener, AutoCloseable {
  private static final int SUBSCRIPTIONS_MAX = 256;
  private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(1);

  private final EventLoop loop;
  private final Clock clock;
  private final Supplier<Snapshot> snapshots;
  private final KeptLogHolders holders;
  private final SubscriptionRegistry registry;

  /** Creates a broker whose nodes keep no logs of removed tasks. */
  public LogBroker(EventLoop loop, Clock clock, IdSource ids, Supplier<Snapshot> snapshots) {
    this(
        loop,
        clock,
        ids,
        snapshots,
        (_, _) -> CompletableFuture.completedStage(SyncKeptLogsResponse.getDefaultInstance()));
  }

  public LogBroker(
      EventLoop loop,
      Clock clock,
      IdSource ids,
      Supplier<Snapshot> snapshots,
      AgentRequests agents) {
    this(
        loop,
        clock,
        ids,
        snapshots,
        (node, request) -> agents.ask(node, KeptLogs.SYNC, request, SYNC_TIMEOUT));
  }

  LogBroker(
      EventLoop loop,
      Clock clock,
      IdSource ids,
      Supplier<Snapshot> snapshots,
      KeptLogHolders.Agents agents) {
    this.loop = loop;
    this.clock = clock;
    this.snapshots = snapshots;
    holders = new KeptLogHolders(loop, clock, snapshots, agents);
    registry = new SubscriptionRegistry(ids, snapshots, holders);
  }

  /**
   * Registers a node's agent to receive requests for its tasks' logs, until cancelled or the node
   * registers again.
   */
  public Cancellable listen(NodeId node, StreamReceiver<SubscriptionMessage> receiver) {
    loop.execute(() -> registry.listen(node, receiver));
    return () -> loop.execute(() -> registry.unlisten(node, receiver));
  }

  /**
   * Starts receiving one log upload ({@code PublishLogs} call) from the agent of {@code node}.
   *
   * @param changed runs on the event loop when the upload may send another message or has ended
   */
  public Publication publish(NodeId node, Runnable changed) {
    return new Publication(loop, registry, node, changed);
  }

  /**
   * Streams the logs of the selected services, tasks and nodes to {@code reader}. With {@code
   * follow}, it also streams future lines, including those of later tasks and nodes.
   *
   * @throws Rejection.RejectedException if the selector is invalid or names a missing object, or
   *     too many streams are open
   */
  public LogSubscription subscribe(
      LogSelector selector, LogSubscriptionOptions options, ServiceLogReader reader)
      throws Rejection.RejectedException {
    Optional<Rejection> wrong =
        LogSelectorValidator.check(options)
            .or(() -> LogSelectorValidator.check(selector, snapshots.get()));
    if (wrong.isPresent()) {
      throw new Rejection.RejectedException(wrong.get());
    }
    LogSelector source =
        options.getAccessLog() ? AccessLogSource.of(selector, options, snapshots.get()) : selector;
    if (registry.subscribed.incrementAndGet() > SUBSCRIPTIONS_MAX) {
      registry.subscribed.decrementAndGet();
      throw new Rejection.RejectedException(
          new Rejection(
              Rejection.Kind.UNAVAILABLE,
              "this manager has reached its limit of %d open service log streams: close a stream and try again"
                  .formatted(SUBSCRIPTIONS_MAX)));
    }
    // An older manager that forwards a node's calls would reject the kept lines.
    LogSubscriptionOptions supported =
        snapshots.get().has(ClusterFeature.KEPT_LOGS)
            ? options
            : options.toBuilder().clearKept().build();
    ClientLogSubscription clientLogSubscription =
        new ClientLogSubscription(selector, source, supported, clock.now(), reader);
    loop.execute(() -> registry.open(clientLogSubscription));
    return new Handle(clientLogSubscription);
  }

  private final class Handle implements LogSubscription {
    private final ClientLogSubscription clientLogSubscription;

    Handle(ClientLogSubscription clientLogSubscription) {
      this.clientLogSubscription = clientLogSubscription;
    }

    @Override
    public void resume() {
      loop.execute(clientLogSubscription::drain);
    }

    @Override
    public void cancel() {
      loop.execute(() -> {
        clientLogSubscription.abandon();
        registry.close(clientLogSubscription);
      });
    }
  }

  /**
   * Extends {@code --follow} log streams to newly scheduled tasks, and stops waiting for nodes that
   * are Down.
   */
  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    deltas.forEach(this::committed);
  }

  @Override
  public void leading(boolean leads) {
    if (!leads) {
      stop("this manager is no longer the leader");
    }
  }

  @Override
  public void restored(Snapshot snapshot) {
    loop.execute(holders::restored);
  }

  public void committed(Delta delta) {
    if (KeptLogHolders.concerns(delta)) {
      loop.execute(() -> holders.committed(delta));
    }
    if (registry.subscribed.get() > 0 && !(delta.tasks().isEmpty() && delta.nodes().isEmpty())) {
      loop.execute(() -> registry.committed(delta));
    }
  }

  /** Ends all log streams of clients and agents, for example after a loss of leadership. */
  public void stop(String cause) {
    loop.execute(() -> registry.closeAll(cause));
  }

  /**
   * Ends every stream and waits up to a second until the receivers are notified. Call it before the
   * server stops.
   */
  @Override
  public void close() {
    stop("this manager is stopping");
    CompletableFuture<Boolean> notified = new CompletableFuture<>();
    loop.execute(() -> notified.complete(true));
    Timeouts.completeAfter(notified, false, 1, TimeUnit.SECONDS).join();
  }
}

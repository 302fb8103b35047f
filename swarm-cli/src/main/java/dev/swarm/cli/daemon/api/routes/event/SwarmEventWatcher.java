package dev.swarm.cli.daemon.api.routes.event;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmStatus;
import docker.swarmkit.v1.WatchActionKind;
import docker.swarmkit.v1.WatchGrpc;
import docker.swarmkit.v1.WatchMessage;
import docker.swarmkit.v1.WatchRequest;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.jetty.util.thread.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Buffers recent swarm events and delivers new ones to subscribers, while this node is a manager.
 * It watches the leader continuously, so that history is available on request. Events during a
 * leader change are lost, and a {@code resume} event marks the gap.
 */
public final class SwarmEventWatcher {
  /** The capacity of each of the two history buffers: one for task events, one for the rest. */
  public static final int HISTORY_SIZE = 256;

  private static final Logger LOG = LoggerFactory.getLogger(SwarmEventWatcher.class);
  private static final long RETRY_MILLIS = 500;
  private static final List<String> KINDS =
      List.of("node", "service", "task", "network", "secret", "config");
  private static final int ALL_ACTIONS =
      WatchActionKind.WATCH_ACTION_CREATE_VALUE
          | WatchActionKind.WATCH_ACTION_UPDATE_VALUE
          | WatchActionKind.WATCH_ACTION_REMOVE_VALUE;

  private final LocalSwarmStatus node;
  private final Supplier<Channel> leader;
  private final SwarmEventConverter reader;
  private final Context serving;
  private final Scheduler scheduler;
  private final List<Consumer<SwarmEvent>> subscribers = new CopyOnWriteArrayList<>();

  // Guarded by this:
  private final ArrayDeque<SwarmEvent> taskHistory = new ArrayDeque<>();
  private final ArrayDeque<SwarmEvent> history = new ArrayDeque<>();
  private boolean watching;
  private boolean retrying;
  private boolean interrupted;

  public SwarmEventWatcher(
      LocalSwarmStatus node,
      Supplier<Channel> leader,
      SwarmEventConverter reader,
      Context serving,
      Scheduler scheduler) {
    this.node = node;
    this.leader = leader;
    this.reader = reader;
    this.serving = serving;
    this.scheduler = scheduler;
  }

  /**
   * Opens a stream of swarm events from the leader, unless one is open. Retries every 500 ms until
   * this node is a manager.
   */
  public void ensureWatching() {
    Channel channel;
    synchronized (this) {
      if (watching || serving.isCancelled()) {
        return;
      }
      try {
        if (!node.status().controlAvailable()) {
          retryLater();
          return;
        }
        channel = leader.get();
      } catch (ApiErrorException e) {
        retryLater();
        return;
      }
      watching = true;
    }
    Context.CancellableContext call = serving.withCancellation();
    call.run(() -> WatchGrpc.newStub(channel).watch(request(), new WatchObserver(call)));
  }

  private static WatchRequest request() {
    WatchRequest.Builder request = WatchRequest.newBuilder().setIncludeOldObject(true);
    KINDS.forEach(kind -> request.addEntriesBuilder().setKind(kind).setActionValue(ALL_ACTIONS));
    return request.build();
  }

  private synchronized void retryLater() {
    if (!retrying && !serving.isCancelled() && scheduler.isRunning()) {
      retrying = true;
      var _ = scheduler.schedule(this::retry, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void retry() {
    synchronized (this) {
      retrying = false;
    }
    ensureWatching();
  }

  private final class WatchObserver implements StreamObserver<WatchMessage> {
    private final Context.CancellableContext call;
    private boolean began;

    WatchObserver(Context.CancellableContext call) {
      this.call = call;
    }

    @Override
    public void onNext(WatchMessage message) {
      if (!began) {
        // The leader's first message confirms that the watch is established.
        began = true;
        resumed();
      }
      message
          .getEventsList()
          .forEach(change -> reader.read(change).ifPresent(SwarmEventWatcher.this::add));
    }

    @Override
    public void onError(Throwable failure) {
      LOG.debug("the stream of swarm events from the leader ended: {}", failure.toString());
      over();
    }

    @Override
    public void onCompleted() {
      over();
    }

    private void over() {
      call.cancel(null);
      synchronized (SwarmEventWatcher.this) {
        watching = false;
        interrupted = true;
      }
      retryLater();
    }
  }

  private synchronized void resumed() {
    if (interrupted) {
      interrupted = false;
      add(reader.resumed());
    }
  }

  private synchronized void add(SwarmEvent event) {
    ArrayDeque<SwarmEvent> to = event.type().equals("task") ? taskHistory : history;
    if (to.size() == HISTORY_SIZE) {
      to.remove();
    }
    to.add(event);
    subscribers.forEach(follower -> follower.accept(event));
  }

  /**
   * Subscribes to new events. The subscriber is called serially and must be fast.
   *
   * @return the buffered past events, oldest first
   */
  synchronized List<SwarmEvent> subscribe(Consumer<SwarmEvent> follower) {
    subscribers.add(follower);
    List<SwarmEvent> last = new ArrayList<>(history);
    last.addAll(taskHistory);
    last.sort(Comparator.comparing(SwarmEvent::at));
    return last;
  }

  void unsubscribe(Consumer<SwarmEvent> follower) {
    subscribers.remove(follower);
  }
}

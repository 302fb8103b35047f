package dev.swarm.manager.rpc.api;

import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import docker.swarmkit.v1.WatchGrpc;
import docker.swarmkit.v1.WatchMessage;
import docker.swarmkit.v1.WatchRequest;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/**
 * Streams cluster state changes to clients, starting with an empty message that confirms the
 * subscription. A stream ends with an error if its client reads too slowly or this manager loads a
 * Raft snapshot. The client has then missed changes, and must list the objects before it watches
 * again.
 */
public final class WatchService extends WatchGrpc.WatchImplBase
    implements CommitListener, AutoCloseable {
  private static final int WATCHERS_MAX = 1000;

  private final Executor executor;
  private final List<WatchStream> watchers = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  /**
   * Creates a service that builds and sends messages on {@code executor}, off the Raft log's
   * thread.
   */
  public WatchService(Executor executor) {
    this.executor = executor;
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchMessage> observer) {
    if (request.hasResumeFrom()) {
      refuse(
          observer,
          Status.FAILED_PRECONDITION,
          "cannot resume a watch: past changes are not kept; list the objects and start a new"
              + " watch");
      return;
    }
    WatchFilter filter;
    try {
      filter = WatchFilter.parse(request.getEntriesList());
    } catch (IllegalArgumentException e) {
      refuse(observer, Status.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
      return;
    }
    if (watchers.size() >= WATCHERS_MAX) {
      refuse(
          observer,
          Status.RESOURCE_EXHAUSTED,
          "cannot start a watch: too many clients are watching this manager for changes");
      return;
    }
    begin(
        new WatchStream(
            (ServerCallStreamObserver<WatchMessage>) observer,
            filter,
            request.getIncludeOldObject(),
            executor,
            watchers::remove));
  }

  private void begin(WatchStream watchStream) {
    watchers.add(watchStream);
    watchStream.begin();
    if (closed) {
      endAll("this manager is stopping");
    }
  }

  private static void refuse(StreamObserver<?> observer, Status status, String why) {
    observer.onError(status.withDescription(why).asRuntimeException());
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (watchers.isEmpty()) {
      return;
    }
    watchers.forEach(watchStream -> watchStream.offer(snapshot, deltas));
  }

  @Override
  public void restored(Snapshot snapshot) {
    endAll(
        "the watch was closed because this manager reloaded the swarm's state, so"
            + " changes were missed; start a new watch");
  }

  private void endAll(String why) {
    watchers.forEach(watchStream -> watchStream.end(Status.ABORTED.withDescription(why)));
  }

  @Override
  public void close() {
    closed = true;
    watchers.forEach(watchStream ->
        watchStream.end(Status.UNAVAILABLE.withDescription("this manager is stopping")));
  }
}

package dev.swarm.manager.rpc.api;

import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.WatchMessage;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams cluster state changes to one Watch API client. Committed changes wait in a bounded queue
 * until the client can receive them, and are converted to messages by one executor thread at a
 * time.
 */
final class WatchStream {
  /** Maximum number of queued object changes; the last queued commit may exceed it. */
  static final int OBJECTS_MAX = 20_000;

  private static final Logger LOG = LoggerFactory.getLogger(WatchStream.class);

  private record Commit(Snapshot snapshot, List<Delta> deltas, int objects) {}

  private final ServerCallStreamObserver<WatchMessage> observer;
  private final WatchFilter filter;
  private final boolean withOld;
  private final Executor executor;
  private final Consumer<WatchStream> ended;

  // Guarded by this:
  private final ArrayDeque<Commit> waiting = new ArrayDeque<>();
  private int objects;
  private boolean draining = true; // prevents draining before begin()
  private boolean over;
  private @Nullable Status end;

  WatchStream(
      ServerCallStreamObserver<WatchMessage> observer,
      WatchFilter filter,
      boolean withOld,
      Executor executor,
      Consumer<WatchStream> ended) {
    this.observer = observer;
    this.filter = filter;
    this.withOld = withOld;
    this.executor = executor;
    this.ended = ended;
    observer.setOnCancelHandler(this::cancelled);
    observer.setOnReadyHandler(this::wakeUp);
  }

  /**
   * Sends the empty message that confirms the client's subscription, ahead of any changes already
   * queued.
   */
  void begin() {
    synchronized (this) {
      waiting.addFirst(new Commit(Snapshot.EMPTY, List.of(), 0));
    }
    executor.execute(this::drain);
  }

  /** Queues a commit, or ends the stream if the queue is full. Called on the Raft log's thread. */
  void offer(Snapshot snapshot, List<Delta> deltas) {
    int count = deltas.stream().mapToInt(WatchStream::size).sum();
    synchronized (this) {
      if (over || end != null) {
        return;
      }
      if (objects > OBJECTS_MAX) {
        waiting.clear();
        end =
            Status.RESOURCE_EXHAUSTED.withDescription(
                "the watch was closed because the client reads too slowly, so changes were missed;"
                    + " start a new watch");
      } else {
        waiting.add(new Commit(snapshot, deltas, count));
        objects += count;
      }
    }
    wakeUp();
  }

  private static int size(Delta delta) {
    return delta.clusters().size()
        + delta.nodes().size()
        + delta.services().size()
        + delta.tasks().size()
        + delta.networks().size()
        + delta.secrets().size()
        + delta.configs().size();
  }

  /** Ends the stream with an error after sending the messages that the client can accept now. */
  void end(Status status) {
    synchronized (this) {
      if (end == null) {
        end = status;
      }
    }
    wakeUp();
  }

  private synchronized void cancelled() {
    over = true;
    waiting.clear();
    ended.accept(this);
  }

  private synchronized void wakeUp() {
    if (!draining && !over) {
      draining = true;
      executor.execute(this::drain);
    }
  }

  private void drain() {
    for (Optional<Commit> next = next(); next.isPresent(); next = next()) {
      WatchMessage message;
      try {
        message = message(next.get());
      } catch (RuntimeException failure) {
        LOG.error(
            "internal error while sending changes to a watch client; closing the client's stream",
            failure);
        fail();
        return;
      }
      if (message.getEventsCount() > 0 || next.get().deltas().isEmpty()) {
        observer.onNext(message);
      }
    }
  }

  /** Ends the stream after an internal error, because the client has missed a change. */
  private synchronized void fail() {
    waiting.clear();
    draining = false;
    end(Status.INTERNAL.withDescription("internal error in the manager; see its daemon log"));
  }

  /**
   * Returns the next commit if the client is ready. Otherwise stops sending, and closes the stream
   * if an error is pending.
   */
  private synchronized Optional<Commit> next() {
    if (!over && observer.isReady() && !waiting.isEmpty()) {
      Commit commit = waiting.remove();
      objects -= commit.objects();
      return Optional.of(commit);
    }
    draining = false;
    Status status = end;
    if (!over && status != null) {
      over = true;
      waiting.clear();
      ended.accept(this);
      observer.onError(status.asRuntimeException());
    }
    return Optional.empty();
  }

  private WatchMessage message(Commit commit) {
    WatchMessage.Builder message = WatchMessage.newBuilder();
    commit
        .deltas()
        .forEach(delta ->
            filter.select(delta, commit.snapshot().networks()::find, withOld, message::addEvents));
    if (message.getEventsCount() > 0) {
      message.setVersion(ToWire.version(commit.snapshot().index()));
    }
    return message.build();
  }
}

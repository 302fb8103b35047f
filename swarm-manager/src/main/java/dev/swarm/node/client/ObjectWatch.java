package dev.swarm.node.client;

import com.google.protobuf.Message;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.api.Cancellable;
import dev.swarm.host.NodeThreads;
import dev.swarm.worker.api.PermissionDeniedException;
import dev.swarm.worker.api.SwarmException;
import io.grpc.Deadline;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An {@link ObjectCache} that its own thread keeps current. It reconnects without limit. Close it
 * after use.
 *
 * <p>The cache holds what {@link SwarmObjects#list(Map)} returns. The events of nodes and tasks
 * lack derived fields, which a listing adds afterwards. An idle watch also lists, because neither a
 * partition nor a change of a derived field causes an event.
 *
 * @param <T> the object's protobuf message
 */
@PublicApi
public final class ObjectWatch<T extends Message> implements ObjectCache<T>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ObjectWatch.class);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration BUSY_INTERVAL = Duration.ofMillis(10);
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);

  /** How long the cache stays current after a listing was due. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  // Large listings are repeated less often, to limit the leader's load.
  private static final int BUSY_BYTES_PER_MILLI = 4000;
  private static final int IDLE_BYTES_PER_MILLI = 400;

  private final SwarmObjects<T> objects;
  private final Map<String, String> labels;
  private final Consumer<Event<T>> listener;
  private final CountDownLatch listed = new CountDownLatch(1);
  private final Thread thread = NodeThreads.factory("swarm-watch").newThread(this::run);
  private volatile Cancellable metrics = () -> {};
  private volatile @Nullable SwarmException failure;
  private volatile Map<String, T> cache = new ConcurrentSkipListMap<>();
  private volatile long listingBytes;
  private volatile Deadline listedAt = now();
  private volatile Deadline confirmedAt = now();
  private volatile boolean connected;
  private volatile boolean needsListing;
  private volatile boolean closed;

  ObjectWatch(SwarmObjects<T> objects, Map<String, String> labels, Consumer<Event<T>> listener) {
    this.objects = objects;
    this.labels = Map.copyOf(labels);
    this.listener = listener;
  }

  ObjectWatch<T> start() {
    metrics = objects.connection.measures().watchStarted(objects.kind, this::isStale);
    thread.start();
    return this;
  }

  @Override
  public Optional<T> find(String id) {
    Arguments.notNull("id", id);
    awaitListing();
    return Optional.ofNullable(cache.get(id));
  }

  @Override
  public List<T> list() {
    awaitListing();
    return List.copyOf(cache.values());
  }

  @Override
  public boolean isCurrent() {
    return connected && !closed && !plus(confirmedAt, idleInterval().plus(GRACE)).isExpired();
  }

  /** A watch that waits for its first listing, as on a worker, has no outdated objects. */
  private boolean isStale() {
    return listed.getCount() == 0 && !isCurrent();
  }

  /** Whether a cached object may lack its derived fields. */
  boolean needsListing() {
    return needsListing && !closed;
  }

  List<String> ids() {
    return List.copyOf(cache.keySet());
  }

  private void awaitListing() {
    try {
      if (listed.getCount() > 0
          && !listed.await(
              objects.connection.deadline().timeRemaining(TimeUnit.NANOSECONDS),
              TimeUnit.NANOSECONDS)) {
        throw Objects.requireNonNullElseGet(
            failure, () -> objects.connection.unavailable(Status.DEADLINE_EXCEEDED));
      }
    } catch (InterruptedException e) {
      throw RetryingManagerConnection.interrupted(e);
    }
  }

  private void run() {
    while (!closed) {
      try (Feed<Event<T>> feed = objects.events(() -> connected = false)) {
        relist();
        follow(feed);
      } catch (SwarmException e) {
        if (e instanceof PermissionDeniedException
            && !(failure instanceof PermissionDeniedException)) {
          LOG.warn("a watch keeps retrying: {}", e.getMessage());
        }
        failure = e;
      } catch (IllegalStateException e) {
        LOG.debug("a watch has ended with its client", e);
        return;
      } finally {
        connected = false;
      }
      if (!Thread.interrupted() && !closed) {
        LockSupport.parkNanos(RETRY.toNanos());
      }
    }
  }

  private void follow(Feed<Event<T>> feed) {
    boolean inStep = false;
    while (!closed) {
      Optional<Event<T>> event = feed.poll(Duration.ZERO);
      if (event.isEmpty()) {
        if (inStep) {
          confirmedAt = now();
        }
        Deadline due = nextListing();
        event = feed.poll(Duration.ofNanos(due.timeRemaining(TimeUnit.NANOSECONDS)));
        if (event.isEmpty() && !due.isExpired()) {
          return; // the feed has ended
        }
      }
      inStep = event.isPresent() && apply(event.get());
      if (needsListing && nextListing().isExpired()) {
        addDerivedFields();
        needsListing = false;
      } else if (!inStep && nextListing().isExpired()) {
        relist();
      }
    }
  }

  private Deadline nextListing() {
    return needsListing
        ? plus(listedAt, BUSY_INTERVAL.plusMillis(listingBytes / BUSY_BYTES_PER_MILLI))
        : plus(confirmedAt, idleInterval());
  }

  private Duration idleInterval() {
    return IDLE_INTERVAL.plusMillis(listingBytes / IDLE_BYTES_PER_MILLI);
  }

  private static Deadline plus(Deadline time, Duration span) {
    return time.offset(span.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static Deadline now() {
    return RetryingManagerConnection.after(Duration.ZERO);
  }

  /** Replaces the cache with a linearizable listing, and only then reports the differences. */
  synchronized void relist() {
    Deadline start = now();
    Map<String, T> old = cache;
    Map<String, T> fresh = new ConcurrentSkipListMap<>();
    objects.list(labels).forEach(object -> fresh.put(objects.idOf(object), object));
    cache = fresh;
    listingBytes = fresh.values().stream().mapToLong(Message::getSerializedSize).sum();
    listedAt = now();
    confirmedAt = start; // the process may have been paused since
    if (!connected && listed.getCount() == 0) {
      objects.connection.measures().watchReconnected(objects.kind);
    }
    connected = true;
    listed.countDown();
    old.keySet().stream()
        .filter(id -> !fresh.containsKey(id))
        .forEach(id -> report(old.get(id), null));
    fresh.forEach((id, object) -> report(old.get(id), object));
  }

  /** Leaves newer versions to their events, so that the listener misses no change. */
  private synchronized void addDerivedFields() {
    List<T> listing = objects.list(labels);
    listingBytes = listing.stream().mapToLong(Message::getSerializedSize).sum();
    listedAt = now();
    for (T object : listing) {
      String id = objects.idOf(object);
      if (ListedObjects.isSameVersion(cache.get(id), object)) {
        report(cache.put(id, object), object);
      }
    }
  }

  /** Returns whether the cache is in step with the feed. */
  private synchronized boolean apply(Event<T> event) {
    return switch (event) {
      case Event.Created<T>(T object) -> replace(object, null, ifListed(object));
      case Event.Updated<T>(T before, T after) -> replace(after, ifListed(before), ifListed(after));
      case Event.Removed<T>(T object) -> replace(object, ifListed(object), null);
      case Event.Gap<T> gap -> {
        relist();
        yield false;
      }
    };
  }

  private @Nullable T ifListed(T object) {
    return ListedObjects.isListed(object, labels) ? object : null;
  }

  private boolean replace(T object, @Nullable T before, @Nullable T after) {
    String id = objects.idOf(object);
    T cached = cache.get(id);
    if (!ListedObjects.isSameVersion(cached, before)) {
      return false; // the event is older than the last listing
    }
    if (after == null) {
      cache.remove(id);
    } else {
      needsListing = ListedObjects.hasDerivedFields(after);
      cache.put(id, ListedObjects.withRaftStatusOf(cached, after));
    }
    report(cached, cache.get(id));
    return true;
  }

  private void report(@Nullable T before, @Nullable T after) {
    if (after != null && !after.equals(before)) {
      report(before == null ? new Event.Created<>(after) : new Event.Updated<>(before, after));
    } else if (after == null && before != null) {
      report(new Event.Removed<>(before));
    }
  }

  private void report(Event<T> event) {
    if (!closed) {
      Callbacks.run(() -> listener.accept(event), LOG, "a watch's listener failed");
    }
  }

  /** Stops the updates, and interrupts a running listener. */
  @Override
  public void close() {
    closed = true;
    metrics.cancel();
    thread.interrupt();
  }
}

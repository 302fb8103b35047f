package dev.swarm.node.client;

import com.google.protobuf.Message;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.host.NodeThreads;
import dev.swarm.worker.api.PermissionDeniedException;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Meta;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An {@link ObjectCache} that its own thread keeps current. It reconnects without limit, and lists
 * the objects again after each gap. Close it after use.
 *
 * @param <T> the object's protobuf message
 */
@PublicApi
public final class ObjectWatch<T extends Message> implements ObjectCache<T>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ObjectWatch.class);
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final SwarmObjects<T> objects;
  private final Map<String, String> labels;
  private final Consumer<Event<T>> listener;
  private final Map<String, T> cache = new ConcurrentSkipListMap<>();
  private final CountDownLatch listed = new CountDownLatch(1);
  private final Thread thread = NodeThreads.factory("swarm-watch").newThread(this::run);
  private volatile @Nullable SwarmException failure;
  private volatile boolean closed;

  ObjectWatch(SwarmObjects<T> objects, Map<String, String> labels, Consumer<Event<T>> listener) {
    this.objects = objects;
    this.labels = Map.copyOf(labels);
    this.listener = listener;
  }

  ObjectWatch<T> start() {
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
      try (Feed<Event<T>> feed = objects.events()) {
        relist();
        feed.forEach(this::apply);
      } catch (SwarmException e) {
        if (e instanceof PermissionDeniedException
            && !(failure instanceof PermissionDeniedException)) {
          LOG.warn("a watch keeps retrying: {}", e.getMessage());
        }
        failure = e;
      } catch (IllegalStateException e) {
        LOG.debug("a watch has ended with its client", e);
        return;
      }
      if (!Thread.interrupted() && !closed) {
        LockSupport.parkNanos(RETRY.toNanos());
      }
    }
  }

  /** Replaces the cache with a linearizable listing, and only then reports the differences. */
  synchronized void relist() {
    Map<String, T> fresh = new TreeMap<>();
    objects.list(labels).forEach(object -> fresh.put(objects.idOf(object), object));
    List<Event<T>> changes = new ArrayList<>();
    ids().stream()
        .filter(id -> !fresh.containsKey(id))
        .forEach(id -> store(id, null).ifPresent(changes::add));
    fresh.forEach((id, object) -> store(id, object).ifPresent(changes::add));
    listed.countDown();
    changes.forEach(this::report);
  }

  private synchronized void apply(Event<T> event) {
    switch (event) {
      case Event.Created<T>(T object) -> update(object);
      case Event.Updated<T> updated -> update(updated.after());
      case Event.Removed<T>(T object) -> store(objects.idOf(object), null).ifPresent(this::report);
      case Event.Gap<T> gap -> relist();
    }
  }

  /** An event may be older than the last listing. */
  private void update(T object) {
    String id = objects.idOf(object);
    T known = cache.get(id);
    Header header = Header.of(object);
    if (known == null || Header.of(known).version() <= header.version()) {
      store(id, header.has(labels) ? object : null).ifPresent(this::report);
    }
  }

  private Optional<Event<T>> store(String id, @Nullable T object) {
    T old = object == null ? cache.remove(id) : cache.put(id, object);
    if (object == null) {
      return Optional.ofNullable(old).map(Event.Removed::new);
    }
    return object.equals(old)
        ? Optional.empty()
        : Optional.of(old == null ? new Event.Created<>(object) : new Event.Updated<>(old, object));
  }

  private void report(Event<T> event) {
    try {
      if (!closed) {
        listener.accept(event);
      }
    } catch (RuntimeException e) {
      LOG.warn("a watch's listener failed", e);
    }
  }

  /** Stops the updates, and interrupts a running listener. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }

  private record Header(Meta meta, Annotations annotations) {
    static Header of(Message object) {
      return switch (object) {
        case Service it -> new Header(it.getMeta(), it.getSpec().getAnnotations());
        case Task it -> new Header(it.getMeta(), it.getServiceAnnotations());
        case Node it -> new Header(it.getMeta(), it.getSpec().getAnnotations());
        case Network it -> new Header(it.getMeta(), it.getSpec().getAnnotations());
        case Secret it -> new Header(it.getMeta(), it.getSpec().getAnnotations());
        case Config it -> new Header(it.getMeta(), it.getSpec().getAnnotations());
        default -> throw new IllegalArgumentException("cannot watch a " + object.getClass());
      };
    }

    long version() {
      return meta.getVersion().getIndex();
    }

    boolean has(Map<String, String> labels) {
      return labels.entrySet().stream()
          .allMatch(
              label ->
                  annotations.containsLabels(label.getKey())
                      && (label.getValue().isEmpty()
                          || label
                              .getValue()
                              .equals(annotations.getLabelsOrThrow(label.getKey()))));
    }
  }
}

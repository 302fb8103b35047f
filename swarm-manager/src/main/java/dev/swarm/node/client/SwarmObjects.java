package dev.swarm.node.client;

import com.google.protobuf.Message;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Lists, looks up and watches one kind of swarm object, such as services. Reads are linearizable:
 * they reflect every write that was acknowledged before the call.
 *
 * <p>A parameter called {@code nameOrId} takes an object's full ID or its exact name. An ID takes
 * precedence.
 *
 * @param <T> the object's protobuf message
 */
@PublicApi
public abstract sealed class SwarmObjects<T extends Message>
    permits Services, Tasks, Nodes, Networks, Secrets, Configs {
  final RetryingManagerConnection connection;
  final String kind;
  private final Class<T> type;
  private final Function<T, String> idOf;

  SwarmObjects(
      RetryingManagerConnection retryingManagerConnection,
      String kind,
      Class<T> type,
      Function<T, String> idOf) {
    this.connection = retryingManagerConnection;
    this.kind = kind;
    this.type = type;
    this.idOf = idOf;
  }

  /** Fails with {@code NOT_FOUND} for an unknown ID. */
  abstract T fetch(ControlBlockingStub control, String id);

  /**
   * Fetches the objects that have all the labels and, unless the list is empty, one of the names.
   */
  abstract List<T> fetch(
      ControlBlockingStub control, List<String> names, Map<String, String> labels);

  /** Returns all objects, sorted by ID. */
  public final List<T> list() {
    return list(Map.of());
  }

  /**
   * Returns the objects that have all the given labels, sorted by ID.
   *
   * @param labels an empty value matches any value of that label
   */
  public final List<T> list(Map<String, String> labels) {
    Arguments.notNull("labels", labels);
    return connection.call(control -> fetch(control, List.of(), labels));
  }

  /**
   * Returns the object with this ID or name, if any.
   *
   * @throws InvalidRequestException if several objects have that name
   */
  public final Optional<T> find(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    if (nameOrId.isEmpty()) {
      return Optional.empty(); // would match nodes that have not reported a hostname yet
    }
    try {
      return Optional.of(byId(nameOrId));
    } catch (NotFoundException e) {
      return byName(nameOrId);
    }
  }

  /**
   * Returns the object with this ID or name.
   *
   * @throws NotFoundException if the object does not exist
   * @throws InvalidRequestException if several objects have that name
   */
  public final T get(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    return find(nameOrId)
        .orElseThrow(
            () -> new NotFoundException("%s %s not found".formatted(kind, nameOrId), null));
  }

  /**
   * Subscribes to the changes of this kind of object. The feed includes every change that is
   * committed after this method returns, or an {@link Event.Gap}. To mirror the objects, use {@link
   * #watch(Map)}.
   */
  public final Feed<Event<T>> events() {
    return WatchEventSource.open(connection, type, List.of(kind));
  }

  final Feed<Event<T>> events(Runnable onDisconnect) {
    return WatchEventSource.open(connection, type, List.of(kind), onDisconnect);
  }

  /** Starts to keep a local copy of the objects that {@link #list(Map)} returns. */
  public final ObjectWatch<T> watch(Map<String, String> labels) {
    return watch(labels, event -> {});
  }

  /**
   * Like {@link #watch(Map)}, and reports each change of the copy, starting with the first listing.
   * Changes in quick succession can be merged, especially those of nodes and tasks.
   *
   * @param listener runs on the watch's thread, and never gets an {@link Event.Gap}
   */
  public final ObjectWatch<T> watch(Map<String, String> labels, Consumer<Event<T>> listener) {
    Arguments.notNull("labels", labels, "listener", listener);
    return new ObjectWatch<>(this, labels, listener).start();
  }

  final String idOf(T object) {
    return idOf.apply(object);
  }

  final T byId(String id) {
    return connection.call(control -> fetch(control, id));
  }

  private Optional<T> byName(String name) {
    List<T> found = connection.call(control -> fetch(control, List.of(name), Map.of()));
    if (found.size() > 1) {
      throw new InvalidRequestException(
          "%s name %s is ambiguous (%d matches): use the ID".formatted(kind, name, found.size()),
          null);
    }
    return found.stream().findFirst();
  }

  /**
   * Creates an object exactly once. If a retry after a lost response finds the name taken, returns
   * the existing object, provided that it matches the request.
   */
  final T createOnce(
      String name, Function<ControlBlockingStub, T> request, Predicate<T> matchesRequest) {
    if (byName(name).isPresent()) {
      throw new AlreadyExistsException("%s %s already exists".formatted(kind, name), null);
    }
    AtomicBoolean maybeCreated = new AtomicBoolean();
    try {
      return connection.call(request, () -> maybeCreated.set(true));
    } catch (AlreadyExistsException e) {
      if (!maybeCreated.get()) {
        throw e;
      }
      return byName(name).filter(matchesRequest).orElseThrow(() -> e);
    }
  }

  /** Removes by ID, so that a retry cannot remove a newer object with the same name. */
  final void removeOnce(String nameOrId, BiFunction<ControlBlockingStub, String, Message> request) {
    String id = idOf.apply(get(nameOrId));
    AtomicBoolean maybeRemoved = new AtomicBoolean();
    try {
      var _ = connection.call(control -> request.apply(control, id), () -> maybeRemoved.set(true));
    } catch (NotFoundException e) {
      if (!maybeRemoved.get()) {
        throw e;
      }
    }
  }

  /** Returns the fields that still show an update after another client has undone it. */
  List<?> history(T object) {
    return List.of();
  }

  final <S> T updateSpec(
      String nameOrId,
      Function<T, S> specOf,
      Function<T, S> edit,
      VersionedUpdate.Write<T, S> write) {
    T initial = get(nameOrId);
    String id = idOf.apply(initial);
    return new VersionedUpdate<>(
            connection,
            kind + " " + nameOrId,
            () -> byId(id),
            specOf,
            object -> List.of(specOf.apply(object), history(object)))
        .run(initial, edit, write);
  }
}

package dev.swarm.node.client;

import dev.swarm.host.wording.JavaReports;
import docker.swarmkit.v1.WatchActionKind;
import docker.swarmkit.v1.WatchGrpc;
import docker.swarmkit.v1.WatchMessage;
import docker.swarmkit.v1.WatchRequest;
import io.grpc.Status;
import java.util.List;

/** Converts responses of the manager's gRPC Watch service to client events. */
final class WatchEventSource<T>
    implements ResumingFeed.Source<WatchRequest, WatchMessage, Event<T>> {
  private static final int ALL_ACTIONS =
      WatchActionKind.WATCH_ACTION_CREATE_VALUE
          | WatchActionKind.WATCH_ACTION_UPDATE_VALUE
          | WatchActionKind.WATCH_ACTION_REMOVE_VALUE;

  private final Class<T> type;
  private final List<String> kinds;
  private final Runnable onDisconnect;
  private boolean subscribed;

  private WatchEventSource(Class<T> type, List<String> kinds, Runnable onDisconnect) {
    this.type = type;
    this.kinds = kinds;
    this.onDisconnect = onDisconnect;
  }

  static <T> Feed<Event<T>> open(
      RetryingManagerConnection retryingManagerConnection, Class<T> type, List<String> kinds) {
    return open(retryingManagerConnection, type, kinds, () -> {});
  }

  static <T> Feed<Event<T>> open(
      RetryingManagerConnection retryingManagerConnection,
      Class<T> type,
      List<String> kinds,
      Runnable onDisconnect) {
    var feed =
        new ResumingFeed<>(
            retryingManagerConnection,
            WatchGrpc.getWatchMethod(),
            new WatchEventSource<>(type, kinds, onDisconnect));
    feed.awaitFirstResponse();
    return feed;
  }

  @Override
  public WatchRequest request() {
    WatchRequest.Builder request = WatchRequest.newBuilder().setIncludeOldObject(true);
    kinds.forEach(kind -> request.addEntriesBuilder().setKind(kind).setActionValue(ALL_ACTIONS));
    return request.build();
  }

  @Override
  public List<Event<T>> items(WatchMessage message) {
    if (message.getEventsCount() > 0) {
      return message.getEventsList().stream().map(this::event).toList();
    }
    // An empty message confirms a subscription.
    boolean again = subscribed;
    subscribed = true;
    return again ? List.of(new Event.Gap<>()) : List.of();
  }

  @Override
  public boolean resumesAfter(Status status) {
    onDisconnect.run();
    return RetryingManagerConnection.isTransient(status)
        || status.getCode() == Status.Code.ABORTED
        || status.getCode() == Status.Code.RESOURCE_EXHAUSTED;
  }

  private Event<T> event(WatchMessage.Event event) {
    T object = unwrap(event.getObject());
    return switch (event.getAction()) {
      case WATCH_ACTION_CREATE -> new Event.Created<>(object);
      case WATCH_ACTION_REMOVE -> new Event.Removed<>(object);
      case WATCH_ACTION_UPDATE -> new Event.Updated<>(unwrap(event.getOldObject()), object);
      case WATCH_ACTION_UNKNOWN, UNRECOGNIZED -> new Event.Gap<>();
    };
  }

  private T unwrap(docker.swarmkit.v1.Object object) {
    return type.cast(
        object.hasTask()
            ? JavaReports.of(object.getTask())
            : object.getAllFields().values().iterator().next());
  }
}

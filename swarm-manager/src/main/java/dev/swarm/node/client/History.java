package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.v1.EventsGrpc;
import dev.swarm.v1.HistoryEvent;
import dev.swarm.v1.ListEventsRequest;
import dev.swarm.v1.ListEventsResponse;
import java.util.List;

/**
 * Reads what happened in the last week and who did it, like {@code swarm events}.
 *
 * {@snippet :
 * for (HistoryEvent event : swarm.history().list("shop")) {
 *   System.out.println(event.getKind() + " " + event.getObject() + " " + event.getMessage());
 * }
 * }
 */
@PublicApi
public final class History {
  private final RetryingManagerConnection connection;

  History(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /** Returns all events, oldest first. */
  public List<HistoryEvent> list() {
    return list(ListEventsRequest.getDefaultInstance());
  }

  /**
   * Returns the events of a stack or service, which may have been removed.
   *
   * @throws NotFoundException if neither the swarm nor the history has the name
   */
  public List<HistoryEvent> list(String name) {
    Arguments.notNull("name", name);
    return list(ListEventsRequest.newBuilder().setName(name).build());
  }

  /** Returns the events that match a name and a period. */
  public List<HistoryEvent> list(ListEventsRequest request) {
    return read(request).getEventsList();
  }

  /**
   * Returns the stored events that match, and then new ones, until the feed is closed. An event
   * comes again, with its ID and a higher count, when a repetition is folded into it.
   */
  public Feed<HistoryEvent> follow(ListEventsRequest request) {
    return new HistoryFeed(request, this::read);
  }

  private ListEventsResponse read(ListEventsRequest request) {
    Arguments.notNull("request", request);
    connection.require(ClusterFeature.EVENT_HISTORY, "list the swarm's events");
    return connection.callService(EventsGrpc::newBlockingStub, stub -> stub.listEvents(request));
  }
}

package dev.swarm.manager.rpc.api;

import dev.swarm.core.api.Clock;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.report.event.EventQuery;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.v1.EventsGrpc;
import dev.swarm.v1.ListEventsRequest;
import dev.swarm.v1.ListEventsResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executor;

/** The leader's gRPC service for the event history. */
public final class EventsService extends EventsGrpc.EventsImplBase {
  private final LinearizableReader reader;
  private final Clock clock;

  public EventsService(Requests requests, Clock clock, Executor executor) {
    reader = new LinearizableReader(requests, executor);
    this.clock = clock;
  }

  @Override
  public void listEvents(ListEventsRequest request, StreamObserver<ListEventsResponse> observer) {
    Permissions caller = Replies.caller();
    Replies.answer(
        reader.read(state -> EventQuery.list(state, request, caller, clock.now())), observer);
  }
}

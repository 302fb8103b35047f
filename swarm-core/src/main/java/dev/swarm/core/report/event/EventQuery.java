package dev.swarm.core.report.event;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.StoredEvent;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.HistoryEvent;
import dev.swarm.v1.ListEventsRequest;
import dev.swarm.v1.ListEventsResponse;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/** Selects the events that a caller has asked for and may read. */
public final class EventQuery {
  private EventQuery() {}

  public static ListEventsResponse list(
      Snapshot state, ListEventsRequest request, Permissions caller, Instant now)
      throws RejectedException {
    if (!state.has(ClusterFeature.EVENT_HISTORY)) {
      throw new RejectedException(Refuse.precondition(ClusterFeature.EVENT_HISTORY.refusal()));
    }
    Instant since = request.hasSince() ? Durations.toJava(request.getSince()) : Instant.MIN;
    Instant until = request.hasUntil() ? Durations.toJava(request.getUntil()) : Instant.MAX;
    if (since.isAfter(until)) {
      throw new RejectedException(
          Refuse.invalid("cannot list events: \"since\" is later than \"until\""));
    }

    String name =
        state
            .services()
            .find(new ServiceId(request.getName()))
            .map(Service::name)
            .orElse(request.getName());
    List<HistoryEvent> named =
        state.table(StoredKinds.EVENTS).stream()
            .map(StoredEvent::event)
            .filter(event -> !event.getAdminOnly() || !caller.isRestricted())
            .filter(about(name))
            .toList();
    if (named.isEmpty() && request.getAfter() == 0 && !name.isEmpty() && !exists(name, state)) {
      throw new RejectedException(Refuse.notFound("stack or service", name));
    }

    return ListEventsResponse.newBuilder()
        .setCursor(state.index())
        .addAllEvents(
            named.stream()
                .filter(event -> event.getSequence() > request.getAfter())
                .filter(event -> !EventRetention.isExpired(event, now))
                .filter(event -> !Durations.toJava(event.getTime()).isBefore(since))
                .filter(event -> !Durations.toJava(event.getFirstTime()).isAfter(until))
                .sorted(EventRetention.OLDEST_FIRST)
                .toList())
        .build();
  }

  private static Predicate<HistoryEvent> about(String name) {
    String stack = EventHistory.name(name);
    String service = EventHistory.name("service/" + name);
    return event ->
        name.isEmpty() || event.getStack().equals(stack) || event.getObject().equals(service);
  }

  private static boolean exists(String name, Snapshot state) {
    return state.serviceNamed(name).isPresent()
        || state.services().count(Indexes.SERVICES_BY_STACK, name) > 0;
  }
}

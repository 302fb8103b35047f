package dev.swarm.cli.daemon.api.routes.monitoring;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Timestamp;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.UnixTimestampCodec;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.json.ProtobufJsonMapping;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.EventsGrpc;
import dev.swarm.v1.EventsGrpc.EventsBlockingStub;
import dev.swarm.v1.HistoryEvent;
import dev.swarm.v1.ListEventsRequest;
import dev.swarm.v1.ListEventsResponse;
import java.io.IOException;
import java.util.Optional;

/** Serves the event history at {@code /swarm/events}. */
public final class EventHistoryRoutes extends LeaderRoutes<EventsBlockingStub> {
  private static final ProtobufJsonMapping EVENT =
      ProtobufJsonMapping.of(HistoryEvent.getDefaultInstance())
          .always("ID", "id")
          .always("Time", "time")
          .always("FirstTime", "first_time")
          .always("Count", "count")
          .always("Kind", "kind")
          .always("Object", "object")
          .always("Stack", "stack")
          .always("User", "user")
          .always("Message", "message")
          .always("TaskID", "task_id")
          .always("Node", "node")
          .always("OutOfMemory", "out_of_memory")
          .always("Problem", "problem")
          .written((event, json) -> {
            if (event instanceof HistoryEvent task && task.hasExitCode()) {
              json.put("ExitCode", task.getExitCode());
            }
          })
          .build();

  public EventHistoryRoutes(LeaderGrpcClient swarm) {
    super(swarm, EventsGrpc::newBlockingStub);
  }

  public void list(ApiExchange exchange) throws IOException {
    ListEventsRequest.Builder request = ListEventsRequest.newBuilder();
    exchange.parameter("name").ifPresent(request::setName);
    time(exchange, "since").ifPresent(request::setSince);
    time(exchange, "until").ifPresent(request::setUntil);
    exchange.parameter("after").map(EventHistoryRoutes::cursor).ifPresent(request::setAfter);

    ListEventsResponse response = leader().listEvents(request.build());
    ObjectNode json = Json.object().put("Cursor", response.getCursor());
    json.putArray("Events").addAll(response.getEventsList().stream().map(EVENT::write).toList());
    exchange.reply(200, json);
  }

  private static Optional<Timestamp> time(ApiExchange exchange, String name) {
    return exchange
        .parameter(name)
        .map(text -> Durations.toWire(UnixTimestampCodec.parse(name, text)));
  }

  private static long cursor(String text) {
    if (!text.matches("\\d{1,18}")) {
      throw ApiErrorException.badRequest(
          "invalid value for \"after\": pass the Cursor of an earlier response");
    }
    return Long.parseLong(text);
  }
}

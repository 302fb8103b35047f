package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.render.ListFormatter;
import dev.swarm.cli.client.render.StateColumn;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import java.io.IOException;
import java.util.List;

/** The response to a list request, with the states of its objects. */
public record ListWithStates(JsonNode objects, StateColumn states) {
  private static final RequestTarget STATES = RequestTarget.of("swarm", "states");

  /**
   * Reads a list, and also the states if {@code format} prints them.
   *
   * @param kind "Services", "Stacks" or "Nodes"
   */
  public static ListWithStates read(ApiClient api, RequestTarget list, String kind, String format)
      throws IOException {
    if (!printsState(format)) {
      return new ListWithStates(api.get(list), StateColumn.NONE);
    }
    api.prefetch(List.of(list, STATES));
    JsonNode objects = api.get(list);
    try {
      return new ListWithStates(objects, new StateColumn(api.get(STATES).path(kind)));
    } catch (DaemonErrorException e) {
      // Docker Engine and earlier releases report no states, and the list is useful without them.
      return new ListWithStates(objects, StateColumn.NONE);
    }
  }

  private static boolean printsState(String format) {
    return format.isEmpty()
        || format.equals(ListFormatter.TABLE)
        || format.contains("json")
        || format.contains(".State");
  }
}

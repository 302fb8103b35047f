package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.render.ListFormatter;
import dev.swarm.cli.client.render.StateColumn;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.core.base.io.Reason;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** The response to a list request, with the states of its objects. */
public record ListWithStates(JsonNode objects, StateColumn states) {
  private static final RequestTarget STATES = RequestTarget.of("swarm", "states");
  private static final int FORBIDDEN = 403;

  /**
   * Reads a list, and also the states if {@code format} prints them. If only the states fail, it
   * warns and returns the list without them.
   *
   * @param kind "Services", "Stacks" or "Nodes"
   */
  public static ListWithStates read(
      CommandContext context, RequestTarget list, String kind, String format) throws IOException {
    ApiClient api = context.api();
    if (!printsState(format)) {
      return new ListWithStates(api.get(list), StateColumn.NONE);
    }
    RequestTarget states = STATES.with("kind", kind.toLowerCase(Locale.ROOT));
    api.prefetch(List.of(list, states));
    JsonNode objects = api.get(list);
    try {
      return new ListWithStates(objects, new StateColumn(api.get(states).path(kind)));
    } catch (IOException e) {
      if (!offersNoStates(e)) {
        context.warn("WARNING: the list lacks the states: " + Reason.of(e));
      }
      return new ListWithStates(objects, StateColumn.NONE);
    }
  }

  /** Docker Engine and earlier releases have no states, and a restricted socket may deny them. */
  private static boolean offersNoStates(IOException failure) {
    return failure instanceof DaemonErrorException error
        && (error.isUnsupported() || error.status() == FORBIDDEN);
  }

  private static boolean printsState(String format) {
    return format.isEmpty()
        || format.equals(ListFormatter.TABLE)
        || format.contains("json")
        || format.contains(".State");
  }
}

package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.Stack;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.Target;
import java.io.IOException;

/** Queries the daemon for the objects that carry a stack's label. */
final class StackSelection {
  private final Context context;
  private final Stack stack;

  StackSelection(Context context, Stack stack) {
    this.context = context;
    this.stack = stack;
  }

  static Stack named(String name) {
    try {
      return Stack.named(name);
    } catch (IllegalArgumentException e) {
      throw UsageError.conflict(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns the stack's objects of one type.
   *
   * @param kind the collection's name in API paths, such as {@code services}
   */
  JsonNode all(String kind) throws IOException {
    return context.api().get(target(kind, Json.object()));
  }

  /** Returns the request target that lists the stack's objects that also match {@code filters}. */
  Target target(String kind, ObjectNode filters) {
    Context.filter(filters, "label", Stack.LABEL + "=" + stack.name());
    return Context.filtered(Target.of(kind), filters);
  }
}

package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.core.operation.deploy.StackNamespace;
import java.io.IOException;

/** Fetches the services, networks and other objects that belong to a stack. */
public final class StackResourceFetcher {
  private final CommandContext commandContext;
  private final StackNamespace stackNamespace;

  public StackResourceFetcher(CommandContext commandContext, StackNamespace stackNamespace) {
    this.commandContext = commandContext;
    this.stackNamespace = stackNamespace;
  }

  public static StackNamespace named(String name) {
    try {
      return StackNamespace.named(name);
    } catch (IllegalArgumentException e) {
      throw UsageError.conflict(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns the stack's objects of one type.
   *
   * @param kind the collection's name in API paths, such as {@code services}
   */
  public JsonNode all(String kind) throws IOException {
    return commandContext.api().get(target(kind, Json.object()));
  }

  /** Returns the URL path and query that lists the stack's objects matching {@code filters}. */
  public RequestTarget target(String kind, ObjectNode filters) {
    CommandContext.filter(filters, "label", StackNamespace.LABEL + "=" + stackNamespace.name());
    return CommandContext.filtered(RequestTarget.of(kind), filters);
  }
}

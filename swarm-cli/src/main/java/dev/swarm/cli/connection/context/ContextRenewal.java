package dev.swarm.cli.connection.context;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.SshEndpoint;
import java.io.IOException;
import java.util.List;

/**
 * Points a context to the swarm that {@code init} or {@code restore} has just created through it.
 */
public final class ContextRenewal {
  private ContextRenewal() {}

  /** What {@link #renew} did with the context. */
  public sealed interface Outcome {
    /** The daemon manages no swarm, or the context already referred to its swarm. */
    record NoNewSwarm() implements Outcome {}

    /** The context now refers to the new swarm. */
    record Switched() implements Outcome {}

    /** The context keeps its swarm, because {@code daemon} is not one of its hosts. */
    record UnknownHost(Endpoint daemon) implements Outcome {}

    /** The daemon did not answer, or the context could not be read or written. */
    record Failed(IOException cause) implements Outcome {}
  }

  /**
   * Stores in the context the swarm that the daemon of {@code api} manages now. The daemon must not
   * have been in another swarm before the command.
   */
  public static Outcome renew(ContextStore contexts, String name, ApiClient api) {
    try {
      JsonNode node = api.get(RequestTarget.of("info")).path("Swarm");
      String swarmId = node.path("Cluster").path("ID").asText();
      ClientContext stored = contexts.load(name);
      if (swarmId.isEmpty()) {
        return new Outcome.NoNewSwarm();
      }
      boolean isNew = !swarmId.equals(stored.swarmId());
      if (isNew && !stored.knows(api.endpoint())) {
        return new Outcome.UnknownHost(api.endpoint());
      }
      String nodeId = node.path("NodeID").asText();
      contexts.change(
          name, context -> withManager(context.forSwarm(swarmId), nodeId, api.endpoint()));
      return isNew ? new Outcome.Switched() : new Outcome.NoNewSwarm();
    } catch (IOException e) {
      return new Outcome.Failed(e);
    }
  }

  private static ClientContext withManager(ClientContext context, String nodeId, Endpoint daemon) {
    if (daemon instanceof SshEndpoint ssh && ssh.socket().equals(SshEndpoint.SOCKET)) {
      return context.withNode(nodeId, new SshLogin(ssh.target(), ssh.identity()), true);
    }
    return context.hosts().isEmpty() ? context.at(List.of(daemon.toString())) : context;
  }
}

package dev.swarm.cli.connection.context;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.SshEndpoint;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Makes a context follow the swarm that {@code init} or {@code restore} has created through it. */
public final class ContextRenewal {
  private ContextRenewal() {}

  /**
   * Stores the swarm that the daemon of {@code api} manages now, and returns a note if the user
   * needs one. The daemon must not have been in another swarm before the command.
   */
  public static Optional<String> renew(ContextStore contexts, String name, ApiClient api) {
    try {
      JsonNode node = api.get(RequestTarget.of("info")).path("Swarm");
      String id = node.path("Cluster").path("ID").asText();
      ClientContext stored = contexts.load(name);
      boolean isNew = !id.equals(stored.swarmId());
      if (id.isEmpty()) {
        return Optional.empty();
      }
      if (isNew && !stored.knows(api.endpoint())) {
        return Optional.of(
            "Context %s keeps its swarm, because %s is not one of its hosts."
                .formatted(name, api.endpoint()));
      }
      contexts.change(
          name,
          context ->
              withManager(context.forSwarm(id), node.path("NodeID").asText(), api.endpoint()));
      return isNew
          ? Optional.of("Context " + name + " now refers to this swarm.")
          : Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          "WARNING: cannot update context %s: %s; repeat 'swarm setup' with its hosts"
              .formatted(name, Printable.of(Reason.of(e))));
    }
  }

  private static ClientContext withManager(ClientContext context, String nodeId, Endpoint daemon) {
    if (daemon instanceof SshEndpoint ssh && ssh.socket().equals(SshEndpoint.SOCKET)) {
      return context.withNode(nodeId, new SshLogin(ssh.target(), ssh.identity()), true);
    }
    return context.hosts().isEmpty() ? context.at(List.of(daemon.toString())) : context;
  }
}

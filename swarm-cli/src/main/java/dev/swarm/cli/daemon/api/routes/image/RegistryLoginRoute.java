package dev.swarm.cli.daemon.api.routes.image;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.core.auth.Role;
import java.io.IOException;

/**
 * Serves {@code docker login}, which stores credentials on the client once the daemon accepts them.
 */
public final class RegistryLoginRoute {
  private RegistryLoginRoute() {}

  /** No registry is contacted for a deployer, who could otherwise probe this manager's network. */
  public static void logIn(ApiExchange exchange) throws IOException {
    if (exchange.caller().role() == Role.ADMIN) {
      exchange.proxyToEngine();
      return;
    }
    var _ = exchange.body();
    exchange.reply(
        200,
        JsonNodeFactory.instance
            .objectNode()
            .put("Status", "Login Succeeded (not verified until an image is pulled or looked up)"));
  }
}

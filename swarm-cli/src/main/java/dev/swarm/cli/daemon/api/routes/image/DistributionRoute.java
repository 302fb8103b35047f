package dev.swarm.cli.daemon.api.routes.image;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.routes.network.EngineNetworkLookup;
import dev.swarm.core.auth.Role;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Serves {@code /distribution}, through which clients look up an image's digest in its registry.
 */
public record DistributionRoute(Optional<LocalEngineClient> engine) {
  private static final String REGISTRY_AUTH = "X-Registry-Auth";

  public void inspect(ApiExchange exchange) throws IOException {
    String image = exchange.variable("image");
    if (PushedReference.isPushed(image)) {
      // The digest depends on the service's stack. Without one, Docker's client keeps the name.
      exchange.reply(
          200,
          JsonNodeFactory.instance
              .objectNode()
              .set("Descriptor", JsonNodeFactory.instance.objectNode().put("digest", "")));
      return;
    }
    if (exchange.caller().role() == Role.ADMIN) {
      exchange.proxyToEngine();
      return;
    }

    // A valid reference has no characters that could select another path of the engine.
    Optional<String> problem = ImageReference.flaw(image);
    if (problem.isPresent()) {
      throw ApiErrorException.badRequest(problem.get());
    }
    if (engine.isEmpty()) {
      throw ApiErrorException.unavailable(
          "cannot look up an image: this manager has no container engine");
    }
    String escaped = EngineNetworkLookup.escaped(image).replace("%2F", "/");
    Map<String, String> headers =
        exchange.header(REGISTRY_AUTH).map(auth -> Map.of(REGISTRY_AUTH, auth)).orElse(Map.of());
    exchange.reply(200, engine.get().get("/distribution/" + escaped + "/json", headers));
  }
}

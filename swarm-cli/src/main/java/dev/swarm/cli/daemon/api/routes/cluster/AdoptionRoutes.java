package dev.swarm.cli.daemon.api.routes.cluster;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.json.AdoptionJsonWriter;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmOperations;
import dev.swarm.cli.json.AdoptionBodies;
import dev.swarm.cli.json.InvalidJsonException;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.node.adopt.AdoptRequest;
import dev.swarm.node.adopt.Adoption;
import dev.swarm.node.adopt.AdoptionStatus;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import org.eclipse.jetty.unixdomain.server.UnixDomainServerConnector;

/**
 * Serves {@code /swarm/adopt}. The unlock key is accepted only in the body, so that it never
 * appears in logged paths.
 */
public final class AdoptionRoutes {
  private static final int TEXT_LENGTH_MAX = 4096;

  private final LocalSwarmOperations node;

  public AdoptionRoutes(LocalSwarmOperations node) {
    this.node = node;
  }

  public void check(ApiExchange exchange) throws IOException {
    Adoption adoption = adoption(exchange);
    exchange.reply(200, AdoptionJsonWriter.preview(adoption.check(request(exchange))));
  }

  public void adopt(ApiExchange exchange) throws IOException {
    Adoption adoption = adoption(exchange);
    reply(exchange, adoption.adopt(request(exchange)));
  }

  public void status(ApiExchange exchange) throws IOException {
    reply(exchange, adoption(exchange).status());
  }

  public void checkRevert(ApiExchange exchange) throws IOException {
    Adoption adoption = adoption(exchange);
    String key = unlockKey(exchange);
    exchange.reply(200, AdoptionJsonWriter.revertPreview(adoption.previewRevert(key)));
  }

  public void revert(ApiExchange exchange) throws IOException {
    Adoption adoption = adoption(exchange);
    reply(exchange, adoption.revert(unlockKey(exchange)));
  }

  public void finish(ApiExchange exchange) throws IOException {
    reply(exchange, adoption(exchange).finish());
  }

  /** These routes read, move and delete local directories, so remote clients may not use them. */
  private Adoption adoption(ApiExchange exchange) {
    if (!(exchange.request().getConnectionMetaData().getConnector()
        instanceof UnixDomainServerConnector)) {
      throw new ApiErrorException(
          403,
          "adoption is not available over TCP: run 'swarm adopt' on the node itself, through the"
              + " daemon's Unix socket");
    }
    return node.adoption();
  }

  private void reply(ApiExchange exchange, AdoptionStatus status) throws IOException {
    exchange.reply(200, AdoptionJsonWriter.status(status, node.currentStatus().state()));
  }

  private static AdoptRequest request(ApiExchange exchange) throws IOException {
    AdoptionBodies.Request in = RecordJson.read(AdoptionBodies.Request.class, exchange.body());
    return new AdoptRequest(
        from(bounded("From", in.from().orElse(""))),
        bounded("UnlockKey", in.unlockKey().orElse("")),
        in.grace().orElse(AdoptRequest.DEFAULT_GRACE));
  }

  private static String unlockKey(ApiExchange exchange) throws IOException {
    return bounded(
        "UnlockKey", RecordJson.read(SwarmBodies.Unlock.class, exchange.body()).unlockKey());
  }

  private static Optional<Path> from(String text) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    if (!text.startsWith("/")) {
      throw InvalidJsonException.at("From", "must be an absolute path");
    }
    try {
      return Optional.of(Path.of(text));
    } catch (InvalidPathException e) {
      throw InvalidJsonException.at("From", "is not a valid path: " + e.getReason());
    }
  }

  private static String bounded(String name, String text) {
    if (text.length() > TEXT_LENGTH_MAX) {
      throw InvalidJsonException.at(
          name, "must be at most " + TEXT_LENGTH_MAX + " characters long");
    }
    return text;
  }
}

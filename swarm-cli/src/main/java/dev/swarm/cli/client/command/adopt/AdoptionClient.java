package dev.swarm.cli.client.command.adopt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.port.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Calls the daemon's {@code /swarm/adopt} routes. Asks for the unlock key when the daemon first
 * requires it.
 */
final class AdoptionClient {
  static final RequestTarget ADOPT = RequestTarget.of("swarm", "adopt");

  private static final int UNAUTHORIZED = 401;

  private final CommandContext context;
  private String unlockKey;

  /**
   * Creates the client.
   *
   * @param unlockKey empty if the user has not given one
   */
  AdoptionClient(CommandContext context, String unlockKey) {
    this.context = context;
    this.unlockKey = unlockKey;
  }

  JsonNode status() throws IOException {
    return context.api().get(ADOPT);
  }

  JsonNode check(Optional<Path> from) throws IOException {
    return postWithKey(RequestTarget.of("swarm", "adopt", "check"), request(from));
  }

  JsonNode adopt(Optional<Path> from, Optional<Long> graceNanos) throws IOException {
    ObjectNode request = request(from);
    graceNanos.ifPresent(nanos -> request.put("Grace", nanos));
    return postWithKey(ADOPT, request);
  }

  /** Unlocks an adopted manager whose daemon has restarted. */
  void unlock() throws IOException {
    post(RequestTarget.of("swarm", "unlock"), Json.object().put("UnlockKey", requireKey()));
  }

  JsonNode checkRevert() throws IOException {
    return postWithKey(RequestTarget.of("swarm", "adopt", "revert", "check"), Json.object());
  }

  void revert() throws IOException {
    postWithKey(RequestTarget.of("swarm", "adopt", "revert"), Json.object());
  }

  JsonNode finish() throws IOException {
    return post(RequestTarget.of("swarm", "adopt", "finish"), Json.object());
  }

  private static ObjectNode request(Optional<Path> from) {
    ObjectNode request = Json.object();
    from.ifPresent(directory -> request.put("From", directory.toString()));
    return request;
  }

  private JsonNode postWithKey(RequestTarget target, ObjectNode request) throws IOException {
    if (unlockKey.isEmpty()) {
      try {
        return post(target, request);
      } catch (DaemonErrorException e) {
        if (e.status() != UNAUTHORIZED) {
          throw e;
        }
      }
    }
    return post(target, request.put("UnlockKey", requireKey()));
  }

  private String requireKey() throws IOException {
    if (unlockKey.isEmpty()) {
      unlockKey = KeyReader.ask(context, "the unlock key of the Docker swarm");
    }
    if (unlockKey.isEmpty()) {
      throw new IOException(
          "the Docker swarm is autolocked, so its unlock key is required: enter the key on standard"
              + " input, or use --key-file");
    }
    return unlockKey;
  }

  private JsonNode post(RequestTarget target, ObjectNode request) throws IOException {
    try {
      // Reading a large Raft log or stopping tasks can outlast the usual timeout.
      return context.api().postWithoutTimeout(target, request);
    } catch (DaemonErrorException e) {
      // The docker commands in these messages are meant for Docker's own managers.
      throw e.verbatim();
    } catch (IOException e) {
      throw new IOException(
          Reason.of(e)
              + "\nWhen the daemon runs again, repeat this command; an interrupted operation"
              + " continues. 'swarm adopt --status' shows the state.",
          e);
    }
  }
}

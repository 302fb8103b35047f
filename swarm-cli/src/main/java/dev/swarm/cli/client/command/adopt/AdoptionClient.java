package dev.swarm.cli.client.command.adopt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.AdoptionBodies.Request;
import dev.swarm.cli.json.AdoptionBodies.Status;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.core.base.io.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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

  Status status() throws IOException {
    return context.get(Status.class, ADOPT);
  }

  JsonNode check(Optional<Path> from) throws IOException {
    return postWithKey(RequestTarget.of("swarm", "adopt", "check"), from, Optional.empty());
  }

  Status adopt(Optional<Path> from, Optional<Duration> grace) throws IOException {
    return RecordJson.readResponse(Status.class, postWithKey(ADOPT, from, grace));
  }

  /** Unlocks an adopted manager whose daemon has restarted. */
  void unlock() throws IOException {
    post(
        RequestTarget.of("swarm", "unlock"),
        RecordJson.write(new SwarmBodies.Unlock(requireKey())));
  }

  JsonNode checkRevert() throws IOException {
    return postWithKey(
        RequestTarget.of("swarm", "adopt", "revert", "check"), Optional.empty(), Optional.empty());
  }

  void revert() throws IOException {
    postWithKey(RequestTarget.of("swarm", "adopt", "revert"), Optional.empty(), Optional.empty());
  }

  Status finish() throws IOException {
    return RecordJson.readResponse(
        Status.class, post(RequestTarget.of("swarm", "adopt", "finish"), Json.object()));
  }

  private JsonNode postWithKey(RequestTarget target, Optional<Path> from, Optional<Duration> grace)
      throws IOException {
    Optional<String> directory = from.map(Path::toString);
    if (unlockKey.isEmpty()) {
      try {
        return post(target, RecordJson.write(new Request(directory, grace, Optional.empty())));
      } catch (DaemonErrorException e) {
        if (e.status() != UNAUTHORIZED) {
          throw e;
        }
      }
    }
    return post(target, RecordJson.write(new Request(directory, grace, Optional.of(requireKey()))));
  }

  /** Returns the key that a manager of either kind reports; empty without autolock. */
  static String currentUnlockKey(CommandContext manager) throws IOException {
    return manager
        .get(SwarmBodies.Unlock.class, RequestTarget.of("swarm", "unlockkey"))
        .unlockKey();
  }

  /** Returns the key that the user has given so far, which may be empty. */
  String unlockKey() {
    return unlockKey;
  }

  String requireKey() throws IOException {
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

package dev.swarm.cli.node.daemon;

import dev.swarm.cli.node.engineapi.http.ApiRejection;
import dev.swarm.cli.node.engineapi.routes.JoinRequest;
import dev.swarm.cli.node.identity.DispatcherChannels;
import dev.swarm.cli.node.identity.JoinClient;
import dev.swarm.cli.node.identity.JoinException;
import dev.swarm.cli.node.identity.UnlockKeyClient;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Reason;
import dev.swarm.manager.raft.storage.UnlockKey;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Exchanges a join token for a certificate. */
final class Joining {
  private static final int UNLOCK_KEY_ATTEMPTS = 10;
  private static final Duration UNLOCK_KEY_RETRY_DELAY = Duration.ofSeconds(1);

  private Joining() {}

  /** What a manager gave, and which. */
  record Granted(NodeIdentity identity, HostPort manager) {}

  /**
   * Asks the managers that the request names, one after the other, until one says yes. Blocks.
   *
   * @param callbacks where the network's replies are taken: a pool
   * @throws JoinException with what weighs most of what they said: a refusal more than silence
   */
  static Granted at(JoinRequest request, Clock clock, SecureRandom random, Executor callbacks)
      throws JoinException, InterruptedException {
    Optional<JoinToken> token = token(request.joinToken());
    return ask(
        request.remoteAddrs(),
        (client, manager) -> client.join(manager, token, request.availability()),
        clock,
        random,
        callbacks);
  }

  /**
   * Gets another certificate for a node that has one which is not believed any more. Blocks.
   *
   * @param token made for this node alone
   */
  static Granted back(
      NodeIdentity before,
      List<String> managers,
      String token,
      Clock clock,
      SecureRandom random,
      Executor callbacks) {
    JoinToken parsed =
        token(token).orElseThrow(() -> ApiRejection.badRequest("the join token is empty"));
    try {
      return ask(
          managers,
          (client, manager) -> client.comeBack(manager, parsed, before.nodeId()),
          clock,
          random,
          callbacks);
    } catch (JoinException e) {
      throw rejection(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiRejection.unavailable("interrupted while contacting a manager");
    }
  }

  /**
   * Fetches the key that must encrypt the granted identity on disk. Blocks.
   *
   * @return empty for a worker, or if autolock is off
   * @throws ApiRejection if the manager does not answer after several attempts
   */
  static Optional<UnlockKey> unlockKey(Granted granted, Clock clock, Executor callbacks) {
    if (granted.identity().role() != NodeRole.MANAGER) {
      return Optional.empty();
    }
    try (DispatcherChannels channels = new DispatcherChannels(callbacks, clock)) {
      UnlockKeyClient client = new UnlockKeyClient(channels, clock);
      for (int attempt = 1; ; attempt++) {
        try {
          return client.fetch(List.of(granted.manager()), granted.identity());
        } catch (IOException e) {
          if (attempt == UNLOCK_KEY_ATTEMPTS) {
            throw ApiRejection.unavailable(Reason.of(e));
          }
        }
        Membership.sleep(UNLOCK_KEY_RETRY_DELAY);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiRejection.unavailable(
          "interrupted while fetching the swarm's unlock key from a manager");
    }
  }

  private interface Question {
    NodeIdentity ask(JoinClient client, HostPort manager)
        throws JoinException, InterruptedException;
  }

  private static Granted ask(
      List<String> remotes, Question question, Clock clock, SecureRandom random, Executor callbacks)
      throws JoinException, InterruptedException {
    Optional<JoinException> failure = Optional.empty();
    try (DispatcherChannels channels = new DispatcherChannels(callbacks, clock)) {
      JoinClient client = new JoinClient(channels, clock, random, Membership::sleep);
      for (String remote : remotes) {
        try {
          HostPort manager = manager(remote);
          return new Granted(question.ask(client, manager), manager);
        } catch (JoinException e) {
          if (failure.isEmpty() || failure.get().kind().mayPass()) {
            failure = Optional.of(e);
          }
        }
      }
    }
    throw failure.orElseGet(
        () ->
            new JoinException(
                JoinException.Kind.ADDRESS, "at least one manager address is required"));
  }

  private static HostPort manager(String text) throws JoinException {
    try {
      return HostPort.manager(text);
    } catch (IllegalArgumentException e) {
      throw new JoinException(JoinException.Kind.ADDRESS, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Empty where the user gave none: what that means is for the manager to say.
   *
   * @throws ApiRejection if it cannot be one
   */
  static Optional<JoinToken> token(String text) {
    try {
      return text.isBlank() ? Optional.empty() : Optional.of(JoinToken.parse(text));
    } catch (CredentialException e) {
      throw ApiRejection.badRequest(e.getMessage());
    }
  }

  static ApiRejection rejection(JoinException e) {
    int status =
        switch (e.kind()) {
          case ADDRESS, TOKEN, FINGERPRINT -> 400;
          case UNREACHABLE, TIMEOUT, REFUSED -> 503;
        };
    return new ApiRejection(status, e.getMessage());
  }
}

package dev.swarm.worker.lifecycle;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.host.grpc.LineageSender;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.JoinRefusedException;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.identity.DispatcherChannels;
import dev.swarm.worker.identity.JoinClient;
import dev.swarm.worker.identity.JoinException;
import dev.swarm.worker.identity.KeyPassphrase;
import dev.swarm.worker.identity.UnlockKeyClient;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.RemoveNodeRequest;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Obtains a node certificate from a manager with a join or readmission token. */
final class JoinTokenExchange {
  private static final Logger LOG = LoggerFactory.getLogger(JoinTokenExchange.class);
  private static final int WITHDRAW_SECONDS_MAX = 5;
  private static final int UNLOCK_KEY_ATTEMPTS = 10;
  private static final Duration UNLOCK_KEY_RETRY_DELAY = Duration.ofSeconds(1);

  private JoinTokenExchange() {}

  record IssuedIdentity(NodeIdentity identity, HostPort manager) {}

  /**
   * Asks the managers that the request names, one after the other, until one accepts. Blocks.
   *
   * @param dataPath returns the data path address that this node has if it joins through a manager
   * @param callbacks a thread pool for network replies
   * @throws JoinException the most significant failure: a refusal outranks a timeout
   */
  static IssuedIdentity join(
      JoinRequest request,
      boolean canManage,
      Function<HostPort, String> dataPath,
      Clock clock,
      SecureRandom random,
      Executor callbacks)
      throws JoinException, InterruptedException {
    Optional<JoinToken> token = token(request.joinToken());
    return ask(
        request.remoteAddrs(),
        (client, manager) ->
            client.join(manager, token, request.availability(), canManage, dataPath.apply(manager)),
        clock,
        random,
        callbacks);
  }

  /**
   * Gets a new certificate for a node whose certificate is no longer accepted. Blocks.
   *
   * @param token a readmission token for this node
   */
  static IssuedIdentity readmit(
      NodeIdentity before,
      List<String> managers,
      String token,
      LineageSender lineage,
      Clock clock,
      SecureRandom random,
      Executor callbacks) {
    JoinToken parsed =
        token(token).orElseThrow(() -> new InvalidRequestException("the join token is empty"));
    try {
      return ask(
          managers,
          (client, manager) -> client.comeBack(manager, parsed, before.nodeId()),
          clock,
          random,
          callbacks,
          lineage);
    } catch (JoinException e) {
      throw rejection(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while contacting a manager");
    }
  }

  /**
   * Fetches the unlock key, which encrypts a new manager's private key on disk. Blocks.
   *
   * @return empty for a worker, or if autolock is off
   * @throws SwarmException if the manager does not answer after several attempts
   */
  static Optional<KeyPassphrase> unlockKey(
      IssuedIdentity issuedIdentity, Clock clock, Executor callbacks) {
    if (issuedIdentity.identity().role() != NodeRole.MANAGER) {
      return Optional.empty();
    }
    try (DispatcherChannels channels = new DispatcherChannels(callbacks, clock)) {
      UnlockKeyClient client = new UnlockKeyClient(channels, clock);
      for (int attempt = 1; ; attempt++) {
        try {
          return client.fetch(List.of(issuedIdentity.manager()), issuedIdentity.identity());
        } catch (IOException e) {
          if (attempt == UNLOCK_KEY_ATTEMPTS) {
            throw new UnavailableException(Reason.of(e));
          }
        }
        Thread.sleep(UNLOCK_KEY_RETRY_DELAY);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException(
          "interrupted while fetching the swarm's unlock key from a manager");
    }
  }

  /**
   * Removes the node that a manager's failed join has created. If that fails too, the leader
   * removes the node later. Blocks, even if the join was interrupted.
   */
  static void withdraw(IssuedIdentity issued, Clock clock, Executor callbacks) {
    if (issued.identity().role() != NodeRole.MANAGER) {
      return;
    }
    var _ = Thread.interrupted();
    String nodeId = issued.identity().nodeId();
    try (DispatcherChannels channels = new DispatcherChannels(callbacks, clock)) {
      ManagedChannel channel =
          channels.open(issued.manager(), new IdentityHolder(issued.identity(), clock));
      try {
        var _ =
            ControlGrpc.newBlockingStub(channel)
                .withDeadlineAfter(WITHDRAW_SECONDS_MAX, TimeUnit.SECONDS)
                .removeNode(RemoveNodeRequest.newBuilder().setNodeId(nodeId).build());
      } catch (StatusRuntimeException e) {
        LOG.info(
            "the managers did not confirm the removal of node {} after its failed join: {}",
            nodeId,
            e.getMessage());
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private interface Exchange {
    NodeIdentity ask(JoinClient client, HostPort manager)
        throws JoinException, InterruptedException;
  }

  private static IssuedIdentity ask(
      List<String> remotes,
      Exchange exchange,
      Clock clock,
      SecureRandom random,
      Executor callbacks,
      ClientInterceptor... interceptors)
      throws JoinException, InterruptedException {
    Optional<JoinException> failure = Optional.empty();
    try (DispatcherChannels channels = new DispatcherChannels(callbacks, clock, interceptors)) {
      JoinClient client = new JoinClient(channels, clock, random, Thread::sleep);
      for (String remote : remotes) {
        try {
          HostPort manager = manager(remote);
          return new IssuedIdentity(exchange.ask(client, manager), manager);
        } catch (JoinException e) {
          if (failure.isEmpty() || failure.get().kind().mayPass()) {
            failure = Optional.of(e);
          }
        }
      }
    }
    throw failure.orElseGet(() ->
        new JoinException(JoinException.Kind.ADDRESS, "at least one manager address is required"));
  }

  private static HostPort manager(String text) throws JoinException {
    try {
      return HostPort.manager(text);
    } catch (IllegalArgumentException e) {
      throw new JoinException(JoinException.Kind.ADDRESS, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns empty for a blank token, which the manager then rejects.
   *
   * @throws InvalidRequestException if the token is malformed
   */
  static Optional<JoinToken> token(String text) {
    try {
      return text.isBlank() ? Optional.empty() : Optional.of(JoinToken.parse(text));
    } catch (CredentialException e) {
      throw new InvalidRequestException(e.getMessage());
    }
  }

  static SwarmException rejection(JoinException e) {
    return switch (e.kind()) {
      case ADDRESS, TOKEN, FINGERPRINT -> new InvalidRequestException(e.getMessage(), e);
      case UNREACHABLE, TIMEOUT -> new UnavailableException(e.getMessage(), e);
      case LOCAL -> new SwarmException(e.getMessage(), e);
      case REFUSED -> new JoinRefusedException(e.getMessage(), e);
    };
  }
}

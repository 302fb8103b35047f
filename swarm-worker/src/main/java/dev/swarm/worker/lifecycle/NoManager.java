package dev.swarm.worker.lifecycle;

import dev.swarm.core.base.io.AgentLink;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A stub manager for worker-only programs, which reports a promotion as an error. */
public record NoManager(ManagerRole.Context context) implements ManagerRole {
  private static final String PROMOTED =
      "this node has the manager role, but this application embeds only the worker"
          + " library: demote the node, or embed the SwarmNode class instead";

  private static final String MANAGER_TOKEN =
      "cannot join with a manager token, because this application embeds only the worker library:"
          + " use the worker token";

  public static final Factory FACTORY =
      new Factory() {
        @Override
        public ManagerRole create(ManagerRole.Context context) {
          return new NoManager(context);
        }

        @Override
        public Optional<SwarmException> obstacle(InetSocketAddress listen) {
          return Optional.of(new InvalidRequestException(MANAGER_TOKEN));
        }
      };

  @Override
  public void start(Startup startup) {
    // Only Docker Engine managers issue a manager certificate to a node that cannot use it.
    if (startup.kind() == Startup.Kind.JOIN) {
      throw new InvalidRequestException(
          MANAGER_TOKEN + ", and remove the node that this attempt created");
    }
  }

  @Override
  public void reconcile() {}

  @Override
  public boolean awaitsRole() {
    return false;
  }

  @Override
  public boolean isReady() {
    return false;
  }

  @Override
  public String problem() {
    return context.hasManagerCertificate() ? PROMOTED : "";
  }

  @Override
  public Optional<AgentLink> linkIfLeader() {
    return Optional.empty();
  }

  @Override
  public Optional<ManagedChannel> openChannelIfFollower() {
    return Optional.empty();
  }

  @Override
  public CompletionStage<?> settled() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void awaitRaftMembership(Duration timeout) throws IOException {
    throw new IOException(PROMOTED);
  }

  @Override
  public String leaveWarning() {
    return PROMOTED + " (use force to leave anyway)";
  }

  @Override
  public void leaveRaftGroup() {}

  @Override
  public void close() {}
}

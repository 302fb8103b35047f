package dev.swarm.worker.lifecycle;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.api.AttachmentRequest;
import dev.swarm.worker.api.ContainerAttachment;
import dev.swarm.worker.api.PermissionDeniedException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.driver.docker.AttachmentEngine;
import dev.swarm.worker.driver.docker.ContainerNetwork;
import dev.swarm.worker.identity.DispatcherChannels;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.AttachNetworkRequest;
import docker.swarmkit.v1.DetachNetworkRequest;
import docker.swarmkit.v1.ResourceAllocatorGrpc;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests network attachments from the managers, for standalone containers on this node. */
public final class NetworkAttachments {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration ASSIGNMENT_TIMEOUT = Duration.ofSeconds(20);

  private static final Logger LOG = LoggerFactory.getLogger(NetworkAttachments.class);

  private final Optional<AttachmentEngine> docker;
  private final ManagerRole.Context node;
  private final DispatcherChannels channels;

  NetworkAttachments(
      Optional<AttachmentEngine> docker, ManagerRole.Context node, DispatcherChannels channels) {
    this.docker = docker;
    this.node = node;
    this.channels = channels;
  }

  /**
   * Asks a manager for a standalone container's address on a swarm network.
   *
   * @return empty if the cluster has no such network, or if the node has no Docker Engine or knows
   *     no manager
   * @throws PermissionDeniedException if the network is not attachable
   */
  public Optional<ContainerAttachment> attach(AttachmentRequest request) {
    return docker.flatMap(engine -> atManager(manager -> attach(engine, manager, request)));
  }

  /** Asks a manager to free a container's unused network address. On failure, it expires later. */
  public void release(ContainerAttachment attachment) {
    if (docker.isPresent() && !attachment.id().isEmpty()) {
      var _ =
          atManager(manager -> {
            release(manager, attachment);
            return Optional.empty();
          });
    }
  }

  private <T> Optional<T> atManager(Function<Channel, Optional<T>> call) {
    NodeDirectory.State state = node.state().get();
    if (state.managers().isEmpty()) {
      return Optional.empty();
    }
    try {
      return FailoverManagerCaller.ask(
          node.hasManagerCertificate() ? List.of(state.advertise()) : state.managerAddresses(),
          address -> {
            ManagedChannel channel = channels.open(HostPort.manager(address), node.identity());
            try {
              return call.apply(channel);
            } finally {
              channel.shutdownNow();
            }
          });
    } catch (StatusRuntimeException e) {
      throw GrpcFailures.translate(e);
    }
  }

  private static Optional<ContainerAttachment> attach(
      AttachmentEngine engine, Channel manager, AttachmentRequest wanted) {
    AttachNetworkRequest.Builder request =
        AttachNetworkRequest.newBuilder().setContainerId(wanted.container());
    request.getConfigBuilder().setTarget(wanted.network()).addAllAliases(wanted.aliases());
    if (!wanted.address().isEmpty()) {
      request.getConfigBuilder().addAddresses(wanted.address());
    }
    String id;
    try {
      id =
          ResourceAllocatorGrpc.newBlockingStub(manager)
              .withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .attachNetwork(request.build())
              .getAttachmentId();
    } catch (StatusRuntimeException e) {
      return switch (e.getStatus().getCode()) {
        case NOT_FOUND -> Optional.empty();
        case PERMISSION_DENIED ->
            throw new PermissionDeniedException(
                "Could not attach to network %s: rpc error: code = PermissionDenied desc = %s"
                    .formatted(wanted.network(), e.getStatus().getDescription()));
        default -> throw e;
      };
    }
    ContainerNetwork local = await(engine, id, wanted.network());
    return Optional.of(
        new ContainerAttachment(
            id, local.network(), local.address(), local.resolver().map(Ipv4::toString)));
  }

  private static void release(Channel manager, ContainerAttachment attachment) {
    try {
      var _ =
          ResourceAllocatorGrpc.newBlockingStub(manager)
              .withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .detachNetwork(
                  DetachNetworkRequest.newBuilder().setAttachmentId(attachment.id()).build());
    } catch (StatusRuntimeException e) {
      LOG.debug(
          "cannot ask a manager to release a container's attachment to network {}; the attachment"
              + " will expire instead: {}",
          attachment.network(),
          e.getStatus());
    }
  }

  private static ContainerNetwork await(AttachmentEngine engine, String id, String network) {
    try {
      return engine
          .place(id)
          .toCompletableFuture()
          .get(ASSIGNMENT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new SwarmException(String.valueOf(cause.getMessage()));
    } catch (TimeoutException e) {
      var _ = engine.remove(id);
      throw new UnavailableException(
          "attaching to network %s timed out: is the swarm's manager reachable?"
              .formatted(network));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("attaching to network " + network + " was interrupted");
    }
  }
}

package dev.swarm.cli.node.engineapi.routes;

import dev.swarm.cli.node.engineapi.http.SwarmExceptionMapper;
import dev.swarm.core.health.HealthReport;
import dev.swarm.node.Backup;
import dev.swarm.node.InitRequest;
import dev.swarm.node.RestoreRequest;
import dev.swarm.node.SwarmNode;
import dev.swarm.worker.api.AttachmentRequest;
import dev.swarm.worker.api.ContainerAttachment;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.SwarmException;
import io.grpc.Channel;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Implements the Engine API's local node operations with a {@link SwarmNode}, and converts its
 * exceptions to HTTP errors.
 */
public final class SwarmNodeAdapter implements LocalSwarmOperations {
  private final SwarmNode node;

  public SwarmNodeAdapter(SwarmNode node) {
    this.node = node;
  }

  public Channel leader() {
    return call(node::channel);
  }

  @Override
  public LocalNodeStatus status() {
    return node.status();
  }

  @Override
  public LocalNodeStatus managerStatus() {
    return node.awaitManagerStatus();
  }

  @Override
  public List<String> warnings() {
    return node.warnings();
  }

  @Override
  public HealthReport health() {
    return call(node::health);
  }

  @Override
  public String init(InitRequest request) {
    return call(() -> node.init(request));
  }

  @Override
  public Backup backup(String key) {
    return call(() -> node.backup(key));
  }

  @Override
  public String restore(RestoreRequest request) {
    return call(() -> node.restore(request));
  }

  @Override
  public void join(JoinRequest request) {
    run(() -> node.join(request));
  }

  @Override
  public void rejoin(List<String> addresses, String token) {
    run(() -> node.rejoin(addresses, token));
  }

  @Override
  public void changeAddress(String advertise, String listen) {
    run(() -> node.changeAddress(advertise, listen));
  }

  @Override
  public void leave(boolean force) {
    run(() -> node.leave(force));
  }

  @Override
  public Optional<ContainerAttachment> attachContainer(AttachmentRequest request) {
    return call(() -> node.attachContainer(request));
  }

  @Override
  public void releaseAttachment(ContainerAttachment attachment) {
    run(() -> node.releaseAttachment(attachment));
  }

  @Override
  public String unlockKey() {
    return call(node::unlockKey);
  }

  @Override
  public void awaitKeysStored(long clusterVersion) {
    run(() -> node.awaitKeysStored(clusterVersion));
  }

  @Override
  public void unlock(String key) {
    run(() -> node.unlock(key));
  }

  private static <T> T call(Supplier<T> operation) {
    try {
      return operation.get();
    } catch (SwarmException e) {
      throw SwarmExceptionMapper.rejection(e);
    }
  }

  private static void run(Runnable operation) {
    try {
      operation.run();
    } catch (SwarmException e) {
      throw SwarmExceptionMapper.rejection(e);
    }
  }
}

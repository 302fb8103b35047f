package dev.swarm.cli.daemon.api.routes.backend;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.SwarmExceptionMapper;
import dev.swarm.cli.daemon.api.users.ManagerUsers;
import dev.swarm.core.api.Clock;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.node.Backup;
import dev.swarm.node.InitRequest;
import dev.swarm.node.RestoreRequest;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.adopt.Adoption;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.Problem;
import dev.swarm.worker.api.AttachmentRequest;
import dev.swarm.worker.api.ContainerAttachment;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.api.SwarmException;
import io.grpc.Channel;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Implements the Engine API's local node operations with a {@link SwarmNode}, and converts its
 * exceptions to HTTP errors. While the node loads its state after a start, operations wait for a
 * limited time. After that time, the status is "pending" and operations fail with status 503.
 */
public final class SwarmNodeApiAdapter implements LocalSwarmOperations {
  /** Docker Engine's limit, which its clients expect. */
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(20);

  private static final String LOADING =
      "This node is still loading its swarm state after a restart; try again shortly";

  private final SwarmNode node;
  private final CountDownLatch loaded;
  private final Clock clock;
  private final long holdUntilNanos;

  /**
   * @param loaded reaches zero when {@link SwarmNode#resume} has ended
   * @param hold the time from construction until operations stop waiting for {@code loaded}
   */
  public SwarmNodeApiAdapter(SwarmNode node, CountDownLatch loaded, Duration hold, Clock clock) {
    this.node = node;
    this.loaded = loaded;
    this.clock = clock;
    this.holdUntilNanos = clock.nanoTime() + hold.toNanos();
  }

  public Channel leader() {
    return call(node::channel);
  }

  @Override
  public LocalNodeStatus status() {
    awaitLoaded();
    return currentStatus();
  }

  @Override
  public LocalNodeStatus currentStatus() {
    return isLoading() ? LocalNodeStatus.pending(LOADING) : node.status();
  }

  /** Stays true if loading failed, so that a daemon that is about to exit does not look ready. */
  private boolean isLoading() {
    return loaded.getCount() > 0 || node.phase() == NodePhase.OPENED;
  }

  @Override
  public void awaitLoaded() {
    try {
      if (isLoading()) {
        var _ = loaded.await(holdUntilNanos - clock.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void requireLoaded() {
    awaitLoaded();
    if (isLoading()) {
      throw ApiErrorException.unavailable(LOADING);
    }
  }

  @Override
  public void requireManager() {
    requireLoaded();
    LocalSwarmOperations.super.requireManager();
  }

  @Override
  public LocalNodeStatus managerStatus() {
    awaitLoaded();
    return isLoading() ? currentStatus() : node.awaitManagerStatus();
  }

  @Override
  public List<String> warnings() {
    return node.warnings();
  }

  @Override
  public Optional<ManagerUsers> users() {
    return node.manager()
        .flatMap(manager ->
            manager
                .listenAddress()
                .map(address -> new ManagerUsers(manager.users(), address.getAddress())));
  }

  @Override
  public HealthCheckResult health() {
    return call(node::checkHealth);
  }

  @Override
  public List<Problem> advice() {
    return call(node::advice);
  }

  @Override
  public BackupStatus backups() {
    return call(node::backupStatus);
  }

  @Override
  public String restoreFrom(
      String recoveryFile,
      Instant at,
      String listen,
      String advertise,
      String dataPath,
      boolean drill) {
    return call(() ->
        drill
            ? node.restoreDrill(recoveryFile, at, listen, advertise, dataPath)
            : node.restoreFrom(recoveryFile, at, listen, advertise, dataPath));
  }

  @Override
  public BackupStatus listBackups(String recoveryFile, Instant at, String volume) {
    return call(() -> node.listBackups(recoveryFile, at, volume));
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
  public Adoption adoption() {
    return call(node::adoption);
  }

  @Override
  public void join(JoinRequest request) {
    run(() -> node.join(request, JOIN_TIMEOUT));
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

  private <T> T call(Supplier<T> operation) {
    requireLoaded();
    try {
      return operation.get();
    } catch (SwarmException e) {
      throw SwarmExceptionMapper.rejection(e);
    }
  }

  private void run(Runnable operation) {
    requireLoaded();
    try {
      operation.run();
    } catch (SwarmException e) {
      throw SwarmExceptionMapper.rejection(e);
    }
  }
}

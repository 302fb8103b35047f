package dev.swarm.cli.daemon.api;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmOperations;
import dev.swarm.cli.daemon.api.users.ManagerUsers;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.HealthRules;
import dev.swarm.core.store.Snapshot;
import dev.swarm.node.Backup;
import dev.swarm.node.InitRequest;
import dev.swarm.node.RestoreRequest;
import dev.swarm.node.adopt.Adoption;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.Problem;
import dev.swarm.worker.api.AttachmentRequest;
import dev.swarm.worker.api.ContainerAttachment;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A fake local swarm node that reports a status set by the test and records the calls it receives.
 */
final class FakeNode implements LocalSwarmOperations {
  static final LocalNodeStatus MANAGER =
      new LocalNodeStatus(
          LocalNodeStatus.State.ACTIVE,
          "n1",
          "10.0.0.1",
          true,
          true,
          "",
          List.of(new LocalNodeStatus.Peer("n1", "10.0.0.1:2377")));
  static final LocalNodeStatus WORKER =
      new LocalNodeStatus(
          LocalNodeStatus.State.ACTIVE, "n2", "10.0.0.2", false, false, "", List.of());

  static final byte[] BACKUP = {1, 2, 3};

  final BlockingQueue<Object> requests = new LinkedBlockingQueue<>();
  volatile LocalNodeStatus status = MANAGER;
  volatile Optional<ManagerUsers> users = Optional.empty();

  @Override
  public Optional<ManagerUsers> users() {
    return users;
  }

  @Override
  public LocalNodeStatus status() {
    return status;
  }

  @Override
  public HealthCheckResult health() {
    if (!status.controlAvailable()) {
      throw ApiErrorException.unavailable(status.whyNoManager());
    }
    HealthFacts facts =
        HealthFacts.of(Instant.EPOCH, Snapshot.EMPTY, List.of(), List.of(), List.of(), false);
    return new HealthCheckResult(
        facts, HealthRules.diagnose(facts, Snapshot.EMPTY, Optional.empty()));
  }

  @Override
  public String init(InitRequest request) {
    if (status.state() != LocalNodeStatus.State.INACTIVE) {
      throw ApiErrorException.unavailable(
          "This node is already part of a swarm. Use \"swarm leave\" to leave this swarm and join"
              + " another one.");
    }
    requests.add(request);
    return "n1";
  }

  @Override
  public void join(JoinRequest request) {
    requests.add(request);
  }

  @Override
  public Backup backup(String key) {
    if (!status.controlAvailable()) {
      throw ApiErrorException.unavailable(status.whyNoManager());
    }
    requests.add(key);
    return new Backup("SWMBKP-1-x", out -> out.write(BACKUP));
  }

  @Override
  public String restore(RestoreRequest request) {
    requests.add(request);
    return "n1";
  }

  final FakeAdoption adoption = new FakeAdoption(requests);

  @Override
  public Adoption adoption() {
    return adoption;
  }

  @Override
  public void rejoin(List<String> addresses, String token) {
    requests.add(addresses + token);
  }

  @Override
  public void changeAddress(String advertise, String listen) {
    requests.add(advertise + " " + listen);
  }

  @Override
  public void leave(boolean force) {
    requests.add(force);
  }

  /** The only swarm network on which this fake grants attachments. */
  static final String ATTACHABLE = "attachable";

  final BlockingQueue<AttachmentRequest> attachmentRequests = new LinkedBlockingQueue<>();

  @Override
  public Optional<ContainerAttachment> attachContainer(AttachmentRequest request) {
    attachmentRequests.add(request);
    return request.network().equals(ATTACHABLE)
        ? Optional.of(
            new ContainerAttachment(
                "place1",
                "attachable-here",
                request.address().isEmpty() ? "10.0.1.7" : request.address(),
                Optional.of("10.0.1.2")))
        : Optional.empty();
  }

  final BlockingQueue<ContainerAttachment> releasedAttachments = new LinkedBlockingQueue<>();

  @Override
  public void releaseAttachment(ContainerAttachment attachment) {
    releasedAttachments.add(attachment);
  }

  @Override
  public String unlockKey() {
    return "SWMKEY-1-x";
  }

  @Override
  public void unlock(String key) {
    throw ApiErrorException.conflict("swarm is not locked");
  }

  @Override
  public List<Problem> advice() {
    return List.of();
  }

  @Override
  public BackupStatus backups() {
    return BackupStatus.getDefaultInstance();
  }

  @Override
  public String restoreFrom(
      String recoveryFile,
      Instant at,
      String listen,
      String advertise,
      String dataPath,
      boolean drill) {
    throw new ApiErrorException(400, "the node has no Docker Engine to run restic");
  }

  @Override
  public BackupStatus listBackups(String recoveryFile, Instant at, String volume) {
    throw new ApiErrorException(400, "the node has no Docker Engine to run restic");
  }
}

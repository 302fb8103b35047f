package dev.swarm.worker.lifecycle;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.net.HostPort;
import dev.swarm.host.grpc.LineageSender;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.identity.JoinException;
import dev.swarm.worker.identity.KeyPassphrase;
import dev.swarm.worker.identity.MembershipFiles;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.lifecycle.address.LocalAddress;
import dev.swarm.worker.lifecycle.address.NodeAddresses;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Joins a node to a swarm, and reconnects a member to its own swarm. */
final class SwarmJoiner {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmJoiner.class);

  private final NodeStateMachine machine;
  private final MembershipController membershipController;
  private final NodeDirectory directory;
  private final Supplier<AddressDefaults> defaults;
  private final Clock clock;
  private final SecureRandom random;
  private final Executor blocking;

  SwarmJoiner(
      NodeStateMachine machine,
      MembershipController membershipController,
      NodeDirectory directory,
      Supplier<AddressDefaults> defaults,
      Clock clock,
      SecureRandom random,
      Executor blocking) {
    this.machine = machine;
    this.membershipController = membershipController;
    this.directory = directory;
    this.defaults = defaults;
    this.clock = clock;
    this.random = random;
    this.blocking = blocking;
  }

  /**
   * Saves the join request to disk, and waits for the join. A leave or another join can cancel it
   * meanwhile.
   */
  void join(JoinRequest request, Duration timeout) {
    long startNanos = clock.nanoTime();
    JoinAttempt attempt =
        machine.current() instanceof NodeState.Joining(JoinAttempt earlier)
            ? replace(earlier, request, timeout)
            : machine.call(() -> begin(request, timeout));
    boolean joined;
    try {
      joined = attempt.await(timeout);
    } catch (SwarmException refusal) {
      cancel(attempt);
      throw refusal;
    }
    Duration left = timeout.minusNanos(clock.nanoTime() - startNanos);
    if (!joined || !machine.membership().map(now -> now.awaitRegistered(left)).orElse(false)) {
      throw SwarmException.withJavaMessage(
          "Timeout was reached before node joined. The attempt to join the swarm will continue in"
              + " the background. Call status() to see its progress.",
          new UnavailableException(
              "Timeout was reached before node joined. The attempt to join the swarm will continue"
                  + " in the background. Use the \"docker info\" command to see the current swarm"
                  + " status of your node."));
    }
  }

  /** An invalid request leaves the earlier attempt running. */
  private JoinAttempt replace(JoinAttempt earlier, JoinRequest request, Duration timeout) {
    validate(request);
    earlier.cancel();
    // The earlier attempt's caller cleans up too, and must not make this join fail.
    Lock operation = machine.operationLock();
    operation.lock();
    try {
      discard(earlier);
      return machine.call(() -> begin(request, timeout));
    } finally {
      operation.unlock();
    }
  }

  private JoinAttempt begin(JoinRequest request, Duration timeout) {
    if (!(machine.current() instanceof NodeState.Inactive)) {
      throw NodeLifecycle.alreadyMember();
    }
    validate(request);
    try {
      directory.create();
      directory.storeJoin(request);
    } catch (IOException e) {
      throw new SwarmException(
          "cannot save the join request to the data directory: " + e.getMessage(), e);
    }
    return startAttempt(request, timeout);
  }

  /** Rejects an invalid join request before a manager creates a node for it. */
  private void validate(JoinRequest request) {
    AddressDefaults.requireSpecific(request.advertiseAddr(), request.dataPathAddr());
    InetSocketAddress listen = NodeAddresses.listen(defaults.get().listenFor(request.listenAddr()));
    String advertise = defaults.get().advertiseFor(request.advertiseAddr());
    if (!advertise.isEmpty()) {
      var _ = NodeAddresses.advertise(advertise, listen);
    }
    var _ = NodeAddresses.dataPath(request.dataPathAddr(), "");
    var _ = JoinTokenExchange.token(request.joinToken());
  }

  /** Starts to join in the background, with a request that is already saved. */
  JoinAttempt startAttempt(JoinRequest request, Duration timeout) {
    JoinAttempt attempt =
        new JoinAttempt(
            () -> requestCertificate(request),
            issuedIdentity -> enterOrWithdraw(request, issuedIdentity, timeout),
            Thread::sleep);
    machine.changeTo(new NodeState.Joining(attempt));
    attempt.start(blocking);
    return attempt;
  }

  /**
   * A token does not show its role, so a node that cannot start a manager says so, and the swarm
   * refuses a manager token before it creates a node.
   */
  private JoinTokenExchange.IssuedIdentity requestCertificate(JoinRequest request)
      throws JoinException, InterruptedException {
    Optional<SwarmException> obstacle =
        membershipController
            .managers()
            .obstacle(NodeAddresses.listen(defaults.get().listenFor(request.listenAddr())));
    try {
      return JoinTokenExchange.join(
          request,
          obstacle.isEmpty(),
          manager -> dataPathAddress(request, manager),
          clock,
          random,
          blocking);
    } catch (JoinException e) {
      if (obstacle.isPresent()
          && Status.fromThrowable(e).getCode() == Status.Code.FAILED_PRECONDITION) {
        throw obstacle.get();
      }
      throw e;
    }
  }

  private void enterOrWithdraw(
      JoinRequest request, JoinTokenExchange.IssuedIdentity issuedIdentity, Duration timeout)
      throws InterruptedException {
    try {
      enter(request, issuedIdentity, timeout);
    } catch (InterruptedException | RuntimeException e) {
      // A node that was closed halfway keeps its certificate, and continues at its next start.
      if (!hasStoredState()) {
        JoinTokenExchange.withdraw(issuedIdentity, clock, blocking);
      }
      throw e;
    }
  }

  private boolean hasStoredState() {
    try {
      return directory.state().isPresent();
    } catch (IOException unreadable) {
      return false;
    }
  }

  private String dataPathAddress(JoinRequest request, HostPort manager) {
    return membershipController.hasOverlayNetworks()
        ? NodeAddresses.dataPath(request.dataPathAddr(), advertiseAddress(request, manager))
        : "";
  }

  private String advertiseAddress(JoinRequest request, HostPort manager) {
    InetSocketAddress listen = NodeAddresses.listen(defaults.get().listenFor(request.listenAddr()));
    String requested = defaults.get().advertiseFor(request.advertiseAddr());
    return requested.isEmpty()
        ? chooseAddress(listen, LocalAddress.towards(manager, listen.getPort()))
        : NodeAddresses.advertise(requested, listen);
  }

  /** A node that listens on one address is reachable only there, whichever it connects from. */
  private static String chooseAddress(InetSocketAddress listen, String source) {
    InetAddress bound = listen.getAddress();
    boolean usable =
        !bound.isAnyLocalAddress()
            && (!bound.isLoopbackAddress()
                || NodeAddresses.listen(source).getAddress().isLoopbackAddress());
    return usable ? NodeAddresses.advertise("", listen) : source;
  }

  private void enter(
      JoinRequest request, JoinTokenExchange.IssuedIdentity issuedIdentity, Duration timeout)
      throws InterruptedException {
    String listenText = defaults.get().listenFor(request.listenAddr());
    String requested = defaults.get().advertiseFor(request.advertiseAddr());
    String advertise = advertiseAddress(request, issuedIdentity.manager());
    Optional<KeyPassphrase> unlock = JoinTokenExchange.unlockKey(issuedIdentity, clock, blocking);
    Lock operation = machine.operationLock();
    operation.lockInterruptibly();
    try {
      var _ =
          membershipController.create(
              issuedIdentity.identity(),
              AddressMonitor.now()
                  .chosen(
                      new NodeDirectory.State(
                          listenText,
                          advertise,
                          NodeAddresses.dataPath(request.dataPathAddr(), advertise),
                          List.of(
                              new LocalNodeStatus.Peer("", issuedIdentity.manager().toString()))),
                      requested,
                      request.dataPathAddr()),
              // Half, so that the caller learns why the manager failed, and not only of a timeout.
              new Startup(
                  Startup.Kind.JOIN,
                  unlock,
                  membershipController.managers(),
                  timeout.dividedBy(2)));
      directory.forgetJoin();
    } catch (IOException e) {
      LOG.warn(
          "this node joined the swarm, but the saved join request could not be deleted from the"
              + " data directory: {}",
          e.getMessage());
    } finally {
      operation.unlock();
    }
  }

  /** Cancels a join, and deletes its files unless the node has already joined. */
  void cancel(JoinAttempt attempt) {
    attempt.cancel();
    Lock operation = machine.operationLock();
    operation.lock();
    try {
      discard(attempt);
    } finally {
      operation.unlock();
    }
  }

  private void discard(JoinAttempt cancelled) {
    if (machine.current().equals(new NodeState.Joining(cancelled))) {
      membershipController.discard();
    }
  }

  /**
   * Connects a worker to the managers at {@code addresses}. Hold {@link
   * NodeStateMachine#operationLock}.
   */
  void reconnect(List<String> addresses) {
    Membership member =
        machine
            .membership()
            .orElseThrow(() ->
                new NodeStateException(
                    "Cannot rejoin: this node is not an active member of a swarm. Use"
                        + " \"docker swarm join\" with a token."));
    if (member.isManager()) {
      throw new NodeStateException(
          "Cannot rejoin: this node was a manager, and its copy of the swarm state may differ"
              + " from the state restored from the backup. Use \"docker swarm leave --force\" and"
              + " \"docker swarm join\" with a token.");
    }
    try {
      member.reconnect(addresses.stream().map(SwarmJoiner::managerAddress).toList());
    } catch (IOException e) {
      throw new UnavailableException(Reason.of(e), e);
    }
  }

  private static String managerAddress(String text) {
    try {
      return HostPort.manager(text).toString();
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException(Reason.of(e), e);
    }
  }

  /**
   * Gets a new certificate for the same node ID with a token from {@code swarm node readmit}, and
   * only then restarts the node. Hold {@link NodeStateMachine#operationLock}.
   */
  void readmit(List<String> addresses, String token) {
    Membership before =
        machine
            .membership()
            .orElseThrow(() ->
                new NodeStateException(
                    "Cannot rejoin: this node must be part of a swarm and able to read its own"
                        + " state files."));
    LineageSender lineage = new LineageSender(before::lineage);
    JoinTokenExchange.IssuedIdentity issuedIdentity =
        JoinTokenExchange.readmit(
            before.identity(), addresses, token, lineage, clock, random, blocking);
    Optional<KeyPassphrase> clusterKey =
        JoinTokenExchange.unlockKey(issuedIdentity, clock, blocking);
    before.close();
    Optional<KeyPassphrase> unlock = before.unlockKey();
    try (MembershipFiles files = new MembershipFiles(directory, before.identity(), unlock)) {
      files.recordIssuer(lineage.lastIssuer());
      files.storeRenewed(issuedIdentity.identity(), identity -> clusterKey);
      unlock = files.unlockKey();
    } catch (IOException e) {
      // The node was stopped above, and continues with its previous certificate.
      var _ = membershipController.resume(before.identity(), before.state(), unlock);
      throw new SwarmException(
          "cannot save this node's new certificate to the data directory: " + e.getMessage(), e);
    }
    membershipController
        .restart(
            issuedIdentity.identity(), before.state().knowing(issuedIdentity.manager()), unlock)
        .orElseThrow(membershipController::failure)
        .awaitRegistered();
  }
}

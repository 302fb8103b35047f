package dev.swarm.node;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.control.node.CertificateExtension;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.Manager;
import dev.swarm.manager.StoredClusterState;
import dev.swarm.manager.raft.storage.UnlockKey;
import dev.swarm.worker.identity.CertificateProblem;
import dev.swarm.worker.lifecycle.ManagerRole;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends a manager's certificate whenever it is expired or not yet valid, and requests a regular
 * one once the manager knows a leader. The {@link CertificateExtension} is only in memory, so a
 * wrong clock does not change the stored identity. Thread-safe.
 */
final class ManagerCertificateExtender implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerCertificateExtender.class);
  private static final Duration WHILE_RECOVERING = Duration.ofSeconds(1);

  /** Only polling reveals a change of the clock. */
  private static final Duration WHILE_VALID = Duration.ofSeconds(15);

  /** A failed attempt may have read the whole Raft log. */
  private static final Duration RETRY = Duration.ofSeconds(30);

  private final ManagerRole.Context node;
  private final Supplier<Optional<Manager>> running;
  private final Runnable validAgain;
  private final Clock clock;
  private final SecureRandom random;

  private volatile String failure = "";
  private Cancellable timer = () -> {}; // guarded by this
  private boolean closed; // guarded by this
  private long retryNanos; // guarded by this
  private String extendedSerial = ""; // guarded by this; empty once the renewal is requested

  /** {@code validAgain} runs when the certificate is valid after a failed extension. */
  ManagerCertificateExtender(
      ManagerRole.Context node,
      Supplier<Optional<Manager>> running,
      Runnable validAgain,
      Clock clock,
      SecureRandom random) {
    this.node = node;
    this.running = running;
    this.validAgain = validAgain;
    this.clock = clock;
    this.random = random;
    scheduleCheck();
  }

  /**
   * Extends the certificate if necessary. Blocks.
   *
   * @throws IOException if the certificate remains invalid
   */
  synchronized void requireValid() throws IOException {
    extendIfInvalid();
    scheduleCheck();
    String problem = problem();
    if (!problem.isEmpty()) {
      throw new IOException(problem);
    }
  }

  /** Why the certificate is invalid and was not extended, or an empty string. */
  String problem() {
    String why = failure;
    String problem =
        why.isEmpty() ? "" : CertificateProblem.of(node.identity().current(), clock.now());
    return problem.isEmpty()
        ? ""
        : problem + ". This manager cannot extend the certificate itself: " + why;
  }

  private synchronized void scheduleCheck() {
    timer.cancel();
    if (!closed) {
      timer = node.loop().schedule(untilNextCheck(), () -> node.blocking().execute(this::check));
    }
  }

  private Duration untilNextCheck() {
    boolean recovering = !failure.isEmpty() || !extendedSerial.isEmpty();
    boolean expiring =
        node.hasManagerCertificate()
            && !node.identity().current().isValidAt(clock.now().plus(WHILE_VALID));
    return recovering || expiring ? WHILE_RECOVERING : WHILE_VALID;
  }

  private synchronized void check() {
    if (closed) {
      return;
    }
    extendIfInvalid();
    scheduleCheck();
    if (!extendedSerial.isEmpty() && running.get().filter(Manager::isReady).isPresent()) {
      if (extendedSerial.equals(node.identity().current().certificate().serial())) {
        node.renewCertificate().run();
      }
      extendedSerial = "";
    }
  }

  private void extendIfInvalid() {
    NodeIdentity own = node.identity().current();
    if (node.hasManagerCertificate() && !own.isValidAt(clock.now())) {
      if (!failure.isEmpty() && clock.nanoTime() - retryNanos < 0) {
        return;
      }
      try {
        extend(own);
      } catch (CredentialException | IOException | RuntimeException e) {
        failure = Reason.of(e);
        retryNanos = clock.nanoTime() + RETRY.toNanos();
        return;
      }
    }
    if (!failure.isEmpty()) {
      failure = "";
      validAgain.run();
    }
  }

  private void extend(NodeIdentity own) throws CredentialException, IOException {
    node.identity().replace(CertificateExtension.of(state(own), own, clock.now(), random));
    extendedSerial = own.certificate().serial();
    LOG.warn(
        "this manager's certificate is valid only from {} to {}: extended it with the root CA key"
            + " until the leader issues a new one",
        own.notBefore(),
        own.notAfter());
  }

  /** A manager that has never seen a leader may not have applied its own log. */
  private Snapshot state(NodeIdentity own) throws IOException {
    Optional<Manager> ready = running.get().filter(Manager::isReady);
    return ready.isPresent()
        ? ready.get().requests().snapshot()
        : StoredClusterState.read(
            node.directory().manager(),
            own.clusterId(),
            node.files().unlockKey().map(key -> new UnlockKey(key.bytes())),
            random);
  }

  /** Waits for a check in progress, which may be reading the manager's files. */
  @Override
  public synchronized void close() {
    closed = true;
    timer.cancel();
  }
}

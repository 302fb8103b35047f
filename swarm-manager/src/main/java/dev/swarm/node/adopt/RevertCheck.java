package dev.swarm.node.adopt;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.control.cluster.UnlockKeys;
import dev.swarm.core.loop.adopt.DockerImport;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.core.loop.adopt.LostChange;
import dev.swarm.core.loop.adopt.LostChanges;
import dev.swarm.core.loop.adopt.RevertPreview;
import dev.swarm.core.loop.adopt.RevertRules;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.pki.UnlockKeyText;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.Manager;
import dev.swarm.manager.adopt.DockerDirectory;
import dev.swarm.manager.adopt.DockerDirectoryException;
import dev.swarm.worker.api.InvalidUnlockKeyException;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.lifecycle.Membership;
import dev.swarm.worker.lifecycle.NodeLifecycle;
import dev.swarm.worker.lifecycle.Waits;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Collects what a revert would lose and what prevents it. Changes nothing. A revert destroys this
 * node's state, so the check first proves that Docker's state can still be read.
 */
final class RevertCheck {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  private final AdoptionContext context;
  private final NodeLifecycle lifecycle;
  private final KnownManagers managers;
  private final JournalEntry entry;
  private final AdoptionStatus.Source source;
  private final SetAsideDirectory aside;
  private final Optional<Manager> manager;
  private final List<LostChange> changes = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<String> refusals = new ArrayList<>();
  private Optional<Snapshot> dockerState = Optional.empty();
  private boolean compared = true;
  private boolean dockerLocked;

  /**
   * Runs the check.
   *
   * @throws InvalidUnlockKeyException if neither the cluster's current unlock key nor {@code
   *     unlockKey} opens Docker's state
   */
  RevertCheck(
      AdoptionContext context, KnownManagers managers, JournalEntry entry, String unlockKey) {
    this.context = context;
    this.managers = managers;
    this.entry = entry;
    lifecycle = context.lifecycle();
    source = entry.source();
    aside = new SetAsideDirectory(source.from());
    manager = context.manager().get().filter(running -> wasManager() && isCurrent(running));
    try {
      check(unlockKey);
    } catch (DockerDirectoryException | CredentialException e) {
      compared = false;
      refusals.add("Docker's state cannot be used: " + Reason.of(e));
    } catch (IOException e) {
      compared = false;
      refusals.add("this machine's files cannot be read: " + Reason.of(e));
    }
  }

  /** Whether the manager has applied every committed entry, which requires a leader. */
  private static boolean isCurrent(Manager manager) {
    try {
      var _ = Waits.await(manager.upToDate(), READ_TIMEOUT, "the swarm has no leader");
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  RevertPreview preview() {
    return new RevertPreview(
        source.nodeId(),
        wasManager(),
        source.from().toString(),
        compared,
        changes,
        warnings,
        refusals,
        nextSteps());
  }

  /**
   * The refusals that follow from the manager's latest state, which is final once it has stopped.
   */
  List<String> clusterRefusals() {
    return manager.isPresent() && dockerState.isPresent()
        ? RevertRules.refusals(dockerState.get(), manager.get().requests().snapshot(), self())
        : List.of();
  }

  private boolean wasManager() {
    return source.role() == NodeRole.MANAGER;
  }

  private NodeId self() {
    return new NodeId(source.nodeId());
  }

  private void check(String unlockKey)
      throws IOException, DockerDirectoryException, CredentialException {
    boolean inSwarm = lifecycle.phase() != NodePhase.INACTIVE;
    if (inSwarm && !lifecycle.directory().identity().mayBelongTo(source.nodeId())) {
      compared = false;
      refusals.add(
          "this node has entered another swarm since the adoption: run 'swarm leave --force'"
              + " first");
      return;
    }
    boolean adopted =
        entry.step() == JournalEntry.Step.IMPORTED || entry.step() == JournalEntry.Step.RESUMED;
    if (!inSwarm && !adopted && !aside.exists()) {
      return; // only the journal is left
    }
    Optional<DockerDirectory> docker = openDocker();
    if (docker.isEmpty()) {
      compared = false;
      refusals.add("Docker's state is no longer in %s: put it back first".formatted(aside.path()));
      return;
    }
    dockerLocked = docker.get().isLocked();
    if (aside.exists()) {
      checkEngine();
    }
    if (inSwarm) {
      checkCertificate(docker.get());
      if (wasManager()) {
        checkManager(docker.get(), unlockKey);
      } else {
        checkWorker(docker.get());
      }
    } else if (adopted) {
      checkAfterLeave();
    }
  }

  /** Also finds a directory that the operator has moved back. */
  private Optional<DockerDirectory> openDocker() throws DockerDirectoryException {
    try {
      return Optional.of(DockerDirectory.open(aside.exists() ? aside.path() : source.from()))
          .filter(docker -> docker.identity().nodeId().equals(source.nodeId()));
    } catch (DockerDirectoryException e) {
      if (e.reason() == DockerDirectoryException.Reason.NOT_A_SWARM_DIRECTORY) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private void checkEngine() throws IOException {
    // Docker Engine creates the directory at every start, so without it no task has run here.
    if (!Files.exists(source.from())) {
      return;
    }
    if (!isEmpty(source.from())) {
      refusals.add(
          ("%s is not empty, so Docker Engine may be in another swarm: run 'docker swarm leave"
                  + " --force' on Docker's own socket, or move that directory away")
              .formatted(source.from()));
    } else if (entry.step() != JournalEntry.Step.STARTED
        && context.engine().isConfigured()
        && context.engine().info().isEmpty()) {
      String cause =
          "Docker Engine does not respond, so this node's containers and networks cannot be"
              + " removed";
      if (entry.step() == JournalEntry.Step.REVERTING) {
        // This node's state is already gone, so a broken engine must not block the way back.
        warnings.add(cause + ": remove any that remain with 'docker rm' and 'docker network rm'");
      } else {
        refusals.add(cause + ": run 'systemctl start docker' first");
      }
    }
  }

  private static boolean isEmpty(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.findAny().isEmpty();
    }
  }

  private void checkCertificate(DockerDirectory docker) throws CredentialException {
    Instant expiry = docker.certificateExpiry();
    if (expiry.isBefore(context.clock().now())) {
      refusals.add("Docker's certificate for this node expired at " + expiry);
    }
    RootCertificate root = RootCertificate.parse(docker.rootCertificatePem());
    if (!lifecycle.directory().identity().mayBeIssuedBy(root)) {
      refusals.add(RevertRules.ROOT_ROTATED);
    }
  }

  private void checkManager(DockerDirectory docker, String unlockKey)
      throws DockerDirectoryException {
    Optional<Snapshot> current = manager.map(running -> running.requests().snapshot());
    Snapshot original = DockerImport.convert(read(docker, current, unlockKey));
    dockerState = Optional.of(original);
    if (current.isPresent()) {
      changes.addAll(LostChanges.between(original, current.get(), self()));
      warnings.addAll(RevertRules.warnings(original, current.get(), self()));
      clusterRefusals().stream().filter(one -> !refusals.contains(one)).forEach(refusals::add);
    } else {
      compared = false;
      warnings.add(
          "all changes since the adoption will be lost; they cannot be listed because this node's"
              + (lifecycle.phase() == NodePhase.LOCKED
                  ? " manager is locked (run 'swarm unlock' to see them)"
                  : " manager is not running or has no leader"));
    }
    try {
      if (current.isEmpty()) {
        RevertRules.otherManagers(managers.others(source.nodeId())).ifPresent(refusals::add);
      }
      managers
          .state()
          .flatMap(state ->
              RevertRules.addressChange(normal(source.address()), normal(state.advertise())))
          .ifPresent(refusals::add);
    } catch (IOException | IllegalArgumentException e) {
      // Damaged files are a reason to revert, so they must not prevent it.
      warnings.add(
          "make sure that the swarm has no other manager; this node's list of managers is"
              + " unreadable: "
              + Reason.of(e));
    }
  }

  private static String normal(String address) {
    return HostPort.manager(address).toString();
  }

  /** Reads Docker's state with the first key that opens it, and says which key Docker will need. */
  private DockerState read(DockerDirectory docker, Optional<Snapshot> current, String unlockKey)
      throws DockerDirectoryException {
    if (!docker.isLocked()) {
      return docker.readState(Optional.empty());
    }
    Optional<String> currentKey =
        current
            .flatMap(Snapshot::cluster)
            .flatMap(cluster -> UnlockKeys.of(cluster.object()))
            .map(key -> UnlockKeyText.of(key.toByteArray()));
    Optional<DockerState> state = read(docker, currentKey);
    if (state.isPresent()) {
      warnings.add(
          "Docker's manager will ask for the current unlock key: if you do not have it, run 'swarm"
              + " unlock-key' before the revert");
      return state.get();
    }
    warnings.add("Docker's manager will ask for the unlock key that you have just provided");
    return read(docker, Optional.of(unlockKey).filter(key -> !key.isBlank()))
        .orElseThrow(() ->
            new InvalidUnlockKeyException(
                "cannot revert the adoption: Docker's state is locked"
                    + (unlockKey.isBlank() ? "" : " with a different key")
                    + "; provide the unlock key that was valid at the time of the adoption"));
  }

  private static Optional<DockerState> read(DockerDirectory docker, Optional<String> key)
      throws DockerDirectoryException {
    try {
      return Optional.of(docker.readState(key));
    } catch (DockerDirectoryException e) {
      if (e.reason() == DockerDirectoryException.Reason.LOCKED
          || e.reason() == DockerDirectoryException.Reason.WRONG_KEY) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private void checkWorker(DockerDirectory docker) throws IOException {
    if (Files.exists(lifecycle.directory().manager())
        || lifecycle.membership().filter(Membership::isManager).isPresent()) {
      refusals.add(
          "this node is now a manager, which Docker Engine cannot be in this swarm: run 'swarm node"
              + " demote %s' first".formatted(source.nodeId()));
    }
    List<String> known =
        docker.knownManagers().stream().map(DockerDirectory.KnownManager::address).toList();
    List<String> current =
        managers.state().map(NodeDirectory.State::managerAddresses).orElse(known);
    if (known.stream().noneMatch(current::contains)) {
      refusals.add(
          ("no manager is left at the addresses that Docker Engine knows (%s): run 'swarm leave'"
                  + " and join with 'docker swarm join' instead")
              .formatted(String.join(", ", known)));
    }
    changes.add(
        new LostChange(
            LostChange.Kind.TASK,
            source.nodeId(),
            "all tasks on this node will stop, and are replaced as their restart policies allow"));
  }

  private void checkAfterLeave() throws IOException {
    compared = false;
    List<String> others = managers.remembered();
    if (!wasManager()) {
      warnings.add("this node has left the swarm; if it was also removed, Docker must join again");
    } else if (others.isEmpty()) {
      warnings.add(
          "this node has left the swarm; Docker's manager will start with the state from before the"
              + " adoption");
    } else {
      refusals.add(
          ("this node left a swarm that had other managers (%s), which would lead beside Docker's"
                  + " manager: if they no longer exist, delete %s and try again")
              .formatted(String.join(", ", others), managers.file()));
    }
  }

  private List<String> nextSteps() {
    List<String> steps = new ArrayList<>();
    steps.add(
        (wasManager() ? "The swarm has no manager" : "The node is Down")
            + " until you restart Docker Engine: systemctl restart docker");
    if (dockerLocked) {
      steps.add(
          "Unlock Docker's manager with the key from before the adoption: docker swarm unlock");
    }
    steps.add(
        "Point clients at Docker's socket again, and stop the Swarm daemon: systemctl disable --now"
            + " swarm");
    return steps;
  }
}

package dev.swarm.node.adopt;

import dev.swarm.core.Arguments;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.loop.adopt.AdoptionFacts;
import dev.swarm.core.loop.adopt.AdoptionReport;
import dev.swarm.core.loop.adopt.AnonymousDataCheck;
import dev.swarm.core.loop.adopt.RevertPreview;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.manager.Manager;
import dev.swarm.node.adopt.AdoptionStatus.Phase;
import dev.swarm.node.adopt.JournalEntry.Step;
import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.InvalidUnlockKeyException;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.lifecycle.AddressDefaults;
import dev.swarm.worker.lifecycle.Membership;
import dev.swarm.worker.lifecycle.NodeLifecycle;
import dev.swarm.worker.runtime.host.EngineHost;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an adoption in an order that can be repeated or reverted after a crash at any point:
 *
 * <ol>
 *   <li>Check everything, and convert Docker's state in memory.
 *   <li>Record {@link Step#STARTED} in the journal.
 *   <li>Set Docker's directory aside. From here on, Docker Engine starts outside the swarm.
 *   <li>Write this node's certificate and Raft log, and record {@link Step#IMPORTED}.
 *   <li>Wait for the nodes in the background, and record {@link Step#RESUMED}.
 * </ol>
 */
public final class AdoptionWorkflow implements Adoption, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AdoptionWorkflow.class);
  private static final String CANNOT_ADOPT = "cannot adopt the Docker swarm: ";

  private final Host host;
  private final NodeLifecycle lifecycle;
  private final AdoptionJournal journal;
  private final AdoptionContext context;
  private final AdoptionPreconditions preconditions;
  private final OrchestrationHold hold;
  private final AdoptionProgress progress;
  private final AdoptionRevert revert;

  /**
   * The node on which adoptions run.
   *
   * @param manager the manager that currently runs on the node
   * @param otherEngines the node's engines besides Docker Engine
   * @param checkpoint receives the name of each completed durable step, for crash tests
   */
  public record Host(
      Path dataDir,
      NodeLifecycle lifecycle,
      Supplier<Optional<Manager>> manager,
      ManagerStarter starter,
      EngineHost engine,
      List<Engine> otherEngines,
      Consumer<String> checkpoint) {}

  public AdoptionWorkflow(Host host, Clock clock, SecureRandom random, ThreadFactory threads) {
    this.host = host;
    lifecycle = host.lifecycle();
    journal = new AdoptionJournal(host.dataDir());
    context =
        new AdoptionContext(
            lifecycle,
            host.manager(),
            journal,
            new LocalEngine(host.engine(), Path.of("/")),
            clock,
            random,
            host.checkpoint());
    preconditions = new AdoptionPreconditions(context);
    hold = new OrchestrationHold(context, threads);
    progress = new AdoptionProgress(context, hold);
    revert = new AdoptionRevert(context);
  }

  /**
   * Prepares the start of a node whose adoption may have been interrupted. Call before the node
   * resumes its membership.
   */
  public void recover() throws IOException {
    if (context.engine().isConfigured() && Files.notExists(lifecycle.directory().root())) {
      // A data root that dockerd gets as a flag is unknown once dockerd has stopped.
      var _ = context.engine().inspectProcess();
    }
    Optional<JournalEntry> entry;
    try {
      entry = journal.read();
    } catch (SwarmException e) {
      LOG.error(e.commandLineMessage()); // a working node must start even so
      return;
    }
    if (entry.isEmpty() || lifecycle.phase() != NodePhase.OPENED) {
      return;
    }
    if (journal.hasLiteralAddresses() && context.isAdoptedNode(entry.get())) {
      followAddresses(entry.get());
    }
    switch (entry.get().step()) {
      case STARTED, REVERTING -> {
        // These files are incomplete, or Docker's manager may already lead again.
        if (context.isAdoptedNode(entry.get())) {
          lifecycle.directory().delete();
        }
        LOG.warn(progress.advice(entry.get()));
      }
      case IMPORTED -> hold.watch();
      case RESUMED, FINISHING, FINISHED -> {}
    }
  }

  /** Lets the adopted addresses follow their interface, unless the user has chosen others since. */
  private void followAddresses(JournalEntry entry) {
    try {
      var state = lifecycle.directory().state();
      if (state.isPresent() && state.get().advertise().equals(entry.source().address())) {
        lifecycle.directory().store(AddressDefaults.adopted(state.get()));
      }
      journal.write(entry);
    } catch (IOException | SwarmException e) {
      LOG.warn("cannot record the interfaces of this node's addresses: {}", Reason.of(e));
    }
  }

  @Override
  public AdoptionPreview check(AdoptRequest request) {
    Arguments.notNull("request", request);
    LocalEngine.Observation engine = context.engine().observe();
    DockerSource source = DockerSource.locate(request, journal.read(), engine);
    PreparedAdoption prepared = prepare(source, request, engine);
    List<String> obstacles = new ArrayList<>();
    preconditions.earlierAdoption(request).or(preconditions::membership).ifPresent(obstacles::add);
    PeerIdentity node = source.directory().identity();
    if (node.role() == NodeRole.WORKER) {
      obstacles.addAll(
          new AnonymousDataCheck(node.nodeId(), "this node", "docker")
              .obstacles(context.engine().anonymousData(engine)));
    }
    obstacles.addAll(preconditions.directory(source, engine));
    obstacles.addAll(prepared.obstacles());
    return new AdoptionPreview(
        source.from(),
        new SetAsideDirectory(source.from()).path(),
        node.role(),
        node.clusterId(),
        node.nodeId(),
        prepared.address(),
        source.isUsedBy(engine),
        obstacles,
        prepared.report());
  }

  private PreparedAdoption prepare(
      DockerSource source, AdoptRequest request, LocalEngine.Observation engine) {
    if (source.directory().identity().role() == NodeRole.WORKER) {
      return new WorkerConversion(context, runsContainers()).prepare(source.directory());
    }
    AdoptionFacts facts =
        new AdoptionFacts(
            source.from().toString(),
            request.from().isEmpty(),
            source.isUsedBy(engine),
            runsContainers(),
            context.engine().privileges(),
            context.engine().anonymousData(engine));
    return new ManagerTakeover(context, host.starter(), source, request.unlockKey(), facts);
  }

  private boolean runsContainers() {
    TaskSpec container = TaskSpec.newBuilder().setContainer(ContainerSpec.newBuilder()).build();
    return context.engine().isConfigured()
        || host.otherEngines().stream().anyMatch(engine -> engine.runs(container));
  }

  @Override
  public AdoptionStatus adopt(AdoptRequest request) {
    Arguments.notNull("request", request);
    return lifecycle.exclusively(() -> {
      if (journal.read().filter(entry -> isRepeated(request, entry)).isPresent()) {
        continueRunning(request);
      } else {
        takeOver(request);
      }
      return status();
    });
  }

  private boolean isRepeated(AdoptRequest request, JournalEntry entry) {
    Phase phase = progress.phase(entry);
    return (phase == Phase.WAITING || phase == Phase.ADOPTED)
        && request.from().map(path -> DockerSource.names(path, entry.source())).orElse(true);
  }

  private void continueRunning(AdoptRequest request) {
    if (lifecycle.phase() == NodePhase.LOCKED) {
      if (request.unlockKey().isEmpty()) {
        throw new InvalidUnlockKeyException(
            "the adopted swarm is locked: its unlock key is required to continue");
      }
      lifecycle.unlock(request.unlockKey());
    }
    if (lifecycle.phase() != NodePhase.MEMBER) {
      throw new NodeStateException(
          "the swarm was adopted, but this node cannot run: " + lifecycle.status().error());
    }
    journal.update(Step.IMPORTED, entry -> entry.withGrace(request.grace()));
  }

  private void takeOver(AdoptRequest request) {
    refuse(preconditions.earlierAdoption(request).stream().toList());
    Optional<String> member = preconditions.membership();
    if (member.isPresent()) {
      throw new NodeStateException(CANNOT_ADOPT + member.get());
    }
    LocalEngine.Observation engine = context.engine().observe();
    DockerSource source = DockerSource.locate(request, journal.read(), engine);
    // Docker must be stopped before and after the read. A task that is missing from an outdated
    // state would lose its container.
    refuse(preconditions.directory(source, engine));
    PreparedAdoption prepared = prepare(source, request, engine);
    prepared.report().ifPresent(AdoptionWorkflow::requireReady);
    refuse(prepared.obstacles());
    JournalEntry entry = entry(source, prepared, request);
    refuse(preconditions.directory(source, context.engine().observe()));

    journal.write(entry);
    context.checkpoint().accept("journal");
    if (!source.isSetAside()) {
      setAside(source.from());
    }
    context.checkpoint().accept("set-aside");
    start(entry, prepared);
  }

  private static void refuse(List<String> obstacles) {
    if (!obstacles.isEmpty()) {
      throw new ConflictException(CANNOT_ADOPT + String.join("; ", obstacles));
    }
  }

  private static void requireReady(AdoptionReport report) {
    Optional<String> refusal = report.refusal();
    if (refusal.isPresent()) {
      throw report.isSupported()
          ? new ConflictException(refusal.get())
          : new InvalidRequestException(refusal.get());
    }
  }

  private JournalEntry entry(DockerSource source, PreparedAdoption prepared, AdoptRequest request) {
    PeerIdentity node = source.directory().identity();
    return new JournalEntry(
        Step.STARTED,
        new AdoptionStatus.Source(
            source.from(),
            new SetAsideDirectory(source.from()).path(),
            node.role(),
            node.clusterId(),
            node.nodeId(),
            prepared.address(),
            context.clock().now()),
        prepared.awaited(),
        request.grace());
  }

  private void setAside(Path from) {
    SetAsideDirectory aside = new SetAsideDirectory(from);
    try {
      aside.moveAside();
    } catch (IOException e) {
      if (aside.exists()) {
        throw incomplete(Reason.of(e), e);
      }
      journal.delete();
      throw new ConflictException(
          CANNOT_ADOPT + "cannot rename %s to %s: %s".formatted(from, aside.path(), Reason.of(e)),
          e);
    }
    if (new DockerSource(from, DockerSource.open(aside.path()), true).isInUse()) {
      throw new SwarmException(
          "Docker Engine started during the adoption: %s, then run 'swarm adopt' again"
              .formatted(LocalEngine.STOP));
    }
  }

  private void start(JournalEntry entry, PreparedAdoption prepared) {
    context.engine().tryRemoveSwarmModeLeftovers();
    AdoptionStatus.Source source = entry.source();
    boolean manager = source.role() == NodeRole.MANAGER;
    try {
      prepared.start(() -> {
        journal.write(entry.at(manager ? Step.IMPORTED : Step.RESUMED));
        context.checkpoint().accept("imported");
      });
    } catch (RuntimeException e) {
      // A failed start deletes this node's files, unless the node was closed meanwhile.
      if (lifecycle.phase() == NodePhase.INACTIVE) {
        journal.write(entry);
      }
      throw incomplete(Reason.of(e), e);
    }
    LOG.info(
        "adopted node {} of Docker swarm {}; Docker's state is set aside in {}",
        source.nodeId(),
        source.clusterId(),
        source.setAside());
    if (manager) {
      hold.watch();
    }
  }

  private static SwarmException incomplete(String reason, Exception cause) {
    return new SwarmException(
        ("the adoption is incomplete: %s. Docker's state is set aside and unchanged: run 'swarm"
                + " adopt' again, or 'swarm adopt --revert'")
            .formatted(reason),
        cause);
  }

  @Override
  public AdoptionStatus status() {
    return progress.status();
  }

  /** The operator's next step while an adoption is unfinished, for {@code swarm info}. */
  public Optional<String> reminder() {
    try {
      return journal.read().map(progress::advice).filter(advice -> !advice.isEmpty());
    } catch (SwarmException e) {
      return Optional.of(Reason.of(e));
    }
  }

  @Override
  public RevertPreview previewRevert(String unlockKey) {
    Arguments.notNull("unlockKey", unlockKey);
    return revert.preview(requireEntry("revert"), unlockKey);
  }

  @Override
  public AdoptionStatus revert(String unlockKey) {
    Arguments.notNull("unlockKey", unlockKey);
    return lifecycle.exclusively(() -> {
      JournalEntry entry = requireEntry("revert");
      revert.revert(entry, unlockKey);
      return AdoptionProgress.none(Optional.of(entry.source()));
    });
  }

  /** Call before the node leaves its swarm. */
  public void beforeLeave() {
    revert.beforeLeave();
  }

  @Override
  public AdoptionStatus finish() {
    return lifecycle.exclusively(() -> {
      JournalEntry entry = requireEntry("finish");
      if (entry.step() != Step.FINISHED) {
        requireFinishable(entry);
        deleteSetAside(entry);
      }
      return status();
    });
  }

  private JournalEntry requireEntry(String operation) {
    return journal
        .read()
        .orElseThrow(() ->
            new ConflictException(
                "there is nothing to %s: no Docker swarm was adopted on this node"
                    .formatted(operation)));
  }

  /** Keeps the way back to Docker open until the adopted node is known to work. */
  private void requireFinishable(JournalEntry entry) {
    String obstacle =
        switch (progress.phase(entry)) {
          case INTERRUPTED, WAITING, REVERTING -> progress.advice(entry);
          case ADOPTED -> whyNotWorking(entry);
          case NONE, LEFT, FINISHING, FINISHED -> "";
        };
    if (!obstacle.isEmpty()) {
      throw new ConflictException("cannot delete Docker's swarm state yet: " + obstacle);
    }
  }

  private String whyNotWorking(JournalEntry entry) {
    if (lifecycle.status().state() != LocalNodeStatus.State.ACTIVE) {
      return "this node is not active in the swarm; 'swarm info' shows why";
    }
    // After a restart, a worker is active even if no manager has ever accepted it.
    return entry.source().role() == NodeRole.WORKER
            && lifecycle.membership().filter(Membership::hasRegistered).isEmpty()
        ? "this node has not registered with a manager since its daemon started; the daemon log"
            + " shows why"
        : "";
  }

  private void deleteSetAside(JournalEntry entry) {
    SetAsideDirectory aside = new SetAsideDirectory(entry.source().from());
    journal.write(entry.at(Step.FINISHING));
    context.checkpoint().accept("finishing");
    try {
      aside.delete();
    } catch (IOException e) {
      throw new SwarmException(
          "cannot delete %s: %s. Fix the cause, then run 'swarm adopt --finish' again"
              .formatted(aside.path(), Reason.of(e)),
          e);
    }
    context.checkpoint().accept("deleted");
    journal.write(entry.at(Step.FINISHED));
    LOG.info("deleted Docker's swarm state in {}", aside.path());
  }

  @Override
  public void close() {
    hold.close();
  }
}

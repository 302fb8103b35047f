package dev.swarm.worker.data.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.Disk;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.host.SystemRandom;
import dev.swarm.host.VolumeStream;
import dev.swarm.v1.FileSystemRequest;
import dev.swarm.v1.FileSystemResponse;
import dev.swarm.v1.HeldNames;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeAnswer;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeInvitation;
import dev.swarm.worker.agent.session.RequestHandlers;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.support.AnonymousVolumeFinder;
import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.engine.support.ExtendedVolumeStore;
import dev.swarm.worker.engine.support.MountWaits;
import dev.swarm.worker.engine.support.NameHolder;
import dev.swarm.worker.engine.support.VolumeHolder;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports and guards this node's volumes, and handles the leader's requests about them, each on its
 * own thread.
 */
public final class VolumeHandler {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeHandler.class);

  private final Executor threads;
  private final Optional<NodeVolumes> volumes;
  private final Set<StreamReceiver<VolumeFrame>> calls = ConcurrentHashMap.newKeySet();

  private final Optional<VolumeStore> store;
  private final Optional<ExtendedVolumeStore> extensions;
  private final Optional<NodeMarks> marks;
  private final Optional<InventoryScanner> scanner;
  private final Optional<BackupJobs> backups;
  private final Optional<NameHolder> nameHolder;
  private final Optional<VolumeHolder> volumeHolder;
  private final PathFileSystemStore pathRecords;
  private final FileSystemGuard fileSystems;
  private final Clock clock;
  private Optional<AnonymousVolumeEngine> anonymous = Optional.empty();

  /**
   * The latest change of the held names and volumes, which the next one waits for. Confined to the
   * event loop.
   */
  private CompletionStage<?> holding = CompletableFuture.completedStage(true);

  public VolumeHandler(
      Engine engine,
      Optional<NodeMarks> marks,
      RequestHandlers requests,
      Disk disk,
      EventLoop loop,
      Executor threads,
      Clock clock,
      Consumer<VolumeInventory> report) {
    this.threads = threads;
    this.clock = clock;
    this.marks = marks;
    store = engine.volumes();
    extensions = store.flatMap(ExtendedVolumeStore::of);
    pathRecords = new PathFileSystemStore(disk, loop::execute);
    fileSystems = new FileSystemGuard(pathRecords, HostMounts.OF_HOST);
    volumes = store.map(present -> new NodeVolumes(present, marks.orElseThrow(), fileSystems));
    scanner = marks.map(present -> new InventoryScanner(present, threads, report));
    backups =
        extensions
            .flatMap(ExtendedVolumeStore::backupTools)
            .map(tools -> new BackupJobs(volumes(), tools, clock, threads, this::scan));
    requests.register(
        VolumeProtocol.BACKUP,
        job ->
            async(() ->
                backups
                    .orElseThrow(
                        () -> new EngineException("the node has no Docker Engine to run restic"))
                    .ask(job)));
    nameHolder = extensions.flatMap(ExtendedVolumeStore::nameHolder);
    volumeHolder = extensions.flatMap(ExtendedVolumeStore::volumeHolder);
    requests.register(VolumeProtocol.HOLD_NAMES, this::hold);
    requests.register(VolumeProtocol.LIST, request -> async(() -> list(request)));
    requests.register(VolumeProtocol.REMOVE, volume -> async(() -> remove(volume.getName())));
    requests.register(
        VolumeProtocol.HAND_OVER,
        request -> async(() -> handOver(request.getVolume().getName(), request.getReceiver())));
    requests.register(
        VolumeProtocol.HOST_PATHS,
        new HostPathInspector(
                () -> store.filter(VolumeStore::sharesHostPaths).isPresent(), fileSystems, threads)
            ::inspect);
    requests.register(VolumeProtocol.FILE_SYSTEM, request -> async(() -> answer(request)));
    requests.registerWithLink(VolumeProtocol.INVITE, this::accept);
  }

  /** Returns the marks of an engine's volumes, if it has any. */
  public static Optional<NodeMarks> marksOf(Engine engine, RandomGenerator random) {
    return engine
        .volumes()
        .map(present -> new NodeMarks(new MarkFiles(present), SystemRandom.seededBy(random)));
  }

  /** Returns an engine that runs no task on a missing or superseded copy. */
  public Engine guard(Engine engine, EventLoop loop, MountWaits waits) {
    Optional<TaskMountGuard> mounts =
        store.map(present -> new TaskMountGuard(present, fileSystems, waits));
    return marks
        .<Engine>map(
            present -> new VolumeGuardEngine(engine, present, mounts, threads, loop, this::scan))
        .orElse(engine);
  }

  /**
   * Returns an engine that reports the anonymous volumes that tasks write.
   *
   * @param tasks returns the node's tasks; called on the event loop, after {@link #start}
   */
  public Engine watchAnonymousVolumes(
      Engine engine, EventLoop loop, Supplier<Collection<Task>> tasks) {
    Optional<AnonymousVolumeFinder> finder =
        extensions.flatMap(ExtendedVolumeStore::anonymousVolumes);
    if (finder.isEmpty() || scanner.isEmpty()) {
      return engine;
    }
    AnonymousVolumeEngine watching =
        new AnonymousVolumeEngine(
            engine,
            finder.get(),
            new AnonymousVolumeEngine.Host(tasks, scanner.get()::scanNow, loop, threads, clock));
    anonymous = Optional.of(watching);
    return watching;
  }

  /** Reads what an earlier run has stored. Must precede the start of any task. */
  public void restore() throws IOException {
    if (store.isPresent()) {
      pathRecords.restore();
    }
  }

  /** Reports the node's volumes soon. */
  public void scan() {
    scanner.ifPresent(InventoryScanner::request);
  }

  /**
   * Watches the volumes, and removes the data of transfers that the daemon's previous run did not
   * finish.
   */
  public void start() {
    store.ifPresent(present -> present.whenChanged(this::scan));
    volumes.ifPresent(present -> threads.execute(() -> removeLeftovers(present)));
    anonymous.ifPresent(AnonymousVolumeEngine::startChecks);
    var _ = changeHolds(VolumeHolder::resume, NameHolder::resume);
  }

  private CompletionStage<VolumeAnswer> hold(HeldNames names) {
    return changeHolds(holder -> holder.hold(names.getVolumesList()), holder -> holder.hold(names));
  }

  /** Releases the held volumes and container names, when the node has left its swarm. */
  public CompletionStage<?> leave() {
    return hold(HeldNames.getDefaultInstance());
  }

  /**
   * Changes what the node holds, after the earlier changes have ended. The volumes change before
   * the names: a client may wait until a project's names are released, and then delete its volumes.
   */
  private CompletionStage<VolumeAnswer> changeHolds(
      Consumer<VolumeHolder> ofVolumes, Consumer<NameHolder> ofNames) {
    if (volumeHolder.isEmpty() && nameHolder.isEmpty()) {
      return CompletableFuture.completedStage(VolumeAnswer.getDefaultInstance());
    }
    CompletionStage<VolumeAnswer> changed =
        holding.handleAsync(
            (earlier, failure) -> {
              try {
                volumeHolder.ifPresent(ofVolumes);
              } finally {
                nameHolder.ifPresent(ofNames);
              }
              return VolumeAnswer.getDefaultInstance();
            },
            threads);
    holding = changed;
    return changed;
  }

  private void removeLeftovers(NodeVolumes present) {
    try {
      extensions.flatMap(ExtendedVolumeStore::backupTools).ifPresent(BackupTools::removeLeftovers);
    } catch (RuntimeException e) {
      LOG.debug(
          "cannot remove an earlier backup's containers until the next one: {}", Reason.of(e));
    }
    present.removeLeftovers();
  }

  /** Ends all transfers. */
  public void close() {
    anonymous.ifPresent(AnonymousVolumeEngine::stopChecks);
    backups.ifPresent(BackupJobs::close);
    calls.forEach(call -> call.closed("the node's daemon is stopping"));
  }

  private ListVolumesResponse list(ListVolumesRequest request) throws IOException {
    if (!request.getComposeProject().isEmpty()) {
      // The engine sends no event when a running project fills a volume, so the inventory may be
      // outdated.
      scan();
    }
    return volumes().list(request);
  }

  private FileSystemResponse answer(FileSystemRequest request) throws IOException {
    String path = HostPathMount.normalize(request.getPath());
    boolean missing =
        request.getRelease() ? fileSystems.release(path) : fileSystems.isMissing(path);
    if (missing && request.getRelease()) {
      LOG.info(
          "released host path {} from its file system at the leader's request", Printable.of(path));
    }
    return FileSystemResponse.newBuilder().setMissing(missing).build();
  }

  private NodeVolumes volumes() {
    return volumes.orElseThrow(() -> new EngineException("the node's engine has no volumes"));
  }

  private static void checkName(String name) {
    Optional<String> problem = VolumeProtocol.nameProblem(name);
    if (problem.isPresent()) {
      throw new EngineException(problem.get());
    }
  }

  private VolumeAnswer remove(String name) throws IOException {
    checkName(name);
    volumes().remove(name);
    scan();
    LOG.info("removed volume {} at the leader's request", name);
    return VolumeAnswer.getDefaultInstance();
  }

  private VolumeAnswer handOver(String name, String receiver) throws IOException {
    checkName(name);
    checkName(receiver);
    volumes().handOver(name, receiver);
    scan();
    LOG.info("gave the files of volume {} to volume {} at the leader's request", name, receiver);
    return VolumeAnswer.getDefaultInstance();
  }

  private CompletionStage<VolumeAnswer> accept(AgentLink link, VolumeInvitation invitation) {
    checkName(invitation.getName());
    NodeVolumes present = volumes();
    CompletableFuture<StreamReceiver<VolumeFrame>> opened = new CompletableFuture<>();
    VolumeStream stream = new VolumeStream(frame -> opened.join().next(frame));
    StreamReceiver<VolumeFrame> call = link.attachVolume(stream);
    opened.complete(call);
    calls.add(call);
    var _ = stream.ended().thenRun(() -> calls.remove(call));
    call.next(VolumeFrame.newBuilder().setAttach(invitation.getTransferId()).build());
    VolumeExporter exporter =
        new VolumeExporter(
            present, extensions.flatMap(ExtendedVolumeStore::backupTools), clock, threads);
    threads.execute(() -> run(new VolumeTransfer(present, exporter, invitation, stream), call));
    return CompletableFuture.completedFuture(VolumeAnswer.getDefaultInstance());
  }

  /**
   * Runs a transfer, and sends its error to the leader if it fails. This side never closes the
   * call: the leader does, after the last frame or the error.
   */
  private void run(VolumeTransfer transfer, StreamReceiver<VolumeFrame> call) {
    String what =
        "%s of volume %s"
            .formatted(transfer.invitation().getRole(), transfer.invitation().getName());
    String why = "internal error; see the node's daemon log";
    try {
      transfer.run();
      why = "";
      LOG.info("{} is complete", what);
    } catch (IOException | RuntimeException e) {
      why = Excerpt.of(Reason.of(e), AgentMethod.ERROR_BYTES_MAX);
      LOG.info("{} failed: {}", what, Printable.of(why));
    } finally {
      scan();
      if (!why.isEmpty()) {
        call.next(VolumeFrame.newBuilder().setError(why).build());
      }
    }
  }

  private <R> CompletionStage<R> async(Callable<R> work) {
    CompletableFuture<R> result = new CompletableFuture<>();
    threads.execute(() -> {
      try {
        result.complete(work.call());
      } catch (Exception e) {
        result.completeExceptionally(e);
      }
    });
    return result;
  }
}

package dev.swarm.manager.operation.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.data.volume.MoveObstacles;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.core.orchestration.move.MoveSteps;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.host.VolumeStream;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.operation.volume.TransferBroker.Transfer;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeFrame.KindCase;
import dev.swarm.v1.VolumeInvitation;
import dev.swarm.v1.VolumeInvitation.Role;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeMove;
import dev.swarm.v1.VolumeTransferStarted;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the data of the stored moves on the leader, each on its own thread. It restarts the moves
 * of an earlier leader, and ends that leader's exports.
 */
public final class MoveRunner implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(MoveRunner.class);

  /**
   * If a pass takes this long, the tasks may have changed much meanwhile, so another pass runs
   * before they are stopped.
   */
  private static final Duration LONG_PASS = Duration.ofSeconds(30);

  private static final int LIVE_PASSES_MAX = 3;

  private final Requests state;
  private final TransferBroker broker;
  private final Function<Predicate<Snapshot>, CompletionStage<Snapshot>> when;
  private final Clock clock;
  private final Executor threads;

  /** The operations that a thread of this manager works on. */
  private final Map<String, Transfer> running = new ConcurrentHashMap<>();

  /** The progress of each copy, by operation ID and then by volume name. */
  private final Map<String, Map<String, Progress>> progress = new ConcurrentHashMap<>();

  private volatile boolean leads;

  private record Progress(long totalBytes, AtomicLong sentBytes) {}

  /** A volume's transfer. */
  private record Copy(VolumeStream source, VolumeStream destination, Progress progress) {}

  /** Creates a runner that waits for a cluster state with {@code when}. */
  public MoveRunner(
      Requests state,
      TransferBroker broker,
      Function<Predicate<Snapshot>, CompletionStage<Snapshot>> when,
      Clock clock,
      Executor threads) {
    this.threads = threads;
    this.state = state;
    this.broker = broker;
    this.when = when;
    this.clock = clock;
  }

  /** Adds the byte counts to the description of a move. */
  public VolumeMove withProgress(VolumeMove move) {
    Progress known = progress.getOrDefault(move.getId(), Map.of()).get(move.getName());
    return known == null
        ? move
        : move.toBuilder()
            .setTotalBytes(known.totalBytes)
            .setSentBytes(known.sentBytes.get())
            .build();
  }

  @Override
  public void leading(boolean begins) {
    leads = begins;
    progress.clear();
    startUnattended(state.snapshot());
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (!progress.isEmpty()) {
      progress.keySet().removeIf(id -> VolumeOperations.find(snapshot, id).isEmpty());
    }
    startUnattended(snapshot);
  }

  private synchronized void startUnattended(Snapshot snapshot) {
    if (!leads) {
      return;
    }
    for (VolumeOperation operation : snapshot.table(StoredKinds.VOLUME_OPERATIONS).values()) {
      if (operation.isTransferring()
          && !running.containsKey(operation.id())
          && !VolumeRestores.owns(snapshot, operation)) {
        Transfer transfer = broker.open();
        running.put(operation.id(), transfer);
        threads.execute(() -> run(operation, transfer));
      }
    }
  }

  private void run(VolumeOperation found, Transfer transfer) {
    MoveSteps steps = MoveSteps.of(found);
    String failure = "internal error; see the leader's daemon log";
    try {
      if (!found.isExport()) {
        // Waits for the result even if the transfer ends, unlike transfer.await(). The failure that
        // end() records must name the new attempt.
        VolumeOperation move = state.submit(steps.restart()).toCompletableFuture().join();
        steps = MoveSteps.of(move);
        move(move, transfer);
        LOG.info("moved {}", describe(move));
      }
    } catch (IOException | RuntimeException e) {
      failure = transfer.abort(Reason.of(e));
      LOG.warn("cannot move {}: {}", describe(found), Printable.of(failure));
    } finally {
      transfer.close();
      end(steps, failure);
    }
  }

  private String describe(VolumeOperation move) {
    Snapshot snapshot = state.snapshot();
    return "volume %s from node %s to node %s"
        .formatted(
            String.join(", ", move.volumes()),
            snapshot.nodeName(move.source()),
            snapshot.nodeName(move.destination()));
  }

  /**
   * Fails the move or ends the export, unless it has finished. If that is not committed, the
   * operation stays stored, and the next commit or the next leader starts it again.
   */
  private void end(MoveSteps steps, String failure) {
    state.submit(steps.fail(failure)).whenComplete((snapshot, error) -> running.remove(steps.id()));
  }

  private void move(VolumeOperation move, Transfer transfer) throws IOException {
    MoveSteps steps = MoveSteps.of(move);
    abortWhenOver(steps, transfer);
    List<Copy> copies = connect(move, transfer);
    for (int passes = 0; passes < LIVE_PASSES_MAX; passes++) {
      long start = clock.nanoTime();
      pass(copies, false);
      if (clock.nanoTime() - start < LONG_PASS.toNanos()) {
        break;
      }
    }
    transfer.await(state.submit(steps.freeze()));
    awaitQuiet(move, transfer);
    pass(copies, true);
    Snapshot installing = transfer.await(state.submit(steps.beginInstall()));
    long generation = Generations.absolute(installing, installing.index());
    for (Copy copy : copies) {
      copy.source.send(
          VolumeFrame.newBuilder()
              .setMark(VolumeMark.newBuilder().setGeneration(generation))
              .build());
      copy.destination.send(copy.source.receive(KindCase.MARK));
      copy.destination.send(VolumeProtocol.INSTALL);
      copy.destination.receive(KindCase.DONE);
    }
    // Not transfer.await(): this commit ends the transfer, which would look like a failure.
    state.submit(steps.commit()).toCompletableFuture().join();
  }

  private List<Copy> connect(VolumeOperation move, Transfer transfer) throws IOException {
    List<Copy> copies = new ArrayList<>();
    Map<String, Progress> counters = new ConcurrentHashMap<>();
    progress.put(move.id(), counters);
    long bytes = 0;
    Snapshot snapshot = state.snapshot();
    for (String name : move.volumes()) {
      VolumeInvitation.Builder invitation =
          VolumeInvitation.newBuilder().setName(name).setMarks(true);
      VolumeStream source = transfer.invite(move.source(), invitation.setRole(Role.SEND));
      VolumeTransferStarted volume = source.receive(KindCase.STARTED).getStarted();
      // Each invitation has the total size so far, so the destination checks that all the volumes
      // fit together.
      bytes += volume.getSizeBytes();
      invitation.setRole(Role.RECEIVE).setSizeBytes(bytes).putAllLabels(volume.getLabelsMap());
      invitation.setHasRecord(volume.getHasRecord()).setKeyedHashes(volume.getKeyedHashes());
      if (volume.getCompares()) {
        MoveObstacles.overwritten(snapshot, name, move.source(), move.destination())
            .ifPresent(invitation::setOverwrites);
      }
      VolumeStream destination =
          transfer.invite(move.destination(), invitation.setCompares(volume.getCompares()));
      VolumeTransferStarted receiver = destination.receive(KindCase.STARTED).getStarted();
      if (receiver.getCompares()) {
        TransferBroker.relay(destination, source, _ -> {});
      }
      if (receiver.getHasRecord()) {
        source.send(VolumeFrame.newBuilder().setSendRecord(true).build());
        TransferBroker.relay(source, destination, _ -> {});
      }
      Progress counter = new Progress(volume.getSizeBytes(), new AtomicLong());
      counters.put(name, counter);
      copies.add(new Copy(source, destination, counter));
    }
    return copies;
  }

  private static void pass(List<Copy> copies, boolean last) throws IOException {
    for (Copy copy : copies) {
      copy.source.send(VolumeFrame.newBuilder().setSendPass(last).build());
      TransferBroker.relay(copy.source, copy.destination, copy.progress.sentBytes::addAndGet);
      copy.destination.receive(KindCase.DONE);
    }
  }

  /** Stops the tasks that use a copy, until the transfer ends. */
  void freezeForExport(VolumeControl copy, String id, Transfer transfer) throws IOException {
    running.put(id, transfer);
    MoveSteps steps = new MoveSteps(id, 0);
    CompletionStage<VolumeOperation> frozen = state.submit(copy.freezeForExport(id));
    frozen.whenComplete((operation, error) -> transfer.ended().thenAccept(why -> end(steps, why)));
    VolumeOperation export = frozen.toCompletableFuture().join();
    abortWhenOver(steps, transfer);
    awaitQuiet(export, transfer);
  }

  private void abortWhenOver(MoveSteps steps, Transfer transfer) {
    when.apply(snapshot -> steps.current(snapshot).isEmpty())
        .thenAccept(snapshot -> {
          Optional<VolumeOperation> ended = VolumeOperations.find(snapshot, steps.id());
          transfer.abort(ended.map(VolumeOperation::message).orElse("it was cancelled"));
        });
  }

  private void awaitQuiet(VolumeOperation operation, Transfer transfer) throws IOException {
    MoveSteps steps = MoveSteps.of(operation);
    Snapshot quiet =
        transfer.await(
            when.apply(
                now -> steps.current(now).isEmpty() || VolumeOperations.isQuiet(now, operation)));
    if (steps.current(quiet).isEmpty()) {
      throw new IOException("it was cancelled");
    }
  }
}

package dev.swarm.manager.operation.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.node.NodeQueries;
import dev.swarm.core.data.volume.FileSystemWait;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.operation.backup.PathConflicts;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.orchestration.move.VolumeReport;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.stream.DuplexCalls;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.manager.rpc.tls.RequestIds;
import dev.swarm.v1.HandOverVolumeRequest;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.RemoveVolumeResponse;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.ResolveVolumeResponse;
import dev.swarm.v1.VolumeAnswer;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeFrame.KindCase;
import dev.swarm.v1.VolumeMove;
import dev.swarm.v1.VolumeReference;
import dev.swarm.v1.VolumesGrpc;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;

/** Implements the Volumes gRPC service. Each call blocks a thread of its own. */
public final class VolumesService extends VolumesGrpc.VolumesImplBase {
  private static final int ARCHIVES_MAX = 8;
  private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(2);

  private final Requests state;
  private final TransferBroker broker;
  private final MoveRunner moves;
  private final VolumeFinder finder;
  private final ChoiceWaiter choices;
  private final IdSource ids;
  private final Executor threads;
  private final Semaphore archives = new Semaphore(ARCHIVES_MAX);

  private interface Handler<R> {
    R handle(Snapshot snapshot) throws RejectedException;
  }

  public VolumesService(
      Requests state,
      TransferBroker broker,
      MoveRunner moves,
      Function<Predicate<Snapshot>, CompletionStage<Snapshot>> when,
      IdSource ids,
      Clock clock,
      Executor threads) {
    this.state = state;
    this.broker = broker;
    this.moves = moves;
    this.ids = ids;
    this.threads = threads;
    finder = new VolumeFinder(state, broker.agents(), clock);
    choices = new ChoiceWaiter(state, when);
  }

  @Override
  public void listVolumes(ListVolumesRequest request, StreamObserver<ListVolumesResponse> out) {
    answer(
        out,
        snapshot -> {
          ListVolumesResponse.Builder list = finder.list(snapshot, request).toBuilder();
          list.getCopiesBuilderList().stream()
              .filter(VolumeCopy.Builder::hasMove)
              .forEach(copy -> copy.setMove(moves.withProgress(copy.getMove())));
          return list.build();
        });
  }

  @Override
  public void removeVolume(RemoveVolumeRequest request, StreamObserver<RemoveVolumeResponse> out) {
    answer(out, snapshot -> remove(snapshot, request));
  }

  private RemoveVolumeResponse remove(Snapshot snapshot, RemoveVolumeRequest request)
      throws RejectedException {
    VolumeControl copy = finder.onlyCopy(snapshot, request.getVolume());
    VolumeReference volume = request.getVolume().toBuilder().setNode(copy.node().value()).build();
    ListVolumesResponse found =
        finder.list(
            snapshot,
            ListVolumesRequest.newBuilder().setName(copy.name()).setNode(volume.getNode()).build());
    boolean reachable = found.getWarningsCount() == 0 && snapshot.nodes().contains(copy.node());
    if (!reachable && (!request.getForce() || found.getCopiesCount() == 0)) {
      String why = found.getWarningsList().stream().findFirst().orElse("the node was removed");
      String remedy = found.getCopiesCount() == 0 ? "" : "; use --force to forget the copy";
      throw new RejectedException(copy.refusal(snapshot, "remove", why + remedy));
    }
    if (found.getCopiesCount() == 0) {
      throw new RejectedException(Refuse.notFound("volume", copy.name()));
    }
    Optional<Rejection> refusal = copy.refusalOfRemoval(finder.read(), request.getForce());
    if (refusal.isPresent()) {
      throw new RejectedException(refusal.get());
    }
    requireStillConfirmed();
    if (reachable) {
      try {
        broker
            .agents()
            .ask(copy.node(), VolumeProtocol.REMOVE, volume, REMOVAL_TIMEOUT)
            .toCompletableFuture()
            .join();
      } catch (CompletionException e) {
        throw new RejectedException(copy.refusal(snapshot, "remove", TransferBroker.explain(e)));
      }
    }
    submitAfterNodeActed(copy.removed());
    return RemoveVolumeResponse.newBuilder().setNodeName(snapshot.nodeName(copy.node())).build();
  }

  @Override
  public void resolveVolume(
      ResolveVolumeRequest request, StreamObserver<ResolveVolumeResponse> out) {
    answer(
        out,
        snapshot -> {
          finder.refuseClusterVolume(snapshot, request.getName());
          NodeId keep =
              request.getKeepNode().isEmpty()
                  ? NodeId.NONE
                  : NodeQueries.resolve(snapshot, request.getKeepNode());
          String message = resolve(snapshot, request.getName(), keep);
          return ResolveVolumeResponse.newBuilder().setMessage(message).build();
        });
  }

  /**
   * Resolves a conflict, or makes a node accept a host path's changed file system. One request does
   * only one of the two.
   */
  private String resolve(Snapshot snapshot, String name, NodeId keep) throws RejectedException {
    boolean asksNodes =
        TaskData.named(name) instanceof TaskData.HostPath
            && (!PathConflicts.isResolvable(snapshot, name, keep)
                || FileSystemWait.all(snapshot).stream()
                    .anyMatch(wait -> wait.isEndedBy(name, keep)));
    if (asksNodes) {
      requireStillConfirmed();
      Optional<String> released =
          new FileSystemRelease(broker.agents(), snapshot, name).release(keep);
      if (released.isPresent()) {
        return submitAfterNodeActed((_, _) -> Verdict.accept(List.of(), _ -> released.get()));
      }
    }
    String outcome = submit(PathConflicts.resolve(name, keep));
    choices.awaitSaved(name);
    return outcome;
  }

  @Override
  public void handOverVolume(HandOverVolumeRequest request, StreamObserver<VolumeAnswer> out) {
    answer(
        out,
        snapshot -> {
          VolumeControl copy = finder.onlyCopy(snapshot, request.getVolume());
          Refuse.ifPresent(VolumeProtocol.nameProblem(request.getReceiver()).map(Refuse::invalid));
          Refuse.ifPresent(copy.refusalOfRemoval(snapshot, false));
          Refuse.ifPresent(copy.refusalOfExport(snapshot));
          try {
            return broker
                .agents()
                .ask(copy.node(), VolumeProtocol.HAND_OVER, request, REMOVAL_TIMEOUT)
                .toCompletableFuture()
                .join();
          } catch (CompletionException e) {
            throw new RejectedException(
                copy.refusal(snapshot, "hand over", TransferBroker.explain(e)));
          }
        });
  }

  @Override
  public void moveVolume(MoveVolumeRequest request, StreamObserver<VolumeMove> out) {
    answer(
        out,
        snapshot -> {
          if (request.getDestination().isEmpty()) {
            throw new RejectedException(Refuse.invalid("specify the node to move the volume to"));
          }
          NodeId destination = NodeQueries.resolve(snapshot, request.getDestination());
          VolumeControl copy = finder.currentCopy(snapshot, request.getVolume());
          return describe(submit(copy.move(destination)), copy.name());
        });
  }

  @Override
  public void getVolumeMove(VolumeReference volume, StreamObserver<VolumeMove> out) {
    answer(
        out,
        snapshot ->
            VolumeReport.lastMove(
                    snapshot,
                    volume.getName(),
                    VolumeControl.resolveNode(snapshot, volume.getNode()))
                .map(moves::withProgress)
                .orElseThrow(() ->
                    new RejectedException(
                        Refuse.missing("volume " + volume.getName() + " has no recent move"))));
  }

  @Override
  public void cancelVolumeMove(VolumeReference volume, StreamObserver<VolumeMove> out) {
    answer(
        out,
        snapshot -> {
          NodeId source = VolumeControl.resolveNode(snapshot, volume.getNode());
          return describe(submit(VolumeControl.cancel(volume.getName(), source)), volume.getName());
        });
  }

  private VolumeMove describe(VolumeOperation move, String name) {
    return moves.withProgress(VolumeReport.move(state.snapshot(), move, name));
  }

  @Override
  public StreamObserver<VolumeFrame> exportVolume(StreamObserver<VolumeFrame> out) {
    return serveArchive(KindCase.EXPORT_REQUEST, out);
  }

  @Override
  public StreamObserver<VolumeFrame> importVolume(StreamObserver<VolumeFrame> out) {
    return serveArchive(KindCase.IMPORT_REQUEST, out);
  }

  @Override
  public StreamObserver<VolumeFrame> syncVolume(StreamObserver<VolumeFrame> out) {
    return serveArchive(KindCase.SYNC_REQUEST, out);
  }

  private StreamObserver<VolumeFrame> serveArchive(
      KindCase request, StreamObserver<VolumeFrame> out) {
    PeerStream client = new PeerStream(broker.events(), "");
    StreamObserver<VolumeFrame> in =
        DuplexCalls.accept(
            broker.events(),
            out,
            peer -> {
              client.connect(peer);
              return client.frames;
            });
    if (!archives.tryAcquire()) {
      client.close(
          Status.UNAVAILABLE.withDescription(
              ARCHIVES_MAX + " volume exports or imports are running; wait for one to end"));
      return in;
    }
    TransferBroker.Transfer transfer = broker.open();
    transfer.passesThrough(Caller.currentNode());
    transfer.passesThrough(Caller.currentRelay());
    threads.execute(() -> {
      try {
        new ArchiveSession(state, finder, moves, ids, transfer, client).run(request);
      } finally {
        archives.release();
      }
    });
    return in;
  }

  @Override
  public StreamObserver<VolumeFrame> attachVolume(StreamObserver<VolumeFrame> out) {
    NodeId node = Caller.currentNode();
    NodeId relay = Caller.currentRelay();
    return DuplexCalls.accept(broker.events(), out, peer -> broker.agent(node, relay, peer));
  }

  private <R> R submit(Decision<R> decision) {
    return state.submit(RequestIds.current().once(decision)).toCompletableFuture().join();
  }

  /** A node's action cannot be undone, so a confirmed request is checked just before it. */
  private void requireStillConfirmed() {
    state.submit(RequestIds.current().beforeNodeActs()).toCompletableFuture().join();
  }

  private <R> R submitAfterNodeActed(Decision<R> decision) {
    return state.submit(RequestIds.current().afterNodeActed(decision)).toCompletableFuture().join();
  }

  private <R> void answer(StreamObserver<R> out, Handler<R> handler) {
    Replies.answer(
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return handler.handle(finder.read());
              } catch (RejectedException e) {
                throw new CompletionException(e);
              }
            },
            Context.current().fixedContextExecutor(threads)),
        out);
  }
}

package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.operation.backup.PathConflicts;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.orchestration.move.VolumeReport;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.RemoveVolumeResponse;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.ResolveVolumeResponse;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeMove;
import dev.swarm.v1.VolumeReference;
import dev.swarm.v1.VolumesGrpc;
import io.grpc.stub.StreamObserver;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Stands in for the Volumes gRPC service, which blocks. It makes the same decisions, on the
 * simulated engines' volumes.
 */
final class SimVolumesService extends VolumesGrpc.VolumesImplBase {
  private final Simulation simulation;
  private final Requests requests;

  SimVolumesService(Simulation simulation, Requests requests) {
    this.simulation = simulation;
    this.requests = requests;
  }

  @Override
  public void moveVolume(MoveVolumeRequest request, StreamObserver<VolumeMove> out) {
    VolumeControl copy = copy(request.getVolume());
    NodeId destination = node(request.getDestination());
    Decision<VolumeOperation> start =
        simulation.hasBug(InjectedBug.CONFLICT_MOVED)
            ? uncheckedMove(copy, destination)
            : copy.move(destination);
    submit(
        ifPresent(copy, start),
        move -> VolumeReport.move(requests.snapshot(), move, copy.name()),
        out);
  }

  private static Decision<VolumeOperation> uncheckedMove(VolumeControl copy, NodeId destination) {
    VolumeOperation move =
        VolumeOperation.of(
            "unchecked",
            List.of(copy.name()),
            copy.node(),
            destination,
            VolumeOperation.Phase.COPYING);
    return (draft, context) ->
        Verdict.accept(List.of(new Change.Put<>(StoredKinds.VOLUME_OPERATIONS, move)), _ -> move);
  }

  @Override
  public void getVolumeMove(VolumeReference volume, StreamObserver<VolumeMove> out) {
    Replies.answer(
        requests
            .read()
            .thenApply(state ->
                VolumeReport.lastMove(state, volume.getName(), node(volume.getNode()))
                    .orElse(VolumeMove.getDefaultInstance())),
        out);
  }

  @Override
  public void cancelVolumeMove(VolumeReference volume, StreamObserver<VolumeMove> out) {
    submit(
        VolumeControl.cancel(volume.getName(), node(volume.getNode())),
        move -> VolumeReport.move(requests.snapshot(), move, volume.getName()),
        out);
  }

  @Override
  public void resolveVolume(
      ResolveVolumeRequest request, StreamObserver<ResolveVolumeResponse> out) {
    submit(
        (draft, context) -> {
          simulation.invariants().volumes().operatorDecides(request.getName(), draft);
          return PathConflicts.resolve(request.getName(), node(request.getKeepNode()))
              .decide(draft, context);
        },
        message -> ResolveVolumeResponse.newBuilder().setMessage(message).build(),
        out);
  }

  @Override
  public void removeVolume(RemoveVolumeRequest request, StreamObserver<RemoveVolumeResponse> out) {
    VolumeControl copy = copy(request.getVolume());
    submit(
        onEngine(
            copy,
            draft -> copy.refusalOfRemoval(draft, request.getForce()),
            engine -> delete(copy, engine),
            copy.removed()),
        _ -> RemoveVolumeResponse.getDefaultInstance(),
        out);
  }

  private void delete(VolumeControl copy, SimEngine engine) {
    Set<Container.Write> lost = new HashSet<>(engine.data().getOrDefault(copy.name(), Set.of()));
    engine.setVolume(copy.name(), null, null);
    for (SimWorkerHost other : simulation.hosts()) {
      lost.removeAll(other.engine().data().getOrDefault(copy.name(), Set.of()));
    }
    String host = simulation.host(copy.node()).orElseThrow().toString();
    simulation.history().deleted(copy.name(), host, !lost.isEmpty(), simulation.elapsed());
  }

  @Override
  public StreamObserver<VolumeFrame> exportVolume(StreamObserver<VolumeFrame> out) {
    return archive(
        out,
        frame -> {
          VolumeControl copy = copy(frame.getExportRequest().getVolume());
          return ifPresent(copy, copy.freezeForExport(simulation.ids().next()));
        });
  }

  @Override
  public StreamObserver<VolumeFrame> importVolume(StreamObserver<VolumeFrame> out) {
    return archive(
        out,
        frame -> {
          VolumeControl copy = copy(frame.getImportRequest().getVolume());
          return onEngine(
              copy,
              draft ->
                  simulation
                      .host(copy.node())
                      .filter(host -> host.engine().hasData(copy.name()))
                      .map(_ -> Refuse.precondition("the volume is not empty"))
                      .or(() -> copy.refusalOfImport(draft)),
              engine -> engine.setVolume(copy.name(), new HashSet<>(), null),
              copy.imported());
        });
  }

  private StreamObserver<VolumeFrame> archive(
      StreamObserver<VolumeFrame> out, Function<VolumeFrame, Decision<?>> handler) {
    return new StreamObserver<>() {
      @Override
      public void onNext(VolumeFrame frame) {
        submit(handler.apply(frame), _ -> VolumeFrame.newBuilder().setDone(true).build(), out);
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {}
    };
  }

  private <R> Decision<R> ifPresent(VolumeControl copy, Decision<R> decision) {
    return (draft, context) ->
        Volumes.find(draft, copy.name(), copy.node()).isPresent()
            ? decision.decide(draft, context)
            : Verdict.reject(Refuse.notFound("volume", copy.name()));
  }

  private Decision<Snapshot> onEngine(
      VolumeControl copy,
      Function<Snapshot, Optional<Rejection>> check,
      Consumer<SimEngine> action,
      Decision<Snapshot> record) {
    return (draft, context) -> {
      Optional<SimEngine> engine =
          simulation
              .host(copy.node())
              .filter(SimWorkerHost::isUp)
              .map(SimWorkerHost::engine)
              .filter(one -> !one.isInUse(copy.name()));
      Optional<Rejection> refusal =
          engine.isEmpty()
              ? Optional.of(Refuse.precondition("the node does not answer, or uses the volume"))
              : check.apply(draft);
      if (refusal.isPresent()) {
        return Verdict.reject(refusal.get());
      }
      action.accept(engine.get());
      simulation.invariants().volumes().operatorDecides(copy.name(), draft);
      return record.decide(draft, context);
    };
  }

  private <D, R> void submit(Decision<D> decision, Function<D, R> reply, StreamObserver<R> out) {
    Replies.answer(requests.submit(decision).thenApply(reply), out);
  }

  private NodeId node(String name) {
    return simulation.host(name).map(SimWorkerHost::nodeId).orElse(NodeId.NONE);
  }

  private VolumeControl copy(VolumeReference volume) {
    return new VolumeControl(volume.getName(), node(volume.getNode()));
  }
}

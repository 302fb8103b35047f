package dev.swarm.core.report.preview;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.node.NodeQueries;
import dev.swarm.core.control.revision.StagedChanges;
import dev.swarm.core.data.volume.FileSystemWait;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.loop.whatif.Effects;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.operation.backup.PathConflicts;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.Effect;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.Preview;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.VolumeReference;
import java.util.List;

/** Previews an administrator's requests about one copy of a volume, without asking its node. */
record VolumePreview(StagedChanges staged, Preview.Builder preview) {
  void move(MoveVolumeRequest request) throws RejectedException {
    Snapshot state = staged.snapshot();
    VolumeControl copy = copy(request.getVolume());
    VolumeOperation move =
        staged.submit(copy.move(NodeQueries.resolve(state, request.getDestination())));
    preview.addNotes(
        "Moves %s from node %s to node %s."
            .formatted(
                String.join(", ", move.volumes()),
                state.nodeName(move.source()),
                state.nodeName(move.destination())));
    move.volumes().stream()
        .flatMap(name -> Volumes.tasksUsing(state, name, move.source()).stream())
        .map(VolumeControl::describe)
        .distinct()
        .forEach(preview::addRestarts);
  }

  void cancelMove(VolumeReference volume) throws RejectedException {
    VolumeControl copy = copy(volume);
    VolumeOperation move = staged.submit(VolumeControl.cancel(copy.name(), copy.node()));
    preview.addNotes(
        "Keeps %s on node %s."
            .formatted(
                String.join(", ", move.volumes()), staged.snapshot().nodeName(move.source())));
  }

  void remove(RemoveVolumeRequest request) throws RejectedException {
    VolumeControl copy = copy(request.getVolume());
    Snapshot state = staged.snapshot();
    Refuse.ifPresent(copy.refusalOfRemoval(state, request.getForce()));
    // Only its node knows a volume that no task has written, so no simulation sees it disappear.
    if (Volumes.find(state, copy.name(), copy.node()).isEmpty()) {
      preview.addEffects(Effects.deletion(copy.name(), state.nodeName(copy.node())));
    }
    var _ = staged.submit(copy.removed());
  }

  void resolve(ResolveVolumeRequest request) throws RejectedException {
    NodeId keep =
        request.getKeepNode().isEmpty()
            ? NodeId.NONE
            : NodeQueries.resolve(staged.snapshot(), request.getKeepNode());
    List<Effect> givenUp =
        FileSystemWait.all(staged.snapshot()).stream()
            .filter(wait -> wait.isEndedBy(request.getName(), keep))
            .map(wait -> Effects.givenUp(wait.path(), staged.snapshot().nodeName(wait.node())))
            .distinct()
            .toList();
    if (!givenUp.isEmpty()) {
      preview.addAllEffects(givenUp);
      preview.addNotes(
          "Result: tasks use host path %s without its file system.".formatted(request.getName()));
      return;
    }
    preview.addNotes(
        "Result: %s.".formatted(staged.submit(PathConflicts.resolve(request.getName(), keep))));
  }

  private VolumeControl copy(VolumeReference volume) throws RejectedException {
    Refuse.ifPresent(VolumeProtocol.nameProblem(volume.getName()).map(Refuse::invalid));
    if (volume.getNode().isEmpty()) {
      throw new RejectedException(
          Refuse.invalid("cannot preview volume %s: specify its node".formatted(volume.getName())));
    }
    return new VolumeControl(
        volume.getName(), VolumeControl.resolveNode(staged.snapshot(), volume.getNode()));
  }
}

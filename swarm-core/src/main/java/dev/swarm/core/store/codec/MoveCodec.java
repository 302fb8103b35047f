package dev.swarm.core.store.codec;

import dev.swarm.core.model.Move;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Change;
import dev.swarm.log.v1.MoveRecord;
import dev.swarm.log.v1.PutMove;
import java.util.Optional;

/** Converts the moves of slots to and from protobuf, for Raft entries and snapshots. */
final class MoveCodec {
  private MoveCodec() {}

  static PutMove encode(Change.PutMove put) {
    PutMove.Builder wire =
        PutMove.newBuilder()
            .setServiceId(put.service().value())
            .setReplica(TaskCodec.replica(put.slot()))
            .setSlotNodeId(TaskCodec.slotNode(put.slot()));
    put.move().ifPresent(move -> wire.setMove(encode(move)));
    return wire.build();
  }

  static Change decode(PutMove wire) {
    return new Change.PutMove(
        new ServiceId(wire.getServiceId()),
        TaskCodec.slot(wire.getReplica(), wire.getSlotNodeId()),
        wire.hasMove() ? Optional.of(decode(wire.getMove())) : Optional.empty());
  }

  static MoveRecord encode(Move move) {
    return MoveRecord.newBuilder()
        .setKind(MoveRecord.Kind.valueOf(move.kind().name()))
        .setTaskId(move.task().value())
        .setFromNodeId(move.from().value())
        .setTargetNodeId(move.target().value())
        .setStarted(move.started())
        .build();
  }

  static Move decode(MoveRecord wire) {
    return new Move(
        Move.Kind.valueOf(wire.getKind().name()),
        new TaskId(wire.getTaskId()),
        new NodeId(wire.getFromNodeId()),
        new NodeId(wire.getTargetNodeId()),
        wire.getStarted());
  }
}

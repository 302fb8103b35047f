package dev.swarm.core.store;

import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.DeployPart;
import dev.swarm.core.model.Project;
import dev.swarm.core.model.RolloutHistory;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.log.v1.DeployPartRecord;
import dev.swarm.log.v1.DeployRecord;
import dev.swarm.log.v1.ProjectRecord;
import dev.swarm.log.v1.RolloutHistoryRecord;
import java.util.Optional;

/** Converts deploys, their parts, rollouts and projects to and from their Raft log records. */
final class DeployCodec {
  private DeployCodec() {}

  static DeployRecord encode(Deploy deploy) {
    return DeployRecord.newBuilder()
        .setMeta(ToWire.meta(deploy.meta()))
        .setDeployment(deploy.deployment())
        .build();
  }

  static Deploy decode(DeployRecord record) {
    return new Deploy(FromWire.meta(record.getMeta()), record.getDeployment());
  }

  static DeployPartRecord encode(DeployPart part) {
    return DeployPartRecord.newBuilder()
        .setId(part.id())
        .setMeta(ToWire.meta(part.meta()))
        .setStack(part.stack())
        .setObject(part.object())
        .build();
  }

  static DeployPart decode(DeployPartRecord record) {
    return new DeployPart(
        record.getId(), FromWire.meta(record.getMeta()), record.getStack(), record.getObject());
  }

  static RolloutHistoryRecord encode(RolloutHistory history) {
    RolloutHistoryRecord.Builder record =
        RolloutHistoryRecord.newBuilder()
            .setServiceId(history.id())
            .setMeta(ToWire.meta(history.meta()))
            .addAllEnded(history.ended());
    history.completed().ifPresent(record::setCompleted);
    history.resubmission().ifPresent(record::setResubmission);
    return record.build();
  }

  static RolloutHistory decode(RolloutHistoryRecord record) {
    return new RolloutHistory(
        record.getServiceId(),
        FromWire.meta(record.getMeta()),
        record.getEndedList(),
        Optional.of(record.getCompleted()).filter(spec -> record.hasCompleted()),
        Optional.of(record.getResubmission()).filter(_ -> record.hasResubmission()));
  }

  static ProjectRecord encode(Project project) {
    return ProjectRecord.newBuilder()
        .setMeta(ToWire.meta(project.meta()))
        .setState(project.state())
        .build();
  }

  static Project decode(ProjectRecord record) {
    return new Project(FromWire.meta(record.getMeta()), record.getState());
  }
}

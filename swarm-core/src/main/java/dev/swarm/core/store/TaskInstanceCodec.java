package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.TaskInstance;
import dev.swarm.log.v1.TaskInstanceRecord;

/** Converts a {@link TaskInstance} to and from protobuf. */
final class TaskInstanceCodec {
  private TaskInstanceCodec() {}

  public static TaskInstanceRecord encode(TaskInstance instance) {
    return TaskInstanceRecord.newBuilder()
        .setTaskId(instance.id())
        .setVersion(instance.meta().version())
        .setCreatedEpochMillis(instance.meta().createdAtMillis())
        .setUpdatedEpochMillis(instance.meta().updatedAtMillis())
        .setInfo(instance.info())
        .build();
  }

  public static TaskInstance decode(TaskInstanceRecord wire) {
    return new TaskInstance(
        wire.getTaskId(),
        new Meta(wire.getVersion(), wire.getCreatedEpochMillis(), wire.getUpdatedEpochMillis()),
        wire.getInfo());
  }
}

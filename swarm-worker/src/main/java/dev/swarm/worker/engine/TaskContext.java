package dev.swarm.worker.engine;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.Task;

/** Gives the code of a {@link SimpleEngine} access to its task. Instances are thread-safe. */
@PublicApi
public final class TaskContext {
  private final Task task;
  private final MemoryTaskLog log;

  TaskContext(Task task, MemoryTaskLog log) {
    this.task = task;
    this.log = log;
  }

  /** Returns the task, including its spec and its service's name and labels. */
  public Task task() {
    return task;
  }

  /**
   * Returns the text that the service's spec passes to its custom runtime.
   *
   * @throws EngineException if the payload is not a {@link StringValue}
   */
  public String payload() {
    return payload(StringValue.class).getValue();
  }

  /**
   * Returns the protobuf message that the service's spec passes to its custom runtime.
   *
   * @throws EngineException if the payload has another type or is malformed
   */
  public <T extends Message> T payload(Class<T> type) {
    Any payload = task.getSpec().getGeneric().getPayload();
    try {
      return payload.unpack(type);
    } catch (InvalidProtocolBufferException e) {
      throw new EngineException(
          "cannot read the payload of type \"%s\" as %s"
              .formatted(payload.getTypeUrl(), type.getSimpleName()),
          e);
    }
  }

  /**
   * Adds text to the task's service logs. The engine keeps each task's last 1,000 lines in memory,
   * and truncates a line after 16,384 characters.
   */
  public void log(String text) {
    (text + "\n").lines().forEach(log::append);
  }
}

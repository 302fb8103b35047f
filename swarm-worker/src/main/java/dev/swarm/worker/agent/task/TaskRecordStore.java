package dev.swarm.worker.agent.task;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Disk;
import dev.swarm.core.base.io.Reason;
import dev.swarm.v1.TaskRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores tasks on disk, one record each. Pending changes to a task are merged into one write.
 * Writes run in small batches, so that they do not delay heartbeats on the event loop.
 */
final class TaskRecordStore {
  private static final Logger LOG = LoggerFactory.getLogger(TaskRecordStore.class);
  private static final String PREFIX = "task-";
  private static final int WRITES_A_TURN_MAX = 8;
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Disk disk;
  private final EventLoop loop;
  private final LinkedHashMap<String, Pending> pending = new LinkedHashMap<>();
  private boolean scheduled;
  private boolean broken;
  private boolean closed;

  private record Pending(Supplier<Optional<TaskRecord>> record, Runnable then) {}

  TaskRecordStore(Disk disk, EventLoop loop) {
    this.disk = disk;
    this.loop = loop;
  }

  /** Reads all records in task ID order. A corrupt record is deleted with a warning. */
  List<TaskRecord> readAll() throws IOException {
    return readAll(disk);
  }

  static List<TaskRecord> readAll(Disk disk) throws IOException {
    List<TaskRecord> records = new ArrayList<>();
    for (Map.Entry<String, byte[]> entry : disk.readAll().entrySet()) {
      if (entry.getKey().startsWith(PREFIX)) {
        parse(disk, entry.getKey(), entry.getValue()).ifPresent(records::add);
      }
    }
    return records;
  }

  private static Optional<TaskRecord> parse(Disk disk, String name, byte[] value)
      throws IOException {
    try {
      TaskRecord record = TaskRecord.parseFrom(value);
      if (name.equals(PREFIX + record.getTask().getId())) {
        return Optional.of(record);
      }
      LOG.warn(
          "discarding the saved task state file {}: the task ID in the file does not match the file"
              + " name",
          name);
    } catch (InvalidProtocolBufferException e) {
      LOG.warn("discarding the corrupt task state file {}: {}", name, e.getMessage());
    }
    disk.remove(name);
    return Optional.empty();
  }

  /**
   * Queues a write. {@code then} runs after the write, even a failed one, unless a later save of
   * the task or {@link #close} comes first.
   */
  void save(String taskId, Supplier<Optional<TaskRecord>> record, Runnable then) {
    pending.put(taskId, new Pending(record, then));
    wake(Duration.ZERO);
  }

  private void wake(Duration delay) {
    if (!scheduled) {
      scheduled = true;
      loop.schedule(delay, this::flush);
    }
  }

  /** Attempts the pending writes, then stops writing. */
  void close() {
    closed = true;
    pending.forEach((id, entry) -> write(id, entry.record().get()));
    pending.clear();
  }

  private void flush() {
    scheduled = false;
    if (closed) {
      return;
    }
    for (int i = 0; i < WRITES_A_TURN_MAX && !pending.isEmpty(); i++) {
      Map.Entry<String, Pending> first = pending.firstEntry();
      if (!write(first.getKey(), first.getValue().record().get())) {
        // A full disk must not block status reports: report now, and retry the write later.
        pending.replaceAll((id, entry) -> {
          entry.then().run();
          return new Pending(entry.record(), () -> {});
        });
        wake(RETRY);
        return;
      }
      pending.remove(first.getKey());
      first.getValue().then().run();
    }
    if (!pending.isEmpty()) {
      wake(Duration.ZERO);
    }
  }

  private boolean write(String taskId, Optional<TaskRecord> record) {
    try {
      if (record.isPresent()) {
        disk.put(PREFIX + taskId, record.get().toByteArray());
      } else {
        disk.remove(PREFIX + taskId);
      }
      broken = false;
      return true;
    } catch (IOException | RuntimeException e) {
      if (!broken) {
        LOG.error(
            "cannot save the state of this node's tasks to disk, retrying every second: {}",
            Reason.of(e));
      }
      broken = true;
      return false;
    }
  }
}

package dev.swarm.worker.driver.docker;

import dev.swarm.core.base.io.Disk;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.worker.os.MemoryDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records how far the hooks of each task's container have run, so that a restarted daemon neither
 * repeats nor skips one. Thread-safe.
 */
final class HookProgress {
  private static final Logger LOG = LoggerFactory.getLogger(HookProgress.class);

  /**
   * The first hook that has not succeeded.
   *
   * @param execId the engine's exec instance for that hook; empty if it has none yet
   */
  record Position(int index, String execId) {}

  private final Map<String, String> entries = new ConcurrentHashMap<>();
  private volatile Disk disk = new MemoryDisk();

  /** Reads the records of an earlier daemon, and stores later ones. */
  void keepIn(Disk store) throws IOException {
    store
        .readAll()
        .forEach((name, value) -> entries.put(name, new String(value, StandardCharsets.UTF_8)));
    disk = store;
  }

  Position of(String taskId, LifecycleHooks phase, String containerId) {
    String[] fields = entries.getOrDefault(name(taskId, phase), "").split(" ", -1);
    return fields.length == 3 && fields[0].equals(containerId) && fields[1].matches("\\d{1,4}")
        ? new Position(Integer.parseInt(fields[1]), fields[2])
        : new Position(0, "");
  }

  /** A full disk must not keep a task from starting or stopping, so a failed write only warns. */
  void put(String taskId, LifecycleHooks phase, String containerId, Position position) {
    String value = containerId + " " + position.index() + " " + position.execId();
    entries.put(name(taskId, phase), value);
    try {
      disk.put(name(taskId, phase), value.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LOG.warn("task {}: cannot record the progress of its hooks: {}", taskId, Reason.of(e));
    }
  }

  void remove(String taskId) {
    for (LifecycleHooks phase : LifecycleHooks.values()) {
      try {
        if (entries.remove(name(taskId, phase)) != null) {
          disk.remove(name(taskId, phase));
        }
      } catch (IOException e) {
        LOG.warn("task {}: cannot remove the record of its hooks: {}", taskId, Reason.of(e));
      }
    }
  }

  private static String name(String taskId, LifecycleHooks phase) {
    return taskId + "." + phase.key();
  }
}

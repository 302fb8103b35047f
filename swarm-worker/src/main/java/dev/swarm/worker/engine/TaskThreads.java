package dev.swarm.worker.engine;

import java.util.List;

/** Gives the test kit, but not the public API, the threads on which an engine runs its tasks. */
public final class TaskThreads {
  private TaskThreads() {}

  /** Returns the task threads of a {@link SimpleEngine}. Those of other engines are unknown. */
  public static List<Thread> of(Engine engine) {
    return engine instanceof SimpleEngine simple ? simple.threads() : List.of();
  }
}

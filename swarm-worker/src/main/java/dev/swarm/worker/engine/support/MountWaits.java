package dev.swarm.worker.engine.support;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.TaskPhrase;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Shows in a task's status which mount a slow call may be waiting for. Thread-safe. */
public final class MountWaits {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  private final EventLoop loop;
  private final BiConsumer<String, String> explain;

  /**
   * @param explain receives a task's ID and its error on the event loop; empty ends the wait
   */
  public MountWaits(EventLoop loop, BiConsumer<String, String> explain) {
    this.loop = loop;
    this.explain = explain;
  }

  /** Notes the beginning of a call that needs one mount, such as {@code host path /srv}. */
  public Call begin(String taskId, String mount) {
    return begin(taskId, Duration.ZERO, () -> Optional.of(mount));
  }

  /**
   * Notes the beginning of a call.
   *
   * @param expected the time that the call may take for other reasons
   * @param mounts names the mounts that may hang, if any; called on the event loop
   */
  public Call begin(String taskId, Duration expected, Supplier<Optional<String>> mounts) {
    Call call = new Call(taskId, mounts);
    loop.execute(() -> call.reportAfter(expected.plus(REPORT_INTERVAL)));
    return call;
  }

  /** A call in progress. */
  public final class Call {
    private final String taskId;
    private final Supplier<Optional<String>> mounts;
    private volatile Optional<String> error = Optional.empty();
    private Cancellable timer = () -> {}; // confined to the event loop

    private Call(String taskId, Supplier<Optional<String>> mounts) {
      this.taskId = taskId;
      this.mounts = mounts;
    }

    private void reportAfter(Duration delay) {
      timer = loop.schedule(delay, this::report);
    }

    /** Repeats, because the node may learn only later that a volume is on a file server. */
    private void report() {
      error = mounts.get().map(TaskPhrase.AWAITS_MOUNT::text);
      error.ifPresent(text -> explain.accept(taskId, text));
      reportAfter(REPORT_INTERVAL);
    }

    /** Returns the error that the task has got for this call, if any. */
    public Optional<String> error() {
      return error;
    }

    /** Ends the call. After a failure the error stays, because a retry may hang again. */
    public void end(boolean succeeded) {
      loop.execute(() -> {
        timer.cancel();
        if (succeeded) {
          explain.accept(taskId, "");
        }
      });
    }
  }
}

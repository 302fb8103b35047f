package dev.swarm.manager.dispatcher;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Backoff;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.dispatcher.secret.SecretProvider;
import dev.swarm.manager.loop.ControlLoop;
import docker.swarmkit.v1.SecretReference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches each task's values of the secrets that have a driver, and keeps them in the leader's
 * memory until the task ends. Failures are shown on the task, and retried. Confined to the
 * dispatcher's event loop.
 */
final class DriverSecrets implements SentAssignmentsTracker.DriverValues {
  /** The limit is per secret, so that a slow value delays only the tasks that need it. */
  static final int CALLS_PER_SECRET_MAX = 8;

  private static final Logger LOG = LoggerFactory.getLogger(DriverSecrets.class);
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(15));
  private static final int ERROR_CHARS_MAX = 500;

  private final ControlLoop control;
  private final EventLoop events;
  private final SecretProvider provider;
  private final BiConsumer<NodeId, List<TaskId>> send;
  private final Map<TaskId, List<Fetch>> byTask = new HashMap<>();
  private final Map<String, Calls> bySecret = new HashMap<>();

  /** One task's value of one secret. */
  private static final class Fetch {
    final Task task;
    final Secret secret;
    Optional<ByteString> value = Optional.empty();
    String error = "";
    Duration pause = BACKOFF.first();

    Fetch(Task task, Secret secret) {
      this.task = task;
      this.secret = secret;
    }
  }

  private static final class Calls {
    final Queue<Fetch> waiting = new ArrayDeque<>();
    int running;
  }

  /**
   * @param send sends a node the current state of the given tasks
   */
  DriverSecrets(
      ControlLoop control,
      EventLoop events,
      SecretProvider provider,
      BiConsumer<NodeId, List<TaskId>> send) {
    this.control = control;
    this.events = events;
    this.provider = provider;
    this.send = send;
  }

  @Override
  public Optional<Map<String, docker.swarmkit.v1.Secret>> of(Snapshot snapshot, Task task) {
    Map<String, docker.swarmkit.v1.Secret> values = new LinkedHashMap<>();
    for (Fetch fetch : byTask.containsKey(task.id()) ? fetchesOf(task) : begin(snapshot, task)) {
      if (fetch.value.isEmpty()) {
        return Optional.empty();
      }
      // Docker Engine's agent also prefers this ID to the secret's own.
      String id = fetch.secret.id() + "." + task.id().value();
      var wire = ToWire.secret(fetch.secret).toBuilder().setId(id).setInternal(true);
      wire.getSpecBuilder().setData(fetch.value.get());
      values.put(id, wire.build());
    }
    return Optional.of(values);
  }

  private List<Fetch> fetchesOf(Task task) {
    return byTask.getOrDefault(task.id(), List.of());
  }

  private List<Fetch> begin(Snapshot snapshot, Task task) {
    List<Fetch> fetches =
        TaskFiles.secrets(task.template().spec()).stream()
            .map(SecretReference::getSecretId)
            .distinct()
            .flatMap(id -> snapshot.secrets().find(id).stream())
            .filter(Secret::hasDriver)
            .map(secret -> new Fetch(task, secret))
            .toList();
    if (!fetches.isEmpty()) {
      byTask.put(task.id(), fetches);
      fetches.forEach(this::enqueue);
    }
    return fetches;
  }

  /** Forgets the values of the changed tasks that no longer need them. */
  void forgetEnded(Snapshot snapshot, Collection<List<TaskId>> changed) {
    if (!byTask.isEmpty()) {
      changed.stream()
          .flatMap(List::stream)
          .filter(id ->
              snapshot.tasks().find(id).filter(SentAssignmentsTracker::needsDependencies).isEmpty())
          .forEach(byTask::remove);
    }
  }

  void clear() {
    byTask.clear();
  }

  private void enqueue(Fetch fetch) {
    Calls calls = bySecret.computeIfAbsent(fetch.secret.id(), id -> new Calls());
    calls.waiting.add(fetch);
    callWaiting(fetch.secret.id(), calls);
  }

  private void callWaiting(String secretId, Calls calls) {
    while (calls.running < CALLS_PER_SECRET_MAX && !calls.waiting.isEmpty()) {
      Fetch fetch = calls.waiting.remove();
      if (isWanted(fetch)) {
        call(fetch, calls);
      }
    }
    if (calls.running == 0) {
      bySecret.remove(secretId);
    }
  }

  private boolean isWanted(Fetch fetch) {
    return fetchesOf(fetch.task).contains(fetch);
  }

  private void call(Fetch fetch, Calls calls) {
    Snapshot now = control.snapshot();
    // A retry uses corrected labels.
    Secret secret = now.secrets().find(fetch.secret.id()).orElse(fetch.secret);
    calls.running++;
    provider
        .fetch(secret, ToWire.task(fetch.task, now.networks()::find))
        .whenComplete((value, failure) ->
            events.execute(() -> {
              calls.running--;
              callWaiting(secret.id(), calls);
              answered(fetch, value, failure);
            }));
  }

  private void answered(Fetch fetch, @Nullable ByteString value, @Nullable Throwable failure) {
    if (!isWanted(fetch)) {
      return;
    }
    if (failure == null) {
      fetch.value = Optional.ofNullable(value);
      fetch.error = "";
      send.accept(fetch.task.node(), List.of(fetch.task.id()));
      return;
    }
    boolean isFirst = fetch.error.isEmpty();
    fetch.error = describe(fetch.secret, failure);
    if (isFirst) {
      LOG.warn("task {} is {}", fetch.task.id(), fetch.error);
    }
    showError(fetch.task);
    events.schedule(fetch.pause, () -> enqueue(fetch));
    fetch.pause = BACKOFF.after(fetch.pause);
  }

  private static String describe(Secret secret, Throwable failure) {
    String reason = Reason.of(failure).replaceAll("\\p{Cntrl}+", " ").strip();
    return TaskPhrase.AWAITS_SECRET.text(
        secret.originalName(),
        secret.driver().getName(),
        reason.substring(0, Math.min(reason.length(), ERROR_CHARS_MAX)));
  }

  /** A task that has started already needs its value only for a restart without managers. */
  private void showError(Task task) {
    String error =
        fetchesOf(task).stream()
            .map(fetch -> fetch.error)
            .filter(text -> !text.isEmpty())
            .findFirst()
            .orElseThrow();
    Task now = control.snapshot().tasks().get(task.id());
    if (now != null
        && now.state().isBefore(TaskState.STARTING)
        && !now.status().err().equals(error)) {
      var _ = control.report(now.node(), Map.of(now.id(), now.status().withErr(error)));
    }
  }
}

package dev.swarm.worker.agent.logs;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.worker.engine.Engine;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.SubscriptionMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this node's task logs to the manager for {@code service logs} subscriptions. A {@code
 * --follow} subscription also covers tasks that start later. Confined to the event loop.
 */
public final class LogPublisher {
  static final int SUBSCRIPTIONS_MAX = 64;
  private static final Logger LOG = LoggerFactory.getLogger(LogPublisher.class);

  private final Engine engine;
  private final Optional<LogKeepingEngine> keeping;
  private final EventLoop loop;
  private final Supplier<String> nodeId;
  private final Supplier<Collection<Task>> tasks;
  private final Function<String, TaskState> state;
  private final TreeMap<String, LogSubscriptionStream> subscriptions = new TreeMap<>();
  private @Nullable AgentLink link;

  public LogPublisher(
      Engine engine,
      Optional<LogKeepingEngine> keeping,
      EventLoop loop,
      Supplier<String> nodeId,
      Supplier<Collection<Task>> tasks,
      Function<String, TaskState> state) {
    this.engine = engine;
    this.keeping = keeping;
    this.loop = loop;
    this.nodeId = nodeId;
    this.tasks = tasks;
    this.state = state;
  }

  public void open(AgentLink session) {
    link = session;
  }

  /** Cancels all subscriptions when the session ends. */
  public void close() {
    link = null;
    List<LogSubscriptionStream> all = new ArrayList<>(subscriptions.values());
    subscriptions.clear();
    all.forEach(LogSubscriptionStream::cancel);
  }

  public void accept(SubscriptionMessage message) {
    if (message.getClose()) {
      LogSubscriptionStream ended = subscriptions.get(message.getId());
      if (ended != null) {
        ended.finish();
      }
      return;
    }
    AgentLink current = link;
    if (current == null || subscriptions.containsKey(message.getId())) {
      return;
    }
    LogSubscriptionStream subscription =
        new LogSubscriptionStream(
            message,
            current.publishLogs(),
            engine,
            loop,
            () -> subscriptions.remove(message.getId()));
    if (subscriptions.size() >= SUBSCRIPTIONS_MAX) {
      String why =
          "the node has reached its limit of " + SUBSCRIPTIONS_MAX + " concurrent log streams";
      LOG.warn("rejected a request for service logs: {}", why);
      tasks.get().stream()
          .filter(task -> selects(message.getSelector(), task))
          .findFirst()
          .or(() -> withoutTask(message))
          .ifPresent(task -> subscription.explain(task, why));
      subscription.finish();
      return;
    }
    subscriptions.put(message.getId(), subscription);
    if (subscription.wantsKept() && keeping.isPresent()) {
      offerKept(subscription, keeping.get());
    }
    for (Task task : tasks.get()) {
      offer(subscription, task, state.apply(task.getId()));
    }
    subscription.offered();
  }

  /** Stands for the service in a notice, if the node may have only kept lines of it. */
  private Optional<Task> withoutTask(SubscriptionMessage message) {
    if (!message.getKept()) {
      return Optional.empty();
    }
    return message.getSelector().getServiceIdsList().stream()
        .findFirst()
        .map(id -> Task.newBuilder().setServiceId(id).setNodeId(nodeId.get()).build());
  }

  /** Adds the archive, and the tasks that have left the history but are still stopping. */
  private void offerKept(LogSubscriptionStream subscription, LogKeepingEngine logs) {
    List<Task> selected =
        logs.keeper().tasks().stream()
            .filter(task -> selects(subscription.selector(), task))
            .toList();
    subscription.addKept(logs.keeper(), nodeId.get(), selected);
    for (Task task : selected) {
      if (!logs.isRemoving(task.getId())) {
        offer(subscription, task, task.getStatus().getState());
      }
    }
  }

  /** Adds the task to matching {@code logs --follow} subscriptions once it has a log. */
  public void changed(Task task, TaskStatus status) {
    for (LogSubscriptionStream subscription : List.copyOf(subscriptions.values())) {
      if (subscription.follows()) {
        offer(subscription, task, status.getState());
      }
    }
  }

  private void offer(LogSubscriptionStream subscription, Task task, TaskState observed) {
    if (!selects(subscription.selector(), task)) {
      return;
    }
    if (observed == TaskState.STARTING) {
      subscription.addStarting(task);
    } else if (observed.getNumber() >= TaskState.RUNNING_VALUE && observed != TaskState.REJECTED) {
      subscription.add(task);
    }
  }

  private boolean selects(LogSelector selector, Task task) {
    return selector.getServiceIdsList().contains(task.getServiceId())
        || selector.getTaskIdsList().contains(task.getId())
        || selector.getNodeIdsList().contains(nodeId.get());
  }
}

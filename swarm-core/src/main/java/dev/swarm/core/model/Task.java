package dev.swarm.core.model;

import dev.swarm.core.model.spec.QuotedValues;
import java.time.Instant;
import java.util.List;

/**
 * One container or process of a service. A task never moves: when it fails or its node is lost, a
 * new task takes its slot.
 *
 * @param node {@link NodeId#NONE} until scheduled; preset for global services
 * @param desired the desired state, which only advances
 * @param networks network attachments, assigned together with the node; empty for most tasks
 * @param claims generic resources, assigned together with the node; empty for most tasks
 * @param attempt the restart history
 */
public record Task(
    TaskId id,
    Meta meta,
    TaskTemplate template,
    Slot slot,
    NodeId node,
    TaskState desired,
    TaskStatus status,
    List<Attachment> networks,
    List<Claim> claims,
    Attempt attempt) {

  /** Creates a task without network attachments, generic resources or restart history. */
  public Task(
      TaskId id,
      Meta meta,
      TaskTemplate template,
      Slot slot,
      NodeId node,
      TaskState desired,
      TaskStatus status) {
    this(id, meta, template, slot, node, desired, status, List.of(), List.of(), Attempt.FIRST);
  }

  public ServiceId serviceId() {
    return template.serviceId();
  }

  public TaskState state() {
    return status.state();
  }

  /**
   * Returns when the task entered its state. The node's timestamp is capped at the task's last
   * update, so that a wrong node clock cannot delay timers indefinitely.
   */
  public Instant since() {
    return status.at().isAfter(meta.updatedAt()) ? meta.updatedAt() : status.at();
  }

  /**
   * Returns when the task was first reported running, or {@link #since} if that was not recorded.
   */
  public Instant runningSince() {
    return attempt.hasRun() ? Instant.ofEpochMilli(attempt.runningAtMillis()) : since();
  }

  /**
   * Returns when the managers learned that the task ended. Meaningful only for a task in a terminal
   * state.
   */
  public Instant endedAt() {
    return attempt.endedAtMillis() > 0 ? Instant.ofEpochMilli(attempt.endedAtMillis()) : since();
  }

  /** Whether the task should run, now or soon, as opposed to being marked for shutdown. */
  public boolean isRunnable() {
    return desired.isRunnable();
  }

  /**
   * Returns the task's error for a report. Once the task is on its node, the error can quote
   * values.
   */
  public String maskedError() {
    return state().isBefore(TaskState.PREPARING)
        ? status.err()
        : QuotedValues.mask(status.err(), template.spec());
  }

  /** Whether the task is marked for shutdown and has either ended or never reached an agent. */
  public boolean isDead() {
    return !isRunnable() && (state().isTerminal() || state().isBefore(TaskState.ASSIGNED));
  }

  /** Whether the task has desired state READY and has not ended, so it is waiting to start. */
  public boolean isHeld() {
    return desired == TaskState.READY && !state().isTerminal();
  }

  /** Whether the task is waiting for the scheduler. */
  public boolean isUnscheduled() {
    return isRunnable() && state() == TaskState.PENDING;
  }

  /** Whether the task uses its node's resources: it is assigned and not known to have ended. */
  public boolean occupiesNode() {
    return !node.isNone() && !state().isBefore(TaskState.ASSIGNED) && !state().isTerminal();
  }

  /** Whether the task still owns its IP addresses, which are freed when it ends. */
  public boolean holdsAddresses() {
    return !networks.isEmpty() && !state().isTerminal() && !isDead();
  }

  /**
   * Whether the task should run and has IP addresses, so its node must set up the task's networks.
   */
  public boolean bindsNetworks() {
    return isRunnable() && holdsAddresses();
  }

  /** Whether the task is assigned to a node, and so is sent to that node's agent. */
  public boolean isDispatched() {
    return !node.isNone() && !state().isBefore(TaskState.ASSIGNED);
  }
}

package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.Deployment;
import java.time.Duration;

/**
 * A handle for a deploy that the managers have accepted. They finish it, including its timeout and
 * rollback, whether or not a client waits.
 */
@PublicApi
public final class StackDeploy {
  private final RetryingManagerConnection connection;
  private final DeployResponse response;

  StackDeploy(RetryingManagerConnection connection, DeployResponse response) {
    this.connection = connection;
    this.response = response;
  }

  /** Returns the deploy's state when this handle was created, and the warnings about the stack. */
  public DeployResponse response() {
    return response;
  }

  /**
   * Returns the deploy's current state, and what it waits for.
   *
   * @throws NotFoundException if the stack was removed
   */
  public DeployStatus status() {
    return status(connection);
  }

  private DeployStatus status(RetryingManagerConnection through) {
    Deployment deploy = response.getStatus().getDeployment();
    return new DeployCalls(through).status(deploy.getStack(), deploy.getId());
  }

  /**
   * Waits until the deploy has succeeded, also through leader changes.
   *
   * @throws RolloutFailedException if the deploy failed, or was rolled back, cancelled or
   *     superseded
   * @throws WaitTimeoutException if the timeout expires; the message says what the deploy waits
   *     for, and the deploy continues
   * @throws NotFoundException if the stack was removed
   */
  public DeployStatus await(Duration timeout) {
    Arguments.notNull("timeout", timeout);
    String what = "the deploy of stack " + response.getStatus().getDeployment().getStack();
    return ConditionPoller.await(
        connection,
        timeout,
        what,
        this::status,
        DeployStatus::getProgress,
        why -> new RolloutFailedException(what + " failed: " + why, null));
  }

  /**
   * Ends the deploy, which takes no further step, and pauses the updates that it has started.
   *
   * @throws dev.swarm.worker.api.InvalidRequestException if the deploy has ended otherwise
   */
  public DeployStatus cancel() {
    return new DeployCalls(connection).cancel(response.getStatus().getDeployment(), false);
  }

  /**
   * Ends the deploy, unless it was cancelled before, and returns the stack to its earlier state.
   *
   * @return a handle for the rollback
   * @throws dev.swarm.worker.api.InvalidRequestException if the deploy has ended otherwise, or the
   *     stack has no completed revision
   */
  public StackDeploy cancelAndRollBack() {
    DeployStatus rollback =
        new DeployCalls(connection).cancel(response.getStatus().getDeployment(), true);
    return new StackDeploy(connection, DeployResponse.newBuilder().setStatus(rollback).build());
  }
}

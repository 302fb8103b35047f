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
   * @throws RolloutFailedException if the deploy failed, was rolled back or was superseded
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
}

package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.progress.Progresses;
import dev.swarm.v1.PromoteStackRequest;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.UpdateActionRequest;
import dev.swarm.v1.UpdateActionResponse;
import dev.swarm.v1.UpdatesGrpc;
import dev.swarm.v1.UpdatesGrpc.UpdatesBlockingStub;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/**
 * The operations that promote, pause and resume the updates of services. To abort a canary update,
 * use {@link Services#rollback}.
 */
@PublicApi
public final class Updates {
  private final RetryingManagerConnection connection;

  Updates(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /**
   * Waits until a service's canaries have been healthy for the update's monitor period. Also
   * returns if a user has paused the update, or if the update has completed.
   *
   * @throws RolloutFailedException if the update failed or was rolled back
   * @throws WaitTimeoutException if the timeout expires
   * @throws NotFoundException if the service does not exist
   */
  public void awaitCanaries(String service, Duration timeout) {
    Arguments.notNull("service", service, "timeout", timeout);
    ServiceProgressRequest request =
        ServiceProgressRequest.newBuilder()
            .setServiceId(new Services(connection).get(service).getId())
            .setGoal(ServiceProgressRequest.Goal.RUNNING)
            .build();
    var _ =
        ConditionPoller.await(
            connection,
            timeout,
            "the canaries of service " + service,
            poll -> new DeployCalls(poll).progress(request),
            seen -> seen.getHeld() ? Progresses.done() : seen.getProgress(),
            why -> new RolloutFailedException(why, null));
  }

  /**
   * Lets a service's canaries replace old tasks, and starts the rolling update of the others.
   *
   * @throws InvalidRequestException if the service has no canaries, or one is not running
   * @throws NotFoundException if the service does not exist
   */
  public Rollout promote(String service) {
    return send(service, UpdatesBlockingStub::promoteService);
  }

  /**
   * Promotes all services of a stack that have canaries, or none.
   *
   * @return the names of the promoted services
   * @throws InvalidRequestException if no service has canaries, or a canary is not running
   * @throws NotFoundException if the stack has no services
   */
  public List<String> promoteStack(String stack) {
    Arguments.notNull("stack", stack);
    var request = PromoteStackRequest.newBuilder().setStack(stack).build();
    return List.copyOf(
        connection
            .callService(UpdatesGrpc::newBlockingStub, stub -> stub.promoteStack(request))
            .getServicesList());
  }

  /**
   * Stops an update or a rollback from replacing further tasks, and from promoting its canaries.
   *
   * @throws InvalidRequestException if no update is in progress
   * @throws NotFoundException if the service does not exist
   */
  public void pause(String service) {
    var _ = send(service, UpdatesBlockingStub::pauseUpdate);
  }

  /**
   * Continues an update that a user or a failure paused. It never promotes canaries.
   *
   * @throws InvalidRequestException if no update is paused
   * @throws NotFoundException if the service does not exist
   */
  public Rollout resume(String service) {
    return send(service, UpdatesBlockingStub::resumeUpdate);
  }

  private Rollout send(
      String nameOrId,
      BiFunction<UpdatesBlockingStub, UpdateActionRequest, UpdateActionResponse> method) {
    Arguments.notNull("service", nameOrId);
    Services services = new Services(connection);
    Service service = services.get(nameOrId);
    var request = UpdateActionRequest.newBuilder().setServiceId(service.getId()).build();
    AtomicBoolean maybeApplied = new AtomicBoolean();
    try {
      var _ =
          connection.retry(
              UpdatesGrpc::newBlockingStub,
              stub -> method.apply(stub, request),
              () -> maybeApplied.set(true));
    } catch (InvalidRequestException e) {
      // The update that a lost attempt released may have ended before the retry.
      if (!maybeApplied.get() || !wasReleased(service, services.get(service.getId()))) {
        throw e;
      }
    }
    return services.rollout(service.getId());
  }

  private static boolean wasReleased(Service before, Service after) {
    UpdateStatus held = before.getUpdateStatus();
    UpdateStatus now = after.getUpdateStatus();
    boolean waited =
        held.hasCanary()
            || held.getState() == UpdateState.PAUSED
            || held.getState() == UpdateState.ROLLBACK_PAUSED;
    return waited
        && !now.hasCanary()
        && !now.equals(held)
        && after.getSpec().equals(before.getSpec());
  }
}

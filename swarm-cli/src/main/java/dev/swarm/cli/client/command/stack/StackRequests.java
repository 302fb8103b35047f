package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.DaemonPoller.Requests;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.DaemonUnreachableException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.DeployJsonMappings;
import dev.swarm.cli.json.RevisionJsonMappings;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.operation.deploy.DeployRequests;
import dev.swarm.core.operation.deploy.StackPlans;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.StackPlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;

/** Sends a stack's requests to the daemon, and converts its errors for the code in swarm-core. */
public record StackRequests(CommandContext context, String stack) {
  private static final Duration BUSY_MAX = Duration.ofMinutes(2);

  /** Returns empty if the managers cannot run the deploy themselves. */
  public Optional<JsonNode> deploy(RequestTarget target, DeployRequest request) throws IOException {
    requireFeatures(request);
    return DeployRequests.fits(request) ? postIfSupported(target, request) : Optional.empty();
  }

  /** Returns empty if the managers cannot plan the deploy themselves. */
  public Optional<StackPlan> plan(RequestTarget target, DeployRequest request) throws IOException {
    requireFeatures(request);
    boolean fits =
        DeployRequests.fits(request)
            || (DeployRequests.fitsPlan(request) && context.has(ClusterFeature.LARGE_PLANS));
    Optional<JsonNode> reply = fits ? awaitPlan(target, request) : Optional.empty();
    return reply.isPresent()
        ? Optional.of(DeployJsonMappings.PLAN.readResponse(StackPlan.class, reply.get()))
        : Optional.empty();
  }

  /** Waits while the leader plans other deploys, so that concurrent deploys do not fail. */
  private Optional<JsonNode> awaitPlan(RequestTarget target, DeployRequest request)
      throws IOException {
    return new DaemonPoller(context, "the leader's plan")
        .deadline(BUSY_MAX)
        .retry(() -> postIfSupported(target, request), StackRequests::isBusy);
  }

  private static boolean isBusy(Exception failure) {
    return failure instanceof DaemonErrorException
        && String.valueOf(failure.getMessage()).contains(StackPlans.LEADER_BUSY);
  }

  private void requireFeatures(DeployRequest request) throws IOException {
    if (request.getMoveVolumes()) {
      context.requireNativeManagers("use --move-volumes");
    }
    if (request.getLeaveVolumes()) {
      context.require(ClusterFeature.DATA_SAFETY, LeaveVolumes.OPERATION);
    }
    if (request.getSpec().getServicesList().stream()
        .anyMatch(one -> RouteOption.anyIn(one.getSpec()))) {
      context.requireNativeManagers("set route options");
    }
    if (request.getSpec().getVolumesCount() > 0) {
      context.requireNativeManagers("deploy cluster volumes");
    }
  }

  private Optional<JsonNode> postIfSupported(RequestTarget target, DeployRequest request)
      throws IOException {
    Requests<JsonNode> post =
        () -> context.api().postIdempotent(target, DeployJsonMappings.REQUEST.write(request));
    try {
      return Optional.of(repeatIfLost(post));
    } catch (DaemonErrorException e) {
      if (!e.isUnsupported()) {
        throw e;
      }
      if (!context.localNode().controlAvailable()) {
        throw new IOException(
            "this node is not a swarm manager. Use \"swarm init\" or \"swarm join\" to connect this"
                + " node to swarm and try again",
            e);
      }
      return Optional.empty();
    }
  }

  /** The request's ID makes it safe to send again if the daemon stopped before it responded. */
  private JsonNode repeatIfLost(Requests<JsonNode> post) throws IOException {
    try {
      return post.send();
    } catch (DaemonErrorException | DaemonUnreachableException e) {
      throw e;
    } catch (IOException e) {
      return new DaemonPoller(context, "the daemon").retry(post);
    }
  }

  public DeployStatus status(DaemonPoller poller, String id) throws IOException {
    return DeployJsonMappings.STATUS.readResponse(
        DeployStatus.class, poller.get(RequestTarget.of("stacks", stack, "deploy").with("id", id)));
  }

  RollBackStackResponse rollBack(
      long revision, boolean rerunJobs, Duration timeout, RequestTarget target) throws IOException {
    var request =
        RollBackStackRequest.newBuilder()
            .setNumber(revision)
            .setRerunJobs(rerunJobs)
            .setTimeout(Durations.toWire(timeout))
            .build();
    JsonNode reply = context.api().post(target, RevisionJsonMappings.ROLLBACK.write(request));
    return RevisionJsonMappings.ROLLED_BACK.readResponse(RollBackStackResponse.class, reply);
  }

  public RequestTarget target(String operation) {
    return RequestTarget.of("stacks", stack, operation);
  }

  RequestTarget revisions() {
    return RequestTarget.of("stacks", stack, "revisions");
  }

  /** Returns empty if the route or the object does not exist. */
  public static <T> Optional<T> ifFound(Requests<T> requests) throws IOException {
    try {
      return Optional.of(requests.send());
    } catch (DaemonErrorException e) {
      if (e.isUnsupported()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  static <T> T unchecked(Requests<T> requests) {
    try {
      return requests.send();
    } catch (IOException e) {
      throw new UncheckedIOException(
          (e instanceof DaemonErrorException ? "Error response from daemon: " : "") + Reason.of(e),
          e);
    }
  }

  static <T> T orRejected(Requests<T> requests) throws RejectedException {
    try {
      return requests.send();
    } catch (DaemonErrorException e) {
      throw new RejectedException(
          e.isVersionConflict()
              ? new Rejection(
                  Rejection.Kind.STALE,
                  "another client changed the same object at the same time; deploy again")
              : new Rejection(
                  e.isUnsupported() ? Rejection.Kind.UNIMPLEMENTED : Rejection.Kind.INVALID,
                  "Error response from daemon: " + e.getMessage()));
    } catch (IOException e) {
      throw new RejectedException(new Rejection(Rejection.Kind.UNAVAILABLE, Reason.of(e)));
    }
  }
}

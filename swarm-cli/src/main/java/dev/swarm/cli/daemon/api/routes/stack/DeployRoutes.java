package dev.swarm.cli.daemon.api.routes.stack;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.cli.daemon.api.routes.network.NetworkRoutes;
import dev.swarm.cli.json.DeployJsonMappings;
import dev.swarm.core.operation.deploy.DeployRequests;
import dev.swarm.node.client.StackDeploy;
import dev.swarm.node.client.Stacks;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.CancelDeployRequest;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeploysGrpc;
import dev.swarm.v1.DeploysGrpc.DeploysBlockingStub;
import dev.swarm.v1.GetDeployRequest;
import dev.swarm.v1.KeepData;
import dev.swarm.v1.ListStacksRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.UpdateProjectRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Routes that deploy a stack, plan a deploy, and report the progress of deploys and services. */
public final class DeployRoutes extends LeaderRoutes<DeploysBlockingStub> {
  /** Twice the request's limit, because JSON encodes the data of secrets and configs in Base64. */
  private static final int BODY_BYTES_MAX = 2 * DeployRequests.BYTES_MAX;

  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(30);
  private static final Duration TIME_PER_OBJECT = Duration.ofMillis(30);

  /** Below the two minutes that the command line waits for the daemon's answer. */
  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(110);

  private final NetworkRoutes networks;

  public DeployRoutes(LeaderGrpcClient swarm, NetworkRoutes networks) {
    super(swarm, DeploysGrpc::newBlockingStub);
    this.networks = networks;
  }

  public void deploy(ApiExchange exchange) throws IOException {
    SwarmClient client = client();
    DeployRequest request = request(exchange).toBuilder().setKeepData(exchange.keepData()).build();
    networks.requireNoLocal(request);
    Stacks stacks = client.withTimeout(timeout(request)).stacks();
    exchange.reply(200, DeployJsonMappings.RESPONSE.write(stacks.deploy(request).response()));
  }

  public void plan(ApiExchange exchange) throws IOException {
    SwarmClient client = client();
    DeployRequest request = request(exchange).toBuilder().setKeepData(exchange.keepData()).build();
    boolean showValues = exchange.strictFlag("showValues");
    Stacks stacks = client.withTimeout(timeout(request)).stacks();
    exchange.reply(200, DeployJsonMappings.PLAN.write(stacks.plan(request, showValues)));
  }

  public void cancel(ApiExchange exchange) throws IOException {
    boolean rollback = exchange.strictFlag("rollback");
    StackDeploy deploy = client().stacks().latestDeploy(stackName(exchange));
    exchange.reply(
        200,
        DeployJsonMappings.STATUS.write(
            rollback ? deploy.cancelAndRollBack().response().getStatus() : deploy.cancel()));
  }

  public void previewCancel(ApiExchange exchange) throws IOException {
    CancelDeployRequest.Builder request =
        CancelDeployRequest.newBuilder()
            .setRollback(exchange.strictFlag("rollback"))
            .setStack(stackName(exchange));
    PreviewReply.send(exchange, swarm, PreviewedOperation.newBuilder().setCancelDeploy(request));
  }

  public void updateProject(ApiExchange exchange) throws IOException {
    UpdateProjectRequest request =
        exchange.body(DeployJsonMappings.PROJECT_UPDATE, UpdateProjectRequest.class).toBuilder()
            .setStack(stackName(exchange))
            .build();
    var _ = leader().updateProject(request);
    exchange.reply(204);
  }

  public void list(ApiExchange exchange) throws IOException {
    exchange.replyList(
        leader().listStacks(ListStacksRequest.getDefaultInstance()).getStacksList(),
        DeployJsonMappings.SUMMARY::write);
  }

  public void status(ApiExchange exchange) throws IOException {
    GetDeployRequest request =
        GetDeployRequest.newBuilder()
            .setStack(stackName(exchange))
            .setId(exchange.parameter("id").orElse(""))
            .build();
    exchange.reply(200, DeployJsonMappings.STATUS.write(leader().getDeploy(request)));
  }

  public void serviceProgress(ApiExchange exchange) throws IOException {
    ServiceProgressRequest.Builder request =
        ServiceProgressRequest.newBuilder()
            .setExpectsRollback(exchange.strictFlag("rollback"))
            .setFailsOnCrashLoop(exchange.strictFlag("crashLoop"))
            .setHasTimeout(exchange.strictFlag("hasTimeout"));
    try {
      exchange.parameter("since").map(Long::parseUnsignedLong).ifPresent(request::setSince);
      exchange.parameter("rollout").map(Long::parseUnsignedLong).ifPresent(request::setRollout);
      exchange
          .parameter("goal")
          .map(goal -> ServiceProgressRequest.Goal.valueOf(goal.toUpperCase(Locale.ROOT)))
          .ifPresent(request::setGoal);
    } catch (IllegalArgumentException e) {
      throw ApiErrorException.badRequest(
          "since and rollout must be versions of the service, and goal must be converged, healthy,"
              + " started, running or completed");
    }
    request.setServiceId(serviceId(exchange));
    exchange.reply(
        200,
        DeployJsonMappings.SERVICE_PROGRESS.write(leader().getServiceProgress(request.build())));
  }

  /** Returns a Java client, which streams a large request and repeats it after a leader change. */
  private SwarmClient client() {
    var _ = swarm.channel(); // fails immediately unless this node is a manager
    // Each request says which data to keep, so the Java client's default must not apply.
    return SwarmClient.of(swarm.channels()).withKeepData(KeepData.KEEP_DATA_NONE);
  }

  /**
   * Returns a timeout that grows with the stack, because the leader validates each object in a dry
   * run before it answers.
   */
  static Duration timeout(DeployRequest request) {
    Duration dryRun = TIME_PER_OBJECT.multipliedBy(DeployRequests.objects(request.getSpec()));
    return Collections.min(List.of(TIMEOUT_MIN.plus(dryRun), TIMEOUT_MAX));
  }

  private static DeployRequest request(ApiExchange exchange) throws IOException {
    return DeployJsonMappings.REQUEST
        .readAs(DeployRequest.class, exchange.largeBody(BODY_BYTES_MAX))
        .toBuilder()
        .setStack(stackName(exchange))
        .build();
  }
}

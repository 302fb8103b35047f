package dev.swarm.cli.sim;

import com.google.protobuf.ByteString;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.model.spec.TaskLease;
import dev.swarm.node.client.JobSchedule;
import dev.swarm.node.client.Rollout;
import dev.swarm.node.client.ServiceBuilder;
import dev.swarm.node.client.Services;
import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.node.client.WaitTimeoutException;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs {@code client declare SERVICE VERSION [PAYLOAD REPLICAS]} with the real Java client, as a
 * copy of an application does: it applies the secret, the config and the service, and waits. The
 * testing page describes the flags.
 */
final class ApplicationCommands {
  private final SimClient client;
  private final Operation operation;
  private final ScriptLine line;
  private final long version;
  private final SimJavaClient java;
  private final SwarmClient swarm;
  private final Optional<SimWorkerHost> host;

  /** The process that makes the calls, if the line names a host. */
  private Optional<SimApplicationEngine> copy;

  ApplicationCommands(SimClient client) {
    this.client = client;
    operation = client.operation();
    line = client.line();
    version = Long.parseLong(line.operands().get(1));
    host = line.value("on").flatMap(client.simulation()::host);
    copy = runningCopy();
    java = new SimJavaClient(client, this::isAlive);
    swarm = java.swarm(version);
  }

  CompletionStage<Result> run() {
    return awaitStart()
        .thenCompose(_ -> java.call(this::declare))
        .whenComplete((_, _) -> operation.submittedAt(client.simulation().elapsed()))
        .thenCompose(rollout ->
            rollout.map(this::await).orElse(CompletableFuture.completedStage(Result.ACCEPTED)))
        .exceptionallyCompose(error -> {
          if (error.getCause() instanceof SwarmException thrown) {
            operation.setError(String.valueOf(thrown.getMessage()));
            return CompletableFuture.completedStage(Result.FAILED);
          }
          return CompletableFuture.failedStage(error);
        });
  }

  private Optional<SimApplicationEngine> runningCopy() {
    return host.flatMap(SimWorkerHost::application);
  }

  private CompletionStage<Boolean> awaitStart() {
    if (host.isPresent()
        && (runningCopy().isEmpty() || runningCopy().equals(copy))
        && !hasRunEnded()) {
      return client.pause().thenCompose(_ -> awaitStart());
    }
    copy = runningCopy();
    return CompletableFuture.completedStage(true);
  }

  private boolean isAlive() {
    return !hasRunEnded()
        && runningCopy().equals(copy)
        && copy.stream().allMatch(process -> process.version() == version);
  }

  private boolean hasRunEnded() {
    return client.simulation().hasSettledSince(operation.began());
  }

  private Optional<Rollout> declare() {
    if (line.operands().size() == 2) {
      swarm.services().retire(line.target());
      return Optional.empty();
    }
    line.value("secret").ifPresent(this::applySecret);
    line.value("config").ifPresent(this::applyConfig);
    ServiceBuilder service = service();
    operation.declared(service.build());
    Rollout rollout =
        new ApplyBugInjector(client.simulation(), swarm, line).declare(() -> submit(service));
    return line.has("detach") || line.has("scheduled") ? Optional.empty() : Optional.of(rollout);
  }

  private Rollout submit(ServiceBuilder service) {
    Services services = swarm.services();
    boolean changes = line.has("changes");
    if (line.has("customer")
        && !client.simulation().hasBug(InjectedBug.CUSTOMER_SERVICE_OF_BUILD)) {
      return changes ? services.ensureChanges(service) : services.ensure(service);
    }
    if (line.has("apply")) {
      return changes ? services.applyChanges(service) : services.apply(service);
    }
    return changes ? services.declareChanges(service) : services.declare(service);
  }

  private void applySecret(String value) {
    SecretSpec.Builder secret = SecretSpec.newBuilder().setAnnotations(named("secret"));
    var _ = swarm.secrets().apply(secret.setData(ByteString.copyFromUtf8(value)).build(), false);
  }

  private void applyConfig(String value) {
    ConfigSpec.Builder config = ConfigSpec.newBuilder().setAnnotations(named("config"));
    var _ = swarm.configs().apply(config.setData(ByteString.copyFromUtf8(value)).build(), false);
  }

  private Annotations named(String kind) {
    return Annotations.newBuilder().setName(line.target() + "-" + kind).build();
  }

  /** A wait without time polls once, so the pauses are in virtual time. */
  private CompletionStage<Result> await(Rollout rollout) {
    return java.call(() ->
            line.has("job")
                ? rollout.awaitCompletion(Duration.ZERO)
                : rollout.awaitRunning(Duration.ZERO))
        .thenApply(_ -> rollout.isDeferred() ? Result.ACCEPTED : Result.SUCCEEDED)
        .exceptionallyCompose(error ->
            error.getCause() instanceof WaitTimeoutException
                ? client.pause().thenCompose(_ -> await(rollout))
                : CompletableFuture.failedStage(error));
  }

  private ServiceBuilder service() {
    String payload = line.operands().get(2);
    int replicas = Integer.parseInt(line.operands().get(3));
    ServiceBuilder service =
        line.has("container")
            ? Specs.container(line.target(), "app:" + payload)
                .args(line.has("job") ? "finish" : "serve")
            : Specs.generic(line.target(), SimApplicationEngine.RUNTIME, payload);
    if (line.has("job") || line.has("scheduled")) {
      service.job(replicas, replicas).restart(RestartCondition.NONE, Duration.ZERO);
    } else {
      service.replicas(replicas);
    }
    if (line.has("scheduled")) {
      service.schedule(JobSchedule.cron("* * * * *").queueing());
    }
    if (line.has("secret")) {
      service.secret(named("secret").getName(), "secret");
    }
    if (line.has("config")) {
      service.config(named("config").getName(), "config");
    }
    line.duration("failover")
        .ifPresent(time ->
            service
                .label(TaskLease.LABEL, new TaskLease(time).text())
                .stopOnDisconnect(Collections.max(List.of(time, Duration.ofSeconds(10)))));
    if (line.has("sharded")) {
      service.sharded();
    }
    if (line.has("start-first")) {
      service.spec(spec ->
          spec.getUpdateBuilder().setParallelism(1).setOrder(UpdateConfig.UpdateOrder.START_FIRST));
    }
    if (line.has("roll-back")) {
      service.spec(spec ->
          spec.getUpdateBuilder()
              .setParallelism(1)
              .setFailureAction(UpdateConfig.FailureAction.ROLLBACK));
    }
    if (line.has("canary")) {
      service.canaries(1).promoteAfter(Duration.ofSeconds(5));
    }
    return service;
  }
}

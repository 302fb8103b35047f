package dev.swarm.cli.sim;

import com.google.protobuf.ByteString;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.compose.ComposeFile;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.model.spec.MoveVolumes;
import dev.swarm.core.operation.deploy.DeployControl;
import dev.swarm.core.operation.deploy.DeployRequests;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.CancelDeployRequest;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.DeploysGrpc;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.GetDeployRequest;
import dev.swarm.v1.ProjectVolume;
import dev.swarm.v1.PromoteStackRequest;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RemoveRevisionsRequest;
import dev.swarm.v1.RevisionsGrpc;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.StackSpec;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.v1.UpdatesGrpc;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs the commands about stacks. A deploy's wait continues past canaries, like {@code stack
 * status}.
 */
record StackCommands(SimClient client) {
  private static final ByteString LARGE = ByteString.copyFromUtf8("x".repeat(260 << 10));

  CompletionStage<Result> run() {
    ScriptLine line = client.line();
    String stack = line.target();
    return switch (line.name()) {
      case "swarm stack deploy" -> deploy(request(line));
      case "docker stack deploy" ->
          line.variables().containsKey("RECORD_REVISION")
              ? deployWithRevisions(request(line))
              : deployLikeDocker(request(line));
      case "swarm stack plan" ->
          client
              .call(DeploysGrpc.getPlanDeployMethod(), request(line))
              .thenApply(_ -> Result.SUCCEEDED);
      case "swarm stack promote" ->
          client.submit(
              UpdatesGrpc.getPromoteStackMethod(),
              PromoteStackRequest.newBuilder().setStack(stack).build());
      case "swarm stack rollback" ->
          client
              .call(
                  RevisionsGrpc.getRollBackStackMethod(),
                  RollBackStackRequest.newBuilder()
                      .setStack(stack)
                      .setRerunJobs(line.has("rerun-jobs"))
                      .setNumber(
                          line.operands().size() > 1 ? Long.parseLong(line.operands().get(1)) : 0)
                      .build())
              .thenCompose(reply ->
                  reply.getDeployId().isEmpty()
                      ? CompletableFuture.completedStage(Result.ACCEPTED)
                      : await(stack, reply.getDeployId()));
      case "swarm stack cancel" ->
          client
              .call(
                  DeploysGrpc.getCancelDeployMethod(),
                  CancelDeployRequest.newBuilder()
                      .setStack(stack)
                      .setRollback(line.has("rollback"))
                      .build())
              .thenCompose(reply ->
                  line.has("rollback")
                      ? await(stack, reply.getDeployment().getId())
                      : CompletableFuture.completedStage(Result.ACCEPTED));
      case "swarm stack rm" ->
          client
              .call(
                  RevisionsGrpc.getRemoveRevisionsMethod(),
                  RemoveRevisionsRequest.newBuilder().setStack(stack).build())
              .thenCompose(
                  _ -> prune(DeployRequest.newBuilder().setStack(stack).setPrune(true).build()));
      case "swarm compose pull" ->
          client.submit(
              DeploysGrpc.getUpdateProjectMethod(),
              UpdateProjectRequest.newBuilder()
                  .setStack(line.value("project-name").orElse(""))
                  .addPulledTags(line.target() + ":latest")
                  .build());
      case "client record-checkout" ->
          client.submit(DeploysGrpc.getUpdateProjectMethod(), checkout(stack));
      case "client repeat-deploy" ->
          client.submit(
              DeploysGrpc.getDeployMethod(),
              client
                  .simulation()
                  .history()
                  .operations()
                  .filter(one -> one.is("swarm stack deploy") && one.mentions(stack))
                  .flatMap(one -> one.messages(DeployRequest.class))
                  .reduce((_, last) -> last)
                  .orElseThrow(() -> SimClient.refusal("no deploy to repeat")));
      case "client abandon-upload" -> abandonUpload(request(line));
      default -> throw client.unknownCommand();
    };
  }

  /** Each request comes from a new clone, as in CI. */
  private UpdateProjectRequest checkout(String stack) {
    long id = client.simulation().history().operations().count() + 1;
    UpdateProjectRequest.Builder request = UpdateProjectRequest.newBuilder().setStack(stack);
    request
        .getCheckoutBuilder()
        .setId(id)
        .addPartsBuilder()
        .setService("web")
        .setName("definition")
        .setFingerprint(id);
    request
        .setForgetDeleted(id % 4 == 0)
        .getVolumesBuilder()
        .addEntriesBuilder()
        .setName(stack + "_data")
        .setKind(ProjectVolume.Kind.DECLARED);
    return request.build();
  }

  private DeployRequest request(ScriptLine line) {
    if (!line.has("compose-file")) {
      throw SimClient.refusal("no Compose file");
    }
    StackSpec.Builder spec = read(line).toSpec(line.target(), line.has("ordered")).toBuilder();
    spec.getServicesBuilderList()
        .forEach(service -> service.getImageLookupBuilder().setError("no registry"));
    spec.getConfigsBuilderList().stream()
        .filter(config -> config.getAnnotations().getName().endsWith("large"))
        .forEach(config -> config.setData(LARGE));
    if (line.has("move-volumes")) {
      spec.getServicesBuilderList()
          .forEach(service -> MoveVolumes.request(service.getSpecBuilder()));
    }
    // The variable stands for a label that the user adds to each service in the files.
    Optional.ofNullable(line.variables().get("CONSENT"))
        .ifPresent(label ->
            spec.getServicesBuilderList()
                .forEach(service ->
                    service
                        .getSpecBuilder()
                        .getAnnotationsBuilder()
                        .putLabels("dev.swarm." + label, "true")));
    if (!client.simulation().has(Feature.NETWORKS)) {
      spec.clearNetworks()
          .getServicesBuilderList()
          .forEach(service -> service.getSpecBuilder().getTaskBuilder().clearNetworks());
    }
    DeployRequest request =
        DeployRequest.newBuilder()
            .setStack(line.target())
            .setId(client.simulation().ids().next())
            .setSpec(spec)
            .setPrune(line.has("prune"))
            .setKeepData(client.keepData())
            .setRollbackOnFailure(line.has("rollback-on-failure"))
            .setTimeout(client.duration("timeout"))
            .build();
    // The variable stands for 'compose up --wait', which 'stack deploy' has no flag for.
    return line.variables().containsKey("UNTIL_HEALTHY") && !request.getRollbackOnFailure()
        ? DeployRequests.untilHealthy(request)
        : request;
  }

  private static ComposeFile read(ScriptLine line) {
    try {
      Path directory = Path.of(StackCommands.class.getResource("stack").toURI());
      return ComposeFile.read(
          line.values("compose-file").stream().map(directory::resolve).toList(), line.variables());
    } catch (IOException | URISyntaxException e) {
      throw new IllegalStateException("cannot read the Compose files of " + line, e);
    }
  }

  private CompletionStage<Result> deploy(DeployRequest request) {
    return client
        .call(DeploysGrpc.getDeployMethod(), request)
        .thenCompose(_ -> await(request.getStack(), request.getId()));
  }

  private CompletionStage<Result> await(String stack, String id) {
    return client.await(
        DeploysGrpc.getGetDeployMethod(),
        GetDeployRequest.newBuilder().setStack(stack).setId(id).build(),
        DeployStatus::getProgress);
  }

  /** Stores the objects of a large stack, as for a call that ends before the deploy starts. */
  private CompletionStage<Result> abandonUpload(DeployRequest request) {
    try {
      DeployControl.uploads(client.state(), request, client.state().at(), Permissions.ALL)
          .forEach(client.simulation()::submit);
      return CompletableFuture.completedStage(Result.UNKNOWN);
    } catch (RejectedException e) {
      throw SimClient.refusal(e.rejection().message());
    }
  }

  /** Makes the calls of {@code docker stack deploy}, in its order. */
  private CompletionStage<Result> deployLikeDocker(DeployRequest request) {
    ObjectCommands objects = new ObjectCommands(client);
    return prune(request)
        .thenCompose(_ -> createNetworks(request))
        .thenCompose(
            _ -> SimClient.each(request.getSpec().getSecretsList(), objects::createOrUpdate))
        .thenCompose(
            _ -> SimClient.each(request.getSpec().getConfigsList(), objects::createOrUpdate))
        .thenCompose(_ -> applyServices(request));
  }

  /** Makes the calls of a program that deploys by itself, and records the revision. */
  private CompletionStage<Result> deployWithRevisions(DeployRequest request) {
    RecordRevisionRequest.Builder record =
        RecordRevisionRequest.newBuilder().setStack(request.getStack());
    return client
        .call(RevisionsGrpc.getRecordRevisionMethod(), record.build())
        .thenCompose(_ -> createNetworks(request))
        .thenCompose(_ ->
            SimClient.each(
                request.getSpec().getSecretsList(),
                secret ->
                    client.submit(
                        RevisionsGrpc.getApplyDataMethod(),
                        ApplyDataRequest.newBuilder().setSecret(secret).build())))
        .thenCompose(_ ->
            SimClient.each(
                request.getSpec().getConfigsList(),
                config ->
                    client.submit(
                        RevisionsGrpc.getApplyDataMethod(),
                        ApplyDataRequest.newBuilder().setConfig(config).build())))
        .thenCompose(_ -> prune(request))
        .thenCompose(_ -> applyServices(request))
        .thenCompose(_ ->
            client.call(
                RevisionsGrpc.getRecordRevisionMethod(),
                record.setCause(StackRevision.Cause.DEPLOY).build()))
        .thenCompose(revision ->
            members(request)
                .thenCompose(all ->
                    SimClient.each(
                        all,
                        one ->
                            client.awaitService(
                                ServiceProgressRequest.newBuilder().setServiceId(one.getId()))))
                .thenCompose(result ->
                    result == Result.UNKNOWN
                        ? CompletableFuture.completedStage(result)
                        : client.submit(
                            RevisionsGrpc.getFinishRevisionMethod(),
                            FinishRevisionRequest.newBuilder()
                                .setStack(request.getStack())
                                .setNumber(revision.getNumber())
                                .setSucceeded(result == Result.SUCCEEDED)
                                .build())));
  }

  private CompletionStage<List<Service>> members(DeployRequest request) {
    return client
        .services()
        .thenApply(all ->
            all.stream()
                .filter(one ->
                    one.getSpec().getAnnotations().getName().startsWith(request.getStack() + "_"))
                .toList());
  }

  private CompletionStage<Result> prune(DeployRequest request) {
    List<String> kept =
        request.getSpec().getServicesList().stream()
            .map(one -> one.getSpec().getAnnotations().getName())
            .toList();
    return members(request)
        .thenCompose(all ->
            SimClient.each(
                all.stream()
                    .filter(one ->
                        request.getPrune()
                            && !kept.contains(one.getSpec().getAnnotations().getName()))
                    .toList(),
                new ServiceCommands(client)::remove));
  }

  private CompletionStage<Result> createNetworks(DeployRequest request) {
    return SimClient.each(
        request.getSpec().getNetworksList().stream()
            .filter(one -> client.network(one.getAnnotations().getName()).isEmpty())
            .toList(),
        new ObjectCommands(client)::create);
  }

  private CompletionStage<Result> applyServices(DeployRequest request) {
    return members(request)
        .thenCompose(all ->
            SimClient.each(
                request.getSpec().getServicesList(), one -> apply(all, one.getSpec().toBuilder())));
  }

  private CompletionStage<Result> apply(List<Service> existing, ServiceSpec.Builder spec) {
    spec.getTaskBuilder()
        .getNetworksBuilderList()
        .forEach(network -> network.setTarget(client.networkId(network.getTarget())));
    spec.getTaskBuilder()
        .getContainerBuilder()
        .getSecretsBuilderList()
        .forEach(secret ->
            secret.setSecretId(
                client.secretIds(List.of(secret.getSecretName())).get(secret.getSecretName())));
    spec.getTaskBuilder()
        .getContainerBuilder()
        .getConfigsBuilderList()
        .forEach(config ->
            config.setConfigId(
                client.configIds(List.of(config.getConfigName())).get(config.getConfigName())));
    Optional<Service> old = ServiceCommands.find(existing, spec.getAnnotations().getName());
    if (old.isEmpty()) {
      return client.submit(
          ControlGrpc.getCreateServiceMethod(),
          CreateServiceRequest.newBuilder().setSpec(spec).build());
    }
    spec.getTaskBuilder().setForceUpdate(old.get().getSpec().getTask().getForceUpdate());
    return client.submit(
        ControlGrpc.getUpdateServiceMethod(),
        ServiceCommands.update(old.get()).setSpec(spec).build());
  }
}

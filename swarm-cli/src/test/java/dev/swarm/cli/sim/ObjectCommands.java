package dev.swarm.cli.sim;

import com.google.protobuf.ByteString;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.RevisionsGrpc;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.RemoveConfigRequest;
import docker.swarmkit.v1.RemoveNetworkRequest;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.UpdateConfigRequest;
import docker.swarmkit.v1.UpdateSecretRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Runs the commands about secrets, configs and networks. A file's name stands for its contents. */
record ObjectCommands(SimClient client) {
  CompletionStage<Result> run() {
    ScriptLine line = client.line();
    String name = line.target();
    Annotations named = Annotations.newBuilder().setName(name).build();
    ByteString data = ByteString.copyFromUtf8(line.operands().getLast());
    RotateDataRequest.Builder rotation =
        RotateDataRequest.newBuilder()
            .setName(name)
            .setData(data)
            .setRerunJobs(line.has("rerun-jobs"));
    return switch (line.name()) {
      case "swarm secret create" -> {
        SecretSpec.Builder spec = SecretSpec.newBuilder().setAnnotations(named);
        line.value("driver")
            .ifPresentOrElse(
                driver -> spec.getDriverBuilder().setName(driver), () -> spec.setData(data));
        yield create(spec.build());
      }
      case "swarm config create" ->
          create(ConfigSpec.newBuilder().setAnnotations(named).setData(data).build());
      case "swarm network create" -> {
        NetworkSpec.Builder spec =
            NetworkSpec.newBuilder().setAnnotations(named).setIngress(line.has("ingress"));
        line.value("subnet")
            .ifPresent(subnet -> spec.getIpamBuilder().addConfigsBuilder().setSubnet(subnet));
        yield create(spec.build());
      }
      case "swarm secret rotate" -> rotate(rotation.setKind(DataKind.DATA_KIND_SECRET));
      case "swarm config rotate" -> rotate(rotation.setKind(DataKind.DATA_KIND_CONFIG));
      case "swarm secret rm" ->
          client.submit(
              ControlGrpc.getRemoveSecretMethod(),
              RemoveSecretRequest.newBuilder()
                  .setSecretId(client.secretIds(List.of(name)).get(name))
                  .build());
      case "swarm config rm" ->
          client.submit(
              ControlGrpc.getRemoveConfigMethod(),
              RemoveConfigRequest.newBuilder()
                  .setConfigId(client.configIds(List.of(name)).get(name))
                  .build());
      case "swarm network rm" ->
          client.submit(
              ControlGrpc.getRemoveNetworkMethod(),
              RemoveNetworkRequest.newBuilder().setNetworkId(client.networkId(name)).build());
      default -> throw client.unknownCommand();
    };
  }

  private CompletionStage<Result> rotate(RotateDataRequest.Builder request) {
    return client
        .call(RevisionsGrpc.getRotateDataMethod(), request.build())
        .thenCompose(reply ->
            SimClient.each(
                reply.getServicesList(),
                one ->
                    client.awaitService(
                        ServiceProgressRequest.newBuilder()
                            .setServiceId(one.getService().getId())
                            .setSince(one.getBefore().getMeta().getVersion().getIndex()))));
  }

  CompletionStage<Result> create(NetworkSpec spec) {
    return client.submit(
        ControlGrpc.getCreateNetworkMethod(),
        CreateNetworkRequest.newBuilder().setSpec(spec).build());
  }

  private CompletionStage<Result> create(SecretSpec spec) {
    return client.submit(
        ControlGrpc.getCreateSecretMethod(),
        CreateSecretRequest.newBuilder().setSpec(spec).build());
  }

  private CompletionStage<Result> create(ConfigSpec spec) {
    return client.submit(
        ControlGrpc.getCreateConfigMethod(),
        CreateConfigRequest.newBuilder().setSpec(spec).build());
  }

  CompletionStage<Result> createOrUpdate(SecretSpec spec) {
    return client
        .secret(spec.getAnnotations().getName())
        .map(old ->
            client.submit(
                ControlGrpc.getUpdateSecretMethod(),
                UpdateSecretRequest.newBuilder()
                    .setSecretId(old.id())
                    .setSecretVersion(ToWire.version(old.meta().version()))
                    .setSpec(spec)
                    .build()))
        .orElseGet(() -> create(spec));
  }

  CompletionStage<Result> createOrUpdate(ConfigSpec spec) {
    return client
        .config(spec.getAnnotations().getName())
        .map(old ->
            client.submit(
                ControlGrpc.getUpdateConfigMethod(),
                UpdateConfigRequest.newBuilder()
                    .setConfigId(old.id())
                    .setConfigVersion(ToWire.version(old.meta().version()))
                    .setSpec(spec)
                    .build()))
        .orElseGet(() -> create(spec));
  }
}

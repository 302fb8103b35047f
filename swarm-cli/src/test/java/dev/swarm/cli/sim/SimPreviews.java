package dev.swarm.cli.sim;

import com.google.protobuf.Message;
import dev.swarm.cli.sim.outcome.PreviewedRequest;
import dev.swarm.manager.rpc.api.ConfirmedCalls;
import dev.swarm.v1.ChangeStackRequest;
import dev.swarm.v1.Preview;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.PreviewsGrpc;
import docker.swarmkit.v1.Service;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Previews the requests of a command that has {@code PREVIEW=1}, before they are sent. */
record SimPreviews(SimClient client) {
  static final String VARIABLE = "PREVIEW";

  /** Returns the request as an operation, if the command wants a preview and the method has one. */
  Optional<PreviewedOperation> operation(MethodDescriptor<?, ?> method, Message request) {
    if (!client.line().variables().containsKey(VARIABLE) || request instanceof ChangeStackRequest) {
      return Optional.empty();
    }
    return Optional.ofNullable(ConfirmedCalls.previewOf(method, request))
        .map(preview -> preview.getOperations(0));
  }

  /** Records the operation's preview, or its refusal. */
  CompletionStage<Void> record(PreviewedOperation operation) {
    client.simulation().endRandomFailures();
    return client.services().thenCompose(services -> record(operation, services));
  }

  private CompletionStage<Void> record(PreviewedOperation operation, List<Service> services) {
    PreviewedOperation.Builder asked = operation.toBuilder();
    if (client.simulation().hasBug(InjectedBug.PREVIEW_IGNORES_OPTIONS) && asked.hasDrainNode()) {
      asked.getDrainNodeBuilder().clearLeaveVolumes();
    }
    return client
        .send(
            PreviewsGrpc.getGetPreviewMethod(),
            PreviewRequest.newBuilder().addOperations(asked).build())
        .thenApply(Optional::of)
        .exceptionally(this::refused)
        .thenAccept(preview -> {
          Simulation simulation = client.simulation();
          preview.ifPresent(shown ->
              shown.getEffectsList().forEach(one -> simulation.note("preview: " + one.getText())));
          simulation
              .history()
              .previewed(new PreviewedRequest(client.operation(), operation, services, preview));
        });
  }

  private Optional<Preview> refused(Throwable error) {
    if (!SimClient.isRefusal(error)) {
      throw new CompletionException(error.getCause());
    }
    client.simulation().note("preview: " + error.getMessage());
    return Optional.empty();
  }
}

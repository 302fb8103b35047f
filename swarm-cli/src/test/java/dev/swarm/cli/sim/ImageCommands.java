package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.v1.FinishPushRequest;
import dev.swarm.v1.PushedImagesGrpc;
import dev.swarm.v1.RemovePushedImageRequest;
import java.util.concurrent.CompletionStage;

/** Runs {@code swarm image push} and {@code swarm image rm}. */
record ImageCommands(SimClient client) {
  CompletionStage<Result> run() {
    String name = client.line().target();
    String stack = client.line().value("stack").orElse("");
    return switch (client.line().name()) {
      case "swarm image push" ->
          client.submit(
              PushedImagesGrpc.getFinishPushMethod(),
              FinishPushRequest.newBuilder()
                  .setStack(stack)
                  .setPushId(name + " " + client.line().value("input").orElse(""))
                  .build());
      case "swarm image rm" ->
          client.submit(
              PushedImagesGrpc.getRemovePushedImageMethod(),
              RemovePushedImageRequest.newBuilder().setStack(stack).setName(name).build());
      default -> throw client.unknownCommand();
    };
  }
}

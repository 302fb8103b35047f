package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.AlertsGrpc;
import dev.swarm.v1.ReceiverName;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.SilenceRequest;
import java.util.concurrent.CompletionStage;

/** Runs {@code swarm alert}. */
record AlertCommands(SimClient client) {
  CompletionStage<Operation.Result> run() {
    ScriptLine line = client.line();
    ReceiverName name = ReceiverName.newBuilder().setName(line.target()).build();
    return switch (line.name()) {
      case "swarm alert add" -> {
        ReceiverSpec.Builder spec =
            ReceiverSpec.newBuilder().setName(line.target()).setUrl(line.operands().getLast());
        line.duration("after").map(Durations::toWire).ifPresent(spec::setAfter);
        if (line.has("heartbeat")) {
          spec.setFormat(ReceiverSpec.Format.HEARTBEAT);
        }
        yield client.submit(AlertsGrpc.getAddReceiverMethod(), spec.build());
      }
      case "swarm alert rm" -> client.submit(AlertsGrpc.getRemoveReceiverMethod(), name);
      case "swarm alert test" -> client.submit(AlertsGrpc.getTestReceiverMethod(), name);
      case "swarm alert silence" ->
          client.submit(
              AlertsGrpc.getSilenceReceiversMethod(),
              SilenceRequest.newBuilder()
                  .setName(line.target())
                  .setLength(client.duration("for"))
                  .build());
      default -> throw client.unknownCommand();
    };
  }
}

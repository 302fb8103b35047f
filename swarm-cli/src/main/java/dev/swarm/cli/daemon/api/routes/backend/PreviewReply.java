package dev.swarm.cli.daemon.api.routes.backend;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.json.WhatIfJsonMappings;
import dev.swarm.cli.json.diff.ChangedFieldFormatter;
import dev.swarm.cli.json.diff.ChangedFieldsReport;
import dev.swarm.core.model.spec.HiddenValues;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.v1.Preview;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.PreviewsGrpc;
import dev.swarm.v1.ServiceOutcome;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Answers a request under {@code /preview} with what its operations would do. */
public final class PreviewReply {
  private PreviewReply() {}

  public static void send(
      ApiExchange exchange, LeaderGrpcClient swarm, PreviewedOperation.Builder operation)
      throws IOException {
    send(exchange, ask(swarm, List.of(operation.build())));
  }

  public static Preview ask(LeaderGrpcClient swarm, List<PreviewedOperation> operations) {
    return swarm
        .stub(PreviewsGrpc::newBlockingStub)
        .getPreview(PreviewRequest.newBuilder().addAllOperations(operations).build());
  }

  public static void send(ApiExchange exchange, Preview preview) throws IOException {
    ObjectNode reply = Json.object();
    ArrayNode services = reply.putArray("Services");
    Preview shown = exchange.strictFlag("showValues") ? preview : HiddenValues.in(preview);
    shown.getServicesList().forEach(outcome -> describe(outcome, services.addObject()));
    reply.set("Restarts", Json.strings(preview.getRestartsList()));
    reply.set("Warnings", Json.strings(preview.getWarningsList()));
    reply.set("Notes", Json.strings(preview.getNotesList()));
    ArrayNode effects = reply.putArray("Effects");
    preview
        .getEffectsList()
        .forEach(effect -> effects.add(WhatIfJsonMappings.EFFECT.write(effect)));
    reply.put("UnlistedEffects", preview.getUnlistedEffects());
    reply.put("IncompleteReason", preview.getIncompleteReason());
    reply.put("NothingToDo", preview.getNothingToDo());
    reply.put("Confirmation", preview.getConfirmation());
    exchange.reply(200, reply);
  }

  private static String action(ServiceOutcome outcome) {
    boolean stopped = StoppedServices.isStopped(outcome.getService().getSpec());
    if (outcome.hasBefore()
        && stopped != StoppedServices.isStopped(outcome.getBefore().getSpec())) {
      return stopped ? "stopped" : "started";
    }
    return outcome.getAction().name().toLowerCase(Locale.ROOT);
  }

  private static void describe(ServiceOutcome outcome, ObjectNode service) {
    ServiceSpec spec = outcome.getService().getSpec();
    ArrayNode fields =
        service
            .put("Name", spec.getAnnotations().getName())
            .put("Action", action(outcome))
            .putArray("Fields");
    if (outcome.hasBefore()) {
      ServiceSpec before = StoppedServices.withoutStop(outcome.getBefore().getSpec());
      for (JsonNode field :
          ChangedFieldsReport.between(Optional.of(before), StoppedServices.withoutStop(spec))) {
        fields
            .addObject()
            .put("Action", field.path("Action").asText())
            .put("Hidden", field.has("Hidden"))
            .put("Text", ChangedFieldFormatter.format(field));
      }
    }
  }
}

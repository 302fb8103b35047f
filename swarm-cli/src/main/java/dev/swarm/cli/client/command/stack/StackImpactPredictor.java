package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ObjectNameCache;
import dev.swarm.cli.client.command.secret.SecretOrConfigKind;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/** Predicts what a plan does to tasks, in the format of {@code POST /swarm/whatif}. */
final class StackImpactPredictor {
  private static final int NOT_IMPLEMENTED = 501;

  private final CommandContext commandContext;
  private final StackPlan plan;

  StackImpactPredictor(CommandContext commandContext, StackPlan plan) {
    this.commandContext = commandContext;
    this.plan = plan;
  }

  JsonNode predict() throws IOException {
    if (plan.services().isEmpty() && plan.pruned().isEmpty()) {
      return Json.object().put("Fits", true);
    }
    try {
      return commandContext.api().post(RequestTarget.of("swarm", "whatif"), scenario());
    } catch (DaemonErrorException e) {
      if (e.notFound() || e.status() == NOT_IMPLEMENTED) {
        return estimate();
      }
      throw e;
    }
  }

  private ObjectNode scenario() {
    ObjectNode scenario = Json.object();
    scenario.putArray("Networks").addAll(plan.networks());
    ArrayNode secrets = scenario.putArray("Secrets");
    ArrayNode configs = scenario.putArray("Configs");
    for (StackPlan.Payload payload : plan.payloads()) {
      if (payload.isNew()) {
        (payload.kind() == SecretOrConfigKind.SECRET ? secrets : configs).add(payload.name());
      }
    }
    ArrayNode removed = scenario.putArray("RemoveServices");
    plan.pruned().forEach(service -> removed.add(service.path("ID")));
    ArrayNode specs = scenario.putArray("Services");
    plan.services().forEach(service -> specs.add(service.spec()));
    return scenario;
  }

  /** Lists the running tasks of changed and pruned services, for managers that cannot simulate. */
  private JsonNode estimate() throws IOException {
    Map<String, String> actions = new HashMap<>();
    plan.pruned().forEach(service -> actions.put(service.path("ID").asText(), "stop"));
    for (StackPlan.Service service : plan.services()) {
      if (service.diff().changesTasks() || service.diff().changesEndpoint()) {
        service.current().ifPresent(old -> actions.put(old.path("ID").asText(), "restart"));
      }
    }
    ObjectNode prediction =
        Json.object()
            .put("Incomplete", true)
            .put(
                "IncompleteReason",
                "this manager cannot simulate a deploy, so the list of tasks is an estimate");
    ArrayNode changes = prediction.putArray("Changes");
    ObjectNameCache names = new ObjectNameCache(commandContext, true);
    new StackResourceFetcher(commandContext, plan.stack())
        .all("tasks")
        .valueStream()
        .filter(task -> task.path("DesiredState").asText().equals("running"))
        .filter(task -> actions.containsKey(task.path("ServiceID").asText()))
        .sorted(Comparator.comparingLong(task -> task.path("Slot").asLong()))
        .forEach(
            task -> {
              String service = names.service(task.path("ServiceID").asText());
              String node = names.node(task.path("NodeID").asText());
              changes
                  .addObject()
                  .put("Service", service)
                  .put("Task", service + "." + task.path("Slot").asText(node))
                  .put("TaskID", task.path("ID").asText())
                  .put("Action", actions.get(task.path("ServiceID").asText()))
                  .put("From", node)
                  .put("To", "");
            });
    return prediction;
  }
}

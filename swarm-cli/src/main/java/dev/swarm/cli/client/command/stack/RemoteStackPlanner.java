package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ObjectNameCache;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.cli.json.WhatIfJsonMappings;
import dev.swarm.core.operation.deploy.DryRun;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.core.operation.deploy.StackPlans;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.TaskChange;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;

/** Plans a deploy in the client, for managers that cannot. */
final class RemoteStackPlanner {
  private RemoteStackPlanner() {}

  static StackPlan plan(CommandContext context, DeployRequest request) throws IOException {
    RemoteStackPreview preview =
        new RemoteStackPreview(context, request.getStack(), new HashSet<>());
    DryRun run;
    try {
      run = DryRun.of(request, preview);
    } catch (RejectedException e) {
      throw new IOException(e.getMessage(), e);
    }
    StackPlan plan = run.plan();
    if (preview.changes().equals(WhatIfRequest.getDefaultInstance())) {
      return StackPlans.withPrediction(plan, Prediction.newBuilder().setFits(true).build());
    }
    Optional<JsonNode> simulated =
        StackRequests.ifFound(() ->
            context
                .api()
                .post(
                    RequestTarget.of("swarm", "whatif"),
                    WhatIfJsonMappings.REQUEST.write(preview.changes())));
    return StackPlans.withPrediction(
        plan,
        simulated.isPresent()
            ? WhatIfJsonMappings.PREDICTION.readResponse(Prediction.class, simulated.get())
            : estimate(context, plan));
  }

  /** Lists the running tasks of changed and pruned services, for managers that cannot simulate. */
  private static Prediction estimate(CommandContext context, StackPlan plan) throws IOException {
    Map<String, TaskChange.Kind> effects = new HashMap<>();
    plan.getServicesList()
        .forEach(service ->
            StackPlans.effectOnTasks(service)
                .ifPresent(kind -> effects.put(service.getName(), kind)));
    Prediction.Builder prediction =
        Prediction.newBuilder()
            .setIncomplete(true)
            .setIncompleteReason(
                "this manager cannot simulate a deploy, so the list of tasks is an estimate");
    ObjectNameCache names = new ObjectNameCache(context, true);
    JsonNode tasks =
        new StackResourceFetcher(context, new StackNamespace(plan.getStack())).all("tasks");
    for (Task task :
        TaskJsonMappings.TASK.readResponses(Task.class, tasks).stream()
            .sorted(Comparator.comparingLong(Task::getSlot))
            .toList()) {
      String service = names.service(task.getServiceId());
      TaskChange.Kind effect = effects.get(service);
      if (effect != null && task.getDesiredState() == TaskState.RUNNING) {
        String node = names.node(task.getNodeId());
        prediction
            .addChangesBuilder()
            .setService(service)
            .setTask(service + "." + (task.getSlot() == 0 ? node : task.getSlot()))
            .setTaskId(task.getId())
            .setKind(effect)
            .setFromNode(node);
      }
    }
    return prediction.build();
  }
}

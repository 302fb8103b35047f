package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.ServiceDependencies.Condition;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.secret.SecretOrConfigApplier;
import dev.swarm.cli.client.command.service.ConvergenceWaiter.Goal;
import dev.swarm.cli.client.command.service.ConvergenceWaiter.WatchedService;
import dev.swarm.cli.client.command.service.RegistryAuthHeaderBuilder;
import dev.swarm.cli.client.command.service.ServiceUpdateCommand;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.RequestTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Applies a {@link StackPlan} once. Applying the plan of an unchanged stack restarts nothing. */
final class StackDeployer {
  private static final int UPDATE_ATTEMPTS_MAX = 3;

  private final CommandContext commandContext;
  private final StackPlan plan;
  private final StackWaiter waiter;
  private final boolean withAuth;

  /** The IDs of the stored secrets and configs, by their IDs in the plan. */
  private final Map<String, String> storedIds = new HashMap<>();

  private final Map<String, WatchedService> submitted = new LinkedHashMap<>();

  /** The strongest goal that each service has reached as a dependency. */
  private final Map<String, Goal> reached = new HashMap<>();

  StackDeployer(
      CommandContext commandContext, StackPlan plan, StackWaiter waiter, boolean withAuth) {
    this.commandContext = commandContext;
    this.plan = plan;
    this.waiter = waiter;
    this.withAuth = withAuth;
  }

  /**
   * Submits the plan's changes, and waits only for services that others depend on.
   *
   * @param kept the pruned services that the caller removes later
   * @return the error messages of failed dependencies, after which nothing more was submitted
   */
  List<String> submit(List<JsonNode> kept) throws IOException {
    StackRmCommand.removeAll(
        commandContext,
        "services",
        plan.pruned().stream().filter(each -> !kept.contains(each)).toList());
    for (ObjectNode network : plan.networks()) {
      String name = network.path("Name").asText();
      commandContext.line("Creating network " + name);
      try {
        commandContext.warn(
            commandContext.api().post(RequestTarget.of("networks", "create"), network));
      } catch (DaemonErrorException e) {
        throw failure("create network " + name, e);
      }
    }
    SecretOrConfigApplier applier = new SecretOrConfigApplier(commandContext);
    for (StackPlan.Payload payload : plan.payloads()) {
      storedIds.put(payload.id(), applier.apply(payload.kind(), payload.spec()).id());
    }
    for (StackPlan.Stage stage : plan.stages()) {
      List<String> failures = awaitDependencies(stage);
      if (!failures.isEmpty()) {
        commandContext.warn("Not deployed, because a dependency failed: " + unsubmitted());
        return failures;
      }
      for (StackPlan.Service service : stage.services()) {
        submitted.put(service.name(), submit(service));
      }
    }
    return List.of();
  }

  /** Waits for the submitted services, and returns the error messages of those that failed. */
  List<String> await() throws IOException {
    return waiter.awaitDeployed(
        submitted.values().stream().filter(service -> !hasReachedGoal(service)).toList());
  }

  private List<String> awaitDependencies(StackPlan.Stage stage) throws IOException {
    List<WatchedService> awaited = new ArrayList<>();
    for (WatchedService service : submitted.values()) {
      Condition condition = stage.after().get(service.name());
      if (condition != null && !hasReachedGoal(service.until(goal(condition)))) {
        commandContext.line("Waiting for " + service.name() + " (" + condition.keyword() + ")");
        awaited.add(service.until(goal(condition)));
      }
    }
    List<String> failures = awaited.isEmpty() ? List.of() : waiter.awaitDependencies(awaited);
    awaited.forEach(service -> reached.put(service.name(), service.goal()));
    return failures;
  }

  /** A task with a health check counts as running only once it is healthy. */
  private static Goal goal(Condition condition) {
    return switch (condition) {
      case SERVICE_STARTED -> Goal.STARTED;
      case SERVICE_HEALTHY -> Goal.CONVERGED;
      case SERVICE_COMPLETED_SUCCESSFULLY -> Goal.COMPLETED;
    };
  }

  private boolean hasReachedGoal(WatchedService service) {
    Goal goal = reached.get(service.name());
    return goal != null && goal.compareTo(service.goal()) >= 0;
  }

  private String unsubmitted() {
    return String.join(
        ", ",
        plan.services().stream()
            .map(StackPlan.Service::name)
            .filter(name -> !submitted.containsKey(name))
            .toList());
  }

  private WatchedService submit(StackPlan.Service service) throws IOException {
    ObjectNode spec = withStoredIds(service.spec());
    String image = spec.at("/TaskTemplate/ContainerSpec/Image").asText();
    Map<String, String> headers =
        withAuth && !image.isEmpty()
            ? RegistryAuthHeaderBuilder.header(
                image, commandContext.clientEnvironment().environment())
            : Map.of();
    return service.current().isPresent()
        ? update(service.name(), service.current().get(), spec, headers)
        : create(service.name(), spec, headers);
  }

  private ObjectNode withStoredIds(ObjectNode planned) {
    ObjectNode spec = planned.deepCopy();
    JsonNode container = spec.at("/TaskTemplate/ContainerSpec");
    container.path("Secrets").forEach(reference -> replaceId(reference, "SecretID"));
    container.path("Configs").forEach(reference -> replaceId(reference, "ConfigID"));
    replaceId(container.at("/Privileges/CredentialSpec"), "Config");
    return spec;
  }

  private void replaceId(JsonNode owner, String field) {
    String id = storedIds.get(owner.path(field).asText());
    if (id != null && owner instanceof ObjectNode object) {
      object.put(field, id);
    }
  }

  private WatchedService create(String name, ObjectNode spec, Map<String, String> headers)
      throws IOException {
    commandContext.line("Creating service " + name);
    try {
      JsonNode answer =
          commandContext.api().post(RequestTarget.of("services", "create"), spec, headers);
      commandContext.warn(answer);
      return new WatchedService(answer.path("ID").asText(), name);
    } catch (DaemonErrorException e) {
      throw failure("create service " + name, e);
    }
  }

  private WatchedService update(
      String name, JsonNode planned, ObjectNode spec, Map<String, String> headers)
      throws IOException {
    String id = planned.path("ID").asText();
    commandContext.line("Updating service " + name + " (id: " + id + ")");
    JsonNode current = planned;
    for (int attempt = 1; ; attempt++) {
      try {
        commandContext.warn(
            commandContext.api().post(ServiceUpdateCommand.target(current), spec, headers));
        return WatchedService.updated(current, name);
      } catch (DaemonErrorException e) {
        if (!e.isVersionConflict() || attempt == UPDATE_ATTEMPTS_MAX) {
          throw failure("update service " + name, e);
        }
        // The version also changes when an earlier update ends, which leaves the plan valid.
        current = commandContext.service(id);
        if (!current.path("Spec").equals(planned.path("Spec"))) {
          throw failure("update service " + name, e);
        }
      }
    }
  }

  private static IOException failure(String operation, DaemonErrorException e) {
    String cause =
        e.isVersionConflict()
            ? "another client changed the same object at the same time; deploy again"
            : "Error response from daemon: " + e.getMessage();
    return new IOException("failed to " + operation + ": " + cause, e);
  }
}

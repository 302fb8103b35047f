package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.ServiceDependencies;
import dev.swarm.cli.client.command.compose.ServiceDependencies.Condition;
import dev.swarm.cli.client.command.compose.StackResourceRequestBuilder;
import dev.swarm.cli.client.command.compose.StackServiceSpecBuilder;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.secret.SecretOrConfigApplier;
import dev.swarm.cli.client.command.secret.SecretOrConfigKind;
import dev.swarm.cli.client.command.service.ApiObjectIdResolver;
import dev.swarm.cli.client.command.spec.ObjectIdResolver;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.deploy.StackNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Compares a stack's Compose files with the cluster and computes a plan. Changes nothing. */
final class StackPlanner {
  private static final Set<String> PREDEFINED = Set.of("default", "bridge", "host", "none");

  private final CommandContext commandContext;
  private final StackDeployRequest request;
  private final StackNamespace stack;
  private final StackResourceFetcher fetcher;

  StackPlanner(CommandContext commandContext, StackDeployRequest request) {
    this.commandContext = commandContext;
    this.request = request;
    this.stack = request.stack();
    this.fetcher = new StackResourceFetcher(commandContext, stack);
  }

  StackPlan plan() throws IOException {
    if (!commandContext.info().path("Swarm").path("ControlAvailable").asBoolean()) {
      throw new IOException(
          "this node is not a swarm manager. Use \"swarm init\" or \"swarm join\" to connect this"
              + " node to swarm and try again");
    }
    StackResourceRequestBuilder objects = new StackResourceRequestBuilder(request.project(), stack);
    List<StackPlan.Payload> payloads = new ArrayList<>();
    for (ObjectNode secret : objects.secrets()) {
      payloads.add(payload(SecretOrConfigKind.SECRET, secret));
    }
    for (ObjectNode config : objects.configs()) {
      payloads.add(payload(SecretOrConfigKind.CONFIG, config));
    }
    for (String name : objects.externalNetworks()) {
      checkExternal(name);
    }
    Map<String, JsonNode> services = byName("services");
    Set<String> networks = byName("networks").keySet();
    return new StackPlan(
        stack,
        request.prune() ? pruned(services) : List.of(),
        objects.networks().stream()
            .filter(network -> !networks.contains(network.path("Name").asText()))
            .toList(),
        payloads,
        stages(payloads, services));
  }

  private Map<String, JsonNode> byName(String kind) throws IOException {
    Map<String, JsonNode> objects = new TreeMap<>();
    fetcher.all(kind).forEach(object -> objects.put(StackRmCommand.name(object), object));
    return objects;
  }

  private StackPlan.Payload payload(SecretOrConfigKind kind, ObjectNode spec) throws IOException {
    SecretOrConfigApplier.Result result =
        new SecretOrConfigApplier(commandContext).preview(kind, spec);
    String placeholder = "(new " + kind.noun() + " " + result.name() + ")";
    return new StackPlan.Payload(
        kind,
        spec,
        result.action(),
        result.id().isEmpty() ? placeholder : result.id(),
        result.warnings());
  }

  private void checkExternal(String name) throws IOException {
    if (PREDEFINED.contains(name)) {
      return;
    }
    String declared = "network \"" + name + "\" is declared as external, but ";
    try {
      String scope =
          commandContext.api().get(RequestTarget.of("networks", name)).path("Scope").asText();
      if (!scope.equals("swarm")) {
        throw new IOException(
            declared + "it is not in the right scope: \"" + scope + "\" instead of \"swarm\"");
      }
    } catch (DaemonErrorException e) {
      throw e.notFound()
          ? new IOException(
              declared
                  + "could not be found. You need to create a swarm-scoped network before the"
                  + " stack is deployed",
              e)
          : e;
    }
  }

  private List<JsonNode> pruned(Map<String, JsonNode> services) throws IOException {
    List<String> kept = request.project().serviceNames();
    List<JsonNode> pruned =
        services.values().stream()
            .filter(service -> !kept.contains(stack.descope(StackRmCommand.name(service))))
            .toList();
    SystemServiceCheck.requireNone("prune stack " + stack.name(), pruned);
    return pruned;
  }

  private List<StackPlan.Stage> stages(
      List<StackPlan.Payload> payloads, Map<String, JsonNode> current) throws IOException {
    Map<String, ObjectNode> specs =
        new StackServiceSpecBuilder(request.project(), stack)
            .specs(new PlannedIdResolver(new ApiObjectIdResolver(commandContext.api()), payloads));
    StackServicePlanner planner = new StackServicePlanner(commandContext, request);
    ContainerOptionGate gate = new ContainerOptionGate(commandContext, stack);
    List<StackPlan.Stage> stages = new ArrayList<>();
    for (ServiceDependencies.Stage stage : request.stages()) {
      Map<String, Condition> after = new LinkedHashMap<>();
      stage.after().forEach((name, condition) -> after.put(stack.scope(name), condition));
      List<StackPlan.Service> services = new ArrayList<>();
      for (Map.Entry<String, ObjectNode> spec : specs.entrySet()) {
        if (stage.services().contains(spec.getKey())) {
          JsonNode old = current.get(stack.scope(spec.getKey()));
          gate.apply(spec.getValue(), Optional.ofNullable(old).map(found -> found.path("Spec")));
          services.add(planner.plan(spec.getValue(), Optional.ofNullable(old)));
        }
      }
      stages.add(new StackPlan.Stage(after, services));
    }
    return stages;
  }

  /** Resolves the stack's own secrets and configs to the IDs in the plan. */
  private record PlannedIdResolver(ObjectIdResolver cluster, List<StackPlan.Payload> payloads)
      implements ObjectIdResolver {
    @Override
    public String networkId(String name) throws IOException {
      return cluster.networkId(name);
    }

    @Override
    public Map<String, String> secretIds(List<String> names) throws IOException {
      return withPlanned(SecretOrConfigKind.SECRET, cluster.secretIds(names));
    }

    @Override
    public Map<String, String> configIds(List<String> names) throws IOException {
      return withPlanned(SecretOrConfigKind.CONFIG, cluster.configIds(names));
    }

    private Map<String, String> withPlanned(SecretOrConfigKind kind, Map<String, String> stored) {
      Map<String, String> ids = new HashMap<>(stored);
      payloads.stream()
          .filter(payload -> payload.kind() == kind)
          .forEach(payload -> ids.put(payload.name(), payload.id()));
      return ids;
    }
  }
}

package dev.swarm.cli.client.command.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.cluster.SwarmUpdateCommand;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.ClusterJsonMappings;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.install.upgrade.UpgradeFacts;
import dev.swarm.core.install.upgrade.UpgradeFacts.Operations;
import dev.swarm.core.install.upgrade.UpgradeFacts.Replicas;
import dev.swarm.core.install.upgrade.UpgradeNode;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.UpgradePin;
import dev.swarm.core.model.wire.FromWire;
import docker.swarmkit.v1.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The requests of an upgrade. They use only what the previous release offers, and are retried,
 * because the manager that serves the client restarts too.
 */
final class UpgradeApi {
  private static final int BAD_REQUEST = 400;
  private static final int NOT_FOUND = 404;
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(1);

  private final CommandContext context;
  private final DaemonPoller poller;

  UpgradeApi(CommandContext context) {
    this.context = context;
    poller = new DaemonPoller(context, "the managers");
  }

  UpgradeFacts facts() throws IOException {
    Set<String> reported = new HashSet<>();
    return poller.retry(
        this::readFacts,
        OUTAGE_MAX,
        failure -> {
          if (reported.add(Reason.of(failure))) {
            context.warn("Waiting for the managers: " + Printable.of(Reason.of(failure)));
          }
        });
  }

  private UpgradeFacts readFacts() throws IOException {
    Cluster swarm = ClusterJsonMappings.SWARM.readResponse(Cluster.class, context.swarm());
    List<UpgradeNode> nodes = ApiObjects.nodes(context).stream().map(UpgradeNode::of).toList();
    JsonNode health = get("swarm", "health");
    Set<String> serving =
        health
            .path("Managers")
            .valueStream()
            .filter(manager -> manager.has("ReadMillis") && manager.has("CommitMillis"))
            .map(manager -> manager.path("ID").asText())
            .collect(Collectors.toSet());
    Map<String, Set<String>> problems = new HashMap<>();
    nodes.forEach(node -> problems.put(node.id(), problemsOf(node, health)));
    return new UpgradeFacts(swarm, nodes, serving, problems, replicas(health));
  }

  private static Set<String> problemsOf(UpgradeNode node, JsonNode health) {
    List<String> names = List.of("node/" + node.name(), "node/" + node.id());
    return health
        .path("ProblemDetails")
        .valueStream()
        .filter(problem -> names.contains(problem.path("Object").asText()))
        .map(problem -> problem.path("Kind").asText())
        .collect(Collectors.toSet());
  }

  private List<Replicas> replicas(JsonNode health) throws IOException {
    List<String> fenced =
        servicesWith(OnDisconnect.LABEL).stream().map(ApiViews.Named.Spec::name).toList();
    return health
        .path("Services")
        .valueStream()
        .map(service ->
            new Replicas(
                service.path("Name").asText(),
                service.path("DesiredTasks").asLong(),
                service.path("RunningTasks").asLong(),
                service.path("CrashLooping").asBoolean(),
                fenced.contains(service.path("Name").asText())))
        .toList();
  }

  private List<ApiViews.Named.Spec> servicesWith(String label) throws IOException {
    ObjectNode filters = Json.object();
    CommandContext.filter(filters, "label", label);
    return context
        .api()
        .get(CommandContext.filtered(RequestTarget.of("services"), filters))
        .valueStream()
        .map(service -> ApiViews.Named.of(service).spec())
        .toList();
  }

  List<Service> services() throws IOException {
    return ServiceJsonMappings.SERVICE
        .readResponses(docker.swarmkit.v1.Service.class, poller.retry(() -> get("services")))
        .stream()
        .map(FromWire::service)
        .toList();
  }

  Operations operations() throws IOException {
    return poller.retry(() ->
        new Operations(
            isBackupRunning(),
            find("swarm", "maintenance").path("State").asText().equals("running"),
            deployingStacks()));
  }

  private boolean isBackupRunning() throws IOException {
    JsonNode operation = get("swarm", "backups").path("Operation");
    return operation.isObject()
        && !List.of("done", "failed").contains(operation.path("Phase").asText());
  }

  private List<String> deployingStacks() throws IOException {
    Set<String> stacks = new TreeSet<>();
    servicesWith(StackLabel.KEY)
        .forEach(service -> stacks.add(service.labels().getOrDefault(StackLabel.KEY, "")));
    stacks.remove("");
    List<String> deploying = new ArrayList<>();
    for (String stack : stacks) {
      if (find("stacks", stack, "deploy").at("/Progress/State").asText().equals("waiting")) {
        deploying.add(stack);
      }
    }
    return deploying;
  }

  String unlockKey() throws IOException {
    return poller
        .retry(() -> context.get(SwarmBodies.Unlock.class, RequestTarget.of("swarm", "unlockkey")))
        .unlockKey();
  }

  /** Stores the pin and its record in one update, which fails if the level has risen. */
  void pin(UpgradePin pin) throws IOException {
    SwarmUpdateCommand.change(
        context,
        poller.retry(context::swarm),
        spec -> spec.getAnnotationsBuilder().putLabels(UpgradePin.LABEL, pin.labelValue()),
        target -> target.with("featureLevel", Integer.toString(pin.level())));
  }

  void unpin(int usersLimit) throws IOException {
    SwarmUpdateCommand.change(
        context,
        poller.retry(context::swarm),
        spec -> spec.getAnnotationsBuilder().removeLabels(UpgradePin.LABEL),
        target -> target.with("featureLevel", Integer.toString(usersLimit)));
  }

  private JsonNode get(String... path) throws IOException {
    return context.api().get(RequestTarget.of(path));
  }

  /** Returns an empty object if there is none. A label can hold an invalid stack name. */
  private JsonNode find(String... path) throws IOException {
    try {
      return get(path);
    } catch (DaemonErrorException e) {
      if (e.status() == NOT_FOUND || e.status() == BAD_REQUEST) {
        return Json.object();
      }
      throw e;
    }
  }
}

package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DomainRecord;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares the proxy's tasks with the desired state for each domain, whatever the others do. */
public final class DomainRollouts {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration START_MAX = Duration.ofSeconds(20);

  private static final String ERROR_START = "service " + ProxyCatalog.SERVICE + " ";

  private final ByteString desired;
  private final List<Running> running;
  private final IdentityHashMap<ByteString, Map<String, List<JsonNode>>> parsed =
      new IdentityHashMap<>();

  /**
   * What the tasks on {@code node} and perhaps others have; {@code secrets} holds IDs by file name.
   */
  private record Running(
      String node, ByteString config, boolean isDesired, Map<String, String> secrets) {}

  DomainRollouts(Snapshot state, ProxyDeployment proxy) {
    desired = proxy.json();
    Map<TaskSpec, NodeId> nodes = new LinkedHashMap<>();
    // The routing mesh also uses the task of a node whose daemon is restarting.
    ProxyCatalog.tasks(state)
        .filter(task -> task.isRunnable() && task.state() == TaskState.RUNNING)
        .filter(task -> state.nodes().find(task.node()).filter(node -> !node.isDown()).isPresent())
        .forEach(task -> nodes.putIfAbsent(task.template().spec(), task.node()));
    running =
        nodes.entrySet().stream()
            .map(first -> running(state, first.getKey(), first.getValue()))
            .toList();
  }

  /**
   * Returns until when the next rollout waits. It would cancel the tasks that are starting, so one
   * site's continuing changes could hold back all others.
   */
  public static Instant busyUntil(Snapshot state) {
    boolean starting =
        ProxyCatalog.tasks(state)
            .anyMatch(task ->
                task.isRunnable()
                    && !task.state().isBefore(TaskState.ASSIGNED)
                    && task.state().isBefore(TaskState.RUNNING));
    if (!starting) {
      return Instant.MIN;
    }
    return ProxyCatalog.service(state)
        .flatMap(Service::updateStatus)
        .map(update -> Durations.toJava(update.getStartedAt()).plus(START_MAX))
        .orElse(Instant.MIN);
  }

  private Running running(Snapshot state, TaskSpec spec, NodeId node) {
    ByteString config = config(state, spec);
    Map<String, String> secrets = new HashMap<>();
    TaskFiles.secrets(spec).forEach(one -> secrets.put(one.getFile().getName(), one.getSecretId()));
    return new Running(state.nodeName(node), config, config.equals(desired), secrets);
  }

  private static ByteString config(Snapshot state, TaskSpec spec) {
    return TaskFiles.configs(spec).stream()
        .flatMap(reference -> state.configs().find(reference.getConfigId()).stream())
        .map(Config::data)
        .findFirst()
        .orElse(ByteString.EMPTY);
  }

  /** Whether proxy tasks with this spec are known to have the latest routes of these domains. */
  boolean hasRoutes(Snapshot state, TaskSpec spec, List<String> domains) {
    ByteString config = config(state, spec);
    return !config.isEmpty()
        && domains.stream().allMatch(name -> routes(config, name).equals(routes(desired, name)));
  }

  /** Returns the domains whose latest routes proxy tasks with this spec are not known to have. */
  List<String> withOtherRoutes(Snapshot state, TaskSpec spec, Set<String> domains) {
    if (config(state, spec).equals(desired)) {
      return List.of();
    }
    return domains.stream().filter(name -> !hasRoutes(state, spec, List.of(name))).toList();
  }

  /** Returns why some visitors do not get the domain's latest routes and certificate. */
  Optional<String> error(DomainRecord domain) {
    if (running.isEmpty()) {
      return Optional.of(ERROR_START + "has no running task");
    }
    return running.stream()
        .filter(tasks -> !isCurrent(tasks, domain))
        .findFirst()
        .map(tasks ->
            ERROR_START
                + "was not updated on node %s, so old routes, passwords or certificates still apply"
                    .formatted(tasks.node));
  }

  /** Whether a domain's error lies with the proxy, and not with the domain's services. */
  public static boolean isRolloutError(String error) {
    return error.startsWith(ERROR_START);
  }

  private boolean isCurrent(Running tasks, DomainRecord domain) {
    String name = domain.getName();
    return domain.getSecretId().equals(tasks.secrets.get(CaddyConfig.certificateFile(name)))
        && (tasks.isDesired || routes(tasks.config, name).equals(routes(desired, name)));
  }

  private List<JsonNode> routes(ByteString config, String domain) {
    return parsed.computeIfAbsent(config, DomainRollouts::byHost).getOrDefault(domain, List.of());
  }

  private static Map<String, List<JsonNode>> byHost(ByteString config) {
    Map<String, List<JsonNode>> routes = new HashMap<>();
    try {
      for (JsonNode route :
          JSON.readTree(config.newInput()).at("/apps/http/servers/https/routes")) {
        for (JsonNode host : route.at("/match/0/host")) {
          routes.computeIfAbsent(host.asText(), key -> new ArrayList<>()).add(route);
        }
      }
      return routes;
    } catch (IOException e) {
      // An operator has given the service another config, which the leader is about to replace.
      return Map.of();
    }
  }
}

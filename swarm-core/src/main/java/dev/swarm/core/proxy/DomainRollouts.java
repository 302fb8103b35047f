package dev.swarm.core.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.spec.TaskFiles;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DomainRecord;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** Compares the proxy's tasks with the desired state for each domain, whatever the others do. */
public final class DomainRollouts {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration START_MAX = Duration.ofSeconds(20);

  private final ByteString desired;
  private final List<Running> running;
  private final IdentityHashMap<ByteString, Map<String, List<JsonNode>>> parsed =
      new IdentityHashMap<>();

  /** What some running tasks have; {@code secrets} holds IDs by file name. */
  private record Running(ByteString config, boolean isDesired, Map<String, String> secrets) {}

  DomainRollouts(Snapshot state, ProxyDeployment proxy) {
    desired = proxy.json();
    running =
        ProxyCatalog.tasks(state)
            .filter(proxy::serves)
            .map(task -> task.template().spec())
            .distinct()
            .map(spec -> running(state, spec))
            .toList();
  }

  /**
   * Returns until when the next rollout waits. It would cancel the tasks that are starting, so one
   * site's continuing changes could hold back all others.
   */
  public static Instant busyUntil(Snapshot state) {
    boolean starting =
        ProxyCatalog.tasks(state)
            .anyMatch(
                task ->
                    task.isRunnable()
                        && !task.state().isBefore(TaskState.ASSIGNED)
                        && task.state().isBefore(TaskState.RUNNING));
    return ProxyCatalog.service(state)
        .filter(unused -> starting)
        .flatMap(Service::updateStatus)
        .map(update -> Durations.toJava(update.getStartedAt()).plus(START_MAX))
        .orElse(Instant.MIN);
  }

  private Running running(Snapshot state, TaskSpec spec) {
    ByteString config =
        TaskFiles.configs(spec).stream()
            .flatMap(reference -> state.configs().find(reference.getConfigId()).stream())
            .map(Config::data)
            .findFirst()
            .orElse(ByteString.EMPTY);
    Map<String, String> secrets = new HashMap<>();
    TaskFiles.secrets(spec).forEach(one -> secrets.put(one.getFile().getName(), one.getSecretId()));
    return new Running(config, config.equals(desired), secrets);
  }

  DomainCheck.Rollout of(DomainRecord domain) {
    long current = running.stream().filter(tasks -> isCurrent(tasks, domain)).count();
    if (current == 0) {
      return DomainCheck.Rollout.NONE;
    }
    return current == running.size() ? DomainCheck.Rollout.ALL : DomainCheck.Rollout.SOME;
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

package dev.swarm.core.report.stats;

import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.report.health.OverlayPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.GetStatsRequest;
import dev.swarm.v1.HostReport;
import dev.swarm.v1.NodeStats;
import dev.swarm.v1.ResourceAmount;
import dev.swarm.v1.ServiceStats;
import dev.swarm.v1.StatsReport;
import dev.swarm.v1.TaskStats;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Selects the running tasks for a usage report, and builds the report from the nodes' samples. */
public final class StatsQuery {
  private final Snapshot state;
  private final GetStatsRequest request;
  private final Set<String> services;
  private final Map<NodeId, List<Task>> tasks = new LinkedHashMap<>();

  private record TaskUsage(Task task, Optional<ResourceAmount> usage, String health) {}

  public StatsQuery(Snapshot state, GetStatsRequest request) {
    this.state = state;
    this.request = request;
    services = Set.copyOf(request.getServiceIdsList());
    Set<String> nodes = Set.copyOf(request.getNodeIdsList());
    state.nodes().stream()
        .filter(node -> nodes.isEmpty() || nodes.contains(node.id().value()))
        .sorted(Comparator.comparing(Node::name).thenComparing(Node::id))
        .forEach(node -> {
          List<Task> running = running(node);
          if (services.isEmpty() || !nodes.isEmpty() || !running.isEmpty()) {
            tasks.put(node.id(), running);
          }
        });
  }

  /** Rejects a request that names an unknown service or node. */
  public static Optional<Rejection> check(Snapshot state, GetStatsRequest request) {
    return unknown(
            "service",
            request.getServiceIdsList(),
            id -> state.services().contains(new ServiceId(id)))
        .or(() ->
            unknown(
                "node", request.getNodeIdsList(), id -> state.nodes().contains(new NodeId(id))));
  }

  private static Optional<Rejection> unknown(
      String kind, List<String> ids, Predicate<String> exists) {
    return ids.stream()
        .filter(exists.negate())
        .findFirst()
        .map(id -> Rejection.notFound(kind + " " + Printable.of(id) + " not found"));
  }

  private List<Task> running(Node node) {
    // A task on a Down node keeps its last state even after it was replaced.
    return state
        .tasksOnInOrder(node.id())
        .filter(task -> task.state() == TaskState.RUNNING && (task.isRunnable() || !node.isDown()))
        .filter(task -> state.services().contains(task.serviceId()) && selects(task.serviceId()))
        .toList();
  }

  private boolean selects(ServiceId service) {
    return services.isEmpty() || services.contains(service.value());
  }

  /** Returns the nodes to ask, each with the IDs of its tasks. An idle node is not asked. */
  public Map<NodeId, List<String>> targets() {
    Map<NodeId, List<String>> targets = new LinkedHashMap<>();
    tasks.forEach((node, running) -> {
      if (!running.isEmpty()) {
        targets.put(node, running.stream().map(task -> task.id().value()).toList());
      }
    });
    return targets;
  }

  /**
   * Builds the report. Ignores what a node reports about tasks that it was not asked for.
   *
   * @param hosts from the nodes' last heartbeats
   */
  public StatsReport report(
      Map<NodeId, NodeSample> samples, Map<NodeId, HostReport> hosts, Instant now) {
    Map<NodeId, NodeStats.Paths> paths = OverlayPaths.statuses(state, hosts);
    StatsReport.Builder report = StatsReport.newBuilder().setAt(Durations.toWire(now));
    Map<ServiceId, UsageTotal> byService = new HashMap<>();
    List<TaskUsage> listed = new ArrayList<>();
    tasks.forEach((id, running) -> {
      Node node = state.nodes().find(id).orElseThrow();
      NodeSample sample = samples.getOrDefault(id, idle(node));
      UsageTotal total = new UsageTotal();
      for (Task task : running) {
        Optional<ResourceAmount> usage =
            Optional.ofNullable(sample.usage().get(task.id().value()))
                .map(sent -> UsageTotal.amount(sent.getNanoCpus(), sent.getMemoryBytes()));
        total.add(task, usage);
        byService.computeIfAbsent(task.serviceId(), key -> new UsageTotal()).add(task, usage);
        if (request.getTasks()) {
          listed.add(
              new TaskUsage(task, usage, sample.health().getOrDefault(task.id().value(), "")));
        }
      }
      NodeStats.Builder stats =
          node(node, sample, total).setPaths(paths.getOrDefault(id, NodeStats.Paths.UNCHECKED));
      HostReport host = hosts.getOrDefault(id, HostReport.getDefaultInstance());
      if (node.isReady() && host.hasMemory()) {
        stats.setHostMemory(host.getMemory());
      }
      report.addNodes(stats);
    });
    state.services().stream()
        .filter(service -> selects(service.id()))
        .filter(service -> request.getNodeIdsCount() == 0 || byService.containsKey(service.id()))
        .sorted(Comparator.comparing(Service::name))
        .forEach(service ->
            report.addServices(
                service(service, byService.getOrDefault(service.id(), new UsageTotal()))));
    listed.sort(
        Comparator.comparing(
            TaskUsage::task,
            Comparator.comparing(StatsQuery::serviceName).thenComparing(Task::slot)));
    listed.forEach(each -> report.addTasks(task(each)));
    return report.build();
  }

  private static NodeSample idle(Node node) {
    return node.isDown()
        ? NodeSample.missing(NodeStats.Status.UNAVAILABLE, "the node is down")
        : NodeSample.of(Map.of());
  }

  private NodeStats.Builder node(Node node, NodeSample sample, UsageTotal total) {
    NodeStats.Builder stats =
        NodeStats.newBuilder()
            .setId(node.id().value())
            .setName(node.name())
            .setStatus(sample.status())
            .setMessage(sample.message())
            .setTasks(total.tasks())
            .setSampledTasks(total.sampled())
            .setReserved(total.reserved())
            .setCapacity(UsageTotal.amount(node.description().getResources()));
    if (sample.status() == NodeStats.Status.OK && !request.getHealth()) {
      total.usage().ifPresent(stats::setUsage);
      if (total.sampled() < total.tasks()) {
        stats.setMessage(
            "%d of %d tasks were not measured: they just stopped, or their runtime gave no data"
                .formatted(total.tasks() - total.sampled(), total.tasks()));
      }
    }
    return stats;
  }

  private static ServiceStats service(Service service, UsageTotal total) {
    ServiceStats.Builder stats =
        ServiceStats.newBuilder()
            .setId(service.id().value())
            .setName(service.name())
            .setTasks(total.tasks())
            .setSampledTasks(total.sampled())
            .setReserved(total.reserved())
            .setLimit(total.limit());
    total.usage().ifPresent(stats::setUsage);
    return stats.build();
  }

  private static TaskStats task(TaskUsage listed) {
    Task task = listed.task();
    TaskStats.Builder stats =
        TaskStats.newBuilder()
            .setId(task.id().value())
            .setName(serviceName(task) + "." + task.slot())
            .setServiceId(task.serviceId().value())
            .setNodeId(task.node().value());
    listed.usage().ifPresent(stats::setUsage);
    if (listed.health().matches("starting|healthy|unhealthy")) {
      stats.setHealth(listed.health());
    }
    return stats.build();
  }

  private static String serviceName(Task task) {
    return task.template().service().getName();
  }
}

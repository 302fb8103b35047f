package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.DeployJsonMappings;
import dev.swarm.cli.json.NodeJsonMappings;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.core.progress.PolledService;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Asks the leader for the progress of services, also during an election. Not thread-safe. */
public final class ServiceProgressReader {
  private final CommandContext context;
  private final DaemonPoller poller;

  /** The services of a leader that does not report progress, by ID. */
  private final Map<String, PolledService> polled = new HashMap<>();

  /** The rollout that the first poll after each change found, and that later polls ask about. */
  private final Map<Awaited, Long> rollouts = new HashMap<>();

  private record Awaited(String service, long since) {}

  public ServiceProgressReader(CommandContext context, DaemonPoller poller) {
    this.context = context;
    this.poller = poller;
  }

  /** Returns empty if the service was removed. */
  public Optional<ServiceProgress> read(ServiceProgressRequest request) throws IOException {
    String id = request.getServiceId();
    try {
      return Optional.of(
          polled.containsKey(id) ? poller.retry(() -> compute(request)) : ask(request));
    } catch (DaemonErrorException e) {
      if (e.isUnsupported() && polled.putIfAbsent(id, new PolledService()) == null) {
        return read(request);
      }
      if (e.notFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private ServiceProgress ask(ServiceProgressRequest request) throws IOException {
    RequestTarget target =
        RequestTarget.of("services", request.getServiceId(), "progress")
            .with("goal", request.getGoal().name())
            .with("since", Long.toUnsignedString(request.getSince()))
            .with("rollback", Boolean.toString(request.getExpectsRollback()))
            .with("crashLoop", Boolean.toString(request.getFailsOnCrashLoop()));
    if (request.getHasTimeout()) {
      target = target.with("hasTimeout", "true");
    }
    Awaited change = new Awaited(request.getServiceId(), request.getSince());
    long rollout = rollouts.getOrDefault(change, 0L);
    ServiceProgress progress =
        DeployJsonMappings.SERVICE_PROGRESS.readResponse(
            ServiceProgress.class,
            poller.get(
                rollout == 0 ? target : target.with("rollout", Long.toUnsignedString(rollout))));
    if (progress.hasRollout()) {
      rollouts.put(change, progress.getRollout().getId());
    }
    return progress;
  }

  private ServiceProgress compute(ServiceProgressRequest request) throws IOException {
    ObjectNode filters = Json.object();
    CommandContext.filter(filters, "service", request.getServiceId());
    List<Task> all = tasks(filters);
    CommandContext.filter(filters, "_up-to-date", "true");
    var poll =
        new PolledService.Poll(
            all,
            tasks(filters),
            NodeJsonMappings.NODE.readResponses(
                Node.class, context.api().get(RequestTarget.of("nodes"))),
            ServiceJsonMappings.SERVICE.readResponse(
                Service.class, context.service(request.getServiceId())));
    return polled
        .computeIfAbsent(request.getServiceId(), _ -> new PolledService())
        .progress(request, poll, poller.now());
  }

  private List<Task> tasks(ObjectNode filters) throws IOException {
    return TaskJsonMappings.TASK.readResponses(
        Task.class, context.api().get(CommandContext.filtered(RequestTarget.of("tasks"), filters)));
  }
}

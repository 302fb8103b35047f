package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.RollBackStackResponse;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Remembers the task specs that a deploy found and wrote, to recognize other clients' changes. */
final class ChangeTrackingStackCluster extends RemoteStackCluster {
  private final Map<String, TaskSpec> expected = new HashMap<>();
  private final DataPrompt prompt;

  ChangeTrackingStackCluster(
      CommandContext context,
      String stack,
      Set<String> warned,
      List<Service> before,
      DataPrompt prompt) {
    super(context, stack, warned);
    this.prompt = prompt;
    before.forEach(this::expect);
  }

  private void expect(Service service) {
    expected.put(service.name(), service.spec().getTask());
  }

  @Override
  public List<Service> changedByOthers() {
    return services().stream()
        .filter(service -> !service.spec().getTask().equals(expected.get(service.name())))
        .toList();
  }

  @Override
  public Service create(ServiceSpec spec) throws RejectedException {
    return written(super.create(spec));
  }

  @Override
  public Service update(Service old, ServiceSpec spec) throws RejectedException {
    return written(super.update(old, spec));
  }

  @Override
  JsonNode sendUpdate(RequestTarget target, DataPrompt.Sender<JsonNode> sender) throws IOException {
    return prompt.sendSpec(target, sender);
  }

  /** Reads the spec back, because the managers complete it. */
  private Service written(Service service) {
    service(service.name()).ifPresent(this::expect);
    return service;
  }

  @Override
  public RollBackStackResponse rollBack(long revision) throws RejectedException {
    RollBackStackResponse restored = super.rollBack(revision);
    services().forEach(this::expect);
    return restored;
  }
}

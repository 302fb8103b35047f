package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.SpecSupportValidator;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.SystemService;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RecordRevisionResponse;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The dry run of a {@link RemoteStackCluster}: it remembers changes instead of sending them. */
final class RemoteStackPreview extends RemoteStackCluster {
  private final Map<String, Service> services = new TreeMap<>();
  private final Map<String, String> dataIds = new HashMap<>();

  private final WhatIfRequest.Builder changes = WhatIfRequest.newBuilder();

  RemoteStackPreview(CommandContext context, String stack, Set<String> warned) {
    super(context, stack, warned);
    super.services().forEach(service -> services.put(service.name(), service));
  }

  /** Returns the changes so far, for the managers to simulate. */
  WhatIfRequest changes() {
    return changes.build();
  }

  @Override
  public List<Service> services() {
    return List.copyOf(services.values());
  }

  @Override
  public Optional<Service> service(String name) {
    return Optional.ofNullable(services.get(name));
  }

  @Override
  public Optional<String> dataId(DataKind kind, String name) {
    return Optional.ofNullable(dataIds.get(kind + name)).or(() -> super.dataId(kind, name));
  }

  @Override
  public void createNetwork(NetworkSpec spec) {
    networkIds.put(spec.getAnnotations().getName(), spec.getAnnotations().getName());
    changes.addNetworks(spec);
  }

  @Override
  public ApplyDataResponse applyData(ApplyDataRequest request) throws RejectedException {
    ApplyDataResponse preview = super.applyData(request.toBuilder().setDryRun(true).build());
    if (!preview.getId().isEmpty()) {
      return preview;
    }
    boolean secret = request.hasSecret();
    String name =
        (secret ? request.getSecret().getAnnotations() : request.getConfig().getAnnotations())
            .getName();
    var _ = secret ? changes.addSecrets(name) : changes.addConfigs(name);
    String key = (secret ? DataKind.DATA_KIND_SECRET : DataKind.DATA_KIND_CONFIG) + name;
    dataIds.put(key, key);
    return preview.toBuilder().setId(key).build();
  }

  @Override
  public Service create(ServiceSpec spec) throws RejectedException {
    return update(
        Service.create(
            ServiceId.NONE, ServiceSpec.getDefaultInstance(), Endpoint.getDefaultInstance(), 0),
        spec);
  }

  @Override
  public Service update(Service old, ServiceSpec spec) throws RejectedException {
    Service next =
        StackRequests.orRejected(() -> {
          SpecSupportValidator.require(context, spec, old.spec());
          return old.withSpec(spec, Endpoint.getDefaultInstance(), 0, Optional.empty());
        });
    changes.addServices(spec);
    services.put(next.name(), next);
    return next;
  }

  @Override
  public void remove(Service service) throws RejectedException {
    if (service.isSystem()) {
      throw new RejectedException(Rejection.invalid(SystemService.removalRefusal(service.name())));
    }
    changes.addRemoveServices(service.id().value());
    services.remove(service.name());
  }

  @Override
  public RecordRevisionResponse record(RecordRevisionRequest request) {
    return RecordRevisionResponse.getDefaultInstance();
  }
}

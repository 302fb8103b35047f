package dev.swarm.core.loop.whatif;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.Networks;
import dev.swarm.core.control.network.NetworkControl;
import dev.swarm.core.control.secret.ConfigControl;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.RejectedObject;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.Version;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Proposed changes to services and to the objects that they use.
 *
 * @param secrets the names of new secrets, or of secrets that get a new version
 * @param configs likewise for configs
 * @param services each spec updates the service with its name, or creates the service
 * @param planned the changes of a dry run, which replace the requests for all of the above
 */
record Deployment(
    List<NetworkSpec> networks,
    List<String> secrets,
    List<String> configs,
    List<ServiceId> removed,
    List<ServiceSpec> services,
    Optional<List<Change>> planned) {
  static final Deployment NONE =
      new Deployment(List.of(), List.of(), List.of(), List.of(), List.of(), Optional.empty());

  /** Stands for the data of a secret or config, which affects no controller. */
  private static final ByteString DATA = ByteString.copyFromUtf8("simulated");

  Set<String> serviceNames() {
    return services.stream()
        .map(spec -> spec.getAnnotations().getName())
        .collect(Collectors.toSet());
  }

  /** Submits the changes in the order of a stack deploy, and skips those that are rejected. */
  void applyTo(Simulation simulation, Consumer<RejectedObject> errors) {
    if (planned.isPresent()) {
      simulation.apply(planned.get());
      return;
    }
    for (ServiceId id : removed) {
      String name = simulation.snapshot().services().find(id).map(Service::name).orElse(id.value());
      RemoveServiceRequest request =
          RemoveServiceRequest.newBuilder().setServiceId(id.value()).build();
      simulation
          .submit(ServiceControl.remove(request))
          .ifPresent(why -> errors.accept(rejected("service", name, why)));
    }
    for (NetworkSpec spec : networks) {
      simulation
          .submit(NetworkControl.create(CreateNetworkRequest.newBuilder().setSpec(spec).build()))
          .ifPresent(
              why -> errors.accept(rejected("network", spec.getAnnotations().getName(), why)));
    }
    for (String name : secrets) {
      putSecret(simulation, name).ifPresent(why -> errors.accept(rejected("secret", name, why)));
    }
    for (String name : configs) {
      putConfig(simulation, name).ifPresent(why -> errors.accept(rejected("config", name, why)));
    }
    for (ServiceSpec spec : services) {
      putService(simulation, spec)
          .ifPresent(
              why -> errors.accept(rejected("service", spec.getAnnotations().getName(), why)));
    }
  }

  static RejectedObject rejected(String kind, String name, Rejection why) {
    return RejectedObject.newBuilder()
        .setKind(kind)
        .setName(name)
        .setMessage(why.message())
        .build();
  }

  private static Optional<Rejection> putSecret(Simulation simulation, String name) {
    idOf(simulation.snapshot().secrets(), name)
        .ifPresent(old -> simulation.apply(List.of(new Change.RemoveSecret(old))));
    CreateSecretRequest.Builder request = CreateSecretRequest.newBuilder();
    request.getSpecBuilder().setData(DATA).getAnnotationsBuilder().setName(name);
    return simulation.submit(SecretControl.create(request.build()));
  }

  private static Optional<Rejection> putConfig(Simulation simulation, String name) {
    idOf(simulation.snapshot().configs(), name)
        .ifPresent(old -> simulation.apply(List.of(new Change.RemoveConfig(old))));
    CreateConfigRequest.Builder request = CreateConfigRequest.newBuilder();
    request.getSpecBuilder().setData(DATA).getAnnotationsBuilder().setName(name);
    return simulation.submit(ConfigControl.create(request.build()));
  }

  private Optional<Rejection> putService(Simulation simulation, ServiceSpec proposed) {
    Snapshot snapshot = simulation.snapshot();
    Optional<Service> old = snapshot.serviceNamed(proposed.getAnnotations().getName());
    TaskSpec stored = old.map(each -> each.spec().getTask()).orElse(TaskSpec.getDefaultInstance());
    ServiceSpec.Builder spec = proposed.toBuilder();
    if (spec.hasTask()) {
      resolveNetworks(spec.getTaskBuilder(), stored, snapshot);
      complete(spec.getTaskBuilder(), stored.getContainer(), snapshot);
    }
    if (old.isEmpty()) {
      return simulation.submit(
          ServiceControl.create(CreateServiceRequest.newBuilder().setSpec(spec).build()));
    }
    return simulation.submit(
        ServiceControl.update(
            UpdateServiceRequest.newBuilder()
                .setServiceId(old.get().id().value())
                .setServiceVersion(Version.newBuilder().setIndex(old.get().meta().version()))
                .setSpec(spec)
                .build()));
  }

  /**
   * Replaces network names with IDs, as the Engine API does. The gRPC API stores names, so a target
   * that the service already has is kept: changing it would predict a restart.
   */
  private static void resolveNetworks(TaskSpec.Builder task, TaskSpec stored, Snapshot snapshot) {
    for (NetworkAttachmentConfig.Builder attachment : task.getNetworksBuilderList()) {
      String target = attachment.getTarget();
      if (stored.getNetworksList().stream().noneMatch(old -> old.getTarget().equals(target))) {
        Networks.find(target, snapshot).ifPresent(network -> attachment.setTarget(network.id()));
      }
    }
  }

  /** Fills in omitted or new secret and config IDs, and the stored registry credentials. */
  private void complete(TaskSpec.Builder task, ContainerSpec stored, Snapshot snapshot) {
    for (var reference : TaskFiles.editSecrets(task)) {
      if (reference.getSecretId().isEmpty() || secrets.contains(reference.getSecretName())) {
        idOf(snapshot.secrets(), reference.getSecretName()).ifPresent(reference::setSecretId);
      }
    }
    for (var reference : TaskFiles.editConfigs(task)) {
      if (reference.getConfigId().isEmpty() || configs.contains(reference.getConfigName())) {
        idOf(snapshot.configs(), reference.getConfigName()).ifPresent(reference::setConfigId);
      }
    }
    if (stored.hasPullOptions() && task.hasContainer() && !task.getContainer().hasPullOptions()) {
      task.getContainerBuilder().setPullOptions(stored.getPullOptions());
    }
  }

  private static <T extends Payload<T>> Optional<String> idOf(Table<String, T> all, String name) {
    return all.stream().filter(each -> each.name().equals(name)).map(Payload::id).findAny();
  }
}

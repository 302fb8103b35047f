package dev.swarm.core.stage;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.FixedAddress;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.EndpointSpec;
import docker.swarmkit.v1.GlobalJob;
import docker.swarmkit.v1.GlobalService;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ReplicatedJob;
import docker.swarmkit.v1.ReplicatedService;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.time.Duration;
import java.util.function.Consumer;

/** Shorthand builders for service specs in tests. */
public final class ServiceSpecFixtures {
  private ServiceSpecFixtures() {}

  public static ServiceSpec replicated(String name, int replicas) {
    return ServiceSpec.newBuilder()
        .setAnnotations(Annotations.newBuilder().setName(name))
        .setTask(TaskSpec.newBuilder().setContainer(ContainerSpec.newBuilder().setImage("one")))
        .setReplicated(ReplicatedService.newBuilder().setReplicas(replicas))
        .build();
  }

  public static ServiceSpec global(String name) {
    return replicated(name, 0).toBuilder().setGlobal(GlobalService.getDefaultInstance()).build();
  }

  public static ServiceSpec job(String name, int completions, int concurrent) {
    return replicated(name, 0).toBuilder()
        .setReplicatedJob(
            ReplicatedJob.newBuilder()
                .setTotalCompletions(completions)
                .setMaxConcurrent(concurrent))
        .build();
  }

  public static ServiceSpec globalJob(String name) {
    return replicated(name, 0).toBuilder().setGlobalJob(GlobalJob.getDefaultInstance()).build();
  }

  public static ServiceSpec with(ServiceSpec spec, Consumer<ServiceSpec.Builder> change) {
    ServiceSpec.Builder builder = spec.toBuilder();
    change.accept(builder);
    return builder.build();
  }

  public static ServiceSpec image(ServiceSpec spec, String image) {
    return with(spec, s -> s.getTaskBuilder().getContainerBuilder().setImage(image));
  }

  public static ServiceSpec replicas(ServiceSpec spec, int replicas) {
    return with(spec, s -> s.getReplicatedBuilder().setReplicas(replicas));
  }

  public static ServiceSpec cpus(ServiceSpec spec, long cpus) {
    return with(
        spec,
        s ->
            s.getTaskBuilder()
                .getResourcesBuilder()
                .getReservationsBuilder()
                .setNanoCpus(cpus * 1_000_000_000));
  }

  public static ServiceSpec port(ServiceSpec spec, int port) {
    return with(
        spec,
        s ->
            s.setEndpoint(
                EndpointSpec.newBuilder()
                    .addPorts(
                        PortConfig.newBuilder()
                            .setTargetPort(80)
                            .setPublishedPort(port)
                            .setPublishMode(PortConfig.PublishMode.HOST))));
  }

  public static ServiceSpec meshPort(ServiceSpec spec, int port) {
    return with(
        spec,
        s ->
            s.getEndpointBuilder()
                .addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(port)));
  }

  public static ServiceSpec network(ServiceSpec spec, String target) {
    return with(spec, s -> s.getTaskBuilder().addNetworksBuilder().setTarget(target));
  }

  /** Attaches the service to one network only, with a fixed address. */
  public static ServiceSpec fixedAddress(ServiceSpec spec, String network, String address) {
    return with(
        spec,
        builder ->
            builder
                .getTaskBuilder()
                .clearNetworks()
                .addNetworksBuilder()
                .setTarget(network)
                .putDriverAttachmentOpts(FixedAddress.OPTION, address));
  }

  public static ServiceSpec constraint(ServiceSpec spec, String constraint) {
    return with(spec, s -> s.getTaskBuilder().getPlacementBuilder().addConstraints(constraint));
  }

  public static ServiceSpec restart(ServiceSpec spec, RestartCondition condition, Duration delay) {
    return with(
        spec,
        s ->
            s.getTaskBuilder()
                .setRestart(
                    RestartPolicy.newBuilder()
                        .setCondition(condition)
                        .setDelay(Durations.toWire(delay))));
  }

  public static ServiceSpec attempts(ServiceSpec spec, long max, Duration window) {
    return with(
        spec,
        s ->
            s.getTaskBuilder()
                .getRestartBuilder()
                .setMaxAttempts(max)
                .setWindow(Durations.toWire(window)));
  }

  public static ServiceSpec update(ServiceSpec spec, Consumer<UpdateConfig.Builder> change) {
    return with(spec, s -> change.accept(s.getUpdateBuilder()));
  }

  public static ServiceSpec label(ServiceSpec spec, String key, String value) {
    return with(spec, s -> s.getAnnotationsBuilder().putLabels(key, value));
  }

  public static ServiceSpec volume(ServiceSpec spec, String name) {
    return mount(spec, Mount.Type.VOLUME, name);
  }

  /** Mounts each volume under its own name. */
  public static ServiceSpec volumes(ServiceSpec spec, String... names) {
    ServiceSpec.Builder all = spec.toBuilder();
    for (String name : names) {
      all.getTaskBuilder()
          .getContainerBuilder()
          .addMountsBuilder()
          .setType(Mount.Type.VOLUME)
          .setSource(name)
          .setTarget("/" + name);
    }
    return all.build();
  }

  public static ServiceSpec bind(ServiceSpec spec, String path) {
    return mount(spec, Mount.Type.BIND, path);
  }

  private static ServiceSpec mount(ServiceSpec spec, Mount.Type type, String source) {
    return with(
        spec,
        s ->
            s.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(type)
                .setSource(source)
                .setTarget("/data"));
  }

  public static ServiceSpec stopGrace(ServiceSpec spec, Duration grace) {
    return with(
        spec,
        s -> s.getTaskBuilder().getContainerBuilder().setStopGracePeriod(Durations.toWire(grace)));
  }
}

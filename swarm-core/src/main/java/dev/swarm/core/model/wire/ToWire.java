package dev.swarm.core.model.wire;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Claim;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.KeptMounts;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.DiscreteGenericResource;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.GenericResource;
import docker.swarmkit.v1.NamedGenericResource;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Converts model objects to SwarmKit's protobuf messages. */
public final class ToWire {
  private ToWire() {}

  public static docker.swarmkit.v1.Meta meta(Meta meta) {
    return docker.swarmkit.v1.Meta.newBuilder()
        .setVersion(version(meta.version()))
        .setCreatedAt(Durations.toWire(meta.createdAt()))
        .setUpdatedAt(Durations.toWire(meta.updatedAt()))
        .build();
  }

  public static Version version(long index) {
    return Version.newBuilder().setIndex(index).build();
  }

  public static docker.swarmkit.v1.Cluster cluster(Cluster cluster) {
    return cluster.object().toBuilder().setId(cluster.id()).setMeta(meta(cluster.meta())).build();
  }

  public static docker.swarmkit.v1.Network network(Network network) {
    return network.object().toBuilder().setId(network.id()).setMeta(meta(network.meta())).build();
  }

  /** Converts a secret for a worker or client, without the digests of its revoked values. */
  public static docker.swarmkit.v1.Secret secret(Secret secret) {
    docker.swarmkit.v1.Secret stored = storedSecret(secret);
    return stored.getDataVersion().hasRevokedValues()
        ? stored.toBuilder()
            .setDataVersion(stored.getDataVersion().toBuilder().clearRevokedValues())
            .build()
        : stored;
  }

  /** Converts a secret for the Raft log. */
  public static docker.swarmkit.v1.Secret storedSecret(Secret secret) {
    return secret.object().toBuilder().setId(secret.id()).setMeta(meta(secret.meta())).build();
  }

  public static docker.swarmkit.v1.Config config(Config config) {
    return config.object().toBuilder().setId(config.id()).setMeta(meta(config.meta())).build();
  }

  public static docker.swarmkit.v1.Node node(Node node) {
    docker.swarmkit.v1.Node.Builder wire =
        docker.swarmkit.v1.Node.newBuilder()
            .setId(node.id().value())
            .setMeta(meta(node.meta()))
            .setSpec(node.spec())
            .setStatus(status(node.status()))
            .setCertificate(node.certificate())
            .setRole(node.role());
    if (!node.description().equals(node.description().getDefaultInstanceForType())) {
      wire.setDescription(node.description());
    }
    for (Attachment attachment : node.networks()) {
      wire.addAttachments(
          NetworkAttachment.newBuilder()
              .setNetwork(docker.swarmkit.v1.Network.newBuilder().setId(attachment.network()))
              .addAllAddresses(attachment.addresses()));
    }
    return wire.build();
  }

  /**
   * Converts a node for agents, with the full network objects in its attachments.
   *
   * @param networks looks up a network by ID
   */
  public static docker.swarmkit.v1.Node node(
      Node node, Function<String, Optional<Network>> networks) {
    return node.networks().isEmpty()
        ? node(node)
        : node(node).toBuilder()
            .clearAttachments()
            .addAllAttachments(attachments(node.networks(), List.of(), networks, ToWire::network))
            .build();
  }

  private static NodeStatus status(Node.Status status) {
    NodeStatus.State state =
        switch (status.state()) {
          case UNKNOWN -> NodeStatus.State.UNKNOWN;
          case DOWN -> NodeStatus.State.DOWN;
          case READY -> NodeStatus.State.READY;
          case DISCONNECTED -> NodeStatus.State.DISCONNECTED;
        };
    return NodeStatus.newBuilder()
        .setState(state)
        .setMessage(status.message())
        .setAddr(status.addr())
        .build();
  }

  public static docker.swarmkit.v1.Service service(Service service) {
    docker.swarmkit.v1.Service.Builder wire =
        docker.swarmkit.v1.Service.newBuilder()
            .setId(service.id().value())
            .setMeta(meta(service.meta()))
            .setSpec(service.spec())
            .setSpecVersion(version(service.specVersion()))
            .setEndpoint(service.endpoint());
    service.previous().ifPresent(wire::setPreviousSpec);
    service.updateStatus().ifPresent(wire::setUpdateStatus);
    service.job().ifPresent(wire::setJobStatus);
    return wire.build();
  }

  public static TaskState state(dev.swarm.core.model.TaskState state) {
    return java.util.Objects.requireNonNull(TaskState.forNumber(state.number()));
  }

  public static docker.swarmkit.v1.TaskStatus status(TaskStatus status) {
    docker.swarmkit.v1.TaskStatus.Builder wire =
        docker.swarmkit.v1.TaskStatus.newBuilder()
            .setTimestamp(Durations.toWire(status.at()))
            .setState(state(status.state()))
            .setMessage(status.message())
            .setErr(status.err());
    if (status.run() != TaskStatus.Run.NONE) {
      wire.setContainer(
          ContainerStatus.newBuilder()
              .setContainerId(status.run().containerId())
              .setPid(status.run().pid())
              .setExitCode(status.run().exitCode()));
      wire.setPortStatus(status.run().ports());
    }
    return wire.build();
  }

  /**
   * Converts a task for agents and API clients.
   *
   * @param networks looks up a network by ID
   */
  public static docker.swarmkit.v1.Task task(
      Task task, Function<String, Optional<Network>> networks) {
    return taskBuilder(task, networks, ToWire::network).build();
  }

  /**
   * Converts a task to a builder, so that the caller can add fields without copying the message.
   *
   * @param networks looks up a network by ID
   * @param converter converts a network; it may return the same message for many tasks
   */
  public static docker.swarmkit.v1.Task.Builder taskBuilder(
      Task task,
      Function<String, Optional<Network>> networks,
      Function<Network, docker.swarmkit.v1.Network> converter) {
    docker.swarmkit.v1.Task.Builder wire = withoutNetworks(task);
    return task.networks().isEmpty()
        ? wire
        : wire.addAllNetworks(
            attachments(
                task.networks(), task.template().spec().getNetworksList(), networks, converter));
  }

  /**
   * Converts network attachments to protobuf, each with its full network object and its aliases
   * from {@code configs}. Skips removed networks.
   */
  private static List<NetworkAttachment> attachments(
      List<Attachment> attachments,
      List<NetworkAttachmentConfig> configs,
      Function<String, Optional<Network>> networks,
      Function<Network, docker.swarmkit.v1.Network> converter) {
    List<NetworkAttachment> made = new ArrayList<>();
    for (Attachment attachment : attachments) {
      Optional<Network> found = networks.apply(attachment.network());
      if (found.isEmpty()) {
        continue;
      }
      Network network = found.get();
      NetworkAttachment.Builder wire =
          NetworkAttachment.newBuilder()
              .setNetwork(converter.apply(network))
              .addAllAddresses(attachment.addresses());
      for (NetworkAttachmentConfig config : configs) {
        // The proxy has hundreds of networks, so the cheaper condition comes first.
        if ((config.getAliasesCount() > 0 || config.getDriverAttachmentOptsCount() > 0)
            && network.isNamedBy(config.getTarget())) {
          wire.addAllAliases(config.getAliasesList());
          wire.putAllDriverAttachmentOpts(config.getDriverAttachmentOptsMap());
        }
      }
      made.add(wire.build());
    }
    return made;
  }

  private static docker.swarmkit.v1.Task.Builder withoutNetworks(Task task) {
    docker.swarmkit.v1.Task.Builder wire =
        docker.swarmkit.v1.Task.newBuilder()
            .setId(task.id().value())
            .setMeta(meta(task.meta()))
            .setSpec(KeptMounts.remove(task.template().spec()))
            .setSpecVersion(version(task.template().specVersion()))
            .setServiceId(task.serviceId().value())
            .setNodeId(task.node().value())
            .setServiceAnnotations(task.template().service())
            .setStatus(status(task.status()))
            .setDesiredState(state(task.desired()))
            .setEndpoint(task.template().endpoint());
    task.template().jobIteration().ifPresent(run -> wire.setJobIteration(version(run)));
    wire.setSlot(task.template().slotNumber(task.slot()));
    for (Claim claim : task.claims()) {
      wire.addAssignedGenericResources(claim(claim));
    }
    Driver logDriver = task.template().spec().getLogDriver();
    // Options without a name are for the engine's default driver.
    if (!logDriver.equals(Driver.getDefaultInstance())) {
      wire.setLogDriver(logDriver);
    }
    return wire;
  }

  private static GenericResource claim(Claim claim) {
    return claim.name().isEmpty()
        ? GenericResource.newBuilder()
            .setDiscreteResourceSpec(
                DiscreteGenericResource.newBuilder().setKind(claim.kind()).setValue(claim.count()))
            .build()
        : GenericResource.newBuilder()
            .setNamedResourceSpec(
                NamedGenericResource.newBuilder().setKind(claim.kind()).setValue(claim.name()))
            .build();
  }
}

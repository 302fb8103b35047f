package dev.swarm.manager.operation.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.control.service.RecordedVolumes;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.volume.VolumeClaims;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.orchestration.move.CopyChoices;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.orchestration.move.VolumeReport;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.v1.ComposeContainer;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/** Finds the copies of volumes in the cluster state and on the nodes. Blocks. */
record VolumeFinder(Requests state, AgentRequests agents, Clock clock) {
  private static final Duration TIME_LIMIT = Duration.ofSeconds(10);
  private static final Duration TIME_LIMIT_WITH_SIZES = Duration.ofMinutes(2);
  private static final int CONCURRENT_REQUESTS_MAX = 64;
  private static final int NAMED_NODES_MAX = 5;

  /** Returns the latest state. */
  Snapshot read() {
    return state.read().toCompletableFuture().join();
  }

  ListVolumesResponse list(Snapshot snapshot, ListVolumesRequest request) throws RejectedException {
    NodeId selected = VolumeControl.resolveNode(snapshot, request.getNode());
    if (request.getChoices()) {
      return choices(snapshot, request.getName(), selected);
    }
    long deadline =
        clock.nanoTime() + (request.getSizes() ? TIME_LIMIT_WITH_SIZES : TIME_LIMIT).toNanos();
    Map<NodeId, List<VolumeCopy>> reports = new ConcurrentHashMap<>();
    Set<String> warnings = new ConcurrentSkipListSet<>();
    Queue<ComposeContainer> containers = new ConcurrentLinkedQueue<>();
    Map<String, String> machines = new ConcurrentHashMap<>();
    AtomicBoolean holdsNames = new AtomicBoolean();
    Semaphore permits = new Semaphore(CONCURRENT_REQUESTS_MAX);
    for (Node node : snapshot.nodes().values()) {
      if (selected.isNone() || selected.equals(node.id())) {
        permits.acquireUninterruptibly();
        Duration left = Duration.ofNanos(Math.max(0, deadline - clock.nanoTime()));
        agents
            .ask(node.id(), VolumeProtocol.LIST, request, left)
            .whenComplete((answer, failure) -> {
              if (failure == null) {
                reports.put(node.id(), answer.getCopiesList());
                holdsNames.compareAndSet(false, answer.getHoldsNames());
                answer
                    .getMachinesMap()
                    .values()
                    .forEach(machine -> machines.put(node.idText(), machine));
                answer
                    .getComposeContainersList()
                    .forEach(
                        each -> containers.add(each.toBuilder().setNodeName(node.name()).build()));
              } else {
                warnings.add(
                    "node %s did not report its volumes: %s"
                        .formatted(node.name(), TransferBroker.explain(failure)));
              }
              permits.release();
            });
      }
    }
    permits.acquireUninterruptibly(CONCURRENT_REQUESTS_MAX);
    List<VolumeCopy> copies = VolumeReport.copies(snapshot, request.getName(), selected, reports);
    return describeProject(snapshot, request.getComposeProject())
        .addAllCopies(
            request.getOwners()
                ? withOwners(snapshot, request.getComposeProject(), copies)
                : copies)
        .putAllMachines(machines)
        .setHoldsNames(holdsNames.get())
        .addAllWarnings(warnings)
        .addAllComposeContainers(containers)
        .build();
  }

  private ListVolumesResponse choices(Snapshot snapshot, String name, NodeId node)
      throws RejectedException {
    Refuse.ifPresent(VolumeProtocol.nameProblem(name).map(Refuse::invalid));
    return ListVolumesResponse.newBuilder()
        .addAllResolutions(CopyChoices.resolutions(snapshot, name))
        .addAllDestinations(
            node.isNone() ? List.of() : CopyChoices.destinations(snapshot, name, node, clock.now()))
        .build();
  }

  private static List<VolumeCopy> withOwners(
      Snapshot snapshot, String project, List<VolumeCopy> copies) {
    VolumeClaims claims = new VolumeClaims(snapshot);
    return copies.stream()
        .map(copy ->
            copy.toBuilder()
                .setOtherOwner(claims.otherOwner(project, copy.getName()).orElse(""))
                .build())
        .toList();
  }

  private ListVolumesResponse.Builder describeProject(Snapshot snapshot, String project) {
    ListVolumesResponse.Builder response = ListVolumesResponse.newBuilder();
    if (!project.isEmpty()) {
      response.setProject(
          RecordedVolumes.withoutExternal(snapshot, ProjectControl.find(snapshot, project)));
      response.setNow(Durations.toWire(clock.now()));
      ProjectControl.paths(snapshot, project)
          .all()
          .forEach(path ->
              response
                  .addHostPathsBuilder()
                  .setPath(path.getPath())
                  .addAllUses(path.getUsesList()));
    }
    return response;
  }

  /** Returns the copy on the given node, or else the only current copy, or else the only copy. */
  VolumeControl currentCopy(Snapshot snapshot, VolumeReference volume) throws RejectedException {
    List<NodeVolume> current =
        Volumes.named(snapshot, volume.getName()).stream().filter(NodeVolume::isLatest).toList();
    VolumeControl copy =
        volume.getNode().isEmpty() && current.size() == 1
            ? new VolumeControl(volume.getName(), current.getFirst().node())
            : onlyCopy(snapshot, volume);
    if (!volume.getNode().isEmpty() && isMissing(snapshot, copy)) {
      throw new RejectedException(
          Refuse.missing(
              "volume %s not found on node %s"
                  .formatted(copy.name(), snapshot.nodeName(copy.node()))));
    }
    return copy;
  }

  /** Whether the copy is not recorded, and its node reports that it has none. */
  private boolean isMissing(Snapshot snapshot, VolumeControl copy) throws RejectedException {
    ListVolumesRequest request =
        ListVolumesRequest.newBuilder().setName(copy.name()).setNode(copy.node().value()).build();
    return Volumes.find(snapshot, copy.name(), copy.node()).isEmpty()
        && list(snapshot, request).equals(ListVolumesResponse.getDefaultInstance());
  }

  /** Rejects a request for a copy if only a cluster volume has the name. */
  void refuseClusterVolume(Snapshot snapshot, String name) throws RejectedException {
    if (ClusterVolumes.named(snapshot, name).isPresent()
        && list(snapshot, ListVolumesRequest.newBuilder().setName(name).build()).getCopiesCount()
            == 0) {
      throw new RejectedException(
          Refuse.precondition(
              "volume %s is a cluster volume, and this operation applies only to a node's copy of a volume; a cluster volume follows its tasks, and a task that mounts it can read or fill it"
                  .formatted(name)));
    }
  }

  /** Returns the copy on the given node, which need not exist, or else the only copy. */
  VolumeControl onlyCopy(Snapshot snapshot, VolumeReference volume) throws RejectedException {
    String name = volume.getName();
    Optional<String> problem = VolumeProtocol.nameProblem(name);
    if (problem.isPresent()) {
      throw new RejectedException(Refuse.invalid(problem.get()));
    }
    refuseClusterVolume(snapshot, name);
    if (!volume.getNode().isEmpty()) {
      return new VolumeControl(name, VolumeControl.resolveNode(snapshot, volume.getNode()));
    }
    List<VolumeCopy> copies =
        list(snapshot, ListVolumesRequest.newBuilder().setName(name).build()).getCopiesList();
    if (copies.size() == 1) {
      return new VolumeControl(name, new NodeId(copies.getFirst().getNodeId()));
    }
    List<String> nodes =
        copies.stream().limit(NAMED_NODES_MAX).map(VolumeCopy::getNodeName).toList();
    throw new RejectedException(
        copies.isEmpty()
            ? Refuse.notFound("volume", name)
            : Refuse.invalid(
                "volume %s exists on %d nodes, including %s; specify the node"
                    .formatted(name, copies.size(), String.join(", ", nodes))));
  }
}

package dev.swarm.core.store;

import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.v1.BackupData;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Instant;
import java.util.List;
import java.util.Random;

/**
 * A random Raft log about services with volumes and host paths. The entries depend only on the
 * seed, never on the state or on a controller. {@link FrozenReplayTest} has their digests, so do
 * not change them.
 */
final class ReplayedHistory {
  private static final List<TaskState> REPORTS =
      List.of(
          TaskState.STARTING,
          TaskState.RUNNING,
          TaskState.RUNNING,
          TaskState.RUNNING,
          TaskState.COMPLETE,
          TaskState.FAILED,
          TaskState.SHUTDOWN,
          TaskState.ORPHANED);

  private final Random random;
  private Snapshot state = Snapshot.EMPTY;
  private int tasks;

  ReplayedHistory(long seed, int level) {
    random = new Random(seed);
    setLevel(level);
  }

  Snapshot state() {
    return state;
  }

  void setLevel(int level) {
    var object = docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(level).build();
    apply(List.of(new Change.PutCluster(new Cluster("cluster", Meta.NONE, object))));
  }

  void next() {
    apply(
        switch (random.nextInt(24)) {
          case 0, 1, 2, 3 -> List.of(new Change.PutNode(node()));
          case 4 -> List.of(new Change.RemoveNode(nodeId()));
          case 5, 6, 7 -> List.of(new Change.PutService(service()));
          case 8 -> List.of(new Change.RemoveService(serviceId()));
          case 9 -> List.of(restoredPath());
          case 10 -> List.of(new Change.RemoveTask(recentTask()));
          case 11, 12 ->
              List.of(
                  Change.AdvanceTask.desire(
                      recentTask(), pick(List.of(TaskState.SHUTDOWN, TaskState.REMOVE))));
          case 13, 14, 15, 16 -> assignedTask();
          default ->
              List.of(
                  Change.AdvanceTask.report(
                      recentTask(), TaskStatus.of(pick(REPORTS), state.at(), "reported")));
        });
  }

  private void apply(List<Change> changes) {
    long index = state.index() + 1;
    state = state.apply(index, Instant.ofEpochSecond(1_700_000_000 + index), changes).snapshot();
  }

  private Node node() {
    NodeId id = nodeId();
    NodeDescription.Builder description = NodeDescription.newBuilder().setHostname(id.value());
    if (random.nextInt(6) == 0) {
      description.getEngineBuilder().addVolumesBuilder().setName("data").setType("nfs");
    }
    var availability =
        random.nextInt(5) == 0 ? NodeSpec.Availability.DRAIN : NodeSpec.Availability.ACTIVE;
    Node.State status = random.nextInt(4) == 0 ? Node.State.DOWN : Node.State.READY;
    return new Node(
        id,
        Meta.NONE,
        NodeSpec.newBuilder().setAvailability(availability).build(),
        description.build(),
        new Node.Status(status, "", "", state.at()),
        Certificate.getDefaultInstance(),
        NodeRole.WORKER);
  }

  private Service service() {
    ServiceId id = serviceId();
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(id.value()).putLabels(StackLabel.KEY, "shop");
    if (random.nextInt(4) > 0) {
      spec.getAnnotationsBuilder().putLabels(ProjectLabels.PROJECT, "shop");
    }
    spec.getReplicatedBuilder().setReplicas(1 + random.nextInt(2));
    if (random.nextInt(3) == 0) {
      spec.getTaskBuilder()
          .getPlacementBuilder()
          .addConstraints("node.hostname" + pick(List.of("==", "!=")) + nodeId().value());
    }
    if (random.nextInt(8) == 0) {
      spec.getAnnotationsBuilder().putLabels(EmbeddedService.SHARDED, "true");
      spec.getTaskBuilder().getGenericBuilder().setKind("embedded");
    } else {
      var container = spec.getTaskBuilder().getContainerBuilder().setImage("app");
      container
          .addMountsBuilder()
          .setType(Mount.Type.VOLUME)
          .setSource(pick(List.of("data", "data", "data-{{.Task.Slot}}", "data-{{.Node.ID}}")))
          .setReadonly(random.nextInt(6) == 0);
      container
          .addMountsBuilder()
          .setType(Mount.Type.BIND)
          .setSource(path())
          .setReadonly(random.nextInt(4) == 0);
    }
    return Service.create(id, spec.build(), Endpoint.getDefaultInstance(), state.index() + 1);
  }

  private List<Change> assignedTask() {
    TaskId id = new TaskId("task" + tasks++);
    Slot slot = new Slot.Replica(random.nextInt(4) == 0 ? 2 : 1);
    NodeId leftOn = random.nextInt(3) == 0 ? nodeId() : NodeId.NONE;
    return List.of(
        new Change.CreateTask(id, serviceId(), slot, NodeId.NONE, TaskState.RUNNING, false),
        new Change.AssignTask(id, nodeId(), List.of(), List.of(), leftOn));
  }

  private Change restoredPath() {
    BackupData.Builder data = BackupData.newBuilder();
    data.getHeldPathBuilder()
        .setPath(path())
        .setFormerNodeId(nodeId().value())
        .setNodeId(nodeId().value());
    return new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, data.build()));
  }

  private String path() {
    return pick(List.of("/srv/shop", "/srv/shop/uploads", "/srv/logs"));
  }

  private TaskId recentTask() {
    return new TaskId("task" + (tasks - 1 - random.nextInt(3)));
  }

  private NodeId nodeId() {
    return new NodeId("node" + random.nextInt(3));
  }

  private ServiceId serviceId() {
    return new ServiceId("service" + random.nextInt(3));
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}

package dev.swarm.manager.bench;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.ImageWriter;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.Placement;
import docker.swarmkit.v1.ReplicatedService;
import docker.swarmkit.v1.ResourceRequirements;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Builds cluster states for benchmarks, and verifies their scheduling results. */
final class BenchmarkClusters {
  private static final Instant AT = Instant.ofEpochSecond(1_700_000_000);
  private static final int REPLICAS_A_SERVICE = 10_000;
  private static final long CPU = 1_000_000_000L;

  /** A placement constraint that half of the nodes satisfy. */
  static final String CONSTRAINT = "node.labels.half==a";

  private BenchmarkClusters() {}

  /** Builds a cluster with ready nodes, and services whose tasks are all unassigned. */
  static Snapshot pending(int tasks, int nodes, boolean constraint) {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      changes.add(new Change.PutNode(node(i, Math.ceilDiv(tasks * 4, nodes))));
    }
    int services = Math.ceilDiv(tasks, REPLICAS_A_SERVICE);
    for (int s = 0; s < services; s++) {
      int replicas = Math.min(REPLICAS_A_SERVICE, tasks - s * REPLICAS_A_SERVICE);
      Service service = service(s, replicas, constraint);
      changes.add(new Change.PutService(service));
      for (int r = 1; r <= replicas; r++) {
        changes.add(
            new Change.CreateTask(
                new TaskId(id('t', (long) s * REPLICAS_A_SERVICE + r)),
                service.id(),
                new Slot.Replica(r),
                NodeId.NONE,
                TaskState.RUNNING,
                false));
      }
    }
    return Snapshot.EMPTY.apply(1, AT, changes).snapshot();
  }

  /** Builds a cluster with one service whose replicas are all running. */
  static Snapshot running(int replicas, int nodes) {
    return running(1, replicas, nodes);
  }

  /** Builds a cluster with services of equal size whose replicas are all running. */
  static Snapshot running(int services, int replicas, int nodes) {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      changes.add(new Change.PutNode(node(i, Math.ceilDiv(services * replicas * 4, nodes))));
    }
    for (int s = 0; s < services; s++) {
      Service service = service(s, replicas, false);
      changes.add(new Change.PutService(service));
      for (int r = 1; r <= replicas; r++) {
        int number = s * replicas + r;
        TaskId id = new TaskId(id('t', number));
        changes.add(
            new Change.CreateTask(
                id, service.id(), new Slot.Replica(r), NodeId.NONE, TaskState.RUNNING, false));
        changes.add(new Change.AssignTask(id, new NodeId(id('n', number % nodes))));
        changes.add(
            Change.AdvanceTask.report(
                id, dev.swarm.core.model.TaskStatus.of(TaskState.RUNNING, AT, "started")));
      }
    }
    return Snapshot.EMPTY.apply(1, AT, changes).snapshot();
  }

  static byte[] image(Snapshot snapshot) {
    ByteString.Output out = ByteString.newOutput(1 << 20);
    try {
      ImageWriter.write(snapshot, out);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    return out.toByteString().toByteArray();
  }

  /** Returns a deterministic ID of 25 characters that looks random, like a real one. */
  static String id(char kind, long number) {
    // Sequential IDs collide in String.hashCode far more often than random ones.
    long mixed = (number + 1) * 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
    String digits = Long.toUnsignedString(mixed ^ (mixed >>> 32), 36);
    return kind + "0".repeat(24 - digits.length()) + digits;
  }

  private static Node node(int number, int cpus) {
    return new Node(
        new NodeId(id('n', number)),
        Meta.NONE,
        NodeSpec.newBuilder()
            .setAnnotations(Annotations.newBuilder().putLabels("half", number % 2 == 0 ? "a" : "b"))
            .setMembership(NodeSpec.Membership.ACCEPTED)
            .build(),
        NodeDescription.newBuilder()
            .setHostname("host-" + number)
            .setResources(
                Resources.newBuilder().setNanoCpus(cpus * CPU).setMemoryBytes((long) cpus << 30))
            .setEngine(EngineDescription.newBuilder().setEngineVersion("20.10.24"))
            .build(),
        new Node.Status(Node.State.READY, "", "10.0.0.1", AT),
        Certificate.getDefaultInstance(),
        NodeRole.WORKER);
  }

  private static Service service(int number, int replicas, boolean constraint) {
    ServiceSpec spec =
        ServiceSpec.newBuilder()
            .setAnnotations(Annotations.newBuilder().setName("service-" + number))
            .setTask(
                TaskSpec.newBuilder()
                    .setContainer(ContainerSpec.newBuilder().setImage("busybox"))
                    .setResources(
                        ResourceRequirements.newBuilder()
                            .setReservations(
                                Resources.newBuilder().setNanoCpus(CPU).setMemoryBytes(1 << 30)))
                    .setPlacement(
                        constraint
                            ? Placement.newBuilder().addConstraints(CONSTRAINT)
                            : Placement.newBuilder()))
            .setReplicated(ReplicatedService.newBuilder().setReplicas(replicas))
            .build();
    return Service.create(new ServiceId(id('s', number)), spec, Endpoint.getDefaultInstance(), 1);
  }

  /** Verifies that all tasks are on eligible nodes, evenly spread and within node capacity. */
  static void check(Snapshot snapshot, int tasks, boolean constraint) {
    Map<NodeId, Integer> counts = new HashMap<>();
    Map<NodeId, Long> cpus = new HashMap<>();
    for (Task task : snapshot.tasks().values()) {
      Node node = snapshot.nodes().find(task.node()).orElseThrow();
      require(task.state() == TaskState.ASSIGNED, "a task is not assigned");
      require(
          !constraint || node.spec().getAnnotations().getLabelsMap().get("half").equals("a"),
          "a constraint is violated");
      counts.merge(node.id(), 1, Integer::sum);
      long used = cpus.merge(node.id(), CPU, Long::sum);
      require(used <= node.description().getResources().getNanoCpus(), "a node is overcommitted");
    }
    require(snapshot.tasks().size() == tasks, "tasks are missing");
    int eligible = constraint ? Math.ceilDiv(snapshot.nodes().size(), 2) : snapshot.nodes().size();
    int most = counts.values().stream().mapToInt(n -> n).max().orElse(0);
    int least =
        counts.size() < eligible ? 0 : counts.values().stream().mapToInt(n -> n).min().orElse(0);
    require(most - least <= 1, "tasks are not spread: " + least + " to " + most);
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException(otherwise);
    }
  }
}

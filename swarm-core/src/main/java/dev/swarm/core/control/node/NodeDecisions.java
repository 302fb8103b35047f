package dev.swarm.core.control.node;

import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.SessionError;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.cluster.RootRotations;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.MassDown;
import dev.swarm.core.store.NodeTaskLimit;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.EndedTasks;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.Resources;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Builds the state changes that mark nodes Ready, Down, Disconnected or Unknown. */
public final class NodeDecisions {
  private static final String WITHOUT_ENGINE =
      "the container engine of this node does not respond: the node gets no new tasks until the"
          + " engine responds";

  /** Time for the dispatcher to notice and commit a heartbeat timeout. */
  private static final Duration VERDICT_MARGIN = Duration.ofSeconds(1);

  private NodeDecisions() {}

  /** The size limit for the node records of one batch in a Raft entry. */
  private static final int BYTES_PER_DECISION = 512 << 10;

  /** Caps CPU and memory above any real machine, so that sums cannot overflow. */
  private static final long NANO_CPUS_MAX = 1L << 53;

  private static final long MEMORY_BYTES_MAX = 1L << 60;

  /** Splits the nodes into batches that each fit into a Raft entry. */
  public static List<List<NodeId>> lots(Snapshot snapshot, List<NodeId> ids) {
    List<List<NodeId>> lots = new ArrayList<>();
    List<NodeId> batch = new ArrayList<>();
    int bytes = 0;
    for (NodeId id : ids) {
      bytes += snapshot.nodes().find(id).map(NodeDecisions::sizeOf).orElse(0);
      if (bytes > BYTES_PER_DECISION && !batch.isEmpty()) {
        lots.add(List.copyOf(batch));
        batch.clear();
        bytes = snapshot.nodes().find(id).map(NodeDecisions::sizeOf).orElse(0);
      }
      batch.add(id);
    }
    if (!batch.isEmpty()) {
      lots.add(List.copyOf(batch));
    }
    return lots;
  }

  private static int sizeOf(Node node) {
    return 1000
        + node.spec().getSerializedSize()
        + node.description().getSerializedSize()
        + node.certificate().getSerializedSize()
        + 100 * node.networks().size();
  }

  /**
   * Clamps the CPU and memory amounts that a node reported, and drops an invalid data path address.
   */
  private static NodeDescription sanitized(NodeDescription reported) {
    Resources resources = reported.getResources();
    long nanoCpus = Math.clamp(resources.getNanoCpus(), 0, NANO_CPUS_MAX);
    long memoryBytes = Math.clamp(resources.getMemoryBytes(), 0, MEMORY_BYTES_MAX);
    // Without a valid data path address, the connection's source address is used.
    boolean routable =
        IpAddress.parse(reported.getDataPathAddr()).filter(IpAddress::isHost).isPresent()
            || reported.getDataPathAddr().isEmpty();
    return routable
            && nanoCpus == resources.getNanoCpus()
            && memoryBytes == resources.getMemoryBytes()
        ? reported
        : reported.toBuilder()
            .setResources(resources.toBuilder().setNanoCpus(nanoCpus).setMemoryBytes(memoryBytes))
            .setDataPathAddr(routable ? reported.getDataPathAddr() : "")
            .build();
  }

  /** Marks a registering node Ready and stores its description. */
  public static Decision<Node> register(NodeId id, NodeDescription reported, String addr) {
    NodeDescription description = sanitized(reported);
    return (draft, context) -> {
      Node known = draft.nodes().get(id);
      if (known == null && !draft.holdsStill()) {
        return Verdict.reject(Rejection.notFound(AgentLink.UNKNOWN_NODE));
      }
      if (ReadmissionGate.refuses(draft, id)) {
        return Verdict.reject(Refuse.precondition(SessionError.readmissionOf(id.value())));
      }
      // An adoption's state may lack a worker that has just joined.
      Node node = known == null ? NodeAdmission.worker(id) : known;
      if (!draft.holdsStill() && !NodeTaskLimit.surplus(draft, node, 1).isEmpty()) {
        // The session's first message would exhaust the node's heap.
        return Verdict.reject(
            new Rejection(
                Rejection.Kind.UNAVAILABLE,
                "the leader is removing the tasks that this node cannot hold; try again shortly"));
      }
      Node described = node.withDescription(description);
      boolean continues = node.isReady() && node.lacksItsEngine() == described.lacksItsEngine();
      Instant since = continues ? node.status().since() : context.now();
      Node ready = RootRotations.reminded(readyAs(described, addr, since), draft);
      boolean same =
          node.isReady()
              && node.status().addr().equals(addr)
              && node.description().equals(description)
              && node.certificate().equals(ready.certificate());
      List<Change> changes = new ArrayList<>(same ? List.of() : List.of(new Change.PutNode(ready)));
      if (node.carriesOverlaysByGossip()
          && !ready.carriesOverlaysByGossip()
          && description.getFeatureLevel() > 0) {
        changes.addAll(withoutTraffic(draft.tasksOnInOrder(id), TaskReason.CONVERTING_ERROR));
      }
      String bootId = node.description().getBootId();
      if (!draft.holdsStill() && !bootId.isEmpty() && !bootId.equals(description.getBootId())) {
        if (node.isDown()) {
          changes.addAll(afterReboot(draft, id));
        }
        if (!description.getBootId().isEmpty()) {
          changes.addAll(
              withoutTraffic(
                  draft.tasksOnInOrder(id).filter(Task::holdsAddresses),
                  TaskReason.REBOOTED_ERROR));
        }
      }
      return Verdict.accept(
          changes, snapshot -> Objects.requireNonNullElse(snapshot.nodes().get(id), ready));
    };
  }

  /**
   * Takes tasks out of DNS and load balancing, because their node's conversion or reboot has ended
   * their containers. A task's state cannot go back, so an error marks it until its next report.
   */
  private static List<Change> withoutTraffic(Stream<Task> tasks, String error) {
    return tasks
        .filter(task -> task.state() == TaskState.RUNNING && task.template().spec().hasContainer())
        .<Change>map(task -> Change.AdvanceTask.report(task.id(), task.status().withErr(error)))
        .toList();
  }

  /**
   * Whether the leader must store a node's report about a task. After a reboot, a node repeats each
   * saved status until its engine answers, which does not mean that the container runs.
   */
  public static boolean changesStatus(Task task, TaskStatus reported) {
    TaskStatus stored = task.status();
    boolean predatesReboot =
        TaskReason.of(task) == TaskReason.Plain.REBOOTED
            && reported.state() == stored.state()
            && reported.message().equals(stored.message())
            && reported.run().equals(stored.run());
    return !predatesReboot && !stored.after(reported).equals(stored);
  }

  /**
   * Returns the changes that keep the stand-ins for a node that has rebooted, and so lost its
   * tasks. A job's task is exempt, because it may have completed before the reboot.
   */
  private static List<Change> afterReboot(Snapshot snapshot, NodeId node) {
    List<Change> changes = new ArrayList<>();
    for (Task task : snapshot.tasksOnInOrder(node).toList()) {
      Task newest = snapshot.tasksIn(task.serviceId(), task.slot()).getLast();
      if (task.desired() == TaskState.RUNNING
          && SlotAttempts.isStandIn(newest)
          && !snapshot.down().contains(newest.node())) {
        changes.add(
            Change.AdvanceTask.desire(task.id(), TaskState.SHUTDOWN, newest.attempt().cause()));
      }
    }
    return changes;
  }

  private static Node readyAs(Node node, String addr, Instant since) {
    String message = node.lacksItsEngine() ? WITHOUT_ENGINE : "";
    return node.withStatus(new Node.Status(Node.State.READY, message, addr, since));
  }

  /** Marks nodes Down after a heartbeat timeout. Skips removed nodes and those already Down. */
  public static Decision<Integer> down(List<NodeId> ids, String why) {
    return down(ids, why, Map.of());
  }

  /**
   * Marks nodes Down. If so many other nodes have overdue heartbeats that this may be a mass
   * failure, such as a partition, rescheduling is delayed until those heartbeats time out too.
   *
   * @param suspects other nodes with overdue heartbeats, and the time left until each is Down
   */
  public static Decision<Integer> down(
      List<NodeId> ids, String why, Map<NodeId, Duration> suspects) {
    return (draft, context) -> {
      Instant holdUntil = holdForSuspects(draft, ids, suspects, context.now());
      List<Change> changes = new ArrayList<>();
      for (NodeId id : ids) {
        Node node = draft.nodes().get(id);
        if (node != null && !node.isDown()) {
          changes.add(
              new Change.PutNode(
                  node.withStatus(
                      new Node.Status(
                          Node.State.DOWN, why, node.status().addr(), context.now(), holdUntil))));
        }
      }
      int count = changes.size();
      return Verdict.accept(changes, snapshot -> count);
    };
  }

  private static Instant holdForSuspects(
      Snapshot snapshot, List<NodeId> ids, Map<NodeId, Duration> suspects, Instant now) {
    List<NodeId> failing = new ArrayList<>(ids);
    failing.addAll(suspects.keySet());
    if (suspects.isEmpty() || !MassDown.wouldForm(snapshot, failing, now)) {
      return Instant.EPOCH;
    }
    Duration verdict = Collections.max(suspects.values()).plus(VERDICT_MARGIN);
    return now.plusMillis(
        Math.clamp(verdict.toMillis(), VERDICT_MARGIN.toMillis(), MassDown.WINDOW.toMillis()));
  }

  /**
   * Marks a node Disconnected because its daemon is stopping gracefully. The node keeps its tasks
   * and gets no new ones.
   *
   * @return a decision that replies with the updated node, or empty if the node was not Ready
   */
  public static Decision<Optional<Node>> takeBreak(NodeId id) {
    return (draft, context) -> {
      Optional<Node> away =
          draft
              .nodes()
              .find(id)
              .filter(Node::isReady)
              .map(node ->
                  node.withStatus(
                      new Node.Status(
                          Node.State.DISCONNECTED,
                          "the daemon was stopped gracefully and is expected to restart soon",
                          node.status().addr(),
                          context.now())));
      return Verdict.accept(
          away.stream().<Change>map(Change.PutNode::new).toList(), snapshot -> away);
    };
  }

  /**
   * Ends a stopped node's tasks of one runtime, including those that never reached it. A node that
   * has started again reports its tasks itself.
   *
   * @return a decision that replies with the number of ended tasks
   */
  public static Decision<Integer> tasksEnded(NodeId id, EndedTasks ended) {
    Set<String> completed = Set.copyOf(ended.getCompletedTaskIdsList());
    Set<String> running = Set.copyOf(ended.getRunningTaskIdsList());
    return (draft, context) -> {
      boolean stopped =
          draft.nodes().find(id).filter(node -> node.isOnBreak() || node.isDown()).isPresent();
      TaskStatus finished = TaskStatus.of(TaskState.COMPLETE, context.now(), "finished");
      TaskStatus interrupted =
          new TaskStatus(
              TaskState.SHUTDOWN,
              context.now(),
              "shutdown",
              TaskReason.HANDED_OVER_ERROR,
              TaskStatus.Run.NONE);
      List<Change> changes =
          draft
              .tasksOnInOrder(id)
              .filter(
                  task -> stopped && task.occupiesNode() && !running.contains(task.id().value()))
              .filter(
                  task -> task.template().policy().runtime().equalsIgnoreCase(ended.getRuntime()))
              .<Change>map(task ->
                  new Change.AdvanceTask(
                      task.id(),
                      task.desired(),
                      id,
                      Optional.of(completed.contains(task.id().value()) ? finished : interrupted),
                      Cause.Plain.NONE))
              .toList();
      return Verdict.accept(changes, snapshot -> changes.size());
    };
  }

  /** Marks Ready nodes Unknown until they register with a newly elected leader. */
  public static Decision<Integer> unknown(List<NodeId> ids) {
    return (draft, context) -> {
      List<Change> changes = new ArrayList<>();
      for (NodeId id : ids) {
        Node node = draft.nodes().get(id);
        if (node != null && node.isReady()) {
          changes.add(
              new Change.PutNode(
                  node.withStatus(
                      new Node.Status(
                          Node.State.UNKNOWN,
                          "waiting for the node to register with the new leader",
                          node.status().addr(),
                          context.now()))));
        }
      }
      int count = changes.size();
      return Verdict.accept(changes, snapshot -> count);
    };
  }
}

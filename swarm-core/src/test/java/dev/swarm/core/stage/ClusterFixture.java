package dev.swarm.core.stage;

import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.control.task.TaskControl;
import dev.swarm.core.loop.Backlog;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.Draft;
import dev.swarm.core.loop.KeyEvents;
import dev.swarm.core.loop.KeyQueue;
import dev.swarm.core.loop.Rules;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.network.allocator.VirtualIps;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.ImageReader;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.GetTaskRequest;
import docker.swarmkit.v1.JobStatus;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.OrchestrationConfig;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.Version;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * An in-memory test cluster: a snapshot, a manual clock and all controllers, without threads or
 * I/O.
 */
public final class ClusterFixture {
  private static final int ROUNDS_MAX = 200;
  private static final int ENTRY_BYTES = 768 << 10;

  private Snapshot snapshot = Snapshot.EMPTY;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private Snapshot sweptState = Snapshot.EMPTY;
  private Instant sweptAt = Instant.MIN;
  private int drawn;
  private final IdSource ids = () -> nextId("t");
  private final Rules rules;
  private final KeyQueue keys;

  public ClusterFixture() {
    this(Controllers.ALL);
  }

  public ClusterFixture(Rules rules) {
    this.rules = rules;
    keys = new KeyQueue(rules, new FailOnErrorListener());
  }

  private static final class FailOnErrorListener implements KeyEvents {
    @Override
    public void planned(Key key, Plan plan, int count, Snapshot before) {}

    @Override
    public void failed(Key key, Throwable fault) {
      throw new AssertionError(key + " fails", fault);
    }

    @Override
    public void recovered(Key key) {}
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  public Instant now() {
    return now;
  }

  // ---- setup ----

  /** Adds a Ready node with 4 CPUs, 4 GiB and no labels. */
  public NodeId node(String id) {
    return node(id, 4, UnaryOperator.identity());
  }

  public NodeId node(String id, long cpus, UnaryOperator<NodeSpec> spec) {
    NodeId nodeId = new NodeId(id);
    apply(
        new Change.PutNode(
            new Node(
                nodeId,
                Meta.NONE,
                spec.apply(NodeSpec.getDefaultInstance()),
                NodeDescription.newBuilder()
                    .setHostname(id)
                    .setPlatform(Platform.newBuilder().setOs("linux").setArchitecture("x86_64"))
                    .setResources(
                        Resources.newBuilder()
                            .setNanoCpus(cpus * 1_000_000_000)
                            .setMemoryBytes(4L << 30))
                    .build(),
                new Node.Status(Node.State.READY, "", "10.0.0.1", now),
                Certificate.getDefaultInstance(),
                NodeRole.WORKER)));
    return nodeId;
  }

  /** Gives a node a role, and a daemon with this heap limit. */
  public NodeId heap(NodeId id, NodeRole role, long bytes) {
    Node node = node(id).withRole(role);
    apply(
        new Change.PutNode(
            node.withSpec(node.spec().toBuilder().setDesiredRole(role).build())
                .withDescription(node.description().toBuilder().setHeapBytes(bytes).build())));
    return id;
  }

  public Node node(NodeId id) {
    return snapshot.nodes().find(id).orElseThrow();
  }

  public void availability(NodeId id, Availability availability) {
    Node node = node(id);
    apply(
        new Change.PutNode(
            node.withSpec(node.spec().toBuilder().setAvailability(availability).build())));
  }

  /** Drains the node with {@code --leave-volumes}, and stops its tasks immediately. */
  public void drainWithoutData(NodeId id) {
    Node node = node(id);
    NodeSpec drained = node.spec().toBuilder().setAvailability(Availability.DRAIN).build();
    apply(
        new Change.PutNode(
            node.withSpec(drained).withDrain(new Drain(now, now, true, true, false))));
  }

  /** Sets the swarm's {@code --reschedule-after}. */
  public void rescheduleAfter(String delay) {
    if (snapshot.cluster().isEmpty()) {
      historyLimit(5);
    }
    Cluster old = snapshot.cluster().orElseThrow();
    var changed = old.object().toBuilder();
    changed.getSpecBuilder().getAnnotationsBuilder().putLabels(RescheduleDelay.LABEL, delay);
    apply(new Change.PutCluster(old.withObject(changed.build())));
  }

  public void runtimes(NodeId id, String... names) {
    Node node = node(id);
    NodeDescription.Builder description = node.description().toBuilder();
    description.getEngineBuilder().clearPlugins();
    for (String name : names) {
      description.getEngineBuilder().addPluginsBuilder().setType("Runtime").setName(name);
    }
    apply(new Change.PutNode(node.withDescription(description.build())));
  }

  public void label(NodeId id, String key, String value) {
    Node node = node(id);
    NodeSpec.Builder spec = node.spec().toBuilder();
    spec.getAnnotationsBuilder().putLabels(key, value);
    apply(new Change.PutNode(node.withSpec(spec.build())));
  }

  public void state(NodeId id, Node.State state) {
    Node node = node(id);
    apply(
        new Change.PutNode(node.withStatus(new Node.Status(state, "", node.status().addr(), now))));
  }

  public void historyLimit(long limit) {
    cluster(FeatureLevel.known(), limit);
  }

  public void cluster(int featureLevel, long limit) {
    ClusterSpec spec =
        ClusterSpec.newBuilder()
            .setOrchestration(OrchestrationConfig.newBuilder().setTaskHistoryRetentionLimit(limit))
            .build();
    apply(
        new Change.PutCluster(
            new Cluster(
                "cluster",
                Meta.NONE,
                docker.swarmkit.v1.Cluster.newBuilder()
                    .setSpec(spec)
                    .setFeatureLevel(featureLevel)
                    .build())));
  }

  public ServiceId service(ServiceSpec spec) {
    ServiceId id = new ServiceId(nextId("s"));
    apply(new Change.PutService(Service.create(id, spec, endpoint(spec), snapshot.index() + 1)));
    return id;
  }

  public ServiceId running(ServiceSpec spec) {
    ServiceId id = service(spec);
    run();
    return id;
  }

  public ServiceId job(ServiceSpec spec) {
    ServiceId id = new ServiceId(nextId("s"));
    Service made = Service.create(id, spec, endpoint(spec), snapshot.index() + 1);
    apply(new Change.PutService(made.withJob(JobStatus.getDefaultInstance())));
    return id;
  }

  public void runAgain(ServiceId id, ServiceSpec spec) {
    Service old = service(id);
    JobStatus.Builder next = old.job().orElseThrow().toBuilder();
    next.setJobIteration(Version.newBuilder().setIndex(next.getJobIteration().getIndex() + 1));
    apply(
        new Change.PutService(
            old.withSpec(spec, endpoint(spec), snapshot.index() + 1, Optional.of(old.spec()))
                .withJob(next.build())));
  }

  public Service service(ServiceId id) {
    return snapshot.services().find(id).orElseThrow();
  }

  public void update(ServiceId id, ServiceSpec spec) {
    Service old = service(id);
    apply(
        new Change.PutService(
            old.withSpec(
                spec,
                endpoint(spec, old.endpoint()),
                snapshot.index() + 1,
                Optional.of(old.spec()))));
  }

  /**
   * Creates or updates a service as a user's request does, runs the cluster, and returns the
   * warnings.
   */
  public String submit(ServiceSpec spec) {
    Optional<Service> old = snapshot.serviceNamed(spec.getAnnotations().getName());
    List<String> warnings =
        old.isEmpty()
            ? accept(ServiceControl.create(CreateServiceRequest.newBuilder().setSpec(spec).build()))
                .getWarningsList()
            : accept(ServiceControl.update(updateOf(old.get()).setSpec(spec).build()))
                .getWarningsList();
    run();
    return String.join("\n", warnings);
  }

  public static UpdateServiceRequest.Builder updateOf(Service old) {
    return UpdateServiceRequest.newBuilder()
        .setServiceId(old.id().value())
        .setServiceVersion(ToWire.version(old.meta().version()));
  }

  private Endpoint endpoint(ServiceSpec spec) {
    return endpoint(spec, Endpoint.getDefaultInstance());
  }

  private Endpoint endpoint(ServiceSpec spec, Endpoint before) {
    return VirtualIps.assign(
        snapshot,
        spec,
        before.toBuilder()
            .setSpec(spec.getEndpoint())
            .clearPorts()
            .addAllPorts(spec.getEndpoint().getPortsList())
            .build());
  }

  public Optional<Network> network(NetworkSpec spec) {
    NetworkPlan plan = NetworkPlan.of(spec, snapshot);
    if (plan.refused().isPresent()) {
      return Optional.empty();
    }
    Network made = new Network(nextId("net"), Meta.NONE, plan.object());
    apply(new Change.PutNetwork(made));
    return snapshot.networks().find(made.id());
  }

  public void platform(NodeId id, String os, String architecture) {
    Node node = node(id);
    NodeDescription.Builder description = node.description().toBuilder();
    description.getPlatformBuilder().setOs(os).setArchitecture(architecture);
    apply(new Change.PutNode(node.withDescription(description.build())));
  }

  public NodeId makeDockerEngineNode(NodeId id) {
    return withNetworkPlugin(id, "overlay");
  }

  /** Makes the node run the Swarm daemon, with overlay support. */
  public NodeId makeNativeNode(NodeId id) {
    return withNetworkPlugin(id, Node.OVERLAY_AS_TOLD);
  }

  public NodeId withNetworkPlugin(NodeId id, String name) {
    Node node = node(id);
    NodeDescription.Builder description = node.description().toBuilder();
    description
        .getEngineBuilder()
        .addPlugins(PluginDescription.newBuilder().setType("Network").setName(name));
    apply(new Change.PutNode(node.withDescription(description.build())));
    return id;
  }

  // ---- agent reports ----

  public void report(TaskId task, TaskState state) {
    apply(Change.AdvanceTask.report(task, TaskStatus.of(state, now, "said so")));
  }

  /** Simulates agents that immediately bring every task to its desired state. */
  public void simulateAgents() {
    for (Task task : tasks()) {
      if (task.state().isTerminal() || !task.isDispatched()) {
        continue;
      }
      switch (task.desired()) {
        case RUNNING, COMPLETE -> report(task.id(), TaskState.RUNNING);
        case READY -> {
          if (task.state().isBefore(TaskState.READY)) {
            report(task.id(), TaskState.READY);
          }
        }
        case SHUTDOWN, REMOVE -> report(task.id(), TaskState.SHUTDOWN);
        default -> throw new AssertionError(task + " is wanted " + task.desired());
      }
    }
  }

  /** Reports the assigned stand-ins running, so that they take over. Down nodes report nothing. */
  public void runStandIns() {
    settle();
    tasks().stream()
        .filter(task -> SlotAttempts.isStandIn(task) && task.occupiesNode() && !task.isHeld())
        .filter(task -> !snapshot.down().contains(task.node()))
        .forEach(task -> report(task.id(), TaskState.RUNNING));
    settle();
  }

  public void run() {
    for (int i = 0; i < ROUNDS_MAX; i++) {
      long before = snapshot.index();
      settle();
      boolean restless =
          tasks().stream()
              .anyMatch(task ->
                  task.isDispatched()
                      && !task.state().isTerminal()
                      && task.state().isBefore(reachable(task.desired())));
      if (restless) {
        simulateAgents();
      } else if (snapshot.index() == before) {
        return;
      }
    }
    throw new AssertionError("it does not come to rest");
  }

  /**
   * Returns the state that a simulated agent reaches on its own. Tests complete job tasks
   * explicitly.
   */
  private static TaskState reachable(TaskState desired) {
    return desired == TaskState.COMPLETE ? TaskState.RUNNING : desired;
  }

  // ---- controllers ----

  public Backlog backlog() {
    return keys.backlog(snapshot);
  }

  public Plan reconcileKey(Key key) {
    return rules.reconcile(snapshot, key, now);
  }

  public void carryOut(Plan plan) {
    List<Command> left = plan.commands();
    while (!left.isEmpty()) {
      Draft draft = draft();
      left = left.subList(draft.carryOut(left, keys::wake), left.size());
      snapshot = draft.snapshot();
    }
  }

  public int reconcileAllKeys() {
    int commands = 0;
    for (Key key : rules.all(snapshot).toList()) {
      Plan plan = reconcileKey(key);
      carryOut(plan);
      commands += plan.commands().size();
    }
    return commands;
  }

  /**
   * Reconciles queued and due keys until no work remains. Then asserts that a full sweep finds no
   * work either.
   */
  public void settle() {
    for (int i = 0; i < ROUNDS_MAX; i++) {
      Draft draft = draft();
      keys.reconcile(draft, ENTRY_BYTES);
      snapshot = draft.snapshot();
      if (draft.isEmpty() && keys.isEmpty()) {
        mustBeSettled();
        return;
      }
    }
    throw new AssertionError("the controllers do not agree");
  }

  private void mustBeSettled() {
    if (snapshot == sweptState && now.equals(sweptAt)) {
      return; // the controllers are pure functions of both
    }
    sweptState = snapshot;
    sweptAt = now;
    for (Key key : rules.all(snapshot).toList()) {
      Plan plan = reconcileKey(key);
      if (!plan.commands().stream().allMatch(this::isExplanation)) {
        throw new AssertionError(key + " was not woken for " + plan.commands());
      }
      carryOut(plan);
    }
  }

  /** Whether the command only refreshes a pending task's error, which the scheduler does lazily. */
  public boolean isExplanation(Command command) {
    return command instanceof Command.Make(Change.AdvanceTask advance, Cause cause)
        && advance.status().filter(status -> status.state() == TaskState.PENDING).isPresent()
        && task(advance.id()).isUnscheduled()
        && !task(advance.id()).status().err().isEmpty();
  }

  private Draft draft() {
    return new Draft(rules, snapshot, now, ids);
  }

  public void advanceTime(Duration time) {
    now = now.plus(time);
    settle();
  }

  public void apply(Change... changes) {
    List<Change> all = List.of(changes);
    Draft draft = draft();
    draft.add(all, draft.encode(all), keys::wake);
    snapshot = draft.snapshot();
  }

  /** Simulates a leader change: restores the state from a Raft snapshot and queues all keys. */
  public void failOver() {
    try {
      ByteArrayOutputStream image = new ByteArrayOutputStream();
      ImageWriter.write(snapshot, image);
      snapshot = ImageReader.read(new ByteArrayInputStream(image.toByteArray()));
      keys.clear();
      keys.wakeAll(snapshot);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Simulates a new leader that starts from {@code state}, at that state's time. */
  public void startFrom(Snapshot state) {
    snapshot = state;
    now = state.at();
    failOver();
  }

  /** Simulates a restore on a new manager, after which the owner readmits the backup's nodes. */
  public void restore(Snapshot kept, NodeId manager) {
    beginRestore(kept, manager);
    List<Change> readmitted =
        snapshot.nodes().stream()
            .filter(ReadmissionGate::refuses)
            .<Change>map(node -> new Change.PutNode(ReadmissionGate.openedTo(node)))
            .toList();
    snapshot = snapshot.apply(snapshot.index() + 1, snapshot.at(), readmitted).snapshot();
  }

  /** Simulates a restore from the backup {@code kept} on a new manager. */
  public void beginRestore(Snapshot kept, NodeId manager) {
    snapshot =
        Restoration.begin(
            kept,
            new Node(
                manager,
                Meta.NONE,
                NodeSpec.getDefaultInstance(),
                NodeDescription.getDefaultInstance(),
                Node.Status.NEW,
                Certificate.getDefaultInstance(),
                NodeRole.MANAGER),
            now);
    keys.clear();
    keys.wakeAll(snapshot);
  }

  public <R> R accept(Decision<R> decision) {
    Decision.Context context = new Decision.Context(now, snapshot.index() + 1, ids);
    return switch (decision.decide(snapshot, context)) {
      case Verdict.Accepted<R>(List<Change> changes, var reply) -> {
        apply(changes.toArray(Change[]::new));
        yield reply.apply(snapshot);
      }
      case Verdict.Rejected<R>(Rejection why) -> throw new AssertionError(why.message());
    };
  }

  // ---- queries ----

  /** Returns all tasks in creation order. */
  public List<Task> tasks() {
    return snapshot.tasks().stream().sorted(Comparator.comparing(Task::id)).toList();
  }

  public List<Task> tasks(ServiceId service) {
    return tasks().stream().filter(task -> task.serviceId().equals(service)).toList();
  }

  public List<Task> liveTasks(ServiceId service) {
    return tasks(service).stream()
        .filter(task -> task.isRunnable() && !task.state().isTerminal())
        .toList();
  }

  public List<Task> liveTasks(ServiceId service, int slot) {
    return liveTasks(service).stream()
        .filter(task -> task.slot().equals(new Slot.Replica(slot)))
        .toList();
  }

  public Task only(List<Task> tasks) {
    if (tasks.size() != 1) {
      throw new AssertionError("one task is expected, there are " + tasks);
    }
    return tasks.getFirst();
  }

  public docker.swarmkit.v1.Task apiTask(TaskId id) {
    GetTaskRequest request = GetTaskRequest.newBuilder().setTaskId(id.value()).build();
    return accept((state, context) -> TaskControl.get(state, request)).getTask();
  }

  public Task task(TaskId id) {
    return snapshot.tasks().find(id).orElseThrow();
  }

  private String nextId(String kind) {
    return String.format(Locale.ROOT, "%s%04d", kind, ++drawn);
  }
}

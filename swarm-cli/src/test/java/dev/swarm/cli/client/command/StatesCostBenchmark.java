package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.json.StateJsonMappings;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.report.health.ListedStates;
import dev.swarm.core.report.health.ObjectStates;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.GetStatesRequest.Kind;
import dev.swarm.v1.StateReport;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures the CPU time and the size of a state report, without the transport. */
final class StatesCostBenchmark {
  private static final int NODES = 100;
  private static final int SERVICES = 1_000;
  private static final int SERVICES_PER_STACK = 10;
  private static final int REPLICAS = 10;
  private static final int ROUNDS = 11;
  private static final Instant CREATED = Instant.ofEpochSecond(1_700_000_000);
  private static final Instant NOW = CREATED.plusSeconds(600);
  private static final Principal VIEWER = new Principal("v", Role.VIEWER, List.of(), List.of());

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void measuresEachKindOfReport(boolean tasksRun) {
    Snapshot state = swarm(tasksRun);
    StateReport whole = ObjectStates.of(state, NOW);
    assertEquals(tasksRun ? 0 : SERVICES, whole.getProblemsCount());
    System.out.printf(
        Locale.ROOT,
        "FIGURE health rules with %d problems: %.1f ms%n",
        whole.getProblemsCount(),
        medianMillis(() -> ObjectStates.of(state, NOW)));

    ResponseFilter filter = new ResponseFilter(VIEWER, state);
    for (Kind kind : List.of(Kind.ALL, Kind.SERVICES, Kind.STACKS, Kind.NODES)) {
      Supplier<StateReport> report = () -> ListedStates.of(whole, kind);
      System.out.printf(
          Locale.ROOT,
          "FIGURE response for %s: %d bytes, %.1f ms, %.1f ms for a viewer%n",
          kind,
          json(report.get()).length(),
          medianMillis(() -> json(report.get())),
          medianMillis(() -> json((StateReport) filter.apply(Role.VIEWER, report.get()))));
    }
  }

  private static String json(StateReport report) {
    return StateJsonMappings.REPORT.write(report).toString();
  }

  private static double medianMillis(Supplier<?> work) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long[] nanos = new long[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      long start = threads.getCurrentThreadCpuTime();
      var _ = work.get();
      nanos[round] = threads.getCurrentThreadCpuTime() - start;
    }
    Arrays.sort(nanos);
    return nanos[ROUNDS / 2] / 1e6;
  }

  private static Snapshot swarm(boolean tasksRun) {
    List<Change> changes = new ArrayList<>();
    for (int number = 0; number < NODES; number++) {
      changes.add(new Change.PutNode(node(number)));
    }
    for (int number = 0; number < SERVICES; number++) {
      Service service = service(number);
      changes.add(new Change.PutService(service));
      for (int replica = 1; replica <= REPLICAS; replica++) {
        int taskNumber = number * REPLICAS + replica;
        TaskId task = new TaskId(id('t', taskNumber));
        Slot slot = new Slot.Replica(replica);
        changes.add(
            new Change.CreateTask(task, service.id(), slot, NodeId.NONE, TaskState.RUNNING, false));
        if (tasksRun) {
          changes.add(new Change.AssignTask(task, new NodeId(id('n', taskNumber % NODES))));
          changes.add(
              Change.AdvanceTask.report(task, TaskStatus.of(TaskState.RUNNING, CREATED, "")));
        }
      }
    }
    return Snapshot.EMPTY.apply(1, CREATED, changes).snapshot();
  }

  private static Node node(int number) {
    return new Node(
        new NodeId(id('n', number)),
        Meta.NONE,
        NodeSpec.newBuilder().setMembership(NodeSpec.Membership.ACCEPTED).build(),
        NodeDescription.newBuilder().setHostname("host-" + number).build(),
        new Node.Status(Node.State.READY, "", "10.0.0." + (number + 1), CREATED),
        Certificate.getDefaultInstance(),
        NodeRole.WORKER);
  }

  private static Service service(int number) {
    String stack = "stack" + number / SERVICES_PER_STACK;
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder()
        .setName(stack + "_service" + number)
        .putLabels(StackLabel.KEY, stack);
    spec.getTaskBuilder().getContainerBuilder().setImage("busybox");
    spec.getReplicatedBuilder().setReplicas(REPLICAS);
    return Service.create(
        new ServiceId(id('s', number)), spec.build(), Endpoint.getDefaultInstance(), 1);
  }

  /** Returns an ID of the real length. */
  private static String id(char kind, int number) {
    return "%c%024d".formatted(kind, number);
  }
}

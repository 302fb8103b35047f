package dev.swarm.manager.dispatcher;

import static dev.swarm.manager.dispatcher.DispatcherFixture.SOON;
import static docker.swarmkit.v1.TaskState.ACCEPTED;
import static docker.swarmkit.v1.TaskState.RUNNING;
import static docker.swarmkit.v1.TaskState.SHUTDOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.dispatcher.DispatcherTest.RecordingReceiver;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.raft.MemoryLog;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.AssignmentsRequest;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DriverSecretsTest {
  private static final NodeId NODE = new NodeId("n1");

  private record Call(String secret, String task, CompletableFuture<ByteString> answer) {}

  private final VirtualTime time = new VirtualTime();
  private final AtomicInteger drawn = new AtomicInteger();
  private final MemoryLog log = new MemoryLog(new Peer("m", "m:2377"), time::execute);
  private final ControlLoop control =
      new ControlLoop(log, time, time, this::id, new Controllers(List.of()));
  private final List<Call> calls = new ArrayList<>();
  private final Dispatcher dispatcher =
      new Dispatcher(
          control,
          time,
          time,
          this::id,
          DispatcherTest::managers,
          () -> CompletableFuture.allOf(),
          this::fetch);
  private RecordingReceiver<AssignmentsMessage> stream = new RecordingReceiver<>();

  DriverSecretsTest() {
    control.listen(dispatcher);
    log.start(control.stateMachine());
    time.pass(SOON);
    commit(
        new Change.PutNode(
            new Node(
                NODE,
                Meta.NONE,
                NodeSpec.getDefaultInstance(),
                NodeDescription.getDefaultInstance(),
                Node.Status.NEW,
                Certificate.getDefaultInstance(),
                NodeRole.WORKER)),
        secret("db"),
        secret("tls"),
        service("plain"),
        service("web", "db"),
        service("edge", "tls"),
        service("both", "db", "tls"));
    connect();
  }

  private String id() {
    return "id" + drawn.incrementAndGet();
  }

  private CompletionStage<ByteString> fetch(Secret secret, docker.swarmkit.v1.Task task) {
    calls.add(new Call(secret.name(), task.getId(), new CompletableFuture<>()));
    return calls.getLast().answer();
  }

  private static Change secret(String name) {
    SecretSpec.Builder spec = SecretSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getDriverBuilder().setName("vault");
    return new Change.PutSecret(Secret.of(spec.build()).withId(name));
  }

  private static Change service(String name, String... secrets) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    var container = spec.getTaskBuilder().getContainerBuilder().setImage("nginx");
    for (String secret : secrets) {
      container
          .addSecretsBuilder()
          .setSecretId(secret)
          .setSecretName(secret)
          .getFileBuilder()
          .setName(secret);
    }
    return new Change.PutService(
        Service.create(new ServiceId(name), spec.build(), Endpoint.getDefaultInstance(), 1));
  }

  private void commit(Change... changes) {
    var done = control.submit((draft, context) -> Verdict.accept(List.of(changes), state -> true));
    time.pass(SOON);
    assertEquals(true, done.toCompletableFuture().getNow(false));
  }

  private void assign(String task, String service) {
    TaskId id = new TaskId(task);
    Slot slot = new Slot.Replica(drawn.incrementAndGet());
    commit(
        new Change.CreateTask(
            id, new ServiceId(service), slot, NodeId.NONE, TaskState.RUNNING, false),
        report(task, TaskState.PENDING),
        new Change.AssignTask(id, NODE));
  }

  private static Change report(String task, TaskState state) {
    return Change.AdvanceTask.report(new TaskId(task), TaskStatus.of(state, Instant.EPOCH, ""));
  }

  private void connect() {
    RecordingReceiver<SessionMessage> session = new RecordingReceiver<>();
    var unused =
        dispatcher.session(NODE, "192.0.2.9", SessionRequest.getDefaultInstance(), session);
    time.pass(SOON);
    stream = new RecordingReceiver<>();
    String id = session.messages.getFirst().getSessionId();
    unused =
        dispatcher.assignments(
            NODE, AssignmentsRequest.newBuilder().setSessionId(id).build(), stream);
    time.pass(SOON);
  }

  private FakeAgent agent() {
    FakeAgent agent = new FakeAgent();
    stream.messages.forEach(agent::take);
    return agent;
  }

  private List<String> sentValues() {
    return stream.messages.stream()
        .flatMap(message -> message.getChangesList().stream())
        .map(change -> change.getAssignment().getSecret())
        .filter(secret -> secret.hasSpec())
        .map(secret -> secret.getId() + "=" + secret.getSpec().getData().toStringUtf8())
        .toList();
  }

  private void answer(int call, String value) {
    calls.get(call).answer().complete(ByteString.copyFromUtf8(value));
    time.pass(SOON);
  }

  private void refuse(int call) {
    calls.get(call).answer().completeExceptionally(new IOException("the vault\nis sealed"));
    time.pass(SOON);
  }

  private String error(String task) {
    return control.snapshot().tasks().find(new TaskId(task)).orElseThrow().status().err();
  }

  @Test
  void taskWaitsForAllItsValuesAndGetsItsOwnCopies() {
    assign("a", "both");
    answer(0, "one");
    assertEquals(List.of(Map.of("a", ACCEPTED), Set.of(), Set.of()), agent().state());

    answer(1, "two");
    assign("b", "web");
    answer(2, "three");

    assertEquals(Map.of("a", RUNNING, "b", RUNNING), agent().tasks);
    assertEquals(List.of("db.a=one", "tls.a=two", "db.b=three"), sentValues());
    commit(report("a", TaskState.FAILED));
    assertEquals(Set.of("db.b"), agent().secrets);
  }

  @Test
  void errorIsShownOnTheTaskAndRetried() {
    assign("a", "web");
    refuse(0);
    assertEquals(
        "waiting for secret db from driver vault on the leader: the vault is sealed", error("a"));

    time.pass(Duration.ofSeconds(1));
    long index = control.snapshot().index();
    refuse(1);
    assertEquals(index, control.snapshot().index(), "the same error is not committed again");

    time.pass(Duration.ofSeconds(2));
    answer(2, "one");
    assertEquals(Map.of("a", RUNNING), agent().tasks);
  }

  @Test
  void slowSecretDelaysNoOtherTask() {
    for (int i = 0; i <= DriverSecrets.CALLS_PER_SECRET_MAX; i++) {
      assign("slow" + i, "web");
    }
    assertEquals(DriverSecrets.CALLS_PER_SECRET_MAX, calls.size());

    assign("a", "plain");
    assign("b", "edge");
    answer(calls.size() - 1, "one");

    assertEquals(
        List.of(RUNNING, RUNNING), List.of(agent().tasks.get("a"), agent().tasks.get("b")));
    answer(0, "two");
    assertEquals("slow" + DriverSecrets.CALLS_PER_SECRET_MAX, calls.getLast().task());
  }

  @Test
  void shutdownDoesNotWaitForTheValueAndEndsTheRetries() {
    assign("a", "web");
    refuse(0);

    commit(Change.AdvanceTask.desire(new TaskId("a"), TaskState.SHUTDOWN));
    time.pass(Duration.ofSeconds(2));

    assertEquals(Map.of("a", SHUTDOWN), agent().tasks);
    assertEquals(1, calls.size());
  }

  @Test
  void nodeThatReconnectsGetsTheSameValue() {
    assign("a", "web");
    answer(0, "one");

    connect();

    assertEquals(List.of("db.a=one"), sentValues());
    assertEquals(1, calls.size());
  }

  @Test
  void newLeaderKeepsARunningTaskWhileItsDriverFails() {
    assign("a", "web");
    answer(0, "one");
    commit(report("a", TaskState.RUNNING));

    dispatcher.leading(false);
    time.pass(SOON);
    dispatcher.leading(true);
    connect();
    refuse(1);

    assertEquals(Set.of("a"), agent().tasks.keySet());
    assertEquals("", error("a"));
    time.pass(Duration.ofSeconds(1));
    answer(2, "two");
    assertEquals(List.of("db.a=two"), sentValues());
  }
}

package dev.swarm.manager.operation.exec;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.wire.ExecProtocol;
import dev.swarm.core.store.Change;
import dev.swarm.manager.operation.exec.ExecFixture.Agent;
import dev.swarm.manager.operation.exec.ExecFixture.Peer;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.ExecStart;
import dev.swarm.v1.ForwardedPort;
import io.grpc.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExecBrokerTest {
  private static final ExecOutput OUTPUT =
      ExecOutput.newBuilder().setStdout(ByteString.copyFromUtf8("out")).build();
  private static final ExecInput INPUT =
      ExecInput.newBuilder().setStdin(ByteString.copyFromUtf8("in")).build();

  private final ExecFixture swarm = new ExecFixture();
  private final Agent agent = swarm.addDaemon("a");
  private final Task task = swarm.service("web", 1).getFirst();

  private static void assertEnded(Peer<?, ?> peer, Status.Code code, String message) {
    Status status = requireNonNull(peer.status);
    assertEquals(code, status.getCode(), status::toString);
    assertTrue(String.valueOf(status.getDescription()).contains(message), status::toString);
  }

  @Test
  void optionsThatAreInvalidOrThatTheNodeWouldIgnoreAreRejected() {
    ExecStart plain = ExecStart.newBuilder().setTarget("web").addCommand("id").build();
    for (ExecStart.Builder start :
        List.of(
            plain.toBuilder().setRunAs("1"),
            plain.toBuilder().addEnv("A=b"),
            plain.toBuilder().setWorkingDir("/"),
            plain.toBuilder().setDetach(true))) {
      assertEnded(swarm.run(start), Status.Code.FAILED_PRECONDITION, "upgrade the node");
    }
    for (ExecStart.Builder start :
        List.of(
            plain.toBuilder().setRunAs("a\n"),
            plain.toBuilder().addEnv("=b"),
            plain.toBuilder().setWorkingDir("here"),
            plain.toBuilder().setDetach(true).setStdin(true),
            plain.toBuilder().setMainProcess(true))) {
      assertEnded(swarm.run(start), Status.Code.INVALID_ARGUMENT, "cannot exec");
    }
    assertEnded(
        swarm.run(plain.toBuilder().clearCommand().setMainProcess(true)),
        Status.Code.FAILED_PRECONDITION,
        "does not wait for a client");
    assertEquals(List.of(), agent.invitations);
  }

  private static ExecStart.Builder forward(String target, int port) {
    return ExecStart.newBuilder()
        .setTarget(target)
        .setForward(ForwardedPort.newBuilder().setPort(port));
  }

  @Test
  void nodeThatWouldIgnoreAPortOrAnImageIsNotInvited() {
    ExecStart.Builder debug = ExecStart.newBuilder().setTarget("web");
    debug.getDebugBuilder().setImage("busybox").addCommand("id");

    for (ExecStart.Builder start : List.of(forward("web", 80), debug)) {
      assertEnded(swarm.run(start), Status.Code.FAILED_PRECONDITION, "upgrade");
      // An older node would run this command in the task.
      assertEnded(swarm.run(start.addCommand("id")), Status.Code.INVALID_ARGUMENT, "no command");
    }
    assertEnded(swarm.run(forward("web", 0)), Status.Code.INVALID_ARGUMENT, "from 1 to 65535");
    assertEquals(List.of(), agent.invitations);
  }

  @Test
  void onlyTheTasksNodeCanAttachAndOnlyOnce() {
    Agent other = swarm.addDaemon("b");
    Peer<ExecOutput, ExecInput> client = swarm.run("web");
    String session = agent.invitations.getLast().getSessionId();

    Peer<ExecInput, ExecOutput> intruder = other.attach(session);
    Peer<ExecInput, ExecOutput> addressed = agent.attach(session);
    Peer<ExecInput, ExecOutput> second = agent.attach(session);

    for (Peer<ExecInput, ExecOutput> rejected : List.of(intruder, second)) {
      rejected.deliver(ExecOutput.newBuilder().setExitCode(0).build());
      assertEnded(rejected, Status.Code.NOT_FOUND, "no exec session");
      assertEquals(List.of(), rejected.received);
    }
    assertEquals(List.of("sh"), addressed.received.getFirst().getStart().getCommandList());
    assertEquals(List.of(), other.invitations);
    assertNull(client.status);
  }

  @Test
  void dataAndTheExitCodeAreForwardedAndThenBothStreamsEnd() {
    Peer<ExecOutput, ExecInput> client = swarm.run("web");
    Peer<ExecInput, ExecOutput> node = agent.start();
    ExecOutput exit = ExecOutput.newBuilder().setExitCode(3).build();

    client.deliver(INPUT);
    node.deliver(OUTPUT);
    node.deliver(exit);

    assertEquals(task.id().value(), client.received.getFirst().getStarted().getTaskId());
    assertEquals(List.of(OUTPUT, exit), client.received.subList(1, 3));
    assertEquals(INPUT, node.received.getLast());
    assertEquals(Status.OK, client.status);
    assertEquals(Status.OK, node.status);
  }

  @Test
  void nodeThatExceedsItsWindowEndsTheSession() {
    Peer<ExecOutput, ExecInput> client = swarm.run("web");
    Peer<ExecInput, ExecOutput> node = agent.start();

    for (int i = 0; i < ExecProtocol.MESSAGES_PER_ACK; i++) {
      node.deliver(OUTPUT);
    }
    client.deliver(ExecProtocol.INPUT_ACK);
    for (int i = 0; i < 100; i++) {
      node.deliver(OUTPUT);
    }

    assertEquals(
        ExecProtocol.MESSAGES_PER_ACK + ExecProtocol.WINDOW,
        client.received.stream().filter(OUTPUT::equals).count());
    assertEnded(client, Status.Code.ABORTED, "the node violated the exec protocol");
  }

  @Test
  void acknowledgingUnsentInputEndsTheSession() {
    Peer<ExecOutput, ExecInput> client = swarm.run("web");

    agent.start().deliver(ExecProtocol.OUTPUT_ACK);

    assertEnded(client, Status.Code.ABORTED, "the node violated the exec protocol");
  }

  @Test
  void clientThatExceedsItsWindowEndsTheSession() {
    Peer<ExecOutput, ExecInput> client = swarm.run("web");
    Peer<ExecInput, ExecOutput> node = agent.start();

    for (int i = 0; i < 100; i++) {
      client.deliver(INPUT);
    }

    assertEquals(ExecProtocol.WINDOW, node.received.stream().filter(INPUT::equals).count());
    assertEnded(node, Status.Code.INVALID_ARGUMENT, "the client violated the exec protocol");
  }

  @Test
  void sessionsAreLimitedPerNodeUntilOneEnds() {
    Peer<ExecOutput, ExecInput> first = swarm.run("web");
    for (int i = 1; i < ExecBroker.SESSIONS_PER_NODE_MAX; i++) {
      assertNull(swarm.run("web").status);
    }
    assertEnded(swarm.run("web"), Status.Code.UNAVAILABLE, "too many exec sessions");

    first.disconnect();

    assertNull(swarm.run("web").status);
  }

  @Test
  void sessionsAreLimitedPerSwarm() {
    List.of("b", "c", "d", "e").forEach(swarm::addDaemon);
    swarm.service("many", 5);
    for (int i = 0; i < ExecBroker.SESSIONS_MAX; i++) {
      assertNull(swarm.run("many." + (1 + i % 5)).status);
    }

    assertEnded(swarm.run("many"), Status.Code.UNAVAILABLE, "too many exec sessions");
  }

  @Test
  void disconnectOfEitherSideEndsTheOther() {
    Peer<ExecOutput, ExecInput> leaving = swarm.run("web");
    Peer<ExecInput, ExecOutput> node = agent.start();
    Peer<ExecOutput, ExecInput> client = swarm.run("web");

    agent.start().disconnect();
    leaving.disconnect();

    assertEnded(client, Status.Code.ABORTED, "on node a was interrupted");
    assertEnded(node, Status.Code.ABORTED, "the client disconnected");
  }

  @Test
  void runningSessionOutlastsALostAnswerToItsInvitation() {
    agent.answers = false;
    Peer<ExecOutput, ExecInput> client = swarm.run("web");
    agent.start();

    swarm.pass(ExecBroker.START_TIMEOUT);

    assertNull(client.status);
  }

  @Test
  void leaderChangeEndsBothStreams() {
    Peer<ExecOutput, ExecInput> client = swarm.run("web");
    Peer<ExecInput, ExecOutput> node = agent.start();

    swarm.broker.leading(false);
    swarm.settle();

    assertEnded(client, Status.Code.ABORTED, "the leader changed");
    assertEnded(node, Status.Code.ABORTED, "the leader changed");
  }

  @Test
  void sessionEndsWhenItsNodeIsMarkedDown() {
    Peer<ExecOutput, ExecInput> client = swarm.run("web");
    agent.start();
    Node node = swarm.state().nodes().find(agent.id).orElseThrow();

    swarm.commit(
        new Change.PutNode(
            node.withStatus(new Node.Status(Node.State.DOWN, "", "", node.status().since()))));

    assertEnded(client, Status.Code.ABORTED, "the node is no longer Ready");
  }

  @Test
  void commandThatNeverStartsTimesOutButARunningOneDoesNot() {
    Peer<ExecOutput, ExecInput> running = swarm.run("web");
    agent.start();
    Peer<ExecOutput, ExecInput> waiting = swarm.run("web");

    swarm.pass(ExecBroker.START_TIMEOUT);

    assertEnded(waiting, Status.Code.UNAVAILABLE, "did not start the command in time");
    assertNull(running.status);
  }

  @Test
  void dockerEngineWorkerIsAvoidedOrNamedWithItsContainer() {
    Agent docker = swarm.addDockerEngine("docker");
    List<Task> tasks = swarm.service("mixed", 2);
    Task onDocker = tasks.getFirst();
    assertEquals(docker.id, onDocker.node());

    swarm.run("mixed");

    assertEquals(tasks.getLast().id().value(), agent.invitations.getLast().getTaskId());
    assertEnded(
        swarm.run("mixed.1"),
        Status.Code.FAILED_PRECONDITION,
        "on node docker: the node runs Docker Engine; log in to the node and run 'docker exec -it"
            + " mixed.1.%s COMMAND'".formatted(onDocker.id()));
  }

  @Test
  void targetMayBeAServiceSlotTaskNameOrIdPrefix() {
    List<Task> tasks = swarm.service("api", 11);
    String first = tasks.getFirst().id().value();
    String second = tasks.get(1).id().value();

    for (String target : List.of("api.2", "api.2." + second, second, second.substring(0, 8))) {
      swarm.run(target);
      assertEquals(second, agent.invitations.removeLast().getTaskId(), target);
    }
    for (String target : List.of("api", "api.1")) {
      swarm.run(target);
      assertEquals(first, agent.invitations.removeLast().getTaskId(), target);
    }
  }

  @Test
  void invalidRequestsAreRejectedWithoutInvitingANode() {
    swarm.service("api", 2);
    swarm.addDaemon("empty");
    swarm.report(task, TaskState.FAILED);
    ExecStart api = ExecStart.newBuilder().setTarget("api").addCommand("sh").build();

    assertEnded(swarm.run("nope"), Status.Code.NOT_FOUND, "service or task nope not found");
    assertEnded(swarm.run("api.3"), Status.Code.NOT_FOUND, "api.3 not found");
    assertEnded(swarm.run("id"), Status.Code.INVALID_ARGUMENT, "is ambiguous");
    assertEnded(swarm.run(" "), Status.Code.INVALID_ARGUMENT, "specify a service or task");
    assertEnded(swarm.run(task.id().value()), Status.Code.FAILED_PRECONDITION, "state is failed");
    assertEnded(
        swarm.run(api.toBuilder().setNode("empty")),
        Status.Code.FAILED_PRECONDITION,
        "service api is not running on node empty");
    assertEnded(swarm.run(api.toBuilder().setNode("x")), Status.Code.NOT_FOUND, "node x not found");
    assertEnded(
        swarm.run(api.toBuilder().clearCommand()), Status.Code.INVALID_ARGUMENT, "a command");
    assertEnded(swarm.run(api.toBuilder().addCommand("a\0")), Status.Code.INVALID_ARGUMENT, "NUL");
    assertEquals(List.of(), agent.invitations);
  }
}

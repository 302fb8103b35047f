package dev.swarm.manager.dispatcher;

import static dev.swarm.manager.dispatcher.DispatcherFixture.SOON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.manager.dispatcher.AgentRequestException.Kind;
import dev.swarm.v1.AgentAnswer;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AgentRequestsTest {
  private static final AgentMethod<StringValue, StringValue> ECHO =
      new AgentMethod<>("echo", StringValue.parser(), StringValue.parser());
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final StringValue PING = StringValue.of("ping");

  private final DispatcherFixture manager = new DispatcherFixture();

  private final class Agent implements StreamReceiver<SessionMessage> {
    final NodeId node;
    final List<SessionMessage> received = new ArrayList<>();

    Agent(String name, SessionRequest request, NodeId relay) {
      node = manager.node(name);
      manager.dispatcher.session(node, "10.0.0.1", relay, request, this);
      manager.time.pass(SOON);
    }

    Agent(String name) {
      this(name, daemon(name).setAcceptsRequests(true).build(), NodeId.NONE);
    }

    @Override
    public void next(SessionMessage message) {
      received.add(message);
    }

    @Override
    public void closed(String cause) {}

    AgentAnswer.Builder answer() {
      return AgentAnswer.newBuilder()
          .setSessionId(received.getFirst().getSessionId())
          .setRequestId(received.getLast().getRequest().getId())
          .setPayload(received.getLast().getRequest().getPayload());
    }
  }

  private static SessionRequest.Builder daemon(String hostname) {
    SessionRequest.Builder request = SessionRequest.newBuilder();
    request
        .getDescriptionBuilder()
        .setHostname(hostname)
        .setFeatureLevel(FeatureLevel.MINIMUM)
        .getEngineBuilder()
        .addPluginsBuilder()
        .setType(Node.RUNTIME_PLUGIN)
        .setName("container");
    return request;
  }

  private CompletableFuture<StringValue> ask(NodeId node) {
    var answer = manager.dispatcher.requests().ask(node, ECHO, PING, TIMEOUT);
    manager.time.pass(SOON);
    return answer.toCompletableFuture();
  }

  private boolean isAccepted(NodeId from, AgentAnswer.Builder answer) {
    var response = manager.dispatcher.requests().answer(from, answer.build());
    manager.time.pass(SOON);
    return !response.toCompletableFuture().isCompletedExceptionally();
  }

  private static Kind failure(CompletableFuture<?> answer) {
    return assertInstanceOf(AgentRequestException.class, answer.exceptionNow()).kind();
  }

  @Test
  void onlyTheAddressedNodeCanAnswerAndOnlyOnce() {
    Agent addressed = new Agent("a");
    Agent other = new Agent("b");
    CompletableFuture<StringValue> answer = ask(addressed.node);

    assertFalse(isAccepted(other.node, addressed.answer()));
    assertFalse(
        isAccepted(other.node, addressed.answer().setSessionId(other.answer().getSessionId())));
    assertFalse(answer.isDone());

    assertTrue(isAccepted(addressed.node, addressed.answer()));
    assertEquals(PING, answer.resultNow());
    assertFalse(isAccepted(addressed.node, addressed.answer()));
  }

  @Test
  void dockerEngineAndOlderDaemonsFailImmediatelyAndReceiveNothing() {
    Agent docker = new Agent("docker", SessionRequest.getDefaultInstance(), NodeId.NONE);
    SessionRequest.Builder unsupported = daemon("older").setAcceptsRequests(true);
    unsupported.getDescriptionBuilder().setFeatureLevel(FeatureLevel.MINIMUM - 1);
    Agent older = new Agent("older", unsupported.build(), NodeId.NONE);
    Agent relayed =
        new Agent("relayed", daemon("relayed").setAcceptsRequests(true).build(), older.node);

    assertEquals(Kind.DOCKER_ENGINE, failure(ask(docker.node)));
    assertEquals(Kind.OLDER_VERSION, failure(ask(older.node)));
    assertEquals(Kind.OLDER_VERSION, failure(ask(relayed.node)));
    assertEquals(Kind.NOT_CONNECTED, failure(ask(manager.node("absent"))));
    for (Agent agent : List.of(docker, older, relayed)) {
      assertTrue(agent.received.stream().noneMatch(SessionMessage::hasRequest));
    }
  }

  @Test
  void unansweredRequestTimesOutAndALateAnswerIsRejected() {
    Agent agent = new Agent("a");
    CompletableFuture<StringValue> answer = ask(agent.node);

    manager.time.pass(TIMEOUT);

    assertEquals(Kind.TIMEOUT, failure(answer));
    assertFalse(isAccepted(agent.node, agent.answer()));
  }

  @Test
  void pendingRequestFailsWhenLeadershipIsLost() {
    CompletableFuture<StringValue> answer = ask(new Agent("a").node);

    manager.dispatcher.leading(false);
    manager.time.pass(SOON);

    assertEquals(Kind.NOT_CONNECTED, failure(answer));
  }

  @Test
  void errorsMalformedAnswersAndUnknownMethodsFailTheRequest() {
    Agent agent = new Agent("a");

    CompletableFuture<StringValue> failed = ask(agent.node);
    assertTrue(isAccepted(agent.node, agent.answer().setError("no engine")));
    CompletableFuture<StringValue> malformed = ask(agent.node);
    ByteString truncated = ByteString.copyFrom(new byte[] {0x0a, 0x7f});
    assertTrue(isAccepted(agent.node, agent.answer().setPayload(truncated)));
    CompletableFuture<StringValue> unknown = ask(agent.node);
    assertTrue(isAccepted(agent.node, agent.answer().setUnknownMethod(true)));

    assertEquals("no engine", failed.exceptionNow().getMessage());
    assertEquals(Kind.FAILED, failure(malformed));
    assertEquals(Kind.OLDER_VERSION, failure(unknown));
  }
}

package dev.swarm.manager.raft.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import docker.swarmkit.v1.DispatcherGrpc;
import io.grpc.CallOptions;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status.Code;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderGateTest {
  private static final Metadata.Key<String> FORWARDED_FOR =
      Metadata.Key.of("swarm-forwarded-for", Metadata.ASCII_STRING_MARSHALLER);

  private final EchoService own = new EchoService("own");
  private final EchoService other = new EchoService("other");
  private final ForwardingFixture managers = new ForwardingFixture(own.service(), other.service());

  @AfterEach
  void close() {
    managers.close();
  }

  private ResponseRecorder say(String word) {
    return managers.call(EchoService.SAY, word);
  }

  private void assertRefused(ResponseRecorder responseRecorder) {
    assertEquals(Code.UNAVAILABLE, responseRecorder.end().code());
    assertEquals(LeaderGate.NO_LEADER, responseRecorder.end().description());
  }

  @Test
  void leaderHandlesCallsLocally() {
    managers.leads = true;
    managers.log.leader("own", true);
    assertEquals(List.of("own: hello"), say("hello").all());
    assertEquals("10.1.2.3", own.address);
    assertEquals(0, managers.dialled.get());
  }

  @Test
  void followerForwardsCallWithCallerIdentity() {
    managers.otherLeads();
    assertEquals(List.of("other: hello"), say("hello").all());
    assertEquals("swarm-worker/ours/w", managers.forwardedHeaders.get(FORWARDED_FOR));
    assertEquals("10.1.2.3", other.address);
    assertEquals(0, own.calls.get());
    assertFalse(other.hasDeadline);

    assertEquals(List.of("other: again"), say("again").all());
    assertEquals(1, managers.dialled.get());
  }

  @Test
  void headersAndDeadlinesAreForwarded() {
    managers.otherLeads();
    Metadata.Key<String> key = Metadata.Key.of("program", Metadata.ASCII_STRING_MARSHALLER);
    Metadata headers = new Metadata();
    headers.put(key, "1");
    ResponseRecorder responseRecorder =
        managers.say(
            "hello",
            headers,
            CallOptions.DEFAULT.withDeadline(Deadline.after(1, TimeUnit.MINUTES)));
    assertEquals(List.of("other: hello"), responseRecorder.all());
    assertEquals("1", managers.forwardedHeaders.get(key));
    assertTrue(other.hasDeadline);
  }

  @Test
  void leadersErrorReachesTheCallerUnchanged() {
    managers.otherLeads();
    ResponseRecorder responseRecorder = new ResponseRecorder();
    StreamObserver<String> talk = managers.stream(EchoService.TALK, responseRecorder);
    talk.onNext("one");
    assertEquals("other: one", responseRecorder.next());
    talk.onNext("fail");
    for (ResponseRecorder failed : List.of(say("fail"), responseRecorder)) {
      assertEquals(Code.ALREADY_EXISTS, failed.end().code());
      assertEquals("that is taken", failed.end().description());
      assertEquals("because", failed.end().trailers().get(EchoService.TRAILER));
    }
  }

  @Test
  void unavailableFromTheLeaderIsNotReportedAsALostConnection() {
    managers.otherLeads();
    ResponseRecorder.CallOutcome end = say("busy").end();
    assertEquals(Code.UNAVAILABLE, end.code());
    assertEquals("too busy", end.description());
  }

  @Test
  void streamsAreForwardedInBothDirections() {
    managers.otherLeads();
    assertEquals(
        List.of("other: 0", "other: 1", "other: 2"), managers.call(EchoService.COUNT, "3").all());
    assertEquals(List.of(), managers.call(EchoService.COUNT, "0").all());

    ResponseRecorder collected = new ResponseRecorder();
    StreamObserver<String> sent = managers.stream(EchoService.COLLECT, collected);
    for (String word : List.of("log", "lines", "of a task")) {
      sent.onNext(word);
    }
    assertFalse(collected.isOver());
    sent.onCompleted();
    assertEquals(List.of("other: log lines of a task"), collected.all());

    ResponseRecorder answers = new ResponseRecorder();
    StreamObserver<String> talk = managers.stream(EchoService.TALK, answers);
    for (String word : List.of("one", "two")) {
      talk.onNext(word);
      assertEquals("other: " + word, answers.next());
    }
    talk.onCompleted();
    assertEquals(Code.OK, answers.end().code());
  }

  @Test
  void cancellationIsForwardedToTheLeader() {
    managers.otherLeads();
    ResponseRecorder responseRecorder = managers.call(EchoService.COUNT, "-1");
    assertEquals("other: 0", responseRecorder.next());
    ResponseRecorder.await(other.hanging);
    responseRecorder.cancel();
    ResponseRecorder.await(other.cancelled);
    assertEquals(Code.CANCELLED, responseRecorder.end().code());
  }

  @Test
  void forwardedCallsFailWhenTheLeaderIsLost() {
    managers.otherLeads();
    ResponseRecorder unary = say("hang");
    ResponseRecorder.await(other.hanging);
    ResponseRecorder stream = managers.call(EchoService.COUNT, "-1");
    assertEquals("other: 0", stream.next());
    managers.leader.dropFormer();
    assertFalse(unary.isOver());
    assertFalse(stream.isOver());

    managers.log.leaderless();
    managers.leader.leaderChanged(managers.time);
    managers.time.pass(LeaderChannel.LEADERLESS_GRACE);
    assertEquals(Code.UNAVAILABLE, unary.end().code());
    assertEquals(Code.UNAVAILABLE, stream.end().code());
    assertEquals(LeaderGate.LEADER_LOST, unary.end().description());
    assertEquals(LeaderGate.LEADER_LOST, stream.end().description());
    ResponseRecorder.await(other.cancelled);

    managers.otherLeads();
    assertEquals(List.of("other: back"), say("back").all());
    assertEquals(2, managers.dialled.get());
  }

  @Test
  void heldCallIsForwardedOnceALeaderIsElected() {
    ResponseRecorder responseRecorder = say("hello");
    ResponseRecorder streamed = new ResponseRecorder();
    StreamObserver<String> collect = managers.stream(EchoService.COLLECT, streamed);
    collect.onNext("one");
    managers.arrived(2);
    managers.time.pass(Duration.ofMillis(2900));
    managers.gate.retryPending();
    assertFalse(responseRecorder.isOver());

    managers.otherLeads();
    managers.gate.retryPending();
    assertEquals(List.of("other: hello"), responseRecorder.all());
    assertEquals("swarm-worker/ours/w", managers.forwardedHeaders.get(FORWARDED_FOR));
    assertEquals("10.1.2.3", other.address);
    collect.onNext("two");
    collect.onCompleted();
    assertEquals(List.of("other: one two"), streamed.all());
    assertEquals(0, own.calls.get());
  }

  @Test
  void heldCallIsHandledLocallyOnceThisManagerIsLeader() {
    ResponseRecorder responseRecorder = say("hello");
    ResponseRecorder counted = managers.call(EchoService.COUNT, "2");
    managers.arrived(2);
    managers.leads = true;
    managers.log.leader("own", true);
    managers.gate.retryPending();
    assertEquals(List.of("own: hello"), responseRecorder.all());
    assertEquals(List.of("own: 0", "own: 1"), counted.all());
    assertEquals(0, other.calls.get());
  }

  /** A client with no messages half-closes immediately, while the call is still held. */
  @Test
  void halfCloseSentWhileThereIsNoLeaderReachesTheNextLeader() {
    for (boolean leads : new boolean[] {false, true}) {
      managers.leads = false;
      managers.log.leaderless();
      ResponseRecorder responseRecorder = new ResponseRecorder();
      managers.stream(EchoService.COLLECT, responseRecorder).onCompleted();
      managers.arrived(1);
      // A later call on the same connection arrives after the half-close.
      ResponseRecorder after = say("hello");
      managers.arrived(1);
      managers.leads = leads;
      managers.otherLeads();
      managers.gate.retryPending();
      assertEquals(List.of((leads ? "own" : "other") + ": "), responseRecorder.all());
      assertEquals(Code.OK, after.end().code());
    }
  }

  @Test
  void callIsRejectedAfterThreeSecondsWithoutALeader() {
    ResponseRecorder responseRecorder = say("hello");
    managers.arrived(1);
    managers.time.pass(Duration.ofSeconds(2));
    ResponseRecorder later = say("hello");
    managers.arrived(1);
    managers.time.pass(Duration.ofMillis(999));
    managers.gate.retryPending();
    assertFalse(responseRecorder.isOver());

    managers.time.pass(Duration.ofMillis(1));
    managers.gate.retryPending();
    assertRefused(responseRecorder);
    assertFalse(later.isOver());
    managers.time.pass(Duration.ofSeconds(2));
    managers.gate.retryPending();
    assertRefused(later);
    assertEquals(0, own.calls.get() + other.calls.get());
  }

  @Test
  void callsWaitingForALeaderAreRejectedOnClose() {
    ResponseRecorder responseRecorder = say("hello");
    managers.arrived(1);
    managers.gate.close();
    assertRefused(responseRecorder);
  }

  @Test
  void callWaitingForALeaderCanBeCancelled() {
    ResponseRecorder responseRecorder = say("hello");
    managers.arrived(1);
    responseRecorder.cancel();
    assertEquals(Code.CANCELLED, responseRecorder.end().code());
    managers.otherLeads();
    managers.gate.retryPending();
    managers.time.pass(Duration.ofSeconds(9));
    managers.gate.retryPending();
    assertEquals(List.of("other: hello"), say("hello").all());
  }

  @Test
  void atMostAThousandCallsWaitForALeader() {
    List<ResponseRecorder> held = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      held.add(say("word " + i));
    }
    managers.arrived(1000);
    assertRefused(say("one too many"));
    managers.otherLeads();
    managers.gate.retryPending();
    for (int i = 0; i < 1000; i++) {
      assertEquals(List.of("other: word " + i), held.get(i).all());
    }
    managers.log.leaderless();
    managers.leader.dropFormer();
    ResponseRecorder again = say("again");
    managers.arrived(2);
    assertFalse(again.isOver());
  }

  @Test
  void overAThousandAgentRegistrationsCanWaitForALeaderConcurrently() {
    MethodDescriptor<String, String> register =
        EchoService.SAY.toBuilder()
            .setFullMethodName(DispatcherGrpc.getSessionMethod().getFullMethodName())
            .build();
    ServerServiceDefinition dispatcher =
        ServerServiceDefinition.builder(DispatcherGrpc.SERVICE_NAME)
            .addMethod(
                register,
                ServerCalls.asyncUnaryCall((word, out) -> {
                  out.onNext(word);
                  out.onCompleted();
                }))
            .build();
    try (var cluster = new ForwardingFixture(dispatcher, dispatcher)) {
      List<ResponseRecorder> held = new ArrayList<>();
      for (int i = 0; i < 1100; i++) {
        held.add(cluster.call(register, "agent"));
        cluster.arrived(1);
      }
      Metadata forwarded = new Metadata();
      forwarded.put(FORWARDED_FOR, "swarm-worker/ours/w");
      held.add(cluster.call(register, "agent", forwarded, CallOptions.DEFAULT));
      cluster.arrived(1);
      cluster.leads = true;
      cluster.gate.retryPending();
      held.forEach(agent -> assertEquals(List.of("agent"), agent.all()));
    }
  }

  /** Between an election and its first entry, the named leader is not usable yet. */
  @Test
  void callIsHeldWhileTheLeaderIsUnknownOrNotReady() {
    for (String named : List.of("stranger", "own")) {
      managers.log.leader(named, false);
      ResponseRecorder responseRecorder = say("hello");
      managers.arrived(1);
      managers.gate.retryPending();
      assertFalse(responseRecorder.isOver());
      managers.otherLeads();
      managers.gate.retryPending();
      assertEquals(List.of("other: hello"), responseRecorder.all());
    }
  }

  /** Two managers may take each other for the leader. */
  @Test
  void forwardedCallIsNotForwardedAgain() {
    Metadata headers = new Metadata();
    headers.put(FORWARDED_FOR, "swarm-worker/ours/w");
    for (Runnable leadership : List.<Runnable>of(managers::otherLeads, managers.log::leaderless)) {
      leadership.run();
      assertRefused(managers.say("hello", headers, CallOptions.DEFAULT));
    }
    assertEquals(0, other.calls.get());
    assertEquals(0, managers.dialled.get());

    managers.leads = true;
    assertEquals(List.of("own: hello"), managers.say("hello", headers, CallOptions.DEFAULT).all());
  }
}

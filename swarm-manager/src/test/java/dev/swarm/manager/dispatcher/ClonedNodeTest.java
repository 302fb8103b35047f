package dev.swarm.manager.dispatcher;

import static dev.swarm.manager.dispatcher.DispatcherFixture.SOON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.HealthRules;
import dev.swarm.core.report.health.NodeHealth;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClonedNodeTest {
  private static final String COPY = "is a copy of";
  private static final Duration PERIOD = Duration.ofMillis(300);

  private final DispatcherFixture manager = new DispatcherFixture();
  private final NodeId node = manager.node("w1");

  /** An agent of the node. Docker Engine has no {@code machine}. */
  private final class Agent implements StreamReceiver<SessionMessage> {
    final String machine;
    String address;
    String session = "";
    String error = "";
    boolean flagged;
    Cancellable stream = () -> {};

    Agent(String address, String machine) {
      this.address = address;
      this.machine = machine;
    }

    boolean register() {
      error = "";
      SessionRequest.Builder request =
          SessionRequest.newBuilder()
              .setSessionId(session)
              .setMachine(machine)
              .setRefusedAsCopy(flagged);
      request.getDescriptionBuilder().setHostname("w1");
      stream = manager.dispatcher.session(node, address, request.build(), this);
      manager.time.pass(SOON);
      heartbeat();
      return error.isEmpty();
    }

    void heartbeat() {
      var _ =
          manager.dispatcher.heartbeat(
              node, HeartbeatRequest.newBuilder().setSessionId(session).build());
    }

    @Override
    public void next(SessionMessage message) {
      session = message.getSessionId();
    }

    @Override
    public void closed(String cause) {
      error = cause;
      flagged |= !machine.isEmpty() && cause.contains(COPY);
    }
  }

  private Agent registered(String address, String machine) {
    Agent agent = new Agent(address, machine);
    assertTrue(agent.register(), agent.error);
    return agent;
  }

  private void compete(Agent original, Agent copy, int rounds) {
    for (int i = 0; i < rounds; i++) {
      assertFalse(copy.register());
      manager.time.pass(PERIOD);
      original.heartbeat();
    }
    assertEquals("", original.error);
  }

  private String problems() {
    List<NodeHealth> nodes = NodeHealth.of(manager.snapshot(), manager.dispatcher.heard().all());
    HealthFacts facts =
        HealthFacts.of(manager.time.now(), manager.snapshot(), List.of(), nodes, List.of(), true);
    return HealthRules.judge(facts).problems().toString();
  }

  @ParameterizedTest
  @CsvSource({"a, b, 10.0.0.2", "'', '', 10.0.0.2", "a, b, 10.0.0.1"})
  void copyIsRefusedAndNamedUntilItGivesUp(String machine, String other, String address) {
    Agent original = registered("10.0.0.1", machine);
    Agent copy = new Agent(address, other);
    compete(original, copy, 10);
    assertTrue(copy.error.contains("at " + address + " is a copy of node w1 at 10.0.0.1"));
    assertTrue(problems().contains("node w1 at 10.0.0.1 has a copy at " + address), problems());

    original.stream.cancel();
    assertFalse(copy.register(), "while the original reconnects");
    String former = original.session;
    original.register();
    assertNotEquals(former, original.session);

    for (int i = 0; i < 200; i++) {
      manager.time.pass(PERIOD);
      original.heartbeat();
    }
    assertFalse(problems().contains("copy"), problems());
  }

  @Test
  void newLeaderRefusesAKnownCopyThatRegistersFirst() {
    Agent original = registered("10.0.0.1", "a");
    Agent copy = new Agent("10.0.0.2", "b");
    compete(original, copy, 3);
    manager.dispatcher.leading(false);
    manager.time.pass(Duration.ofMinutes(1));
    manager.dispatcher.leading(true);
    assertFalse(copy.register());
    assertTrue(original.register(), original.error);
  }

  @Test
  void daemonThatRestartsAtANewAddressIsAdmittedImmediately() {
    registered("10.0.0.1", "a");
    registered("10.0.0.2", "a");
  }

  @Test
  void dockerEngineThatMovesOrRestartsIsAdmittedImmediately() {
    Agent agent = registered("10.0.0.1", "");
    agent.address = "10.0.0.2";
    String former = agent.session;
    agent.register();
    assertNotEquals(former, agent.session);
    registered("10.0.0.2", "");
  }

  @Test
  void dockerEngineThatRestartsAtANewAddressIsAdmittedImmediately() {
    registered("10.0.0.1", "").stream.cancel();
    registered("10.0.0.2", "");
  }

  @Test
  void machineThatRebootsAfterAPowerLossIsAdmittedOnceAHeartbeatIsLate() {
    registered("10.0.0.1", "a");
    manager.time.pass(Duration.ofMillis(1100));
    registered("10.0.0.2", "b");
    assertFalse(problems().contains("copy"), problems());
  }
}

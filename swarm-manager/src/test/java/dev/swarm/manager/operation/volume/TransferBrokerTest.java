package dev.swarm.manager.operation.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class TransferBrokerTest implements Requests {
  private static final NodeId RELAY = new NodeId("relay");

  private Snapshot state = Snapshot.EMPTY;

  @SuppressWarnings("NullAway") // no agent is invited
  private final TransferBroker broker =
      new TransferBroker(new VirtualTime(), () -> "id", this, null);

  @Override
  public Snapshot snapshot() {
    return state;
  }

  @Override
  public <R> CompletionStage<R> submit(Decision<R> decision) {
    throw new UnsupportedOperationException();
  }

  private void relayIs(Node.State next) {
    Node node =
        new Node(
            RELAY,
            Meta.NONE,
            NodeSpec.getDefaultInstance(),
            NodeDescription.newBuilder().setHostname("m2").build(),
            new Node.Status(next, "", "", Instant.EPOCH),
            Certificate.getDefaultInstance(),
            NodeRole.MANAGER);
    state =
        state.apply(state.index() + 1, Instant.EPOCH, List.of(new Change.PutNode(node))).snapshot();
    broker.committed(state, List.of());
  }

  @Test
  void transferEndsWhenAManagerThatCarriesItGoesDown() {
    relayIs(Node.State.READY);
    TransferBroker.Transfer transfer = broker.open();
    transfer.passesThrough(RELAY);

    relayIs(Node.State.DOWN);

    assertEquals("node m2 is Down", transfer.abort("still running"));
  }

  @Test
  void managerWhoseAgentIsAlreadyDownCanCarryATransfer() {
    relayIs(Node.State.DOWN);
    TransferBroker.Transfer transfer = broker.open();
    transfer.passesThrough(RELAY);
    transfer.passesThrough(NodeId.NONE);

    relayIs(Node.State.DOWN);

    assertEquals("still running", transfer.abort("still running"));
  }
}

package dev.swarm.manager.raft;

import static org.junit.jupiter.api.Assertions.assertSame;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.manager.raft.PeerConnections.TrafficClass;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class PeerConnectionsTest {
  @Test
  void heartbeatsAndEntriesUseTheirOwnChannelFactories() throws IOException {
    ManagedChannel control = InProcessChannelBuilder.forName("control").build();
    ManagedChannel bulk = InProcessChannelBuilder.forName("bulk").build();
    try (PeerConnections connections = new PeerConnections(peer -> control, peer -> bulk)) {
      connections.updateAddress(new Peer("other", "127.0.0.1:2377"));

      assertSame(control, connections.to("other", TrafficClass.CONTROL));
      assertSame(bulk, connections.to("other", TrafficClass.BULK));
    }
  }
}

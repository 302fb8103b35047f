package dev.swarm.node.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.node.bootstrap.BootstrapNodeOperations.MembershipState;
import dev.swarm.testing.FreePorts;
import dev.swarm.v1.BootstrapSwarm;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StalledJoinTest {
  @ParameterizedTest
  @CsvSource({"JOINING,false,true", "JOINING,true,false", "INITIALIZING,false,false"})
  void bootstrapGivesUpOnlyAJoinThatItWillRepeat(
      MembershipState state, boolean settled, boolean leaves, @TempDir Path directory)
      throws Exception {
    Path file = directory.resolve("bootstrap");
    BootstrapElectionStore memory = BootstrapElectionStore.open(file, "machine");
    memory.setCandidate(true);
    if (settled) {
      memory.settle();
    }
    AtomicBoolean left = new AtomicBoolean();
    // Has only the methods of release f1376567b, which must stay sufficient.
    var node =
        new BootstrapNodeOperations() {
          @Override
          public MembershipState membershipState() {
            return state;
          }

          @Override
          public void init(String advertise) {}

          @Override
          public void join(BootstrapSwarm swarm, String advertise) {}

          @Override
          public Optional<String> worker() {
            return Optional.empty();
          }

          @Override
          public void promote(String nodeId, int most) {}

          @Override
          public void clearRejectedJoin() {
            left.set(true);
          }

          @Override
          public BootstrapSwarm joinInfo() {
            return BootstrapSwarm.getDefaultInstance();
          }
        };
    CountDownLatch steps = new CountDownLatch(100);
    var bootstrapper =
        AutomaticSwarmBootstrapper.start(
            Bootstrap.of(List.of(FreePorts.address()), "s".repeat(32))
                .withListen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            file,
            "machine",
            node,
            Executors.newCachedThreadPool(),
            pause -> steps.countDown(),
            new Random(1));
    try {
      steps.await();
    } finally {
      bootstrapper.close();
    }
    assertEquals(leaves, left.get());
  }
}

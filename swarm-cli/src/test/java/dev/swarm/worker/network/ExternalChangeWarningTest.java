package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.kernel.Batch;
import dev.swarm.core.network.kernel.DesiredKernel;
import dev.swarm.core.network.kernel.KernelState;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.sim.VirtualTime;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests {@link NetworkKeeper}'s log, in the module that has a logging backend. */
class ExternalChangeWarningTest {
  private static final NetworkShape SHAPE =
      new NetworkShape(
          "net",
          "net",
          List.of(Ipv4Prefix.of("10.0.1.0/24")),
          4097,
          OptionalInt.empty(),
          false,
          false);
  private static final NetworkView VIEW =
      new NetworkView(1, new TreeMap<>(Map.of("net", NetworkState.of(SHAPE))));
  private static final NodeFacts EMPTY =
      new NodeFacts(
          new NodeId("node"), Ipv4.of("192.0.2.1"), 4789, 1500, Set.of(), new TreeMap<>());
  private static final NodeFacts WITH_CONTAINER =
      EMPTY.withPorts(
          new TreeMap<>(Map.of("net", new TreeMap<>(Map.of(Ipv4.of("10.0.1.5"), "a")))));

  private final class FakeKernel implements NetworkKeeper.Kernel {
    @Override
    public KernelState read(String prefix) {
      whileReading.run();
      return actual;
    }

    @Override
    public void apply(List<Batch> batches) throws KernelException {
      changes++;
      actual = wanted;
      if (failsOnce) {
        failsOnce = false;
        throw new KernelException("the last command failed");
      }
    }
  }

  private final Logger logger = (Logger) LoggerFactory.getLogger(NetworkKeeper.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final VirtualTime loop = new VirtualTime();
  private final NetworkKeeper keeper = new NetworkKeeper(loop, new FakeKernel());
  private KernelState actual = KernelState.EMPTY;
  private KernelState wanted = KernelState.EMPTY;
  private Runnable whileReading = () -> {};
  private boolean failsOnce;
  private int changes;

  @BeforeEach
  void captureLog() {
    logger.setLevel(Level.WARN); // another test may have changed the level of its parent
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  private void want(NodeFacts facts) {
    wanted = new DesiredKernel().of(VIEW, facts);
    var _ = keeper.want(VIEW, facts);
  }

  private void apply(NodeFacts facts) {
    want(facts);
    loop.passMillis(1);
  }

  private long warnings() {
    return log.list.stream().filter(line -> line.getMessage().contains("externally")).count();
  }

  @Test
  void changeByAnotherProgramIsReportedOnce() {
    apply(WITH_CONTAINER);
    actual = KernelState.EMPTY;

    loop.passMillis(30_000);

    assertEquals(wanted, actual);
    assertEquals(1, warnings());
  }

  @Test
  void containerThatJoinsOrLeavesJustBeforeAnAuditIsNoExternalChange() {
    apply(EMPTY);
    want(WITH_CONTAINER);
    keeper.audit();
    loop.passMillis(1);
    keeper.audit();
    want(EMPTY);
    loop.passMillis(1);

    assertEquals(wanted, actual);
    assertEquals(0, warnings());
  }

  @Test
  void containerThatStopsDuringAnAuditIsNotConnectedAgain() {
    apply(WITH_CONTAINER);
    whileReading =
        () -> {
          want(EMPTY);
          actual = wanted;
        };

    loop.passMillis(10_000);

    assertEquals(1, changes);
    assertEquals(0, warnings());
  }

  @Test
  void remainsOfAFailedChangeAreNoExternalChange() {
    apply(EMPTY);
    failsOnce = true;
    apply(WITH_CONTAINER);
    apply(EMPTY);

    assertEquals(wanted, actual);
    assertEquals(0, warnings());
  }
}

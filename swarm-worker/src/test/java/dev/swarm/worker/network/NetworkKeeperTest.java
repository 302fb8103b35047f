package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.kernel.Batch;
import dev.swarm.core.network.kernel.DesiredKernel;
import dev.swarm.core.network.kernel.KernelState;
import dev.swarm.core.network.kernel.Namespace;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.kernel.Settings;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.sim.VirtualTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NetworkKeeperTest {
  private static final NodeFacts FACTS =
      new NodeFacts(
          new NodeId("node"),
          Ipv4.of("192.168.7.1"),
          4789,
          1500,
          Set.copyOf(Settings.asked()),
          new TreeMap<>());

  private static final class FakeKernel implements NetworkKeeper.Kernel {
    KernelState state = KernelState.EMPTY;
    KernelState next = KernelState.EMPTY;
    int reads;
    int changes;
    int failures;
    int readsAhead;
    Runnable whileReadingAhead = () -> {};
    boolean hasUnread;
    boolean rulesChanged;
    String nftProblem = "";

    @Override
    public Optional<Namespace> hostRulesIfChanged() {
      boolean changed = rulesChanged;
      rulesChanged = false;
      return changed ? Optional.of(state.of(KernelState.HOST)) : Optional.empty();
    }

    @Override
    public String probe() {
      return nftProblem;
    }

    @Override
    public KernelState read(String prefix) {
      reads++;
      return state;
    }

    @Override
    public boolean readAhead(String prefix) {
      readsAhead++;
      whileReadingAhead.run();
      return hasUnread;
    }

    @Override
    public void apply(List<Batch> batches) throws KernelException {
      changes++;
      if (failures > 0) {
        failures--;
        throw new KernelException("nft failed");
      }
      state = next;
    }
  }

  private final VirtualTime loop = new VirtualTime();
  private final FakeKernel kernel = new FakeKernel();
  private final List<Long> applied = new ArrayList<>();
  private final NetworkKeeper keeper = new NetworkKeeper(loop, kernel);

  private static NetworkView view(long index, int... numbers) {
    SortedMap<String, NetworkState> networks = new TreeMap<>();
    for (int number : numbers) {
      NetworkShape shape =
          new NetworkShape(
              "network" + number,
              "net" + number,
              List.of(Ipv4Prefix.of("10.0." + number + ".0/24")),
              4096 + number,
              OptionalInt.empty(),
              false,
              false);
      networks.put(shape.id(), NetworkState.of(shape));
    }
    return new NetworkView(index, networks);
  }

  private void want(NetworkView view) {
    kernel.next = new DesiredKernel().of(view, FACTS);
    var _ = keeper.want(view, FACTS).thenRun(() -> applied.add(view.index()));
  }

  @Test
  void kernelIsUntouchedBeforeTheFirstDesiredState() {
    keeper.audit();
    loop.passMillis(60_000);

    assertEquals(0, kernel.reads);
    assertEquals(0, kernel.changes);
  }

  @Test
  void laterUpdateIsAppliedWithoutRereadingTheKernel() {
    want(view(1, 1));
    loop.passMillis(1);
    want(view(2, 1, 2));
    loop.passMillis(1);

    assertEquals(1, kernel.reads);
    assertEquals(2, kernel.changes);
    assertEquals(List.of(1L, 2L), applied);
  }

  @Test
  void queuedUpdatesAreCoalescedIntoOneChange() {
    want(view(1, 1));
    want(view(2, 1, 2));
    want(view(3, 1, 2, 3));
    loop.passMillis(1);

    assertEquals(1, kernel.changes);
    assertEquals(List.of(1L, 2L, 3L), applied);
  }

  @Test
  void kernelIsAuditedAndRepairedEveryTenSeconds() {
    want(view(1, 1));
    loop.passMillis(10_001);
    assertEquals(2, kernel.reads);
    assertEquals(1, kernel.changes);

    kernel.state = KernelState.EMPTY;
    loop.passMillis(10_000);

    assertEquals(2, kernel.changes);
    assertEquals(kernel.next, kernel.state);
    assertEquals(List.of(1L), applied);
  }

  @Test
  void changesPassAnAuditOfManyNamespacesButCannotPreventIt() {
    want(view(1, 1, 2));
    loop.passMillis(1);
    List<Integer> readsBeforeChange = new ArrayList<>();
    kernel.hasUnread = true;
    kernel.whileReadingAhead =
        () -> {
          var _ =
              keeper.want(view(2, 1, 2), FACTS).thenRun(() -> readsBeforeChange.add(kernel.reads));
        };

    loop.passMillis(10_001);

    assertEquals(Collections.nCopies(6, 1), readsBeforeChange);
    assertEquals(6, kernel.readsAhead);
    assertEquals(2, kernel.reads);
  }

  @Test
  void failedChangeIsRetriedAfterRereadingTheKernel() {
    kernel.failures = 2;
    want(view(1, 1));
    loop.passMillis(1);
    assertEquals(List.of(), applied);

    loop.passMillis(2_000);

    assertEquals(List.of(1L), applied);
    assertEquals(3, kernel.reads);
    assertEquals(kernel.next, kernel.state);
  }

  @Test
  void flushedHostRulesAreRestoredWithinASecond() {
    want(view(1, 1));
    loop.passMillis(1);
    kernel.state = KernelState.EMPTY;
    kernel.rulesChanged = true;

    loop.passMillis(1_000);

    assertEquals(kernel.next, kernel.state);
  }

  @Test
  void unrelatedFirewallChangeDoesNotTriggerAFullKernelCheck() {
    want(view(1, 1));
    loop.passMillis(1);
    kernel.rulesChanged = true;

    loop.passMillis(5_000);

    assertEquals(1, kernel.reads);
    assertEquals(1, kernel.changes);
  }

  @Test
  void nftThatIsBrokenAtStartMakesTheNodeUnavailableUntilItWorks() {
    kernel.nftProblem = "cannot run nft";
    keeper.availability().probeUntilAvailable();
    assertEquals("cannot run nft", keeper.availability().reason());

    kernel.nftProblem = "";
    loop.passMillis(2_001);

    assertEquals("", keeper.availability().reason());
  }

  @Test
  void nftThatBreaksLaterMakesTheNodeUnavailableUntilAChangeSucceeds() {
    List<String> reasons = new ArrayList<>();
    keeper.availability().onChange(() -> reasons.add(keeper.availability().reason()));
    kernel.nftProblem = "nft crashed with signal 11";
    kernel.failures = 4;

    want(view(1, 1));
    loop.passMillis(5_000);

    assertEquals(List.of("nft crashed with signal 11", ""), reasons);
  }

  @Test
  void nonNftFailuresMakeTheNodeUnavailableOnlyIfTheyPersist() {
    kernel.failures = 100;
    want(view(1, 1));

    for (int index = 2; index < 50; index++) {
      loop.passMillis(100);
      want(view(index, 1));
    }
    assertEquals("", keeper.availability().reason());
    loop.passMillis(7_000);
    assertEquals("nft failed", keeper.availability().reason());
  }

  @Test
  void kernelIsUntouchedAfterClose() {
    want(view(1, 1));
    loop.passMillis(1);
    keeper.close();
    loop.passMillis(1);
    want(view(2));
    loop.passMillis(60_000);

    assertEquals(1, kernel.changes);
    assertEquals(1, kernel.reads);
  }
}

package dev.swarm.worker.network;

import dev.swarm.core.kernel.Batch;
import dev.swarm.core.kernel.Batches;
import dev.swarm.core.kernel.ChangedParts;
import dev.swarm.core.kernel.DesiredKernel;
import dev.swarm.core.kernel.GoneBackends;
import dev.swarm.core.kernel.KernelCommand;
import dev.swarm.core.kernel.KernelDifference;
import dev.swarm.core.kernel.KernelNames;
import dev.swarm.core.kernel.KernelState;
import dev.swarm.core.kernel.Namespace;
import dev.swarm.core.kernel.NodeFacts;
import dev.swarm.core.kernel.UntranslatedFlows;
import dev.swarm.core.network.NetworkView;
import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the kernel in the state that the node's networks ask for. A new view is applied as the
 * difference to the one before; every ten seconds the kernel is read instead, and what somebody
 * deleted or changed is put right. Until there is a first view nothing is touched: not to know of
 * networks is not to have none.
 *
 * <p>All its work is done on its own event loop, which waits for programs meanwhile.
 */
public final class NetworkKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkKeeper.class);
  static final Duration AUDIT_EVERY = Duration.ofSeconds(10);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private static final Duration WATCH_EVERY = Duration.ofMillis(500);

  private record Wish(NetworkView view, NodeFacts facts, CompletableFuture<NetworkView> inPlace) {}

  private final EventLoop loop;
  private final Kernel kernel;
  private final KernelAvailability availability;
  private final DesiredKernel desired = new DesiredKernel();

  private final List<Wish> open = new ArrayList<>();

  private Optional<Wish> wish = Optional.empty();
  private Optional<Wish> inPlace = Optional.empty();
  private boolean known;
  private boolean pending;
  private boolean closed;
  private boolean publishes;
  private boolean hostRulesChanged;
  private volatile String lastFailure = "";
  private Cancellable next = () -> {};

  /** A kernel that can be looked at and changed. */
  public interface Kernel {
    /** What it holds for the node whose namespaces' names begin with {@code prefix}. */
    KernelState read(String prefix) throws KernelException;

    /**
     * The swarm's nftables tables in the host's namespace, if any program changed that namespace's
     * ruleset since the last call. Must be cheap if nothing changed.
     */
    default Optional<Namespace> hostRulesIfChanged() throws KernelException {
      return Optional.empty();
    }

    /** Why nftables does not work; empty if it works. Changes nothing. */
    default String probe() {
      return "";
    }

    /** Makes every change it can, and fails if one of them failed. */
    void apply(List<Batch> batches) throws KernelException;

    /**
     * Prepares for {@code view}, even if no batch follows. A failure prevents the batches.
     *
     * @param audit whether the kernel may have been changed externally
     */
    default void beforeChange(NetworkView view, NodeFacts facts, boolean audit)
        throws KernelException {}

    /** Completes {@link #beforeChange} after the batches have succeeded. */
    default void afterChange(NetworkView view, NodeFacts facts, boolean audit)
        throws KernelException {}

    /**
     * Is told, each time that it was looked at or changed, whether published ports now lead from
     * the node into a network.
     */
    default void settled(boolean publishes) {}
  }

  /**
   * @param loop its own: it is held up while programs run
   */
  public NetworkKeeper(EventLoop loop, Kernel kernel) {
    this.loop = loop;
    this.kernel = kernel;
    availability = new KernelAvailability(loop, kernel::probe);
  }

  KernelAvailability availability() {
    return availability;
  }

  /**
   * What there is to be from now on. Those not yet applied are passed over. From any thread.
   *
   * @return completes, on the loop, once this or something later is in place, with that
   */
  public CompletionStage<NetworkView> want(NetworkView view, NodeFacts facts) {
    CompletableFuture<NetworkView> inPlace = new CompletableFuture<>();
    loop.execute(
        () -> {
          Wish next = new Wish(view, facts, inPlace);
          if (wish.isEmpty()) {
            loop.schedule(WATCH_EVERY, this::watchHostRules);
          }
          wish = Optional.of(next);
          open.add(next);
          if (!pending) {
            pending = true;
            loop.execute(this::step);
          }
        });
    return inPlace;
  }

  /** What went wrong last, for people; empty if all is as it should be. From any thread. */
  public String problem() {
    return lastFailure;
  }

  /** Looks now instead of in a while. From any thread. */
  public void audit() {
    loop.execute(
        () -> {
          known = false;
          step();
        });
  }

  private void step() {
    pending = false;
    if (wish.isEmpty() || closed) {
      return;
    }
    Wish now = wish.get();
    boolean look = !known;
    try {
      bring(now, look);
      lastFailure = "";
      availability.succeeded();
      if (look) {
        again(AUDIT_EVERY);
      }
    } catch (KernelException e) {
      known = false;
      complain(e);
      availability.failed(lastFailure);
      again(RETRY_AFTER);
    }
  }

  /** A firewall reload or "nft flush ruleset" closes all published ports, so it cannot wait. */
  private void watchHostRules() {
    if (closed) {
      return;
    }
    loop.schedule(WATCH_EVERY, this::watchHostRules);
    if (!known || inPlace.orElseThrow().view().networks().isEmpty()) {
      return;
    }
    try {
      Optional<Namespace> actual = kernel.hostRulesIfChanged();
      if (actual.isPresent()) {
        restoreHostRules(actual.get(), inPlace.orElseThrow());
      } else if (hostRulesChanged) {
        // Checks the rules in other programs' tables once, after a series of changes has ended.
        kernel.settled(publishes);
      }
      hostRulesChanged = actual.isPresent();
    } catch (KernelException e) {
      LOG.debug("cannot check the host's nftables rules: {}", e.getMessage());
      audit();
    }
  }

  private void restoreHostRules(Namespace actual, Wish applied) throws KernelException {
    List<KernelCommand> repairs =
        new ArrayList<>(DesiredKernel.hostRuleRepairs(actual, applied.view(), applied.facts()));
    if (!repairs.isEmpty()) {
      LOG.warn("the swarm's nftables rules on this host were modified externally; restoring them");
      repairs.addAll(UntranslatedFlows.after(repairs, applied.view(), applied.facts()));
      kernel.apply(Batches.of(repairs));
      audit();
    }
  }

  private void again(Duration after) {
    next.cancel();
    next = loop.schedule(after, this::audit);
  }

  private void bring(Wish now, boolean look) throws KernelException {
    ChangedParts parts =
        inPlace
            .map(was -> ChangedParts.of(was.view(), was.facts(), now.view(), now.facts()))
            .orElse(new ChangedParts(NetworkView.EMPTY, now.view()));
    KernelState have;
    KernelState want;
    if (look) {
      have = kernel.read(now.facts().namespacePrefix());
      want = desired.of(now.view(), now.facts());
    } else {
      DesiredKernel both = new DesiredKernel();
      have = both.of(parts.before(), inPlace.orElseThrow().facts());
      want = both.of(parts.after(), now.facts());
    }
    List<KernelCommand> commands = new ArrayList<>(KernelDifference.between(have, want));
    boolean news = inPlace.isEmpty() || now.view() != inPlace.get().view();
    if (look && !news && !commands.isEmpty()) {
      LOG.warn(
          "the swarm's network configuration in this node's kernel was modified externally;"
              + " restoring the configuration with {} commands, the first of which is: {}",
          commands.size(),
          commands.get(0));
    }
    commands.addAll(GoneBackends.between(parts.before(), parts.after(), now.facts()));
    commands.addAll(UntranslatedFlows.after(commands, now.view(), now.facts()));
    kernel.beforeChange(now.view(), now.facts(), look);
    if (!commands.isEmpty()) {
      kernel.apply(Batches.of(commands));
    }
    kernel.afterChange(now.view(), now.facts(), look);
    if (look || !commands.isEmpty()) {
      publishes = want.of(KernelState.HOST).links().containsKey(KernelNames.HOST_UPLINK);
      kernel.settled(publishes);
    }
    inPlace = Optional.of(now);
    known = true;
    List<Wish> done = List.copyOf(open);
    open.clear();
    done.forEach(each -> each.inPlace().complete(now.view()));
  }

  /** Once for each kind: it is tried again every second. */
  private void complain(KernelException failure) {
    String message = String.valueOf(failure.getMessage());
    if (!message.equals(lastFailure)) {
      lastFailure = message;
      LOG.warn(
          "cannot apply the network configuration to this node's kernel, retrying: {}", message);
    }
  }

  /** Changes nothing more; what is there stays, so that nobody is cut off. */
  @Override
  public void close() {
    loop.execute(
        () -> {
          closed = true;
          next.cancel();
        });
  }
}

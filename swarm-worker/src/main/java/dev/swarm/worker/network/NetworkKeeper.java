package dev.swarm.worker.network;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.network.kernel.Batch;
import dev.swarm.core.network.kernel.Batches;
import dev.swarm.core.network.kernel.ChangedParts;
import dev.swarm.core.network.kernel.DesiredKernel;
import dev.swarm.core.network.kernel.GoneBackends;
import dev.swarm.core.network.kernel.KernelCommand;
import dev.swarm.core.network.kernel.KernelDifference;
import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.core.network.kernel.KernelState;
import dev.swarm.core.network.kernel.Namespace;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.kernel.UntranslatedFlows;
import dev.swarm.core.network.view.NetworkView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the kernel with the node's desired network state, applying only the differences. Every
 * 10 s, an audit reads the kernel and repairs external changes. Nothing changes until the first
 * desired state arrives, because unknown networks must not be deleted.
 *
 * <p>All work runs on a dedicated event loop, which blocks while commands run.
 */
public final class NetworkKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkKeeper.class);
  static final Duration AUDIT_EVERY = Duration.ofSeconds(10);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  /** Limits how long continuing changes can postpone an audit. */
  private static final int READS_AHEAD_PER_NETWORK = 3;

  private static final Duration WATCH_EVERY = Duration.ofMillis(500);

  private record DesiredState(
      NetworkView view, NodeFacts facts, CompletableFuture<NetworkView> inPlace) {}

  private final EventLoop loop;
  private final Kernel kernel;
  private final OverlayAvailabilityTracker availability;
  private final DesiredKernel desired = new DesiredKernel();

  private final Queue<DesiredState> submitted = new ConcurrentLinkedQueue<>();
  private final List<DesiredState> open = new ArrayList<>();

  private Optional<DesiredState> latestDesired = Optional.empty();
  private Optional<DesiredState> inPlace = Optional.empty();
  private boolean known;

  /** Whether a change has begun since {@link #inPlace} was applied. */
  private boolean partlyApplied;

  private boolean closed;
  private boolean publishes;
  private boolean hostRulesChanged;
  private boolean notified;
  private final AtomicBoolean watching = new AtomicBoolean();
  private volatile String lastFailure = "";
  private Cancellable next = () -> {};

  public interface Kernel {
    /** Reads the host's namespace and those whose names start with {@code prefix}. */
    KernelState read(String prefix) throws KernelException;

    /** Does a short part of the next {@link #read}'s work. Returns false if none was left. */
    default boolean readAhead(String prefix) throws KernelException {
      return false;
    }

    /**
     * Returns the swarm's nftables tables on the host, or empty if no change to the host's ruleset
     * was detected since the last call. Must be cheap in that case.
     */
    default Optional<Namespace> hostRulesIfChanged() throws KernelException {
      return Optional.empty();
    }

    /**
     * Calls {@code changed} after each change of the host's ruleset. Returns false if the ruleset
     * must be polled.
     */
    default boolean whenHostRulesChange(Runnable changed) {
      return false;
    }

    /** Tests nftables without changing anything. Returns the error, or an empty string. */
    default String probe() {
      return "";
    }

    /**
     * Runs the batches of network commands, continuing after a failure, and throws if any failed.
     */
    void apply(List<Batch> batches) throws KernelException;

    /**
     * Called before the kernel is updated to match {@code view}. Throwing cancels the change.
     *
     * @param audit whether the kernel may have been changed externally
     */
    default void beforeChange(NetworkView view, NodeFacts facts, boolean audit)
        throws KernelException {}

    /** Called once the kernel's network configuration matches {@code view}. */
    default void afterChange(NetworkView view, NodeFacts facts, boolean audit)
        throws KernelException {}

    /**
     * Lets the host's firewall be updated after a kernel check or change. {@code publishes} is true
     * if this node runs the routing mesh.
     */
    default void settled(boolean publishes) {}
  }

  public NetworkKeeper(EventLoop loop, Kernel kernel) {
    this.loop = loop;
    this.kernel = kernel;
    availability = new OverlayAvailabilityTracker(loop, kernel::probe);
  }

  OverlayAvailabilityTracker availability() {
    return availability;
  }

  /**
   * Sets the desired state, superseding any that has not been applied yet. Thread-safe.
   *
   * @return completes on the loop with the applied state, which is this one or a later one
   */
  public CompletionStage<NetworkView> want(NetworkView view, NodeFacts facts) {
    CompletableFuture<NetworkView> inPlace = new CompletableFuture<>();
    submitted.add(new DesiredState(view, facts, inPlace));
    loop.execute(() -> {
      if (!submitted.isEmpty()) {
        step();
      }
    });
    return inPlace;
  }

  private void takeSubmitted() {
    for (DesiredState state = submitted.poll(); state != null; state = submitted.poll()) {
      if (latestDesired.isEmpty()) {
        notified = kernel.whenHostRulesChange(this::watchSoon);
        watchSoon();
      }
      latestDesired = Optional.of(state);
      open.add(state);
    }
  }

  /** Why the last attempt to configure the kernel failed, or an empty string. Thread-safe. */
  public String problem() {
    return lastFailure;
  }

  /** Schedules an immediate check and repair of the kernel's state. Thread-safe. */
  public void audit() {
    loop.execute(() -> {
      known = false;
      step();
    });
  }

  private void step() {
    takeSubmitted();
    if (latestDesired.isEmpty() || closed) {
      return;
    }
    boolean readKernel = !known;
    try {
      Optional<KernelState> actual =
          readKernel ? Optional.of(kernel.read(prefix())) : Optional.empty();
      // A container may have stopped during the read, and its veth pairs with it.
      takeSubmitted();
      reconcile(latestDesired.get(), actual);
      lastFailure = "";
      availability.succeeded();
      if (readKernel) {
        again(AUDIT_EVERY, this::beginAudit);
      }
    } catch (KernelException e) {
      known = false;
      logFailure(e);
      availability.failed(lastFailure);
      again(RETRY_AFTER, this::audit);
    }
  }

  private String prefix() {
    return latestDesired.orElseThrow().facts().namespacePrefix();
  }

  private void beginAudit() {
    readAhead(READS_AHEAD_PER_NETWORK * latestDesired.orElseThrow().view().networks().size());
  }

  /** Reads one namespace at a time, so that changes do not wait for an audit of many networks. */
  private void readAhead(int readsLeft) {
    try {
      if (readsLeft > 0 && !closed && kernel.readAhead(prefix())) {
        next = loop.schedule(Duration.ZERO, () -> readAhead(readsLeft - 1));
        return;
      }
    } catch (KernelException e) {
      LOG.debug("cannot read a network namespace before the audit: {}", e.getMessage());
    }
    audit();
  }

  private void watchSoon() {
    if (watching.compareAndSet(false, true)) {
      loop.schedule(WATCH_EVERY, this::watchHostRules);
    }
  }

  /**
   * Checks the host's nftables rules and restores them, because a firewall reload closes all
   * published ports.
   */
  private void watchHostRules() {
    if (closed) {
      return;
    }
    watching.set(false);
    if (!notified || !known) {
      watchSoon();
    }
    if (!known || inPlace.orElseThrow().view().networks().isEmpty()) {
      return;
    }
    try {
      Optional<Namespace> actual = kernel.hostRulesIfChanged();
      if (actual.isPresent()) {
        watchSoon();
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

  private void restoreHostRules(Namespace actual, DesiredState applied) throws KernelException {
    List<KernelCommand> repairs =
        new ArrayList<>(DesiredKernel.hostRuleRepairs(actual, applied.view(), applied.facts()));
    if (!repairs.isEmpty()) {
      LOG.warn("the swarm's nftables rules on this host were modified externally; restoring them");
      repairs.addAll(UntranslatedFlows.after(repairs, applied.view(), applied.facts()));
      kernel.apply(Batches.of(repairs));
      audit();
    }
  }

  private void again(Duration after, Runnable audit) {
    next.cancel();
    next = loop.schedule(after, audit);
  }

  private void reconcile(DesiredState now, Optional<KernelState> actual) throws KernelException {
    boolean readKernel = actual.isPresent();
    ChangedParts parts =
        inPlace
            .map(was -> ChangedParts.of(was.view(), was.facts(), now.view(), now.facts()))
            .orElse(new ChangedParts(NetworkView.EMPTY, now.view()));
    KernelState have;
    KernelState want;
    if (readKernel) {
      have = actual.get();
      want = desired.of(now.view(), now.facts());
    } else {
      DesiredKernel both = new DesiredKernel();
      have = both.of(parts.before(), inPlace.orElseThrow().facts());
      want = both.of(parts.after(), now.facts());
    }
    List<KernelCommand> commands = new ArrayList<>(KernelDifference.between(have, want));
    if (readKernel && !commands.isEmpty() && wasApplied(now)) {
      LOG.warn(
          "the swarm's network configuration in this node's kernel was modified externally;"
              + " restoring the configuration with {} commands, the first of which is: {}",
          commands.size(),
          commands.get(0));
    }
    commands.addAll(GoneBackends.between(parts.before(), parts.after(), now.facts()));
    commands.addAll(UntranslatedFlows.after(commands, now.view(), now.facts()));
    partlyApplied = true;
    kernel.beforeChange(now.view(), now.facts(), readKernel);
    if (!commands.isEmpty()) {
      kernel.apply(Batches.of(commands));
    }
    kernel.afterChange(now.view(), now.facts(), readKernel);
    if (readKernel || !commands.isEmpty()) {
      publishes = want.of(KernelState.HOST).links().containsKey(KernelNames.HOST_UPLINK);
      kernel.settled(publishes);
    }
    inPlace = Optional.of(now);
    partlyApplied = false;
    known = true;
    List<DesiredState> done = List.copyOf(open);
    open.clear();
    done.forEach(each -> each.inPlace().complete(now.view()));
  }

  /** Whether the daemon itself has left the kernel in this state, containers included. */
  private boolean wasApplied(DesiredState state) {
    return !partlyApplied
        && inPlace
            .filter(was -> was.view() == state.view() && was.facts().equals(state.facts()))
            .isPresent();
  }

  /** Logs a failure only if its message changed, because it is retried every second. */
  private void logFailure(KernelException failure) {
    String message = String.valueOf(failure.getMessage());
    if (!message.equals(lastFailure)) {
      lastFailure = message;
      LOG.warn(
          "cannot apply the network configuration to this node's kernel, retrying: {}", message);
    }
  }

  /** Stops reconciling. The kernel keeps its configuration, so containers stay connected. */
  @Override
  public void close() {
    loop.execute(() -> {
      closed = true;
      next.cancel();
    });
  }
}

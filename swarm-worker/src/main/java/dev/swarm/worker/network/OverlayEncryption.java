package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.DesiredIpsec;
import dev.swarm.core.network.kernel.Ipsec;
import dev.swarm.core.network.kernel.IpsecKeys;
import dev.swarm.core.network.kernel.IpsecRules;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.kernel.XfrmCommands;
import dev.swarm.core.network.kernel.XfrmListing;
import dev.swarm.core.network.kernel.XfrmState;
import dev.swarm.core.network.view.NetworkView;
import docker.swarmkit.v1.EncryptionKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the kernel's IPsec configuration for encrypted networks. Keys are held only in memory
 * and in the kernel. {@link #beforeChange} and {@link #afterChange} must be called from one thread;
 * the other methods are thread-safe.
 */
public final class OverlayEncryption {
  private static final Logger LOG = LoggerFactory.getLogger(OverlayEncryption.class);

  private final KernelPrograms programs;
  private final IpsecNftablesInstaller tables;
  private volatile Optional<IpsecKeys> keys = Optional.empty();
  private volatile String problem = "";
  private @Nullable String unsupported;
  private @Nullable Set<String> testedWith;

  /** The configuration that was last applied in full, or null if the kernel must be read. */
  private @Nullable DesiredIpsec applied;

  private XfrmState installed = XfrmState.EMPTY;

  /**
   * Whether the kernel is known to hold no IPsec configuration, so periodic checks can be skipped.
   */
  private boolean clean;

  OverlayEncryption(KernelPrograms programs) {
    this.programs = programs;
    tables = new IpsecNftablesInstaller(programs);
  }

  /** Why this node cannot use encrypted networks, or an empty string. The first call blocks. */
  public synchronized String unsupported() {
    if (unsupported == null) {
      unsupported = probe();
    }
    return unsupported;
  }

  /**
   * Tests for IPsec support until a test succeeds, but repeats it only after modules or tools have
   * changed. Must be called from the same thread as {@link #beforeChange}.
   */
  void checkSupport(KernelFeatures features) {
    if (testedWith != null && unsupported().isEmpty()) {
      return;
    }
    Set<String> before = testedWith;
    testedWith = features.fingerprint();
    if (before == null) {
      var _ = unsupported();
    } else if (!before.equals(testedWith)) {
      String result = probe(); // outside the lock, for which the agent would wait
      synchronized (this) {
        unsupported = result;
      }
    }
  }

  private String probe() {
    for (Ipsec.Probe probe : Ipsec.probes()) {
      try {
        if (!programs.run(probe.command(), probe.input()).succeeded()) {
          return probe.failure();
        }
      } catch (KernelException e) {
        return "cannot test the kernel's IPsec support: " + e.getMessage();
      }
    }
    return "";
  }

  /**
   * Sets the managers' keys, from which the next kernel update derives IPsec keys. An empty list
   * discards them.
   */
  public void keys(List<EncryptionKey> bootstrapKeys) {
    keys = IpsecKeys.of(bootstrapKeys);
  }

  /** Why traffic on encrypted networks is being dropped, or an empty string. */
  public String problem() {
    return problem;
  }

  /**
   * Prepares encryption before the networks' devices are created.
   *
   * @param audit whether to read the kernel and repair external changes
   * @throws KernelException if clear text cannot be blocked; the devices must not be created then
   */
  void beforeChange(NetworkView view, NodeFacts facts, boolean audit) throws KernelException {
    DesiredIpsec desired = DesiredIpsec.of(view, facts, keys);
    if (desired.isEmpty()) {
      return;
    }
    clean = false;
    if (unsupported().isEmpty()) {
      tables.putOnHost(desired.hostTable().orElseThrow(), audit);
      updateXfrm(desired, audit);
    } else {
      // Fine for a swarm's only node. Otherwise, the managers report the node as isolated.
      tables.putOnHost(IpsecRules.isolatedHost(desired.port(), desired.vxlanIds()), audit);
    }
  }

  /**
   * Keeps encryption rules only in encrypted networks' namespaces, and removes IPsec if no such
   * network remains.
   */
  void afterChange(NetworkView view, NodeFacts facts, boolean audit) throws KernelException {
    DesiredIpsec desired = DesiredIpsec.of(view, facts, keys);
    tables.putInNamespaces(desired.namespaces(), audit);
    if (clean) {
      return;
    }
    // The host's table goes last, so it shows a restarted daemon that others may be left.
    if (!desired.isEmpty() || tables.isOnHost()) {
      tables.removeFromNamespaces(plainNamespaces(view, facts));
    }
    if (desired.isEmpty()) {
      updateXfrm(desired, true);
      clean = tables.removeFromHost() && problem.isEmpty();
    }
  }

  private static Set<String> plainNamespaces(NetworkView view, NodeFacts facts) {
    return view.networks().values().stream()
        .filter(network -> !network.shape().encrypted())
        .map(network -> facts.namespaceOf(network.shape().id()))
        .collect(Collectors.toSet());
  }

  /**
   * Updates the kernel's IPsec (xfrm) state, rereading it first if {@code audit}. A failure is
   * reported, not thrown; traffic is dropped until a retry succeeds.
   */
  private void updateXfrm(DesiredIpsec desired, boolean audit) {
    if (!audit && desired.equals(applied)) {
      return;
    }
    try {
      DesiredIpsec.Change change = desired.from(audit || applied == null ? read() : installed);
      if (!change.commands().isEmpty()) {
        ProcessResult processResult = programs.run(List.of("ip", "-batch", "-"), change.commands());
        if (!processResult.succeeded()) {
          throw new KernelException(
              XfrmCommands.redact(processResult.message()).replace('\n', ' '));
        }
      }
      installed = change.result();
      applied = desired;
      report(
          desired.unreachablePeers(installed) == 0
              ? ""
              : "traffic on encrypted networks is dropped until a manager sends the keys");
    } catch (KernelException e) {
      applied = null;
      report("cannot configure IPsec for encrypted networks: " + e.getMessage());
    }
  }

  /** Returns an empty state if the kernel lacks IPsec. */
  private XfrmState read() throws KernelException {
    StringBuilder listing = new StringBuilder();
    for (List<String> command : XfrmListing.COMMANDS) {
      ProcessResult processResult = programs.run(command, "");
      if (!processResult.succeeded() && unsupported().isEmpty()) {
        throw new KernelException(
            "'ip xfrm' failed with code " + processResult.code() + ": " + processResult.message());
      }
      listing.append(processResult.out());
    }
    return XfrmListing.parse(listing.toString());
  }

  private void report(String current) {
    if (!current.isEmpty() && !current.equals(problem)) {
      LOG.warn("{}", current);
    }
    problem = current;
  }
}

package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.Batch;
import dev.swarm.core.network.kernel.KernelCommand;
import dev.swarm.core.network.kernel.KernelState;
import dev.swarm.core.network.kernel.Namespace;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.kernel.Settings;
import dev.swarm.core.network.view.NetworkView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Reads and changes the host's network configuration with iproute2, nftables, conntrack and sysctl.
 * Also configures iptables and firewalld to forward routing mesh traffic.
 */
public final class SystemKernel implements NetworkKeeper.Kernel {
  /**
   * The wait for conntrack deletions. Far below the 2 s that a stopping task waits for other nodes.
   */
  private static final Duration CONNTRACK_WAIT = Duration.ofMillis(300);

  private static final String PROBE =
      """
      add table ip swarm_probe
      add chain ip swarm_probe nat { type nat hook prerouting priority -100; }
      add table bridge swarm_probe
      add chain bridge swarm_probe filter { type filter hook prerouting priority -300; }
      """;

  private final KernelPrograms programs;
  private final KernelFeatures features;
  private final KernelReader reader;
  private final KernelStateCache cache;
  private final KernelWriter writer;
  private final FirewallForwardingConfigurer firewallForwardingConfigurer;
  private OptionalLong nftGeneration = OptionalLong.empty();

  private Optional<NftEvents> nftEvents = Optional.empty();
  private boolean closed;
  private final OverlayEncryption encryption;
  private boolean inspected;
  private boolean forwards;

  public SystemKernel(KernelPrograms programs) {
    this(programs, new KernelFeatures(Path.of("/")));
  }

  SystemKernel(KernelPrograms programs, KernelFeatures features) {
    this.programs = programs;
    this.features = features;
    this.reader = new KernelReader(programs);
    this.cache = new KernelStateCache(reader);
    this.writer = new KernelWriter(programs, CONNTRACK_WAIT);
    this.firewallForwardingConfigurer = new FirewallForwardingConfigurer(programs);
    this.encryption = new OverlayEncryption(programs);
  }

  KernelFeatures features() {
    return features;
  }

  BridgeFirewall newBridgeFirewall() {
    return new BridgeFirewall(programs);
  }

  OutboundFirewall newOutboundFirewall() {
    return new OutboundFirewall(programs);
  }

  public OverlayEncryption encryption() {
    return encryption;
  }

  @Override
  public void beforeChange(NetworkView view, NodeFacts facts, boolean audit)
      throws KernelException {
    encryption.beforeChange(view, facts, audit);
  }

  @Override
  public void afterChange(NetworkView view, NodeFacts facts, boolean audit) throws KernelException {
    encryption.afterChange(view, facts, audit);
  }

  @Override
  public KernelState read(String prefix) throws KernelException {
    inspected = true;
    return programs.runsLocally() ? cache.read(prefix) : reader.read(prefix);
  }

  @Override
  public boolean readAhead(String prefix) throws KernelException {
    return programs.runsLocally() && cache.readAhead(prefix);
  }

  /** Stops watching the kernel. Thread-safe. */
  synchronized void close() {
    closed = true;
    cache.close();
    nftEvents.ifPresent(NftEvents::close);
  }

  @Override
  public synchronized boolean whenHostRulesChange(Runnable changed) {
    try {
      if (programs.runsLocally() && !closed) {
        nftEvents = Optional.of(new NftEvents(changed));
      }
      return nftEvents.isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public Optional<Namespace> hostRulesIfChanged() throws KernelException {
    OptionalLong generation = hostRulesGeneration();
    if (generation.isEmpty() || generation.equals(nftGeneration)) {
      return Optional.empty();
    }
    nftGeneration = generation;
    inspected = true;
    Namespace.Builder host = new Namespace.Builder();
    reader.hostTables(host);
    return Optional.of(host.build());
  }

  private synchronized OptionalLong hostRulesGeneration() {
    if (nftEvents.isPresent()) {
      return OptionalLong.of(nftEvents.get().count());
    }
    return programs.runsLocally() ? NetlinkSocket.nftGeneration() : OptionalLong.empty();
  }

  /**
   * Tests sysctl, and nftables with a dry run and a listing. Returns the error, or an empty string.
   */
  @Override
  public String probe() {
    try {
      var _ = settings();
      ProcessResult processResult = programs.run(List.of("nft", "-c", "-f", "-"), PROBE);
      if (!processResult.succeeded()) {
        return "nft " + processResult.failure();
      }
      reader.hostTables(new Namespace.Builder());
      return "";
    } catch (KernelException e) {
      return String.valueOf(e.getMessage());
    }
  }

  @Override
  public void apply(List<Batch> batches) throws KernelException {
    batches.stream()
        .flatMap(batch -> batch.commands().stream())
        .map(KernelCommand::namespace)
        .distinct()
        .forEach(cache::forget);
    firewallForwardingConfigurer.beforeApply(batches);
    writer.apply(batches);
  }

  /**
   * Adds the firewall's forwarding rules while the routing mesh is active, and removes them
   * afterwards.
   */
  @Override
  public void settled(boolean publishes) {
    if (publishes && (inspected || !forwards)) {
      // The legacy backend of iptables reports no changes.
      boolean legacy = features.hasLegacyIptables();
      firewallForwardingConfigurer.allow(legacy ? OptionalLong.empty() : hostRulesGeneration());
    } else if (!publishes && forwards) {
      firewallForwardingConfigurer.forbid();
    }
    forwards = publishes;
    inspected = false;
  }

  /** Like {@link KernelFeatures#sysctls}, but asks the sysctl command, which may run elsewhere. */
  public Set<String> settings() throws KernelException {
    List<String> words = new ArrayList<>(List.of("sysctl", "-e", "-N"));
    words.addAll(Settings.asked());
    ProcessResult processResult = programs.run(words, "");
    Set<String> known = new HashSet<>(List.of(processResult.out().strip().split("\\s+", -1)));
    known.retainAll(Settings.asked());
    return known;
  }
}

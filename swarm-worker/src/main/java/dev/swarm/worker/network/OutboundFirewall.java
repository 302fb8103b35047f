package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.worker.engine.EngineException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects the connections that this host's containers open to other machines. Published ports,
 * overlay networks and traffic within a bridge keep working. The rules outlive the daemon.
 * Thread-safe.
 */
final class OutboundFirewall {
  private static final Logger LOG = LoggerFactory.getLogger(OutboundFirewall.class);

  /** Adding the table first makes the deletion succeed if the table is absent. */
  private static final String REMOVE =
      """
      add table inet swarm_drill
      delete table inet swarm_drill
      """;

  private static final String REPLACE =
      REMOVE
          + """
          table inet swarm_drill {
            chain outbound {
              type filter hook forward priority -10
              ct direction reply accept
              ct status dnat accept
              fib daddr . iif oif exists accept
              meta iifkind "bridge" reject with icmpx admin-prohibited
              iifname "%s" reject with icmpx admin-prohibited
            }
          }
          """
              .formatted(KernelNames.HOST_UPLINK);

  private final KernelPrograms programs;
  private boolean wanted;

  /** An earlier run of the daemon may have left the rules. */
  private volatile boolean mayExist = true;

  OutboundFirewall(KernelPrograms programs) {
    this.programs = programs;
  }

  /** The stage completes when the rules are in place, and fails if the kernel rejects them. */
  CompletionStage<Void> block() {
    return programs
        .runAsync(this::blockNow)
        .thenAccept(error -> {
          if (!error.isEmpty()) {
            throw new EngineException("cannot block the drill's outbound traffic: " + error);
          }
        });
  }

  private synchronized String blockNow() {
    wanted = true;
    mayExist = true;
    return nft(REPLACE);
  }

  /** Restores the rules, which another program may have flushed. */
  synchronized void audit() {
    String error = wanted ? nft(REPLACE) : "";
    if (!error.isEmpty()) {
      LOG.error("cannot block the drill's outbound traffic: {}", error);
    }
  }

  /** Removes the rules. The stage never fails, because a host without nftables has none. */
  CompletionStage<Void> allow() {
    if (!mayExist) {
      return CompletableFuture.completedFuture(null);
    }
    return programs
        .runAsync(this::allowNow)
        .thenAccept(error -> {
          if (!error.isEmpty()) {
            LOG.debug("cannot remove the rules of a drill: {}", error);
          }
        });
  }

  private synchronized String allowNow() {
    wanted = false;
    mayExist = false;
    return nft(REMOVE);
  }

  private String nft(String script) {
    try {
      ProcessResult result = programs.run(List.of("nft", "-f", "-"), script);
      return result.succeeded() ? "" : "nft " + result.failure();
    } catch (KernelException e) {
      return String.valueOf(e.getMessage());
    }
  }
}

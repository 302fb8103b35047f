package dev.swarm.worker.network;

import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops the packets that other machines route to a task's own address on one of the engine's
 * bridges. Published ports, and the bridge's other containers, are not affected. The rules outlive
 * the daemon. Methods block. Thread-safe.
 */
public final class BridgeFirewall {
  private static final Logger LOG = LoggerFactory.getLogger(BridgeFirewall.class);

  /** Adding the table first makes the deletion succeed if the table is absent. */
  private static final String REMOVE =
      """
      add table inet swarm_bridges
      delete table inet swarm_bridges
      """;

  private static final Pattern INTERFACE_NAME = Pattern.compile("[\\w.-]{1,15}");

  /** A task's address, and the name of the bridge's interface. */
  public record Endpoint(String bridge, IpAddress address) {}

  private final KernelPrograms programs;

  /** Null until the engine has answered, so that the rules of an earlier run stay. */
  private @Nullable Set<Endpoint> wanted;

  private String lastError = "";

  BridgeFirewall(KernelPrograms programs) {
    this.programs = programs;
  }

  /** Protects exactly these endpoints. If that fails, {@link #audit} tries again. */
  public synchronized void protect(Set<Endpoint> endpoints) {
    if (!endpoints.equals(wanted)) {
      wanted = Set.copyOf(endpoints);
      apply(endpoints);
    }
  }

  /** Restores the rules, which another program may have flushed. */
  synchronized void audit() {
    if (wanted != null && !wanted.isEmpty()) {
      apply(wanted);
    }
  }

  /** An old engine also forwards a port on 127.0.0.1 for a neighbor that asks for that address. */
  private static String table(Set<Endpoint> endpoints) {
    return """
    table inet swarm_bridges {
      chain to_task {
        ct direction reply accept
        ct state related accept
        ct status dnat ct original ip daddr 127.0.0.0/8 counter drop
        ct status dnat accept
        counter drop
      }
      chain forward {
        type filter hook forward priority -10
    %s
      }
    }
    """
        .formatted(rules(endpoints));
  }

  private void apply(Set<Endpoint> endpoints) {
    String error = nft(endpoints.isEmpty() ? REMOVE : REMOVE + table(endpoints));
    // A host without nftables has no rules to remove.
    if (!error.isEmpty() && !error.equals(lastError) && !endpoints.isEmpty()) {
      LOG.error(
          "cannot close the tasks' unpublished ports to other machines; repair nftables, or upgrade"
              + " to Docker Engine 28: {}",
          error);
    }
    lastError = endpoints.isEmpty() ? "" : error;
  }

  private static String rules(Set<Endpoint> endpoints) {
    return endpoints.stream()
        .filter(endpoint -> INTERFACE_NAME.matcher(endpoint.bridge()).matches())
        .sorted(Comparator.comparing(Endpoint::address, IpAddress::compare))
        .map(endpoint ->
            "%1$s daddr %2$s oifname \"%3$s\" iifname != \"%3$s\" jump to_task"
                .formatted(
                    endpoint.address() instanceof Ipv4 ? "ip" : "ip6",
                    endpoint.address(),
                    endpoint.bridge()))
        .collect(Collectors.joining("\n"));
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

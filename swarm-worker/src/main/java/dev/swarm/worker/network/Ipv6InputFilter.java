package dev.swarm.worker.network;

import dev.swarm.core.network.view.PublishedPort;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the ip6tables rules that apply the DOCKER-USER chain to the IPv6 clients of published
 * ports. The commands run on the thread that calls {@link #run}, because they can wait for the
 * xtables lock for seconds. Thread-safe.
 */
final class Ipv6InputFilter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Ipv6InputFilter.class);

  private final IptablesTable table;
  private final Runnable onFiltered;
  private final Semaphore changes = new Semaphore(0);
  private volatile boolean closed;

  // Guarded by this.
  private Set<PublishedPort> wanted = Set.of();
  private Set<PublishedPort> filtered = Set.of();

  /** Held while commands run. Guards the fields below. */
  private final Object writing = new Object();

  private boolean hasRules;
  private String lastFailure = "";

  /**
   * Creates a filter without ports.
   *
   * @param onFiltered called without a lock when more ports have their rules
   */
  Ipv6InputFilter(KernelPrograms programs, Runnable onFiltered) {
    table = new IptablesTable(programs, "ip6tables", "filter");
    this.onFiltered = onFiltered;
  }

  /**
   * Sets the ports to filter, without waiting for their rules.
   *
   * @return the ports whose rules exist; only these may be opened to IPv6 clients
   */
  synchronized Set<PublishedPort> want(Set<PublishedPort> ports) {
    if (!closed && !ports.equals(wanted)) {
      wanted = Set.copyOf(ports);
      filtered = stillWanted(filtered);
      changes.release();
    }
    return filtered;
  }

  /** Writes the rules after each change, and repairs them periodically, until closed. */
  void run() {
    try {
      while (true) {
        var _ = changes.tryAcquire(NetworkKeeper.AUDIT_EVERY.toMillis(), TimeUnit.MILLISECONDS);
        changes.drainPermits();
        if (closed) {
          return;
        }
        if (setFiltered(writeRules())) {
          onFiltered.run();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether a port was added. */
  private synchronized boolean setFiltered(Set<PublishedPort> written) {
    Set<PublishedPort> before = filtered;
    filtered = stillWanted(written);
    return !before.containsAll(filtered);
  }

  private synchronized Set<PublishedPort> stillWanted(Set<PublishedPort> ports) {
    return ports.stream().filter(wanted::contains).collect(Collectors.toUnmodifiableSet());
  }

  private synchronized Set<PublishedPort> wanted() {
    return wanted;
  }

  /** Returns the ports whose rules were written; none after a failure. */
  private Set<PublishedPort> writeRules() {
    synchronized (writing) {
      Set<PublishedPort> ports = wanted();
      try {
        Optional<List<String>> listing = table.list();
        if (listing.isPresent()) {
          table.apply(Ipv6InputRules.changes(listing.get(), ports));
        }
        hasRules = !ports.isEmpty();
        lastFailure = "";
        return ports;
      } catch (KernelException e) {
        String failure = String.valueOf(e.getMessage());
        if (!failure.equals(lastFailure)) {
          LOG.warn(
              "cannot apply the IPv6 DOCKER-USER chain to published ports, so new ports accept only"
                  + " IPv4 clients: {}",
              failure);
        }
        lastFailure = failure;
        return Set.of();
      }
    }
  }

  /** Removes the rules, and waits for that. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      wanted = Set.of();
      filtered = Set.of();
    }
    changes.release();
    synchronized (writing) {
      if (hasRules || !lastFailure.isEmpty()) {
        var _ = writeRules();
      }
    }
  }
}

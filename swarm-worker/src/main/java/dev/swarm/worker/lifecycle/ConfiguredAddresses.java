package dev.swarm.worker.lifecycle;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.net.HostPort;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.identity.NodeDirectory.Configured;
import dev.swarm.worker.identity.NodeDirectory.State;
import dev.swarm.worker.lifecycle.address.NodeAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the builder's addresses to a node that is already in a swarm. Only an address that has
 * changed since the last start counts, so a restart does not undo an address that an init, a join
 * or {@code changeAddress} has set.
 */
final class ConfiguredAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(ConfiguredAddresses.class);

  private final AddressDefaults builder;
  private final NodeDirectory directory;

  ConfiguredAddresses(AddressDefaults builder, NodeDirectory directory) {
    this.builder = builder;
    this.directory = directory;
  }

  /** Returns the addresses to which a member must move. Call {@link #record} after the move. */
  Optional<State> moveFrom(State stored) {
    try {
      Configured now = resolve();
      Configured last = directory.configured().orElseGet(() -> assumeLast(stored, now));
      State after = apply(stored, last, now);
      if (!after.listen().equals(stored.listen())
          || !after.advertise().equals(stored.advertise())) {
        return Optional.of(after);
      }
      record();
    } catch (IOException | SwarmException e) {
      LOG.warn(
          "cannot apply the configured addresses, so this node keeps advertising {}: {}",
          stored.advertise(),
          Reason.of(e));
    }
    return Optional.empty();
  }

  private State apply(State stored, Configured last, Configured now) {
    String listen =
        now.listen().equals(last.listen())
            ? stored.listen()
            : AddressDefaults.listenOr(now.listen(), stored.listen());
    if (!now.advertise().isEmpty() && !now.advertise().equals(last.advertise())) {
      return AddressDefaults.change(stored, listen, builder.advertise(), "");
    }
    return listen.equals(stored.listen())
        ? stored
        : AddressDefaults.change(
            stored, listen, now.advertise().isEmpty() ? following(stored, listen) : "", "");
  }

  /** Replaces the parts of the advertise address that came from the former listen address. */
  private static String following(State stored, String listenText) {
    HostPort before = HostPort.parse(stored.listen(), HostPort.SWARM_PORT);
    HostPort advertised = HostPort.manager(stored.advertise());
    InetSocketAddress listen = NodeAddresses.listen(listenText);
    boolean movesHost =
        advertised.host().equals(before.host()) && !listen.getAddress().isAnyLocalAddress();
    return new HostPort(
            movesHost ? listen.getAddress().getHostAddress() : advertised.host(),
            advertised.port() == before.port() ? listen.getPort() : advertised.port())
        .toString();
  }

  /**
   * Versions before 0.4.0 kept no record. A differing address may then have been set on purpose, so
   * it stays unless the machine has lost it.
   */
  private static Configured assumeLast(State stored, Configured now) {
    if (!AddressMonitor.now().gone(stored).isEmpty()) {
      return new Configured(stored.listen(), stored.advertise());
    }
    if (!now.advertise().isEmpty() && !now.advertise().equals(stored.advertise())) {
      LOG.warn(
          "this node keeps advertising {}, which an earlier version stored: to use the configured"
              + " address {}, call changeAddress()",
          stored.advertise(),
          now.advertise());
    }
    return now;
  }

  /** Saves the builder's addresses for the next start. A failure must not stop the node. */
  void record() {
    try {
      Configured now = resolve();
      if (!directory.configured().equals(Optional.of(now))) {
        directory.store(now);
      }
    } catch (IOException | SwarmException e) {
      LOG.warn("cannot record the configured addresses: {}", Reason.of(e));
    }
  }

  /** A name that leads to another IP address counts as a change. */
  private Configured resolve() {
    return new Configured(
        builder.listen(),
        builder.advertise().isEmpty()
            ? ""
            : NodeAddresses.advertise(builder.advertise(), NodeAddresses.listen(builder.listen())));
  }
}

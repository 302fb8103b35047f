package dev.swarm.core.install.setup;

import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.net.Subnet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The input of {@link SetupPlanner}.
 *
 * @param interfaces interface names or subnets that select the hosts' addresses; may be empty
 * @param pool the user's address pool for a new swarm
 * @param encryption the user's choice for a new swarm
 */
public record SetupRequest(
    List<HostFacts> managers,
    List<HostFacts> workers,
    List<Distribution> archives,
    boolean installDocker,
    List<String> interfaces,
    Optional<Subnet> pool,
    Optional<DataPathEncryption> encryption) {
  List<HostFacts> hosts() {
    return Stream.concat(managers.stream(), workers.stream()).toList();
  }

  /** Returns the archive to install; empty if none matches, or if the host has Swarm. */
  Optional<Distribution> archiveFor(HostFacts host) {
    return host.daemon().state() == HostFacts.State.ABSENT
        ? Distribution.choose(archives, host.software().platform(), host.software().formats())
        : Optional.empty();
  }
}

package dev.swarm.core.network.kernel;

import static dev.swarm.core.network.kernel.NetworkFixtures.HERE;
import static dev.swarm.core.network.kernel.NetworkFixtures.THERE;
import static dev.swarm.core.network.kernel.NetworkFixtures.WEB;
import static dev.swarm.core.network.kernel.NetworkFixtures.endpoint;
import static dev.swarm.core.network.kernel.NetworkFixtures.facts;
import static dev.swarm.core.network.kernel.NetworkFixtures.network;
import static dev.swarm.core.network.kernel.NetworkFixtures.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
import dev.swarm.core.store.Table;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConntrackCleanupTest {
  private static final String INGRESS = "swarm-nodea-network0";
  private static final String BACK = "swarm-nodea-network1";
  private static final String UNTRANSLATED =
      INGRESS + " -D -p udp --orig-dst 169.254.66.2 --reply-src 169.254.66.2";

  /** The ingress network with UDP ports from 514. */
  private static NetworkView publishing(int ports, NetworkEndpoint... backends) {
    NetworkState state = network(0, backends);
    List<PublishedPort> udp =
        IntStream.range(514, 514 + ports)
            .mapToObj(port -> new PublishedPort(Transport.UDP, port, port))
            .toList();
    Table.Builder<ServiceId, NetworkService> services = state.services().edit();
    services.put(WEB, new NetworkService(WEB, "web", Optional.empty(), udp));
    return view(
        new NetworkState(state.shape(), state.endpoints(), services.build(), state.nodes()));
  }

  /** Returns each run of conntrack as its namespace and arguments. */
  private static List<String> lines(List<KernelCommand> commands) {
    return Batches.of(commands).stream()
        .flatMap(batch -> batch.lines().stream().map(line -> batch.namespace() + " " + line))
        .toList();
  }

  private static List<String> cleanup(NetworkView before, NetworkView after) {
    DesiredKernel desired = new DesiredKernel();
    return lines(
        UntranslatedFlows.after(
            KernelDifference.between(desired.of(before, facts()), desired.of(after, facts())),
            after,
            facts()));
  }

  @Test
  void firstBackendOfAUdpPortDeletesIngressFlowsThatBypassedNat() {
    assertEquals(
        List.of(UNTRANSLATED), cleanup(publishing(1), publishing(1, endpoint(0, HERE, 0, 5))));
  }

  @Test
  void publishingOrUnpublishingAPortDeletesItsFlowsOnTheHost() {
    NetworkView published = publishing(1, endpoint(0, HERE, 0, 5));
    String onHost = KernelState.HOST + " -D -p udp --orig-port-dst 514";

    assertEquals(List.of(UNTRANSLATED, onHost), cleanup(publishing(0), published));
    assertEquals(List.of(onHost), cleanup(published, publishing(0)));
  }

  @Test
  void publishingManyUdpPortsDeletesAllUdpFlowsWithOneCommand() {
    assertEquals(
        List.of(KernelState.HOST + " -D -p udp"),
        cleanup(publishing(0), publishing(UntranslatedFlows.PORT_FILTERS_MAX + 1)));
  }

  @Test
  void publishingATcpPortDeletesNoConntrackEntries() {
    assertEquals(List.of(), cleanup(NetworkView.EMPTY, view(network(0, endpoint(0, HERE, 0, 5)))));
  }

  @Test
  void tcpConntrackEntriesAreDeletedForEndedTaskButNotForMissingTask() {
    NetworkEndpoint remote = endpoint(1, THERE, 1, 6);
    NetworkView running = view(network(1, remote));
    NetworkView missing = view(network(1));
    NetworkView ended = view(network(1, remote.tombstone()));

    assertTrue(
        GoneBackends.between(running, missing, facts()).stream()
            .allMatch(KernelCommand.ForgetFlows.class::isInstance));
    assertEquals(
        List.of(
            BACK + " -D -p tcp --state ESTABLISHED --reply-src 10.0.1.6",
            BACK + " -D -p tcp --state ESTABLISHED --orig-src 10.0.1.6"),
        lines(GoneBackends.between(missing, ended, facts())));
    assertEquals(
        List.of(), GoneBackends.between(ended, view(network(1, remote.tombstone())), facts()));
  }
}

package dev.swarm.worker.network.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.MacAddress;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.dns.HostsFile;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The Docker network plugin driver that attaches containers to overlay networks. Deleting an
 * unknown network or endpoint succeeds, because Docker Engine would retry an error.
 */
final class NetworkDriver {
  private static final Pattern CLUSTER_ID = Pattern.compile("[A-Za-z0-9]{1,64}");
  private final AwaitedStartupDependency<NetworkPluginRecordStore<EngineNetwork>> networks;
  private final NetworkPluginRecordStore<EngineEndpoint> endpoints;
  private final PluginDataPlaneAdapter pluginDataPlaneAdapter;
  private final DirectEndpoints direct;
  private final ContainerInterfaceNamer naming = new ContainerInterfaceNamer();

  NetworkDriver(
      AwaitedStartupDependency<NetworkPluginRecordStore<EngineNetwork>> networks,
      NetworkPluginRecordStore<EngineEndpoint> endpoints,
      PluginDataPlaneAdapter pluginDataPlaneAdapter,
      DirectEndpoints direct) {
    this.networks = networks;
    this.endpoints = endpoints;
    this.pluginDataPlaneAdapter = pluginDataPlaneAdapter;
    this.direct = direct;
  }

  void createNetwork(PluginRequest call) throws KernelException {
    String id = call.id("NetworkID");
    String network = call.option(EngineNetwork.NETWORK);
    if (!CLUSTER_ID.matcher(network).matches()) {
      throw new PluginCallException(IpamDriver.NETWORKS_COME_FROM_THE_SWARM);
    }
    if (call.fields().path("IPv4Data").isEmpty()) {
      throw new PluginCallException("swarm networks require IPv4: remove --ipv4=false");
    }
    String gateway = call.option(EngineNetwork.GATEWAY);
    var _ =
        networks
            .await()
            .put(
                id,
                new EngineNetwork(
                    network, gateway.isEmpty() ? Optional.empty() : Optional.of(address(gateway))));
  }

  private static Ipv4 address(String text) {
    return PluginRequest.prefix(EngineNetwork.GATEWAY, text).address();
  }

  /**
   * Deletes a network's record. If the daemon has not loaded the records yet, the record's file
   * stays on disk, unused.
   */
  void deleteNetwork(PluginRequest call) {
    String id = call.id("NetworkID");
    networks.getIfPresent().ifPresent(known -> known.remove(id));
  }

  ObjectNode createEndpoint(PluginRequest call) throws KernelException {
    String id = call.id("EndpointID");
    EngineNetwork network = networkOf(call);
    JsonNode asked = call.fields().path("Interface");
    Ipv4Prefix address = PluginRequest.prefix("Address", PluginRequest.text(asked, "Address"));
    String mac = MacAddress.of(address.address()).toString();
    String given = PluginRequest.text(asked, "MacAddress");
    if (!given.isEmpty() && !given.equalsIgnoreCase(mac)) {
      throw new PluginCallException(
          "on a swarm network, this container's MAC address must be " + mac + ", not " + given);
    }
    EngineEndpoint endpoint = EngineEndpoint.of(id, network.network(), address.address(), call);
    endpoints
        .put(id, endpoint)
        .filter(
            before -> !before.withSandbox(endpoint.sandbox()).withUnderlayMtu(0).equals(endpoint))
        .ifPresent(this::unplug);
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ObjectNode device = answer.putObject("Interface");
    // The engine rejects a reply that repeats a value from its request.
    if (given.isEmpty()) {
      device.put("MacAddress", mac);
    }
    return answer;
  }

  /**
   * Renames the container's interface and corrects its address in /etc/hosts. Docker Engine calls
   * this just before the container starts.
   */
  void endpointInspected(PluginRequest call) {
    String id = call.text("EndpointID");
    Optional<EngineEndpoint> endpoint = endpoints.get(id);
    endpoint.ifPresent(naming::joined);
    endpoint.ifPresent(known -> HostsFile.omit(known.sandbox().hostsFile(), known.address()));
    endpoint
        .flatMap(known -> HostsFile.unmap(known.sandbox().hostsToUnmap(), known.address()))
        .ifPresent(file ->
            endpoints.change(id, now -> now.withSandbox(now.sandbox().withHostsToUnmap(file))));
    endpoint
        .map(EngineEndpoint::sandbox)
        .ifPresent(files -> HostsFile.putFirst(files.hostsToReorder(), files.firstHost()));
  }

  void deleteEndpoint(PluginRequest call) {
    String id = call.id("EndpointID");
    Optional<EngineEndpoint> endpoint = endpoints.remove(id);
    endpoint.ifPresent(this::unplug);
    endpoint.ifPresent(known -> direct.detach(id, known.sandbox()));
    endpoint.ifPresent(known -> HostsFile.omit(known.sandbox().hostsToUnmap(), known.address()));
  }

  private void unplug(EngineEndpoint endpoint) {
    naming.forget(endpoint);
    if (!endpoint.ports().isEmpty()) {
      pluginDataPlaneAdapter.revoke(endpoint.network(), endpoint.address());
    }
    pluginDataPlaneAdapter.unplug(endpoint.network(), endpoint.address(), endpoint.suffix());
  }

  ObjectNode join(PluginRequest call) throws KernelException {
    String id = call.id("EndpointID");
    EngineNetwork network = networkOf(call);
    EngineEndpoint endpoint = endpointOf(call);
    int mtu = pluginDataPlaneAdapter.plug(endpoint.outlet());
    // The engine may have restarted and deleted the endpoint during the wait.
    if (endpoints
        .change(id, now -> now.withSandbox(now.sandbox().joined(call)).withUnderlayMtu(mtu))
        .isEmpty()) {
      pluginDataPlaneAdapter.unplug(endpoint.network(), endpoint.address(), endpoint.suffix());
      throw unknown("endpoint", id);
    }
    HostsFile.addFirst(endpoint.sandbox().hostsToReorder(), endpoint.sandbox().firstHost());
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    answer
        .putObject("InterfaceName")
        .put("SrcName", KernelNames.PEER_PREFIX + endpoint.suffix())
        .put("DstPrefix", naming.prefix(endpoint, call.fields().path("SandboxKey").asText()));
    network.gateway().ifPresent(gateway -> answer.put("Gateway", gateway.toString()));
    return answer;
  }

  /**
   * Publishes a container's ports. Docker Engine calls this only for the endpoint that provides the
   * container's default gateway.
   */
  void publish(PluginRequest call) throws KernelException {
    String id = call.id("EndpointID");
    List<PublishedPort> ports = call.ports();
    EngineEndpoint endpoint = endpointOf(call);
    if (ports.isEmpty()) {
      revoke(call);
      return;
    }
    pluginDataPlaneAdapter.publish(endpoint.network(), endpoint.address(), ports);
    if (endpoints.change(id, now -> now.withPorts(ports)).isEmpty()) {
      pluginDataPlaneAdapter.revoke(endpoint.network(), endpoint.address());
      throw unknown("endpoint", id);
    }
  }

  void revoke(PluginRequest call) {
    endpoints
        .change(call.id("EndpointID"), now -> now.withPorts(List.of()))
        .ifPresent(
            endpoint -> pluginDataPlaneAdapter.revoke(endpoint.network(), endpoint.address()));
  }

  private EngineNetwork networkOf(PluginRequest call) throws KernelException {
    String id = call.id("NetworkID");
    return networks.await().get(id).orElseThrow(() -> unknown("network", id));
  }

  private EngineEndpoint endpointOf(PluginRequest call) {
    String id = call.id("EndpointID");
    return endpoints.get(id).orElseThrow(() -> unknown("endpoint", id));
  }

  private static PluginCallException unknown(String kind, String id) {
    return new PluginCallException("the swarm daemon of this node has no " + kind + " " + id);
  }
}

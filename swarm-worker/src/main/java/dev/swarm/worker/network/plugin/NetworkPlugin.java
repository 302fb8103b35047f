package dev.swarm.worker.network.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.base.io.Disk;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.network.Cables;
import dev.swarm.worker.network.HostPorts;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.Outlet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles Docker Engine's calls to the network and IPAM plugin {@value #DRIVER}. It answers from
 * state on disk, never from a manager, so an outage cannot block the engine. Thread-safe.
 */
public final class NetworkPlugin {
  public static final String DRIVER = "swarm";

  /** An IPAM option by which a daemon checks that the engine's calls arrive at its own plugin. */
  public static final String PROBE_OPTION = "dev.swarm.probe";

  private static final Logger LOG = LoggerFactory.getLogger(NetworkPlugin.class);

  private final AwaitedStartupDependency<NetworkPluginRecordStore<EngineNetwork>> networks =
      new AwaitedStartupDependency<>();
  private final NetworkPluginRecordStore<EngineEndpoint> endpoints;
  private final PluginDataPlaneAdapter pluginDataPlaneAdapter = new PluginDataPlaneAdapter();
  private final IpamDriver addresses = new IpamDriver();
  private final DirectEndpoints direct;
  private final NetworkDriver driver;
  private volatile String lastProbe = "";

  /**
   * Creates a plugin that can answer immediately. Calls that create networks or attach containers
   * wait for {@link #keepNetworks} and {@link #connect}, with a timeout of a few seconds.
   *
   * @param endpoints the endpoint storage, which must last until the host reboots
   * @throws IOException if the storage cannot be read
   */
  public NetworkPlugin(Disk endpoints) throws IOException {
    this.endpoints =
        new NetworkPluginRecordStore<>(endpoints, EngineEndpoint::write, EngineEndpoint::read);
    this.direct = new DirectEndpoints(this.endpoints, pluginDataPlaneAdapter);
    this.driver = new NetworkDriver(networks, this.endpoints, pluginDataPlaneAdapter, direct);
  }

  /**
   * Loads the engine's networks from {@code disk}, and stores new ones there.
   *
   * @param disk must survive reboots, like the engine's networks
   * @throws IOException if the storage cannot be read
   */
  public void keepNetworks(Disk disk) throws IOException {
    networks.set(new NetworkPluginRecordStore<>(disk, EngineNetwork::write, EngineNetwork::read));
  }

  /**
   * Starts attaching containers through the given data plane. Call {@link #outlets} afterwards for
   * the existing attachments.
   */
  public void connect(Cables cables, HostPorts ports) {
    pluginDataPlaneAdapter.connect(cables, ports);
  }

  /**
   * Makes calls that attach containers fail immediately.
   *
   * @param why the error message for the user
   */
  public void disconnect(String why) {
    pluginDataPlaneAdapter.disconnect(why);
    if (networks.getIfPresent().isEmpty()) {
      networks.fail(why);
    }
  }

  /**
   * Attaches a running container to further networks in one batch, without the engine. The
   * container leaves them when it leaves {@code network}. Blocks, and skips existing attachments.
   *
   * @param address the container's address on {@code network}, to which the engine has attached it
   * @param others the container's addresses by network ID
   * @return false if the container has stopped, or this process cannot enter its network namespace
   */
  public boolean attachDirectly(String network, Ipv4 address, Map<String, Ipv4> others)
      throws KernelException {
    return direct.attach(network, address, others);
  }

  /** Returns the attachments of all containers. */
  public List<Outlet> outlets() {
    return endpoints.all().stream().map(EngineEndpoint::outlet).toList();
  }

  /** Returns the container's configured DNS servers; empty if it uses the defaults. */
  public List<String> nameservers(String network, Ipv4 container) {
    return endpoint(network, container).map(EngineEndpoint::nameservers).orElse(List.of());
  }

  /** Returns the container's network namespace file, as Docker Engine sees it, if known. */
  public Optional<Path> namespace(String network, Ipv4 container) {
    return endpoint(network, container)
        .map(endpoint -> endpoint.sandbox().namespace())
        .filter(path -> !path.isEmpty())
        .map(Path::of);
  }

  private Optional<EngineEndpoint> endpoint(String network, Ipv4 container) {
    return endpoints.all().stream()
        .filter(endpoint -> endpoint.address().equals(container))
        .filter(endpoint -> endpoint.network().equals(network))
        .findFirst();
  }

  /**
   * Whether {@code nonce}, sent to Docker Engine as {@link #PROBE_OPTION}, came back, which proves
   * that the engine calls this plugin.
   */
  public boolean receivedProbe(String nonce) {
    return !nonce.isEmpty() && nonce.equals(lastProbe);
  }

  /**
   * Handles one plugin call.
   *
   * @param name the method, such as {@code NetworkDriver.Join}
   * @param request the JSON request body
   * @return the response body, with an {@code Err} field on failure
   */
  public JsonNode answer(String name, JsonNode request) {
    try {
      JsonNode answer = answer(name, new PluginRequest(request));
      LOG.debug("network plugin call {} with request {} returned {}", name, request, answer);
      return answer;
    } catch (PluginCallException | KernelException e) {
      LOG.info("rejected network plugin call {}: {}", name, e.getMessage());
      return refusal(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      LOG.error("network plugin call {} failed", name, e);
      return refusal(
          "the swarm daemon failed to handle the network plugin call "
              + name
              + "; see the swarm daemon's log for the cause");
    }
  }

  /**
   * Builds an error response. The engine reads {@code Err} from network drivers and {@code Error}
   * from IPAM drivers.
   */
  public static JsonNode refusal(String message) {
    return empty().put("Err", message).put("Error", message);
  }

  private JsonNode answer(String name, PluginRequest call) throws KernelException {
    return switch (name) {
      case "Plugin.Activate" -> {
        ObjectNode answer = empty();
        answer.putArray("Implements").add("NetworkDriver").add("IpamDriver");
        yield answer;
      }
      case "NetworkDriver.GetCapabilities" -> empty().put("Scope", "local");
      case "NetworkDriver.CreateNetwork" -> {
        driver.createNetwork(call);
        yield empty();
      }
      case "NetworkDriver.DeleteNetwork" -> done(() -> driver.deleteNetwork(call));
      case "NetworkDriver.CreateEndpoint" -> driver.createEndpoint(call);
      case "NetworkDriver.DeleteEndpoint" -> done(() -> driver.deleteEndpoint(call));
      case "NetworkDriver.EndpointOperInfo" -> {
        driver.endpointInspected(call);
        ObjectNode answer = empty();
        answer.putObject("Value");
        yield answer;
      }
      case "NetworkDriver.Join" -> driver.join(call);
      case "NetworkDriver.ProgramExternalConnectivity" -> {
        driver.publish(call);
        yield empty();
      }
      case "NetworkDriver.RevokeExternalConnectivity" -> done(() -> driver.revoke(call));
      // Leave needs no action: the engine then moves the device out and calls DeleteEndpoint.
      case "NetworkDriver.Leave",
          "NetworkDriver.DiscoverNew",
          "NetworkDriver.DiscoverDelete",
          "IpamDriver.ReleaseAddress",
          "IpamDriver.ReleasePool" ->
          empty();
      case "IpamDriver.GetCapabilities" -> empty().put("RequiresMACAddress", false);
      case "IpamDriver.GetDefaultAddressSpaces" -> addresses.addressSpaces();
      case "IpamDriver.RequestPool" -> {
        String probe = PluginRequest.text(call.fields().path("Options"), PROBE_OPTION);
        if (!probe.isEmpty()) {
          lastProbe = probe;
        }
        yield addresses.requestPool(call);
      }
      case "IpamDriver.RequestAddress" -> addresses.requestAddress(call);
      default ->
          throw new PluginCallException(
              "the swarm daemon does not support the network plugin call " + name);
    };
  }

  private static JsonNode done(Runnable work) {
    work.run();
    return empty();
  }

  private static ObjectNode empty() {
    return JsonNodeFactory.instance.objectNode();
  }
}

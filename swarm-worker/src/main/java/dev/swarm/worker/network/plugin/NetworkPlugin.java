package dev.swarm.worker.network.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.network.Ipv4;
import dev.swarm.core.port.Disk;
import dev.swarm.worker.network.Cables;
import dev.swarm.worker.network.HostPorts;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.Outlet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the engine's calls to its network driver and address manager {@value #DRIVER}. It asks no
 * manager and remembers over restarts what the engine says only once, so that an engine is never
 * held up. Safe for use by many threads.
 */
public final class NetworkPlugin {
  /** What the engine calls us. */
  public static final String DRIVER = "swarm";

  /** An IPAM option by which a daemon checks that the engine's calls arrive at its own plugin. */
  public static final String PROBE_OPTION = "dev.swarm.probe";

  private static final Logger LOG = LoggerFactory.getLogger(NetworkPlugin.class);

  private final Coming<Kept<EngineNetwork>> networks = new Coming<>();
  private final Kept<EngineEndpoint> endpoints;
  private final Panel panel = new Panel();
  private final AddressManager addresses = new AddressManager();
  private final NetworkDriver driver;
  private volatile String lastProbe = "";

  /**
   * Answers from the first moment on. Only what brings containers onto networks waits for {@link
   * #keepNetworks} and {@link #connect}, and is refused after a few seconds without them.
   *
   * @param endpoints keeps them as long as the kernel keeps devices: until the machine restarts
   * @throws IOException if it cannot be read
   */
  public NetworkPlugin(Disk endpoints) throws IOException {
    this.endpoints = new Kept<>(endpoints, EngineEndpoint::write, EngineEndpoint::read);
    this.driver = new NetworkDriver(networks, this.endpoints, panel);
  }

  /**
   * The engine's networks are these, and more that it makes.
   *
   * @param disk keeps them as the engine does: over restarts of the machine
   * @throws IOException if it cannot be read
   */
  public void keepNetworks(Disk disk) throws IOException {
    networks.is(new Kept<>(disk, EngineNetwork::write, EngineNetwork::read));
  }

  /**
   * Containers are plugged in here from now on. Those that are already come from {@link #outlets},
   * to be asked for afterwards.
   */
  public void connect(Cables cables, HostPorts ports) {
    panel.connect(cables, ports);
  }

  /**
   * Refuses to plug in containers, without letting them wait.
   *
   * @param why a sentence for who starts one
   */
  public void disconnect(String why) {
    panel.disconnect(why);
    if (networks.now().isEmpty()) {
      networks.isNot(why);
    }
  }

  /** All containers that the engine has on networks of ours, or is about to put there. */
  public List<Outlet> outlets() {
    return endpoints.all().stream().map(EngineEndpoint::outlet).toList();
  }

  /** The name servers that the container was configured with, by address; none if the node's. */
  public List<String> nameservers(String network, Ipv4 container) {
    return endpoint(network, container).map(EngineEndpoint::nameservers).orElse(List.of());
  }

  /** Returns the engine's path of the container's network namespace, if it is known. */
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

  /** Whether the latest {@link #PROBE_OPTION} from the engine had this value. */
  public boolean receivedProbe(String nonce) {
    return !nonce.isEmpty() && nonce.equals(lastProbe);
  }

  /**
   * Answers one call.
   *
   * @param name as {@code NetworkDriver.Join}
   * @param request the JSON that came with it
   * @return what the engine is to be told; a refusal is an object with {@code Err}
   */
  public JsonNode answer(String name, JsonNode request) {
    try {
      JsonNode answer = answer(name, new EngineCall(request));
      LOG.debug("network plugin call {} with request {} returned {}", name, request, answer);
      return answer;
    } catch (Refusal | KernelException e) {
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

  /** What says no to the engine, which reads one word from drivers and another from managers. */
  public static JsonNode refusal(String sentence) {
    return empty().put("Err", sentence).put("Error", sentence);
  }

  private JsonNode answer(String name, EngineCall call) throws KernelException {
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
      // The engine takes the device back after it has left, and then lets the endpoint go.
      case "NetworkDriver.Leave",
          "NetworkDriver.DiscoverNew",
          "NetworkDriver.DiscoverDelete",
          "IpamDriver.ReleaseAddress",
          "IpamDriver.ReleasePool" ->
          empty();
      case "IpamDriver.GetCapabilities" -> empty().put("RequiresMACAddress", false);
      case "IpamDriver.GetDefaultAddressSpaces" -> addresses.addressSpaces();
      case "IpamDriver.RequestPool" -> {
        String probe = EngineCall.text(call.fields().path("Options"), PROBE_OPTION);
        if (!probe.isEmpty()) {
          lastProbe = probe;
        }
        yield addresses.requestPool(call);
      }
      case "IpamDriver.RequestAddress" -> addresses.requestAddress(call);
      default ->
          throw new Refusal("the swarm daemon does not support the network plugin call " + name);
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

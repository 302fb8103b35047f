package dev.swarm.worker.network.plugin;

import dev.swarm.core.network.view.InterfaceName;
import dev.swarm.worker.network.ContainerInterfaces;
import dev.swarm.worker.network.KernelException;
import java.io.File;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a container's network interface the requested name. Docker Engine lets a plugin choose only
 * the name's prefix, so some interfaces are renamed after creation. Thread-safe.
 */
final class ContainerInterfaceNamer {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerInterfaceNamer.class);

  /** The suffixes of the endpoints whose interfaces have a temporary name. */
  private final Set<String> pending = ConcurrentHashMap.newKeySet();

  /**
   * Returns the interface name prefix for the reply to the engine's Join call.
   *
   * @param sandbox the container's network namespace file. If it does not exist yet, as before
   *     Docker Engine 28, the interface cannot be renamed.
   */
  String prefix(EngineEndpoint endpoint, String sandbox) {
    Optional<String> exact = InterfaceName.prefix(endpoint.interfaceName());
    if (exact.isPresent()
        || !InterfaceName.isValid(endpoint.interfaceName())
        || !new File(sandbox).exists()) {
      return exact.orElse(InterfaceName.DEFAULT_PREFIX);
    }
    pending.add(endpoint.suffix());
    return temporary(endpoint);
  }

  /** Renames the container's interface from its temporary name, if any, to the requested one. */
  void joined(EngineEndpoint endpoint) {
    if (pending.remove(endpoint.suffix())) {
      try {
        ContainerInterfaces.rename(temporary(endpoint) + "0", endpoint.interfaceName());
      } catch (KernelException e) {
        LOG.warn(
            "cannot rename the network interface of the container with address {} to {}: {}",
            endpoint.address(),
            endpoint.interfaceName(),
            e.getMessage());
      }
    }
  }

  void forget(EngineEndpoint endpoint) {
    pending.remove(endpoint.suffix());
  }

  private static String temporary(EngineEndpoint endpoint) {
    return "swi" + endpoint.suffix();
  }
}

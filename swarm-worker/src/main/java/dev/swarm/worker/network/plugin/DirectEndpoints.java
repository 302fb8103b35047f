package dev.swarm.worker.network.plugin;

import dev.swarm.core.Sha256;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.network.Cables;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.NamespaceSockets;
import dev.swarm.worker.network.Outlet;
import dev.swarm.worker.network.dns.DockerdProcess;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The endpoints that the daemon adds to a running container without the engine's knowledge. They
 * last as long as one of the engine's endpoints, their owner. They are stored like the engine's, so
 * an older daemon also keeps the container connected. Thread-safe.
 */
final class DirectEndpoints {
  /** Joins the owner's ID and the network's. The engine's IDs do not contain it. */
  private static final String SEPARATOR = ".";

  private final NetworkPluginRecordStore<EngineEndpoint> endpoints;
  private final Cables cables;

  /** By owner. */
  private final Map<String, CompletableFuture<Void>> attaching = new ConcurrentHashMap<>();

  DirectEndpoints(NetworkPluginRecordStore<EngineEndpoint> endpoints, Cables cables) {
    this.endpoints = endpoints;
    this.cables = cables;
    // A crash, or an older daemon, may have deleted only the owner.
    for (String id : endpoints.ids()) {
      int end = id.indexOf(SEPARATOR);
      if (end >= 0 && endpoints.get(id.substring(0, end)).isEmpty()) {
        var _ = endpoints.remove(id);
      }
    }
  }

  /** See {@link NetworkPlugin#attachDirectly}. */
  synchronized boolean attach(String network, Ipv4 address, Map<String, Ipv4> others)
      throws KernelException {
    for (String id : endpoints.ids()) {
      boolean isOwner =
          endpoints
              .get(id)
              .filter(one -> one.network().equals(network) && one.address().equals(address))
              .isPresent();
      if (isOwner && attachTo(id, others)) {
        return true;
      }
    }
    return false;
  }

  private boolean attachTo(String owner, Map<String, Ipv4> addresses) throws KernelException {
    CompletableFuture<Void> done = new CompletableFuture<>();
    attaching.put(owner, done);
    try {
      String sandbox = endpoints.get(owner).map(one -> one.sandbox().namespace()).orElse("");
      Optional<Path> container = namespace(sandbox);
      if (container.isPresent()) {
        plug(owner, sandbox, container.get(), missing(sandbox, addresses));
      }
      return container.isPresent();
    } finally {
      attaching.remove(owner, done);
      done.complete(null);
    }
  }

  private Map<String, Ipv4> missing(String sandbox, Map<String, Ipv4> addresses) {
    Set<String> attached =
        endpoints.all().stream()
            .filter(endpoint -> endpoint.sandbox().namespace().equals(sandbox))
            .map(EngineEndpoint::network)
            .collect(Collectors.toSet());
    Map<String, Ipv4> missing = new HashMap<>(addresses);
    missing.keySet().removeAll(attached);
    return missing;
  }

  /** Stores an endpoint only once it works, so that the next daemon repeats an unfinished one. */
  private void plug(String owner, String sandbox, Path container, Map<String, Ipv4> addresses)
      throws KernelException {
    if (addresses.isEmpty()) {
      return;
    }
    List<Outlet> wanted =
        addresses.entrySet().stream()
            .map(one -> outlet(owner, one.getKey(), one.getValue()))
            .toList();
    List<Outlet> plugged = cables.plugInto(container, wanted);
    try {
      for (Outlet outlet : plugged) {
        var _ =
            endpoints.put(
                owner + SEPARATOR + outlet.network(),
                new EngineEndpoint(
                        outlet.network(), outlet.address(), outlet.suffix(), List.of(), List.of())
                    .withSandbox(new Sandbox(sandbox, ""))
                    .withUnderlayMtu(outlet.underlayMtu()));
      }
    } catch (PluginCallException e) {
      cables.unplugFrom(Optional.of(container), plugged);
      throw new KernelException(String.valueOf(e.getMessage()));
    }
  }

  private static Outlet outlet(String owner, String network, Ipv4 address) {
    String suffix = Sha256.hex(owner + network).substring(0, EngineEndpoint.SUFFIX_LENGTH);
    return new Outlet(network, address, suffix, List.of(), List.of(), 0);
  }

  /**
   * Deletes the endpoints of an owner whose record has been removed. Waits for an attachment in
   * progress, because the engine deletes the container's namespace next.
   */
  void detach(String owner, Sandbox sandbox) {
    Optional.ofNullable(attaching.get(owner)).ifPresent(CompletableFuture::join);
    List<Outlet> outlets =
        endpoints.ids().stream()
            .filter(id -> id.startsWith(owner + SEPARATOR))
            .flatMap(id -> endpoints.remove(id).stream())
            .map(EngineEndpoint::outlet)
            .toList();
    if (!outlets.isEmpty()) {
      cables.unplugFrom(namespace(sandbox.namespace()), outlets);
    }
  }

  /** The engine's namespace mounts may be invisible to this process. */
  private static Optional<Path> namespace(String sandbox) {
    if (sandbox.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(Path.of(sandbox))
        .filter(NamespaceSockets::isNamespace)
        .or(() -> DockerdProcess.find(Path.of("/proc")).map(engine -> engine.file(sandbox)))
        .filter(NamespaceSockets::isNamespace)
        // ip's batch mode would split such a path.
        .filter(path -> path.toString().matches("[\\w./-]+"));
  }
}

package dev.swarm.host;

import dev.swarm.core.model.spec.PluginName;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Looks up the managed plugins of this node's Docker Engine. Each call asks the engine and blocks,
 * and throws an {@link IOException} if the engine does not answer. Thread-safe.
 */
@FunctionalInterface
public interface ManagedPlugins {
  /** The plugins of a node without Docker Engine. */
  ManagedPlugins NONE = List::of;

  List<ManagedPlugin> list() throws IOException;

  /** Returns the plugins that implement {@code type}, including the disabled ones. */
  default List<ManagedPlugin> ofType(String type) throws IOException {
    return list().stream().filter(plugin -> plugin.types().contains(type)).toList();
  }

  /** Finds a plugin, even a disabled one. The name's tag defaults to {@code latest}. */
  default Optional<ManagedPlugin> find(String type, String name) throws IOException {
    String wanted = PluginName.normalize(name);
    return ofType(type).stream().filter(plugin -> plugin.name().equals(wanted)).findFirst();
  }

  /** Finds an enabled plugin, or throws an exception whose message says why there is none. */
  default ManagedPlugin require(String type, String name) throws IOException {
    Optional<ManagedPlugin> found = find(type, name);
    if (found.isEmpty()) {
      throw new IOException("plugin \"%s\" of type %s not found".formatted(name, type));
    }
    if (!found.get().enabled()) {
      throw new IOException("plugin \"%s\" is disabled".formatted(name));
    }
    return found.get();
  }
}

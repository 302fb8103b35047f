package dev.swarm.worker.network.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.base.io.Disk;
import dev.swarm.core.base.io.Reason;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the network plugin's networks or endpoints on disk, by ID, because Docker Engine does not
 * resend them after a daemon restart. Thread-safe; reads never wait for the disk.
 */
final class NetworkPluginRecordStore<V> {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkPluginRecordStore.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Disk disk;
  private final Function<V, JsonNode> write;
  private final Map<String, V> values = new ConcurrentHashMap<>();

  /** Loads the stored records. Skips unreadable ones, so that they cannot block the engine. */
  NetworkPluginRecordStore(Disk disk, Function<V, JsonNode> write, Function<JsonNode, V> read)
      throws IOException {
    this.disk = disk;
    this.write = write;
    disk.readAll()
        .forEach((id, bytes) -> {
          try {
            values.put(id, read.apply(JSON.readTree(bytes)));
          } catch (IOException | RuntimeException e) {
            LOG.warn(
                "cannot read the saved state of overlay network or endpoint {}: {}",
                id,
                Reason.of(e));
          }
        });
  }

  Optional<V> get(String id) {
    return Optional.ofNullable(values.get(id));
  }

  List<String> ids() {
    return List.copyOf(values.keySet());
  }

  List<V> all() {
    return List.copyOf(values.values());
  }

  synchronized Optional<V> put(String id, V value) {
    if (value.equals(values.get(id))) {
      return Optional.of(value);
    }
    store(id, value);
    return Optional.ofNullable(values.put(id, value));
  }

  synchronized Optional<V> change(String id, UnaryOperator<V> next) {
    @Nullable V before = values.get(id);
    if (before == null) {
      return Optional.empty();
    }
    V after = next.apply(before);
    put(id, after);
    return Optional.of(after);
  }

  /** Removes and returns a value. It is removed from memory even if the deletion on disk fails. */
  synchronized Optional<V> remove(String id) {
    Optional<V> before = Optional.ofNullable(values.remove(id));
    if (before.isPresent()) {
      try {
        disk.remove(id);
      } catch (IOException e) {
        LOG.warn(
            "cannot delete the saved state of overlay network or endpoint {}: {}",
            id,
            Reason.of(e));
      }
    }
    return before;
  }

  private void store(String id, V value) {
    try {
      disk.put(id, JSON.writeValueAsBytes(write.apply(value)));
    } catch (IOException e) {
      throw new PluginCallException("the swarm daemon cannot write to its disk: " + Reason.of(e));
    }
  }
}

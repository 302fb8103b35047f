package dev.swarm.core.base.io;

import java.io.IOException;
import java.util.Map;

/**
 * A small durable key-value store. A {@link #put} or {@link #remove} is on disk when it returns.
 * Names have at most 128 characters: letters, digits, {@code .}, {@code _} and {@code -}.
 */
public interface Disk {
  void put(String name, byte[] value) throws IOException;

  /** Removes {@code name}; does nothing if it is absent. */
  void remove(String name) throws IOException;

  /** Returns all entries, sorted by name. */
  Map<String, byte[]> readAll() throws IOException;
}

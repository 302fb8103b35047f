package dev.swarm.worker.os;

import dev.swarm.core.base.io.Disk;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** In-memory storage for a worker whose tasks end with its JVM. Thread-safe. */
public final class MemoryDisk implements Disk {
  private final Map<String, byte[]> values = new TreeMap<>();

  @Override
  public synchronized void put(String name, byte[] value) throws IOException {
    values.put(name, value.clone());
  }

  @Override
  public synchronized void remove(String name) throws IOException {
    values.remove(name);
  }

  @Override
  public synchronized Map<String, byte[]> readAll() throws IOException {
    Map<String, byte[]> copy = new TreeMap<>();
    values.forEach((name, value) -> copy.put(name, value.clone()));
    return copy;
  }
}

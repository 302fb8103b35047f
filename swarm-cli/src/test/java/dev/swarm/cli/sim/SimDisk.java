package dev.swarm.cli.sim;

import dev.swarm.core.base.io.Disk;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A simulated worker disk that survives agent restarts, and can be slow or full. */
final class SimDisk implements Disk {
  private final Simulation simulation;
  private final SimRandom simRandom;
  private final Consumer<Duration> wait;
  private final TreeMap<String, byte[]> files = new TreeMap<>();
  private boolean full;

  /**
   * @param wait stalls the writing process for the given time
   */
  SimDisk(Simulation simulation, SimRandom simRandom, Consumer<Duration> wait) {
    this.simulation = simulation;
    this.simRandom = simRandom;
    this.wait = wait;
  }

  void full(boolean now) {
    full = now;
  }

  private void sync() {
    if (simulation.has(Feature.SLOW_DISKS) && simulation.faultsAreOn() && simRandom.oneIn(8)) {
      wait.accept(simRandom.millis(5, 1500));
    }
  }

  @Override
  public void put(String name, byte[] value) throws IOException {
    if (full) {
      throw new IOException("no space left on device");
    }
    files.put(name, value.clone());
    sync();
  }

  @Override
  public void remove(String name) throws IOException {
    if (full) {
      throw new IOException("read-only file system");
    }
    files.remove(name);
    sync();
  }

  @Override
  public Map<String, byte[]> readAll() {
    return new TreeMap<>(files);
  }
}

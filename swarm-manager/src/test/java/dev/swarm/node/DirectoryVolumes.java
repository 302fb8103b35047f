package dev.swarm.node;

import dev.swarm.worker.engine.VolumeStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Volumes in a directory, laid out like those of Docker's local driver. */
final class DirectoryVolumes implements VolumeStore {
  final List<Use> running = new CopyOnWriteArrayList<>();
  private final Path root;
  private final Map<String, Volume> volumes = new ConcurrentHashMap<>();
  private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
  private volatile boolean waiting;

  DirectoryVolumes(Path root) {
    this.root = root;
  }

  Path data(String name) {
    return root.resolve(name).resolve("_data");
  }

  /** Makes the creation of volumes, and so the start of a transfer, wait for the result. */
  CompletableFuture<Void> hold() {
    waiting = false;
    gate = new CompletableFuture<>();
    return gate;
  }

  boolean isHeld() {
    return waiting;
  }

  @Override
  public List<Volume> list() {
    return List.copyOf(volumes.values());
  }

  @Override
  public List<Use> uses() {
    return List.copyOf(running);
  }

  @Override
  public Volume create(String name, Map<String, String> labels) {
    waiting = true;
    gate.join();
    try {
      Optional<Path> directory = Optional.of(Files.createDirectories(data(name)));
      return volumes.computeIfAbsent(name, key -> new Volume(name, "local", labels, directory));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void remove(String name) {
    try (Stream<Path> files = Files.walk(root.resolve(name))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    volumes.remove(name);
  }
}

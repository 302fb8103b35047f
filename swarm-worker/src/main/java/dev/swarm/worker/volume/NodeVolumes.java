package dev.swarm.worker.volume;

import dev.swarm.core.port.Reason;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.VolumeStore.Use;
import dev.swarm.worker.engine.VolumeStore.Volume;
import dev.swarm.worker.volume.files.TreeSize;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rules for reading and writing this node's volumes. Thread-safe; all methods block. */
final class NodeVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(NodeVolumes.class);
  private static final String STAGING_LABEL = "dev.swarm.volume.staging";
  private static final String STAGING_PREFIX = "swarm-staging-";

  private final VolumeStore store;
  private final AtomicLong stagingCount = new AtomicLong();
  private final Set<String> activeStaging = ConcurrentHashMap.newKeySet();

  NodeVolumes(VolumeStore store) {
    this.store = store;
  }

  ListVolumesResponse list(ListVolumesRequest request) throws IOException {
    Set<String> used = store.uses().stream().map(Use::volume).collect(Collectors.toSet());
    ListVolumesResponse.Builder response = ListVolumesResponse.newBuilder();
    for (Volume volume : store.list()) {
      String name = volume.name();
      if (!isStaging(volume) && (request.getName().isEmpty() || request.getName().equals(name))) {
        VolumeCopy.Builder copy = response.addCopiesBuilder().setName(name);
        copy.setDriver(volume.driver()).setInUse(used.contains(name));
        if (request.getSizes() && volume.directory().isPresent()) {
          copy.setSizeBytes(TreeSize.of(volume.directory().get()).bytes());
        }
      }
    }
    if (!request.getComposeProject().isEmpty()) {
      response.addAllComposeContainers(store.composeContainers(request.getComposeProject()));
    }
    return response.build();
  }

  /** Removes a volume, if it exists. */
  void remove(String name) throws IOException {
    if (find(name).isPresent()) {
      requireUnused(name, _ -> true);
      store.remove(name);
    }
  }

  Volume get(String name) throws IOException {
    return find(name).orElseThrow(() -> new IOException("the volume does not exist"));
  }

  private Optional<Volume> find(String name) {
    return store.list().stream().filter(volume -> volume.name().equals(name)).findFirst();
  }

  static Path directory(Volume volume) throws IOException {
    return volume
        .directory()
        .orElseThrow(
            () ->
                new IOException(
                    "the volume is not a plain local volume: it has another driver or driver"
                        + " options, or the daemon cannot access its directory"));
  }

  /** Returns the directory around a volume's data. */
  static Path parent(Path directory) {
    return Objects.requireNonNull(directory.getParent());
  }

  /** Returns the names of the running containers whose mount of the volume matches. */
  List<String> users(String name, Predicate<Use> which) {
    return store.uses().stream()
        .filter(use -> use.volume().equals(name) && which.test(use))
        .map(Use::container)
        .distinct()
        .toList();
  }

  void requireUnused(String name, Predicate<Use> which) throws IOException {
    List<String> users = users(name, which);
    if (!users.isEmpty()) {
      throw new IOException(
          "container %s is running with the volume; stop it first".formatted(users.getFirst()));
    }
  }

  private void requireVacant(String name) throws IOException {
    Optional<Volume> existing = find(name);
    if (existing.isPresent()) {
      try (Stream<Path> files = Files.list(directory(existing.get()))) {
        if (files.findAny().isPresent()) {
          throw new IOException(
              "a volume of that name has other data; remove it with 'swarm volume rm' first");
        }
      }
      requireUnused(name, _ -> true);
    }
  }

  /** Prepares to receive about {@code bytes} for a volume that is empty or does not exist. */
  Staging stage(String name, long bytes) throws IOException {
    requireVacant(name);
    removeLeftovers();
    Staging staging = new Staging(name);
    try {
      staging.create(bytes);
      return staging;
    } catch (IOException | RuntimeException e) {
      staging.close();
      throw e;
    }
  }

  private static boolean isStaging(Volume volume) {
    return volume.name().startsWith(STAGING_PREFIX) && volume.labels().containsKey(STAGING_LABEL);
  }

  /** Removes the staging volumes of transfers that have ended, or that a crash interrupted. */
  synchronized void removeLeftovers() {
    try {
      for (Volume volume : store.list()) {
        if (isStaging(volume) && !activeStaging.contains(volume.name())) {
          store.remove(volume.name());
        }
      }
    } catch (RuntimeException e) {
      LOG.debug("cannot remove staging volumes until the next transfer: {}", Reason.of(e));
    }
  }

  /**
   * Holds incoming data until it is complete. It is a volume of its own, which puts it on the right
   * file system and lets the engine account for it.
   */
  final class Staging implements AutoCloseable {
    private final String target;
    private final String name = STAGING_PREFIX + stagingCount.incrementAndGet();
    private Path root = Path.of("");

    private Staging(String target) {
      this.target = target;
    }

    private void create(long bytes) throws IOException {
      activeStaging.add(name);
      root = directory(store.create(name, Map.of(STAGING_LABEL, target)));
      long free = Files.getFileStore(root).getUsableSpace();
      if (Long.compareUnsigned(free, bytes) < 0) {
        throw new IOException(
            "the volume needs %d MiB, but only %d MiB are free"
                .formatted(bytes >>> 20, free >> 20));
      }
      // An archive need not have an entry for its root, and the daemon's umask may be strict.
      Files.setPosixFilePermissions(
          Files.createDirectory(data()), PosixFilePermissions.fromString("rwxr-xr-x"));
      // With user namespaces, the engine gives a new volume to the containers' root user.
      for (String owner : List.of("unix:uid", "unix:gid")) {
        Files.setAttribute(data(), owner, Files.getAttribute(root, owner));
      }
    }

    Path data() {
      return root.resolve("data");
    }

    Path scratch() {
      return root;
    }

    /** Gives the data, which must be on disk, the volume's name. */
    void install(Map<String, String> labels) throws IOException {
      requireVacant(target);
      Path directory = directory(store.create(target, labels));
      // The kernel replaces a directory only if it is empty.
      Files.move(data(), directory, StandardCopyOption.ATOMIC_MOVE);
      for (Path changed : List.of(parent(directory), parent(parent(directory)))) {
        try (FileChannel channel = FileChannel.open(changed)) {
          channel.force(true);
        }
      }
    }

    @Override
    public void close() {
      activeStaging.remove(name);
      removeLeftovers();
    }
  }
}

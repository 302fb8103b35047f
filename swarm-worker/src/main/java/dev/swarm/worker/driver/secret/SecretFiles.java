package dev.swarm.worker.driver.secret;

import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.os.ForeignTree;
import dev.swarm.worker.os.PrivateDirectory;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.FileTarget;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Writes each task's secrets and configs to a directory that only the daemon's user can enter. The
 * files of {@link #of} are only ever in memory. Thread-safe if each task is handled by one thread
 * at a time.
 */
public final class SecretFiles {
  private static final FileAttribute<?> OWNER =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
  private static final FileAttribute<?> OWNER_DIRECTORY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
  private static final Pattern TASK_ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");
  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
  private static final int MODE_DEFAULT = 0444;
  private final List<Path> roots;
  private final Predicate<Path> isInMemory;

  public SecretFiles(Path root) {
    this(List.of(root), path -> true);
  }

  /** Writes below the first of {@code roots} that is in memory at the time. */
  SecretFiles(List<Path> roots, Predicate<Path> isInMemory) {
    this.roots = roots;
    this.isInMemory = isInMemory;
  }

  /**
   * Returns the secret files of the data directory {@code data}. Each task's directory is chosen
   * when the task starts, because a tmpfs can be mounted or become read-only at any time.
   */
  public static SecretFiles of(Path data) {
    return new SecretFiles(roots(data), SecretFiles::isOnTmpfs);
  }

  /** Chooses the secrets directory for the data directory {@code data}, preferring a tmpfs. */
  public static Path place(Path data) {
    return of(data).rootInMemory().orElse(roots(data).getLast());
  }

  private static List<Path> roots(Path data) {
    String name = "swarm-" + Integer.toHexString(data.toAbsolutePath().normalize().hashCode());
    return List.of(Path.of("/run", name), Path.of("/dev/shm", name), data.resolve("task-secrets"));
  }

  private static boolean isOnTmpfs(Path root) {
    Path mount = root.resolveSibling("");
    try {
      return Files.isWritable(mount) && IN_MEMORY.contains(Files.getFileStore(mount).type());
    } catch (IOException e) {
      return false;
    }
  }

  private Optional<Path> rootInMemory() {
    return roots.stream().filter(isInMemory).findFirst();
  }

  /** Keeps the task's files where they are, because its container may already mount them. */
  private Path rootOf(String taskId) throws IOException {
    if (!TASK_ID.matcher(taskId).matches()) {
      throw new EngineException("invalid task ID: " + taskId);
    }
    for (Path root : roots) {
      if (Files.isDirectory(root.resolve(taskId)) && PrivateDirectory.close(root)) {
        return root;
      }
    }
    return rootInMemory()
        .orElseThrow(() ->
            new EngineException(
                "cannot store the task's secrets and configs in memory, and they must not be"
                    + " written to disk: mount a tmpfs that the daemon can write at /dev/shm or"
                    + " /run"));
  }

  /**
   * Writes the secrets and configs that {@code task} references.
   *
   * @throws EngineException if one of them is not assigned to this node, or the node has no tmpfs
   */
  public List<FileMount> write(Task task, Dependencies dependencies) {
    return write(task, dependencies, RootIds.UNMAPPED);
  }

  /** Like {@link #write(Task, Dependencies)}, with file owners offset by {@code ids}. */
  public List<FileMount> write(Task task, Dependencies dependencies, RootIds ids) {
    ContainerSpec spec = task.getSpec().getContainer();
    List<FileMount> mounts = new ArrayList<>();
    try {
      for (SecretReference reference : spec.getSecretsList()) {
        if (reference.hasFile() && !SecretVariables.isVariable(reference)) {
          mounts.add(secret(task.getId(), mounts.size(), reference, dependencies, ids));
        }
      }
      for (ConfigReference reference : spec.getConfigsList()) {
        if (reference.hasFile()) {
          mounts.add(config(task.getId(), mounts.size(), reference, dependencies, ids));
        }
      }
    } catch (IOException e) {
      throw new EngineException("cannot write the task's secrets: " + e.getMessage(), e);
    }
    return mounts;
  }

  /**
   * Writes a file that all users of the task's container can read.
   *
   * @param number the number of files that the task already has
   */
  public FileMount writeText(String taskId, int number, String target, String text, RootIds ids) {
    try {
      byte[] data = text.getBytes(StandardCharsets.UTF_8);
      return put(taskId, number, FileTarget.getDefaultInstance(), target, data, ids);
    } catch (IOException e) {
      throw new EngineException("cannot write the task's " + target + ": " + e.getMessage(), e);
    }
  }

  private FileMount secret(
      String taskId, int number, SecretReference reference, Dependencies dependencies, RootIds ids)
      throws IOException {
    Secret secret =
        dependencies
            .secret(reference.getSecretId(), taskId)
            .orElseThrow(
                () -> new EngineException("secret " + reference.getSecretName() + " not found"));
    FileTarget file = reference.getFile();
    String target = absolute("/run/secrets/", file.getName(), reference.getSecretName());
    return put(taskId, number, file, target, secret.getSpec().getData().toByteArray(), ids);
  }

  private FileMount config(
      String taskId, int number, ConfigReference reference, Dependencies dependencies, RootIds ids)
      throws IOException {
    Config config =
        dependencies
            .config(reference.getConfigId())
            .orElseThrow(
                () -> new EngineException("config " + reference.getConfigName() + " not found"));
    FileTarget file = reference.getFile();
    String target = absolute("/", file.getName(), reference.getConfigName());
    return put(taskId, number, file, target, config.getSpec().getData().toByteArray(), ids);
  }

  private static String absolute(String base, String name, String fallback) {
    String chosen = name.isEmpty() ? fallback : name;
    return chosen.startsWith("/") ? chosen : base + chosen;
  }

  private FileMount put(
      String taskId, int number, FileTarget file, String target, byte[] data, RootIds ids)
      throws IOException {
    Path root = rootOf(taskId);
    Path above = root.toAbsolutePath().getParent();
    if (above != null) {
      Files.createDirectories(above, OWNER_DIRECTORY);
    }
    PrivateDirectory.make(root);
    Path directory = root.resolve(taskId);
    PrivateDirectory.make(directory);
    Path path = directory.resolve(Integer.toString(number));
    Files.deleteIfExists(path);
    write(path, data);
    int mode = file.getMode() == 0 ? MODE_DEFAULT : file.getMode() & 07777;
    if (FileSystems.getDefault().supportedFileAttributeViews().contains("unix")) {
      own(path, "unix:uid", ids.uid(), file.getUid());
      own(path, "unix:gid", ids.gid(), file.getGid());
      Files.setAttribute(path, "unix:mode", mode);
    }
    return new FileMount(path, target);
  }

  private static void write(Path path, byte[] data) throws IOException {
    try (FileChannel file =
        FileChannel.open(
            path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OWNER)) {
      ByteBuffer bytes = ByteBuffer.wrap(data);
      while (bytes.hasRemaining()) {
        file.write(bytes);
      }
    }
  }

  /** Sets the file's UID or GID if the daemon is root. Only root can change ownership. */
  private static void own(Path path, String attribute, long rootId, String id) throws IOException {
    int number;
    try {
      number = id.isEmpty() ? 0 : Integer.parseInt(id);
    } catch (NumberFormatException e) {
      throw new EngineException(
          "the UID or GID of a secret or config file must be a number, not \"" + id + "\"");
    }
    if (Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)) {
      // Ids are unsigned 32-bit numbers.
      Files.setAttribute(path, attribute, (int) (rootId + number));
    }
  }

  public void remove(String taskId) {
    try {
      // The daemon never writes secrets into another user's directory.
      for (Path root : roots) {
        if (TASK_ID.matcher(taskId).matches() && PrivateDirectory.close(root)) {
          ForeignTree.delete(root.resolve(taskId));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove the secrets of task " + taskId, e);
    }
  }
}

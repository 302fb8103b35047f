package dev.swarm.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The {@code swarm} directories of real Docker Engines from throwaway swarms, without the log's
 * preallocated space and the task database. Each manager's swarm has replicated, global and job
 * services, an overlay network, the secret {@code password} and the config {@code settings}.
 */
public enum RecordedDockerDirectory {
  /** The only node of its swarm, without a snapshot. It has a removed service and secret. */
  ENGINE_20_10,
  /**
   * A manager that joined and then demoted the first manager, which runs Engine 20.10. Autolock was
   * turned on later, so the log has a snapshot and entries that no remaining key decrypts.
   */
  ENGINE_28_5_LOCKED,
  /** The demoted manager of {@link #ENGINE_28_5_LOCKED}. */
  WORKER;

  private static final String SWARM = "swarm/";

  /** Writes the recorded files into {@code directory} and returns it. */
  public Path copyTo(Path directory) throws IOException {
    for (Map.Entry<String, byte[]> file : files().entrySet()) {
      if (file.getKey().startsWith(SWARM)) {
        Path target = directory.resolve(file.getKey().substring(SWARM.length()));
        Files.createDirectories(requireNonNull(target.getParent()));
        Files.write(target, file.getValue());
      }
    }
    return directory;
  }

  public Optional<String> unlockKey() throws IOException {
    return text("unlock-key.txt").map(String::strip);
  }

  /** Returns the kind and ID, and any version, of each object that the manager's API listed. */
  public List<String> apiObjects() throws IOException {
    return text("objects.txt").orElseThrow().lines().toList();
  }

  private Optional<String> text(String name) throws IOException {
    return Optional.ofNullable(files().get(name)).map(bytes -> new String(bytes, UTF_8));
  }

  private Map<String, byte[]> files() throws IOException {
    String name = "/docker-directories/" + name().toLowerCase(Locale.ROOT) + ".zip";
    Map<String, byte[]> files = new LinkedHashMap<>();
    try (var zip =
        new ZipInputStream(
            requireNonNull(RecordedDockerDirectory.class.getResourceAsStream(name), name))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(entry.getName(), zip.readAllBytes());
      }
    }
    return files;
  }
}

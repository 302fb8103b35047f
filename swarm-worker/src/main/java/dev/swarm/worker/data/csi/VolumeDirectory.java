package dev.swarm.worker.data.csi;

import dev.swarm.host.ManagedPlugin;
import dev.swarm.host.ManagedPlugin.PropagatedMount;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.support.MountPoints;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One volume's directory below a plugin's propagated mount. It has the staging path, and the
 * targets for a writable and a read-only publication.
 */
record VolumeDirectory(PropagatedMount root, String id) {
  static final String STAGING = "staging";
  static final List<String> TARGETS = List.of(target(false), target(true));

  private static final Pattern ID = Pattern.compile("[a-zA-Z0-9]{1,64}");

  static VolumeDirectory of(ManagedPlugin plugin, String id) {
    if (!ID.matcher(id).matches()) {
      throw new EngineException("the volume's ID is invalid");
    }
    return new VolumeDirectory(
        plugin
            .propagatedMount()
            .orElseThrow(
                () -> new EngineException("plugin " + plugin.name() + " has no propagatedMount")),
        id);
  }

  static String target(boolean readOnly) {
    return readOnly ? "ro" : "rw";
  }

  String inPlugin(String entry) {
    return root.inPlugin().resolve(id).resolve(entry).toString();
  }

  Path onHost(String entry) {
    return root.onHost().resolve(id).resolve(entry);
  }

  /**
   * Creates the staging path or a target. The plugin's propagated mount, which belongs to the
   * engine, must already exist.
   */
  Path create(String entry) throws IOException {
    for (Path directory : List.of(root.onHost().resolve(id), onHost(entry))) {
      try {
        Files.createDirectory(directory);
      } catch (FileAlreadyExistsException e) {
        // Not checked further: it may be a mount point, where a stat would hang if the disk is
        // lost.
      }
    }
    return onHost(entry);
  }

  /** Lists the entries without reading their status. */
  List<String> entries() throws IOException {
    try (Stream<Path> paths = Files.list(root.onHost().resolve(id))) {
      return paths.map(path -> path.getFileName().toString()).toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /**
   * Removes the directories after an unmount. A directory with files stays: those files were
   * written while nothing was mounted, so the volume does not have them.
   */
  void delete() throws IOException {
    try {
      for (String entry : entries()) {
        Files.deleteIfExists(onHost(entry));
      }
      Files.deleteIfExists(root.onHost().resolve(id));
    } catch (DirectoryNotEmptyException e) {
      // The volume is released all the same.
    }
  }

  static boolean isMounted(Path entry) throws IOException {
    Path real = Objects.requireNonNull(entry.getParent()).toRealPath().resolve(entry.getFileName());
    return MountPoints.all().anyMatch(real::equals);
  }
}

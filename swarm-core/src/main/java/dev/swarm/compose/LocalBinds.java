package dev.swarm.compose;

import dev.swarm.compose.YamlValue.Mapping;
import dev.swarm.core.deploy.StackNamespace;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Finds the bind sources of a project that are on the client, and names their copies in the swarm.
 */
final class LocalBinds {
  private static final int NAME_LENGTH_MAX = 64;

  private final ComposeLoader loader;
  private final StackNamespace stack;
  private final SortedMap<Path, SourcePosition> volumes = new TreeMap<>();

  /** Considers all profiles, so that activating one does not change where data is. */
  LocalBinds(ComposeProject project, StackNamespace stack) {
    this.loader = project.loader();
    this.stack = stack;
    Set<Path> written = new HashSet<>();
    for (Mapping service : project.allServices().children()) {
      for (Mapping mount : service.mappings("volumes")) {
        source(mount)
            .filter(path -> Files.isDirectory(path) || !Files.exists(path))
            .ifPresent(
                path -> {
                  volumes.putIfAbsent(path, mount.place());
                  if (!mount.on("read_only")) {
                    written.add(path);
                  }
                });
      }
    }
    volumes.keySet().removeIf(path -> written.stream().noneMatch(path::startsWith));
  }

  /**
   * Returns a bind's source if it is relative, or in the project's directory, like {@code
   * $PWD/data}.
   */
  Optional<Path> source(Mapping mount) {
    return mount
        .scalar("source")
        .filter(source -> mount.text("type").orElse("").equals("bind") && !source.text().isEmpty())
        .flatMap(
            source ->
                Optional.of(ComposePathResolver.resolve(loader.folder(), source).normalize())
                    .filter(
                        path ->
                            loader.shared().relativeBinds.containsKey(source.text())
                                || (path.startsWith(loader.folder())
                                    && loader.folder().getNameCount() > 0)));
  }

  /** Returns the mounted directories that a service can write to. Each becomes a volume. */
  Map<Path, SourcePosition> volumes() {
    return volumes;
  }

  List<Path> volumesBelow(Path directory) {
    return volumes.keySet().stream()
        .filter(path -> path.startsWith(directory) && !path.equals(directory))
        .toList();
  }

  /** Returns the same text wherever the project is checked out. */
  String shown(Path path) {
    for (var bind : loader.shared().relativeBinds.entrySet()) {
      if (bind.getValue().startsWith("~") && path.equals(Path.of(bind.getKey()).normalize())) {
        return slashed(Path.of(bind.getValue()).normalize());
      }
    }
    String relative = slashed(loader.folder().relativize(path));
    return relative.startsWith("..") ? relative : "./" + relative;
  }

  static String slashed(Path path) {
    return path.toString().replace(File.separatorChar, '/');
  }

  /** Deployed projects find their data by this name, so it must never change. */
  String volumeName(Path directory) {
    return name("dir-", directory);
  }

  String fileName(Path file) {
    return name("file-", file);
  }

  private String name(String kind, Path path) {
    String text = shown(path).replaceFirst("^\\./", "");
    String prefix = stack.scope(kind);
    if (text.matches("[a-z0-9_.-]*[a-z0-9]")
        && prefix.length() + text.length() <= NAME_LENGTH_MAX) {
      return prefix + text;
    }
    String hash =
        UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString().substring(0, 8);
    String name = (text + "-").replaceAll("[^\\w.]+", "-").replaceFirst("^[-.]+", "") + hash;
    int length = Math.clamp((long) NAME_LENGTH_MAX - prefix.length(), hash.length(), name.length());
    return prefix + name.substring(name.length() - length);
  }
}

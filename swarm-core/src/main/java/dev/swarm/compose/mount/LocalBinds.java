package dev.swarm.compose.mount;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.file.ComposeLoader;
import dev.swarm.compose.file.ComposePathResolver;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.compose.local.BindSources;
import dev.swarm.compose.local.VolumePaths;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.core.model.spec.NameSyntax;
import dev.swarm.core.operation.deploy.StackNamespace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds the bind sources of a project that are on the client, and names their copies in the swarm.
 */
public final class LocalBinds implements BindSources {
  private static final int NAME_LENGTH_MAX = 64;

  private final ComposeLoader loader;
  private final StackNamespace stack;
  private final Path realFolder;
  private final Map<Path, String> inHome = new HashMap<>();
  private final Optional<InPlaceFiles> inPlace;
  private final Set<Path> writtenInPlace = new TreeSet<>();
  private final Set<Path> files = new HashSet<>();
  private final Map<Path, String> former = new TreeMap<>();
  private final Set<String> names = new HashSet<>();
  private final SortedMap<Path, SourcePosition> volumes = new TreeMap<>();

  /**
   * Finds the sources of all profiles, so that activating a profile does not change where data is.
   *
   * @param readOnly the writable files that get no volume
   * @param existing the names of all volumes. A missing source counts as a file if its volume has
   *     the name for a file.
   */
  public LocalBinds(
      ComposeProject project, StackNamespace stack, Set<Path> readOnly, Set<String> existing) {
    this.loader = project.loader();
    this.stack = stack;
    inPlace = project.inPlace();
    realFolder = real(loader.folder());
    loader
        .shared()
        .relativeBinds
        .forEach((path, written) -> {
          if (written.startsWith("~")) {
            inHome.put(
                Path.of(path).normalize(), VolumePaths.slashed(Path.of(written).normalize()));
          }
        });
    Set<Path> written = new HashSet<>();
    for (Mapping service : project.allServices().children()) {
      for (Mapping mount : service.mappings("volumes")) {
        Path path = source(mount).filter(each -> !readOnly.contains(each)).orElse(null);
        if (path == null) {
          continue;
        }
        if (Files.isRegularFile(path)
            || (!Files.exists(path) && existing.contains(name("file-", path)))) {
          files.add(path);
        } else if (Files.exists(path) && !Files.isDirectory(path)) {
          continue;
        }
        volumes.putIfAbsent(path, mount.position());
        if (!mount.on("read_only")) {
          written.add(path);
        }
      }
    }
    volumes.keySet().forEach(path -> former.put(path, volumeName(path)));
    files.retainAll(written);
    volumes
        .keySet()
        .removeIf(path ->
            !files.contains(path)
                && (Files.isRegularFile(path)
                    || Stream.iterate(path, Objects::nonNull, Path::getParent)
                        .noneMatch(written::contains)));
    if (inPlace.isPresent()) {
      writtenInPlace.addAll(written);
      volumes.clear();
      files.clear();
    }
    volumes.keySet().forEach(path -> names.add(volumeName(path)));
    former.values().removeIf(name -> names.contains(name) || !existing.contains(name));
  }

  /**
   * Returns a bind's source if it is relative, or in the project's directory, like {@code
   * $PWD/data}.
   */
  public Optional<Path> source(Mapping mount) {
    Scalar source = mount.scalar("source").orElse(null);
    if (source == null
        || !mount.text("type").orElse("").equals("bind")
        || source.text().isEmpty()) {
      return Optional.empty();
    }
    Path path = throughLink(ComposePathResolver.resolve(loader.folder(), source).normalize());
    boolean relative = loader.shared().relativeBinds.containsKey(source.text());
    boolean inProject = path.startsWith(loader.folder()) && loader.folder().getNameCount() > 0;
    return relative || inProject ? Optional.of(path) : Optional.empty();
  }

  /**
   * Rewrites a path below the project's real directory as one below the directory that the user
   * named, which may be a symbolic link. {@code $(pwd -P)/data} then equals {@code ./data}.
   */
  private Path throughLink(Path path) {
    return path.startsWith(realFolder) && !path.startsWith(loader.folder())
        ? loader.folder().resolve(realFolder.relativize(path))
        : path;
  }

  private static Path real(Path folder) {
    try {
      return folder.toRealPath();
    } catch (IOException e) {
      return folder;
    }
  }

  @Override
  public Path projectDirectory() {
    return loader.folder();
  }

  @Override
  public boolean isFile(Path source) {
    return files.contains(source);
  }

  /** Returns the read-only sources that still have a volume from when they were writable. */
  public Map<Path, String> formerVolumes() {
    return former;
  }

  public boolean isSourceVolume(String name) {
    return names.contains(name);
  }

  /** Rejects paths to send or skip that are in none of the {@code mounted} volumes. */
  public void requireInVolumes(ProjectOptions options, Set<String> mounted) {
    for (Path path : Stream.concat(options.send().stream(), options.skip().stream()).toList()) {
      if (volumeOf(path).map(this::volumeName).filter(mounted::contains).isEmpty()) {
        String why =
            staysInPlace(path)
                ? "the project's files stay in %s; change them there"
                    .formatted(inPlace.orElseThrow().location())
                : "it is not in a writable bind mount of the services";
        throw new ComposeError("cannot send or skip %s: %s".formatted(shown(path), why));
      }
    }
  }

  /** Returns the innermost source whose volume has the path. */
  public Optional<Path> volumeOf(Path path) {
    return volumes.keySet().stream().filter(path::startsWith).reduce((outer, inner) -> inner);
  }

  /**
   * Returns the mounted files and directories that a service can write to. Each becomes a volume.
   */
  public Map<Path, SourcePosition> volumes() {
    return volumes;
  }

  Optional<InPlaceFiles> inPlace() {
    return inPlace;
  }

  /** Whether tasks can write the source on the project's node, or could in an earlier deploy. */
  public boolean staysInPlace(Path source) {
    return writtenInPlace.stream().anyMatch(source::startsWith)
        || inPlace.filter(stored -> stored.covers(shown(source))).isPresent();
  }

  /** Returns the sources in a directory that have a volume, or that tasks write in place. */
  @Override
  public List<Path> volumesBelow(Path directory) {
    return Stream.concat(volumes.keySet().stream(), writtenInPlace.stream())
        .filter(path -> path.startsWith(directory) && !path.equals(directory))
        .toList();
  }

  /**
   * Returns a path as the user sees it, such as {@code ./data} or {@code ~/data}. The text is the
   * same wherever the project is checked out.
   */
  public String shown(Path path) {
    if (inHome.containsKey(path)) {
      return inHome.get(path);
    }
    String relative = VolumePaths.slashed(loader.folder().relativize(path));
    return relative.startsWith("..") ? relative : "./" + relative;
  }

  /**
   * Returns the name of a source's volume. Deployed projects find their data by this name, so the
   * way it is derived must never change.
   */
  public String volumeName(Path source) {
    return name(isFile(source) ? "file-" : "dir-", source);
  }

  /** Returns the name of the config or secret that has a file's content. */
  String fileName(Path file) {
    return NameSyntax.FILE_NAME.derive(name("file-", file));
  }

  private String name(String kind, Path path) {
    String text = shown(path).replaceFirst("^\\./", "");
    String prefix = stack.prefixed(kind);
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

package dev.swarm.compose.mount;

import dev.swarm.compose.file.ComposeObjectConverter;
import dev.swarm.compose.file.ComposePathResolver;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.compose.local.BindSources;
import dev.swarm.compose.local.LocalCommands;
import dev.swarm.compose.local.VolumePaths;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.v1.ProjectDirectory.Source;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Replaces a project's local bind mounts with configs, secrets, volumes and image layers. */
public final class ProjectBinds {
  // The limits of a directory that is sent as configs. Each file becomes a mount of its own, and is
  // stored in the managers' state.
  private static final int FILES_MAX = 100;
  private static final long DIRECTORY_BYTES_MAX = 4 << 20;

  /** A source that does not fit in configs, and is added to the service's image. */
  public record Embedded(String service, Path source, String target, SourcePosition position) {}

  private final LocalBinds local;
  private final KeptFiles kept;
  private final Set<String> notes = new LinkedHashSet<>();
  private final List<Embedded> embedded = new ArrayList<>();
  private Mapping tree;
  private Mapping translated;

  public ProjectBinds(ComposeProject project, LocalBinds local, KeptFiles kept) {
    this.local = local;
    this.kept = kept;
    tree = project.tree();
    translated = tree;
  }

  /** Returns the rewritten project. Call it once, before the other methods. */
  public Mapping translate() {
    Mapping services = ComposePathResolver.named(tree.child("services"), this::translate);
    return tree.with("services", services);
  }

  private Mapping translate(String name, Mapping service) {
    translated = service.without("volumes");
    for (Mapping mount : service.mappings("volumes")) {
      try {
        new Bind(name, service, mount).translate();
      } catch (IOException | UncheckedIOException e) {
        throw mount.position().error(LocalCommands.unreadable(e));
      }
    }
    return translated;
  }

  public LocalBinds local() {
    return local;
  }

  public List<Embedded> embedded() {
    return embedded;
  }

  /**
   * Describes what becomes of each bind mount, except those that become volumes or stay in place.
   */
  public Set<String> notes() {
    return notes;
  }

  private static int unix(Path file, String attribute, int fallback) throws IOException {
    return LocalTree.isUnix(file) ? (int) Files.getAttribute(file, "unix:" + attribute) : fallback;
  }

  /**
   * Whether other users cannot read the file, which then becomes a secret instead of a config. On
   * Windows, which has no such mode, every file counts as private.
   */
  private static boolean isPrivate(Path file) throws IOException {
    return (unix(file, "mode", 0400) & 04) == 0;
  }

  private static boolean fits(Path file) throws IOException {
    return Files.size(file) >> 10
        < (isPrivate(file) ? ComposeObjectConverter.SECRET_KIB : ComposeObjectConverter.CONFIG_KIB);
  }

  /** One entry of a service's {@code volumes}. */
  private final class Bind {
    private final String name;
    private final Mapping service;
    private final Mapping mount;
    private final String target;
    private final Mapping empty;

    Bind(String name, Mapping service, Mapping mount) {
      this.name = name;
      this.service = service;
      this.mount = mount;
      target = mount.text("target").orElseThrow();
      empty = Mapping.empty(mount.position());
    }

    void translate() throws IOException {
      Path source = local.source(mount).orElse(null);
      if (source == null) {
        keep();
        return;
      }
      if (local.staysInPlace(source) || belongsToNode(source)) {
        addInPlace(source, target);
        return;
      }
      if (local.volumes().containsKey(source)) {
        addVolume(source, target);
      } else if (isKept(source)) {
        note(source, "keeps its deployed version");
      } else if (Files.isRegularFile(source)) {
        sendFile(source);
      } else if (Files.notExists(source)) {
        addDirectory(target);
        note(source, "does not exist, and is mounted as an empty directory");
      } else if (Files.readAttributes(source, BasicFileAttributes.class).isDirectory()) {
        sendDirectory(source);
      } else {
        throw mount
            .position()
            .error(
                "a socket or device cannot be sent to the nodes; give its absolute path on the"
                    + " nodes");
      }
      if (!local.volumes().containsKey(source)) {
        kept.in(source).forEach(file -> addKept(file, source));
      }
      for (Path inner : local.volumesBelow(source)) {
        String at = below(source.relativize(inner));
        if (isHidden(at)) {
          continue;
        }
        if (local.staysInPlace(inner)) {
          addInPlace(inner, at);
        } else {
          addVolume(inner, at);
        }
      }
    }

    /**
     * Whether a read-only source of an in-place project is data on the node, like an inbox or a
     * media library, and not configuration that every checkout has.
     */
    private boolean belongsToNode(Path source) throws IOException {
      if (local.inPlace().isEmpty() || isGlobal()) {
        return false;
      }
      if (kept.onNode().contains(source)) {
        return true;
      }
      if (!InPlaceFiles.hasContent(source)) {
        return !kept.sent().contains(source);
      }
      return local.inPlace().get().isHere()
          && !(Files.isDirectory(source)
              ? configEntries(source).isPresent()
              : Files.isRegularFile(source) && fits(source));
    }

    /** Whether the path, or a parent of it, is a mounted file that keeps its deployed version. */
    private boolean isKept(Path path) {
      return kept.running().stream()
          .anyMatch(file -> !file.isDeclared() && path.startsWith(file.path()));
    }

    private void addKept(ProjectFile file, Path source) {
      String at = file.path().equals(source) ? target : below(source.relativize(file.path()));
      if (!isHidden(at)) {
        add(
            file.section(),
            empty
                .with(
                    "source",
                    declare(
                        file.section(),
                        file.object(),
                        empty.with("external", Scalar.yes(mount.position()))))
                .with("target", at)
                .with("mode", Scalar.integer(mount.position(), file.target().getMode()))
                .with("uid", file.target().getUid())
                .with("gid", file.target().getGid()));
      }
    }

    private boolean isGlobal() {
      return service.child("deploy").text("mode").orElse("").startsWith("global");
    }

    private void addInPlace(Path source, String at) {
      if (isGlobal()) {
        throw mount
            .position()
            .error(
                "a global service cannot mount a directory that stays on one node; use a named"
                    + " volume, or a path outside the project");
      }
      Source onNode =
          local.inPlace().orElseThrow().mount(local.shown(source), source, mount.position());
      addBind(mount.with("source", onNode.getPath()).with("target", at), !onNode.getFile());
    }

    private void keep() {
      String type = mount.text("type").orElse("");
      String source = mount.text("source").orElse("");
      if (type.equals("bind")) {
        notes.add(source + ": a path on the task's node; nothing is sent");
        addBind(mount, !source.endsWith(".sock"));
      } else {
        add("volumes", mount);
      }
    }

    private void addBind(Mapping bind, boolean isDirectory) {
      boolean creates =
          isDirectory && !bind.on("read_only") && !bind.child("bind").has("create_host_path");
      add(
          "volumes",
          creates
              ? bind.edit(
                  "bind", options -> options.with("create_host_path", Scalar.yes(bind.position())))
              : bind);
    }

    private void sendFile(Path source) throws IOException {
      if (fits(source)) {
        note(
            source,
            "sent as read-only %s %s"
                .formatted(isPrivate(source) ? "secret" : "config", local.fileName(source)));
        addFile(source, target);
      } else {
        embed(source);
      }
    }

    /** Returns a directory's files and empty directories, if they fit in configs. */
    private Optional<List<Path>> configEntries(Path source) throws IOException {
      List<Path> entries = new ArrayList<>();
      boolean fit =
          collect(source, source, entries)
              && entries.stream().mapToLong(entry -> entry.toFile().length()).sum()
                  <= DIRECTORY_BYTES_MAX;
      return fit ? Optional.of(entries) : Optional.empty();
    }

    private void sendDirectory(Path source) throws IOException {
      Optional<List<Path>> entries = configEntries(source);
      if (entries.isEmpty()) {
        embed(source);
        return;
      }
      addDirectory(target);
      for (Path entry : entries.get()) {
        if (isKept(entry)) {
          continue;
        }
        if (Files.isDirectory(entry)) {
          addDirectory(below(source.relativize(entry)));
        } else if (!kept.omitted().test(entry)) {
          addFile(entry, below(source.relativize(entry)));
        }
      }
      note(source, "sent with the stack as a read-only directory");
    }

    /** Lists the files and empty directories. Returns false if configs cannot represent them. */
    private boolean collect(Path root, Path directory, List<Path> entries) throws IOException {
      List<Path> children;
      try (Stream<Path> list = Files.list(directory)) {
        children = list.sorted().toList();
      }
      if (children.isEmpty() && !directory.equals(root)) {
        entries.add(directory);
      }
      for (Path child : children) {
        if (local.volumesBelow(root).contains(child) || isHidden(below(root.relativize(child)))) {
          continue;
        }
        if (entries.size() >= FILES_MAX) {
          return false;
        }
        if (Files.isRegularFile(child, LinkOption.NOFOLLOW_LINKS) && fits(child)) {
          entries.add(child);
        } else if (!Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)
            || !collect(root, child, entries)) {
          return false;
        }
      }
      return true;
    }

    private void embed(Path source) {
      if (targets().anyMatch(other -> target.startsWith(other + "/"))) {
        throw mount
            .position()
            .error(
                "the source does not fit in configs, and another mount would hide it in the image;"
                    + " mount it at another path");
      }
      embedded.add(new Embedded(name, source, target, mount.position()));
      note(source, "added to the image of " + name + ", because it does not fit in configs");
    }

    private String below(Path relative) {
      return target + "/" + VolumePaths.slashed(relative);
    }

    private Stream<String> targets() {
      return Stream.concat(
          Stream.of("volumes", "configs", "secrets")
              .flatMap(key -> service.mappings(key).stream())
              .flatMap(other -> other.text("target").stream()),
          service.texts("tmpfs").stream().map(tmpfs -> tmpfs.split(":", 2)[0]));
    }

    /** Whether a deeper mount of the service covers the path. */
    private boolean isHidden(String path) {
      return targets()
          .anyMatch(
              other -> other.startsWith(target + "/") && (path + "/").startsWith(other + "/"));
    }

    private void addVolume(Path source, String at) {
      // Like a bind mount, the volume hides the image's files.
      Mapping options = empty.with("nocopy", Scalar.yes(mount.position()));
      String key =
          declare(
              "volumes",
              local.volumeName(source),
              local.isFile(source)
                  ? empty.edit("labels", labels -> labels.with(ProjectLabels.FILE, "true"))
                  : empty);
      add(
          "volumes",
          mount
              .retain("read_only"::equals)
              .with("type", "volume")
              .with(
                  "volume",
                  local.isFile(source)
                      ? options.with("subpath", BindSources.FILE_IN_VOLUME)
                      : options)
              .with("source", key)
              .with("target", at));
    }

    /** Like a bind mount, the tmpfs hides the image's files. */
    private void addDirectory(String at) {
      add(
          "volumes",
          mount
              .retain("read_only"::equals)
              .with("type", "tmpfs")
              .with("target", at)
              .with("tmpfs", empty.with("mode", Scalar.integer(mount.position(), 0755))));
    }

    private void addFile(Path file, String at) throws IOException {
      // A config cannot be empty, so an empty file becomes a template that renders as nothing.
      Mapping data =
          Files.size(file) == 0
              ? empty.with("content", "{{\"\"}}").with("template_driver", "golang")
              : empty.with("file", file.toString());
      String section = isPrivate(file) ? "secrets" : "configs";
      Mapping reference =
          empty
              .with("source", declare(section, local.fileName(file), data))
              .with("target", at)
              .with("mode", Scalar.integer(mount.position(), unix(file, "mode", 0555) & 0555));
      // Only a private file keeps its owner. Every user can read the other files, and their owners
      // would differ between checkouts.
      for (String owner : isPrivate(file) ? List.of("uid", "gid") : List.<String>of()) {
        reference = reference.with(owner, Integer.toString(unix(file, owner, 0)));
      }
      add(section, reference);
    }

    /**
     * Declares a volume, config or secret in the project, and returns its key. The parentheses keep
     * that key apart from those in the Compose file.
     */
    private String declare(String section, String fullName, Mapping object) {
      String key = "(" + fullName + ")";
      tree = tree.edit(section, all -> all.with(key, object.with("name", fullName)));
      return key;
    }

    private void add(String list, Mapping item) {
      translated = translated.plus(list, item);
    }

    private void note(Path source, String text) {
      notes.add(local.shown(source) + ": " + text);
    }
  }
}

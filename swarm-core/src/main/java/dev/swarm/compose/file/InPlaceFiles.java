package dev.swarm.compose.file;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.local.ClientNode;
import dev.swarm.compose.local.VolumePaths;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Node;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.ProjectDirectory;
import dev.swarm.v1.ProjectDirectory.Source;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.UpdateProjectRequest;
import docker.swarmkit.v1.Mount;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Maps the bind sources of any checkout to the project's directory on its node, whose files the
 * tasks mount in place.
 */
public final class InPlaceFiles {
  /** Changes the project's stored state. */
  @FunctionalInterface
  public interface Updater {
    void update(UpdateProjectRequest request) throws IOException;
  }

  private final ProjectDirectory directory;
  private final String nodeName;
  private final boolean here;
  private final Map<String, Source> sources = new TreeMap<>();
  private final Map<String, Source> mounted = new TreeMap<>();
  private final Map<String, Path> localPaths = new TreeMap<>();

  private InPlaceFiles(ProjectDirectory directory, String nodeName, boolean here) {
    this.directory = directory;
    this.nodeName = nodeName;
    this.here = here;
    directory.getSourcesList().forEach(source -> sources.put(source.getName(), source));
  }

  /** Returns the project's stored directory, if it has one. */
  public static Optional<InPlaceFiles> stored(
      Path folder, ListVolumesResponse listing, List<Node> nodes) {
    if (!listing.getProject().hasDirectory()) {
      return Optional.empty();
    }
    ProjectDirectory directory = listing.getProject().getDirectory();
    Optional<Node> node =
        nodes.stream().filter(each -> each.idText().equals(directory.getNodeId())).findAny();
    boolean onNode = node.isPresent() && node.equals(ClientNode.find(listing, nodes));
    return Optional.of(
        new InPlaceFiles(
            directory,
            node.map(Node::name).orElse(""),
            onNode && isSame(folder, Path.of(directory.getPath()))));
  }

  /** Chooses the client's directory, which is on {@code node}, as the project's directory. */
  public static InPlaceFiles at(Path folder, Node node) {
    return new InPlaceFiles(
        ProjectDirectory.newBuilder().setNodeId(node.idText()).setPath(folder.toString()).build(),
        node.name(),
        true);
  }

  public static boolean isSame(Path one, Path other) {
    try {
      return Files.isSameFile(one, other);
    } catch (IOException e) {
      return false;
    }
  }

  /** Whether the client's checkout is the directory on the node. */
  public boolean isHere() {
    return here;
  }

  public String nodeId() {
    return directory.getNodeId();
  }

  public String path() {
    return directory.getPath();
  }

  public String location() {
    return directory.getPath()
        + " on "
        + (nodeName.isEmpty() ? "a removed node" : "node " + nodeName);
  }

  /** Rejects a deploy whose tasks would start in new, empty directories. */
  public void requirePresent(Optional<Node> client) {
    boolean seesNode = client.filter(node -> node.idText().equals(nodeId())).isPresent();
    if (nodeName.isEmpty() || (seesNode && Files.notExists(Path.of(directory.getPath())))) {
      throw new ComposeError(
          Printable.of(
              "cannot deploy: the project's directory, %s, is gone. If its files have moved, run 'swarm compose down --forget', and then 'swarm compose up --in-place' in the new directory"
                  .formatted(location())));
    }
  }

  /**
   * Whether a source, such as {@code ./data/x}, is or lies in a source that a deploy has mounted in
   * place.
   */
  public boolean covers(String name) {
    return sources.keySet().stream().anyMatch(outer -> isIn(name, outer));
  }

  /** Whether this deploy mounts a path of the node in place. */
  public boolean mounts(String path) {
    return mounted.values().stream().anyMatch(source -> source.getPath().equals(path));
  }

  private static boolean isIn(String name, String outer) {
    return (name + "/").startsWith(outer.endsWith("/") ? outer : outer + "/");
  }

  /** Returns the node's counterpart of a local source, and remembers that a task mounts it. */
  public Source mount(String name, Path local, SourcePosition position) {
    Source.Builder source =
        sources.containsKey(name)
            ? sources.get(name).toBuilder()
            : Source.newBuilder().setName(name).setPath(onNode(name, local, position));
    if (Files.exists(local) && (here || !sources.containsKey(name))) {
      source.setFile(!Files.isDirectory(local));
    }
    localPaths.put(name, local);
    mounted.put(name, source.build());
    return source.build();
  }

  private String onNode(String name, Path local, SourcePosition position) {
    if (!name.startsWith("~")) {
      return VolumePaths.slashed(Path.of(directory.getPath(), name).normalize());
    }
    if (!here) {
      throw position.error(
          "the home directory on the node is unknown; deploy once from %s, or give the absolute path"
              .formatted(location()));
    }
    return local.toString();
  }

  /** Whether a path is a file, or a directory with more than Git's placeholders. */
  public static boolean hasContent(Path path) {
    String[] names =
        path.toFile().list((parent, name) -> !name.matches("\\.(gitkeep|gitignore|keep)"));
    return names == null ? Files.exists(path) : names.length > 0;
  }

  public boolean isSourceOf(Mount mount) {
    return mounted.values().stream().anyMatch(source -> source.getPath().equals(mount.getSource()));
  }

  public List<String> notes() {
    return mounted.values().stream()
        .map(source ->
            "%s: stays in %s on node %s".formatted(source.getName(), source.getPath(), nodeName))
        .toList();
  }

  /** Returns the client's counterparts of the sources that this deploy mounts, by name. */
  public Map<String, Path> localPaths() {
    return localPaths;
  }

  public String describeUnsent(String name) {
    return "%s: the local files are not sent, because the tasks use %s on node %s"
        .formatted(name, Objects.requireNonNull(mounted.get(name)).getPath(), nodeName);
  }

  /**
   * Stores the directory and its sources if they have changed, and creates the missing source
   * directories. Does nothing unless the client runs in that directory on the node.
   */
  public void store(ProjectState stored, Updater updater) throws IOException {
    if (!here) {
      return;
    }
    sources.putAll(mounted);
    ProjectDirectory next =
        directory.toBuilder().clearSources().addAllSources(sources.values()).build();
    if (!next.equals(stored.getDirectory())) {
      updater.update(
          UpdateProjectRequest.newBuilder().setStack(stored.getStack()).setDirectory(next).build());
    }
    // Engine 20.10 does not create the missing source of a bind mount. A failure here is ignored,
    // because newer engines create the source themselves.
    for (Source source : mounted.values()) {
      if (!source.getFile()) {
        var _ = new File(source.getPath()).mkdirs();
      }
    }
  }
}

package dev.swarm.compose.mount;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The read-only files of which a command leaves the swarm's version alone.
 *
 * @param running the deployed files to keep
 * @param omitted selects the local files that are not added
 * @param onNode the sources that are mounted from the project's own directory instead
 * @param sent the sources whose deployed files came from a checkout, and so are not the node's
 */
public record KeptFiles(
    List<ProjectFile> running, Predicate<Path> omitted, Set<Path> onNode, Set<Path> sent) {
  public static final KeptFiles NONE = new KeptFiles(List.of(), path -> false, Set.of(), Set.of());

  /** Returns one file for each kept path that a bind source has. */
  Collection<ProjectFile> in(Path source) {
    Map<Path, ProjectFile> files = new TreeMap<>();
    running.stream()
        .filter(file -> !file.isDeclared() && file.path().startsWith(source))
        .forEach(file -> files.putIfAbsent(file.path(), file));
    return files.values();
  }

  /** Whether a declared config or secret is kept. */
  public boolean has(String section, String object) {
    return running.stream()
        .anyMatch(file -> file.section().equals(section) && file.object().equals(object));
  }

  /** Whether the file is kept, for any service. */
  public boolean hasName(ProjectFile file) {
    return running.stream().anyMatch(each -> each.name().equals(file.name()));
  }
}

package dev.swarm.compose.local;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Operations on paths in a volume. A character is one byte. */
public final class VolumePaths {
  public static final String ROOT = "";

  private VolumePaths() {}

  public static String decode(ByteString path) {
    return path.toString(ISO_8859_1);
  }

  public static ByteString encode(String path) {
    return ByteString.copyFrom(path, ISO_8859_1);
  }

  /** Whether a path is one of the others, or below one. */
  static boolean isIn(String path, List<String> parents) {
    return longestMatch(path, parents) >= 0;
  }

  /** Returns the length of the innermost of {@code parents} that has the path, or -1. */
  static int longestMatch(String path, List<String> parents) {
    return parents.stream()
        .filter(parent -> parent.equals(ROOT) || (path + "/").startsWith(parent + "/"))
        .mapToInt(String::length)
        .max()
        .orElse(-1);
  }

  /** Returns the directories around a path, from the innermost to the root. */
  static List<String> parents(String path) {
    List<String> parents = new ArrayList<>();
    for (int end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
      parents.add(path.substring(0, end));
    }
    parents.add(ROOT);
    return parents;
  }

  static Set<String> parents(Collection<String> paths) {
    return paths.stream().flatMap(path -> parents(path).stream()).collect(Collectors.toSet());
  }

  /** Sorts paths, and omits the directories that another of them implies. */
  public static List<String> leaves(Collection<String> paths) {
    Set<String> parents = parents(paths);
    return paths.stream().filter(path -> !parents.contains(path)).sorted().toList();
  }

  /** Returns a local path with a node's separator, also on Windows. */
  public static String slashed(Path path) {
    return path.toString().replace(File.separatorChar, '/');
  }
}

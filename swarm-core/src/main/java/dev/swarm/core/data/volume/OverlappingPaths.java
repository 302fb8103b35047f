package dev.swarm.core.data.volume;

import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.TableIndex;
import dev.swarm.v1.HostPathState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the records of all projects for a path, and for the paths above and below it. */
final class OverlappingPaths {
  /**
   * A path with more components is indexed under its ancestor at this depth, which limits the size
   * of the indexes.
   */
  private static final int DEPTH_MAX = 8;

  private static final TableIndex<HostPath, String> BY_PATH =
      TableIndex.by(record -> ancestors(record.state().getPath()).getLast());

  private static final TableIndex<HostPath, String> BY_ANCESTOR =
      TableIndex.byEach(record -> ancestors(record.state().getPath()));

  private OverlappingPaths() {}

  /** Returns the records in unspecified order. */
  static Stream<HostPathState> of(Table<String, HostPath> records, HostPathMount mount) {
    List<String> ancestors = ancestors(mount.path());
    return Stream.concat(
            ancestors.subList(0, ancestors.size() - 1).stream()
                .flatMap(path -> records.in(BY_PATH, path)),
            records.in(BY_ANCESTOR, ancestors.getLast()))
        .map(HostPath::state)
        .filter(state -> mount.overlaps(state.getPath()));
  }

  /** Returns "/", "/a" and "/a/b" for "/a/b". */
  private static List<String> ancestors(String path) {
    List<String> ancestors = new ArrayList<>(List.of("/"));
    int end = 0;
    while (end < path.length() - 1 && ancestors.size() <= DEPTH_MAX) {
      int slash = path.indexOf('/', end + 1);
      end = slash < 0 ? path.length() : slash;
      ancestors.add(path.substring(0, end));
    }
    return ancestors;
  }
}

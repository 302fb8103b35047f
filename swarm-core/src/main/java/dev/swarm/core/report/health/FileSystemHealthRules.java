package dev.swarm.core.report.health;

import dev.swarm.core.data.volume.FileSystemWait;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reports each host path for whose file system a task waits. */
final class FileSystemHealthRules {
  private FileSystemHealthRules() {}

  static void check(Snapshot state, ProblemList problems) {
    FileSystemWait.all(state).stream()
        .collect(Collectors.groupingBy(FileSystemWait::path, TreeMap::new, Collectors.toList()))
        .values()
        .forEach(waits -> report(waits, state, problems));
  }

  private static void report(List<FileSystemWait> waits, Snapshot state, ProblemList problems) {
    FileSystemWait first = waits.getFirst();
    List<NodeId> nodes = waits.stream().map(FileSystemWait::node).distinct().toList();
    Finding finding =
        problems.add(
            ProblemKind.FILE_SYSTEM_MISSING,
            first.path(),
            "the file system of host path %s is no longer mounted at %s on node %s%s, so the tasks of %s wait"
                .formatted(
                    first.path(),
                    first.mountPoint(),
                    NodeNames.distinct(state, first.node()),
                    nodes.size() > 1 ? " (and on %d more)".formatted(nodes.size() - 1) : "",
                    waits.stream()
                        .map(FileSystemWait::service)
                        .distinct()
                        .collect(Collectors.joining(", "))),
            "mount it, or use the path without its earlier data with 'swarm volume resolve --keep %s %s'"
                .formatted(NodeNames.argument(state, first.node()), first.path()));
    nodes.forEach(finding::concernsNode);
    waits.forEach(wait -> finding.concernsService(wait.service()));
  }
}

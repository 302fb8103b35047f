package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.orchestration.move.VolumeGroup;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** The volumes and host paths on one node that belong together, because services share them. */
record DataGroup(List<String> volumes, List<PathCopy> paths) {
  /**
   * Returns the group of some volumes or host paths.
   *
   * @param candidates the paths that may be members
   */
  static DataGroup of(Snapshot state, List<String> names, NodeId node, List<PathCopy> candidates) {
    return of(state, names, node, candidates, VolumeGroup.finder(state, node));
  }

  /**
   * Like the other overload, with a {@linkplain VolumeGroup#finder finder} that the groups of one
   * node share for speed.
   */
  static DataGroup of(
      Snapshot state,
      List<String> names,
      NodeId node,
      List<PathCopy> candidates,
      Function<List<String>, VolumeGroup> finder) {
    List<PathCopy> here = candidates.stream().filter(copy -> copy.node().equals(node)).toList();
    return new Search(state, node, here, finder).from(names);
  }

  /** A breadth-first search, in which two members are neighbours if a service uses both. */
  private static final class Search {
    private final Snapshot state;
    private final NodeId node;
    private final List<PathCopy> candidates;
    private final Function<List<String>, VolumeGroup> finder;
    private final Set<String> volumes = new TreeSet<>();
    private final Set<PathCopy> paths = new LinkedHashSet<>();

    Search(
        Snapshot state,
        NodeId node,
        List<PathCopy> candidates,
        Function<List<String>, VolumeGroup> finder) {
      this.state = state;
      this.node = node;
      this.candidates = candidates;
      this.finder = finder;
    }

    DataGroup from(List<String> names) {
      Deque<String> open = new ArrayDeque<>(names);
      while (!open.isEmpty()) {
        List<String> neighbours =
            switch (TaskData.named(open.removeFirst())) {
              case TaskData.Volume(String name) -> addVolume(name);
              case TaskData.HostPath(String path) -> addPath(path);
            };
        open.addAll(neighbours);
      }
      return new DataGroup(List.copyOf(volumes), List.copyOf(paths));
    }

    /** Adds a volume with all volumes of its tasks, and returns the paths of their services. */
    private List<String> addVolume(String name) {
      if (volumes.contains(name)) {
        return List.of();
      }
      NodeVolume copy = Volumes.find(state, name, node).orElse(NodeVolume.of(name, node));
      List<String> group = finder.apply(BackupCoverage.withGlobalSiblings(state, copy)).volumes();
      volumes.addAll(group);
      return pathsOf(
          group.stream()
              .flatMap(volume -> Volumes.find(state, volume, node).stream())
              .flatMap(volume -> Volumes.services(state, volume).stream())
              .toList());
    }

    /** Adds a path, and returns the paths that overlap it and the other data of its services. */
    private List<String> addPath(String path) {
      List<String> neighbours = new ArrayList<>();
      for (PathCopy copy : candidates) {
        if (copy.path().equals(path) && paths.add(copy)) {
          neighbours.addAll(pathsOverlapping(path));
          neighbours.addAll(volumesOf(copy.services()));
          neighbours.addAll(pathsOf(copy.services()));
        }
      }
      return neighbours;
    }

    private List<String> pathsOverlapping(String path) {
      HostPathMount mount = new HostPathMount(path, true, false);
      return candidates.stream().map(PathCopy::path).filter(mount::overlaps).toList();
    }

    private List<String> volumesOf(Collection<Service> services) {
      return Volumes.on(state, node).stream()
          .filter(NodeVolume::isLatest)
          .filter(copy -> !Collections.disjoint(Volumes.services(state, copy), services))
          .map(NodeVolume::name)
          .toList();
    }

    private List<String> pathsOf(Collection<Service> services) {
      return candidates.stream()
          .filter(copy -> !Collections.disjoint(copy.services(), services))
          .map(PathCopy::path)
          .toList();
    }
  }

  Stream<String> names() {
    return Stream.concat(volumes.stream(), paths.stream().map(PathCopy::path));
  }
}

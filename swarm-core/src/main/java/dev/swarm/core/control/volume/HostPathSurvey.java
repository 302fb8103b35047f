package dev.swarm.core.control.volume;

import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathUse;
import dev.swarm.v1.HostPathsRequest;
import dev.swarm.v1.HostPathsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Chooses the nodes to ask about a project's host paths, and records their answers. */
public record HostPathSurvey(String stack, List<String> paths, List<NodeId> nodes) {
  /** A later survey records the answers that do not fit into one Raft entry. */
  private static final int ENTRY_BYTES_MAX = 128 << 10;

  /** How many paths that no service mounts are remembered. */
  private static final int UNUSED_MAX = 1000;

  private static final TableIndex<Service, String> SERVICES_BY_PATH_ID =
      TableIndex.byEach(service ->
          HostPathMount.of(service.spec()).stream()
              .map(mount ->
                  HostPath.idOf(StackLabel.of(service.spec().getAnnotations()), mount.path()))
              .toList());

  /** Asks all reachable nodes about all paths of a stack. */
  public static HostPathSurvey of(Snapshot snapshot, String stack) {
    List<String> paths =
        records(snapshot, stack)
            .services(snapshot.services())
            .flatMap(service -> HostPathMount.of(service.spec()).stream())
            .map(HostPathMount::path)
            .distinct()
            .limit(VolumeProtocol.HOST_PATHS_MAX)
            .toList();
    return new HostPathSurvey(stack, paths, readyNodes(snapshot));
  }

  /** Asks for the answers that are missing, and again for those that keep a task waiting. */
  public static List<HostPathSurvey> due(Snapshot snapshot) {
    return due(snapshot, snapshot.services().groups(Indexes.HOST_PATH_USERS), Set.of());
  }

  /** Like {@link #due(Snapshot)}, but only for these stacks, and for these nodes in all stacks. */
  public static List<HostPathSurvey> due(
      Snapshot snapshot, Collection<String> stacks, Set<NodeId> nodes) {
    List<NodeId> all = stacks.isEmpty() ? List.of() : readyNodes(snapshot);
    List<NodeId> some =
        nodes.stream()
            .filter(id -> snapshot.nodes().find(id).filter(Node::isReady).isPresent())
            .toList();
    return (some.isEmpty() ? stacks : snapshot.services().groups(Indexes.HOST_PATH_USERS))
        .stream()
            .sorted()
            .flatMap(stack -> dueIn(snapshot, stack, stacks.contains(stack) ? all : some).stream())
            .toList();
  }

  private static List<HostPathSurvey> dueIn(Snapshot snapshot, String stack, List<NodeId> ready) {
    HostPaths records = records(snapshot, stack);
    Set<String> paths = new TreeSet<>();
    Set<NodeId> nodes = new TreeSet<>();
    for (Service service : snapshot.services().in(Indexes.HOST_PATH_USERS, stack).toList()) {
      for (HostPathMount mount : new HostPathRule(snapshot, service).mounts()) {
        HostPathState state = records.get(mount.path());
        boolean again = snapshot.waiting().contains(service.id()) && records.uses(mount).isEmpty();
        List<NodeId> asked =
            ready.stream().filter(node -> again || !state.containsContents(node.value())).toList();
        if (!asked.isEmpty()) {
          paths.add(mount.path());
          nodes.addAll(asked);
        }
      }
    }
    List<HostPathSurvey> surveys = new ArrayList<>();
    List<String> all = List.copyOf(paths);
    for (int from = 0; from < all.size(); from += VolumeProtocol.HOST_PATHS_MAX) {
      int to = Math.min(all.size(), from + VolumeProtocol.HOST_PATHS_MAX);
      surveys.add(new HostPathSurvey(stack, all.subList(from, to), List.copyOf(nodes)));
    }
    return surveys;
  }

  static List<NodeId> readyNodes(Snapshot snapshot) {
    return snapshot.nodes().stream().filter(Node::isReady).map(Node::id).sorted().toList();
  }

  private static HostPaths records(Snapshot snapshot, String stack) {
    return new HostPaths(snapshot.table(StoredKinds.HOST_PATHS), stack);
  }

  public HostPathsRequest request() {
    return HostPathsRequest.newBuilder().addAllPaths(paths).build();
  }

  /** Records the answers. A node that cannot check paths has an empty answer. */
  public Decision<Boolean> record(Map<NodeId, HostPathsResponse> answers) {
    return (draft, context) ->
        Verdict.accept(changes(draft, answers, UnaryOperator.identity()), snapshot -> true);
  }

  /**
   * Returns the changes that store the answers, after {@code edit} has seen each of the project's
   * records.
   */
  public List<Change> changes(
      Snapshot snapshot,
      Map<NodeId, HostPathsResponse> answers,
      UnaryOperator<HostPathState> edit) {
    HostPaths records = records(snapshot, stack);
    List<Change> changes = new ArrayList<>();
    int bytes = 0;
    for (String path :
        Stream.concat(paths.stream(), records.all().map(HostPathState::getPath))
            .distinct()
            .toList()) {
      HostPathState state = edit.apply(withAnswers(snapshot, records.get(path), answers));
      Optional<Change> put = records.put(state);
      if (put.isPresent() && bytes < ENTRY_BYTES_MAX) {
        changes.add(put.get());
        bytes += state.getSerializedSize();
      }
    }
    changes.addAll(forgetOldestUnused(snapshot));
    return changes;
  }

  /** Returns a record with the answers about its path. */
  public HostPathState withAnswers(
      Snapshot snapshot, HostPathState old, Map<NodeId, HostPathsResponse> answers) {
    int index = paths.indexOf(old.getPath());
    if (index < 0) {
      return old;
    }
    Map<String, HostPathContent> contents = new TreeMap<>(old.getContentsMap());
    answers.forEach((node, answer) -> {
      boolean valid =
          answer.getContentsCount() == paths.size()
              && answer.getContents(index) != HostPathContent.UNRECOGNIZED;
      contents.put(
          node.value(), valid ? answer.getContents(index) : HostPathContent.PATH_UNCHECKED);
    });
    contents.keySet().removeIf(node -> !snapshot.nodes().contains(new NodeId(node)));

    return old.toBuilder()
        .clearContents()
        .putAllContents(contents)
        .clearStaleNodes()
        .addAllStaleNodes(staleNodes(old, contents, answers.keySet()))
        .build();
  }

  /**
   * Returns the nodes whose files in the path are outdated. A node becomes stale if it has files,
   * such as a manual backup, while the project's data is on another node.
   */
  private static List<String> staleNodes(
      HostPathState old, Map<String, HostPathContent> contents, Set<NodeId> answered) {
    List<String> homes = old.getUsesList().stream().map(HostPathUse::getNodeId).toList();
    Predicate<String> hasData =
        node ->
            answered.contains(new NodeId(node)) && contents.get(node) == HostPathContent.PATH_DATA;
    boolean homeHasData = homes.stream().anyMatch(hasData);
    return contents.keySet().stream()
        .filter(node ->
            old.getStaleNodesList().contains(node)
                || (homeHasData && hasData.test(node) && !homes.contains(node)))
        .toList();
  }

  private List<Change> forgetOldestUnused(Snapshot snapshot) {
    Table<String, HostPath> table = snapshot.table(StoredKinds.HOST_PATHS);
    Collection<String> used = snapshot.services().groups(SERVICES_BY_PATH_ID);
    if (table.size() <= used.size() + UNUSED_MAX) {
      return List.of();
    }
    Set<String> surveyed = new HashSet<>();
    paths.forEach(path -> surveyed.add(HostPath.idOf(stack, path)));
    return table.stream()
        .filter(path -> !used.contains(path.id()) && !surveyed.contains(path.id()))
        .sorted(
            Comparator.comparingLong((HostPath path) -> -path.meta().version())
                .thenComparing(HostPath::id))
        .skip(UNUSED_MAX)
        .limit(VolumeProtocol.HOST_PATHS_MAX)
        .<Change>map(path -> new Change.Remove(StoredKinds.HOST_PATHS, path.id()))
        .toList();
  }
}

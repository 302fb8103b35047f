package dev.swarm.core.progress;

import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.core.model.DeclaredService;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.TableIndex;
import dev.swarm.v1.DeclarationSet;
import dev.swarm.v1.VersionDeclaration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The nodes whose application versions decide which of a service's declarations is in effect. */
public final class LiveCopies {
  private static final int NAMED_MAX = 3;

  private static final TableIndex<DeclaredService, String> BY_RUNTIME =
      TableIndex.byEach(service -> runtimes(service.declarations()));

  private final List<Node> nodes;
  private final NavigableSet<Long> versions = new TreeSet<>();

  /** A node without a version counts only if it can run the service's embedded tasks. */
  public LiveCopies(Snapshot state, DeclarationSet declared) {
    List<String> runtimes = runtimes(declared);
    nodes =
        state.nodes().stream()
            .filter(LiveCopies::isLive)
            .filter(node ->
                versionOf(node) != ApplicationVersion.NONE
                    || runtimes.stream().anyMatch(node::supportsRuntime))
            .toList();
    if (declared.getDeclarationsList().stream()
        .allMatch(each -> each.getVersion() == ApplicationVersion.NONE)) {
      // No version of the application claims this service.
      versions.add(ApplicationVersion.NONE);
    } else if (declared.getLastWithoutVersion() && !anyHasVersion(state)) {
      // A rollback to such a build has ended. A copy that is only down keeps its version.
      versions.add(ApplicationVersion.NONE);
    } else {
      nodes.forEach(node -> versions.add(versionOf(node)));
    }
  }

  private static List<String> runtimes(DeclarationSet declared) {
    return declared.getDeclarationsList().stream()
        .map(VersionDeclaration::getSpec)
        .filter(EmbeddedService::isEmbedded)
        .map(spec -> spec.getTask().getGeneric().getKind().toLowerCase(Locale.ROOT))
        .toList();
  }

  /** Returns the declared services for which the node counts while it is live. */
  public static Stream<DeclaredService> concerning(
      Table<String, DeclaredService> declared, Node node) {
    return versionOf(node) != ApplicationVersion.NONE
        ? declared.stream()
        : declared.groups(BY_RUNTIME).stream()
            .filter(node::supportsRuntime)
            .flatMap(runtime -> declared.in(BY_RUNTIME, runtime));
  }

  /** Whether a live node has such a version. */
  public static boolean anyHas(Snapshot state, LongPredicate version) {
    return state.nodes().stream().anyMatch(node -> isLive(node) && version.test(versionOf(node)));
  }

  private static boolean anyHasVersion(Snapshot state) {
    return state.nodes().stream().anyMatch(node -> versionOf(node) != ApplicationVersion.NONE);
  }

  public NavigableSet<Long> versions() {
    return Collections.unmodifiableNavigableSet(versions);
  }

  public boolean agree() {
    return versions.size() == 1;
  }

  /** Returns when the last of these copies connected or lost its connection. */
  public Instant changedAt() {
    return nodes.stream()
        .map(node -> node.status().since())
        .max(Comparator.naturalOrder())
        .orElse(Instant.EPOCH);
  }

  /** Returns a text such as "version 1 on a, b; version 2 on c". */
  public String describe() {
    return nodes.isEmpty()
        ? "no version, and the nodes with a version are down"
        : versions.stream().map(this::describe).collect(Collectors.joining("; "));
  }

  private String describe(long version) {
    List<String> names =
        nodes.stream()
            .filter(node -> versionOf(node) == version)
            .map(Node::hostname)
            .sorted()
            .toList();
    return "%s on %s%s"
        .formatted(
            version == ApplicationVersion.NONE ? "no version" : "version " + version,
            names.stream().limit(NAMED_MAX).collect(Collectors.joining(", ")),
            names.size() > NAMED_MAX ? " and %d more".formatted(names.size() - NAMED_MAX) : "");
  }

  /** A copy that has stopped may return with another version, or as another node. */
  private static boolean isLive(Node node) {
    return !node.isDown() && !node.isOnBreak();
  }

  private static long versionOf(Node node) {
    return ApplicationVersion.of(node.description());
  }
}

package dev.swarm.core.data.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.store.Snapshot;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The nodes that a task's host paths allow. */
public record HostPathLimits(List<Limit> limits) {
  public static final HostPathLimits NONE = new HostPathLimits(List.of());

  private static final int NAMES_MAX = 5;

  /** How a path relates to the nodes of its limit. */
  public enum Kind {
    /** The data is on these nodes. A task waits unless there is exactly one. */
    ON,
    /** The task waits until these nodes have reported what they have. */
    UNANSWERED,
    /** The task may run on any node but these, which lack the path. */
    NOT_ON,
    /** All nodes that meet the constraints lack the read-only path. */
    NOWHERE
  }

  /**
   * The nodes that one path allows. If {@code ofProject}, the path belongs to a Compose project,
   * whose services no drain or timeout releases from their paths.
   */
  public record Limit(HostPathMount mount, Kind kind, List<NodeId> nodes, boolean ofProject) {
    Limit(HostPathMount mount, Kind kind, List<NodeId> nodes) {
      this(mount, kind, nodes, true);
    }

    /** Returns the text to append to a problem of the path's node. */
    public String remedy(Snapshot snapshot, Service service, Node node) {
      return ofProject
          ? VolumeRemedy.RECOVER_PATH_NODE.suffix()
          : VolumeRemedy.COPY_PATH.suffix(VolumeRemedy.leaveData(snapshot, service, node));
    }

    public boolean allows(NodeId node) {
      return switch (kind) {
        case ON -> nodes.contains(node);
        case NOT_ON -> !nodes.contains(node);
        case UNANSWERED, NOWHERE -> false;
      };
    }

    /** Returns the nodes with the task's data. */
    public List<NodeId> homes() {
      return kind == Kind.ON ? nodes : List.of();
    }

    /** Returns, for example, {@code a, which has host path /srv}. */
    public String describe(Snapshot snapshot) {
      return names(snapshot) + ", which has host path " + mount.path();
    }

    private String names(Snapshot snapshot) {
      return nodes.stream()
          .map(snapshot::nodeName)
          .sorted()
          .limit(NAMES_MAX)
          .collect(Collectors.joining(" or ", "", nodes.size() > NAMES_MAX ? " or others" : ""));
    }

    private Optional<String> obstacle(Snapshot snapshot) {
      String path = mount.path();

      return switch (kind) {
        case NOT_ON -> Optional.empty();
        case NOWHERE ->
            Optional.of(
                "%s, where read-only host path %s does not exist".formatted(names(snapshot), path)
                    + VolumeRemedy.CREATE_PATH.suffix());
        case UNANSWERED ->
            Optional.of(
                "%s, which has not reported whether it has data in host path %s"
                        .formatted(names(snapshot), path)
                    + VolumeRemedy.REACH_PATH_NODE.suffix());
        case ON -> {
          if (nodes.size() > 1) {
            yield Optional.of(
                "%s, which each have data in host path %s".formatted(names(snapshot), path)
                    + VolumeRemedy.CHOOSE_PATH_NODE.suffix(path));
          }
          String remedy =
              ofProject
                  ? VolumeRemedy.RESTORE_PATH.suffix()
                  : VolumeRemedy.REPLACE_PATH.suffix(path);
          yield snapshot.nodes().contains(nodes.getFirst())
              ? Optional.empty()
              : Optional.of(describe(snapshot) + " but was removed" + remedy);
        }
      };
    }
  }

  public boolean allows(NodeId node) {
    return limits.stream().allMatch(limit -> limit.allows(node));
  }

  /** Returns the first path that ties the task to its data. */
  public Optional<Limit> home() {
    return limits.stream().filter(limit -> limit.kind() == Kind.ON).findFirst();
  }

  /**
   * Whether the task writes a path that has no node yet. The node that the task is assigned to then
   * becomes that path's node.
   */
  public boolean choosesNode() {
    return limits.stream().anyMatch(limit -> limit.mount().writes() && limit.kind() != Kind.ON);
  }

  /** Returns why the paths allow no node, and the remedy. The text follows "waiting for node". */
  public Optional<String> obstacle(Snapshot snapshot) {
    for (Limit limit : limits) {
      Optional<String> obstacle = limit.obstacle(snapshot);
      if (obstacle.isPresent()) {
        return obstacle;
      }
    }
    return home().flatMap(home -> conflict(snapshot, home));
  }

  /** Describes the first path that does not allow the node of {@code home}. */
  private Optional<String> conflict(Snapshot snapshot, Limit home) {
    for (Limit other : limits) {
      if (other.allows(home.nodes().getFirst())) {
        continue;
      }
      String problem =
          other.kind() == Kind.ON
              ? ", and node " + other.describe(snapshot) + VolumeRemedy.UNITE_PATHS.suffix()
              : " but lacks host path " + other.mount().path() + VolumeRemedy.CREATE_PATH.suffix();
      return Optional.of(home.describe(snapshot) + problem);
    }
    return Optional.empty();
  }
}

package dev.swarm.core.data.volume;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import java.util.Optional;

/** The purposes of a volume's copy, and the only place that decides whether its data suits one. */
public enum CopyUse {
  /** A task starts on the copy. The scheduler decides whether that may be an older copy. */
  START,
  /** A task that has started keeps running. */
  RUN,
  MOVE,
  BACK_UP,
  /** The operator takes the files, which may also rescue those of an older copy. */
  EXPORT,
  /** A deploy writes a project's edited files. */
  EDIT,
  /** The operator makes it the current copy, with whatever data it has. */
  KEEP;

  /** Returns why the copy does not suit this purpose. A copy without a record counts as current. */
  public Optional<String> obstacle(Snapshot snapshot, String name, NodeId node) {
    Optional<String> install = UnfinishedInstalls.obstacle(snapshot, name, node);
    if (install.isPresent() && this != KEEP) {
      return install;
    }
    return Volumes.find(snapshot, name, node)
        .filter(copy -> !accepts(snapshot, copy))
        .map(copy -> describe(snapshot, copy));
  }

  private boolean accepts(Snapshot snapshot, NodeVolume copy) {
    State state = copy.state();
    return switch (this) {
      case START -> state != State.INCOMPLETE && state != State.MISSING;
      case RUN, KEEP -> state != State.INCOMPLETE;
      // A move makes its destination current.
      case MOVE ->
          state == State.CURRENT
              || (state == State.FOUND && !UniqueWrites.isContested(snapshot, copy));
      case BACK_UP -> state == State.CURRENT || state == State.FOUND;
      case EXPORT -> true;
      case EDIT ->
          copy.isLatest()
              || Volumes.named(snapshot, copy.name()).stream().noneMatch(NodeVolume::isLatest);
    };
  }

  private static String describe(Snapshot snapshot, NodeVolume copy) {
    String name = copy.name();
    String node = NodeNames.argument(snapshot, copy.node());
    return switch (copy.state()) {
      case INCOMPLETE ->
          "the copy of volume %s is incomplete".formatted(name)
              + VolumeRemedy.FINISH_COPY.suffix(name, node);
      case MISSING ->
          isUnreported(snapshot, copy)
              ? "the copy of volume %s cannot be verified without the Swarm daemon".formatted(name)
                  + VolumeRemedy.ACCEPT_COPY.suffix(name, node)
              : "the copy of volume %s is gone or superseded".formatted(name)
                  + VolumeRemedy.RECOVER_COPY.suffix(name, node);
      case FOUND ->
          "the copy of volume %s conflicts with another".formatted(name)
              + VolumeRemedy.CHOOSE_COPY.suffix(name);
      case CURRENT, LEFT_BEHIND -> "this is not the current copy of volume " + name;
    };
  }

  /** A Docker Engine node reports no volumes, so it may have the data that a restore missed. */
  private static boolean isUnreported(Snapshot snapshot, NodeVolume copy) {
    return copy.mark().getDataId() == 0
        && snapshot.nodes().find(copy.node()).filter(node -> !node.runsDaemon()).isPresent();
  }
}

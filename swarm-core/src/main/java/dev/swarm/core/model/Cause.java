package dev.swarm.core.model;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.Function;

/**
 * The reason for a controller's action, such as creating or shutting down a task. It is stored
 * compactly with the task and is mostly for display. Failover, and the return of a drained task to
 * its local volume, depend on it.
 */
public sealed interface Cause {
  /**
   * Describes the cause for users. The key fact comes first, because clients show 30 characters.
   *
   * @param nodeName maps a node ID to its display name
   */
  String words(Function<NodeId, String> nodeName);

  /**
   * Whether the task's node or engine failed, or its node was removed. Users see such a cause as
   * the task's error.
   */
  default boolean isTrouble() {
    return false;
  }

  /**
   * Reasons for a controller's action that carry no data, such as a failed health check or a
   * removed service.
   */
  enum Plain implements Cause {
    /** Unknown, for example because an older version created the task. */
    NONE(""),
    ASKED_FOR("required by the service"),
    COMPLETED("completed"),
    UNHEALTHY("health check failed"),
    REJECTED("the node could not start the task, or lost it"),
    STOPPED("the task was stopped on its node"),
    ORPHANED("orphaned: the task's node is gone"),
    SERVICE_REMOVED("the service was removed"),
    NEW_RUN("a new run of the job started"),
    RUN_ENDED("the job's run was replaced or reached its time limit"),
    SCHEDULED("a scheduled job's run began or ended"),
    SUPERSEDED("left over from an update that was interrupted"),
    OUTGROWN("the node no longer has the resources that the task reserves"),
    CALLED_OFF("the task was cancelled before it started"),
    LET_GO("the task was marked for removal"),
    LEFT_BEHIND("the container attached to the network has stopped, or its node is gone"),
    DUE("the previous task has stopped and the restart delay has elapsed"),
    FITS("the node meets the task's requirements"),
    FITS_NOWHERE("no suitable node"),
    UPDATE_GOES_ON("the service's tasks changed state"),
    NETWORKS_CHANGED("the networks used by the node's tasks changed"),
    KEYS_AGED("gossip key rotation is due"),
    REBALANCED("rebalanced"),
    RESTARTED("restart requested"),
    MOVE_CANCELLED("the move or restart was cancelled"),
    VOLUME_CHANGED("its volume is being moved or replaced"),
    NODE_RETURNED("not needed: the original task's node returned"),
    FOLLOWS_OWNER("follows its owner's task"),
    NO_ROOM_FOR_BOTH("stopped first: no node has room for the old and the new task");

    private final String words;

    Plain(String words) {
      this.words = words;
    }

    @Override
    public String words(Function<NodeId, String> nodeName) {
      return words;
    }
  }

  /** The task's node is Down. */
  record NodeDown(NodeId node, Instant since) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return TaskPhrase.NODE_DOWN_SINCE.text(at(since) + ": " + nodeName.apply(node));
    }

    @Override
    public boolean isTrouble() {
      return true;
    }
  }

  /**
   * The task's node went Down together with many others and did not return while rescheduling was
   * delayed for them.
   */
  record MassFailure(NodeId node, Instant since) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return TaskPhrase.NODE_DOWN_SINCE.text(at(since) + ": " + nodeName.apply(node))
          + ", together with several other nodes; the node did not return within the grace period";
    }

    @Override
    public boolean isTrouble() {
      return true;
    }
  }

  /** The container engine of the task's node does not respond. */
  record EngineDown(NodeId node, Instant since) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return TaskPhrase.ENGINE_DOWN_SINCE.text(at(since) + ": " + nodeName.apply(node));
    }

    @Override
    public boolean isTrouble() {
      return true;
    }
  }

  /** The task's node was removed from the cluster. */
  record NodeRemoved(NodeId node) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return TaskPhrase.NODE_REMOVED.text(nodeName.apply(node));
    }

    @Override
    public boolean isTrouble() {
      return true;
    }
  }

  /** The task's node is being drained. */
  record Drained(NodeId node) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return "node drained: " + nodeName.apply(node);
    }
  }

  /** The task was still on a draining node when the drain's deadline passed. */
  record DrainDeadline(NodeId node) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return "drain deadline passed: " + nodeName.apply(node);
    }
  }

  /** The task's node no longer meets a placement constraint. */
  record ConstraintUnmet(NodeId node, String constraint) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return "constraint no longer met: " + constraint + " on node " + nodeName.apply(node);
    }
  }

  /** The task failed with this exit code. */
  record Exited(int code) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return TaskPhrase.EXITED.text(code);
    }
  }

  /** The service's spec was updated. */
  record SpecChanged(long version) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return "spec changed to version " + version;
    }
  }

  /** The service was rolled back to its previous spec. */
  record RolledBack(long version) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return "rolled back; the spec is now version " + version;
    }
  }

  /** The service was scaled down. */
  record ScaledDown(int replicas) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return "scaled down to " + replicas;
    }
  }

  /**
   * The task is deleted because its replica has more tasks on record than the task history limit
   * allows.
   */
  record HistoryFull(long limit) implements Cause {
    @Override
    public String words(Function<NodeId, String> nodeName) {
      return "beyond the task history limit of " + limit;
    }
  }

  private static String at(Instant time) {
    return DateTimeFormatter.ofPattern("HH:mm:ss 'UTC on' yyyy-MM-dd", Locale.ROOT)
        .format(time.atOffset(ZoneOffset.UTC));
  }
}

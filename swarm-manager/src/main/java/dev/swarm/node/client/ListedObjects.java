package dev.swarm.node.client;

import com.google.protobuf.Message;
import dev.swarm.core.control.ListFilters;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Relates the stored objects in events to the objects that a listing returns. */
final class ListedObjects {
  private ListedObjects() {}

  /** Whether a listing adds fields, such as a node's Raft status or the reason why a task waits. */
  static boolean hasDerivedFields(Message stored) {
    return stored instanceof Node || stored instanceof Task;
  }

  /** Whether both are absent, or differ at most in derived fields. */
  static boolean isSameVersion(@Nullable Message one, @Nullable Message other) {
    if (one instanceof Node node && other instanceof Node otherNode) {
      return node.getMeta().equals(otherNode.getMeta());
    }
    if (one instanceof Task task && other instanceof Task otherTask) {
      return task.getMeta().equals(otherTask.getMeta());
    }
    return Objects.equals(one, other);
  }

  /** Keeps a manager's listed Raft status, which its events lack. */
  @SuppressWarnings("unchecked") // T is Node
  static <T extends Message> T withRaftStatusOf(@Nullable T listed, T stored) {
    return listed instanceof Node old && old.hasManagerStatus() && stored instanceof Node node
        ? (T) node.toBuilder().setManagerStatus(old.getManagerStatus()).build()
        : stored;
  }

  static boolean isListed(Message stored, Map<String, String> labels) {
    return switch (stored) {
      case Service it -> has(it.getSpec().getAnnotations(), labels);
      case Task it -> has(it.getServiceAnnotations(), labels);
      case Node it -> has(it.getSpec().getAnnotations(), labels);
      case Network it -> has(it.getSpec().getAnnotations(), labels);
      case Secret it ->
          !it.getInternal()
              && !it.getDataVersion().getSuperseded()
              && has(it.getSpec().getAnnotations(), labels);
      case Config it ->
          !it.getDataVersion().getSuperseded() && has(it.getSpec().getAnnotations(), labels);
      default -> throw new IllegalArgumentException("cannot watch a " + stored.getClass());
    };
  }

  private static boolean has(Annotations annotations, Map<String, String> labels) {
    return ListFilters.labels(labels, annotations.getLabelsMap());
  }
}

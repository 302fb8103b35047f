package dev.swarm.core.model;

import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.PluginDescription;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A problem that a node reports about itself.
 *
 * <p>The problem is encoded as a fake plugin in the node's description, so that managers of any
 * version store it. The node registers again whenever its description changes, so {@code detail}
 * must not contain values that change often.
 *
 * @param detail the affected object or the cause; cut to one line of at most 300 characters
 */
public record NodeCondition(Kind kind, String detail) {
  /** The most conditions that a node reports, and that are read from a description. */
  public static final int COUNT_MAX = 32;

  private static final int DETAIL_LENGTH_MAX = 300;

  /**
   * The kinds of problem that a node can report, such as low disk space. The constant names are
   * part of the wire format.
   */
  public enum Kind {
    /** An overlay network exists in the engine as an old-style bridge. The detail is its name. */
    LEGACY_NETWORK,
    /**
     * The node cannot apply its network state to the kernel, so it gets no new overlay tasks. The
     * detail is the error.
     */
    NETWORK_FAILED,
    /** The engine is low on disk space. The detail is the directory on the affected filesystem. */
    LOW_DISK,
    /** The machine has lost its advertise or data path address. The detail is that address. */
    ADDRESS_GONE,
    /** A TLS file of the daemon expires soon, or has expired. The detail has the path and date. */
    SERVER_CERTIFICATE_EXPIRING,
    /** A call of an application's reconciler does not return. The detail names its objects. */
    RECONCILER_BLOCKED,
    /** An application's reconciler keeps throwing for a key. The detail names its objects. */
    RECONCILER_FAILING,
    /** The last call of a versioned application's role listener threw. */
    ROLE_LISTENER_FAILING,
    /** A container that is no task can write a task's data. The detail names both, and the data. */
    OTHER_WRITER,
    /** The node uses an address that its machine never had, as behind NAT. That is the detail. */
    ADDRESS_NOT_LOCAL,
    /** An embedded task's thread still runs long after its interrupt. The detail is its name. */
    TASK_IGNORES_STOP,
    /** A task's container is paused, but not by a backup. The detail is its service's name. */
    TASK_PAUSED;

    private final String pluginType =
        "Condition/" + name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Whether a node reports this kind of problem in the plugin list of its engine description. */
    public boolean isReportedBy(EngineDescription engine) {
      for (PluginDescription plugin : engine.getPluginsList()) {
        if (pluginType.equals(plugin.getType())) {
          return true;
        }
      }
      return false;
    }
  }

  public NodeCondition {
    detail =
        detail
            .strip()
            .codePoints()
            .limit(DETAIL_LENGTH_MAX)
            .map(point -> Character.isISOControl(point) ? ' ' : point)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();
  }

  /**
   * Decodes the problems that a node reports in its engine's plugin list. Unknown kinds are
   * skipped.
   */
  public static List<NodeCondition> of(EngineDescription engine) {
    return engine.getPluginsList().stream()
        .flatMap(plugin -> parse(plugin).stream())
        .limit(COUNT_MAX)
        .toList();
  }

  private static Optional<NodeCondition> parse(PluginDescription plugin) {
    return Arrays.stream(Kind.values())
        .filter(kind -> kind.pluginType.equals(plugin.getType()))
        .findFirst()
        .map(kind -> new NodeCondition(kind, plugin.getName()));
  }

  /**
   * Encodes this problem report as a pseudo-plugin, to be listed in the node's engine description.
   */
  public PluginDescription toPlugin() {
    return PluginDescription.newBuilder().setType(kind.pluginType).setName(detail).build();
  }
}

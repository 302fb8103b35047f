package dev.swarm.core.install.setup;

import java.util.List;
import java.util.Set;

/**
 * The result of inspecting a host.
 *
 * @param name the host's name in the user's command
 */
public record HostFacts(
    String name,
    String hostname,
    Software software,
    Engine engine,
    Daemon daemon,
    HostNetwork network) {
  /**
   * The operating system.
   *
   * @param formats the archives that the host can install
   * @param missingPackages the Debian packages of the required programs that the host lacks
   * @param disks the file systems that an installation writes to
   */
  public record Software(
      HostPlatform platform,
      Set<Distribution.Format> formats,
      boolean hasApt,
      List<String> missingPackages,
      List<HostDisk> disks) {}

  /**
   * Docker Engine.
   *
   * @param swarmState its {@code LocalNodeState}; "stopped" if it does not respond; empty if the
   *     host has no Docker CLI
   */
  public record Engine(String swarmState, List<String> composeProjects) {}

  /**
   * The Swarm daemon.
   *
   * @param version empty if Swarm is not installed
   * @param nodeId empty if the host is not a node
   */
  public record Daemon(State state, String version, String nodeId) {}

  /** The state of Swarm on a host. */
  public enum State {
    ABSENT,
    /** The host has files of Swarm, but no working {@code swarm} command. */
    REMNANTS,
    /** Installed, not running, and without data. */
    UNUSED,
    /** Not running, with data that may be a node's. */
    STOPPED,
    INACTIVE,
    LOCKED,
    /** In a swarm or joining one, but not a running manager. */
    MEMBER,
    MANAGER
  }

  /** Whether the host is certain to be in no swarm. */
  boolean isFree() {
    return Set.of(State.ABSENT, State.UNUSED, State.INACTIVE).contains(daemon.state);
  }
}

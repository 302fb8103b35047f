package dev.swarm.core.install.setup;

import dev.swarm.core.api.DataPathEncryption;
import java.util.List;
import java.util.Optional;

/** The nodes and the setting of an existing swarm; none if the swarm must be created. */
public record SwarmFacts(List<Member> members, Optional<DataPathEncryption> encryption) {
  public static final SwarmFacts NONE = new SwarmFacts(List.of(), Optional.empty());

  /**
   * A node.
   *
   * @param version empty if the node does not report its version of Swarm
   * @param managerIp empty for a worker
   * @param lastHost where the node last ran
   */
  public record Member(
      String id,
      String hostname,
      String version,
      boolean ready,
      String managerIp,
      LastHost lastHost) {
    public boolean isManager() {
      return !managerIp.isEmpty();
    }
  }

  /**
   * What is known about a node's host.
   *
   * @param name the {@link HostFacts#name} of the node's stored login; empty if there is none
   * @param volumes the volumes and saved host paths on the host's own disk; read only for a node
   *     that is not ready
   */
  public record LastHost(String name, String ip, List<String> volumes) {}

  public boolean exists() {
    return !members.isEmpty();
  }

  public Optional<Member> member(String nodeId) {
    return members.stream().filter(member -> member.id.equals(nodeId)).findFirst();
  }

  List<Member> managers() {
    return members.stream().filter(Member::isManager).toList();
  }

  /** Returns the versions that a new node may have. An upgrade makes them two. */
  List<String> versions() {
    return managers().stream()
        .filter(manager -> manager.ready && !manager.version.isEmpty())
        .map(Member::version)
        .distinct()
        .toList();
  }
}

package dev.swarm.core.setup;

import java.util.List;
import java.util.Optional;

/** The nodes of an existing swarm; none if the swarm must be created. */
public record SwarmFacts(List<Member> members) {
  public static final SwarmFacts NONE = new SwarmFacts(List.of());

  /**
   * A node.
   *
   * @param version empty if the node does not report its version of Swarm
   * @param managerIp empty for a worker
   */
  public record Member(
      String id, String hostname, String version, boolean ready, String managerIp) {
    boolean isManager() {
      return !managerIp.isEmpty();
    }
  }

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

package dev.swarm.core.loop.adopt;

import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Extension;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Resource;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.Volume;
import java.util.List;

/**
 * The cluster state of a Docker manager after the last entry of its Raft log. It contains all
 * secrets and keys, which {@link #toString} omits.
 *
 * @param nodeId the node ID of the manager that stored this state
 * @param members the members of the Raft group
 * @param lastIndex the index of the last Raft entry
 */
public record DockerState(
    String nodeId,
    List<Member> members,
    long lastIndex,
    Cluster cluster,
    List<Node> nodes,
    List<Service> services,
    List<Task> tasks,
    List<Network> networks,
    List<Secret> secrets,
    List<Config> configs,
    List<Volume> volumes,
    List<Resource> resources,
    List<Extension> extensions) {

  /**
   * A member of the Raft group.
   *
   * @param address the {@code host:port} at which nodes reach the manager
   */
  public record Member(long raftId, String nodeId, String address) {}

  public DockerState {
    members = List.copyOf(members);
    nodes = List.copyOf(nodes);
    services = List.copyOf(services);
    tasks = List.copyOf(tasks);
    networks = List.copyOf(networks);
    secrets = List.copyOf(secrets);
    configs = List.copyOf(configs);
    volumes = List.copyOf(volumes);
    resources = List.copyOf(resources);
    extensions = List.copyOf(extensions);
  }

  /** Returns this manager's address in the Raft group; empty if it is not a member. */
  public String ownAddress() {
    return members.stream()
        .filter(member -> member.nodeId().equals(nodeId))
        .map(Member::address)
        .findFirst()
        .orElse("");
  }

  @Override
  public String toString() {
    return "DockerState[cluster=%s, node=%s, lastIndex=%d]"
        .formatted(cluster.getId(), nodeId, lastIndex);
  }
}

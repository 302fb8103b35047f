package dev.swarm.core.loop.adopt;

import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import dev.swarm.core.model.AnonymousData;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The observed state of a swarm and its machines, during {@code swarm adopt --cluster}.
 *
 * @param hosts by {@link Machine#id}; lacks the machines that cannot be reached
 * @param nodes empty if no manager responds
 * @param tasks by service ID, the tasks that are {@link #isCurrent current}
 * @param drained the IDs of the nodes whose drain is complete
 */
public record ClusterFacts(
    Map<String, Host> hosts,
    List<Node> nodes,
    List<Service> services,
    Map<String, List<Task>> tasks,
    Set<String> drained) {

  /** The state of a machine's Docker Engine. */
  public enum Engine {
    STOPPED,
    /** Outside any Docker swarm. */
    INACTIVE,
    /** A worker, or a node that is joining or has failed. */
    MEMBER,
    MANAGER
  }

  /** The phase of one machine's adoption, as its Swarm daemon reports it. */
  public enum Phase {
    NONE,
    INTERRUPTED,
    WAITING,
    ADOPTED,
    LEFT,
    REVERTING,
    FINISHING,
    FINISHED
  }

  /**
   * The state of one machine.
   *
   * @param nodeId the machine's node ID under either daemon; empty if it has none
   * @param locked whether either daemon waits for the unlock key
   * @param daemonIsMember whether the Swarm daemon is in a swarm
   * @param tasks the IDs of the tasks that have a running container
   * @param anonymousData the anonymous volumes that its tasks have written
   */
  public record Host(
      String nodeId,
      Engine engine,
      String engineVersion,
      Phase phase,
      boolean locked,
      boolean daemonIsMember,
      Set<String> tasks,
      List<AnonymousData> anonymousData) {
    public boolean isConverted() {
      return phase == Phase.WAITING || phase == Phase.ADOPTED || isFinished();
    }

    boolean isFinished() {
      return phase == Phase.FINISHING || phase == Phase.FINISHED;
    }
  }

  /** Whether a task should run, and has not ended. A job's desired state is complete. */
  public static boolean isCurrent(Task task) {
    return task.getDesiredStateValue() <= TaskState.COMPLETE_VALUE
        && task.getStatus().getStateValue() <= TaskState.RUNNING_VALUE;
  }

  public Optional<Host> host(Machine machine) {
    return Optional.ofNullable(hosts.get(machine.id()));
  }

  public boolean isConverted(Machine machine) {
    return host(machine).filter(Host::isConverted).isPresent();
  }

  public Optional<Node> node(Machine machine) {
    return node(machine.isSpare() ? host(machine).map(Host::nodeId).orElse("") : machine.id());
  }

  Optional<Node> node(String id) {
    return nodes.stream().filter(node -> node.getId().equals(id)).findFirst();
  }

  /** Describes the data that the machine's conversion would delete, each with its remedy. */
  List<String> dataLosses(ClusterRecord record, Machine machine) {
    String program = isConverted(record.first()) ? "swarm" : "docker";
    AnonymousDataCheck check = new AnonymousDataCheck(machine.id(), machine.name(), program);
    return host(machine)
        .filter(host -> host.phase() == Phase.NONE && !host.daemonIsMember())
        .stream()
        .flatMap(host -> check.blockers(host.anonymousData(), services).stream())
        .map(AnonymousDataCheck::describe)
        .toList();
  }

  /** Whether the operator has removed the machine's node from the swarm. */
  public boolean isRemoved(Machine machine) {
    return !nodes.isEmpty() && !machine.isSpare() && node(machine).isEmpty();
  }

  List<Task> tasks(Service service) {
    return tasks.getOrDefault(service.getId(), List.of());
  }

  /** A manager's view can be outdated after a restart, so the task's machine has the last word. */
  boolean runs(Task task) {
    Host host = hosts.get(task.getNodeId());
    return task.getStatus().getState() == TaskState.RUNNING
        && (host == null || host.tasks().contains(task.getId()));
  }

  /** Whether a service runs all its tasks. A job always counts as healthy. */
  boolean isHealthy(Service service) {
    List<Task> wanted = tasks(service);
    return service.getSpec().hasReplicated()
        ? wanted.stream().filter(this::runs).count()
            >= service.getSpec().getReplicated().getReplicas()
        : !service.getSpec().hasGlobal() || wanted.stream().allMatch(this::runs);
  }

  public static boolean isReady(Node node) {
    return node.getStatus().getState() == NodeStatus.State.READY;
  }

  static String name(Node node) {
    String hostname = node.getDescription().getHostname();
    return hostname.isEmpty() ? node.getId() : hostname;
  }

  static String name(Service service) {
    return service.getSpec().getAnnotations().getName();
  }
}

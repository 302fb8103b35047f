package dev.swarm.core.loop.adopt;

import dev.swarm.core.PublicApi;
import dev.swarm.core.base.text.Printable;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The result of checking whether a Docker swarm can be adopted. It contains no secrets, and control
 * characters in its texts are escaped.
 *
 * @param nodeId the manager whose state was read; the new manager keeps this ID
 * @param address the {@code host:port} at which the new manager must listen
 * @param autolock whether the managers' data is protected by an unlock key
 * @param managers the members of Docker's Raft group, including this manager
 * @param affected the services that are evicted or lose the swarm API when managers are demoted
 * @param restarts the running tasks that restart if the swarm is adopted on this machine
 * @param blockers the reasons why the swarm cannot be adopted
 * @param procedures the alternative next steps; empty if there are blockers
 */
@PublicApi
public record AdoptionReport(
    String clusterId,
    String nodeId,
    String hostname,
    String address,
    boolean autolock,
    List<Manager> managers,
    List<AffectedService> affected,
    Imported imported,
    List<Restart> restarts,
    List<Finding> blockers,
    List<Finding> warnings,
    List<Procedure> procedures) {

  public AdoptionReport {
    clusterId = Printable.of(clusterId);
    nodeId = Printable.of(nodeId);
    hostname = Printable.of(hostname);
    address = Printable.of(address);
    managers = List.copyOf(managers);
    affected = List.copyOf(affected);
    restarts = List.copyOf(restarts);
    blockers = List.copyOf(blockers);
    warnings = List.copyOf(warnings);
    procedures = List.copyOf(procedures);
  }

  /** Whether the swarm uses no feature that prevents an adoption. */
  public boolean isSupported() {
    return blockers.isEmpty();
  }

  /** Whether the swarm is supported and all other managers have been demoted. */
  public boolean isReady() {
    return isSupported() && managers.size() == 1;
  }

  /** Returns the error message for an adoption of this state; empty if it {@link #isReady}. */
  public Optional<String> refusal() {
    if (isReady()) {
      return Optional.empty();
    }
    if (!isSupported()) {
      return Optional.of(
          blockers.stream()
              .map(one -> "%s: %s. %s".formatted(one.subject(), one.message(), one.remedy()))
              .collect(Collectors.joining("\n", "cannot adopt this swarm:\n", "")));
    }
    String others =
        managers.stream()
            .filter(manager -> !manager.nodeId().equals(nodeId))
            .map(Manager::hostname)
            .collect(Collectors.joining(", "));
    return Optional.of(
        ("cannot adopt this swarm: it has %d managers. While Docker Engine runs, demote %s with"
                + " 'docker node demote'; 'swarm adopt --check' lists the steps")
            .formatted(managers.size(), others));
  }

  /**
   * A member of Docker's Raft group.
   *
   * @param hostname the node ID if the host name is unknown
   */
  public record Manager(String nodeId, String hostname, String address, String engineVersion) {
    public Manager {
      nodeId = Printable.of(nodeId);
      hostname = Printable.of(hostname);
      address = Printable.of(address);
      engineVersion = Printable.of(engineVersion);
    }
  }

  /**
   * The numbers of imported objects.
   *
   * @param tasks the tasks of services, including their history
   * @param networks without the predefined {@code host} and {@code bridge}
   */
  public record Imported(
      int nodes,
      int services,
      int tasks,
      int runningTasks,
      int networks,
      int secrets,
      int configs) {}

  /**
   * A running task that is stopped because of the adoption.
   *
   * @param task the task's name, such as {@code web.1}
   * @param node the host name of the task's node
   */
  public record Restart(String taskId, String task, String service, String node, String reason) {
    public Restart {
      taskId = Printable.of(taskId);
      task = Printable.of(task);
      service = Printable.of(service);
      node = Printable.of(node);
      reason = Printable.of(reason);
    }
  }

  /**
   * A blocker or a warning.
   *
   * @param code identifies the kind of finding for programs, such as {@code external-ca}
   * @param subject the object concerned, such as {@code service web}
   */
  public record Finding(String code, String subject, String message, String remedy) {
    public Finding {
      subject = Printable.of(subject);
      message = Printable.of(message);
      remedy = Printable.of(remedy);
    }
  }

  /**
   * A service that depends on running on a manager.
   *
   * @param evicted whether a constraint on {@code node.role} stops its tasks on a demoted node
   * @param cutOff whether it mounts the Docker socket, which serves no swarm API on a demoted node
   * @param steps how to keep the service available
   */
  public record AffectedService(
      String service, boolean evicted, boolean cutOff, String message, List<Step> steps) {
    public AffectedService {
      service = Printable.of(service);
      message = Printable.of(message);
      steps = List.copyOf(steps);
    }
  }

  /**
   * One way to complete the adoption.
   *
   * @param id {@code in-place} or {@code spare-machine}
   */
  public record Procedure(String id, String title, String summary, List<Step> steps) {
    public Procedure {
      title = Printable.of(title);
      summary = Printable.of(summary);
      steps = List.copyOf(steps);
    }
  }

  /**
   * One step for the operator.
   *
   * @param host where to run the commands: a host name or a description; may be empty
   * @param commands shell command lines, with all arguments quoted; may be empty
   */
  public record Step(String host, String text, List<String> commands) {
    public Step {
      host = Printable.of(host);
      text = Printable.of(text);
      commands = List.copyOf(commands);
    }
  }
}

package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.spec.SystemService;
import dev.swarm.core.progress.NodeProgress;
import dev.swarm.core.progress.Progresses;
import dev.swarm.v1.KeepData;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ReadmitNodeRequest;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.GetNodeRequest;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.UpdateNodeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The operations on nodes. A node's name is its hostname, which need not be unique, and its labels
 * are those of its spec. Methods that take a node, except {@link #find} and {@link #awaitReady},
 * throw {@link NotFoundException} if the node does not exist.
 */
@PublicApi
public final class Nodes extends SwarmObjects<Node> {
  Nodes(RetryingManagerConnection retryingManagerConnection) {
    super(retryingManagerConnection, "node", Node.class, Node::getId);
  }

  @Override
  Node fetch(ControlBlockingStub control, String id) {
    return control.getNode(GetNodeRequest.newBuilder().setNodeId(id).build()).getNode();
  }

  @Override
  List<Node> fetch(ControlBlockingStub control, List<String> names, Map<String, String> labels) {
    var request = ListNodesRequest.newBuilder();
    request.getFiltersBuilder().addAllNames(names).putAllNodeLabels(labels);
    return control.listNodes(request.build()).getNodesList();
  }

  /**
   * Changes a node's spec.
   *
   * @param edit modifies the current spec; called again after a version conflict, so it should have
   *     no side effects
   * @throws ConflictException if concurrent updates prevent this update
   */
  public Node update(String nameOrId, Consumer<NodeSpec.Builder> edit) {
    Arguments.notNull("nameOrId", nameOrId, "edit", edit);
    KeepData keepData = connection.keepData();
    return updateSpec(
        nameOrId,
        Node::getSpec,
        current -> {
          NodeSpec.Builder spec = current.getSpec().toBuilder();
          edit.accept(spec);
          return spec.build();
        },
        (control, current, spec) -> {
          var response =
              control.updateNode(
                  UpdateNodeRequest.newBuilder()
                      .setNodeId(current.getId())
                      .setNodeVersion(current.getMeta().getVersion())
                      .setSpec(spec)
                      .setKeepData(keepData)
                      .build());
          connection.warn(response.getWarningsList());
          return response.getNode();
        });
  }

  /**
   * Sets whether a node accepts tasks: {@code ACTIVE} does, {@code PAUSE} keeps only its current
   * tasks, and {@code DRAIN} has its tasks rescheduled, with their local volumes. {@link Drains}
   * can also check and pace a drain.
   *
   * @see #awaitDrained
   */
  public Node setAvailability(String nameOrId, NodeSpec.Availability availability) {
    Arguments.notNull("nameOrId", nameOrId, "availability", availability);
    return update(nameOrId, spec -> spec.setAvailability(availability));
  }

  /** Sets a label, which placement constraints can match as {@code node.labels.KEY}. */
  public Node setLabel(String nameOrId, String key, String value) {
    Arguments.notNull("nameOrId", nameOrId, "key", key, "value", value);
    return update(nameOrId, spec -> spec.getAnnotationsBuilder().putLabels(key, value));
  }

  /**
   * Starts to promote a worker to a manager.
   *
   * @see #awaitReady
   */
  public Node promote(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    return update(nameOrId, spec -> spec.setDesiredRole(NodeRole.MANAGER));
  }

  /**
   * Starts to demote a manager to a worker.
   *
   * @throws InvalidRequestException if the node is the last manager or the quorum depends on it
   * @see #awaitReady
   */
  public Node demote(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    return update(nameOrId, spec -> spec.setDesiredRole(NodeRole.WORKER));
  }

  /**
   * Removes a worker that is down, and revokes its certificate. Tasks whose data was on the node
   * wait until the data is restored, or {@linkplain Volumes given up}.
   *
   * @throws InvalidRequestException if the node is a manager or may still be running
   */
  public void remove(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    remove(nameOrId, false);
  }

  private void remove(String nameOrId, boolean force) {
    KeepData keepData = connection.keepData();
    removeOnce(
        nameOrId,
        (control, id) -> {
          var response =
              control.removeNode(
                  RemoveNodeRequest.newBuilder()
                      .setNodeId(id)
                      .setForce(force)
                      .setKeepData(keepData)
                      .build());
          connection.warn(response.getWarningsList());
          return response;
        });
  }

  /**
   * Removes a worker even if it is running, and revokes its certificate.
   *
   * @throws InvalidRequestException if the node is a manager
   */
  public void forceRemove(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    remove(nameOrId, true);
  }

  /**
   * Lets a node reconnect after a restore of the swarm, or after its certificate has expired.
   *
   * @return a secret token for the node's {@code rejoin} method, which works once, and for at least
   *     15 minutes; empty if the node needs none after a restore
   * @throws InvalidRequestException if the node is connected, or is a Docker Engine node that no
   *     restore keeps out
   */
  public String readmit(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    var request = ReadmitNodeRequest.newBuilder().setNodeId(get(nameOrId).getId()).build();
    return connection
        .callService(RecoveryGrpc::newBlockingStub, stub -> stub.readmitNode(request))
        .getToken();
  }

  /**
   * Waits until a node exists, is ready, and has its desired role. A manager must also be a
   * reachable Raft member.
   *
   * @throws NotFoundException if the node is given by its ID and is removed during the wait
   * @throws WaitTimeoutException if the timeout expires; the message gives the node's state
   */
  public Node awaitReady(String nameOrId, Duration timeout) {
    Arguments.notNull("nameOrId", nameOrId, "timeout", timeout);
    // Another node can join under a removed node's name, but never with its ID.
    AtomicBoolean isId = new AtomicBoolean();
    return ConditionPoller.await(
            connection,
            timeout,
            "node " + nameOrId + " to become ready",
            poll -> {
              Optional<Node> node =
                  isId.get()
                      ? Optional.of(new Nodes(poll).byId(nameOrId))
                      : new Nodes(poll).find(nameOrId);
              node.ifPresent(found -> isId.set(found.getId().equals(nameOrId)));
              return node;
            },
            node ->
                node.map(NodeProgress::ready)
                    .orElse(Progresses.waiting("the swarm has no such node")),
            SwarmException::new)
        .orElseThrow();
  }

  /**
   * Waits until all service tasks on a node have stopped, except those of system services. To wait
   * for their replacements, use {@link Services#rollout}.
   *
   * @throws SwarmException if the node's drain is cancelled
   * @throws WaitTimeoutException if the timeout expires; the message lists the remaining tasks
   */
  public void awaitDrained(String nameOrId, Duration timeout) {
    Arguments.notNull("nameOrId", nameOrId, "timeout", timeout);
    Node before = get(nameOrId);
    var _ =
        ConditionPoller.await(
            connection,
            timeout,
            "node " + nameOrId + " to drain",
            poll -> new Nodes(poll).emptied(before),
            progress -> progress,
            SwarmException::new);
  }

  private Progress emptied(Node before) {
    Set<String> system =
        new Services(connection)
            .list(Map.of(SystemService.LABEL, "true")).stream()
                .filter(service -> SystemService.isSet(service.getSpec()))
                .map(Service::getId)
                .collect(Collectors.toSet());
    List<Task> tasks =
        new Tasks(connection)
            .matching(filters -> filters.addNodeIds(before.getId())).stream()
                .filter(
                    task -> !task.getServiceId().isEmpty() && !system.contains(task.getServiceId()))
                .toList();
    return NodeProgress.emptied(before, byId(before.getId()), tasks);
  }
}

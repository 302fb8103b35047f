package dev.swarm.core.loop.whatif;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.control.revision.StagedChanges;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.operation.deploy.DeployControl;
import dev.swarm.core.orchestration.DrainPolicy;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.RejectedObject;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The events of a what-if request, with its references to nodes and services resolved.
 *
 * @param drainOptions empty if the deployment's planned changes already start the drains
 */
record Scenario(
    SortedSet<NodeId> lost,
    SortedSet<NodeId> drained,
    Optional<DrainNodeRequest> drainOptions,
    Deployment deployment) {
  static Scenario draining(DrainNodeRequest request) {
    return new Scenario(
        new TreeSet<>(),
        new TreeSet<>(Set.of(new NodeId(request.getNodeId()))),
        Optional.of(request.toBuilder().clearNodeId().build()),
        Deployment.NONE);
  }

  /** Returns the scenario of accepted requests, whose changes follow the state {@code before}. */
  static Scenario requesting(Snapshot before, StagedChanges staged) {
    Snapshot after = staged.snapshot();
    List<ServiceId> removed = new ArrayList<>();
    List<ServiceSpec> specs = new ArrayList<>();
    SortedSet<NodeId> drained = new TreeSet<>();
    for (Change change : staged.changes()) {
      if (change instanceof Change.RemoveService remove) {
        removed.add(remove.id());
      } else if (change instanceof Change.PutService(Service service)
          && after.services().contains(service.id())
          && hasNewSpec(before, service)) {
        specs.add(service.spec());
      } else if (change instanceof Change.PutNode(Node node) && beginsDrain(before, node)) {
        drained.add(node.id());
      }
    }
    return new Scenario(
        new TreeSet<>(),
        drained,
        Optional.empty(),
        new Deployment(
            List.of(), List.of(), List.of(), removed, specs, Optional.of(staged.changes())));
  }

  private static boolean hasNewSpec(Snapshot before, Service service) {
    Service old = before.services().get(service.id());
    return old == null || !old.spec().equals(service.spec());
  }

  private static boolean beginsDrain(Snapshot before, Node node) {
    Optional<Drain> drain = DrainPolicy.of(node);
    return drain.isPresent()
        && !drain.equals(before.nodes().find(node.id()).flatMap(DrainPolicy::of));
  }

  static Scenario deploying(Snapshot snapshot, DeployControl.Preview preview) {
    List<StackPlan.Service> services = preview.plan().getServicesList();
    List<ServiceId> removed =
        services.stream()
            .filter(each -> !each.hasAfter())
            .flatMap(each -> snapshot.servicesByName().find(each.getName()).stream())
            .toList();
    List<ServiceSpec> specs =
        services.stream()
            .filter(StackPlan.Service::hasAfter)
            .map(StackPlan.Service::getAfter)
            .toList();
    return new Scenario(
        new TreeSet<>(),
        new TreeSet<>(),
        Optional.empty(),
        new Deployment(
            List.of(), List.of(), List.of(), removed, specs, Optional.of(preview.changes())));
  }

  static Scenario of(Snapshot snapshot, WhatIfRequest request) throws RejectedException {
    List<ServiceId> removed = new ArrayList<>();
    for (String reference : request.getRemoveServicesList()) {
      removed.add(service(snapshot, reference).id());
    }
    List<ServiceSpec> specs = new ArrayList<>(request.getServicesList());
    for (Map.Entry<String, Long> scale : new TreeMap<>(request.getScaleMap()).entrySet()) {
      specs.add(scaled(service(snapshot, scale.getKey()), scale.getValue()));
    }
    return new Scenario(
        nodes(snapshot, request.getLoseList()),
        nodes(snapshot, request.getDrainList()),
        Optional.of(request.getDrainOptions().toBuilder().clearNodeId().build()),
        new Deployment(
            request.getNetworksList(),
            request.getSecretsList(),
            request.getConfigsList(),
            removed,
            specs,
            Optional.empty()));
  }

  Scenario alsoLosing(NodeId node) {
    SortedSet<NodeId> more = new TreeSet<>(lost);
    more.add(node);
    return new Scenario(more, drained, drainOptions, deployment);
  }

  List<NodeId> vacated() {
    return Stream.concat(lost.stream(), drained.stream()).toList();
  }

  boolean vacatesAny() {
    return !lost.isEmpty() || !drained.isEmpty();
  }

  boolean vacates(NodeId node) {
    return lost.contains(node) || drained.contains(node);
  }

  /** Submits the events with the manager's request handlers, and returns the rejected objects. */
  List<RejectedObject> applyTo(Simulation simulation) {
    List<RejectedObject> errors = new ArrayList<>();
    for (DrainNodeRequest request : drains()) {
      Snapshot state = simulation.snapshot();
      String node = state.nodeName(new NodeId(request.getNodeId()));
      simulation
          .submit(DrainControl.start(DrainControl.completed(state, request)))
          .ifPresent(why -> errors.add(Deployment.rejected("node", node, why)));
    }
    var _ = simulation.submit(NodeDecisions.down(List.copyOf(lost), "simulated failure"));
    deployment.applyTo(simulation, errors::add);
    return errors;
  }

  /** Returns the drain requests to submit. */
  List<DrainNodeRequest> drains() {
    return drainOptions.stream()
        .flatMap(options ->
            drained.stream().map(id -> options.toBuilder().setNodeId(id.value()).build()))
        .toList();
  }

  private static ServiceSpec scaled(Service service, long replicas) throws RejectedException {
    if (service.mode().isGlobal()) {
      throw new RejectedException(
          Refuse.invalid(
              "cannot scale service %s: a global service runs one task on every node"
                  .formatted(service.name())));
    }
    ServiceSpec.Builder spec = service.spec().toBuilder();
    if (service.mode().isJob()) {
      spec.getReplicatedJobBuilder().setTotalCompletions(replicas);
    } else {
      spec.getReplicatedBuilder().setReplicas(replicas);
    }
    return spec.build();
  }

  private static SortedSet<NodeId> nodes(Snapshot snapshot, List<String> references)
      throws RejectedException {
    SortedSet<NodeId> ids = new TreeSet<>();
    for (String reference : references) {
      ids.add(find("node", reference, snapshot.nodes().values(), Node::idText, Node::name).id());
    }
    return ids;
  }

  private static Service service(Snapshot snapshot, String reference) throws RejectedException {
    return find(
        "service",
        reference,
        snapshot.services().values(),
        each -> each.id().value(),
        Service::name);
  }

  /** Finds an object by ID, then by name, then by ID prefix, as the Engine API does. */
  private static <T> T find(
      String kind,
      String reference,
      Collection<T> all,
      Function<T, String> id,
      Function<T, String> name)
      throws RejectedException {
    List<T> found = all.stream().filter(each -> id.apply(each).equals(reference)).toList();
    if (found.isEmpty()) {
      found = all.stream().filter(each -> name.apply(each).equals(reference)).toList();
    }
    if (found.isEmpty() && !reference.isBlank()) {
      found = all.stream().filter(each -> id.apply(each).startsWith(reference)).toList();
    }
    return switch (found.size()) {
      case 0 -> throw new RejectedException(Refuse.notFound(kind, reference));
      case 1 -> found.getFirst();
      default ->
          throw new RejectedException(
              Refuse.invalid(
                  "%s %s is ambiguous (%d matches found)"
                      .formatted(kind, reference, found.size())));
    };
  }
}

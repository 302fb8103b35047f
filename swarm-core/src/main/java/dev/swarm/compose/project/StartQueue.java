package dev.swarm.compose.project;

import dev.swarm.compose.file.ComposeHooks;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.ProjectNormalizer;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.Service;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Orders {@code compose start} and {@code restart}. A wait for a service's health comes as late as
 * possible, because its health check may need another service of the same command.
 */
final class StartQueue {
  /**
   * Services that start together. The two sets have full names.
   *
   * @param started the services that must have started before
   * @param converged the services that must be healthy, or have completed
   */
  record Batch(Set<String> started, Set<String> converged, List<Service> services) {}

  private StartQueue() {}

  /** Returns one batch, for a caller that lacks the project's files. */
  static List<Batch> unordered(List<Service> services) {
    return List.of(new Batch(Set.of(), Set.of(), services));
  }

  static List<Batch> of(ComposeProject project, List<Service> services) {
    StackNamespace stack = project.namespace();
    List<Batch> open =
        ProjectStops.stages(project, services, service -> stack.descope(nameOf(service))).stream()
            .flatMap(List::stream)
            .map(service -> alone(service, project, services))
            .collect(Collectors.toCollection(ArrayList::new));
    List<Batch> batches = new ArrayList<>();
    Set<String> converged = new HashSet<>();
    while (!open.isEmpty()) {
      List<Batch> next = withoutWaitForHealth(open, converged);
      if (next.isEmpty()) {
        next = List.of(open.getFirst());
      }
      open.removeAll(next);
      batches.add(merge(next));
      converged.addAll(batches.getLast().converged());
    }
    return batches;
  }

  private static List<Batch> withoutWaitForHealth(List<Batch> open, Set<String> converged) {
    Set<String> waiting =
        open.stream().map(each -> nameOf(each.services().getFirst())).collect(Collectors.toSet());
    return open.stream()
        .filter(each ->
            Collections.disjoint(each.started(), waiting)
                && converged.containsAll(each.converged()))
        .toList();
  }

  /** Returns a service with its dependencies among the {@code selected} services. */
  private static Batch alone(Service service, ComposeProject project, List<Service> selected) {
    StackNamespace stack = project.namespace();
    Mapping declared = project.allServices().child(stack.descope(nameOf(service)));
    Mapping dependencies =
        ProjectNormalizer.withDefaults(declared, project.whole()).child("depends_on");
    Set<String> started = new HashSet<>();
    Set<String> converged = new HashSet<>();
    for (Service other : selected) {
      String name = stack.descope(nameOf(other));
      if (dependencies.has(name)) {
        String condition = dependencies.child(name).text("condition").orElse("service_started");
        boolean onlyStarts =
            condition.equals("service_started")
                && (!ComposeHooks.delayDependents(project.allServices().child(name))
                    || DependentUpdates.isOwner(nameOf(other), service.getSpec()));
        (onlyStarts ? started : converged).add(nameOf(other));
      }
    }
    return new Batch(started, converged, List.of(service));
  }

  private static Batch merge(List<Batch> batches) {
    return new Batch(
        batches.stream().flatMap(each -> each.started().stream()).collect(Collectors.toSet()),
        batches.stream().flatMap(each -> each.converged().stream()).collect(Collectors.toSet()),
        batches.stream().flatMap(each -> each.services().stream()).toList());
  }

  private static String nameOf(Service service) {
    return service.getSpec().getAnnotations().getName();
  }
}

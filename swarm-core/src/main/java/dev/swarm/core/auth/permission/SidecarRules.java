package dev.swarm.core.auth.permission;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.User;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a deployer from gaining access through shared namespaces. A task can use the networks and
 * the processes of the tasks that it shares them with, so it needs their grants too.
 */
record SidecarRules(Scope scope) {
  /**
   * Checks that the user may run code in a service with these labels.
   *
   * @param action completes "may not", as in {@link Scope#requireGranted}
   */
  void requireShared(String action, Annotations service) throws RejectedException {
    Snapshot state = scope.state();
    Optional<Service> named =
        Sidecar.of(service).flatMap(sidecar -> state.serviceNamed(sidecar.owner()));
    if (named.isPresent()) {
      scope.requireOwn(Scope.SERVICE, named.get().spec().getAnnotations());
    }
    for (Service other : sharing(state, service)) {
      scope.requireGranted(action, restricted(other), "service " + other.name());
    }
  }

  /** Returns the owners, and the sidecars of the same group whose processes are not isolated. */
  private static List<Service> sharing(Snapshot state, Annotations service) {
    List<Service> owners = Sidecars.owners(state, service);
    Annotations first = owners.isEmpty() ? service : owners.getLast().spec().getAnnotations();
    Stream<Service> visible =
        Sidecars.of(state, first).stream()
            .flatMap(sidecar ->
                Stream.concat(Stream.of(sidecar), Sidecars.allOf(state, sidecar).stream()))
            .filter(sidecar -> !sidecar.name().equals(service.getName()))
            .filter(sidecar ->
                Sidecar.of(sidecar.spec().getAnnotations())
                    .orElseThrow()
                    .joins(Sidecar.Namespace.PID));
    return Stream.concat(owners.stream(), visible).toList();
  }

  /** An earlier spec counts while its tasks run, or while a failed update could return to it. */
  private Stream<Setting> restricted(Service service) {
    Snapshot state = scope.state();
    ServiceTasks tasks = state.tasksOf(service.id());
    Stream<ServiceSpec> running =
        tasks.outdated().keys().stream()
            .sorted()
            .flatMap(slot -> state.tasksIn(service.id(), slot).stream())
            .filter(Task::isRunnable)
            .map(task ->
                ServiceSpec.newBuilder()
                    .setAnnotations(task.template().service())
                    .setTask(task.template().spec())
                    .build());
    Stream<ServiceSpec> previous =
        service
            .previous()
            .filter(_ -> service.isUpdating() || service.stable().isPresent())
            .stream();
    return Stream.of(Stream.of(service.spec()), running, previous)
        .flatMap(specs -> specs)
        .distinct()
        .flatMap(new ServiceRules(scope)::restricted);
  }

  /**
   * Rejects any caller's change that would give existing sidecars access that a deployer of their
   * stack lacks. That deployer may have created them in advance, or for a service that was removed.
   */
  static void requireNoGain(Snapshot state, ServiceSpec after) throws RejectedException {
    List<Service> sidecars = Sidecars.of(state, after.getAnnotations());
    if (sidecars.isEmpty()) {
      return;
    }
    String name = after.getAnnotations().getName();
    Optional<ServiceSpec> before =
        state
            .serviceNamed(name)
            .map(Service::spec)
            .filter(old -> Sidecar.mayJoin(old.getAnnotations(), after.getAnnotations()));
    for (User user :
        state.table(StoredKinds.USERS).stream().sorted(Comparator.comparing(User::id)).toList()) {
      Scope scope = new Scope(Principal.of(user.spec()), state);
      if (!scope.ownership().ownsService(after.getAnnotations())) {
        continue;
      }
      SidecarRules rules = new SidecarRules(scope);
      List<Setting> had = before.stream().flatMap(rules::offered).toList();
      Optional<Setting> gained =
          rules
              .offered(after)
              .filter(setting -> !had.contains(setting) && !setting.isGrantedTo(scope.user()))
              .findFirst();
      if (gained.isPresent()) {
        throw new RejectedException(
            Refuse.precondition(
                "cannot change service %s before its sidecar %s is removed: user %s can deploy that sidecar, but may not set %s"
                    .formatted(
                        name,
                        sidecars.getFirst().name(),
                        scope.user().name(),
                        gained.get().explain("service " + name, scope.user()))));
      }
    }
  }

  /** Returns the settings that a sidecar of a service with this spec shares. */
  private Stream<Setting> offered(ServiceSpec owner) {
    return Stream.concat(
        new ServiceRules(scope).restricted(owner),
        Sidecars.owners(scope.state(), owner.getAnnotations()).stream().flatMap(this::restricted));
  }
}

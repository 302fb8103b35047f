package dev.swarm.compose.project;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.core.model.spec.Sidecar;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Starts or restarts a project's deployed services in their order, for the CLI and the Java client.
 */
public final class ProjectStart<W> {
  /**
   * The requests that a start sends to the swarm. The CLI and the Java client implement them.
   *
   * @param <W> identifies a change to wait for
   */
  public interface Services<W> extends ProjectRestart.DataStore {
    /** Returns the services' tasks, including those that have ended. */
    List<Task> tasks(List<Service> services) throws IOException;

    /**
     * Changes a service's spec. If {@code edit} returns false, another client has changed the
     * service meanwhile, and the update must fail.
     */
    W update(Service service, Predicate<ServiceSpec.Builder> edit) throws IOException;

    /** Replaces the tasks that have exited. Returns empty if there are none. */
    Optional<W> startExited(Service service) throws IOException;

    /** Identifies a service to wait for, although nothing has changed it. */
    W unchanged(Service service);

    /** Returns whether all changes have succeeded. */
    boolean await(List<W> changes) throws IOException;

    /** Waits until the changes' tasks have started, or cannot. {@link #await} follows later. */
    default void awaitStarted(List<W> changes) throws IOException {}

    /** Waits until one change has succeeded or failed, and returns its index for {@link #await}. */
    default int awaitFirst(List<W> changes) throws IOException {
      return 0;
    }
  }

  private final Services<W> client;
  private final boolean restart;

  /** The full names of the services whose tasks this command has had replaced. */
  private final Set<String> restarted = new HashSet<>();

  /** With {@code restart}, the running tasks are replaced too. */
  public ProjectStart(Services<W> client, boolean restart) {
    this.client = client;
    this.restart = restart;
  }

  /** Starts the services with their edited files. Returns whether all have started. */
  public boolean run(
      ComposeProject project,
      List<Service> selected,
      ProjectOptions options,
      ProjectCluster cluster)
      throws IOException {
    List<Service> services = startable(selected);
    List<Task> tasks = restart ? List.of() : client.tasks(services);
    List<ServiceSpec> starting =
        services.stream()
            .filter(service ->
                restart
                    || ProjectStops.isStopped(service.getSpec())
                    || ProjectStops.hasEnded(service, tasks))
            .map(Service::getSpec)
            .toList();
    return run(
        StartQueue.of(project, services),
        new ProjectRestart(project, starting, options, cluster).send(client));
  }

  /** Starts the services as they are deployed, and in the file's order if there is one. */
  public boolean runUnchanged(Optional<ComposeProject> project, List<Service> selected)
      throws IOException {
    List<Service> services = startable(selected);
    return run(
        project.map(found -> StartQueue.of(found, services)).orElse(StartQueue.unordered(services)),
        Map.of());
  }

  /** Omits the jobs, except those that {@code compose create} has left stopped. */
  private static List<Service> startable(List<Service> services) {
    return services.stream()
        .filter(service ->
            ProjectStops.canStop(service.getSpec()) || ProjectStops.isStopped(service.getSpec()))
        .toList();
  }

  private boolean run(StartQueue queue, Map<String, ServiceSpec> edited) throws IOException {
    boolean succeeded = true;
    Map<Service, W> open = new LinkedHashMap<>();
    while (!queue.isEmpty()) {
      List<StartQueue.Entry> ready =
          queue.takeReady(
              open.keySet().stream().map(ProjectStart::nameOf).collect(Collectors.toSet()));
      if (!ready.isEmpty()) {
        startAll(ready, edited, open);
        continue;
      }
      Map<Service, W> awaited = select(open, queue.awaited());
      int index = awaited.size() == 1 ? 0 : client.awaitFirst(List.copyOf(awaited.values()));
      Service first = List.copyOf(awaited.keySet()).get(index);
      if (!client.await(List.of(Objects.requireNonNull(open.remove(first))))) {
        succeeded = false;
        if (!ProjectStops.canStop(first.getSpec())) {
          break; // later services need the job to complete
        }
      }
    }
    return client.await(List.copyOf(open.values())) && succeeded;
  }

  /**
   * Starts the {@code ready} services once their dependencies have started. Adds their changes to
   * {@code open}, which has the changes that are still to be awaited.
   */
  private void startAll(
      List<StartQueue.Entry> ready, Map<String, ServiceSpec> edited, Map<Service, W> open)
      throws IOException {
    Set<String> dependencies =
        ready.stream().flatMap(each -> each.started().stream()).collect(Collectors.toSet());
    client.awaitStarted(List.copyOf(select(open, dependencies).values()));
    for (StartQueue.Entry entry : ready) {
      Service service = entry.service();
      ServiceSpec wanted = edited.getOrDefault(nameOf(service), service.getSpec());
      if (wanted.equals(service.getSpec()) && restartsWithOwner(entry)) {
        open.put(service, client.unchanged(service));
      } else {
        start(service, wanted).ifPresent(change -> open.put(service, change));
      }
      if (restart) {
        restarted.add(nameOf(service));
      }
    }
  }

  /**
   * Whether the service is a sidecar whose owner this command has restarted. The managers replace a
   * sidecar's tasks together with its owner's, so an update would restart it twice.
   */
  private boolean restartsWithOwner(StartQueue.Entry entry) throws IOException {
    Service service = entry.service();
    boolean followsOwner =
        Sidecar.of(service.getSpec().getAnnotations())
            .map(Sidecar::owner)
            .filter(restarted::contains)
            .filter(owner -> entry.started().contains(owner) || entry.converged().contains(owner))
            .isPresent();
    return followsOwner
        && !ProjectStops.isStopped(service.getSpec())
        && !ProjectStops.hasEnded(service, client.tasks(List.of(service)));
  }

  private Map<Service, W> select(Map<Service, W> changes, Set<String> names) {
    Map<Service, W> selected = new LinkedHashMap<>(changes);
    selected.keySet().removeIf(service -> !names.contains(nameOf(service)));
    return selected;
  }

  private Optional<W> start(Service service, ServiceSpec wanted) throws IOException {
    ServiceSpec before = service.getSpec();
    boolean edited = !wanted.equals(before);
    if (!restart && !edited && !ProjectStops.isStopped(before)) {
      Optional<W> started = client.startExited(service);
      return started.isEmpty() && isStarting(service)
          ? Optional.of(client.unchanged(service))
          : started;
    }
    return Optional.of(
        client.update(
            service,
            spec -> {
              if (edited && !spec.build().equals(before)) {
                return false;
              }
              ProjectStops.start(edited ? spec.clear().mergeFrom(wanted) : spec);
              return true;
            }));
  }

  /**
   * Whether a task should run but does not yet. An earlier start may have left tasks that cannot
   * run.
   */
  private boolean isStarting(Service service) throws IOException {
    return client.tasks(List.of(service)).stream()
        .filter(task -> task.getServiceId().equals(service.getId()))
        .anyMatch(task ->
            task.getDesiredStateValue() <= TaskState.RUNNING_VALUE
                && task.getStatus().getState() != TaskState.RUNNING);
  }

  private static String nameOf(Service service) {
    return service.getSpec().getAnnotations().getName();
  }
}

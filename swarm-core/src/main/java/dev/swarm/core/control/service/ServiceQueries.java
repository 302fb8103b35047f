package dev.swarm.core.control.service;

import dev.swarm.core.control.ListFilters;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.task.Runtimes;
import dev.swarm.core.control.task.TaskViews;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.GetServiceRequest;
import docker.swarmkit.v1.GetServiceResponse;
import docker.swarmkit.v1.ListServiceStatusesRequest;
import docker.swarmkit.v1.ListServiceStatusesResponse;
import docker.swarmkit.v1.ListServiceStatusesResponse.ServiceStatus;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.ListServicesResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Handles requests to inspect and list services and to count their tasks. */
public final class ServiceQueries {
  private static final int STATUSES_MAX = 100_000;

  private ServiceQueries() {}

  /** Returns a service by ID, with defaults filled in on request. */
  public static Verdict<GetServiceResponse> get(Snapshot snapshot, GetServiceRequest request) {
    Optional<Service> found = snapshot.services().find(new ServiceId(request.getServiceId()));
    if (found.isEmpty()) {
      return Verdict.reject(Refuse.notFound("service", request.getServiceId()));
    }
    docker.swarmkit.v1.Service wire = toWire(snapshot, found.get(), request.getDockerClient());
    if (request.getInsertDefaults()) {
      wire = wire.toBuilder().setSpec(ServiceSpecDefaulter.insert(wire.getSpec())).build();
    }
    GetServiceResponse response = GetServiceResponse.newBuilder().setService(wire).build();
    return Verdict.accept(List.of(), same -> response);
  }

  /** Lists the matching services, sorted by ID. */
  public static ListServicesResponse list(Snapshot snapshot, ListServicesRequest request) {
    ListServicesRequest.Filters filters = request.getFilters();
    ListServicesResponse.Builder response = ListServicesResponse.newBuilder();
    candidates(snapshot, filters)
        .filter(service -> matches(service, filters))
        .sorted(Comparator.comparing(Service::id))
        .forEach(
            service -> response.addServices(toWire(snapshot, service, request.getDockerClient())));
    return response.build();
  }

  private static Stream<Service> candidates(
      Snapshot snapshot, ListServicesRequest.Filters filters) {
    if (filters.getNamesCount() > 0) {
      return filters.getNamesList().stream()
          .distinct()
          .flatMap(name -> snapshot.serviceNamed(name).stream());
    }
    return ListFilters.candidates(
        snapshot.services(), Indexes.SERVICES_BY_STACK, filters.getLabelsMap());
  }

  private static docker.swarmkit.v1.Service toWire(
      Snapshot snapshot, Service service, boolean dockerClient) {
    return dockerClient ? Resubmissions.view(snapshot, service) : ToWire.service(service);
  }

  private static boolean matches(Service service, ListServicesRequest.Filters filters) {
    return ListFilters.all(
            filters.getNamesList(),
            filters.getNamePrefixesList(),
            filters.getIdPrefixesList(),
            filters.getLabelsMap(),
            service.id().value(),
            service.spec().getAnnotations())
        && ListFilters.in(filters.getRuntimesList(), Runtimes.name(service.spec().getTask()));
  }

  /**
   * Returns the desired and running task counts of the requested services. An unknown service has 0
   * desired tasks.
   */
  public static Verdict<ListServiceStatusesResponse> statuses(
      Snapshot snapshot, ListServiceStatusesRequest request) {
    if (request.getServicesCount() > STATUSES_MAX) {
      return Verdict.reject(
          Refuse.invalid(
              "at most %d services can be queried in one request".formatted(STATUSES_MAX)));
    }
    ListServiceStatusesResponse.Builder response = ListServiceStatusesResponse.newBuilder();
    for (String id : request.getServicesList()) {
      response.addStatuses(status(snapshot, new ServiceId(id)));
    }
    ListServiceStatusesResponse built = response.build();
    return Verdict.accept(List.of(), same -> built);
  }

  private static int wantedReplicas(Snapshot snapshot, Service service) {
    return Sidecars.isSidecar(service)
        ? Sidecars.wantedSlots(snapshot, service).size()
        : service.mode().slots() + service.canaries().size();
  }

  /** Counts one service's tasks, as {@link #statuses} does. */
  public static ServiceStatus status(Snapshot snapshot, ServiceId id) {
    Optional<Service> service = snapshot.services().find(id);
    if (service.isEmpty()) {
      return status(id, 0, running(snapshot, wanted(snapshot, id)));
    }
    return switch (service.get().mode()) {
      case ServiceMode.Replicated _ ->
          status(id, wantedReplicas(snapshot, service.get()), runningReplicas(snapshot, id));
      case ServiceMode.Global() -> {
        List<Task> wanted = wanted(snapshot, id);
        yield status(id, wanted.size(), running(snapshot, wanted));
      }
      case ServiceMode.ReplicatedJob job ->
          jobStatus(
              snapshot,
              id,
              JobRuns.isIdle(snapshot, service.get()) ? 0 : job.concurrent(),
              ofPresentRun(service.get(), wanted(snapshot, id)));
      case ServiceMode.GlobalJob() -> {
        List<Task> now = ofPresentRun(service.get(), wanted(snapshot, id));
        yield jobStatus(snapshot, id, now.size() - completed(now), now);
      }
    };
  }

  /**
   * Returns the tasks that should run, except those that wait for a Down node. Tasks marked for
   * shutdown are excluded, even if their last reported state is running.
   */
  private static List<Task> wanted(Snapshot snapshot, ServiceId id) {
    return TaskViews.of(snapshot, id)
        .filter(Task::isRunnable)
        .filter(task -> task.state().isTerminal() || !snapshot.down().contains(task.node()))
        .toList();
  }

  private static ServiceStatus status(ServiceId id, long desired, long running) {
    return ServiceStatus.newBuilder()
        .setServiceId(id.value())
        .setDesiredTasks(desired)
        .setRunningTasks(running)
        .build();
  }

  /**
   * Counts the tasks of a job's current run. For a global job, {@code desired} excludes completed
   * tasks, because clients add those to the total.
   */
  private static ServiceStatus jobStatus(
      Snapshot snapshot, ServiceId job, long desired, List<Task> now) {
    return ServiceStatus.newBuilder()
        .setServiceId(job.value())
        .setDesiredTasks(desired)
        .setRunningTasks(running(snapshot, now))
        .setCompletedTasks(completed(now))
        .build();
  }

  private static List<Task> ofPresentRun(Service job, List<Task> tasks) {
    return tasks.stream()
        .filter(task -> task.template().jobIteration().equals(job.template().jobIteration()))
        .toList();
  }

  private static long completed(List<Task> tasks) {
    return tasks.stream().filter(task -> task.state() == TaskState.COMPLETE).count();
  }

  private static long running(Snapshot snapshot, List<Task> tasks) {
    return tasks.stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .filter(task -> !EngineOutage.isDownOrHidden(snapshot, task))
        .count();
  }

  /** Counts the running replicas from the indexes, excluding those whose node or engine is down. */
  private static long runningReplicas(Snapshot snapshot, ServiceId id) {
    long unreachable =
        snapshot.onDownNodes().getOrDefault(id, Table.empty()).stream()
            .flatMap(task -> snapshot.tasks().find(task).stream())
            .filter(task -> task.state() == TaskState.RUNNING)
            .count();
    return snapshot.tasksOf(id).running() - unreachable;
  }
}

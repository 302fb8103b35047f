package dev.swarm.core.report.preview;

import dev.swarm.core.control.service.ServiceQueries;
import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.operation.backup.BackupGaps;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.deploy.DeployReport;
import dev.swarm.core.operation.proxy.ProxyReport;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.ListStacksResponse;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.StackSummary;
import dev.swarm.v1.StackSummary.State;
import dev.swarm.v1.VolumeBackup;
import docker.swarmkit.v1.ListServiceStatusesResponse.ServiceStatus;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Summarizes all stacks, for the dashboard's list of projects. */
public final class StackSummaries {
  private final Snapshot state;
  private final List<DomainStatus> domains;
  private final Map<String, List<VolumeBackup>> backups;
  private final Set<String> unsaved;

  /** How many tasks of a service should run, and how many run or have ended as intended. */
  private record Tally(String service, long desired, long met) {
    String describe() {
      return "%s runs %d of %d tasks".formatted(service, met, desired);
    }
  }

  private StackSummaries(Snapshot state, Instant now) {
    this.state = state;
    ProxyStatus proxy = ProxyReport.status(state, now);
    domains =
        proxy.getDomainsList().stream()
            .map(domain -> proxy.hasSettings() ? domain : withoutProxy(domain))
            .toList();
    backups = BackupReport.byStack(state);
    unsaved = BackupGaps.unsavedServices(state);
  }

  public static ListStacksResponse list(Snapshot state, Instant now) {
    StackSummaries summaries = new StackSummaries(state, now);
    ListStacksResponse.Builder response = ListStacksResponse.newBuilder();
    state.services().stream()
        .filter(service -> !stackOf(service).isEmpty())
        .sorted(Comparator.comparing(Service::name))
        .collect(Collectors.groupingBy(StackSummaries::stackOf, TreeMap::new, Collectors.toList()))
        .forEach((stack, services) -> response.addStacks(summaries.of(stack, services)));
    return response.build();
  }

  private static DomainStatus withoutProxy(DomainStatus domain) {
    return domain.toBuilder()
        .setState(DomainStatus.State.FAILED)
        .setError("the proxy is disabled")
        .build();
  }

  private static String stackOf(Service service) {
    return StackLabel.of(service.spec().getAnnotations());
  }

  private StackSummary of(String stack, List<Service> services) {
    StackSummary.Builder summary =
        StackSummary.newBuilder().setName(stack).addAllSites(sites(services));
    Optional<Deployment> deploy =
        state.table(StoredKinds.DEPLOYS).find(stack).map(Deploy::deployment);
    deploy.ifPresent(last ->
        summary
            .setDeployedAt(last.getStartedAt())
            .setDeployState(last.getState())
            .setRollback(DeployReport.isRollback(last)));
    boolean updating =
        deploy.filter(DeployReport::isActive).isPresent()
            || services.stream().anyMatch(one -> one.isUpdating() || one.stable().isPresent());
    services.stream().flatMap(StackSummaries::pausedUpdate).forEach(summary::addReasons);
    addState(
        summary,
        services.stream().filter(service -> !service.mode().isJob()).map(this::tally).toList(),
        updating);
    addBackups(summary, backups.getOrDefault(stack, List.of()));
    return summary
        .setUnsavedData(services.stream().map(Service::name).anyMatch(unsaved::contains))
        .build();
  }

  private List<DomainStatus> sites(List<Service> services) {
    Set<String> names = services.stream().map(Service::name).collect(Collectors.toSet());
    return domains.stream()
        .filter(domain ->
            domain.getBackendsList().stream()
                .anyMatch(backend -> names.contains(backend.getService())))
        .toList();
  }

  private static Stream<String> pausedUpdate(Service service) {
    return service.updateStatus().stream()
        .map(UpdateStatus::getState)
        .filter(update -> update == UpdateState.PAUSED || update == UpdateState.ROLLBACK_PAUSED)
        .map(update -> "the update of %s is paused".formatted(service.name()));
  }

  private Tally tally(Service service) {
    if (StoppedServices.isStopped(service.spec())) {
      return new Tally(service.name(), 0, 0);
    }
    ServiceStatus status = ServiceQueries.status(state, service.id());
    long completed =
        state.tasksOf(service.id()).resting().keys().stream()
            .map(slot -> state.tasksIn(service.id(), slot).getLast())
            .filter(last -> last.state() == TaskState.COMPLETE)
            .count();
    return new Tally(
        service.name(), status.getDesiredTasks(), status.getRunningTasks() + completed);
  }

  private static void addState(
      StackSummary.Builder summary, List<Tally> tallies, boolean updating) {
    List<Tally> started = tallies.stream().filter(tally -> tally.desired() > 0).toList();
    if (started.isEmpty() && !tallies.isEmpty()) {
      summary.setState(State.STOPPED);
      return;
    }
    started.stream()
        .filter(tally -> tally.met() < tally.desired())
        .map(Tally::describe)
        .forEach(summary::addReasons);
    List<DomainStatus> failed =
        summary.getSitesList().stream()
            .filter(site -> site.getState() == DomainStatus.State.FAILED)
            .toList();
    failed.forEach(site -> summary.addReasons(site.getName() + " is not served"));
    // A deploy can wait indefinitely, and must not hide an outage.
    if (updating && failed.isEmpty()) {
      summary.setState(State.UPDATING);
    } else if (!started.isEmpty() && started.stream().allMatch(tally -> tally.met() == 0)) {
      summary.setState(State.DOWN);
    } else if (summary.getReasonsCount() > 0) {
      summary.setState(State.DEGRADED);
    } else {
      summary.setState(started.size() < tallies.size() ? State.PARTLY_STOPPED : State.RUNNING);
    }
  }

  private static void addBackups(StackSummary.Builder summary, List<VolumeBackup> volumes) {
    summary
        .setVolumes(volumes.size())
        .setBackupFailed(volumes.stream().anyMatch(volume -> !volume.getError().isEmpty()));
    if (volumes.stream().allMatch(VolumeBackup::hasSnapshot)) {
      volumes.stream()
          .map(VolumeBackup::getTakenAt)
          .min(Comparator.comparingLong(time -> time.getSeconds()))
          .ifPresent(summary::setBackedUpAt);
    }
  }
}

package dev.swarm.core.report.preview;

import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupGaps;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.deploy.DeployReport;
import dev.swarm.core.operation.proxy.ProxyReport;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.ListStacksResponse;
import dev.swarm.v1.ObjectState;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.StackSummary;
import dev.swarm.v1.StateReport;
import dev.swarm.v1.VolumeBackup;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Summarizes all stacks, for the dashboard's list of projects. */
public final class StackSummaries {
  private final Snapshot state;
  private final List<DomainStatus> domains;
  private final Map<String, List<VolumeBackup>> backups;
  private final Set<String> unsaved;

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

  /** Takes each stack's state from {@code states}, which may be a moment older than the rest. */
  public static ListStacksResponse list(Snapshot state, StateReport states, Instant now) {
    StackSummaries summaries = new StackSummaries(state, now);
    Map<String, List<Service>> services =
        state.services().stream().collect(Collectors.groupingBy(StackSummaries::stackOf));
    ListStacksResponse.Builder response = ListStacksResponse.newBuilder();
    for (ObjectState stack : states.getStacksList()) {
      StackSummary.Builder summary =
          summaries
              .of(stack.getName(), services.getOrDefault(stack.getName(), List.of()))
              .setState(StackSummary.State.valueOf(stack.getState().name()))
              .addAllReasons(stack.getReasonsList());
      stack
          .getProblemsList()
          .forEach(at -> summary.addReasons(states.getProblems(at).getProblem().getSummary()));
      response.addStacks(summary);
    }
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

  private StackSummary.Builder of(String stack, List<Service> services) {
    StackSummary.Builder summary =
        StackSummary.newBuilder().setName(stack).addAllSites(sites(services));
    Optional<Deployment> deploy =
        state.table(StoredKinds.DEPLOYS).find(stack).map(Deploy::deployment);
    deploy.ifPresent(last ->
        summary
            .setDeployedAt(last.getStartedAt())
            .setDeployState(last.getState())
            .setRollback(DeployReport.isRollback(last)));
    addBackups(summary, backups.getOrDefault(stack, List.of()));
    return summary.setUnsavedData(services.stream().map(Service::name).anyMatch(unsaved::contains));
  }

  private List<DomainStatus> sites(List<Service> services) {
    Set<String> names = services.stream().map(Service::name).collect(Collectors.toSet());
    return domains.stream()
        .filter(domain ->
            domain.getBackendsList().stream()
                .anyMatch(backend -> names.contains(backend.getService())))
        .toList();
  }

  private void addBackups(StackSummary.Builder summary, List<VolumeBackup> volumes) {
    boolean runFailed = !BackupCatalog.plan(state).getFailure().isEmpty();
    summary
        .setVolumes(volumes.size())
        .setBackupFailed(
            volumes.stream().anyMatch(volume -> runFailed || !volume.getError().isEmpty()));
    if (volumes.stream().allMatch(VolumeBackup::hasSnapshot)) {
      volumes.stream()
          .map(VolumeBackup::getTakenAt)
          .min(Comparator.comparingLong(time -> time.getSeconds()))
          .ifPresent(summary::setBackedUpAt);
    }
  }
}

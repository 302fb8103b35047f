package dev.swarm.core.operation.backup;

import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.GetBackupsRequest;
import dev.swarm.v1.RestorePoint;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Lists the restores that a user can choose for a volume or a stack. The first is the default: a
 * request without a time, as the command line sends it.
 */
public final class RestorePoints {
  private final Snapshot state;
  private final BackupChooser chooser;

  private RestorePoints(Snapshot state) {
    this.state = state;
    chooser = new BackupChooser(state);
  }

  /**
   * Returns the choices. Empty if the request names neither a volume nor a stack, or if there is no
   * backup.
   */
  public static List<RestorePoint> of(Snapshot state, GetBackupsRequest request) {
    if (!BackupCatalog.plan(state).getEnabled()) {
      return List.of();
    }
    if (!request.getVolume().isEmpty()) {
      String name = PathCoverage.nameInBackups(state, request.getVolume());
      return new RestorePoints(state).ofVolume(name, request.getNodeId());
    }
    return request.getStack().isEmpty()
        ? List.of()
        : new RestorePoints(state).ofStack(request.getStack());
  }

  private List<RestorePoint> ofVolume(String name, String node) {
    RestoreVolumeRequest request = RestoreVolumeRequest.newBuilder().addNames(name).build();
    List<RestorePoint> dated = new ArrayList<>();
    for (VolumeBackup saved : BackupHistory.snapshots(state).getOrDefault(name, List.of())) {
      RestoreVolumeRequest exact =
          request.toBuilder().setAt(saved.getTakenAt()).setFromNode(saved.getNodeId()).build();
      dated.add(point(exact, describe(List.of(saved))));
    }
    long copies =
        BackupCoverage.wanted(state).stream().filter(one -> one.getName().equals(name)).count();
    // Name a node only if there are several copies. A sole copy may have moved since its backup.
    return withDefault(request.toBuilder().setFromNode(copies > 1 ? node : "").build(), dated);
  }

  private List<RestorePoint> ofStack(String stack) {
    RestoreVolumeRequest request = RestoreVolumeRequest.newBuilder().setStack(stack).build();
    List<RestorePoint> dated = new ArrayList<>();
    Set<Set<String>> listed = new HashSet<>();
    // The date of a backup that failed for a volume selects an older backup's snapshots. Go from
    // oldest to newest, so that those snapshots are listed once, under their own date.
    for (StoredBackup backup : BackupHistory.backups(state).reversed()) {
      RestoreVolumeRequest exact = request.toBuilder().setAt(backup.getTakenAt()).build();
      List<VolumeBackup> chosen = chosenBy(exact);
      Set<String> snapshots =
          chosen.stream().map(saved -> saved.getSnapshot().getId()).collect(Collectors.toSet());
      if (!chosen.isEmpty() && listed.add(snapshots)) {
        dated.addFirst(point(exact, describe(chosen)));
      }
    }
    return withDefault(request, dated);
  }

  /** Returns no snapshots if the leader would refuse the request. */
  private List<VolumeBackup> chosenBy(RestoreVolumeRequest request) {
    try {
      List<String> names = RestoreRequests.names(state, chooser, request);
      return chooser.choose(names, List.of(), request, _ -> {});
    } catch (RejectedException _) {
      return List.of();
    }
  }

  private List<RestorePoint> withDefault(RestoreVolumeRequest request, List<RestorePoint> dated) {
    if (dated.isEmpty()) {
      return List.of();
    }
    List<RestorePoint> points = new ArrayList<>(dated);
    // A date in this text would be wrong once a newer backup ends. The request's preview has it.
    points.addFirst(point(request, "Recommended backup"));
    return points;
  }

  /** Describes a choice. The time has the same format as in a restore's notes. */
  private static String describe(List<VolumeBackup> chosen) {
    Instant taken =
        chosen.stream()
            .map(saved -> BackupChooser.time(saved.getTakenAt()))
            .min(Comparator.naturalOrder())
            .orElseThrow();
    long bytes = chosen.stream().mapToLong(saved -> saved.getSnapshot().getSizeBytes()).sum();
    List<String> parts = new ArrayList<>();
    parts.add(taken.toString());
    parts.add(chosen.size() == 1 ? chosen.getFirst().getNodeName() : chosen.size() + " volumes");
    parts.add(DurationAndSizeFormatter.bytes(bytes));
    if (chosen.stream().anyMatch(VolumeBackup::getRejected)) {
      parts.add("of a rejected copy");
    }
    if (chosen.stream().anyMatch(VolumeBackup::getLacksEarlierData)) {
      parts.add("without its earlier data");
    }
    if (chosen.stream().anyMatch(saved -> saved.getMode() == VolumeBackup.Mode.LIVE)) {
      parts.add("live");
    }
    return String.join(", ", parts);
  }

  private static RestorePoint point(RestoreVolumeRequest request, String text) {
    return RestorePoint.newBuilder().setRequest(request).setText(text).build();
  }
}

package dev.swarm.core.operation.backup;

import com.google.protobuf.Timestamp;
import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.StartedRestore;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the snapshots that a restore uses, and warns about a doubtful one. */
final class BackupChooser {
  /** A volume is nearly empty if it has shrunk by more than this factor. */
  private static final int SHRINKAGE = 10;

  /**
   * How far before the chosen backup to look for a loss of data, which can go unnoticed for days.
   */
  private static final Duration LOSS_WINDOW = Duration.ofDays(7);

  private final Snapshot state;
  private final List<StoredBackup> backups = new ArrayList<>();

  /** The entries of each volume, newest first. The key is its {@link StackVolumes#lineage}. */
  private final Map<String, List<Entry>> entries = new HashMap<>();

  /** The host paths from before their project's directory moved, by snapshot ID. */
  private final Map<String, String> formerPaths = new HashMap<>();

  /**
   * A backup's record of one copy. If the backup failed for that copy, the record has the error,
   * and repeats the snapshot of an earlier backup.
   */
  private record Entry(StoredBackup backup, VolumeBackup volume) {
    VolumeBackup saved() {
      return volume.toBuilder().clearError().build();
    }

    String snapshotId() {
      return volume.getSnapshot().getId();
    }

    boolean isFresh() {
      return volume.getError().isEmpty();
    }

    boolean isIn(StoredBackup other) {
      return backup.getId().equals(other.getId());
    }
  }

  BackupChooser(Snapshot state) {
    this.state = state;
    ProjectPaths projects = new ProjectPaths(state);
    for (StoredBackup stored : BackupHistory.backups(state)) {
      StoredBackup backup = projects.relocate(stored);
      backups.add(backup);
      for (int i = 0; i < backup.getVolumesCount(); i++) {
        VolumeBackup former = stored.getVolumes(i);
        add(backup, backup.getVolumes(i));
        if (!former.getName().equals(backup.getVolumes(i).getName())) {
          add(backup, former);
          formerPaths.put(former.getSnapshot().getId(), former.getName());
        }
      }
    }
  }

  private void add(StoredBackup backup, VolumeBackup volume) {
    if (volume.hasSnapshot()) {
      entries
          .computeIfAbsent(StackVolumes.lineage(volume.getName()), key -> new ArrayList<>())
          .add(new Entry(backup, volume));
    }
  }

  Optional<String> formerPath(VolumeBackup saved) {
    return Optional.ofNullable(formerPaths.get(saved.getSnapshot().getId()));
  }

  /** Returns the other snapshots of the backup that took the chosen ones. */
  List<VolumeBackup> savedBeside(List<VolumeBackup> chosen) {
    return listings(chosen.getFirst())
        .limit(1)
        .flatMap(entry -> entry.backup.getVolumesList().stream())
        .filter(one ->
            one.hasSnapshot()
                && chosen.stream().noneMatch(other -> other.getName().equals(one.getName())))
        .toList();
  }

  static Rejection noBackup(String name) {
    return Refuse.missing(
        "%s has no such backup; see 'swarm backup ls %s'".formatted(HostData.describe(name), name));
  }

  static Instant time(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds());
  }

  /**
   * Returns a volume's entries. In a backup from before an anonymous volume was renewed, these are
   * the entries of the volume that its task had then.
   */
  private List<Entry> entriesOf(String name) {
    List<Entry> all = entries.getOrDefault(StackVolumes.lineage(name), List.of());
    if (!StackVolumes.isAnonymous(name)) {
      return all;
    }
    boolean mounted = !Volumes.users(state, name).isEmpty();
    return all.stream()
        .filter(one -> one.volume.getName().equals(name) || (mounted && precedes(one, name, all)))
        .toList();
  }

  /**
   * Whether the entry has the anonymous volume that {@code name} has since replaced. A backup also
   * has volumes that no task mounts any more. Those belong to no stack, and count only if there is
   * no other.
   */
  private boolean precedes(Entry entry, String name, List<Entry> lineage) {
    Set<String> names =
        lineage.stream()
            .filter(one -> one.isIn(entry.backup))
            .map(one -> one.volume.getName())
            .collect(Collectors.toSet());
    return !names.contains(name)
        && (names.size() == 1 || entry.volume.getStacksCount() > 0)
        && StackVolumes.presentName(state, entry.volume.getName()).equals(name);
  }

  /**
   * Returns the snapshots of the named volumes, from the newest backup that has them all with their
   * data. An unfinished restore is repeated with its own backup, unless the request names another.
   *
   * @param companions the other copies that get their data from that backup
   */
  List<VolumeBackup> choose(
      List<String> names,
      List<NodeVolume> companions,
      RestoreVolumeRequest request,
      Consumer<String> notes)
      throws RejectedException {
    List<StartedRestore> repeated = repeatedBy(names, companions, request);
    List<List<Entry>> wanted = new ArrayList<>();
    for (String name : names) {
      List<Entry> again = request.getStack().isEmpty() ? repeatedCopy(name, repeated) : List.of();
      wanted.add(again.isEmpty() ? candidates(name, request) : again);
    }
    List<List<Entry>> complete = inCompleteBackups(wanted, request);
    if (complete.isEmpty()) {
      throw new RejectedException(
          Refuse.missing(
              "no backup has all of the volumes %s; see 'swarm backup ls VOLUME', and name fewer"
                  .formatted(String.join(", ", names))));
    }
    List<Entry> chosen;
    if (repeated.isEmpty()) {
      chosen = newestWithData(complete, companions, request);
      explainAge(names, wanted, companions, chosen, request).ifPresent(notes);
    } else {
      chosen = backupOf(repeated, complete, companions);
      notes.accept(
          "This repeats the unfinished restore of %s with the same backup. To use another one, add --at."
              .formatted(HostData.describe(repeated.getFirst().getName())));
    }
    return chosen.stream().map(Entry::saved).toList();
  }

  /** Returns the wanted entries of each eligible backup that has all volumes from the same run. */
  private List<List<Entry>> inCompleteBackups(
      List<List<Entry>> wanted, RestoreVolumeRequest request) {
    List<List<Entry>> complete = new ArrayList<>();
    for (StoredBackup backup : eligible(request)) {
      boolean hasAll =
          wanted.stream()
              .allMatch(ofVolume -> ofVolume.stream().anyMatch(entry -> entry.isIn(backup)));
      if (!hasAll) {
        continue;
      }
      List<Entry> inBackup =
          wanted.stream().flatMap(List::stream).filter(entry -> entry.isIn(backup)).toList();
      if (isOfOneRun(inBackup)) {
        complete.add(inBackup);
      }
    }
    return complete;
  }

  /** Returns the unfinished restores that a request repeats. */
  private List<StartedRestore> repeatedBy(
      List<String> names, List<NodeVolume> companions, RestoreVolumeRequest request) {
    if (request.hasAt() || !request.getNewName().isEmpty()) {
      return List.of();
    }
    List<String> present = names.stream().map(one -> StackVolumes.presentName(state, one)).toList();
    Predicate<StartedRestore> comesAlong =
        started ->
            companions.stream()
                .anyMatch(copy ->
                    RepeatedRestores.concerns(state, started, copy.name(), copy.node().value()));
    return RepeatedRestores.all(state).stream()
        .filter(started ->
            (present.contains(started.getName()) && isRequestedCopy(started, request))
                || comesAlong.test(started))
        .filter(started -> !started.getSnapshotId().isEmpty() || hasSeveralSnapshots(started))
        .toList();
  }

  private boolean hasSeveralSnapshots(StartedRestore started) {
    return entriesOf(started.getName()).stream().map(Entry::snapshotId).distinct().count() > 1;
  }

  private boolean isRequestedCopy(StartedRestore started, RestoreVolumeRequest request) {
    boolean anyNode = request.getFromNode().isEmpty() && !isPerNode(started.getName());
    String node = request.getFromNode().isEmpty() ? request.getNode() : request.getFromNode();
    return anyNode
        || node.isEmpty()
        || node.equals(started.getNodeId())
        || node.equals(state.nodeName(new NodeId(started.getNodeId())))
        || snapshotOf(started).filter(saved -> isFrom(saved, node)).isPresent();
  }

  Optional<VolumeBackup> snapshotOf(StartedRestore started) {
    return entriesFor(started).map(Entry::saved).findFirst();
  }

  private Stream<Entry> entriesFor(StartedRestore started) {
    return entries.getOrDefault(StackVolumes.lineage(started.getName()), List.of()).stream()
        .filter(one -> one.snapshotId().equals(started.getSnapshotId()));
  }

  /**
   * Returns the entries with the snapshot that the volume's unfinished restore has used. The
   * repeated restore thus takes the same node's copy, even if several nodes had one.
   */
  private List<Entry> repeatedCopy(String name, List<StartedRestore> repeated) {
    List<StartedRestore> own = repeated.stream().filter(one -> one.getName().equals(name)).toList();
    return own.size() == 1 ? entriesFor(own.getFirst()).toList() : List.of();
  }

  /**
   * Returns the entries of the backup that the unfinished restores have used. It takes the oldest
   * backup with their snapshots, because a later backup that fails for a volume lists the same
   * snapshot again.
   */
  private List<Entry> backupOf(
      List<StartedRestore> repeated, List<List<Entry>> complete, List<NodeVolume> companions)
      throws RejectedException {
    List<String> needed = repeated.stream().map(StartedRestore::getSnapshotId).toList();
    for (List<Entry> all : complete.reversed()) {
      Set<String> snapshots =
          withCompanions(all, companions)
              .map(saved -> saved.getSnapshot().getId())
              .collect(Collectors.toSet());
      if (snapshots.containsAll(needed)) {
        return all;
      }
    }
    String name = repeated.getFirst().getName();
    throw RestoreRequests.cannotRestore(
        name,
        "its last restore is unfinished, and that restore's backup is unknown or lacks some of these volumes; see 'swarm backup ls %s', and name a backup with --at"
            .formatted(name));
  }

  private Stream<VolumeBackup> withCompanions(List<Entry> all, List<NodeVolume> companions) {
    return Stream.concat(
        all.stream().map(Entry::saved),
        companions.stream().flatMap(copy -> savedWith(all.getFirst().saved(), copy).stream()));
  }

  /**
   * Returns the entries of the newest backup in which no volume lacks its earlier data. A backup
   * that lacks data is chosen only if the request has exactly its date.
   */
  private List<Entry> newestWithData(
      List<List<Entry>> complete, List<NodeVolume> companions, RestoreVolumeRequest request)
      throws RejectedException {
    for (List<Entry> all : complete) {
      boolean named =
          request.hasAt()
              && BackupDates.hasDate(all.getFirst().backup, request.getAt().getSeconds());
      if (named || withoutData(all, companions).findAny().isEmpty()) {
        return all;
      }
    }
    String name = withoutData(complete.getFirst(), companions).findFirst().orElseThrow().getName();
    throw RestoreRequests.cannotRestore(
        name,
        "each backup that fits the request lacks its earlier data; see 'swarm backup ls %s', and name fewer volumes, or a backup's date with --at"
            .formatted(name));
  }

  private Stream<VolumeBackup> withoutData(List<Entry> all, List<NodeVolume> companions) {
    return withCompanions(all, companions)
        .filter(saved -> saved.getRejected() || goodBefore(saved).isPresent());
  }

  /**
   * If a snapshot was taken after its volume had lost data, and that loss still counts, returns the
   * last snapshot from before the loss.
   */
  Optional<VolumeBackup> goodBefore(VolumeBackup saved) {
    if (!BackupCatalog.lacksMissedData(state, saved)) {
      return Optional.empty();
    }
    return predecessors(saved).stream()
        .filter(one -> !lacksMissedData(one))
        .map(Entry::saved)
        .findFirst();
  }

  /** Returns the index of the backup that took a snapshot. */
  long indexOf(VolumeBackup saved) {
    return listings(saved).mapToLong(one -> one.backup.getIndex()).findFirst().orElse(0);
  }

  /** Says why the snapshots are not from the newest backup that the request allows. */
  private Optional<String> explainAge(
      List<String> names,
      List<List<Entry>> wanted,
      List<NodeVolume> companions,
      List<Entry> chosen,
      RestoreVolumeRequest request) {
    StoredBackup newest =
        eligible(request).stream()
            .filter(backup ->
                !request.hasAt()
                    || backup.getTakenAt().getSeconds() <= request.getAt().getSeconds())
            .findFirst()
            .orElse(chosen.getFirst().backup);
    if (newest.getIndex() < chosen.getFirst().backup.getIndex()
        || chosen.stream().allMatch(one -> one.isFresh() && one.isIn(newest))) {
      return Optional.empty();
    }
    List<String> flaws = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      flaw(newest, names.get(i), wanted.get(i)).ifPresent(flaws::add);
    }
    boolean concernsAll = flaws.size() == names.size() || flaws.isEmpty();
    if (flaws.isEmpty()) {
      for (NodeVolume copy : companions) {
        flaw(newest, copy.name(), entriesOf(copy.name())).ifPresent(flaws::add);
      }
    }
    String why =
        "The backup of %s %s".formatted(BackupDates.of(newest), BackupSteps.summary(flaws));
    if (concernsAll) {
      return Optional.of(why + ", so an older backup is used.");
    }
    return Optional.of(
        "Newer backups have only some of these volumes, so they are not used. %s. To get newer data of the others, restore them by name."
            .formatted(why));
  }

  private Optional<String> flaw(StoredBackup backup, String name, List<Entry> ofVolume) {
    List<Entry> saved = ofVolume.stream().filter(one -> one.isIn(backup)).toList();
    if (saved.isEmpty()) {
      return Optional.of("lacks " + HostData.describe(name));
    }
    if (saved.stream().anyMatch(one -> one.volume.getRejected())) {
      return Optional.of("has a rejected copy of " + HostData.describe(name));
    }
    if (saved.stream().anyMatch(this::lacksMissedData)) {
      return Optional.of("has %s without its earlier data".formatted(HostData.describe(name)));
    }
    return saved.stream()
        .filter(one -> !one.isFresh())
        .findFirst()
        .map(one -> "failed for %s (%s)".formatted(HostData.describe(name), one.volume.getError()));
  }

  private List<StoredBackup> eligible(RestoreVolumeRequest request) {
    return request.hasAt() ? BackupDates.eligible(backups, request.getAt().getSeconds()) : backups;
  }

  private static boolean isOfOneRun(List<Entry> all) {
    return all.stream().allMatch(Entry::isFresh)
        || all.stream().map(one -> one.volume.getTakenAt()).distinct().count() == 1;
  }

  private boolean lacksMissedData(Entry entry) {
    return BackupCatalog.lacksMissedData(state, entry.volume);
  }

  private static boolean matches(VolumeBackup volume, RestoreVolumeRequest request) {
    // Another stack may have the same path on another node.
    boolean foreign =
        TaskData.named(volume.getName()) instanceof TaskData.HostPath
            && !request.getStack().isEmpty()
            && !volume.getStacksList().contains(request.getStack());
    return !foreign
        && (!request.hasAt() || volume.getTakenAt().getSeconds() <= request.getAt().getSeconds())
        && (request.getFromNode().isEmpty() || isFrom(volume, request.getFromNode()));
  }

  /**
   * Returns the volume's entries that match the request, one for each backup. For a stack's
   * per-node volume, it returns the entries of all nodes' copies.
   */
  private List<Entry> candidates(String name, RestoreVolumeRequest request)
      throws RejectedException {
    Set<String> unused = snapshotsOfUnusedCopies(name);
    List<Entry> saved =
        entriesOf(name).stream()
            .filter(one -> matches(one.volume, request))
            .filter(one -> !request.getFromNode().isEmpty() || !unused.contains(one.snapshotId()))
            .toList();
    if (saved.isEmpty()) {
      throw new RejectedException(notSavedAlone(name));
    }
    List<String> nodes =
        saved.stream().map(one -> one.volume.getNodeName()).distinct().sorted().toList();
    if (nodes.size() > 1 && unused.isEmpty() && isPerNode(name)) {
      if (!request.getStack().isEmpty() && request.getNode().isEmpty()) {
        return saved;
      }
      saved = saved.stream().filter(one -> isFrom(one.volume, request.getNode())).toList();
      Refuse.ifPresent(
          Checks.refuseIf(
              saved.isEmpty(),
              "volume %s has backups from several nodes (%s): choose one with --from"
                  .formatted(name, String.join(", ", nodes))));
    }
    Set<String> seen = new HashSet<>();
    return saved.stream().filter(one -> seen.add(one.backup.getId())).toList();
  }

  private Rejection notSavedAlone(String name) {
    Optional<String> parent =
        entries.keySet().stream()
            .filter(outer -> name.startsWith(outer + "/"))
            .max(Comparator.naturalOrder());
    if (parent.isEmpty()) {
      return noBackup(name);
    }
    return Refuse.missing(
        "host path %s is saved only as a part of %s: restore that path, or get its files with --as"
            .formatted(name, parent.get()));
  }

  /** Returns the volumes with a backup that a stack mounts, or mounted before it was removed. */
  List<String> volumesOfStack(RestoreVolumeRequest request) {
    String stack = request.getStack();
    if (StackVolumes.isDeployed(state, stack)) {
      return volumesOfDeployedStack(request);
    }
    for (StoredBackup backup : eligible(request)) {
      List<String> names =
          backup.getVolumesList().stream()
              .filter(one -> one.hasSnapshot() && matches(one, request))
              .filter(one -> one.getStacksList().contains(stack))
              .map(VolumeBackup::getName)
              .distinct()
              .toList();
      if (!names.isEmpty()) {
        return names;
      }
    }
    return List.of();
  }

  private List<String> volumesOfDeployedStack(RestoreVolumeRequest request) {
    Set<String> savedNames = new HashSet<>();
    for (List<Entry> ofVolume : entries.values()) {
      for (Entry entry : ofVolume) {
        if (matches(entry.volume, request)) {
          savedNames.add(entry.volume.getName());
        }
      }
    }
    Predicate<String> belongsToStack = StackVolumes.belongsTo(state, request.getStack());
    Set<String> names = new TreeSet<>();
    for (String savedName : savedNames) {
      String name = StackVolumes.presentName(state, savedName);
      if (belongsToStack.test(name)
          && !StackVolumes.isScaledAway(state, name)
          && !isSwitchedOff(name)) {
        names.add(name);
      }
    }
    return List.copyOf(names);
  }

  /**
   * Whether the volume's backups are now turned off. Its last backup never expires, so including it
   * would force the stack's other volumes back to that old backup.
   */
  private boolean isSwitchedOff(String name) {
    return BackupCoverage.mode(state, NodeVolume.of(name, NodeId.NONE)) == Mode.OFF;
  }

  /**
   * Returns the IDs of the snapshots that have a single volume's name, but are of an unrelated
   * volume on another node. A restore uses them only with {@code --from}.
   */
  private Set<String> snapshotsOfUnusedCopies(String name) {
    List<NodeVolume> copies = Volumes.withData(state, name);
    if (copies.size() != 1
        || !copies.getFirst().isLatest()
        || !Volumes.isGuarded(state, copies.getFirst())) {
      return Set.of();
    }
    VolumeBackup used = BackupCoverage.describe(state, copies.getFirst());
    return backups.stream()
        .map(StoredBackup::getVolumesList)
        .filter(saved -> saved.stream().anyMatch(one -> BackupCatalog.isSameCopy(one, used)))
        .flatMap(List::stream)
        .filter(one -> one.getName().equals(name) && !BackupCatalog.isSameCopy(one, used))
        .map(one -> one.getSnapshot().getId())
        .collect(Collectors.toSet());
  }

  private static boolean isFrom(VolumeBackup backup, String node) {
    return backup.getNodeName().equals(node) || backup.getNodeId().equals(node);
  }

  private boolean isPerNode(String name) {
    return Volumes.whyPerNode(state, name).isPresent()
        || BackupCatalog.latest(state).stream()
                .flatMap(latest -> latest.getVolumesList().stream())
                .filter(one -> one.getName().equals(name))
                .count()
            > 1;
  }

  /**
   * Returns the snapshot of {@code other} from the backup that has {@code first}, or else its last
   * snapshot. If {@code other} is a host path without a label that was emptied, returns its own
   * last good snapshot instead. A cleared log directory thus does not force an older backup on the
   * database beside it.
   */
  Optional<VolumeBackup> savedWith(VolumeBackup first, NodeVolume other) {
    Optional<VolumeBackup> found = inSameBackup(first, other);
    if (found.isEmpty()) {
      found = lastOf(other);
    }
    return found.map(saved -> saved.getByDefault() ? goodBefore(saved).orElse(saved) : saved);
  }

  private Optional<VolumeBackup> inSameBackup(VolumeBackup first, NodeVolume other) {
    VolumeBackup copy = BackupCoverage.describe(state, other);
    List<Entry> others = entriesOf(other.name());
    // Several backups can list the snapshot, because one that fails for a volume repeats its last
    // snapshot, possibly beside other snapshots or for another node.
    for (Entry listing : listings(first).toList()) {
      List<Entry> inBackup = others.stream().filter(entry -> entry.isIn(listing.backup)).toList();
      for (Entry entry : inBackup) {
        if (isFrom(entry.volume, listing.volume.getNodeId())) {
          return Optional.of(entry.saved());
        }
      }
      for (Entry entry : inBackup) {
        if (BackupCatalog.isSameCopy(entry.volume, copy)) {
          return Optional.of(entry.saved());
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the entries that list the snapshot of {@code saved}, oldest first. */
  private Stream<Entry> listings(VolumeBackup saved) {
    return entriesOf(saved.getName()).reversed().stream()
        .filter(one -> one.snapshotId().equals(saved.getSnapshot().getId()));
  }

  Optional<VolumeBackup> lastOf(NodeVolume copy) {
    VolumeBackup described = BackupCoverage.describe(state, copy);
    return entriesOf(copy.name()).stream()
        .filter(one -> BackupCatalog.isSameCopy(one.volume, described))
        .map(Entry::saved)
        .filter(saved -> !saved.getRejected() || goodBefore(saved).isPresent())
        .findFirst();
  }

  /**
   * Returns a warning if the volume was recreated or nearly emptied shortly before the snapshot.
   */
  Optional<String> warning(VolumeBackup chosen) {
    Instant horizon = time(chosen.getTakenAt()).minus(LOSS_WINDOW);
    VolumeBackup later = chosen;
    for (Entry entry : predecessors(chosen)) {
      if (entry.volume.getRejected() || goodBefore(entry.saved()).isPresent()) {
        continue;
      }
      VolumeBackup earlier = entry.volume;
      boolean recreated =
          !earlier.getName().equals(later.getName())
              || (earlier.getDataId() != 0
                  && later.getDataId() != 0
                  && earlier.getDataId() != later.getDataId());
      if (recreated || isNearlyEmptied(earlier.getSnapshot(), chosen.getSnapshot())) {
        return Optional.of(describeLoss(recreated ? "recreated" : "nearly emptied", chosen, entry));
      }
      if (time(earlier.getTakenAt()).isBefore(horizon)) {
        break;
      }
      later = earlier;
    }
    return Optional.empty();
  }

  private String describeLoss(String loss, VolumeBackup chosen, Entry before) {
    VolumeBackup earlier = before.volume;
    String from = isPerNode(chosen.getName()) ? "--from " + earlier.getNodeId() + " " : "";
    // Name the time of the backup, not of the snapshot, so that --at also selects its other
    // volumes.
    String command =
        "swarm volume restore --at %s %s%s"
            .formatted(time(before.backup.getTakenAt()), from, chosen.getName());
    return "Warning: the volume was %s before that backup, which has %s. The backup of %s has %s; to use it, run '%s'."
        .formatted(
            loss,
            DurationAndSizeFormatter.bytes(chosen.getSnapshot().getSizeBytes()),
            time(earlier.getTakenAt()),
            DurationAndSizeFormatter.bytes(earlier.getSnapshot().getSizeBytes()),
            command);
  }

  /**
   * Returns the entry of the same volume in each earlier backup, newest first. If a backup has
   * several copies, the one with the chosen snapshot's data is preferred.
   */
  private List<Entry> predecessors(VolumeBackup chosen) {
    long index = indexOf(chosen);
    boolean perNode = isPerNode(chosen.getName());
    Predicate<Entry> same = one -> BackupCatalog.isSameCopy(one.volume, chosen);
    Map<String, Entry> byBackup = new LinkedHashMap<>();
    for (Entry one : entriesOf(chosen.getName())) {
      if (one.backup.getIndex() < index
          && (same.test(one) || !perNode || isFrom(one.volume, chosen.getNodeId()))) {
        byBackup.merge(one.backup.getId(), one, (first, next) -> same.test(next) ? next : first);
      }
    }
    return List.copyOf(byBackup.values());
  }

  /**
   * Compares the sizes and the numbers of files. Each snapshot has one extra file that is not the
   * volume's.
   */
  private static boolean isNearlyEmptied(ResticSnapshot earlier, ResticSnapshot later) {
    return later.getSizeBytes() < earlier.getSizeBytes() / SHRINKAGE
        || (earlier.getFiles() > 1 && (later.getFiles() - 1) * SHRINKAGE < earlier.getFiles() - 1);
  }
}

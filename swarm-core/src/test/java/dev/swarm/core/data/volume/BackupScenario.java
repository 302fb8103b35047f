package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.volume.HostPathSurvey;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.operation.backup.RepositoryIdentity;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupStatus;
import dev.swarm.v1.BackupTarget;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathsResponse;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Takes the leader's steps for backups, with nodes that save whatever they are asked to. */
abstract class BackupScenario extends VolumeScenario {
  static final BackupControl CONTROL = new BackupControl("");
  static final Decision<Boolean> FINISH = SwarmRecovery.finishing(Restoration.finish(List.of()));
  static final BackupTarget FRESH =
      BackupTarget.newBuilder()
          .setPassword("the-password")
          .setStateKey("the-state-key")
          .setSeries("series")
          .build();

  /** The snapshots, and whether each has the swarm's tag. */
  final Map<String, Boolean> repository = new TreeMap<>();

  /** Has the counts of the next snapshots. */
  final ResticSnapshot.Builder contents = ResticSnapshot.newBuilder();

  /** The volumes and host paths whose next snapshots have no files. */
  final Set<String> emptyVolumes = new HashSet<>();

  /** How far the leader's clock is ahead. */
  Duration clockError = Duration.ZERO;

  List<String> lostImages = List.of();
  String recoveryFile = "";
  Snapshot savedState = Snapshot.EMPTY;
  ResticSnapshot stateSnapshot = ResticSnapshot.getDefaultInstance();
  private int snapshots;

  BackupScenario() {
    cluster.historyLimit(5);
    cluster.run();
    report(a, "data", VolumeMark.newBuilder().setDataId(7).setGeneration(3).build());
  }

  final void report(NodeId node, String name, VolumeMark mark) {
    VolumeInventory.Builder inventory = VolumeInventory.newBuilder();
    Volumes.on(cluster.snapshot(), node)
        .forEach(copy -> inventory.putMarks(copy.name(), copy.mark()));
    accept(InventoryControl.record(node, inventory.putMarks(name, mark).build()));
  }

  static EnableBackupsRequest.Builder request(String repository) {
    EnableBackupsRequest.Builder request = EnableBackupsRequest.newBuilder();
    request
        .getSettingsBuilder()
        .setRepository(repository)
        .getCredentialsBuilder()
        .setS3AccessKeyId("id")
        .setS3SecretAccessKey("the-secret");
    return request;
  }

  static ServiceSpec labelled(ServiceSpec spec, String mode) {
    return lastMount(
        spec, mount -> mount.getVolumeOptionsBuilder().putLabels(VolumeBackupLabel.KEY, mode));
  }

  void enable() {
    recoveryFile =
        cluster
            .accept(CONTROL.enable(request("s3:https://store/bucket").build(), FRESH))
            .getRecoveryFile();
    save();
  }

  BackupOperation operation() {
    String newest = BackupCatalog.plan(cluster.snapshot()).getOperationIdsList().getLast();
    return BackupCatalog.operation(cluster.snapshot(), newest).orElseThrow();
  }

  BackupSteps steps() {
    return BackupSteps.of(operation());
  }

  BackupStatus status() {
    return BackupReport.status(cluster.snapshot(), "");
  }

  private ResticSnapshot snapshot() {
    String id = "%020x".formatted(++snapshots);
    repository.put(id, true);
    return contents.setId(id).build();
  }

  private ResticSnapshot snapshotOf(String name) {
    return emptyVolumes.contains(name) ? snapshot().toBuilder().setFiles(1).build() : snapshot();
  }

  /** Takes the running operation from its start until the backup is recorded. */
  void save() {
    Instant clock = cluster.now().plus(clockError);
    if (operation().getPhase() == Phase.OPENING) {
      accept(steps().advance(Phase.SAVING_VOLUMES));
    }
    accept(
        steps()
            .volumesSaved(
                BackupCoverage.groups(cluster.snapshot()).stream()
                    .flatMap(List::stream)
                    .map(volume ->
                        volume.getError().isEmpty()
                            ? volume.toBuilder()
                                .setSnapshot(snapshotOf(volume.getName()))
                                .setTakenAt(Durations.toWire(clock))
                                .build()
                            : volume)
                    .toList()));
    if (operation().getPhase() == Phase.SAVING_STATE) {
      saveState(clock);
    }
  }

  void saveState(Instant clock) {
    savedState = steps().stateToSave(cluster.snapshot(), clock);
    stateSnapshot = snapshot();
    accept(steps().stateSaved(clock, stateSnapshot, lostImages));
  }

  BackupOperation backUp(String... forget) {
    accept(CONTROL.run(RunBackupRequest.newBuilder().addAllForgetVolumes(List.of(forget)).build()));
    return finishBackup();
  }

  BackupOperation finishBackup() {
    save();
    accept(steps().verified(BackupJobStatus.getDefaultInstance()));
    accept(steps().expire(Map.copyOf(repository)));
    BackupCatalog.plan(cluster.snapshot()).getExpiredSnapshotsList().forEach(repository::remove);
    accept(steps().expired(false));
    return operation();
  }

  /** Completes the backup of the state that a resolve has started. */
  void saveChoice() {
    accept(RepositoryIdentity.opened(steps(), ""));
    assertEquals(Phase.SAVING_STATE, operation().getPhase());
    saveState(cluster.now());
    assertEquals(Phase.DONE, operation().getPhase());
  }

  void beginRestore(String name) {
    accept(CONTROL.restoreVolume(RestoreVolumeRequest.newBuilder().setName(name).build()));
    accept(VolumeRestores.freeze(steps()));
  }

  void install() {
    accept(VolumeRestores.installed(steps(), operation().getWork().getRestoresList(), List.of()));
  }

  String refusal(Decision<?> decision) {
    Verdict<?> verdict =
        decision.decide(
            cluster.snapshot(),
            new Decision.Context(cluster.now(), cluster.snapshot().index() + 1, () -> "id"));
    return assertInstanceOf(Verdict.Rejected.class, verdict).rejection().message();
  }

  String problems() {
    return Diagnoses.of(cluster).problems().stream()
        .map(one -> one.getKind() + " " + one.getRemedy())
        .collect(Collectors.joining("\n"));
  }

  /** Answers the leader's questions about host paths, for all nodes alike. */
  void survey(HostPathContent content) {
    for (HostPathSurvey survey : HostPathSurvey.due(cluster.snapshot())) {
      HostPathsResponse answer =
          HostPathsResponse.newBuilder()
              .addAllContents(Collections.nCopies(survey.paths().size(), content))
              .build();
      accept(
          survey.record(
              survey.nodes().stream().collect(Collectors.toMap(node -> node, node -> answer))));
    }
  }

  void lose(NodeId node) {
    cluster.state(node, Node.State.DOWN);
    cluster.run();
  }

  void loseAll(ContinueRestoreRequest.Builder nodes) throws RejectedException {
    cluster.restore(
        SwarmRecovery.opened(savedState, stateSnapshot, BackupTargets.parse(recoveryFile)),
        new NodeId("manager"));
    accept(CONTROL.continueRestore(nodes.build()));
    accept(steps().advance(Phase.AWAITING_NODES));
  }

  void replaceNodes() {
    accept(SwarmRecovery.mapNodes(steps()));
    while (operation().getPhase() == Phase.REPLACING_NODES) {
      accept(SwarmRecovery.replaceNode(steps()));
    }
  }

  void installAndResume() {
    for (VolumeRestore restore : operation().getWork().getRestoresList()) {
      accept(VolumeRestores.installed(steps(), List.of(restore), List.of()));
    }
    accept(steps().advance(Phase.RESUMING));
    accept(FINISH);
    assertEquals(Phase.DONE, operation().getPhase());
  }
}

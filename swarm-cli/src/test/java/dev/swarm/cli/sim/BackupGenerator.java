package dev.swarm.cli.sim;

import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.HeldPath;
import dev.swarm.v1.VolumeBackup;
import java.util.List;
import java.util.Optional;

/** Adds backups and restores before a run's other requests. */
record BackupGenerator(Choices choose) {
  static String restoreSwarm(Setup setup) {
    return "swarm restore --from=swarm.recovery --nodes=" + setup.workers();
  }

  /** Returns a stack, or the names of all single volumes with a backup. */
  private Optional<String> severalVolumes(Snapshot state) {
    List<VolumeBackup> saved =
        BackupReport.status(state, "").getVolumesList().stream()
            .filter(VolumeBackup::hasSnapshot)
            .toList();
    List<String> names =
        saved.stream()
            .map(VolumeBackup::getName)
            .filter(name -> Volumes.isSingle(state, name))
            .distinct()
            .toList();
    return names.size() > 1 && choose.random().oneIn(2)
        ? Optional.of(String.join(" ", names))
        : choose.among(
            saved.stream()
                .flatMap(one -> one.getStacksList().stream())
                .map(stack -> "--stack=" + stack));
  }

  String before(Snapshot state) {
    if (choose.random().percent(45)) {
      return "";
    }
    List<String> held = HeldPaths.all(state).map(HeldPath::getPath).sorted().toList();
    if (!held.isEmpty() && choose.random().oneIn(2)) {
      return "swarm volume resolve " + held.getFirst() + "\n";
    }
    if (!BackupCatalog.plan(state).getEnabled() || BackupCatalog.isReadOnly(state)) {
      return "swarm backup enable s3:https://store/bucket-"
          + Generations.of(state)
          + BackupCatalog.plan(state).getForkId()
          + choose.maybe(30, "--schedule='*/2 * * * *'")
          + "\n";
    }
    // With role changes, managers are nodes without agents, which a restore would remove as lost.
    if (choose.has(Feature.RESTORES)
        && !choose.has(Feature.ROLE_CHANGES)
        && choose.random().oneIn(3)) {
      return choose.maybe(70, newMachine(choose.host()) + "\nsleep 10s\n")
          + restoreSwarm(choose.setup())
          + choose.maybe(50, "&")
          + "\n";
    }
    if (choose.random().oneIn(10)) {
      String moved =
          BackupCatalog.plan(state)
              .getTarget()
              .getSettings()
              .getRepository()
              .replace("//store", "//store2");
      return "swarm backup update "
          + choose.of(
              "--schedule='*/3 * * * *'",
              "--image=restic:1",
              "--image=restic:2 &",
              "--repository=" + moved + " &")
          + "\n";
    }
    Optional<String> several = severalVolumes(state).filter(_ -> choose.random().oneIn(4));
    if (several.isPresent()) {
      return "swarm volume restore " + several.get() + choose.maybe(50, "&") + "\n";
    }
    Optional<String> saved =
        choose.among(
            BackupReport.status(state, "").getVolumesList().stream()
                .filter(VolumeBackup::hasSnapshot)
                .map(volume ->
                    volume.getName()
                        + (volume.getNodeName().isEmpty()
                                || Volumes.isSingle(state, volume.getName())
                            ? ""
                            : " --from=" + volume.getNodeName())));
    String command =
        saved
            .filter(_ -> choose.random().percent(60))
            .map(volume ->
                "swarm volume restore "
                    + volume
                    + choose.maybe(40, "--node=" + choose.host())
                    + choose.maybe(10, "--as=copy"))
            .orElseGet(
                () -> choose.random().oneIn(12) ? "swarm backup disable" : "swarm backup run");
    return command + choose.maybe(50, "&") + "\n";
  }

  /** Makes the host a node that the backup lacks, with an empty disk, its own, or an older copy. */
  private String newMachine(String host) {
    String original = choose.host();
    return choose.of(
        "fault replace " + host,
        "fault rejoin " + host,
        "disk snapshot %1$s\nswarm backup run\nfault copy-disk --from=%1$s %2$s"
            .formatted(original, host));
  }
}

package dev.swarm.core.operation.backup;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.RestoreVolumeRequest;
import java.util.List;

/** Checks a request to restore volumes. */
final class RestoreRequests {
  /** Each copy's install record lists the others, and all must fit in one Raft entry. */
  private static final int COPIES_MAX = 80;

  private RestoreRequests() {}

  /** Returns the volumes and host paths that a valid request asks for. */
  static List<String> names(Snapshot state, BackupChooser chooser, RestoreVolumeRequest request)
      throws RejectedException {
    if (!request.getStack().isEmpty()) {
      checkSeveral(request);
      return namesOfStack(chooser, request);
    }
    List<String> names = List.of(request.getName());
    if (request.getNamesCount() > 0) {
      checkSeveral(request);
      names = request.getNamesList();
    }
    checkCount(names.size());
    List<String> written =
        request.getNewName().isEmpty()
            ? names.stream()
                .filter(name -> TaskData.named(name) instanceof TaskData.Volume)
                .toList()
            : List.of(request.getNewName());
    Refuse.ifPresent(
        Checks.each(written, name -> VolumeProtocol.nameProblem(name).map(Refuse::invalid)));
    for (String name : written) {
      if (ClusterVolumes.dataNamed(state, name) instanceof TaskData.ClusterVolume) {
        throw cannotRestore(
            name,
            "it is a cluster volume; restore to a local volume with another name (--as), and copy"
                + " the data with a task that mounts both");
      }
    }
    return names.stream().map(name -> PathCoverage.nameInBackups(state, name)).distinct().toList();
  }

  private static void checkSeveral(RestoreVolumeRequest request) throws RejectedException {
    boolean stackAndNames = !request.getStack().isEmpty() && request.getNamesCount() > 0;
    if (stackAndNames || !request.getName().isEmpty()) {
      throw new RejectedException(
          Refuse.invalid("a restore takes only one of a name, several names and a stack"));
    }
    if (!request.getNewName().isEmpty()) {
      throw new RejectedException(Refuse.invalid("--as takes only one volume"));
    }
  }

  private static List<String> namesOfStack(BackupChooser chooser, RestoreVolumeRequest request)
      throws RejectedException {
    List<String> names = chooser.volumesOfStack(request);
    if (names.isEmpty()) {
      throw new RejectedException(
          Refuse.missing(
              "no volume of stack %s has such a backup; see 'swarm backup ls', and name the volumes"
                  .formatted(request.getStack())));
    }
    return names;
  }

  static void checkCount(int copies) throws RejectedException {
    Refuse.ifPresent(Checks.range(copies, 1, COPIES_MAX, "the number of volumes in one restore"));
  }

  static RejectedException cannotRestore(String name, String why) {
    return new RejectedException(
        Refuse.precondition("cannot restore %s: %s".formatted(HostData.describe(name), why)));
  }
}

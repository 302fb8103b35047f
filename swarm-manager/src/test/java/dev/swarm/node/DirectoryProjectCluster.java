package dev.swarm.node;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.model.wire.ReplacedVolume;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.testing.FakeProjectCluster;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.FileSync;
import dev.swarm.v1.FileSyncResult;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.SyncVolumeRequest;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.worker.os.files.TarArchive;
import dev.swarm.worker.os.files.TreePatcher;
import dev.swarm.worker.os.files.TreeSurvey;
import docker.swarmkit.v1.TaskSpec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A swarm with one volume, which is a real directory that the worker's code reads and edits. */
final class DirectoryProjectCluster extends FakeProjectCluster {
  private final Path volume;
  private Snapshot state = Snapshot.EMPTY;
  ByteString record = ByteString.EMPTY;

  /** Whether the node runs version 0.2. */
  boolean old;

  /** Unless negative, edits fail after this many bytes, and before their record is stored. */
  int failAfterBytes = -1;

  /** Whether the swarm knows which checkout deployed last. */
  boolean storesCheckouts;

  DirectoryProjectCluster(Path volume) {
    this.volume = volume;
    listing.getProjectBuilder().setStack("app");
  }

  @Override
  public void updateProject(UpdateProjectRequest request) {
    if (storesCheckouts) {
      var context = new Decision.Context(Instant.now(), state.index() + 1, () -> "id");
      var accepted = (Verdict.Accepted<?>) ProjectControl.update(request).decide(state, context);
      state = state.apply(context.index(), context.now(), accepted.changes()).snapshot();
      listing.setProject(ProjectControl.find(state, request.getStack()));
    }
  }

  @Override
  public ByteString sync(SyncVolumeRequest request, InputStream data) throws IOException {
    FileSync header = FileSync.parseDelimitedFrom(data);
    FileSyncResult.Builder result = FileSyncResult.newBuilder().setRecord(record);
    if (request.getCreate()) {
      fill(data, header.getRecord());
      return super.sync(request, data);
    }
    if (header.hasSurvey() && !old) {
      return TreeSurvey.of(volume, header.getSurvey()).toByteString();
    }
    if (header.hasReplacement() && !old) {
      String kept =
          ReplacedVolume.name(request.getVolume().getName(), header.getReplacement().getNumber());
      Files.move(volume, volume.resolveSibling(kept));
      listing.addCopiesBuilder().setName(kept).setNodeName("one");
      fill(data, header.getReplacement().getRecord());
      return result.setReplaced(true).build().toByteString();
    }
    try (TreePatcher patcher = new TreePatcher(volume, header)) {
      if (header.getDirectoriesCount() > 0 && !old) {
        return FileSyncResult.newBuilder()
            .setChangedDirectories(true)
            .addAllConflicts(patcher.changeDirectories())
            .build()
            .toByteString();
      }
      if (result.addAllConflicts(patcher.conflicts()).getConflictsCount() == 0
          && !header.getRecord().isEmpty()) {
        if (failAfterBytes >= 0 && header.getChangesCount() > 0) {
          patcher.apply(new ByteArrayInputStream(data.readNBytes(failAfterBytes)));
          throw new IOException("the node crashed");
        }
        patcher.apply(data);
        record = header.getRecord();
      }
    }
    return result.build().toByteString();
  }

  /** Like the managers, keeps a deployed service's restart counter. */
  @Override
  public StackPlan plan(DeployRequest request) {
    DeployRequest.Builder resolved = request.toBuilder();
    TaskSpec.Builder task =
        resolved.getSpecBuilder().getServicesBuilder(0).getSpecBuilder().getTaskBuilder();
    deployed.forEach(stored ->
        task.setForceUpdate(Math.max(task.getForceUpdate(), stored.getTask().getForceUpdate())));
    return super.plan(resolved.build());
  }

  private void fill(InputStream archive, ByteString sent) throws IOException {
    TarArchive.extract(archive, Files.createDirectory(volume), false);
    record = sent;
  }

  static Map<String, String> content(Path root) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file :
          all.filter(each -> !Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS)).toList()) {
        files.put(
            root.relativize(file).toString(),
            Files.isSymbolicLink(file)
                ? "-> " + Files.readSymbolicLink(file)
                : Files.readString(file).strip());
      }
    }
    return files;
  }
}

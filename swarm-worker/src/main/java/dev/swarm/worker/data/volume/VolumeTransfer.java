package dev.swarm.worker.data.volume;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.core.model.wire.ReplacedVolume;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.host.VolumeStream;
import dev.swarm.v1.FileReplacement;
import dev.swarm.v1.FileSync;
import dev.swarm.v1.FileSyncResult;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeFrame.KindCase;
import dev.swarm.v1.VolumeInvitation;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeTransferStarted;
import dev.swarm.worker.engine.VolumeStore.Volume;
import dev.swarm.worker.os.files.TarArchive;
import dev.swarm.worker.os.files.TreePatcher;
import dev.swarm.worker.os.files.TreeReceiver;
import dev.swarm.worker.os.files.TreeSender;
import dev.swarm.worker.os.files.TreeSize;
import dev.swarm.worker.os.files.TreeSurvey;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** This node's part in one export, import, sync or move of a volume. */
record VolumeTransfer(
    NodeVolumes volumes,
    VolumeExporter exporter,
    VolumeInvitation invitation,
    VolumeStream leader) {
  void run() throws IOException {
    String name = invitation.getName();
    switch (invitation.getRole()) {
      case EXPORT -> exporter.export(invitation, leader);
      case IMPORT, CREATE -> importArchive(name);
      case SYNC -> sync(name);
      case SEND -> send(name);
      case RECEIVE -> receive(name);
      case ROLE_UNSPECIFIED, UNRECOGNIZED ->
          throw new IOException("the node does not know this kind of transfer; upgrade it");
    }
  }

  private void importArchive(String name) throws IOException {
    try (NodeVolumes.Staging staging = volumes.stage(name, 0, VolumeMarks.NONE)) {
      started(VolumeTransferStarted.newBuilder());
      InputStream in = leader.input();
      boolean imports = invitation.getRole() == VolumeInvitation.Role.IMPORT;
      ByteString record = imports ? ByteString.EMPTY : header(in).getRecord();
      TarArchive.extract(in, staging.data(), imports);
      leader.send(VolumeProtocol.DONE);
      install(staging, Map.of(), record);
    }
  }

  private static FileSync header(InputStream in) throws IOException {
    int first = in.read();
    int size = first < 0 ? -1 : CodedInputStream.readRawVarint32(first, in);
    if (size < 0 || size > VolumeProtocol.SYNC_BYTES_MAX) {
      throw new IOException("the list of files is missing, or larger than 32 MiB");
    }
    return FileSync.parseFrom(in.readNBytes(size));
  }

  private void sync(String name) throws IOException {
    Path directory = NodeVolumes.directory(volumes.get(name));
    started(VolumeTransferStarted.newBuilder());
    InputStream in = leader.input();
    FileSync request = header(in);
    FileSyncResult result;
    if (request.hasSurvey()) {
      result = TreeSurvey.of(directory, request.getSurvey());
    } else if (request.getDirectoriesCount() > 0) {
      result = changeDirectories(name, directory, request);
    } else if (request.hasReplacement()) {
      result = replace(name, request.getReplacement(), in);
    } else {
      result = patch(name, directory, request, in);
    }
    in.transferTo(OutputStream.nullOutputStream());
    sendData(result.toByteString());
  }

  private FileSyncResult changeDirectories(String name, Path directory, FileSync request)
      throws IOException {
    Runnable release = volumes.lock(name);
    try (TreePatcher patcher = new TreePatcher(directory, request)) {
      return FileSyncResult.newBuilder()
          .setChangedDirectories(true)
          .addAllConflicts(patcher.changeDirectories())
          .build();
    } finally {
      release.run();
    }
  }

  private FileSyncResult replace(String name, FileReplacement request, InputStream archive)
      throws IOException {
    volumes.requireUnused(name, _ -> true);
    Runnable release = volumes.lock(name);
    try (NodeVolumes.Staging staging = volumes.reserve(name, 0)) {
      TarArchive.extract(archive, staging.data(), false);
      staging.replace(ReplacedVolume.name(name, request.getNumber()), request.getRecord());
    } finally {
      release.run();
    }
    return FileSyncResult.newBuilder().setReplaced(true).build();
  }

  private FileSyncResult patch(String name, Path directory, FileSync request, InputStream in)
      throws IOException {
    SentRecord record = new SentRecord(directory);
    boolean applies = !request.getRecord().isEmpty();
    FileSyncResult.Builder result = FileSyncResult.newBuilder();
    Runnable release = applies ? volumes.lock(name) : () -> {};
    try (TreePatcher patcher = new TreePatcher(directory, request)) {
      result.addAllConflicts(patcher.conflicts());
      if (applies && result.getConflictsCount() == 0) {
        patcher.apply(in);
        record.write(request.getRecord());
      } else if (!applies && request.getChangesCount() == 0) {
        result.setRecord(record.read());
      }
    } finally {
      release.run();
    }
    return result.build();
  }

  private void sendData(ByteString data) throws IOException {
    OutputStream out = leader.output();
    data.writeTo(out);
    out.close();
  }

  private void send(String name) throws IOException {
    Volume volume = volumes.get(name);
    Path directory = NodeVolumes.directory(volume);
    // Fails now if a container that is no task uses the volume. The last pass would fail for it
    // too, but only after the tasks were stopped.
    volumes.requireUnused(name, use -> !use.isTask());
    Runnable release = volumes.lock(name);
    try (TreeSender sender = TreeSender.open(directory, NodeVolumes.parent(directory))) {
      ByteString record = new SentRecord(directory).read();
      started(
          VolumeTransferStarted.newBuilder()
              .setSizeBytes(TreeSize.of(directory).bytes())
              .putAllLabels(volume.labels())
              .setCompares(true)
              .setKeyedHashes(true)
              .setHasRecord(!record.isEmpty())
              .setMarks(true));
      if (leader.peek() == KindCase.DATA) {
        sender.compareWith(leader.input());
        leader.receive(KindCase.END);
      }
      if (leader.peek() == KindCase.SEND_RECORD) {
        leader.receive(KindCase.SEND_RECORD);
        sendData(record);
      }
      while (!leader.receive(KindCase.SEND_PASS).getSendPass()) {
        OutputStream out = leader.output();
        sender.sendPass(out, false);
        out.close();
      }
      volumes.requireUnused(name, _ -> true);
      OutputStream out = leader.output();
      sender.sendPass(out, true);
      volumes.requireUnused(name, _ -> true);
      out.close();
    } finally {
      release.run();
    }
    if (invitation.getMarks()) {
      long generation = leader.receive(KindCase.MARK).getMark().getGeneration();
      leader.send(VolumeFrame.newBuilder().setMark(volumes.send(volume, generation)).build());
    }
  }

  private void receive(String name) throws IOException {
    try (NodeVolumes.Staging staging =
            volumes.stage(name, invitation.getSizeBytes(), invitation.getOverwrites());
        TreeReceiver receiver = TreeReceiver.overwrite(staging.data(), staging.scratch())) {
      started(
          VolumeTransferStarted.newBuilder()
              .setCompares(invitation.getCompares())
              .setHasRecord(invitation.getHasRecord())
              .setMarks(true));
      if (invitation.getCompares()) {
        OutputStream out = leader.output();
        receiver.describe(out);
        out.close();
      }
      ByteString record =
          invitation.getHasRecord()
              ? ByteString.copyFrom(leader.input().readNBytes(VolumeProtocol.SYNC_BYTES_MAX))
              : ByteString.EMPTY;
      boolean complete;
      do {
        complete = receiver.receivePass(leader.input());
        // After the last pass, the source sends END only if no container has used the volume.
        leader.receive(KindCase.END);
        leader.send(VolumeProtocol.DONE);
      } while (!complete);
      install(staging, invitation.getLabelsMap(), record);
    }
  }

  private void install(NodeVolumes.Staging staging, Map<String, String> labels, ByteString record)
      throws IOException {
    Optional<VolumeMark> mark =
        leader.peek() == KindCase.MARK
            ? Optional.of(leader.receive(KindCase.MARK).getMark())
            : Optional.empty();
    leader.receive(KindCase.INSTALL);
    staging.install(labels, mark, record);
    leader.send(VolumeProtocol.DONE);
  }

  private void started(VolumeTransferStarted.Builder facts) throws IOException {
    leader.send(VolumeFrame.newBuilder().setStarted(facts).build());
  }
}

package dev.swarm.worker.data.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.core.operation.backup.ExportPlanner;
import dev.swarm.host.VolumeStream;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeInvitation;
import dev.swarm.v1.VolumeTransferStarted;
import dev.swarm.worker.engine.VolumeStore.Use;
import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.os.files.TarArchive;
import dev.swarm.worker.os.files.TreeSize;
import dev.swarm.worker.os.files.TreeVersion;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Sends a volume to the leader as a tar archive. Only a consistent archive gets its end frame,
 * unless the export is live. Blocks.
 */
record VolumeExporter(
    NodeVolumes volumes, Optional<BackupTools> tools, Clock clock, Executor threads) {
  private interface Check {
    void run() throws IOException;
  }

  void export(VolumeInvitation invitation, VolumeStream leader) throws IOException {
    String name = invitation.getName();
    Path data = NodeVolumes.directory(volumes.get(name));
    List<String> writers = volumes.users(name, Use::writable);
    if (invitation.getExclusive()) {
      Check noWriter = () -> volumes.requireUnused(name, Use::writable);
      noWriter.run();
      send(invitation, leader, data, List.of(), noWriter);
    } else if (!invitation.hasPause()) {
      send(invitation, leader, data, writers, () -> {});
    } else if (tools.isPresent()
        && (!writers.isEmpty() || invitation.getPause().getExpectsWriters())) {
      sendCopy(invitation, leader, tools.get());
    } else if (writers.isEmpty()) {
      sendIdle(invitation, leader, data);
    } else {
      throw new IOException(
          "the node's engine cannot pause %s; %s"
              .formatted(writers.getFirst(), ExportPlanner.REMEDY));
    }
  }

  /** The writers resume before the first byte is sent, so a slow client cannot delay them. */
  private void sendCopy(VolumeInvitation invitation, VolumeStream leader, BackupTools pauses)
      throws IOException {
    CompletableFuture<String> ended = leader.ended().toCompletableFuture();
    ExportCopy copy =
        new ExportCopy(
            volumes,
            pauses,
            clock,
            threads,
            invitation.getName(),
            invitation.getPause(),
            ended::isDone);
    try (NodeVolumes.Staging staging = copy.take()) {
      send(invitation, leader, staging.data(), List.of(), staging::requireExists);
    }
  }

  /** Needs no free space, so it can also rescue the data on a full disk. */
  private void sendIdle(VolumeInvitation invitation, VolumeStream leader, Path data)
      throws IOException {
    TreeVersion before = TreeVersion.of(data);
    Check unchanged =
        () -> {
          volumes.requireUnused(invitation.getName(), Use::writable);
          if (!TreeVersion.of(data).equals(before)) {
            throw new IOException("the volume was written during the export; try again");
          }
        };
    send(invitation, leader, data, List.of(), unchanged);
  }

  private static void send(
      VolumeInvitation invitation,
      VolumeStream leader,
      Path directory,
      List<String> writers,
      Check beforeEnd)
      throws IOException {
    leader.send(
        VolumeFrame.newBuilder()
            .setStarted(
                VolumeTransferStarted.newBuilder()
                    .setSizeBytes(TreeSize.of(directory).bytes())
                    .addAllWriters(writers))
            .build());
    OutputStream out = leader.output();
    TarArchive.write(directory, out, invitation.getSparse());
    beforeEnd.run();
    out.close();
  }
}

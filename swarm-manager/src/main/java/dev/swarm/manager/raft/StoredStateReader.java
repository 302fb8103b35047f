package dev.swarm.manager.raft;

import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.core.store.codec.ImageReader;
import dev.swarm.core.store.codec.TimeRewind;
import dev.swarm.manager.raft.snapshot.Snapshots;
import dev.swarm.manager.raft.storage.Sealer;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Reads the cluster state from a replica's files, without a quorum. The result may be outdated or
 * include uncommitted entries. A damaged log is read up to the damage.
 */
public final class StoredStateReader {
  private StoredStateReader() {}

  /** The replica must be stopped or have no leader, so that it is not writing a Raft snapshot. */
  public static Snapshot read(Path directory, String clusterId, Sealer sealer) throws IOException {
    var snapshots = new Snapshots(directory.resolve(RaftLogDirectory.SNAPSHOTS), sealer, 1);
    Optional<Snapshots.Stored> latest = snapshots.latest();
    Snapshot state = Snapshot.EMPTY;
    if (latest.isPresent()) {
      try (InputStream image = new BufferedInputStream(snapshots.open(latest.get()))) {
        state = ImageReader.read(image);
      }
    }
    long covered = latest.map(Snapshots.Stored::index).orElse(-1L);
    var files =
        new RaftLogFileInspector(
            RaftLogDirectory.storage(directory), RaftLogFileInspector.group(clusterId));
    for (Path segment : files.segmentFiles()) {
      List<LogEntryProto> entries = new ArrayList<>();
      LogSegmentVerifier.read(segment, entries::add);
      for (LogEntryProto entry : entries) {
        if (entry.getIndex() > covered && entry.hasStateMachineLogEntry()) {
          state = apply(state, entry, sealer);
        }
      }
    }
    return state;
  }

  /** Skips an entry that is out of sequence, as the state machine does. */
  private static Snapshot apply(Snapshot state, LogEntryProto entry, Sealer sealer)
      throws IOException {
    byte[] encrypted = entry.getStateMachineLogEntry().getLogData().toByteArray();
    EntryCodec.Decoded decoded =
        EntryCodec.decode(
            sealer.open(
                encrypted, RatisStateMachineAdapter.ENTRY, "log entry " + entry.getIndex()));
    if (decoded.sequence() != state.index() + 1) {
      return state;
    }
    return TimeRewind.isRewind(state, decoded)
        ? TimeRewind.apply(state, decoded.at())
        : state.apply(decoded.sequence(), decoded.at(), decoded.changes()).snapshot();
  }
}

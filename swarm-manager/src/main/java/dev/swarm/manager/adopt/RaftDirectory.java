package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.DirectoryFiles.list;
import static dev.swarm.manager.adopt.DirectoryFiles.parse;
import static dev.swarm.manager.adopt.DockerDirectoryException.damaged;
import static dev.swarm.manager.adopt.DockerDirectoryException.unsupported;

import com.google.protobuf.ByteString;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.manager.adopt.DockerDirectoryException.Reason;
import docker.storage.v1.MembershipChange;
import docker.storage.v1.RaftEntry;
import docker.storage.v1.RaftSnapshot;
import docker.storage.v1.StoreTransaction;
import docker.swarmkit.v1.MaybeEncryptedRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A Docker manager's {@code raft} directory, with its write-ahead log and snapshots. */
final class RaftDirectory {
  private static final String WAL = "wal-v3-encrypted";
  private static final String SNAPSHOTS = "snap-v3-encrypted";
  private static final Pattern OLD_WAL = Pattern.compile("wal|wal-v3");
  private static final Pattern NEWER_WAL = Pattern.compile("wal-v([4-9]|\\d\\d)(-encrypted)?");

  private final Path path;

  RaftDirectory(Path path) {
    this.path = path;
  }

  /** Returns the log segments and snapshot files. */
  List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>(segments());
    files.addAll(list(path.resolve(SNAPSHOTS), SnapshotFile.NAME));
    return files;
  }

  /** Rejects a directory without a log in the format of Docker Engine 1.13 to 29. */
  void requireSupportedLog() throws IOException, DockerDirectoryException {
    // Docker leaves the previous log in place when it migrates to a new format.
    List<Path> newer = list(path, NEWER_WAL);
    if (!newer.isEmpty()) {
      throw unsupported(newer.getFirst(), "the Raft log has a newer format");
    }
    if (!segments().isEmpty()) {
      return;
    }
    if (!Files.exists(path.resolve(WAL)) && !list(path, OLD_WAL).isEmpty()) {
      throw new DockerDirectoryException(
          Reason.UNSUPPORTED_FORMAT,
          path,
          "the Raft log has the format of Docker 1.12; upgrade Docker and start it once");
    }
    throw damaged(path, "the Raft log is missing");
  }

  /**
   * Replays the log from the newest intact snapshot, as Docker does. A snapshot file is not written
   * atomically, so the newest one may be incomplete.
   */
  DockerState read(RecordDecrypter decrypter) throws IOException, DockerDirectoryException {
    var store = new ReplayedStore();
    List<Path> corrupt = new ArrayList<>();
    RaftSnapshot.Metadata start = restoreSnapshot(store, decrypter, corrupt);
    WalReader.Result log;
    try {
      log =
          WalReader.replay(
              path.resolve(WAL), start, (entry, file) -> apply(store, decrypter, entry, file));
    } catch (DockerDirectoryException e) {
      if (corrupt.isEmpty() || e.reason() != Reason.DAMAGED) {
        throw e;
      }
      throw damaged(
          corrupt.getFirst(), "the snapshot's checksum is wrong, and the log cannot replace it");
    }
    if (!store.hasMember(log.owner().getRaftId())) {
      throw new DockerDirectoryException(
          Reason.NOT_A_MANAGER,
          path,
          "this manager has left the Raft group or has not finished joining it; use a manager"
              + " that 'docker node ls' shows as Leader or Reachable");
    }
    return store.toState(log.owner(), log.lastIndex(), path);
  }

  private RaftSnapshot.Metadata restoreSnapshot(
      ReplayedStore store, RecordDecrypter decrypter, List<Path> corrupt)
      throws IOException, DockerDirectoryException {
    for (Path file : list(path.resolve(SNAPSHOTS), SnapshotFile.NAME).reversed()) {
      Optional<SnapshotFile> snapshot = SnapshotFile.read(file, Runtime.getRuntime().maxMemory());
      if (snapshot.isPresent()) {
        store.restore(snapshot.get().decrypt(decrypter), file);
        return snapshot.get().metadata();
      }
      corrupt.add(file);
    }
    return RaftSnapshot.Metadata.getDefaultInstance();
  }

  private static void apply(
      ReplayedStore store, RecordDecrypter decrypter, RaftEntry entry, Path file)
      throws DockerDirectoryException {
    String what = "entry " + entry.getIndex();
    var record = parse(MaybeEncryptedRecord.parser(), entry.getData(), file, what);
    ByteString data = decrypter.decrypt(record, file, what);
    switch (entry.getType()) {
      case NORMAL -> store.apply(parse(StoreTransaction.parser(), data, file, what), file);
      case MEMBERSHIP -> store.apply(parse(MembershipChange.parser(), data, file, what), file);
      case UNRECOGNIZED -> throw unsupported(file, what + " has type " + entry.getTypeValue());
    }
  }

  private List<Path> segments() throws IOException {
    return list(path.resolve(WAL), WalReader.SEGMENT_NAME);
  }
}

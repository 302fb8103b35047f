package dev.swarm.manager.raft;

import dev.swarm.host.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/**
 * The durable mark of an unfinished join. A joining replica copies the swarm's history, in which it
 * may have been a voter, even the only one. The mark holds the leader's present voter list, which
 * overrides that history until the copy includes the list's entry. A leader admits no replica
 * before that point, so the swarm never needs the vote of one that is still copying. Thread-safe.
 */
final class JoinMark {
  private static final String FILE = "joining";

  private final Path file;
  private final String self;
  private volatile boolean unfinished;
  private volatile Optional<LogEntryProto> voters = Optional.empty();

  JoinMark(RaftOptions options) {
    file = options.directory().resolve(FILE);
    self = options.self().id();
  }

  /** Reads the mark, after creating it if this start {@code begins} a join. */
  void open(boolean begins) throws IOException {
    if (begins && !Files.exists(file)) {
      DurableFiles.replace(file, new byte[0]);
    }
    unfinished = Files.exists(file);
    if (unfinished) {
      voters =
          Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(file)))
              .filter(LogEntryProto::hasConfigurationEntry);
    }
  }

  boolean isUnfinished() {
    return unfinished;
  }

  /** Returns the entry with the voters that this replica is joining, once a leader has sent it. */
  Optional<LogEntryProto> voters() {
    return voters;
  }

  /** Returns whether the voter lists in a log that ends at {@code lastIndex} are only history. */
  boolean isCopying(long lastIndex) {
    return unfinished && voters.map(entry -> lastIndex < entry.getIndex()).orElse(true);
  }

  /** Saves the voters of a snapshot notice, which a leader sends before it adds any replica. */
  synchronized void noticed(LogEntryProto entry) throws IOException {
    if (unfinished && isNewer(entry.getIndex()) && !listsSelf(entry.getConfigurationEntry())) {
      DurableFiles.replace(file, entry.toByteArray());
      voters = Optional.of(entry);
    }
    requireNotice();
  }

  /** Rejects a leader that takes this replica for a voter, or that began with an earlier copy. */
  void requireNotice() throws IOException {
    if (unfinished && voters.isEmpty()) {
      throw new IOException("this manager has an empty Raft log, and must be added as a new voter");
    }
  }

  /** Removes the mark if the saved voter list at {@code index} admits this replica. */
  synchronized void votersSaved(long index, RaftConfigurationProto saved) throws IOException {
    if (unfinished && isNewer(index) && listsSelf(saved)) {
      remove();
    }
  }

  /** Needs no sync, because a mark whose list the log includes overrides nothing. */
  synchronized void remove() throws IOException {
    Files.deleteIfExists(file);
    unfinished = false;
  }

  private boolean isNewer(long index) {
    return voters.map(entry -> index > entry.getIndex()).orElse(true);
  }

  private boolean listsSelf(RaftConfigurationProto list) {
    return list.getPeersList().stream().anyMatch(peer -> peer.getId().toStringUtf8().equals(self));
  }
}

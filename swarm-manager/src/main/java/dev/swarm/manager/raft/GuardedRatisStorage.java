package dev.swarm.manager.raft;

import java.io.IOException;
import java.lang.reflect.InaccessibleObjectException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the Raft log if its term, vote or voter list cannot be saved. On a full disk, Ratis
 * replaces those files with empty ones, and then continues, or never runs for election again.
 */
record GuardedRatisStorage(RaftStorage ratis, Consumer<Throwable> failed)
    implements RaftStorage, RaftStorageMetadataFile {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedRatisStorage.class);

  /**
   * Opens the log, just before Ratis would, and makes it save its term and vote through this
   * object. Ratis has no setting for that.
   */
  void installIn(RaftServer.Division division) {
    try {
      Object state = RatisTimers.field(division, "state").get(division);
      Object log = ((Supplier<?>) RatisTimers.field(state, "log").get(state)).get();
      RatisTimers.field(log, "storage").set(log, this);
    } catch (ReflectiveOperationException | InaccessibleObjectException e) {
      LOG.warn(
          "a full disk can erase this manager's Raft vote: use the version of Ratis that Swarm"
              + " depends on",
          e);
    }
  }

  @Override
  public void persist(RaftStorageMetadata metadata) throws IOException {
    save(() ->
        RaftLogFileInspector.writeVote(
            current(), metadata.getTerm(), metadata.getVotedFor().toString()));
  }

  /**
   * Call after Ratis has tried to save a voter list, which must stay in the log until it is saved.
   * Ratis's write also fails on a healthy disk, if a snapshot notice saves a list at the same time.
   */
  synchronized void saveVoters(long term, long index, RaftConfigurationProto voters) {
    LogEntryProto entry =
        LogEntryProto.newBuilder()
            .setTerm(term)
            .setIndex(index)
            .setConfigurationEntry(voters)
            .build();
    try {
      save(() -> RaftLogFileInspector.saveVotersIfNewer(current(), entry));
    } catch (IOException e) {
      LOG.debug("cannot save the Raft voters", e);
    }
  }

  /** Repeats an interrupted write, because Ratis interrupts its threads when the role changes. */
  private void save(Write write) throws IOException {
    boolean interrupted = false;
    try {
      while (true) {
        interrupted |= Thread.interrupted();
        try {
          write.run();
          return;
        } catch (ClosedByInterruptException e) {
          interrupted = true;
        }
      }
    } catch (IOException e) {
      failed.accept(e);
      throw e;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private interface Write {
    void run() throws IOException;
  }

  private Path current() {
    return getStorageDir().getCurrentDir().toPath();
  }

  /** Returns the term and vote at the start, which is when Ratis reads them. */
  @Override
  public RaftStorageMetadata getMetadata() throws IOException {
    return ratis.getMetadataFile().getMetadata();
  }

  @Override
  public RaftStorageMetadataFile getMetadataFile() {
    return this;
  }

  @Override
  public RaftStorageDirectory getStorageDir() {
    return ratis.getStorageDir();
  }

  @Override
  public CorruptionPolicy getLogCorruptionPolicy() {
    return ratis.getLogCorruptionPolicy();
  }

  @Override
  public void initialize() throws IOException {
    ratis.initialize();
  }

  @Override
  public void close() throws IOException {
    ratis.close();
  }
}

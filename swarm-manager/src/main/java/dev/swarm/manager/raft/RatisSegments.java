package dev.swarm.manager.raft;

import dev.swarm.host.DurableFiles;
import dev.swarm.host.IoFutures;
import java.io.IOException;
import java.lang.reflect.Method;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.jspecify.annotations.Nullable;

/** Closes and deletes the segment files of Ratis's log on demand. */
record RatisSegments(RaftServer.Division division) {
  /**
   * Makes the next entry begin a new file, because Ratis deletes only closed files. Ratis has no
   * API for that, so this repeats its steps after an installed snapshot.
   *
   * @return the index of the last entry in a closed file
   */
  long closeOpenSegment() throws IOException {
    RaftLogBase log = (RaftLogBase) division.getRaftLog();
    try (var _ = log.writeLock()) {
      log.checkLogState();
      Object cache = RatisTimers.field(log, "cache").get(log);
      @Nullable LogSegment open = (LogSegment) method(cache, "getOpenSegment").invoke(cache);
      if (open != null && (boolean) method(open, "hasEntries").invoke(open)) {
        Object writer = RatisTimers.field(log, "fileLogWorker").get(log);
        method(writer, "closeLogSegment", LogSegment.class).invoke(writer, open);
        method(cache, "rollOpenSegment", boolean.class).invoke(cache, false);
      }
      return log.getNextIndex() - 1;
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot close the Raft log's open segment file: " + e, e);
    }
  }

  private static Method method(Object owner, String name, Class<?>... parameters)
      throws NoSuchMethodException {
    Method method = owner.getClass().getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }

  /**
   * Durably deletes the closed files that end at or before {@code index}.
   *
   * @return the index of the first remaining entry, or -1 if none remains
   */
  long deleteUpTo(long index) throws IOException {
    long first = division.getRaftLog().getStartIndex();
    if (first >= 0 && first <= index) {
      var _ = IoFutures.await(division.getRaftLog().purge(index));
      first = division.getRaftLog().getStartIndex();
    }
    DurableFiles.force(division.getRaftStorage().getStorageDir().getCurrentDir().toPath());
    return first;
  }
}

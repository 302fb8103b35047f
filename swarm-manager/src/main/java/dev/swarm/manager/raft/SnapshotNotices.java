package dev.swarm.manager.raft;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a leader's notices to fetch its snapshot to Ratis. After one notice, Ratis rejects all
 * entries until another, with the same or a higher index, finds the fetch complete. A new leader
 * with a longer log would never send that one. Thread-safe.
 */
final class SnapshotNotices {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotNotices.class);

  private final Semaphore handling = new Semaphore(1);
  private volatile @Nullable NotificationProto unfinished;

  /**
   * Passes one notice at a time, because Ratis rewrites its voter file for each, without a lock and
   * through one shared temporary file. Notices overlap if a slow disk makes the leader time out. An
   * overlapping one is rejected, because waiting would block the heartbeat threads; the leader
   * resends it.
   */
  InstallSnapshotReplyProto deliver(RaftServer raft, InstallSnapshotRequestProto request)
      throws IOException {
    if (!handling.tryAcquire()) {
      throw new IOException("this manager is still handling the previous Raft snapshot notice");
    }
    try {
      NotificationProto earlier = unfinished;
      NotificationProto notice =
          earlier != null && index(earlier) > index(request.getNotification())
              ? earlier
              : request.getNotification();
      InstallSnapshotReplyProto reply =
          raft.installSnapshot(request.toBuilder().setNotification(notice).build());
      unfinished =
          switch (reply.getResult()) {
            case IN_PROGRESS -> notice;
            case NOT_LEADER -> earlier;
            default -> null;
          };
      return reply;
    } finally {
      handling.release();
    }
  }

  /** Repeats an unfinished notice on behalf of a leader whose entries were rejected. */
  void afterEntries(RaftServer raft, AppendEntriesRequestProto append, AppendResult result) {
    if (result == AppendResult.SUCCESS) {
      unfinished = null; // Ratis also forgets a notice whose fetch failed
    }
    NotificationProto notice = unfinished;
    if (notice == null || result != AppendResult.INCONSISTENCY) {
      return;
    }
    try {
      var _ =
          deliver(
              raft,
              InstallSnapshotRequestProto.newBuilder()
                  .setServerRequest(append.getServerRequest())
                  .setLeaderTerm(append.getLeaderTerm())
                  .setNotification(notice)
                  .build());
    } catch (IOException e) {
      LOG.debug("cannot finish installing the Raft snapshot yet", e);
    }
  }

  private static long index(NotificationProto notice) {
    return notice.getFirstAvailableTermIndex().getIndex();
  }
}

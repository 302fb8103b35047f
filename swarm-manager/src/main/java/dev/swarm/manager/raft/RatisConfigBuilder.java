package dev.swarm.manager.raft;

import dev.swarm.core.base.io.ReplicatedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Builds the Ratis server's timeout, buffer and disk settings. Ratis's defaults assume a dedicated
 * server with gigabytes of memory.
 */
final class RatisConfigBuilder {
  private static final Duration FIRST_ELECTION_ALONE_MIN = Duration.ofMillis(20);
  private static final Duration FIRST_ELECTION_ALONE_MAX = Duration.ofMillis(40);

  /** The maximum entry size, plus room for Ratis's framing. */
  private static final int BATCH_BYTES = ReplicatedLog.ENTRY_BYTES_MAX + (64 << 10);

  private static final int SEGMENT_BYTES = 2 << 20;
  private static final int PENDING_BYTES = 16 << 20;

  private static final TimeDuration FOREVER = time(Duration.ofDays(3650));

  private RatisConfigBuilder() {}

  /**
   * Returns the Ratis settings. {@code alone} means that no other voter is known, which shortens
   * the first election timeout.
   */
  static RaftProperties of(RaftOptions options, Path storage, boolean alone) {
    var properties = new RaftProperties();
    RaftConfigKeys.Rpc.setType(properties, new SwarmRpc());
    RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
    elections(properties, options, alone);
    memory(properties);
    disk(properties);
    lifeCycle(properties);
    // A read waits until the committed entries are applied. LeadershipConfirmations does the rest.
    RaftServerConfigKeys.Read.setLeaderHeartbeatCheckEnabled(properties, false);
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    return properties;
  }

  private static void elections(RaftProperties properties, RaftOptions options, boolean alone) {
    Duration min = options.electionTimeoutMin();
    Duration max = options.electionTimeoutMax();
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, time(min));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, time(max));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
        properties, time(alone ? FIRST_ELECTION_ALONE_MIN : min));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
        properties, time(alone ? FIRST_ELECTION_ALONE_MAX : max));
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, FOREVER);
    RaftServerConfigKeys.setStagingTimeout(properties, time(max.multipliedBy(10)));
    // A machine that was suspended for a minute must not close its log permanently.
    RaftServerConfigKeys.setCloseThreshold(properties, FOREVER);
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, time(min));
  }

  /**
   * Sets how long a leader that lost its majority waits before running for election again. Call
   * between building the server and creating its log. While the server is built, Ratis's JVM pause
   * monitor reads the same setting as its pause limit. It must still be infinite then, or a pause
   * would depose even a sole voter.
   */
  static void forLog(RaftProperties properties, RaftOptions options) {
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties, time(options.electionTimeoutMax()));
  }

  private static void memory(RaftProperties properties) {
    // Keep the retry cache small: requests are never retried with the same ID.
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, time(Duration.ofSeconds(1)));
    RaftServerConfigKeys.Write.setElementLimit(properties, 4096);
    RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf(PENDING_BYTES));
    // Larger than the pending limits, so that an append never waits for the disk while holding the
    // lock that votes and heartbeats need.
    RaftServerConfigKeys.Log.setQueueElementLimit(properties, 8192);
    RaftServerConfigKeys.Log.setQueueByteLimit(properties, 2 * PENDING_BYTES);
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(
        properties, SizeInBytes.valueOf(BATCH_BYTES));
    RaftServerConfigKeys.Log.Appender.setBufferElementLimit(properties, 1024);
    // Has to hold one batch with its length and its checksum.
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(BATCH_BYTES + 64));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 1);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(
        properties, SizeInBytes.valueOf(2 * SEGMENT_BYTES));
    RaftServerConfigKeys.ThreadPool.setProxyCached(properties, true);
    RaftServerConfigKeys.ThreadPool.setServerCached(properties, true);
    RaftServerConfigKeys.ThreadPool.setClientCached(properties, true);
  }

  private static void disk(RaftProperties properties) {
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(SEGMENT_BYTES));
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(1 << 20));
    RaftServerConfigKeys.Log.setForceSyncNum(properties, 128);
    // Ratis would order appends on the common pool, which an application can occupy.
    // RaftService orders them instead.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setCorruptionPolicy(
        properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    // If enabled, Ratis fsyncs an extra commit index entry after every entry.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    // RetainedEntries decides which entries survive a purge.
    RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, 0);
    // Followers are only notified and fetch the snapshot themselves. Ratis's own transfer writes
    // chunks under its lock and swaps directories without fsync.
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
  }

  private static void lifeCycle(RaftProperties properties) {
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
  }

  private static TimeDuration time(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}

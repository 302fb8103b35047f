package dev.swarm.manager.report.health;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.v1.CheckManagerResponse;
import dev.swarm.v1.ClusterCheckupGrpc;
import dev.swarm.v1.ClusterCheckupGrpc.ClusterCheckupBlockingStub;
import dev.swarm.v1.CommitNothingRequest;
import dev.swarm.v1.ConfirmReadRequest;
import dev.swarm.v1.Trial;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks this manager's health: asks the leader to confirm its quorum and to commit an empty Raft
 * entry, and measures the local free disk space. Success is cached for 10 s unless the leadership
 * changes. Thread-safe.
 */
public final class OwnCheckup {
  private static final Duration EVERY = Duration.ofSeconds(10);

  /** Cached briefly, because a failed check commits nothing. */
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(2);

  /** Deadline of a test call; longer than a call's wait for a leader election. */
  private static final long TRIAL_MILLIS_MAX = 4000;

  private final ReplicatedLog log;
  private final Channel leader;
  private final Optional<Path> directory;
  private final Clock clock;
  private final Executor blocking;
  private final ForeignNodes foreignNodes;
  private final RivalLeaders rivalLeaders;
  private @Nullable CachedCheck last;

  private record CachedCheck(
      CompletableFuture<CheckManagerResponse> answer, Leadership under, long atNanos) {}

  /**
   * Creates a health checker.
   *
   * @param leader reaches the leader by the same path as API requests
   * @param directory the manager's directory; empty for an in-memory log
   */
  public OwnCheckup(
      ReplicatedLog log, Channel leader, Optional<Path> directory, Clock clock, Executor blocking) {
    this.log = log;
    this.leader = leader;
    this.directory = directory;
    this.clock = clock;
    this.blocking = blocking;
    foreignNodes = new ForeignNodes(clock);
    rivalLeaders = new RivalLeaders(clock);
  }

  public RivalLeaders rivalLeaders() {
    return rivalLeaders;
  }

  public ForeignNodes foreignNodes() {
    return foreignNodes;
  }

  /**
   * Returns the cached result or runs a new check. A failed read or commit is reported in the
   * result, not thrown.
   */
  public CompletionStage<CheckManagerResponse> check() {
    return cachedCheck()
        .thenApply(answer ->
            answer.toBuilder()
                .addAllForeignHosts(foreignNodes.hosts())
                .addAllRivalLeaders(rivalLeaders.nodeIds())
                .build());
  }

  private synchronized CompletionStage<CheckManagerResponse> cachedCheck() {
    Leadership now = log.leadership();
    CachedCheck before = last;
    if (before != null && (!before.answer().isDone() || stillHolds(before, now))) {
      return before.answer().minimalCompletionStage();
    }
    CompletableFuture<CheckManagerResponse> answer =
        CompletableFuture.supplyAsync(this::checkNow, blocking);
    last = new CachedCheck(answer, now, clock.nanoTime());
    return answer.minimalCompletionStage();
  }

  private boolean stillHolds(CachedCheck before, Leadership now) {
    if (before.answer().isCompletedExceptionally() || !before.under().equals(now)) {
      return false;
    }
    CheckManagerResponse response = before.answer().join();
    boolean worked =
        response.getRead().getFailure().isEmpty() && response.getCommit().getFailure().isEmpty();
    Duration age = Duration.ofNanos(clock.nanoTime() - before.atNanos());
    return age.compareTo(worked ? EVERY : AFTER_FAILURE) < 0;
  }

  private CheckManagerResponse checkNow() {
    CheckManagerResponse.Builder answer = CheckManagerResponse.newBuilder();
    answer.setRead(attempt(to -> to.confirmRead(ConfirmReadRequest.getDefaultInstance())));
    answer.setCommit(
        answer.getRead().getFailure().isEmpty()
            ? attempt(to -> to.commitNothing(CommitNothingRequest.getDefaultInstance()))
            : answer.getRead());
    directory.ifPresent(own -> measure(own, answer));
    return answer.build();
  }

  private interface Call {
    Object to(ClusterCheckupBlockingStub leader);
  }

  private Trial attempt(Call call) {
    long start = clock.nanoTime();
    String failure = "";
    try {
      var _ =
          call.to(
              ClusterCheckupGrpc.newBlockingStub(leader)
                  .withDeadlineAfter(TRIAL_MILLIS_MAX, TimeUnit.MILLISECONDS));
    } catch (StatusRuntimeException e) {
      failure = HealthCheckErrorClassifier.of(e);
    }
    return Trial.newBuilder()
        .setTookMicros(TimeUnit.NANOSECONDS.toMicros(clock.nanoTime() - start))
        .setFailure(failure)
        .build();
  }

  private static void measure(Path directory, CheckManagerResponse.Builder answer) {
    try {
      FileStore disk = Files.getFileStore(directory);
      answer.setDiskFreeBytes(disk.getUsableSpace()).setDiskSizeBytes(disk.getTotalSpace());
      answer.setLogBytes(bytesIn(directory.resolve("raft")));
    } catch (IOException e) {
      // An unreadable disk is assumed to be unwritable too.
      answer.setCommit(
          answer.getCommit().toBuilder()
              .setFailure(
                  "the disk that holds the manager's Raft log cannot be read: " + Reason.of(e)));
    }
  }

  private static long bytesIn(Path directory) throws IOException {
    long[] sum = {0};
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            sum[0] += attributes.size();
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException gone) {
            return FileVisitResult.CONTINUE; // Log compaction deletes files concurrently.
          }
        });
    return sum[0];
  }
}

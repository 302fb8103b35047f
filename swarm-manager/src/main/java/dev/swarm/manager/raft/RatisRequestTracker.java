package dev.swarm.manager.raft;

import dev.swarm.core.base.io.ReplicatedLog.NotLeaderException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JavaUtils;
import org.jspecify.annotations.Nullable;

/**
 * Submits requests to Ratis, and fails them on timeout or when the Raft log stops. Thread-safe;
 * requests from one thread keep their order.
 *
 * <p>Results complete on a separate executor, because Ratis holds its locks during callbacks and
 * calling Ratis from a callback could deadlock. However, Ratis reports a committed proposal without
 * holding a lock, so that result completes directly.
 */
final class RatisRequestTracker {
  private final RaftServer server;
  private final RaftClientAsynchronousProtocol requests;
  private final RaftGroupId group;
  private final ScheduledExecutorService timer;
  private final Executor outcomes;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong callIds = new AtomicLong();
  private final Map<Long, CompletableFuture<Void>> inFlight = new ConcurrentHashMap<>();
  private final AtomicLong keys = new AtomicLong();
  private volatile @Nullable Throwable stopped;

  /**
   * Creates a tracker. Ratis's replies complete their results on {@code outcomes}, except for a
   * committed proposal. That result completes on a thread that applies entries, so its callbacks
   * must not block.
   */
  RatisRequestTracker(
      RaftServer server,
      RaftServer.Division division,
      ScheduledExecutorService timer,
      Executor outcomes) {
    this.server = server;
    // The server hands each request to a pool thread and blocks until that thread has called the
    // division. Calling the division directly saves two thread switches.
    this.requests = division instanceof RaftClientAsynchronousProtocol direct ? direct : server;
    this.group = division.getMemberId().getGroupId();
    this.timer = timer;
    this.outcomes = outcomes;
  }

  ClientId client() {
    return client;
  }

  long nextCallId() {
    return callIds.getAndIncrement();
  }

  CompletableFuture<Void> propose(ProposedEntryMessage proposedEntryMessage, Duration timeout) {
    RaftClientRequest request = request(proposedEntryMessage, RaftClientRequest.writeRequestType());
    return track(() -> requests.submitClientRequestAsync(request), proposedEntryMessage, timeout);
  }

  /**
   * Completes when the entries that are committed now are applied, and so does {@code confirmed}.
   */
  CompletableFuture<Void> read(CompletableFuture<Void> confirmed, Duration timeout) {
    RaftClientRequest request = request(Message.EMPTY, RaftClientRequest.readRequestType());
    CompletableFuture<Void> result =
        administer(
            () ->
                requests
                    .submitClientRequestAsync(request)
                    .thenCombine(confirmed, (reply, _) -> reply),
            timeout);
    var _ = result.whenComplete((done, failure) -> confirmed.cancel(false));
    return result;
  }

  private RaftClientRequest request(Message message, RaftClientRequest.Type type) {
    return RaftClientRequest.newBuilder()
        .setClientId(client)
        .setServerId(server.getId())
        .setGroupId(group)
        .setCallId(nextCallId())
        .setMessage(message)
        .setType(type)
        .build();
  }

  /** A call to Ratis that returns a future reply or throws immediately. */
  interface Submission {
    CompletableFuture<RaftClientReply> submit() throws IOException;
  }

  /**
   * Submits a request other than a proposal, such as a voter change. Ratis carries it out or
   * rejects it entirely.
   */
  CompletableFuture<Void> administer(Submission submission, Duration timeout) {
    return track(submission, null, timeout);
  }

  private CompletableFuture<Void> track(
      Submission submission,
      @Nullable ProposedEntryMessage proposedEntryMessage,
      Duration timeout) {
    var result = new CompletableFuture<Void>();
    long key = keys.getAndIncrement();
    inFlight.put(key, result);
    try {
      Future<?> late =
          timer.schedule(
              () -> outcomes.execute(() -> expire(result, timeout)),
              timeout.toMillis(),
              TimeUnit.MILLISECONDS);
      CompletableFuture<Void> _ =
          result.whenComplete((done, failure) -> {
            inFlight.remove(key);
            late.cancel(false);
          });
      Throwable cause = stopped;
      if (cause != null) {
        throw new IOException("the Raft log has stopped", cause);
      }
      CompletableFuture<RaftClientReply> unusedFuture =
          submission
              .submit()
              .whenComplete((reply, failure) -> {
                if (proposedEntryMessage != null && reply != null && reply.isSuccess()) {
                  result.complete(null);
                } else {
                  outcomes.execute(() -> finish(result, proposedEntryMessage, reply, failure));
                }
              });
    } catch (IOException | RuntimeException e) {
      inFlight.remove(key);
      result.completeExceptionally(e instanceof RejectedExecutionException ? closed() : e);
    }
    return result;
  }

  /** Fails all pending and future requests. */
  void stop(Throwable cause) {
    stopped = cause;
    for (CompletableFuture<Void> request : inFlight.values()) {
      request.completeExceptionally(
          new IOException(
              "the Raft log stopped before the change was confirmed: unknown outcome, the change"
                  + " may have been committed",
              cause));
    }
  }

  private static void expire(CompletableFuture<Void> result, Duration timeout) {
    result.completeExceptionally(
        new TimeoutException(
            "the Raft group did not answer within "
                + timeout.toMillis()
                + " ms: unknown outcome, the request may have taken effect"));
  }

  private static void finish(
      CompletableFuture<Void> result,
      @Nullable ProposedEntryMessage proposedEntryMessage,
      @Nullable RaftClientReply reply,
      @Nullable Throwable failure) {
    Throwable cause =
        reply != null ? reply.getException() : JavaUtils.unwrapCompletionException(failure);
    if (cause == null && reply != null && reply.isSuccess()) {
      result.complete(null);
    } else {
      result.completeExceptionally(explain(proposedEntryMessage, cause));
    }
  }

  private static Throwable explain(
      @Nullable ProposedEntryMessage proposedEntryMessage, @Nullable Throwable cause) {
    boolean appended = proposedEntryMessage != null && proposedEntryMessage.isAppended();
    if (appended) {
      return new IOException(
          "leadership was lost before the commit was confirmed: unknown outcome, the change may"
              + " have been committed",
          cause);
    }
    return switch (cause) {
      case org.apache.ratis.protocol.exceptions.NotLeaderException e -> notLeader(e);
      case NotLeaderException e -> e;
      case LeaderNotReadyException e -> new NotLeaderException("");
      case LeaderSteppingDownException e -> new NotLeaderException("");
      case null -> new IOException("refused");
      default -> new IOException(cause.getMessage(), cause);
    };
  }

  private static NotLeaderException notLeader(
      org.apache.ratis.protocol.exceptions.NotLeaderException e) {
    RaftPeer leader = e.getSuggestedLeader();
    return new NotLeaderException(leader == null ? "" : leader.getId().toString());
  }

  private static IOException closed() {
    return new IOException("the Raft log is closed");
  }
}

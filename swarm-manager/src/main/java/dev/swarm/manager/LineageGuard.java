package dev.swarm.manager;

import dev.swarm.core.control.node.LogLineage;
import dev.swarm.core.control.node.LogLineage.Relation;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.grpc.LineageFiles;
import dev.swarm.host.grpc.LineageSender;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a caller whose Raft log has writes that this manager's swarm lacks. It must run before
 * the authorization, whose errors would report this swarm's demotion or removal of the caller.
 */
final class LineageGuard implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(LineageGuard.class);
  private static final String REFUSAL =
      "this manager does not have the caller's Raft log, as after a restore or a forced new"
          + " cluster";

  private final String self;
  private final ManagerRaftLog log;
  private final Supplier<Snapshot> state;
  private final Optional<LineageFiles> files;
  private final long storedGeneration;

  LineageGuard(ManagerOptions options, ManagerRaftLog log, Supplier<Snapshot> state) {
    self = options.identity().current().nodeId();
    this.log = log;
    this.state = state;
    files = options.directory().map(LineageFiles::new);
    storedGeneration = files.flatMap(LineageFiles::read).map(LogLineage::generation).orElse(0L);
  }

  /** Returns empty while the manager copies the log, or if the log is in memory. */
  Optional<LogLineage> own() {
    // A restarted manager may apply its log only once it has a leader.
    Snapshot now = state.get();
    long applied = now.cluster().isPresent() ? Generations.of(now) : 0;
    long generation = Math.max(storedGeneration, applied);
    return log.position()
        .map(end -> LogLineage.of(generation, end.term(), log.isOnlyVoter() ? self : ""));
  }

  /** Saves the lineage for the times at which the manager does not run. Blocks. */
  void store() {
    Optional<LogLineage> lineage = own();
    if (lineage.isEmpty() || files.isEmpty()) {
      return;
    }
    try {
      files.get().store(lineage.get());
    } catch (IOException e) {
      LOG.warn("cannot save the lineage of the Raft log: {}", e.getMessage());
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String text = headers.get(LineageSender.LINEAGE);
    LogLineage caller = text == null ? null : LogLineage.parse(text).orElse(null);
    if (caller == null) {
      return next.startCall(call, headers);
    }
    if (relationTo(caller) == Relation.RIVAL) {
      call.close(Status.UNAVAILABLE.withDescription(REFUSAL), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    var answered =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendHeaders(Metadata reply) {
            // The call may have waited for an election, which can reveal a later lineage.
            if (relationTo(caller) != Relation.SAME) {
              reply.put(LineageSender.SUCCESSOR, "1");
            }
            super.sendHeaders(reply);
          }
        };
    return next.startCall(answered, headers);
  }

  private Relation relationTo(LogLineage caller) {
    return own().map(lineage -> lineage.relationTo(caller, self)).orElse(Relation.RIVAL);
  }
}

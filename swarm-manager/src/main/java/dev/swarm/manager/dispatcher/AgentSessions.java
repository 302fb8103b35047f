package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The registry of open agent sessions, at most one per node. Thread-safe. */
final class AgentSessions {
  /** The error for a request that names no open session. */
  static final String INVALID = "session invalid";

  private final Map<NodeId, AgentSession> open = new ConcurrentHashMap<>();

  @Nullable AgentSession get(NodeId node) {
    return open.get(node);
  }

  @Nullable AgentSession get(NodeId node, String id) {
    AgentSession session = open.get(node);
    return session != null && session.id.equals(id) ? session : null;
  }

  boolean contains(NodeId node) {
    return open.containsKey(node);
  }

  Collection<AgentSession> all() {
    return open.values();
  }

  /** Adds a session and closes the node's previous one. */
  void open(AgentSession session) {
    AgentSession before = open.put(session.node, session);
    if (before != null) {
      before.close(
          "this session was closed because the node opened another session with the manager");
    }
  }

  void drop(AgentSession session, String why) {
    open.remove(session.node, session);
    session.close(why);
  }

  void drop(NodeId node, String why) {
    AgentSession session = open.remove(node);
    if (session != null) {
      session.close(why);
    }
  }

  void closeAll(String why) {
    List<AgentSession> ended = new ArrayList<>(open.values());
    open.clear();
    ended.forEach(session -> session.close(why));
  }

  static <R> CompletionStage<R> invalidSession() {
    return CompletableFuture.failedFuture(new RejectedException(Rejection.invalid(INVALID)));
  }
}

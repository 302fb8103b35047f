package dev.swarm.manager.dispatcher;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import docker.swarmkit.v1.SessionRequest;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's session with the machine that has it, if a copy of the node's disk registers too.
 * The second machine counts as a copy once the first has sent further heartbeats. The Swarm daemon
 * then remembers that itself; for Docker Engine, this leader does. Thread-safe.
 */
final class CloneGuard {
  private static final Logger LOG = LoggerFactory.getLogger(CloneGuard.class);

  /** One heartbeat may have been under way when its sender stopped. */
  private static final int PROVING_HEARTBEATS = 2;

  /** Well above the longest pause between an agent's registration attempts. */
  private static final Duration FORGET_AFTER = Duration.ofSeconds(30);

  private static final int CLAIMANTS_MAX = 10_000;

  private record Claimant(NodeId node, String addr) {}

  /** The session that a claimant first competed with, and its heartbeat count at that time. */
  private record Claim(String session, long heartbeats, boolean isCopy) {}

  private final Cache<Claimant, Claim> claims;

  CloneGuard(Ticker ticker) {
    claims =
        Caffeine.newBuilder()
            .ticker(ticker)
            .executor(Runnable::run)
            .expireAfterWrite(FORGET_AFTER)
            .maximumSize(CLAIMANTS_MAX)
            .build();
  }

  /**
   * Returns why a registration must be refused.
   *
   * @param live the node's session, if its stream is open and its heartbeats are on time
   */
  Optional<String> refusal(
      Node node, String addr, SessionRequest request, Optional<AgentSession> live) {
    Claimant claimant = new Claimant(node.id(), addr);
    Optional<Claim> before = Optional.ofNullable(claims.getIfPresent(claimant));
    boolean named = before.filter(Claim::isCopy).isPresent();
    Claim claim;
    if (request.getRefusedAsCopy() || (named && request.getMachine().isEmpty() && !node.isDown())) {
      claim = new Claim("", 0, true);
    } else if (live.isPresent() && !isSameMachine(live.get(), addr, request)) {
      AgentSession holder = live.get();
      long heartbeats =
          before
              .filter(old -> old.session.equals(holder.id))
              .map(Claim::heartbeats)
              .orElse(holder.heartbeats());
      claim =
          new Claim(holder.id, heartbeats, holder.heartbeats() - heartbeats >= PROVING_HEARTBEATS);
    } else {
      return Optional.empty();
    }
    claims.put(claimant, claim);
    String original = "%s at %s".formatted(node.name(), node.address());
    if (!claim.isCopy) {
      return Optional.of("node " + original + " still has a session from another machine");
    }
    String copy = "the machine at " + addr + AgentLink.COPY_OF_NODE + original;
    if (!named) {
      LOG.warn("refusing a registration: {}", copy);
    }
    return Optional.of(
        copy
            + ": run 'swarm leave --force' on the copy and join it as a new node; to use the copy"
            + " instead, shut down the original and restart the copy's daemon");
  }

  private static boolean isSameMachine(AgentSession holder, String addr, SessionRequest request) {
    if (!holder.machine.isEmpty() && !request.getMachine().isEmpty()) {
      return holder.machine.equals(request.getMachine());
    }
    return holder.addr.equals(addr) || holder.id.equals(request.getSessionId());
  }

  /** Returns the sorted addresses of the copies that still try to register, by node. */
  Map<NodeId, List<String>> copies() {
    return claims.asMap().entrySet().stream()
        .filter(entry -> entry.getValue().isCopy)
        .map(Map.Entry::getKey)
        .sorted(Comparator.comparing(Claimant::addr))
        .collect(
            Collectors.groupingBy(
                Claimant::node, Collectors.mapping(Claimant::addr, Collectors.toList())));
  }
}

package dev.swarm.node.adopt;

import dev.swarm.core.api.Clock;
import dev.swarm.manager.Manager;
import dev.swarm.worker.lifecycle.NodeLifecycle;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The parts of a node that the steps of an adoption share.
 *
 * @param manager the manager that currently runs on this node
 * @param checkpoint receives the name of each completed durable step, for crash tests
 */
record AdoptionContext(
    NodeLifecycle lifecycle,
    Supplier<Optional<Manager>> manager,
    AdoptionJournal journal,
    LocalEngine engine,
    Clock clock,
    SecureRandom random,
    Consumer<String> checkpoint) {
  /** Whether this node has the adopted node's identity, even if it is locked or cannot start. */
  boolean isAdoptedNode(JournalEntry entry) {
    String nodeId = entry.source().nodeId();
    return lifecycle
        .membership()
        .map(member -> member.nodeId().equals(nodeId))
        .orElseGet(() -> lifecycle.directory().identity().mayBelongTo(nodeId));
  }
}

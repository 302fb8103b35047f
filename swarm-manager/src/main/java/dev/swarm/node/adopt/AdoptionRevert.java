package dev.swarm.node.adopt;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.loop.adopt.RevertPreview;
import dev.swarm.host.DurableFiles;
import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.lifecycle.NodeLifecycle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns an adopted node to Docker Engine. Docker's directory moves back only after this node's
 * key is durably deleted, so that two managers never lead. Every step can be repeated.
 *
 * <p>Docker Engine may run meanwhile: it reads its swarm directory only when it starts.
 */
final class AdoptionRevert {
  private static final Logger LOG = LoggerFactory.getLogger(AdoptionRevert.class);

  private final AdoptionContext context;
  private final NodeLifecycle lifecycle;
  private final KnownManagers managers;

  AdoptionRevert(AdoptionContext context) {
    this.context = context;
    lifecycle = context.lifecycle();
    managers = new KnownManagers(lifecycle);
  }

  RevertPreview preview(JournalEntry entry, String unlockKey) {
    return check(entry, unlockKey).preview();
  }

  private RevertCheck check(JournalEntry entry, String unlockKey) {
    if (!isUnfinished(entry)) {
      throw refusal(List.of("'swarm adopt --finish' has deleted Docker's state"));
    }
    return new RevertCheck(context, managers, entry, unlockKey);
  }

  private static boolean isUnfinished(JournalEntry entry) {
    return entry.step() != JournalEntry.Step.FINISHING
        && entry.step() != JournalEntry.Step.FINISHED;
  }

  /** Call before this node leaves its swarm, which deletes the evidence of other managers. */
  void beforeLeave() {
    try {
      Optional<JournalEntry> entry = context.journal().read().filter(AdoptionRevert::isUnfinished);
      if (entry.isPresent()) {
        managers.remember(entry.get().source().nodeId());
      }
    } catch (IOException | RuntimeException e) {
      // A node with damaged files must still be able to leave.
      LOG.warn("cannot record whether the adopted swarm has other managers: {}", Reason.of(e));
    }
  }

  /** Call inside {@link NodeLifecycle#exclusively}. */
  void revert(JournalEntry entry, String unlockKey) {
    RevertCheck check = check(entry, unlockKey);
    requireNone(check.preview().refusals());
    Path from = entry.source().from();
    SetAsideDirectory aside = new SetAsideDirectory(from);
    try {
      if (aside.exists() || lifecycle.phase() != NodePhase.INACTIVE) {
        lifecycle.abandon(
            entry.source().nodeId(),
            canRemoveTasks(),
            () -> {
              // A promotion may have been committed between the check and the manager's stop.
              requireNone(check.clusterRefusals());
              context.journal().write(entry.at(JournalEntry.Step.REVERTING));
              context.checkpoint().accept("reverting");
            });
        context.checkpoint().accept("removed");
      }
      if (aside.exists()) {
        // Atomically replaces the empty directory that the restarted engine has created.
        Files.move(aside.path(), from, StandardCopyOption.ATOMIC_MOVE);
      }
      DurableFiles.force(Objects.requireNonNull(from.getParent()));
      context.checkpoint().accept("moved-back");
      managers.forget();
    } catch (IOException e) {
      throw new SwarmException(
          ("the revert is incomplete, and this node is out of service: %s. Fix the cause and run"
                  + " 'swarm adopt --revert' again. To skip the removal of containers, first %s")
              .formatted(Reason.of(e), LocalEngine.STOP),
          e);
    }
    context.journal().delete();
    LOG.info("the adoption was reverted: restart Docker Engine, so that it reads {}", from);
  }

  /**
   * Containers of an engine that is back in the swarm are Docker's, although the ID is the same.
   */
  private boolean canRemoveTasks() {
    LocalEngine engine = context.engine();
    return !engine.isConfigured()
        || engine.info().filter(info -> !info.isSwarmMember()).isPresent();
  }

  private static void requireNone(List<String> refusals) {
    if (!refusals.isEmpty()) {
      throw refusal(refusals);
    }
  }

  private static ConflictException refusal(List<String> reasons) {
    return new ConflictException("cannot revert the adoption: " + String.join("; also, ", reasons));
  }
}

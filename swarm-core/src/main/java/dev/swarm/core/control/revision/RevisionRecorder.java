package dev.swarm.core.control.revision;

import dev.swarm.core.control.References;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.progress.Rollouts;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.ServiceRollout;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** Stores a stack's revisions and keeps their number and size bounded. */
final class RevisionRecorder {
  static final int REVISIONS_MAX = 10;

  /**
   * The size limit of a revision. A rollback must fit two revisions, and two specs for each
   * service, in one Raft entry.
   */
  static final int BYTES_MAX = 256 << 10;

  private RevisionRecorder() {}

  /** Returns the stack's revisions, oldest first. */
  static List<StackRevision> revisions(Snapshot snapshot, String stack) {
    return snapshot.stackRevisions().getOrDefault(stack, List.of());
  }

  /**
   * Stores the stack's services as a new revision, unless they equal the newest revision.
   *
   * @param revision has the stack, cause and status
   * @return the number of the revision that describes the services, 0 if the stack has none, or
   *     empty if they are too large to store
   */
  static OptionalLong record(StagedChanges staged, StackRevision.Builder revision) {
    return record(staged, revision, StackMembers.specs(staged.snapshot(), revision.getStack()));
  }

  static OptionalLong record(
      StagedChanges staged, StackRevision.Builder revision, List<ServiceSpec> specs) {
    Snapshot snapshot = staged.snapshot();
    if (specs.isEmpty()) {
      return OptionalLong.of(0);
    }
    List<StackRevision> stored = revisions(snapshot, revision.getStack());
    if (!stored.isEmpty() && StackMembers.areSame(stored.getLast().getServicesList(), specs)) {
      return OptionalLong.of(stored.getLast().getNumber());
    }
    revision
        .setNumber(stored.isEmpty() ? 1 : stored.getLast().getNumber() + 1)
        .setCreatedAt(Durations.toWire(staged.now()))
        .addAllServices(specs);
    specs.stream()
        .flatMap(References::networks)
        .flatMap(id -> snapshot.networks().find(id).stream())
        .forEach(network -> revision.putNetworkNames(network.id(), network.name()));
    StackRevision made = revision.build();
    if (made.getSerializedSize() > BYTES_MAX) {
      return OptionalLong.empty();
    }
    staged.add(new Change.PutStackRevision(made));
    return OptionalLong.of(made.getNumber());
  }

  /** Returns the rollouts that a revision without an outcome still waits for. */
  static List<Rollouts> unfinished(Snapshot snapshot, StackRevision revision, Instant now) {
    if (revision.getStatus() != StackRevision.Status.SUBMITTED) {
      return List.of();
    }
    return revision.getServicesList().stream()
        .flatMap(spec ->
            snapshot
                .serviceNamed(spec.getAnnotations().getName())
                .filter(live -> live.spec().getTask().equals(spec.getTask()))
                .stream())
        .map(live -> new Rollouts(snapshot, live, now))
        .filter(rollouts -> rollouts.fallback().isPresent())
        .toList();
  }

  /**
   * Marks the newest revision as failed if its rollouts are unfinished. Called when a deploy or
   * rollback replaces that revision, so that a later rollback does not choose it.
   */
  static void interrupt(StagedChanges staged, String stack, ServiceRollout.Outcome how) {
    List<StackRevision> stored = revisions(staged.snapshot(), stack);
    List<Rollouts> open =
        stored.isEmpty()
            ? List.of()
            : unfinished(staged.snapshot(), stored.getLast(), staged.now());
    if (!open.isEmpty()) {
      StackRevision.Builder ended =
          stored.getLast().toBuilder().setStatus(StackRevision.Status.FAILED);
      if (open.stream().noneMatch(Rollouts::hasFailures)) {
        ended.setInterruption(how);
      }
      staged.add(new Change.PutStackRevision(ended.build()));
    }
  }

  /**
   * Removes the stack's oldest revisions beyond the limit. The newest revision that succeeded is
   * spared, so that a series of failed deploys cannot push it out.
   *
   * @param spared another revision to keep, or 0
   */
  static void trim(StagedChanges staged, String stack, long spared) {
    List<StackRevision> stored = revisions(staged.snapshot(), stack);
    long lastGood =
        stored.stream()
            .filter(revision -> revision.getStatus() == StackRevision.Status.SUCCEEDED)
            .mapToLong(StackRevision::getNumber)
            .max()
            .orElse(0);
    stored.stream()
        .filter(revision -> revision.getNumber() != lastGood && revision.getNumber() != spared)
        .limit(Math.max(0, stored.size() - REVISIONS_MAX))
        .forEach(revision -> remove(staged, revision));
  }

  /**
   * Removes the revisions of other stacks that have neither services nor networks. {@code docker
   * stack rm} leaves them behind.
   */
  static void removeAbandoned(StagedChanges staged, String except) {
    Snapshot snapshot = staged.snapshot();
    Set<String> abandoned = new HashSet<>(snapshot.stackRevisions().keys());
    abandoned.remove(except);
    abandoned.removeIf(snapshot.services().groups(Indexes.SERVICES_BY_STACK)::contains);
    abandoned.removeIf(snapshot.networks().groups(Indexes.NETWORKS_BY_STACK)::contains);
    abandoned.stream().sorted().forEach(stack -> removeAll(staged, stack));
  }

  static void removeAll(StagedChanges staged, String stack) {
    revisions(staged.snapshot(), stack).forEach(revision -> remove(staged, revision));
  }

  private static void remove(StagedChanges staged, StackRevision revision) {
    staged.add(new Change.RemoveStackRevision(revision.getStack(), revision.getNumber()));
  }
}

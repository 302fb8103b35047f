package dev.swarm.core.control;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.RequestReceipt;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Applies a request at most once, however often its client sends it. The Raft entry that applies
 * the request also stores a {@link RequestReceipt}.
 *
 * @param id equal for all attempts; empty if the client does not retry
 * @param basis present if the request confirms a preview
 */
public record RetriedRequest(String id, Optional<PreviewBasis> basis) {
  static final int RECEIPTS_MAX = 10_000;
  private static final int ID_CHARS_MAX = 64;
  private static final String APPLIED =
      "the request was applied, but its response was lost: inspect the current state before you"
          + " repeat the request";

  /** Receipts whose IDs have these suffixes record a confirmed request's other states. */
  private static final String WITHDRAWN = "/withdrawn";

  private static final String BEGUN = "/begun";

  public RetriedRequest(String id) {
    this(id, Optional.empty());
  }

  /**
   * Returns a handler that changes nothing for a repeated request. A repetition that would create
   * an object or change a service's spec is rejected as STALE, and one with an outdated version as
   * ALREADY_EXISTS. Any other gets the handler's answer. A confirmed request is rejected if it has
   * an {@link #obstacle}.
   */
  public <R> Decision<R> once(Decision<R> decision) {
    if (id.isEmpty()) {
      return decision;
    }
    if (basis.isPresent()) {
      return (draft, context) -> confirmed(decision.decide(draft, context), draft);
    }
    return Refuse.unless(
        Checks.range(id.length(), 1, ID_CHARS_MAX, "the length of the request ID"),
        () ->
            (draft, context) ->
                wasApplied(draft)
                    ? repeat(decision, draft, context)
                    : withReceipt(decision.decide(draft, context), draft));
  }

  /** For a handler that would reject its own repetition, which {@code repetition} answers. */
  public <R> Decision<R> once(Decision<R> decision, Decision<R> repetition) {
    return (draft, context) ->
        once(wasApplied(draft) ? repetition : decision).decide(draft, context);
  }

  /**
   * For a handler that answers a repetition itself, as long as the object that it created exists.
   */
  public <R> Decision<R> whileExists(Predicate<Snapshot> exists, Decision<R> decision) {
    return (draft, context) -> {
      if (!wasApplied(draft)) {
        return once(decision).decide(draft, context);
      }
      return exists.test(draft) ? decision.decide(draft, context) : conflict();
    };
  }

  /**
   * Returns a handler that has every later attempt of a confirmed request rejected. It answers
   * whether it came too late.
   */
  public Decision<Boolean> withdraw() {
    return (draft, _) ->
        wasApplied(draft) || hasReceipt(draft, id + BEGUN)
            ? Verdict.accept(List.of(), _ -> true)
            : Verdict.accept(receipt(id + WITHDRAWN, draft), _ -> false);
  }

  /**
   * Returns the handler to run before a node does something that cannot be undone. It rejects a
   * confirmed request that has an obstacle, and otherwise prevents its withdrawal.
   */
  public Decision<Boolean> beforeNodeActs() {
    return (draft, _) -> {
      if (basis.isEmpty()) {
        return Verdict.accept(List.of(), _ -> true);
      }
      return obstacle(draft, List.of())
          .map(Verdict::<Boolean>reject)
          .orElseGet(() -> Verdict.accept(receipt(id + BEGUN, draft), _ -> true));
    };
  }

  /**
   * For a handler that records what a node has already done, and that therefore must not be
   * rejected for a change of the state. See {@link #beforeNodeActs}.
   */
  public <R> Decision<R> afterNodeActed(Decision<R> decision) {
    return (draft, context) ->
        new RetriedRequest(id, basis.map(_ -> new PreviewBasis(draft)))
            .once(decision)
            .decide(draft, context);
  }

  /** Returns why a confirmed request must not make {@code changes} to {@code state}. */
  private Optional<Rejection> obstacle(Snapshot state, List<Change> changes) {
    if (wasApplied(state)) {
      return Optional.of(Refuse.exists(APPLIED));
    }
    if (hasReceipt(state, id + WITHDRAWN)) {
      return Optional.of(
          Refuse.precondition("the confirmation was withdrawn, so nothing was done"));
    }
    return basis.orElseThrow().holdsIn(state, changes)
        ? Checks.OK
        : Optional.of(
            new Rejection(
                Rejection.Kind.UNAVAILABLE,
                "the swarm changed while the leader checked the request, so nothing was done; try"
                    + " again"));
  }

  /** Stores a receipt even without changes, so that a late repetition cannot act on a new state. */
  private <R> Verdict<R> confirmed(Verdict<R> verdict, Snapshot draft) {
    if (!(verdict instanceof Verdict.Accepted<R> accepted)) {
      return verdict;
    }
    return obstacle(draft, accepted.changes())
        .map(Verdict::<R>reject)
        .orElseGet(() -> addReceipt(accepted, draft));
  }

  public boolean wasApplied(Snapshot state) {
    return hasReceipt(state, id);
  }

  private static boolean hasReceipt(Snapshot state, String receiptId) {
    return state.table(StoredKinds.REQUEST_RECEIPTS).contains(receiptId);
  }

  private static <R> Verdict<R> repeat(
      Decision<R> decision, Snapshot draft, Decision.Context context) {
    List<String> created = new ArrayList<>();
    var recording =
        new Decision.Context(
            context.now(),
            context.index(),
            () -> {
              created.add(context.ids().next());
              return created.getLast();
            });
    return switch (decision.decide(draft, recording)) {
      case Verdict.Accepted<R> accepted ->
          created.isEmpty() && !changesASpec(accepted.changes(), draft)
              ? Verdict.accept(List.of(), accepted.reply())
              : conflict();
      case Verdict.Rejected<R> rejected ->
          rejected.rejection().kind() == Rejection.Kind.STALE
              ? Verdict.reject(Refuse.exists(APPLIED))
              : rejected;
    };
  }

  private static boolean changesASpec(List<Change> changes, Snapshot draft) {
    return changes.stream()
        .anyMatch(change ->
            change instanceof Change.PutService(Service made)
                && draft
                    .services()
                    .find(made.id())
                    .filter(old -> old.spec().equals(made.spec()))
                    .isEmpty());
  }

  private static <R> Verdict<R> conflict() {
    return Verdict.reject(new Rejection(Rejection.Kind.STALE, APPLIED));
  }

  private <R> Verdict<R> withReceipt(Verdict<R> verdict, Snapshot draft) {
    return verdict instanceof Verdict.Accepted<R> accepted && !accepted.changes().isEmpty()
        ? addReceipt(accepted, draft)
        : verdict;
  }

  private <R> Verdict<R> addReceipt(Verdict.Accepted<R> accepted, Snapshot draft) {
    List<Change> changes = new ArrayList<>(accepted.changes());
    changes.addAll(receipt(id, draft));
    return Verdict.accept(changes, accepted.reply());
  }

  /** Returns the changes that store a receipt, and make room for it. */
  private static List<Change> receipt(String receiptId, Snapshot draft) {
    List<Change> changes = new ArrayList<>();
    changes.add(
        new Change.Put<>(StoredKinds.REQUEST_RECEIPTS, new RequestReceipt(receiptId, Meta.NONE)));
    var receipts = draft.table(StoredKinds.REQUEST_RECEIPTS);
    if (receipts.size() >= RECEIPTS_MAX) {
      receipts.stream()
          .sorted(
              Comparator.comparingLong((RequestReceipt each) -> each.meta().version())
                  .thenComparing(RequestReceipt::id))
          .limit(RECEIPTS_MAX / 10)
          .forEach(
              oldest -> changes.add(new Change.Remove(StoredKinds.REQUEST_RECEIPTS, oldest.id())));
    }
    return changes;
  }
}

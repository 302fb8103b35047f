package dev.swarm.core.control.declaration;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.DeclaredService;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.progress.LiveCopies;
import dev.swarm.core.progress.Rollouts;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeclarationSet;
import dev.swarm.v1.ServiceRollout;
import dev.swarm.v1.VersionDeclaration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The controller that puts a stored declaration into effect when the copies' versions change. */
public final class DeclarationController implements Controller<DeclarationController.DeclaredKey> {
  /** How long copies have to declare a service after they connect. */
  private static final Duration DECLARED_WITHIN = Duration.ofSeconds(10);

  /** How long the declarations of a removed service are kept. */
  private static final Duration RETENTION = Duration.ofDays(30);

  private static final TableIndex<DeclaredService, Boolean> REJECTED =
      TableIndex.where(service -> !service.declarations().getRejection().isEmpty());

  /** The work queue key for the declarations of one service name. */
  public record DeclaredKey(String id) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "the declarations of service " + id;
    }
  }

  @Override
  public Class<DeclaredKey> keys() {
    return DeclaredKey.class;
  }

  @Override
  public Stream<DeclaredKey> all(Snapshot snapshot) {
    return snapshot.table(StoredKinds.DECLARED_SERVICES).keys().stream()
        .sorted()
        .map(DeclaredKey::new);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super DeclaredKey> wake) {
    Table<String, DeclaredService> declared = now.table(StoredKinds.DECLARED_SERVICES);
    if (declared.isEmpty()) {
      return;
    }
    Set<String> ids = new TreeSet<>();
    delta.nodes().stream()
        .filter(Delta::concernsTasks)
        .flatMap(changed -> Stream.concat(changed.before().stream(), changed.after().stream()))
        .flatMap(node -> LiveCopies.concerning(declared, node))
        .forEach(each -> ids.add(each.id()));
    delta.of(StoredKinds.DECLARED_SERVICES).forEach(changed -> ids.add(changed.latest().id()));
    delta.services().forEach(changed -> ids.add(DeclaredService.idOf(changed.latest().name())));
    // Any change may remove the reason for a rejection.
    declared.in(REJECTED, true).forEach(each -> ids.add(each.id()));
    ids.stream().filter(declared::contains).map(DeclaredKey::new).forEach(wake);
  }

  @Override
  public Plan reconcile(Snapshot snapshot, DeclaredKey key, Instant now) {
    DeclaredService stored = snapshot.table(StoredKinds.DECLARED_SERVICES).get(key.id());
    if (stored == null) {
      return Plan.NOTHING;
    }
    Plan.Builder plan = Plan.builder();
    DeclarationSet set = stored.declarations();
    Instant expiry =
        set.getServiceId().isEmpty() ? stored.meta().updatedAt().plus(RETENTION) : Instant.MAX;
    if (DeclarationControl.find(snapshot, set.getName()).isEmpty() || !now.isBefore(expiry)) {
      return plan.add(
              new Command.Make(
                  new Change.Remove(StoredKinds.DECLARED_SERVICES, key.id()),
                  Cause.Plain.SERVICE_REMOVED))
          .build();
    }
    Optional<VersionDeclaration> wanted =
        choose(set, new LiveCopies(snapshot, set), now, plan)
            .filter(chosen -> !undoesCompletedJob(chosen, set, snapshot, now));
    Command.Drawing activation = (draft, context) -> activate(set, wanted, draft, context);
    var trial = new Decision.Context(now, snapshot.index() + 1, () -> "planned");
    if (!activation.draw(snapshot, trial).isEmpty()) {
      plan.add(new Command.Draw(activation, Cause.Plain.UPDATE_GOES_ON));
    }
    return plan.wakeAt(expiry).build();
  }

  private static Optional<VersionDeclaration> choose(
      DeclarationSet set, LiveCopies copies, Instant now, Plan.Builder plan) {
    DeclarationChooser chooser = new DeclarationChooser(set, copies);
    Optional<VersionDeclaration> declared = chooser.choose();
    if (declared.isPresent()) {
      return declared;
    }
    Instant due = copies.changedAt().plus(DECLARED_WITHIN);
    if (now.isBefore(due)) {
      plan.wakeAt(due);
      return Optional.empty();
    }
    return chooser.chooseIfUndeclared();
  }

  /** The newer copy may only be restarting, and a migration should not run again unasked. */
  private static boolean undoesCompletedJob(
      VersionDeclaration chosen, DeclarationSet set, Snapshot state, Instant now) {
    Service job = state.services().get(new ServiceId(set.getServiceId()));
    return job != null
        && chosen.getVersion() < set.getApplied().getVersion()
        && DeclarationChooser.runsOnce(job.spec())
        && new Rollouts(state, job, now).find(Rollouts.idOf(job)).getOutcome()
            == ServiceRollout.Outcome.COMPLETED;
  }

  private static List<Change> activate(
      DeclarationSet set,
      Optional<VersionDeclaration> wanted,
      Snapshot state,
      Decision.Context context) {
    if (wanted.isEmpty()) {
      return storeRejection(set, "");
    }
    try {
      return DeclarationControl.changes(
          state, new DeclarationActivator(state, context, set).activate(wanted.get(), false));
    } catch (RejectedException e) {
      return storeRejection(set, e.rejection().message());
    }
  }

  private static List<Change> storeRejection(DeclarationSet set, String message) {
    return message.equals(set.getRejection())
        ? List.of()
        : List.of(DeclarationControl.put(set.toBuilder().setRejection(message).build()));
  }
}

package dev.swarm.core.auth.permission;

import com.google.protobuf.Message;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one caller may do.
 *
 * @param user empty for a manager, which may do everything
 */
public record Permissions(Optional<Principal> user) {
  public static final Permissions ALL = new Permissions(Optional.empty());

  public static Permissions of(Principal user) {
    return new Permissions(Optional.of(user));
  }

  /**
   * Returns the permissions with which a stored deploy takes its next step. A deployer can delay
   * that step at will, so its current grants count, and none if it is removed or expired.
   */
  public static Permissions of(Deployment deploy, Snapshot state, Instant now) {
    if (!deploy.hasUser()) {
      return ALL;
    }
    Principal starter = Principal.of(deploy.getUser());
    if (starter.role() == Role.ADMIN) {
      return of(starter);
    }
    return of(
        state
            .table(StoredKinds.USERS)
            .find(starter.name())
            .filter(user -> !user.isExpired(now))
            .map(user -> Principal.of(user.spec()))
            .filter(current -> current.role() == starter.role())
            .orElseGet(() -> new Principal(starter.name(), starter.role(), List.of(), List.of())));
  }

  /** Whether the caller is a viewer or a deployer. */
  public boolean isRestricted() {
    return user.isPresent() && user.get().role() != Role.ADMIN;
  }

  /** Whether the caller is a deployer who owns a secret, config or network. */
  public boolean isDeployerOf(Annotations object, Snapshot state) {
    return isRestricted() && scope(state).ownership().ownsObject(object);
  }

  private Scope scope(Snapshot state) {
    return new Scope(user.orElseThrow(), state);
  }

  /**
   * Checks a request, and returns the request to run in its place.
   *
   * @param needed the role that the request's method declares
   */
  @SuppressWarnings("unchecked") // a request is replaced only by one of its own type
  public <Q extends Message> Q admit(Role needed, Q request, Snapshot state)
      throws RejectedException {
    if (!isRestricted()) {
      return request;
    }
    RequestRules rules = new RequestRules(scope(state));
    if (needed == Role.VIEWER) {
      rules.requireRead(request);
    } else {
      rules.require(request);
    }
    if (request instanceof UpdateServiceRequest update && update.hasSpec()) {
      return (Q)
          state
              .services()
              .find(new ServiceId(update.getServiceId()))
              .map(stored -> RegistryCredentials.carried(stored.spec(), update.getSpec()))
              .map(spec -> update.toBuilder().setSpec(spec).build())
              .orElse(update);
    }
    return request;
  }

  /** Checks a label filter that is applied outside the leader, to objects with all their values. */
  public void requireLabelFilter(Map<String, String> labels) throws RejectedException {
    if (!isRestricted()) {
      return;
    }
    LabelFilterRules rules = new LabelFilterRules(user.orElseThrow());
    for (Map.Entry<String, String> label : labels.entrySet()) {
      rules.require(label.getKey(), label.getValue());
    }
  }

  /** Checks that the caller may run commands in a task and read its logs. */
  public void requireInside(Task task, Snapshot state) throws RejectedException {
    if (isRestricted()) {
      new RequestRules(scope(state)).inside(task);
    }
  }

  /**
   * Returns a request handler that judges its changes against the state in which they are made, and
   * records the user in the stack revisions that it creates.
   */
  public <R> Decision<R> guard(Decision<R> decision) {
    return (draft, context) -> {
      Verdict<R> verdict = decision.decide(draft, context);
      if (!(verdict instanceof Verdict.Accepted<R> accepted)) {
        return verdict;
      }
      try {
        for (Change change : accepted.changes()) {
          if (isRestricted()) {
            new ChangeRules(scope(draft)).require(change);
          }
          if (change instanceof Change.PutService(Service service)) {
            SidecarRules.requireNoGain(draft, service.spec());
          }
        }
      } catch (RejectedException e) {
        return Verdict.reject(e.rejection());
      }
      if (user.isEmpty()) {
        return verdict;
      }
      return Verdict.accept(
          accepted.changes().stream().map(change -> signed(change, draft)).toList(),
          accepted.reply());
    };
  }

  /** A baseline records what others did before. */
  private Change signed(Change change, Snapshot draft) {
    return change instanceof Change.PutStackRevision(StackRevision revision)
            && revision.getCause() != StackRevision.Cause.BASELINE
            && draft.stackRevisions().getOrDefault(revision.getStack(), List.of()).stream()
                .noneMatch(stored -> stored.getNumber() == revision.getNumber())
        ? new Change.PutStackRevision(
            revision.toBuilder().setUser(user.orElseThrow().name()).build())
        : change;
  }
}

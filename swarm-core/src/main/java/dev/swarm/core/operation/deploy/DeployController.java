package dev.swarm.core.operation.deploy;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.auth.user.UserControl;
import dev.swarm.core.control.revision.StackMembers;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.DeployPart;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.network.route.RouteChanges;
import dev.swarm.core.operation.deploy.DeployController.StackKey;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.StackSpec;
import dev.swarm.v1.UserRole;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The controller that finishes each stack's deploy, and removes what deploys leave behind. */
public final class DeployController implements Controller<StackKey> {
  /** How long uploaded objects wait for their deploy, and a removed stack's deploy is kept. */
  static final Duration RETENTION = Duration.ofMinutes(10);

  /**
   * If a deploy's steps times a service's replicas exceed this number, the deploy polls the service
   * instead of running whenever one of its tasks changes.
   */
  private static final int WATCHED_MAX = 500;

  private static final Duration POLL_MIN = Duration.ofMillis(200);
  private static final Duration POLL_PER_SERVICE = Duration.ofMillis(1);
  private static final Duration POLL_PER_REPLICA = Duration.ofNanos(50_000);

  private static final TableIndex<Service, Boolean> GLOBAL_SERVICES =
      TableIndex.where(service -> service.mode().isGlobal());

  /** The work queue key for the deploy of one stack. */
  public record StackKey(String stack) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "the deploy of stack " + stack;
    }
  }

  @Override
  public Class<StackKey> keys() {
    return StackKey.class;
  }

  @Override
  public Stream<StackKey> all(Snapshot snapshot) {
    return Stream.concat(
            snapshot.table(StoredKinds.DEPLOYS).keys().stream(),
            snapshot.table(StoredKinds.DEPLOY_PARTS).stream().map(DeployPart::stack))
        .distinct()
        .sorted()
        .map(StackKey::new);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super StackKey> wake) {
    delta
        .of(StoredKinds.DEPLOY_PARTS)
        .forEach(part -> wake.accept(new StackKey(part.latest().stack())));
    Table<String, Deploy> deploys = now.table(StoredKinds.DEPLOYS);
    if (deploys.isEmpty()) {
      return;
    }
    delta
        .of(StoredKinds.DEPLOYS)
        .forEach(deploy -> wake.accept(new StackKey(deploy.latest().id())));
    for (Delta.Changed<Service> service : delta.services()) {
      service.before().ifPresent(before -> wakeIfWatched(now, before, wake));
      service.after().ifPresent(after -> wakeIfWatched(now, after, wake));
      // A finished deploy is removed after its stack's last service, so it must see services leave.
      Optional<String> stackBefore = service.before().map(DeployController::stackOf);
      Optional<String> stackAfter = service.after().map(DeployController::stackOf);
      if (stackBefore.isPresent()
          && !stackBefore.equals(stackAfter)
          && deploys.contains(stackBefore.get())) {
        wake.accept(new StackKey(stackBefore.get()));
      }
    }
    for (Delta.Changed<Task> task : delta.tasks()) {
      Service service = now.services().get(task.latest().serviceId());
      if (service != null) {
        wakeIfWatched(now, service, wake);
      }
    }
    for (String stack : stacksOnChangedNodes(now, delta)) {
      if (isActive(deploys.get(stack))) {
        wake.accept(new StackKey(stack));
      }
    }
    wakeForRoutesAndUsers(deploys, delta, wake);
  }

  private static Set<String> stacksOnChangedNodes(Snapshot now, Delta delta) {
    Set<String> stacks = new TreeSet<>();
    for (Delta.Changed<Node> node : delta.nodes()) {
      if (Delta.concernsTasks(node)) {
        servicesThatSee(now, node.latest().id()).forEach(service -> stacks.add(stackOf(service)));
      }
    }
    return stacks;
  }

  /** Wakes all active deploys if a route has changed, or else those that a changed user affects. */
  private static void wakeForRoutesAndUsers(
      Table<String, Deploy> deploys, Delta delta, Consumer<? super StackKey> wake) {
    boolean routesChanged = RouteChanges.anyIn(delta);
    if (!routesChanged && delta.of(StoredKinds.USERS).isEmpty()) {
      return;
    }
    for (Deploy deploy : deploys.stream().sorted(Comparator.comparing(Deploy::id)).toList()) {
      if (isActive(deploy) && (routesChanged || dependsOnUsers(deploy.deployment(), delta))) {
        wake.accept(new StackKey(deploy.id()));
      }
    }
  }

  /** Returns the services whose progress depends on the node. */
  private static Stream<Service> servicesThatSee(Snapshot now, NodeId node) {
    Stream<Service> withTasks =
        now.tasksOn(node).tasks().stream()
            .flatMap(id -> now.tasks().find(id).stream())
            .flatMap(task -> now.services().find(task.serviceId()).stream());
    return Stream.concat(withTasks, now.services().in(GLOBAL_SERVICES, true));
  }

  private static boolean isActive(@Nullable Deploy deploy) {
    return deploy != null && DeployReport.isActive(deploy.deployment());
  }

  /**
   * Whether the changed users can affect the deploy's permissions. An administrator's permissions
   * depend only on that user, but a deployer's also depend on the other users' stacks.
   */
  private static boolean dependsOnUsers(Deployment deploy, Delta delta) {
    return deploy.hasUser()
        && (deploy.getUser().getRole() != UserRole.USER_ROLE_ADMIN
            || delta.of(StoredKinds.USERS).stream()
                .anyMatch(user -> user.latest().id().equals(deploy.getUser().getName())));
  }

  private static void wakeIfWatched(
      Snapshot now, Service service, Consumer<? super StackKey> wake) {
    Deploy deploy = now.table(StoredKinds.DEPLOYS).get(stackOf(service));
    if (deploy != null
        && DeployReport.isActive(deploy.deployment())
        && !isPolled(now, deploy.deployment(), service)) {
      wake.accept(new StackKey(deploy.id()));
    }
  }

  /**
   * Whether the deploy checks the service periodically. Each run of a deploy reads all awaited
   * tasks, so a large deploy cannot afford to run whenever one task changes.
   */
  private static boolean isPolled(Snapshot snapshot, Deployment deploy, Service service) {
    long replicas =
        switch (service.mode()) {
          case ServiceMode.Replicated(int count) -> count;
          case ServiceMode.ReplicatedJob job -> job.completions();
          case ServiceMode.Global global -> snapshot.nodes().size();
          case ServiceMode.GlobalJob job -> snapshot.nodes().size();
        };
    return Math.max(1, replicas) * (deploy.getDoneCount() + deploy.getPendingCount()) > WATCHED_MAX;
  }

  private static String stackOf(Service service) {
    return StackMembers.stackOf(service.spec().getAnnotations());
  }

  @Override
  public Plan reconcile(Snapshot snapshot, StackKey key, Instant now) {
    Plan.Builder plan = Plan.builder();
    Optional<Deploy> stored = snapshot.table(StoredKinds.DEPLOYS).find(key.stack());
    Set<String> needed =
        stored.map(deploy -> StoredDeploys.neededIds(deploy.deployment())).orElse(Set.of());
    snapshot.table(StoredKinds.DEPLOY_PARTS).stream()
        .filter(part -> part.stack().equals(key.stack()) && !needed.contains(part.id()))
        .sorted(Comparator.comparing(DeployPart::id))
        .forEach(part ->
            expire(part.meta(), new Change.Remove(StoredKinds.DEPLOY_PARTS, part.id()), now, plan));
    if (stored.isEmpty()) {
      return plan.build();
    }
    Deployment deploy = stored.get().deployment();
    if (!DeployReport.isActive(deploy)) {
      if (!snapshot.services().groups(Indexes.SERVICES_BY_STACK).contains(key.stack())) {
        expire(stored.get().meta(), new Change.Remove(StoredKinds.DEPLOYS, key.stack()), now, plan);
      }
      return plan.build();
    }
    boolean comesFromBackup = stored.get().meta().version() < Generations.restoredAt(snapshot);
    if (comesFromBackup) {
      plan.add(
          new Command.Draw(
              (draft, context) -> DeployCancellation.ofBackup(deploy, draft, context),
              Cause.Plain.NONE));
    } else if (isUserRemoved(snapshot, deploy)) {
      plan.add(
          new Command.Draw(
              (draft, context) -> DeployCancellation.ofRemovedUser(deploy, draft, context),
              Cause.Plain.NONE));
    } else {
      advance(snapshot, deploy, now, plan);
    }
    return plan.build();
  }

  private static boolean isUserRemoved(Snapshot snapshot, Deployment deploy) {
    return deploy.hasUser()
        && UserControl.isRemoved(
            snapshot, deploy.getUser().getName(), Durations.toJava(deploy.getStartedAt()));
  }

  private static void expire(Meta meta, Change removal, Instant now, Plan.Builder plan) {
    Instant due = meta.updatedAt().plus(RETENTION);
    if (now.isBefore(due)) {
      plan.wakeAt(due);
    } else {
      plan.add(new Command.Make(removal, Cause.Plain.NONE));
    }
  }

  /** Tries one step to see whether the deploy can move, and runs it with real IDs if so. */
  private static void advance(
      Snapshot snapshot, Deployment deploy, Instant now, Plan.Builder plan) {
    StagedCluster staged =
        new StagedCluster(
            deploy.getStack(),
            snapshot,
            StoredDeploys.trial(snapshot, now),
            Permissions.of(deploy, snapshot, now));
    DeployRun.Result trial = DeployRun.probe(deploy, staged, parts(deploy, staged), now);
    plan.wakeAt(
        pollInterval(snapshot, deploy, trial.status().getServicesList())
            .map(now::plus)
            .orElse(trial.wakeAt()));
    if (!trial.status().getDeployment().equals(deploy)) {
      plan.add(
          new Command.Draw(
              (draft, context) -> {
                StagedCluster cluster =
                    new StagedCluster(
                        deploy.getStack(),
                        draft,
                        context,
                        Permissions.of(deploy, draft, context.now()));
                Deployment next =
                    DeployRun.advance(deploy, cluster, parts(deploy, cluster), context.now())
                        .status()
                        .getDeployment();
                return Stream.concat(
                        cluster.changes().stream(),
                        StoredDeploys.replace(draft, deploy.getStack(), Optional.of(next)).stream())
                    .toList();
              },
              Cause.Plain.UPDATE_GOES_ON));
    }
  }

  /**
   * Returns the time between the runs of a deploy that polls, or empty if it polls no service. The
   * interval grows with the cost of a run and replaces the services' own deadlines, so that the
   * cost of the whole wait stays linear.
   */
  private static Optional<Duration> pollInterval(
      Snapshot snapshot, Deployment deploy, List<ServiceProgress> awaited) {
    if (awaited.stream()
        .flatMap(each -> snapshot.services().find(new ServiceId(each.getServiceId())).stream())
        .noneMatch(service -> isPolled(snapshot, deploy, service))) {
      return Optional.empty();
    }
    long replicas = awaited.stream().mapToLong(ServiceProgress::getTotal).sum();
    return Optional.of(
        POLL_MIN
            .plus(POLL_PER_SERVICE.multipliedBy(awaited.size()))
            .plus(POLL_PER_REPLICA.multipliedBy(Math.min(replicas, snapshot.tasks().size()))));
  }

  private static Function<String, Optional<StackSpec>> parts(
      Deployment deploy, StagedCluster cluster) {
    return key -> StoredDeploys.part(cluster.snapshot(), deploy, key);
  }
}

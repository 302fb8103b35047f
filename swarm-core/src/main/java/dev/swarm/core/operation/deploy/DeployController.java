package dev.swarm.core.operation.deploy;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.auth.user.UserControl;
import dev.swarm.core.control.revision.StackMembers;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.DeployPart;
import dev.swarm.core.model.Meta;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The controller that finishes each stack's deploy, and removes what deploys leave behind. */
public final class DeployController implements Controller<StackKey> {
  /** How long uploaded objects wait for their deploy, and a removed stack's deploy is kept. */
  static final Duration RETENTION = Duration.ofMinutes(10);

  /**
   * Above this product of a deploy's steps and a service's replicas, the deploy polls the service.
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
      // A finished deploy is removed after the stack's last service.
      service
          .before()
          .map(DeployController::stackOf)
          .filter(
              stack -> !service.after().map(DeployController::stackOf).equals(Optional.of(stack)))
          .filter(deploys::contains)
          .map(StackKey::new)
          .ifPresent(wake);
    }
    for (Delta.Changed<Task> task : delta.tasks()) {
      Service service = now.services().get(task.latest().serviceId());
      if (service != null) {
        wakeIfWatched(now, service, wake);
      }
    }
    delta.nodes().stream()
        .filter(Delta::concernsTasks)
        .flatMap(node -> servicesThatSee(now, node.latest().id()))
        .map(DeployController::stackOf)
        .distinct()
        .sorted()
        .filter(stack -> isActive(deploys.get(stack)))
        .map(StackKey::new)
        .forEach(wake);
    boolean concernsAll = RouteChanges.anyIn(delta);
    if (concernsAll || !delta.of(StoredKinds.USERS).isEmpty()) {
      deploys.stream()
          .filter(DeployController::isActive)
          .filter(deploy -> concernsAll || dependsOnUsers(deploy.deployment(), delta))
          .map(Deploy::id)
          .sorted()
          .map(StackKey::new)
          .forEach(wake);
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

  /** A deployer's permissions depend on the other users' stacks too, unlike an administrator's. */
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
   * A pass reads all awaited tasks, so a large deploy must not run whenever one of them changes.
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
    if (DeployReport.isActive(deploy)
        && stored.get().meta().version() < Generations.restoredAt(snapshot)) {
      plan.add(
          new Command.Draw(
              (draft, context) -> DeployCancellation.ofBackup(deploy, draft, context),
              Cause.Plain.NONE));
    } else if (DeployReport.isActive(deploy)
        && deploy.hasUser()
        && UserControl.isRemoved(
            snapshot, deploy.getUser().getName(), Durations.toJava(deploy.getStartedAt()))) {
      plan.add(
          new Command.Draw(
              (draft, context) -> DeployCancellation.ofRemovedUser(deploy, draft, context),
              Cause.Plain.NONE));
    } else if (DeployReport.isActive(deploy)) {
      advance(snapshot, deploy, now, plan);
    } else if (!snapshot.services().groups(Indexes.SERVICES_BY_STACK).contains(key.stack())) {
      expire(stored.get().meta(), new Change.Remove(StoredKinds.DEPLOYS, key.stack()), now, plan);
    }
    return plan.build();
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
   * Returns the time between the passes of a large deploy. It grows like the cost of a pass, and
   * replaces the services' own deadlines, so that the cost of the whole wait stays linear.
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

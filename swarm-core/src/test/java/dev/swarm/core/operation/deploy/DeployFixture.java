package dev.swarm.core.operation.deploy;

import static dev.swarm.core.stage.ServiceSpecFixtures.*;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.auth.user.UserSpecs;
import dev.swarm.core.control.revision.StackMembers;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.User;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.GetDeployRequest;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Deploys the stack {@value #STACK} in a cluster whose agents decide by a task's image. */
final class DeployFixture {
  static final String STACK = "shop";

  /** The image of tasks that fail when they start. */
  static final String BROKEN = "broken";

  /** The image of tasks that never finish starting. */
  static final String STUCK = "stuck";

  static final Duration TIMEOUT = Duration.ofSeconds(30);

  final ClusterFixture cluster = new ClusterFixture();
  Permissions caller = Permissions.ALL;
  private int requests;

  DeployFixture() {
    cluster.historyLimit(5);
    cluster.makeNativeNode(cluster.node("n1"));
    cluster.network(NetworkPlan.ingress());
  }

  static ServiceSpec spec(String name, String image) {
    return image(replicated(name, 1), image);
  }

  static StackService after(ServiceSpec spec, Goal goal, String... dependencies) {
    StackService.Builder service = StackService.newBuilder().setSpec(spec);
    for (String name : dependencies) {
      service.addAfterBuilder().setService(name).setGoal(goal);
    }
    return service.build();
  }

  static ServiceSpec secret(ServiceSpec spec, String name) {
    return with(
        spec,
        s ->
            s.getTaskBuilder()
                .getContainerBuilder()
                .addSecretsBuilder()
                .setSecretName(name)
                .getFileBuilder()
                .setName(name)
                .setUid("0")
                .setGid("0"));
  }

  static void addSecret(DeployRequest.Builder request, String name, String data) {
    request
        .getSpecBuilder()
        .addSecretsBuilder()
        .setData(ByteString.copyFromUtf8(data))
        .getAnnotationsBuilder()
        .setName(name);
  }

  /** Stores a user, who then sends the requests. */
  void actAs(Permissions user) {
    caller = user;
    cluster.apply(
        new Change.Put<>(
            StoredKinds.USERS,
            new User(
                Meta.NONE,
                UserSpecs.of(user.user().orElseThrow()),
                Instant.parse("2999-01-01T00:00:00Z"),
                "",
                "")));
  }

  DeployRequest.Builder request(ServiceSpec... services) {
    DeployRequest.Builder request =
        DeployRequest.newBuilder().setStack(STACK).setId("d" + ++requests);
    for (ServiceSpec service : services) {
      request.getSpecBuilder().addServicesBuilder().setSpec(service);
    }
    return request;
  }

  /** Returns a request that rolls back after {@link #TIMEOUT}. */
  DeployRequest.Builder guarded(ServiceSpec... services) {
    return request(services).setRollbackOnFailure(true).setTimeout(Durations.toWire(TIMEOUT));
  }

  void upload(DeployRequest request) throws RejectedException {
    if (DeployControl.isLarge(request)) {
      DeployControl.uploads(snapshot(), request, cluster.now(), caller).forEach(cluster::accept);
    }
  }

  /** Submits a request as the gRPC service does, and runs no controller. */
  DeployResponse start(DeployRequest.Builder request) {
    assertDoesNotThrow(() -> upload(request.build()));
    return cluster.accept(DeployControl.start(request.build(), caller)).response();
  }

  Optional<Rejection> rejection(DeployRequest.Builder request) {
    var verdict =
        DeployControl.start(request.build(), caller)
            .decide(snapshot(), StoredDeploys.trial(snapshot(), cluster.now()));
    return verdict instanceof Verdict.Rejected<?> rejected
        ? Optional.of(rejected.rejection())
        : Optional.empty();
  }

  void deploy(DeployRequest.Builder request) {
    start(request);
    finish(State.SUCCEEDED);
  }

  void finish(State expected) {
    runUntil(deploy -> !DeployReport.isActive(deploy));
    assertEquals(expected, stored().getState(), () -> status("").getProgress().getMessage());
    assertEquals(0, parts());
  }

  void runUntil(Predicate<Deployment> condition) {
    for (int seconds = 0; !condition.test(stored()); seconds++) {
      assertTrue(seconds < 300, () -> status("").getProgress().getMessage());
      run(Duration.ofSeconds(1));
    }
  }

  void run(Duration time) {
    for (int second = 0; second < time.toSeconds(); second++) {
      cluster.apply(
          cluster.tasks().stream()
              .filter(task ->
                  task.isDispatched()
                      && !task.state().isTerminal()
                      && task.state().isBefore(next(task)))
              .map(task ->
                  Change.AdvanceTask.report(
                      task.id(), TaskStatus.of(next(task), cluster.now(), "")))
              .toArray(Change[]::new));
      cluster.advanceTime(Duration.ofSeconds(1));
    }
  }

  private static TaskState next(Task task) {
    if (!task.isRunnable()) {
      return TaskState.SHUTDOWN;
    }
    if (task.isHeld()) {
      return TaskState.READY;
    }
    return switch (untagged(task.template().spec())) {
      case BROKEN -> TaskState.FAILED;
      case STUCK -> TaskState.STARTING;
      default -> task.desired();
    };
  }

  void update(String name, ServiceSpec spec) {
    Service service = service(name);
    cluster.accept(
        ServiceControl.update(
            UpdateServiceRequest.newBuilder()
                .setServiceId(service.id().value())
                .setServiceVersion(ToWire.version(service.meta().version()))
                .setSpec(spec)
                .build()));
  }

  Snapshot snapshot() {
    return cluster.snapshot();
  }

  Deployment stored() {
    return StoredDeploys.find(snapshot(), STACK).orElseThrow();
  }

  DeployStatus status(String id) {
    var request = GetDeployRequest.newBuilder().setStack(STACK).setId(id).build();
    return assertDoesNotThrow(() -> DeployControl.status(snapshot(), request, cluster.now()));
  }

  StackPlan plan(DeployRequest.Builder request) {
    return assertDoesNotThrow(
            () -> DeployControl.preview(snapshot(), request.build(), cluster.now(), caller))
        .plan();
  }

  int parts() {
    return snapshot().table(StoredKinds.DEPLOY_PARTS).size();
  }

  Service service(String name) {
    return snapshot().serviceNamed(name).orElseThrow();
  }

  List<Integer> ports(String name) {
    return service(name).endpoint().getPortsList().stream()
        .map(PortConfig::getPublishedPort)
        .toList();
  }

  /** Returns the images of the stack's services, by service name. */
  Map<String, String> images() {
    return StackMembers.services(snapshot(), STACK).stream()
        .collect(Collectors.toMap(Service::name, each -> untagged(each.spec().getTask())));
  }

  private static String untagged(TaskSpec task) {
    return task.getContainer().getImage().replace(":latest", "");
  }
}

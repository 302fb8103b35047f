package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.*;
import static dev.swarm.core.stage.ServiceSpecFixtures.*;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.revision.StackMembers;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.stage.SnapshotToMapConverter;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Action;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.jspecify.annotations.Nullable;

/** Deploys series of random stacks, valid or not, to random clusters. */
class DeployProperties {
  private static final List<String> NAMES = List.of("a", "b", "c", "d");

  @Property(tries = 80)
  void deployDoesWhatItsPlanSaysOrChangesNothing(@ForAll long seed) {
    Random dice = new Random(seed);
    DeployFixture stack = cluster(dice);
    for (int round = 0; round < 5; round++) {
      DeployRequest.Builder request = request(stack, dice);
      Object before = SnapshotToMapConverter.of(stack.snapshot());
      Optional<Rejection> rejection = stack.rejection(request);
      assertEquals(before, SnapshotToMapConverter.of(stack.snapshot()));
      Optional<String> error = firstPlannedError(stack, request);
      assertEquals(error.isPresent(), rejection.isPresent(), () -> error + " / " + rejection);
      if (rejection.isPresent()) {
        assertTrue(rejection.get().message().contains(error.orElseThrow()));
      } else {
        assertDeployFollowsPlan(stack, request);
      }
    }
  }

  @Property(tries = 30)
  void rollbackRestoresTheServicesBeforeTheDeploy(@ForAll long seed) {
    Random dice = new Random(seed);
    DeployFixture stack = cluster(dice);
    stack.deploy(stack.request(spec("e", "one")));
    for (int round = 0; round < 4; round++) {
      DeployRequest.Builder request = request(stack, dice);
      if (stack.rejection(request).isEmpty()) {
        stack.deploy(request);
      }
      DeployRequest.Builder failing =
          request(stack, dice)
              .setRollbackOnFailure(true)
              .setTimeout(Durations.toWire(Duration.ofSeconds(15)));
      failing
          .getSpecBuilder()
          .addServicesBuilder()
          .setSpec(spec("failing", dice.nextBoolean() ? BROKEN : STUCK));
      if (stack.rejection(failing).isEmpty() && !stack.images().isEmpty()) {
        Map<String, ServiceSpec> before = specs(stack);
        stack.start(failing);
        stack.finish(State.ROLLED_BACK);
        assertEquals(before, specs(stack));
      }
    }
  }

  private static Optional<String> firstPlannedError(
      DeployFixture stack, DeployRequest.Builder request) {
    try {
      return DeployControl.preview(
              stack.snapshot(), request.build(), stack.cluster.now(), Permissions.ALL)
          .plan()
          .getPrediction()
          .getErrorsList()
          .stream()
          .map(error -> error.getMessage())
          .findFirst();
    } catch (RejectedException e) {
      return Optional.of(e.rejection().message());
    }
  }

  private static void assertDeployFollowsPlan(DeployFixture stack, DeployRequest.Builder request) {
    StackPlan plan = stack.plan(request);
    Map<String, ServiceSpec> before = specs(stack);
    assertEquals(plan.getWarningsList(), stack.start(request).getWarningsList());
    stack.finish(State.SUCCEEDED);

    Map<String, ServiceSpec> after = specs(stack);
    Map<String, Action> actions = new HashMap<>();
    plan.getServicesList().forEach(each -> actions.put(each.getName(), each.getAction()));
    for (String name : NAMES) {
      assertEquals(
          actions.getOrDefault(name, Action.UNCHANGED),
          action(before.get(name), after.get(name)),
          name);
    }
    assertEquals(
        withoutIds(plan.getObjectsList().stream()),
        withoutIds(
            stack.stored().getDoneList().stream()
                .filter(step -> Set.of(Kind.NETWORK, Kind.SECRET).contains(step.getKind()))
                .filter(step -> step.getAction() != Action.REMOVED)));
    for (StackService wanted : request.getSpec().getServicesList()) {
      assertEquals(
          wanted.getSpec().getEndpoint().getPortsList(),
          stack.service(StackParts.name(wanted)).spec().getEndpoint().getPortsList());
    }

    StackPlan second = stack.plan(request);
    assertEquals(
        specsOf(plan, StackPlan.Service::getAfter), specsOf(second, StackPlan.Service::getBefore));
    assertEquals(0, second.getPrediction().getErrorsCount());
    assertFalse(
        StackPlans.withPrediction(second, second.getPrediction()).getChanged(), second::toString);
  }

  private static Action action(@Nullable ServiceSpec before, @Nullable ServiceSpec after) {
    if (Objects.equals(before, after)) {
      return Action.UNCHANGED;
    }
    return before == null ? Action.CREATED : after == null ? Action.REMOVED : Action.UPDATED;
  }

  private static List<DeployStep> withoutIds(Stream<DeployStep> steps) {
    return steps.map(step -> step.toBuilder().clearId().build()).toList();
  }

  /** A plan cannot know the IDs of new secrets. */
  private static List<ServiceSpec> specsOf(
      StackPlan plan, Function<StackPlan.Service, ServiceSpec> side) {
    return plan.getServicesList().stream()
        .filter(StackPlan.Service::hasAfter)
        .map(side)
        .map(spec ->
            with(
                spec,
                s ->
                    s.getTaskBuilder()
                        .getContainerBuilder()
                        .getSecretsBuilderList()
                        .forEach(secret -> secret.clearSecretId())))
        .toList();
  }

  private static Map<String, ServiceSpec> specs(DeployFixture stack) {
    return StackMembers.services(stack.snapshot(), STACK).stream()
        .collect(Collectors.toMap(Service::name, Service::spec));
  }

  private static DeployFixture cluster(Random dice) {
    DeployFixture stack = new DeployFixture();
    if (dice.nextBoolean()) {
      stack.cluster.makeNativeNode(stack.cluster.node("n2"));
    }
    if (dice.nextInt(4) == 0) {
      stack.cluster.service(meshPort(spec(dice.nextBoolean() ? "d" : "outside", "one"), 81));
    }
    return stack;
  }

  private static DeployRequest.Builder request(DeployFixture stack, Random dice) {
    DeployRequest.Builder request =
        stack.request().setPrune(dice.nextBoolean()).setRollbackOnFailure(dice.nextBoolean());
    if (dice.nextInt(4) > 0) {
      addSecret(request, "key", "value" + dice.nextInt(2));
      request.getSpecBuilder().addNetworksBuilder().getAnnotationsBuilder().setName("net");
    }
    List<String> names = new ArrayList<>(NAMES);
    List<Integer> ports = new ArrayList<>(List.of(0, 81, 82, 83, 30_000));
    Collections.shuffle(names, dice);
    Collections.shuffle(ports, dice);
    for (int i = 0, count = 1 + dice.nextInt(NAMES.size()); i < count; i++) {
      ServiceSpec spec = service(names.get(i), ports.get(dice.nextInt(20) == 0 ? 0 : i), dice);
      // Any name may be missing from the stack, or close a cycle.
      int choices = dice.nextInt(20) == 0 ? NAMES.size() : dice.nextBoolean() ? i : 0;
      Goal goal =
          List.of(Goal.STARTED, Goal.RUNNING, Goal.CONVERGED, Goal.HEALTHY).get(dice.nextInt(4));
      request
          .getSpecBuilder()
          .addServices(
              choices == 0
                  ? after(spec, goal)
                  : after(spec, goal, names.get(dice.nextInt(choices))));
    }
    return request;
  }

  private static ServiceSpec service(String name, int port, Random dice) {
    ServiceSpec spec = dice.nextInt(25) == 0 ? global(name) : replicated(name, dice.nextInt(3));
    spec = image(spec, dice.nextInt(40) == 0 ? "" : "image" + dice.nextInt(2));
    spec = dice.nextInt(3) > 0 ? meshPort(spec, port) : spec;
    spec = dice.nextInt(4) == 0 ? secret(spec, "key") : spec;
    spec = dice.nextInt(4) == 0 ? network(spec, "net") : spec;
    return dice.nextInt(4) == 0 ? volume(spec, "data-" + name) : spec;
  }
}

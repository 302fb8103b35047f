package dev.swarm.core.auth.permission;

import static dev.swarm.core.auth.permission.DeployerFixture.web;
import static dev.swarm.core.model.spec.LifecycleHooks.POST_START;
import static dev.swarm.core.model.spec.LifecycleHooks.PRE_START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Grant;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.model.spec.HiddenValues;
import dev.swarm.core.model.spec.LifecycleHook;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.v1.StackPlan;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the stored form of lifecycle hooks, and who may set and read it. */
class LifecycleHookSpecTest {
  private static final LifecycleHook PRIVILEGED =
      new LifecycleHook(
          List.of("login", "hunter2", "{{{.a}}\\{{\""),
          "root",
          "/srv",
          List.of("KEY=hunter2"),
          true,
          "",
          false);

  private final DeployerFixture shop = new DeployerFixture();

  private static ServiceSpec with(LifecycleHooks phase, List<LifecycleHook> hooks) {
    return web(spec -> phase.set(spec.getTaskBuilder().getContainerBuilder(), hooks));
  }

  @ParameterizedTest
  @EnumSource
  void hooksAreReadAsWrittenAndCanBeRemoved(LifecycleHooks phase) {
    List<LifecycleHook> hooks = List.of(PRIVILEGED, LifecycleHook.of("true"));
    ContainerSpec.Builder container = ContainerSpec.newBuilder().addEnv("A=b");
    phase.set(container, hooks);
    assertEquals(hooks, phase.in(container.build()));

    phase.set(container, List.of());
    assertEquals(List.of("A=b"), container.getEnvList());
  }

  @ParameterizedTest
  @EnumSource
  void privilegedHookNeedsAGrantAndANodeThatAllowsIt(LifecycleHooks phase) {
    ServiceSpec spec = with(phase, List.of(PRIVILEGED));
    shop.denied(phase.key() + ".privileged", DeployerFixture.create(spec));
    shop.api.accept(
        shop.user("ops", Map.of(Grant.STACK, List.of("shop"), Grant.SETTING, List.of("privileged")))
            .guard(DeployerFixture.create(spec)));

    assertEquals(
        List.of("hooks", "privileged"),
        TaskPolicy.parse(spec.getTask(), Endpoint.getDefaultInstance()).plugins().stream()
            .map(PluginDescription::getName)
            .toList());
  }

  @Test
  void deployerMaySetAnUnprivilegedHook() {
    shop.allowed(DeployerFixture.create(with(POST_START, List.of(LifecycleHook.of("true")))));
  }

  @Test
  void viewersAndPlansShowNeitherCommandNorEnvironment() {
    ServiceSpec spec = with(POST_START, List.of(PRIVILEGED));
    Principal viewer = new Principal("v", Role.VIEWER, List.of(), List.of());
    StackPlan.Builder plan = StackPlan.newBuilder();
    plan.addServicesBuilder().setAfter(spec);

    for (Object shown :
        List.of(
            new ResponseFilter(viewer, shop.api.snapshot).apply(Role.VIEWER, spec),
            HiddenValues.in(plan.build()))) {
      assertTrue(shown.toString().contains("dev.swarm.post-start=(hidden)"), shown::toString);
      assertFalse(shown.toString().contains("hunter2"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hunter2                                             | not valid JSON
          [] hunter2                                          | not valid JSON
          {"command":["hunter2"]}                             | must be a list
          [{}]                                                | post_start[0]: it needs a command
          [{"command":"hunter2"}]                             | command must be a list of strings
          [{"command":["a"],"hunter2":1}]                     | its keys must be among
          [{"command":["a"],"privileged":"true"}]             | privileged must be true or false
          [{"command":["a"],"environment":["hunter2"]}]       | NAME=value
          [{"command":["a"],"working_dir":"hunter2"}]         | absolute path
          [{"command":["a"],"image":"b"}]                     | only a pre_start hook
          [{"command":["{{.Service.Name}}"]}]                 | cannot contain a template
          """)
  void malformedHooksAreRejectedWithoutQuotingThem(String stored, String problem) {
    ServiceSpec spec =
        web(it ->
            it.getTaskBuilder().getContainerBuilder().addEnv("dev.swarm.post-start=" + stored));
    String message = rejection(spec);
    assertTrue(message.contains(problem), message);
    assertFalse(message.contains("hunter2"), message);
  }

  private String rejection(ServiceSpec spec) {
    return shop.api.reject(DeployerFixture.create(spec)).message();
  }

  @Test
  void numberAndSizeOfHooksAreLimited() {
    assertTrue(rejection(with(POST_START, Collections.nCopies(33, PRIVILEGED))).contains("32"));
    assertTrue(
        rejection(with(POST_START, List.of(LifecycleHook.of("x".repeat(70_000)))))
            .contains("64 KiB"));
  }

  @Test
  void severalReplicasRunPreStartOnlyIfItIsPerReplica() {
    ServiceSpec.Builder spec = with(PRE_START, List.of(LifecycleHook.of("migrate"))).toBuilder();
    spec.getReplicatedBuilder().setReplicas(2);
    assertTrue(rejection(spec.build()).contains("per_replica"));

    PRE_START.set(
        spec.getTaskBuilder().getContainerBuilder(),
        List.of(new LifecycleHook(List.of(), "", "", List.of(), false, "tool", true)));
    shop.allowed(DeployerFixture.create(spec.build()));
  }

  @Test
  void preStartCannotUseAPushedImageOfItsOwn() {
    LifecycleHook hook =
        new LifecycleHook(List.of(), "", "", List.of(), false, "pushed.swarm/bank:1", false);
    assertTrue(rejection(with(PRE_START, List.of(hook))).contains("pushed image"));
  }
}

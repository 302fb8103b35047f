package dev.swarm.core.model.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import com.google.protobuf.StringValue;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.v1.Preview;
import dev.swarm.v1.StackPlan;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HiddenValuesTest {
  private static StackPlan.Service planned(ServiceSpec before, ServiceSpec after) {
    StackPlan.Builder plan = StackPlan.newBuilder();
    plan.addServicesBuilder().setBefore(before).setAfter(after);
    return HiddenValues.in(plan.build()).getServices(0);
  }

  private static void assertOnlyTheChangeShows(ServiceSpec before, ServiceSpec after) {
    StackPlan.Service changed = planned(before, after);
    assertFalse(changed.toString().contains("hunter"), changed::toString);
    assertNotEquals(changed.getBefore(), changed.getAfter());
    StackPlan.Service same = planned(before, before);
    assertEquals(same.getBefore(), same.getAfter());

    Preview.Builder preview = Preview.newBuilder();
    var outcome = preview.addServicesBuilder();
    outcome.getBeforeBuilder().setSpec(before).setPreviousSpec(after);
    outcome.getServiceBuilder().setSpec(after).setPreviousSpec(before);
    Preview shown = HiddenValues.in(preview.build());
    assertFalse(shown.toString().contains("hunter"), shown::toString);
    assertEquals(changed.getAfter(), shown.getServices(0).getService().getSpec());

    Service service = Service.newBuilder().setSpec(after).setPreviousSpec(before).build();
    Task task = Task.newBuilder().setSpec(after.getTask()).build();
    String displayed = HiddenValues.in(service) + " " + HiddenValues.inTasks(List.of(task));
    assertFalse(displayed.contains("hunter"), displayed);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "environment: {SMTP_PW: VALUE}",
        "environment: ['SMTP_PW: VALUE']",
        "environment: {HOOK: 'https://hooks.example.com/VALUE'}",
        "command: serve -p VALUE",
        "command: redis-server --requirepass VALUE",
        "deploy: {labels: {dev.swarm.domain.header.X-Key: VALUE}}",
        "deploy: {labels: {dev.swarm.domain.forward-auth: 'auth:80/check?key=VALUE'}}",
        "runtime: process\ncommand: ['KEY=VALUE']",
        "entrypoint: [serve, VALUE]",
        "healthcheck: {test: ping VALUE}",
        "labels: {a: VALUE}",
        "deploy: {labels: {a: VALUE}}",
        "deploy: {labels: {dev.swarm.unknown: VALUE}}",
        "logging: {driver: splunk, options: {a: VALUE}}",
        "networks: {back: {driver_opts: {a: VALUE}}}",
        "runtime: process\ncommand: [serve, VALUE]",
        "runtime: process\ncommand: [serve]\nenvironment: {A: VALUE}"
      })
  void freeTextIsHiddenAndItsChangeIsNot(String keys) throws IOException {
    assertOnlyTheChangeShows(
        ComposeFixture.web(keys.replace("VALUE", "hunter1")),
        ComposeFixture.web(keys.replace("VALUE", "hunter2")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"driver_opts", "labels"})
  void valuesThatTwoVolumesSwapAreHiddenAndChanged(String key) throws IOException {
    String file =
        """
        services: {web: {image: a, volumes: ["one:/a", "two:/b"]}}
        volumes: {one: {driver: local, KEY: {o: FIRST}}, two: {driver: local, KEY: {o: SECOND}}}
        """
            .replace("KEY", key);
    assertOnlyTheChangeShows(
        firstService(file.replace("FIRST", "hunter1").replace("SECOND", "hunter2")),
        firstService(file.replace("FIRST", "hunter2").replace("SECOND", "hunter1")));
  }

  private static ServiceSpec firstService(String file) throws IOException {
    return ComposeFixture.spec(file).getServices(0).getSpec();
  }

  @Test
  void payloadOfACustomRuntimeIsHidden() {
    assertOnlyTheChangeShows(custom("hunter1"), custom("hunter2"));
  }

  private static ServiceSpec custom(String payload) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getTaskBuilder().getGenericBuilder().setPayload(Any.pack(StringValue.of(payload)));
    return spec.build();
  }

  @Test
  void namesImagesAndSwarmsOwnLabelsRemain() throws IOException {
    ServiceSpec after =
        planned(
                ComposeFixture.web("environment: [A=1, B=1]"),
                ComposeFixture.web(
                    "environment: [A=1, B=2, C=3, D]\n"
                        + "deploy: {labels: {dev.swarm.domain: a.example.com}}"))
            .getAfter();
    assertEquals(
        List.of("A=(hidden)", "B=(hidden, changed)", "C=(hidden)", "D"),
        after.getTask().getContainer().getEnvList());
    assertEquals("nginx", after.getTask().getContainer().getImage());
    assertTrue(after.getAnnotations().getLabelsMap().containsValue("a.example.com"));
  }

  @Test
  void credentialsOfARegistryAndOfAnAddressAreHidden() {
    assertOnlyTheChangeShows(withRegistryAuth("hunter1"), withRegistryAuth("hunter2"));
    assertOnlyTheChangeShows(withShare("hunter1"), withShare("hunter2"));
  }

  private static ServiceSpec withRegistryAuth(String auth) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistryAuth(auth);
    return spec.build();
  }

  private static ServiceSpec withShare(String password) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getTaskBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setSource("//ann:" + password + "@nas/share");
    return spec.build();
  }

  @Test
  void displayedProcessKeepsItsProgramAndItsErrorQuotesNoValue() throws IOException {
    ServiceSpec spec =
        ComposeFixture.web(
            "runtime: process\ncommand: [serve, -p, hunter1]\nenvironment: {DB_PW: hunter2}");
    Task.Builder task = Task.newBuilder().setSpec(spec.getTask());
    task.getStatusBuilder().setErr("rejected hunter1 and hunter2");

    Task shown = HiddenValues.inTasks(List.of(task.build())).getFirst();

    assertEquals("rejected (hidden) and ${DB_PW}", shown.getStatus().getErr());
    assertEquals(
        List.of("serve", "(hidden)"),
        HiddenValues.process(shown.getSpec().getGeneric().getPayload())
            .orElseThrow()
            .getCommandList());
  }
}

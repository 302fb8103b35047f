package dev.swarm.core.auth.permission;

import static dev.swarm.core.auth.permission.DeployerFixture.service;
import static dev.swarm.core.auth.permission.DeployerFixture.web;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.swarm.core.auth.Grant;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.ListTasksRequest;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SubscribeLogsMessage;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteOptionPermissionTest {
  private final DeployerFixture shop = new DeployerFixture();

  @Test
  void deployerSetsOptionsButCannotNameAnotherStacksSecret() {
    shop.secret("bank_users", "bank");
    ServiceSpec foreign =
        web(spec ->
            spec.getAnnotationsBuilder().putLabels(RouteOption.BASIC_AUTH.label(), "bank_users"));
    assertTrue(
        shop.api
            .reject(DeployerFixture.DEPLOYER.guard(DeployerFixture.create(foreign)))
            .message()
            .contains("a secret that the service has"));
    shop.allowed(
        DeployerFixture.create(
            web(spec ->
                spec.getAnnotationsBuilder().putLabels(RouteOption.HEADER.label() + ".X", "1"))));
  }

  @ParameterizedTest
  @CsvSource({"DEPLOYER, shop, k3y", "DEPLOYER, bank, (hidden)", "VIEWER, shop, (hidden)"})
  void onlyTheStacksDeployerReadsAHeadersValue(Role role, String stack, String expected) {
    String header = RouteOption.HEADER.label() + ".X-Key@a.test";
    ServiceSpec spec =
        service(
            stack,
            stack + "_web",
            web -> web.getAnnotationsBuilder().putLabels(header, "k3y").putLabels("team", "a"));
    Principal user =
        role == Role.DEPLOYER ? DeployerFixture.CI : new Principal("v", role, List.of(), List.of());
    ResponseFilter filter = new ResponseFilter(user, shop.api.snapshot);
    Task task = Task.newBuilder().setServiceAnnotations(spec.getAnnotations()).build();

    for (Annotations shown :
        List.of(
            ((ServiceSpec) filter.apply(Role.VIEWER, spec)).getAnnotations(),
            ((Task) filter.apply(Role.VIEWER, task)).getServiceAnnotations())) {
      assertEquals(expected, shown.getLabelsOrThrow(header));
      assertEquals("a", shown.getLabelsOrThrow("team"));
    }
  }

  private static List<Message> listsWithLabel(String key, String value) {
    Map<String, String> label = Map.of(key, value);
    return List.of(
        ListServicesRequest.newBuilder()
            .setFilters(ListServicesRequest.Filters.newBuilder().putAllLabels(label))
            .build(),
        ListTasksRequest.newBuilder()
            .setFilters(ListTasksRequest.Filters.newBuilder().putAllLabels(label))
            .build(),
        ListNodesRequest.newBuilder()
            .setFilters(ListNodesRequest.Filters.newBuilder().putAllNodeLabels(label))
            .build());
  }

  @ParameterizedTest
  @CsvSource({
    "VIEWER,   header.X-Key,        k3y,  false",
    "DEPLOYER, header.X-Key@a.test, k3y,  false",
    "VIEWER,   header.X-Key,        '',   true",
    "VIEWER,   sticky,              true, true",
    "ADMIN,    header.X-Key,        k3y,  true",
  })
  void onlyAnAdministratorFiltersByAHeadersValue(
      Role role, String option, String value, boolean allowed) throws RejectedException {
    Permissions caller = Permissions.of(new Principal("u", role, List.of(), List.of()));

    for (Message list : listsWithLabel(RouteOption.PREFIX + option, value)) {
      if (allowed) {
        assertEquals(list, caller.admit(Role.VIEWER, list, shop.api.snapshot));
      } else {
        RejectedException denial =
            assertThrows(
                RejectedException.class, () -> caller.admit(Role.VIEWER, list, shop.api.snapshot));
        assertEquals(Rejection.Kind.PERMISSION_DENIED, denial.rejection().kind());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"*.a.test, www.a.test", "www.a.test, *.a.test"})
  void grantForAllDomainsCapturesNoNameOfAnotherStack(String foreign, String own) {
    shop.api.create(service("bank", "bank_web", spec -> {}));
    Service bank = shop.api.service("bank_web");
    ServiceSpec.Builder routed = bank.spec().toBuilder();
    routed.getAnnotationsBuilder().putLabels(DomainRoute.LABEL, foreign);
    Snapshot state =
        shop.api
            .snapshot
            .apply(
                shop.api.snapshot.index() + 1,
                shop.api.snapshot.at(),
                List.of(
                    new Change.PutService(
                        bank.withSpec(routed.build(), bank.endpoint(), 1, Optional.empty()))))
            .snapshot();
    ServiceSpec spec = web(web -> web.getAnnotationsBuilder().putLabels(DomainRoute.LABEL, own));

    RejectedException denial =
        assertThrows(
            RejectedException.class,
            () -> rules("domains", state).requirePut(Optional.empty(), spec));
    assertTrue(denial.rejection().message().contains("shares names with another stack"));
    assertDoesNotThrow(() -> rules("domains=" + own, state).requirePut(Optional.empty(), spec));
  }

  private static ServiceRules rules(String grant, Snapshot state) {
    return new ServiceRules(
        new Scope(
            new Principal(
                "ci",
                Role.DEPLOYER,
                Map.of(Grant.STACK, List.of("shop"), Grant.SETTING, List.of(grant))),
            state));
  }

  @Test
  void deployerReceivesOnlyTheAccessLogOfItsOwnServices() {
    LogMessage own = requestTo("shop");
    SubscribeLogsMessage all =
        SubscribeLogsMessage.newBuilder().addMessages(own).addMessages(requestTo("bank")).build();
    assertEquals(
        SubscribeLogsMessage.newBuilder().addMessages(own).build(),
        new ResponseFilter(DeployerFixture.CI, shop.api.snapshot).apply(Role.DEPLOYER, all));
  }

  private LogMessage requestTo(String stack) {
    shop.api.create(service(stack, stack + "_web", spec -> {}));
    String line =
        "{\"ts\":\"2027\",\"logger\":\"http.log.access.service.%s\"}"
            .formatted(shop.api.service(stack + "_web").id().value());
    return LogMessage.newBuilder().setData(ByteString.copyFromUtf8(line)).build();
  }
}

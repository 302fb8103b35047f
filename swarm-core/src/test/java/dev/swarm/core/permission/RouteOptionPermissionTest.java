package dev.swarm.core.permission;

import static dev.swarm.core.permission.DeployerFixture.service;
import static dev.swarm.core.permission.DeployerFixture.web;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.access.Role;
import dev.swarm.core.spec.RouteOption;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SubscribeLogsMessage;
import org.junit.jupiter.api.Test;

class RouteOptionPermissionTest {
  private final DeployerFixture shop = new DeployerFixture();

  @Test
  void deployerSetsOptionsButCannotNameAnotherStacksSecret() {
    shop.secret("bank_users", "bank");
    ServiceSpec foreign =
        web(
            spec ->
                spec.getAnnotationsBuilder()
                    .putLabels(RouteOption.BASIC_AUTH.label(), "bank_users"));
    assertTrue(
        shop.api
            .reject(DeployerFixture.DEPLOYER.guard(DeployerFixture.create(foreign)))
            .message()
            .contains("a secret that the service has"));
    shop.allowed(
        DeployerFixture.create(
            web(
                spec ->
                    spec.getAnnotationsBuilder()
                        .putLabels(RouteOption.HEADER.label() + ".X", "1"))));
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

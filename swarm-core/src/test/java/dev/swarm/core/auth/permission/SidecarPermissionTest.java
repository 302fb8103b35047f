package dev.swarm.core.auth.permission;

import static dev.swarm.core.auth.permission.DeployerFixture.service;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Grant;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.store.plan.Decision;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SidecarPermissionTest {
  private static final Consumer<ServiceSpec.Builder> NET_ADMIN =
      spec -> spec.getTaskBuilder().getContainerBuilder().addCapabilityAdd("NET_ADMIN");

  private final DeployerFixture shop = new DeployerFixture();

  private static Consumer<ServiceSpec.Builder> sidecarOf(String owner) {
    return spec -> spec.getAnnotationsBuilder().putLabels(Sidecar.OWNER_LABEL, owner);
  }

  private static Consumer<ServiceSpec.Builder> shares(String list) {
    return spec -> spec.getAnnotationsBuilder().putLabels(Sidecar.SHARES_LABEL, list);
  }

  private static Decision<?> createApp(Consumer<ServiceSpec.Builder> edit) {
    return DeployerFixture.create(service("shop", "shop_app", edit));
  }

  private void refused(String expected, Decision<?> request) {
    String message = shop.api.reject(Permissions.ALL.guard(request)).message();
    assertTrue(message.contains(expected), message);
  }

  @Test
  void ownerMustBeInTheSameStackWhateverItsName() {
    shop.api.create(service("shop_eu", "shop_eu_db", _ -> {}));
    shop.api.create(service("", "shop_admin", _ -> {}));
    shop.api.create(service("shop", "shop_vpn", _ -> {}));

    refused("same stack", createApp(sidecarOf("shop_eu_db")));
    refused("same stack", createApp(sidecarOf("shop_admin")));
    refused("full name, shop_vpn", createApp(sidecarOf("vpn")));
    shop.allowed(createApp(sidecarOf("shop_vpn")));
  }

  @Test
  void deployerNeedsTheGrantsOfEveryOwner() {
    shop.api.create(service("shop", "shop_vpn", NET_ADMIN));
    shop.api.create(service("shop", "shop_middle", sidecarOf("shop_vpn")));

    shop.denied("NET_ADMIN", createApp(sidecarOf("shop_vpn")));
    shop.denied("NET_ADMIN", createApp(sidecarOf("shop_middle")));
    DeployerFixture.deniedCheck(
        "NET_ADMIN",
        () ->
            new RequestRules(new Scope(DeployerFixture.CI, shop.api.snapshot))
                .inside(shop.api.service("shop_middle").spec()));
    Permissions granted =
        shop.user("net", Map.of(Grant.STACK, List.of("shop"), Grant.SETTING, List.of("cap_add")));
    shop.api.accept(granted.guard(createApp(sidecarOf("shop_vpn"))));
  }

  @Test
  void deployerCannotChangeAnOwnerThatSeesAPrivilegedSidecarsProcesses() {
    shop.allowed(createApp(_ -> {}));
    shop.api.create(
        service(
            "shop", "shop_debug", NET_ADMIN.andThen(sidecarOf("shop_app")).andThen(shares("pid"))));

    shop.denied(
        "shop_debug",
        shop.update("shop_app", spec -> spec.getTaskBuilder().getContainerBuilder().addArgs("x")));
  }

  @Test
  void ownerGainsNoPrivilegeBesideADeployersSidecar() {
    shop.team("shop");
    shop.allowed(DeployerFixture.create(service("shop", "shop_vpn", _ -> {})));
    shop.allowed(createApp(sidecarOf("shop_vpn")));
    refused("before its sidecar shop_app is removed", shop.update("shop_vpn", NET_ADMIN));

    String id = shop.api.service("shop_vpn").id().value();
    shop.allowed(ServiceControl.remove(RemoveServiceRequest.newBuilder().setServiceId(id).build()));
    refused("NET_ADMIN", DeployerFixture.create(service("shop", "shop_vpn", NET_ADMIN)));
  }

  @Test
  void malformedOrImpossibleSidecarsAreRejected() {
    shop.api.create(service("shop", "shop_vpn", sidecarOf("shop_other")));
    shop.api.create(service("shop", "shop_all", ServiceSpec.Builder::getGlobalBuilder));
    Consumer<ServiceSpec.Builder> ofVpn = sidecarOf("shop_vpn");

    refused("one service", createApp(sidecarOf("a,b")));
    refused("needs --sidecar-of", createApp(shares("pid")));
    refused("network, pid or ipc", createApp(ofVpn.andThen(shares("uts"))));
    refused("network, pid or ipc", createApp(ofVpn.andThen(shares("pid,"))));
    refused("cycle", createApp(sidecarOf("shop_app")));
    refused("cycle", DeployerFixture.create(service("shop", "shop_other", ofVpn)));
    refused("the owner is global", createApp(sidecarOf("shop_all")));
    refused(
        "the owner is global",
        DeployerFixture.create(
            service("shop", "shop_other", ServiceSpec.Builder::getGlobalBuilder)));
    refused(
        "publish them on the owner",
        createApp(
            ofVpn.andThen(spec -> spec.getEndpointBuilder().addPortsBuilder().setTargetPort(80))));
    refused("its owner's networks", createApp(ofVpn.andThen(DeployerRulesTest.network("front"))));
  }
}

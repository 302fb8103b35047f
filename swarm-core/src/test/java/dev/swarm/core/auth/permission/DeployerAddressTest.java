package dev.swarm.core.auth.permission;

import static dev.swarm.core.auth.permission.DeployerFixture.web;

import dev.swarm.core.control.Networks;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.network.view.InterfaceName;
import dev.swarm.core.store.plan.Decision;
import org.junit.jupiter.api.Test;

class DeployerAddressTest {
  private final DeployerFixture shop = new DeployerFixture();

  private Decision<?> createWithOption(String network, String option) {
    String subnet =
        Networks.find(network, shop.api.snapshot)
            .orElseThrow()
            .object()
            .getIpam()
            .getConfigs(0)
            .getSubnet();
    return DeployerFixture.create(
        web(spec ->
            spec.getTaskBuilder()
                .addNetworksBuilder()
                .setTarget(network)
                .putDriverAttachmentOpts(option, subnet.replace("0/24", "53"))));
  }

  @Test
  void deployerFixesAnAddressOnlyOnItsOwnNetwork() {
    String own = shop.network("shop_net", "shop");
    String granted = shop.network("proxy", "");
    shop.denied("shared network proxy", createWithOption(granted, FixedAddress.OPTION));
    shop.denied("networks.driver_opts", createWithOption(own, InterfaceName.SYSCTLS_OPTION));
    shop.allowed(createWithOption(own, FixedAddress.OPTION));
  }
}

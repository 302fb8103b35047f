package dev.swarm.core.auth.permission;

import dev.swarm.core.auth.Role;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.operation.proxy.ProxyControl;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.ProxySettings;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MaintenancePagePermissionTest {
  private final DeployerFixture shop = new DeployerFixture();

  @BeforeEach
  void deploy() {
    shop.api.accept(
        ProxyControl.enable(ProxySettings.getDefaultInstance(), AcmeAccount.getDefaultInstance()));
    String network = shop.network("front", "");
    for (String stack : List.of("shop", "bank", "")) {
      shop.api.accept(
          DeployerFixture.create(
              DeployerFixture.service(
                  stack,
                  "web" + stack,
                  spec -> {
                    spec.getAnnotationsBuilder()
                        .putLabels(DomainRoute.LABEL, "www" + stack + ".test");
                    spec.getTaskBuilder().addNetworksBuilder().setTarget(network);
                  })));
    }
  }

  private static MaintenancePageRequest request(String domain, boolean off) {
    return MaintenancePageRequest.newBuilder().setDomain(domain).setOff(off).build();
  }

  private static Decision<?> change(String domain, boolean off) {
    return ProxyControl.updateMaintenancePage(request(domain, off));
  }

  private void admit(String domain, boolean off) throws RejectedException {
    var _ = DeployerFixture.DEPLOYER.admit(Role.DEPLOYER, request(domain, off), shop.api.snapshot);
  }

  @Test
  void deployerSwitchesThePageOfItsOwnDomain() throws RejectedException {
    for (boolean off : List.of(false, true)) {
      admit("wwwshop.test", off);
      shop.allowed(change("wwwshop.test", off));
    }
  }

  @Test
  void deployerCannotSwitchAnotherPage() {
    for (String domain : List.of("WWWbank.test", "www.test")) {
      DeployerFixture.deniedCheck("operate service", () -> admit(domain, true));
      shop.denied("operate stack", change(domain, false));
      shop.api.accept(change(domain, false));
      shop.denied("operate stack", change(domain, true));
    }
  }

  @Test
  void deployerCannotRemoveAnotherObjectOfTheProxy() {
    Change removal = new Change.Remove(StoredKinds.PROXY, ProxyObject.PLAN_ID);

    shop.denied("make this change", (_, _) -> Verdict.accept(List.of(removal), state -> state));
  }
}

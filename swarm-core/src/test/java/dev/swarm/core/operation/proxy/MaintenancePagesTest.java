package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.progress.DomainProgress;
import dev.swarm.core.progress.Progresses;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ProxyStatus;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MaintenancePagesTest {
  private static final String MESSAGE = "Back at noon";

  private final RouteOptionFixture shop = new RouteOptionFixture();

  @BeforeEach
  void deploy() {
    shop.serve("web", "a.test:80");
    shop.serve("blog", "b.test:80");
  }

  private ProxyStatus status() {
    return ProxyReport.status(shop.cluster.snapshot(), shop.cluster.now());
  }

  private static MaintenancePageRequest.Builder request(String domain) {
    return MaintenancePageRequest.newBuilder().setDomain(domain);
  }

  private boolean isStored() {
    return shop.cluster
        .snapshot()
        .table(StoredKinds.PROXY)
        .contains(ProxyObject.idOfMaintenancePage("a.test"));
  }

  private void assertRefused(String reason, MaintenancePageRequest.Builder request) {
    String refusal = RouteOptionFixture.refusal(() -> shop.switchPage(request));
    assertTrue(refusal.contains(reason), refusal);
  }

  @Test
  void pageSurvivesDeploysUntilItIsTurnedOff() {
    String before = shop.config();
    shop.maintain("A.test", MESSAGE);
    shop.serve(shop.version(2, false, "a.test:80"));

    assertTrue(shop.config().contains(MESSAGE));
    assertEquals(
        List.of(MESSAGE, ""),
        status().getDomainsList().stream().map(one -> one.getMaintenance().getMessage()).toList());

    shop.switchPage(request("a.test").setOff(true));
    shop.switchPage(request("a.test").setOff(true));
    assertEquals(before, shop.config());
    assertFalse(status().getDomainsList().stream().anyMatch(DomainStatus::hasMaintenance));
  }

  @Test
  void pageReturnsWithItsDomainForADay() {
    shop.maintain("a.test", MESSAGE);
    shop.remove("web");
    shop.serve("web", "a.test:80");
    shop.cluster.advanceTime(MaintenancePages.UNUSED_KEPT_FOR.plusMinutes(1));
    shop.settle();
    assertTrue(shop.config().contains(MESSAGE));

    shop.remove("web");
    shop.cluster.advanceTime(MaintenancePages.UNUSED_KEPT_FOR.plusMinutes(1));
    shop.settle();
    assertFalse(isStored());
  }

  @Test
  void anotherStackDoesNotInheritThePage() {
    shop.maintain("a.test", MESSAGE);
    shop.remove("web");
    ServiceSpec.Builder other = shop.site("other", "a.test:80").toBuilder();
    other.getAnnotationsBuilder().putLabels(StackLabel.KEY, "bank");

    shop.cluster.submit(other.build());

    assertFalse(status().getDomains(0).hasMaintenance());
    shop.settle();
    assertFalse(isStored());
  }

  @Test
  void switchIsPendingUntilTheOldProxyAcceptsNoRequests() {
    shop.cluster.advanceTime(Duration.ofSeconds(10));
    shop.cluster.accept(ProxyControl.updateMaintenancePage(request("a.test").build()));

    assertEquals(Progress.State.WAITING, DomainProgress.ofRoutes(status(), "a.test").getState());
    assertEquals(Progresses.done(), DomainProgress.ofRoutes(status(), "b.test"));

    shop.settle();
    shop.cluster.advanceTime(Duration.ofSeconds(10));
    assertEquals(Progresses.done(), DomainProgress.ofRoutes(status(), "a.test"));
  }

  @Test
  void leaderChecksNoServiceOfADomainInMaintenance() {
    shop.maintain("a.test", "");

    var checks = DomainChecks.due(shop.cluster.snapshot(), shop.cluster.now()).values();

    assertEquals(List.of(0, 1), checks.stream().map(check -> check.requests().size()).toList());
  }

  @Test
  void badRequestChangesNothing() {
    assertRefused("no service has the domain 'c.test'", request("c.test"));
    assertRefused("no service has the domain", request("plan").setOff(true));
    assertRefused("at most 500 characters", request("a.test").setMessage("x".repeat(501)));
    assertRefused("control characters", request("a.test").setMessage("\033[2J"));
    assertRefused("cannot set a message", request("a.test").setMessage("x").setOff(true));
    shop.cluster.accept(ProxyControl.disable());
    assertRefused("the proxy is disabled", request("a.test"));
    assertFalse(isStored());
  }

  @Test
  void messagesCannotFillTheConfiguration() {
    String longest = "{".repeat(MaintenancePages.MESSAGE_CHARS_MAX);
    for (int i = 0; i < 21; i++) {
      shop.cluster.submit(shop.site("site" + i, "s%d.test:80".formatted(i)));
      shop.maintain("s%d.test".formatted(i), longest);
    }

    assertRefused("need over 64 KiB", request("a.test").setMessage(longest));
    shop.maintain("a.test", "");
    assertTrue(isStored());
  }
}

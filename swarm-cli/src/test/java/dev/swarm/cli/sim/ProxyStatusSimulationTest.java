package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.operation.proxy.ProxyReport;
import dev.swarm.core.progress.DomainProgress;
import dev.swarm.core.progress.Progresses;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ProxyStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks when the leader orders certificates, and what it reports about a domain. */
@ExtendWith(QuietLog.class)
class ProxyStatusSimulationTest {
  private final Simulation simulation =
      new Simulation(Script.of("cluster --seed=1 --managers=3 --workers=2 --networks").setup());

  private void simulate(Runnable scenario) {
    simulation.simulate(() -> {
      run("swarm proxy enable", 20);
      scenario.run();
    });
  }

  private void run(String command, int seconds) {
    simulation.start(command);
    simulation.runFor(Duration.ofSeconds(seconds));
  }

  private void deploy(String name, String route, int seconds) {
    run(
        "swarm service create --detach --name=%s --network=front --domain=%s web:1 serve"
            .formatted(name, route),
        seconds);
  }

  private void runUntil(Duration elapsed) {
    simulation.runFor(elapsed.minus(simulation.elapsed()));
  }

  private ProxyStatus status() {
    return ProxyReport.status(simulation.invariants().newest(), simulation.time().now());
  }

  private Progress progress(String domain) {
    return DomainProgress.of(status(), domain, false);
  }

  @Test
  void wrongPortFailsAfterAGracePeriodAndASteadyResultWritesNothing() {
    simulate(() -> {
      deploy("shop", "shop.test", 30);
      deploy("blog", "blog.test", 30);
      assertEquals(Progresses.done(), progress("shop.test"));
      run("swarm service update --detach --label-add=dev.swarm.domain=shop.test:81 shop", 25);
      assertEquals(Progress.State.WAITING, progress("shop.test").getState());
      simulation.runFor(Duration.ofMinutes(5));
      assertEquals(
          Progresses.failed("the proxy gets no response from service shop on port 81"),
          progress("shop.test"));
      assertEquals(Progresses.done(), progress("blog.test"));
      assertTrue(simulation.isQuietFor(Duration.ofMinutes(3)));

      run("fault election managers", 15);
      assertEquals(Progress.State.FAILED, progress("shop.test").getState());
      run("swarm service update --detach --label-add=dev.swarm.domain=shop.test shop", 1);
      assertEquals(Progress.State.WAITING, progress("shop.test").getState());
      simulation.runFor(Duration.ofSeconds(20));
      assertEquals(Progresses.done(), progress("shop.test"));
    });
  }

  @Test
  void backendThatHangsIsFailedUntilItRecovers() {
    simulate(() -> {
      deploy("shop", "shop.flaky.test", 30);
      assertEquals(Progresses.done(), progress("shop.flaky.test"));
      runUntil(SimProxyHost.OUTAGE_START.plusSeconds(100));
      assertEquals(Progress.State.FAILED, progress("shop.flaky.test").getState());
      runUntil(SimProxyHost.OUTAGE_END.plusSeconds(20));
      assertEquals(Progresses.done(), progress("shop.flaky.test"));
    });
  }

  @Test
  void lateDnsRecordIsServedWithinAMinuteAndAFailingProbeDelaysNoFirstOrder() {
    simulate(() -> {
      deploy("shop", "shop.late.test", 0);
      deploy("blog", "blog.nat.test", 30);
      assertEquals(Progresses.done(), progress("blog.nat.test"));
      runUntil(SimProxyHost.DNS_CHANGE);
      assertEquals(Progress.State.FAILED, progress("shop.late.test").getState());
      assertTrue(simulation.isQuietFor(Duration.ofMinutes(5)));
      simulation.runFor(Duration.ofMinutes(1));
      assertEquals(Progresses.done(), progress("shop.late.test"));
    });
  }

  @Test
  void siteIsServedWhileOtherSitesKeepArriving() {
    simulate(() -> {
      deploy("shop", "shop.test", 0);
      for (int i = 0; i < 20; i++) {
        deploy("other" + i, "other" + i + ".test", 2);
        if (i >= 15) {
          assertEquals(Progresses.done(), progress("shop.test"));
        }
      }
    });
  }

  @Test
  void siteIsServedWhileAnotherSiteChangesFasterThanProxiesStart() {
    simulate(() -> {
      deploy("blog", "blog.test", 30);
      deploy("shop", "shop.test", 0);
      for (int port = 1000; port < 1100; port++) {
        simulation.start(
            "swarm service update --detach --label-add=dev.swarm.domain=blog.test:%d blog"
                .formatted(port));
        simulation.runFor(Duration.ofMillis(250));
      }
      assertEquals(Progresses.done(), progress("shop.test"));
    });
  }

  @Test
  void maintenanceSurvivesAnElectionAndHidesAFailingService() {
    simulate(() -> {
      deploy("shop", "shop.test:81", 90);
      assertEquals(Progress.State.FAILED, progress("shop.test").getState());

      simulation.start("swarm proxy maintenance --message=soon shop.test");
      simulation.runFor(Duration.ofMillis(100));
      assertEquals(
          Progress.State.WAITING, DomainProgress.ofRoutes(status(), "shop.test").getState());
      run("fault election managers", 40);
      assertEquals(Progresses.done(), DomainProgress.ofRoutes(status(), "shop.test"));
      assertEquals(Progress.State.DONE, progress("shop.test").getState());
      assertEquals("visitors get the maintenance page", progress("shop.test").getMessage());
      simulation.runFor(Duration.ofMinutes(3));
      assertTrue(simulation.isQuietFor(Duration.ofMinutes(3)));

      run("swarm proxy maintenance --off shop.test", 60);
      assertEquals(Progress.State.FAILED, progress("shop.test").getState());
    });
  }

  @Test
  void wildcardServesALaterDomainUntilItIsRemoved() {
    simulate(() -> {
      run("swarm proxy certificate '*.test'", 5);
      deploy("shop", "shop.test", 30);
      assertEquals(Progresses.done(), progress("shop.test"));
      assertEquals("wildcard-chain", status().getDomains(0).getCertificateSecret());
      run("swarm proxy renew '*.test'", 30);
      assertEquals(Progresses.done(), progress("shop.test"));
      assertTrue(status().getDomains(0).hasNextOrderAt());
    });
  }
}

package dev.swarm.core.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.health.Diagnoses;
import dev.swarm.core.model.Service;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.progress.DomainProgress;
import dev.swarm.core.progress.Progresses;
import dev.swarm.core.spec.DomainRoute;
import dev.swarm.core.spec.StackLabel;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.UpdateDomainRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyTest {
  private static final String SHOP = "shop.example.com";

  private final ClusterFixture cluster = new ClusterFixture();

  ProxyTest() {
    cluster.historyLimit(5);
    cluster.makeNativeNode(cluster.node("a"));
    NetworkSpec.Builder ingress = NetworkSpec.newBuilder().setIngress(true);
    ingress.getAnnotationsBuilder().setName("ingress");
    cluster.network(ingress.build());
    for (String name : List.of("shop", "blog")) {
      NetworkSpec.Builder network = NetworkSpec.newBuilder();
      network.getAnnotationsBuilder().setName(name);
      cluster.network(network.build());
    }
    enable("");
  }

  private void enable(String directory) {
    cluster.accept(
        ProxyControl.enable(
            ProxySettings.newBuilder().setAcmeDirectory(directory).build(),
            AcmeAccount.newBuilder().setThumbprint("print").build()));
    settle();
  }

  private void settle() {
    for (int i = 0; i < 3; i++) {
      cluster.run();
      cluster.accept(ProxyDeployment.update());
    }
  }

  private static ServiceSpec site(String stack, String name, String label) {
    ServiceSpec spec =
        ServiceSpecFixtures.network(ServiceSpecFixtures.replicated(stack + "_" + name, 1), stack);
    return ServiceSpecFixtures.label(
        ServiceSpecFixtures.label(spec, StackLabel.KEY, stack), DomainRoute.LABEL, label);
  }

  private String refusal(Runnable request) {
    return String.valueOf(assertThrows(AssertionError.class, request::run).getMessage());
  }

  private CertificateOrders.Work due() {
    return CertificateOrders.due(cluster.snapshot(), cluster.now());
  }

  private void issue(String domain) {
    Instant now = cluster.now();
    cluster.accept(CertificateOrders.started(domain));
    cluster.accept(
        CertificateOrders.issued(
            domain,
            ProxyCatalog.plan(cluster.snapshot()).getSettings().getAcmeDirectory(),
            new SiteCertificate(new byte[] {1}, "leaf", now, now.plus(Duration.ofDays(90)))));
  }

  private String config() {
    Service proxy = ProxyCatalog.service(cluster.snapshot()).orElseThrow();
    return cluster
        .snapshot()
        .configs()
        .find(proxy.spec().getTask().getContainer().getConfigs(0).getConfigId())
        .orElseThrow()
        .data()
        .toStringUtf8();
  }

  private Progress progress(String domain) {
    return DomainProgress.of(ProxyReport.status(cluster.snapshot(), cluster.now()), domain, false);
  }

  private String problems() {
    return Diagnoses.of(cluster).problems().stream()
        .map(problem -> problem.getKind() + " " + problem.getSummary())
        .collect(Collectors.joining("\n"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "*.example.com",
        "localhost",
        "192.0.2.1",
        "a..com",
        "-a.com",
        "a_b.com",
        "a.com.",
        "a.com:0",
        "a.com:65536",
        "a.com/{env.HOME}",
        "a.com/*",
        "a.com/../b",
        "a.com//b",
        "a.com,",
        "https://a.com",
        "a.com\"}",
        "a.com,A.com:81"
      })
  void malformedLabelIsRejected(String label) {
    assertTrue(
        refusal(() -> cluster.submit(site("shop", "web", label))).contains(DomainRoute.LABEL));
  }

  @Test
  void oneStackOwnsADomainAndTheLongestPathComesFirst() {
    cluster.submit(site("shop", "web", "Shop.example.com:8000"));
    cluster.submit(site("shop", "api", SHOP + "/api/:9000," + SHOP + "/api/v2"));
    assertTrue(
        refusal(() -> cluster.submit(site("blog", "web", SHOP + "/blog")))
            .contains("belongs to service shop_"));
    assertTrue(
        refusal(
                () ->
                    cluster.submit(
                        ServiceSpecFixtures.label(
                            ServiceSpecFixtures.replicated("alone", 1),
                            DomainRoute.LABEL,
                            "a.example.com")))
            .contains("overlay network"));
    issue(SHOP);
    settle();
    assertTrue(config().matches(".*\"/api/v2\".*:80\".*\"/api\".*:9000\".*:8000\".*"), config());
  }

  @Test
  void badDomainIsRetriedWithinTheRateLimitAndLeavesTheOthersAlone() {
    cluster.submit(site("shop", "web", SHOP));
    cluster.submit(site("blog", "web", "blog.example.com"));
    issue(SHOP);
    settle();
    cluster.accept(CertificateOrders.checked(SHOP, "leaf", ""));
    List<Instant> attempts = new ArrayList<>();
    for (int minute = 0; minute < 180; minute++) {
      for (String domain : due().orders()) {
        attempts.add(cluster.now());
        cluster.accept(CertificateOrders.started(domain));
        // The first leaders die during their orders.
        if (attempts.size() > 5) {
          cluster.accept(CertificateOrders.failed(domain, "no such host", Instant.EPOCH));
        }
      }
      cluster.advanceTime(Duration.ofMinutes(1));
    }
    assertTrue(attempts.size() > 8);
    IntStream.range(4, attempts.size())
        .forEach(
            i ->
                assertTrue(
                    Duration.between(attempts.get(i - 4), attempts.get(i)).toHours() >= 1,
                    attempts::toString));
    assertEquals(Progresses.failed("no such host"), progress("blog.example.com"));
    assertEquals(Progresses.done(), progress(SHOP));
    assertFalse(config().contains("blog"));
  }

  @Test
  void urlNeedsTheRolloutAndAHandshakeAndAFailedRenewalIsAProblem() {
    cluster.submit(site("shop", "web", SHOP));
    issue(SHOP);
    assertEquals(List.of(), due().handshakes());
    settle();
    assertEquals(List.of(SHOP), due().handshakes());
    assertEquals(Progress.State.WAITING, progress(SHOP).getState());
    cluster.accept(CertificateOrders.checked(SHOP, "leaf", ""));

    assertEquals(cluster.now().plus(Duration.ofDays(60)), due().next());
    cluster.advanceTime(Duration.ofDays(60));
    cluster.accept(CertificateOrders.started(SHOP));
    cluster.accept(
        CertificateOrders.failed(SHOP, "too many orders", cluster.now().plus(Duration.ofDays(2))));
    assertEquals(cluster.now().plus(Duration.ofDays(2)), due().next());
    assertEquals(Progress.State.DONE, progress(SHOP).getState());
    assertTrue(problems().contains("was not renewed: too many orders"), problems());

    issue(SHOP);
    cluster.accept(ProxyDeployment.update());
    cluster.settle();
    cluster.advanceTime(Duration.ofMinutes(3));
    assertTrue(problems().contains("the proxy on node a serves old certificates"), problems());
    settle();
    assertEquals(
        List.of(1, 1),
        List.of(cluster.snapshot().secrets().size(), cluster.snapshot().configs().size()));
  }

  @Test
  void certificateOutlivesItsServiceButNotAChangeOfTheCa() {
    cluster.submit(site("shop", "web", SHOP));
    issue(SHOP);
    settle();
    assertFalse(ProxyDeployment.isLeaving(cluster.snapshot(), "shop"));
    cluster.apply(
        new Change.RemoveService(cluster.snapshot().serviceNamed("shop_web").orElseThrow().id()));
    assertTrue(ProxyDeployment.isLeaving(cluster.snapshot(), "shop"));
    settle();
    assertFalse(ProxyDeployment.isLeaving(cluster.snapshot(), "shop"));

    cluster.submit(site("shop", "web", SHOP));
    assertEquals(List.of(), due().orders());
    enable("https://ca.example.com/directory");
    assertEquals(List.of(SHOP), due().orders());
  }

  @Test
  void fifthCertificateOfAWeekIsLeftForTheRegularRenewal() {
    cluster.submit(site("shop", "web", SHOP));
    Decision<ProxyStatus> renew =
        ProxyControl.update(UpdateDomainRequest.newBuilder().setDomain(SHOP).build());
    for (int i = 0; i < 4; i++) {
      cluster.accept(renew);
      assertEquals(List.of(SHOP), due().orders());
      issue(SHOP);
    }
    assertTrue(refusal(() -> cluster.accept(renew)).contains("cannot order another certificate"));
  }
}

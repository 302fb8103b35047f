package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.operation.backup.DrillRestore;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.progress.DomainProgress;
import dev.swarm.core.progress.Progresses;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.UpdateDomainRequest;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyTest {
  private static final String WILDCARD = "*.example.com";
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

  private DomainCheck check(String domain) {
    return Objects.requireNonNull(DomainChecks.due(cluster.snapshot(), cluster.now()).get(domain));
  }

  /** Returns the domains that wait for nothing but their checks. */
  private List<String> unchecked() {
    return DomainChecks.due(cluster.snapshot(), cluster.now()).values().stream()
        .filter(check -> check.rolloutError().isEmpty())
        .map(DomainCheck::domain)
        .filter(domain -> progress(domain).getState() == Progress.State.WAITING)
        .toList();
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
        "*.*.example.com",
        "a*.example.com",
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
        refusal(() ->
                cluster.submit(
                    ServiceSpecFixtures.label(
                        ServiceSpecFixtures.replicated("alone", 1),
                        DomainRoute.LABEL,
                        "a.example.com")))
            .contains("overlay network"));
    issue(SHOP);
    settle();
    assertTrue(config().matches(".*\"/api/v2\".*\"80\".*\"/api\".*\"9000\".*\"8000\".*"), config());
  }

  @Test
  void tasksChangeOnlyTheirOwnDomainsChecksUnlessTheirVersionsChange() {
    cluster.submit(site("shop", "web", SHOP));
    cluster.submit(site("blog", "web", "blog.example.com"));
    cluster.submit(site("blog", "new", "uncertified.example.com"));
    issue(SHOP);
    issue("blog.example.com");
    settle();
    ServiceId shop = cluster.snapshot().serviceNamed("shop_web").orElseThrow().id();
    ServiceId leftOut = cluster.snapshot().serviceNamed("blog_new").orElseThrow().id();
    DomainChecks checks = DomainChecks.of(cluster.snapshot(), cluster.now()).orElseThrow();
    DomainCheck before = checks.all().get(SHOP);
    assertEquals(Optional.empty(), checks.afterTasksOf(Set.of(leftOut), cluster.snapshot()));

    cluster.report(cluster.only(cluster.liveTasks(shop)).id(), TaskState.FAILED);
    cluster.settle();
    assertNotEquals(before, check(SHOP));
    assertEquals(
        Map.of(SHOP, check(SHOP)),
        checks.afterTasksOf(Set.of(shop), cluster.snapshot()).orElseThrow());

    cluster.submit(ServiceSpecFixtures.image(site("shop", "web", SHOP), "next"));
    cluster.settle();
    assertEquals(Optional.empty(), checks.afterTasksOf(Set.of(shop), cluster.snapshot()));
    DomainChecks updating = DomainChecks.of(cluster.snapshot(), cluster.now()).orElseThrow();
    assertEquals(2, updating.all().size());
    cluster.apply(
        cluster.tasks(shop).stream()
            .map(task -> new Change.RemoveTask(task.id()))
            .toArray(Change[]::new));
    assertEquals(Optional.empty(), updating.afterTasksOf(Set.of(shop), cluster.snapshot()));
  }

  @Test
  void drillNeitherOrdersNorRenewsCertificates() {
    cluster.submit(site("shop", "web", SHOP));
    cluster.submit(site("blog", "web", "blog.example.com"));
    issue(SHOP);
    settle();
    cluster.advanceTime(Duration.ofDays(70));
    assertEquals(2, due().orders().size());
    cluster.startFrom(DrillRestore.prepare(cluster.snapshot()));
    assertEquals(List.of(), due().orders());
    assertTrue(progress("blog.example.com").toString().contains("drill"));
  }

  @Test
  void badDomainIsRetriedWithinTheRateLimitAndLeavesTheOthersAlone() {
    cluster.submit(site("shop", "web", SHOP));
    cluster.submit(site("blog", "web", "blog.example.com"));
    issue(SHOP);
    settle();
    cluster.accept(check(SHOP).passed());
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
        .forEach(i ->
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
    assertEquals(List.of(), unchecked());
    settle();
    assertEquals(List.of(SHOP), unchecked());
    assertEquals(Progress.State.WAITING, progress(SHOP).getState());
    cluster.accept(check(SHOP).passed());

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
  void domainFailsWhileOneNodeKeepsItsOldRoutes() {
    NodeId stuck = cluster.node("b");
    cluster.makeNativeNode(stuck);
    serve("shop");
    cluster.submit(site("shop", "api", SHOP + "/api"));
    cluster.run();
    cluster.accept(ProxyDeployment.update());
    cluster.settle();
    ProxyCatalog.tasks(cluster.snapshot())
        .filter(task -> !task.node().equals(stuck) && task.state().isBefore(TaskState.RUNNING))
        .forEach(task -> cluster.report(task.id(), TaskState.RUNNING));
    cluster.settle();

    String error = check(SHOP).rolloutError().orElseThrow();
    cluster.accept(check(SHOP).failed(error, Duration.ofMinutes(1), Duration.ofMinutes(1)));

    assertEquals(Progress.State.FAILED, progress(SHOP).getState());
    assertTrue(
        problems().contains("as configured: service swarm-proxy was not updated on node b"),
        problems());
  }

  @Test
  void pausedNodeLeavesItsVisitorsToCurrentProxies() {
    NodeId paused = cluster.node("b");
    cluster.makeNativeNode(paused);
    serve("shop");
    cluster.availability(paused, NodeSpec.Availability.PAUSE);
    settle();
    assertEquals(2, ProxyCatalog.tasks(cluster.snapshot()).filter(Task::isRunnable).count());

    serve("blog");
    assertEquals(Optional.empty(), check("blog.example.com").rolloutError());

    cluster.availability(paused, NodeSpec.Availability.ACTIVE);
    settle();
    assertEquals(2, ProxyCatalog.tasks(cluster.snapshot()).filter(Task::isRunnable).count());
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

  private void serve(String stack) {
    cluster.submit(site(stack, "web", stack + ".example.com"));
    issue(stack + ".example.com");
    settle();
    unchecked().forEach(name -> cluster.accept(check(name).passed()));
  }

  private void assertRolledOut() {
    Service proxy = ProxyCatalog.service(cluster.snapshot()).orElseThrow();
    assertEquals(
        List.of(true),
        cluster.liveTasks(proxy.id()).stream()
            .map(task -> task.state() == TaskState.RUNNING && proxy.template().isCurrent(task))
            .toList());
  }

  @Test
  void networkThatAProxyCannotEncryptFailsOnlyItsDomain() {
    NetworkSpec.Builder network = NetworkSpec.newBuilder();
    network.getAnnotationsBuilder().setName("vault");
    network.getDriverConfigBuilder().setName("overlay").putOptions("encrypted", "");
    cluster.network(network.build());
    serve("vault");
    serve("shop");
    assertRolledOut();
    assertEquals(Progresses.done(), progress(SHOP));
    assertEquals(Progress.State.FAILED, progress("vault.example.com").getState());
    assertTrue(problems().contains("node a cannot encrypt"), problems());

    cluster.accept(ProxyControl.disable());
    settle();
    enable("");
    assertRolledOut();
  }

  @Test
  void fullNetworkIsLeftOnlyWhileItBlocksTheOtherDomains() {
    NetworkSpec.Builder network = NetworkSpec.newBuilder();
    network.getAnnotationsBuilder().setName("small");
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.99.0.0/29");
    cluster.network(network.build());
    serve("small");
    cluster.submit(ServiceSpecFixtures.replicas(site("small", "web", "small.example.com"), 2));
    cluster.advanceTime(Duration.ofMinutes(3));
    settle();
    assertEquals(Progresses.done(), progress("small.example.com"));

    serve("shop");
    assertTrue(config().contains("small"), "an address may be released soon");
    cluster.advanceTime(Duration.ofMinutes(3));
    settle();
    assertRolledOut();
    assertEquals(List.of(SHOP), unchecked());
    assertTrue(problems().contains("network small: it has too few free addresses"), problems());

    cluster.submit(site("small", "web", "small.example.com"));
    settle();
    assertRolledOut();
    assertTrue(config().contains("small"));
  }

  @Test
  void domainThatReturnsNeedsANewHandshake() {
    serve("shop");
    cluster.submit(site("shop", "web", ""));
    settle();
    cluster.submit(site("shop", "web", SHOP));
    settle();
    assertEquals(Progress.State.WAITING, progress(SHOP).getState());

    cluster.accept(check(SHOP).passed());
    cluster.accept(ProxyControl.disable());
    settle();
    enable("");
    assertEquals(List.of(SHOP), unchecked());
  }

  @Test
  void serviceCannotTakeASharedDomainIntoAnotherStack() {
    cluster.submit(site("shop", "api", SHOP + "/api"));
    cluster.submit(site("shop", "web", SHOP));
    ServiceSpec moved =
        ServiceSpecFixtures.label(site("shop", "api", SHOP + "/api"), StackLabel.KEY, "blog");
    assertTrue(refusal(() -> cluster.submit(moved)).contains("belongs to service shop_web"));
  }

  @Test
  void routesOfAllServicesAreLimited() {
    for (int i = 0; i < 10; i++) {
      String prefix = SHOP + "/" + i + "/";
      cluster.submit(
          site(
              "shop",
              "web" + i,
              IntStream.range(0, 100)
                  .mapToObj(path -> prefix + path)
                  .collect(Collectors.joining(","))));
    }
    assertTrue(refusal(() -> cluster.submit(site("shop", "web", SHOP))).contains("1000 routes"));
  }

  @Test
  void eachDomainSelectsItsOwnCertificate() {
    serve("shop");
    serve("blog");
    for (String name : List.of(SHOP, "blog.example.com")) {
      String json = config().replace("\"", "").replace(name, "NAME");
      assertTrue(json.contains("key:/run/secrets/NAME,tags:[NAME]"), json);
      assertTrue(
          json.contains("{match:{sni:[NAME]},certificate_selection:{any_tag:[NAME]}}"), json);
    }
  }

  private Decision<ProxyStatus> supply(String domain, long serial, Instant start) throws Exception {
    KeyPair key = PrivateKeys.generate(new SecureRandom());
    X500Name name = new X500Name("CN=shop");
    byte[] leaf =
        new JcaX509v3CertificateBuilder(
                name,
                BigInteger.valueOf(serial),
                Date.from(start),
                Date.from(start.plus(Duration.ofDays(90))),
                name,
                key.getPublic())
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.dNSName, domain)))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(key.getPrivate()))
            .getEncoded();
    secret(
        "chain",
        ByteString.copyFromUtf8(
            "\uFEFF-----BEGIN CERTIFICATE-----\n"
                + Base64.getEncoder().encodeToString(leaf)
                + "\n-----END CERTIFICATE-----\n"));
    secret("key", ByteString.copyFrom(PrivateKeys.encode(key.getPrivate())));
    return ProxyControl.update(
        UpdateDomainRequest.newBuilder()
            .setDomain(domain)
            .setCertificateSecret("chain")
            .setKeySecret("key")
            .build());
  }

  private void secret(String name, ByteString data) {
    cluster.apply(
        new Change.PutSecret(
            Secret.of(
                    SecretSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName(name))
                        .setData(data)
                        .build())
                .withId(name)));
  }

  @Test
  void certificateThatCaddyOrBrowsersWouldRefuseIsRejected() throws Exception {
    Decision<ProxyStatus> negative = supply(SHOP, -1, cluster.now());
    assertTrue(refusal(() -> cluster.accept(negative)).contains("negative serial number"));
    Decision<ProxyStatus> early = supply(SHOP, 1, cluster.now().plus(Duration.ofDays(1)));
    assertTrue(refusal(() -> cluster.accept(early)).contains("not valid before"));
  }

  @Test
  void removedCopyOfASuppliedCertificateIsMadeAgain() throws Exception {
    cluster.accept(supply(SHOP, 1, cluster.now()));
    cluster.apply(
        new Change.RemoveSecret(ProxyCatalog.domain(cluster.snapshot(), SHOP).getSecretId()));
    cluster.submit(site("shop", "web", SHOP));
    assertEquals(List.of(SHOP), due().imports());
    cluster.accept(SuppliedCertificates.imported(SHOP));
    assertEquals(List.of(), due().imports());
  }

  private static Decision<ProxyStatus> renew(String domain) {
    return ProxyControl.update(UpdateDomainRequest.newBuilder().setDomain(domain).build());
  }

  private String secretOf(String domain) {
    return ProxyCatalog.domain(cluster.snapshot(), domain).getSecretId();
  }

  @Test
  void wildcardCoversOneLabelAndYieldsToADomainsOwnCertificate() throws Exception {
    serve("blog");
    cluster.accept(supply(SHOP, 1, cluster.now()));
    String own = secretOf(SHOP);
    cluster.submit(site("shop", "web", SHOP + ",example.com,a.b.example.com"));
    cluster.accept(supply(WILDCARD, 2, cluster.now()));
    String shared = secretOf(WILDCARD);
    assertEquals(List.of(own, shared), List.of(secretOf(SHOP), secretOf("blog.example.com")));
    assertEquals(List.of("a.b.example.com", "example.com"), due().orders());
    assertEquals(List.of(), due().imports());

    cluster.accept(renew(SHOP));
    assertEquals(shared, secretOf(SHOP));
    assertTrue(refusal(() -> cluster.accept(renew(SHOP))).contains("renew '*.example.com'"));
    cluster.accept(renew(WILDCARD));
    settle();
    assertEquals(4, due().orders().size());
    assertTrue(cluster.snapshot().secrets().contains(shared), "served until the orders succeed");
    assertTrue(
        refusal(() -> cluster.accept(renew(WILDCARD))).contains("no certificate was supplied"));
  }

  @Test
  void nameBelowAWildcardCertificateIsForgottenWithItsService() throws Exception {
    cluster.accept(supply(WILDCARD, 1, cluster.now()));
    cluster.submit(site("shop", "web", SHOP));
    cluster.accept(SuppliedCertificates.imported(SHOP));
    settle();
    assertEquals(secretOf(WILDCARD), secretOf(SHOP));

    cluster.apply(
        new Change.RemoveService(cluster.snapshot().serviceNamed("shop_web").orElseThrow().id()));
    settle();

    assertEquals(
        List.of(WILDCARD),
        ProxyCatalog.domains(cluster.snapshot()).map(domain -> domain.getName()).toList());
  }

  @Test
  void unreachableDomainAlwaysHasAnOrderLeftButARateLimitEndsTheProbes() {
    cluster.submit(site("shop", "web", SHOP));
    for (int minute = 0; minute < 300; minute++) {
      for (String domain : due().orders()) {
        cluster.accept(CertificateOrders.started(domain));
        cluster.accept(CertificateOrders.unreachable(domain, "no such host"));
      }
      assertEquals(List.of(SHOP), due().probes());
      cluster.advanceTime(Duration.ofMinutes(1));
    }
    Instant allowed = cluster.now().plus(Duration.ofMinutes(2));
    cluster.accept(CertificateOrders.started(SHOP));
    cluster.accept(CertificateOrders.failed(SHOP, "too many orders", allowed));
    assertEquals(List.of(), due().probes());
    assertEquals(allowed, due().next());
  }

  @Test
  void onlyADomainsOwnChangeMakesItWaitForTheRollout() {
    serve("shop");
    serve("blog");
    cluster.submit(site("blog", "web", "blog.example.com:81"));
    cluster.accept(ProxyDeployment.update());
    assertTrue(check("blog.example.com").rolloutError().isPresent());
    assertEquals(Progress.State.WAITING, progress("blog.example.com").getState());
    assertEquals(Progresses.done(), progress(SHOP));
    settle();
    assertEquals(List.of("blog.example.com"), unchecked());
  }

  @Test
  void serviceThatKeepsRestartingIsAProblemButItsLatestTaskGetsTime() {
    serve("shop");
    cluster.accept(check(SHOP).failed("no response", Duration.ofMinutes(1), Duration.ZERO));
    assertTrue(problems().contains("is not served: no response"), problems());
    assertEquals(Progress.State.WAITING, progress(SHOP).getState());
  }

  @Test
  void nextRolloutWaitsBecauseItWouldCancelAStartingTask() {
    serve("shop");
    assertEquals(Instant.MIN, DomainRollouts.busyUntil(cluster.snapshot()));
    issue(SHOP);
    cluster.accept(ProxyDeployment.update());
    cluster.settle();
    Task starting = ProxyCatalog.tasks(cluster.snapshot()).toList().getLast();
    cluster.report(starting.id(), TaskState.STARTING);
    assertEquals(cluster.now().plusSeconds(20), DomainRollouts.busyUntil(cluster.snapshot()));

    issue(SHOP);
    cluster.accept(ProxyDeployment.update());
    cluster.settle();
    assertFalse(cluster.task(starting.id()).isRunnable());
  }

  @Test
  void redirectNeedsNoBackend() {
    cluster.submit(
        ServiceSpecFixtures.label(
            site("shop", "web", SHOP + ":8000,www.example.com"),
            DomainRoute.LABEL + ".redirect",
            SHOP));
    issue(SHOP);
    issue("www.example.com");
    settle();
    assertEquals(1, check(SHOP).requests().size());
    assertEquals(List.of(), check("www.example.com").requests());
  }
}

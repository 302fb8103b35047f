package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.network.route.RouteChanges;
import dev.swarm.core.progress.DomainProgress;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.v1.DomainRecord;
import dev.swarm.v1.Problem;
import dev.swarm.v1.Progress;
import dev.swarm.v1.RollbackAccess;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that a site's rules follow the versions that serve it. */
class RouteVersionsTest {
  private final RouteOptionFixture shop = new RouteOptionFixture();
  private final ClusterFixture cluster = shop.cluster;

  private Service web() {
    return cluster.snapshot().serviceNamed("shop_web").orElseThrow();
  }

  /** Describes each route by its address, its rules and its ports. */
  private List<String> routes() {
    return Backend.byDomain(cluster.snapshot()).values().stream()
        .flatMap(List::stream)
        .map(RouteVersionsTest::describe)
        .toList();
  }

  private static String describe(Backend backend) {
    return backend.route().address()
        + " password".repeat(backend.access().passwords().size())
        + backend.access().allowed().stream().map(list -> " " + list).collect(Collectors.joining())
        + backend.redirect().map(domain -> " -> " + domain).orElse("")
        + " "
        + backend.targets().all().stream().map(Target::port).toList()
        + (backend.targets().excluded().isEmpty() ? "" : " only new");
  }

  private void promote() {
    ServiceSpec.Builder spec = web().spec().toBuilder();
    spec.getAnnotationsBuilder().removeLabels(CanaryPolicy.COUNT_LABEL);
    spec.getTaskBuilder().setForceUpdate(1);
    shop.serve(spec.build());
  }

  private List<String> running() {
    return cluster.liveTasks(web().id()).stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .map(task -> task.template().spec().getContainer().getImage())
        .toList();
  }

  private Progress progress() {
    var request = ServiceProgressRequest.newBuilder().setServiceId(web().id().value()).build();
    return ServiceConvergence.of(cluster.snapshot(), request, cluster.now())
        .orElseThrow()
        .getProgress();
  }

  @Test
  void outdatedTasksKeepTheirPortAndRestrictionsUntilTheyEnd() {
    shop.serve(
        shop.version(
            1,
            false,
            "a.test:8000,a.test/admin:8001",
            "basic-auth@a.test/admin=users",
            "allow=10.1.0.0/16"));
    shop.serve(shop.version(2, true, "a.test:9000", "allow=10.0.0.0/8"));

    assertEquals(List.of("web:1", "web:2"), running());
    assertEquals(
        List.of(
            "a.test/admin password [10.0.0.0/8] [10.1.0.0/16] [9000, 8001]",
            "a.test [10.0.0.0/8] [10.1.0.0/16] [9000, 8000]"),
        routes());
    promote();
    assertEquals(List.of("a.test [10.0.0.0/8] [9000]"), routes());
    assertEquals(0, RouteChanges.all(cluster.snapshot()).count());
  }

  @Test
  void tasksKeepTheLabelsThatTheyFollowedLast() {
    shop.serve(shop.version(1, false, "a.test:80"));
    shop.serve(shop.version(1, false, "a.test:8000", "basic-auth=users"));
    assertEquals(List.of("a.test password [8000]"), routes());

    shop.serve(shop.version(2, true, "a.test:9000"));
    shop.serve(shop.version(3, true, "a.test:9001"));
    cluster.failOver();
    assertEquals(List.of("a.test password [9001, 8000]"), routes());
  }

  @Test
  void droppedPasswordFileStaysCurrent() {
    shop.serve(shop.version(1, false, "a.test", "basic-auth=users"));
    shop.rotate("bob:" + RouteOptionFixture.HASH);
    ServiceSpec.Builder open = shop.version(2, true, "a.test").toBuilder();
    open.getTaskBuilder().getContainerBuilder().clearSecrets();
    shop.serve(open.build());

    AccessRules access =
        Backend.byDomain(cluster.snapshot()).firstEntry().getValue().getFirst().access();
    assertEquals(Set.of("bob"), access.passwords().getFirst().hashes().keySet());
  }

  @Test
  void renamedDomainKeepsTheOldRules() {
    shop.serve(
        shop.version(1, false, "a.test:8000,a.test/admin:8000", "basic-auth@a.test/admin=users"));
    assertEquals(
        "access to service shop_web widens: no password is required at b.test/admin",
        shop.serve(shop.version(2, true, "b.test:8000")));

    assertEquals(List.of("b.test/admin password [8000]", "b.test [8000]"), routes());
  }

  @Test
  void newPathDoesNotReachTasksThatNeverServedIt() {
    shop.serve(shop.version(1, false, "a.test/api:8000"));
    shop.serve(shop.version(2, true, "a.test:8000"));

    assertEquals(List.of("a.test/api [8000]", "a.test [8000] only new"), routes());
  }

  @Test
  void movedPathBelongsToItsNewService() {
    shop.serve(shop.version(1, false, "a.test,a.test/admin", "basic-auth@a.test/admin=users"));
    shop.serve("admin", "a.test/admin:81", "open=a.test/admin");
    shop.serve(shop.version(2, true, "a.test"));

    assertEquals(List.of("a.test/admin [81]", "a.test [80]"), routes());
  }

  @Test
  void newTasksWaitUntilTheirRestrictionsApply() {
    shop.serve(shop.version(1, false, "a.test"));
    cluster.submit(shop.version(2, false, "a.test", "basic-auth=users"));
    assertEquals(List.of("web:1"), running());
    assertEquals(TaskReason.AWAITS_PROXY_ERROR, progress().getMessage());

    cluster.accept(ProxyDeployment.update());
    cluster.settle();
    cluster.accept(ProxyDeployment.update());
    assertTrue(RouteChanges.isPending(cluster.snapshot(), web().id()), "the old proxy still runs");
    shop.settle();
    assertEquals(List.of("web:2"), running());
  }

  @Test
  void labelChangeConvergesOnlyWhenItAppliesAndHoldsBackNoReplica() {
    shop.serve(shop.version(1, false, "a.test"));
    cluster.advanceTime(Duration.ofMinutes(1));
    ServiceSpec.Builder spec = shop.version(1, false, "a.test:81").toBuilder();
    spec.getReplicatedBuilder().setReplicas(2);
    cluster.submit(spec.build());
    cluster.advanceTime(Duration.ofMinutes(1));

    assertEquals(List.of("web:1", "web:1"), running());
    assertEquals(Progress.State.WAITING, progress().getState());
    shop.settle();
    assertEquals(Progress.State.DONE, progress().getState());
  }

  @Test
  void disablingTheProxyReleasesTheTasksAndIsAProblem() {
    shop.serve(shop.version(1, false, "a.test"));
    cluster.submit(shop.version(2, false, "a.test:81"));
    cluster.accept(ProxyControl.disable());
    Instant disabled = cluster.now();
    shop.settle();
    cluster.advanceTime(Duration.ofMinutes(20));

    assertEquals(List.of("web:2"), running());
    Problem problem =
        Diagnoses.of(cluster).problems().stream()
            .filter(ProblemKind.DOMAIN_FAILED::matches)
            .findFirst()
            .orElseThrow();
    assertEquals("https://a.test is not served: the proxy is disabled", problem.getSummary());
    assertFalse(problem.getStartUnknown());
    assertTrue(Durations.toJava(problem.getSince()).isBefore(disabled.plusSeconds(60)));
  }

  @Test
  void failedOrderIsAsOldAsItsFirstFailure() {
    cluster.submit(shop.site("web", "a.test"));
    Instant first = cluster.now();
    for (int i = 0; i < 2; i++) {
      cluster.accept(CertificateOrders.started("a.test"));
      cluster.accept(CertificateOrders.failed("a.test", "refused", Instant.EPOCH));
      cluster.advanceTime(Duration.ofMinutes(10));
    }
    assertEquals(Optional.of(first), ProxyReport.failingSince(cluster.snapshot(), "a.test"));
  }

  @Test
  void updatesAndRollbacksNameEachWiderAccess() {
    shop.serve(shop.version(1, false, "a.test", "basic-auth=users", "allow=10.0.0.0/8"));
    assertEquals(
        "", shop.serve(shop.version(2, false, "a.test", "basic-auth=users", "allow=10.1.0.0/16")));
    assertEquals(
        "access to service shop_web widens: clients from 10.0.0.0/8 are allowed at a.test",
        shop.rollBack(RollbackAccess.ROLLBACK_ACCESS_WIDEN));
    assertEquals(
        """
        access to service shop_web widens: no password is required at a.test/x
        access to service shop_web widens: all client addresses are allowed at a.test, a.test/x\
        """
            .lines()
            .sorted()
            .toList(),
        shop.serve(
                shop.version(
                    3, false, "a.test,a.test/x", "basic-auth=users", "basic-auth@a.test/x=false"))
            .lines()
            .sorted()
            .toList());
  }

  @Test
  void redirectWaitsForItsTargetsCertificateUnderTheTargetsRules() {
    shop.serve("web", "a.test");
    String[] options = {"redirect=b.test", "basic-auth@b.test/admin=users"};
    cluster.submit(shop.site("web", "a.test,b.test,b.test/admin", options));
    assertEquals(List.of("a.test/admin password [80]", "a.test [80]"), routes().subList(0, 2));

    shop.serve("web", "a.test,b.test,b.test/admin", options);
    assertEquals("a.test -> b.test [80]", routes().getFirst());
  }

  @Test
  void stoppedServiceFailsItsDomainOnlyIfItIsTheLast() {
    shop.serve("web", "a.test");
    for (String name : List.of("api", "web")) {
      ServiceSpec.Builder spec =
          shop.site(name, name.equals("api") ? "a.test/api" : "a.test").toBuilder();
      spec.getReplicatedBuilder().setReplicas(0);
      shop.serve(spec.build());
      List<DomainCheck.Request> requests =
          DomainChecks.due(cluster.snapshot(), cluster.now()).firstEntry().getValue().requests();
      assertEquals(
          name.equals("api") ? 0 : 2,
          requests.stream().filter(request -> request.error().contains("no task")).count());
    }
  }

  @Test
  void forwardAuthNeedsAServiceThatIsWithinReach() {
    cluster.network(
        NetworkSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName("bank")).build());
    cluster.submit(ServiceSpecFixtures.network(ServiceSpecFixtures.replicated("vault", 1), "bank"));
    AssertionError refusal =
        assertThrows(
            AssertionError.class, () -> shop.serve("web", "a.test", "forward-auth=vault:80/"));
    assertTrue(String.valueOf(refusal.getMessage()).contains("not in the same stack"));

    shop.serve("web", "a.test", "forward-auth=later");
    cluster.submit(ServiceSpecFixtures.network(ServiceSpecFixtures.replicated("later", 1), "bank"));
    shop.settle();
    assertFalse(shop.config().contains("a.test"));
    assertTrue(
        ProxyReport.status(cluster.snapshot(), cluster.now())
            .getDomains(0)
            .getError()
            .contains("not in the same stack"));
  }

  @Test
  void outdatedTasksKeepTheirForwardAuthRuleOnItsNewPort() {
    shop.serve("auth", "b.test");
    shop.serve(shop.version(1, false, "a.test", "forward-auth=auth:81/check?group=staff"));
    shop.serve(shop.version(2, true, "a.test", "forward-auth=auth:82/check"));

    AccessRules access =
        Backend.byDomain(cluster.snapshot()).firstEntry().getValue().getFirst().access();
    assertEquals(
        List.of("82/check", "82/check?group=staff"),
        access.auths().stream().map(auth -> auth.port() + auth.uri()).toList());
  }

  @Test
  void proxyTaskKeepsItsAccessLogIfItsDrainIsCutShort() {
    shop.serve("web", "a.test", "access-log=true");
    ServiceId proxy = ProxyCatalog.service(cluster.snapshot()).orElseThrow().id();
    TaskId logging = cluster.only(cluster.liveTasks(proxy)).id();
    cluster.apply(
        Change.AdvanceTask.desire(
            logging, TaskState.REMOVE, cluster.task(logging).attempt().cause()));
    shop.settle();
    assertEquals(TaskState.SHUTDOWN, cluster.task(logging).state());
    assertEquals(1, cluster.liveTasks(proxy).size());

    cluster.advanceTime(Duration.ofDays(2));
    shop.serve("web", "a.test:81", "access-log=true");
    assertFalse(cluster.snapshot().tasks().contains(logging));
  }

  @Test
  void proxyAvoidsAnInternalNetwork() {
    String internal =
        cluster
            .network(
                NetworkSpec.newBuilder()
                    .setAnnotations(
                        Annotations.newBuilder().setName("back").putLabels(StackLabel.KEY, "shop"))
                    .setInternal(true)
                    .build())
            .orElseThrow()
            .id();
    shop.serve(ServiceSpecFixtures.network(shop.site("web", "a.test"), "back"));

    assertEquals(1, shop.proxy().getNetworksCount());
    assertNotEquals(internal, shop.proxy().getNetworks(0).getTarget());
  }

  @Test
  void wildcardRouteIsNeverOrdered() {
    cluster.submit(shop.site("web", "*.a.test"));
    shop.settle();

    assertEquals(List.of(), CertificateOrders.due(cluster.snapshot(), cluster.now()).orders());
    Progress progress =
        DomainProgress.of(ProxyReport.status(cluster.snapshot(), cluster.now()), "*.a.test", false);
    assertEquals(Progress.State.FAILED, progress.getState());
    assertTrue(progress.getMessage().contains("swarm proxy certificate '*.a.test'"));
  }

  @Test
  void caCanAdvanceARenewalWithinTheRateLimits() {
    shop.serve("web", "a.test");
    int orders = 0;
    for (int i = 0; i < 10; i++) {
      cluster.advanceTime(Duration.ofHours(6));
      DomainRecord domain = CertificateOrders.advisable(cluster.snapshot()).getFirst();
      cluster.accept(
          CertificateOrders.advised(
              domain, cluster.now().minusSeconds(7200), cluster.now().minusSeconds(3600)));
      if (!CertificateOrders.due(cluster.snapshot(), cluster.now()).orders().isEmpty()) {
        shop.serve("web", "a.test");
        orders++;
      }
    }
    assertEquals(3, orders);
  }

  @Test
  void caCannotPostponeARenewalUntilTheCertificateExpires() {
    Instant issued = cluster.now();
    shop.serve("web", "a.test");
    Instant late = issued.plus(Duration.ofDays(100));
    cluster.accept(
        CertificateOrders.advised(
            CertificateOrders.advisable(cluster.snapshot()).getFirst(), late, late.plusSeconds(1)));

    assertEquals(
        75,
        Duration.between(issued, CertificateOrders.due(cluster.snapshot(), cluster.now()).next())
            .toDays());
  }
}

package dev.swarm.core.operation.proxy;

import static dev.swarm.core.operation.proxy.RouteOptionFixture.publish;
import static dev.swarm.core.operation.proxy.RouteOptionFixture.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.v1.ClosedRoute;
import dev.swarm.v1.Problem;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that no change opens a way around a page's checks, unless a label names the way. */
class OpenWaysTest {
  private static final String ADMIN = "basic-auth@a.test/admin=users";

  private final RouteOptionFixture shop = new RouteOptionFixture();

  private List<Problem> problems(ProblemKind kind) {
    return Diagnoses.of(shop.cluster).problems().stream().filter(kind::matches).toList();
  }

  private List<String> closed() {
    return ProxyReport.status(shop.cluster.snapshot(), shop.cluster.now())
        .getClosedRoutesList()
        .stream()
        .map(ClosedRoute::getAddress)
        .toList();
  }

  private ServiceSpec site(String routes, String options) {
    return shop.site("web", routes.replace(' ', ','), options.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.test a.test/admin www.test           | basic-auth@a.test/admin=users                           | www.test
          a.test a.test/admin www.test/admin/api | basic-auth@a.test/admin=users                           | www.test/admin/api
          a.test a.test/admin a.test/x           | basic-auth@a.test/admin=users strip-prefix@a.test/x=true | a.test/x
          a.test/app b.test                      | basic-auth@a.test/app=users strip-prefix@a.test/app=true | b.test
          a.test *.a.test                        | basic-auth@a.test=users                                 | *.a.test
          a.test b.test                          | basic-auth=users basic-auth@b.test=false                | b.test
          a.test b.test                          | allow=10.0.0.0/8 basic-auth@a.test=users                | b.test
          a.test b.test                          | basic-auth=users cors-preflight@b.test=true             | b.test
          """)
  void routeThatLeadsToAProtectedPageMustBeNamed(String routes, String options, String way) {
    String refusal = refusal(() -> shop.cluster.submit(site(routes, options)));
    assertTrue(refusal.endsWith("the label dev.swarm.domain.open=" + way), refusal);

    shop.cluster.submit(site(routes, options + " open=" + way));
    assertEquals(List.of(), problems(ProblemKind.ROUTE_EXPOSED));
    assertEquals(refusal, refusal(() -> shop.cluster.submit(site(routes, options))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.test a.test/admin www.test                | basic-auth@a.test/admin=users redirect=a.test
          a.test a.test/admin www.test:81             | basic-auth@a.test/admin=users
          a.test a.test/admin www.test/shop           | basic-auth@a.test/admin=users
          a.test a.test/admin www.test www.test/admin | basic-auth@a.test/admin=users basic-auth@www.test/admin=users
          a.test a.test/hook                          | basic-auth=users basic-auth@a.test/hook=false
          a.test a.test/hook b.test                   | basic-auth=users basic-auth@a.test/hook=false
          a.test a.test/hook b.test/hook              | basic-auth@a.test=users basic-auth@a.test/hook=false
          """)
  void routeThatAvoidsNoCheckNeedsNoLabel(String routes, String options) {
    assertEquals("", shop.serve(site(routes, options)));
    assertEquals(List.of(), problems(ProblemKind.ROUTE_EXPOSED));
  }

  @Test
  void publishedPortMustBeNamedUnlessItIsOnLoopbackOrAnotherPort() {
    ServiceSpec site = shop.site("web", "a.test:8000", "basic-auth=users");
    assertEquals(
        "the published port 8080 of service shop_web reaches a.test without its access checks:"
            + " remove the port, or publish it on 127.0.0.1. To leave it open, give service"
            + " shop_web the label dev.swarm.domain.open=8080",
        refusal(() -> shop.serve(publish(site, "", 8080, 8000))));
    assertTrue(refusal(() -> shop.serve(publish(site, "", 0, 8000))).endsWith("open=8000"));
    assertTrue(refusal(() -> shop.serve(publish(site, "10.0.0.5", 81, 8000))).endsWith("open=81"));

    shop.serve(publish(publish(site, "127.0.0.1", 8080, 8000), "", 2222, 22));
    shop.serve(
        publish(
            shop.site("web", "a.test:8000", "basic-auth=users", "open=8080/tcp"),
            "0.0.0.0",
            8080,
            8000));
    assertEquals(List.of(), problems(ProblemKind.ROUTE_EXPOSED));
  }

  @Test
  void passwordIsRefusedForAServiceThatPublishesItsPort() {
    shop.serve(publish(shop.site("web", "a.test"), "", 8080, 80));
    ServiceSpec guarded = publish(shop.site("web", "a.test", "basic-auth=users"), "", 8080, 80);
    assertTrue(refusal(() -> shop.serve(guarded)).contains("published port 8080"));
  }

  @Test
  void anotherServicesOpenRouteBelowAProtectedOneMustBeNamed() {
    String remedy = "give service shop_api the label dev.swarm.domain.open=a.test/admin/api";
    shop.serve("api", "a.test/admin/api");
    assertTrue(
        refusal(() -> shop.serve("web", "a.test/admin", "basic-auth=users")).endsWith(remedy));

    shop.serve("api", "a.test/admin/api", "open=a.test/admin/api");
    shop.serve("web", "a.test/admin", "basic-auth=users");
    assertTrue(refusal(() -> shop.serve("api", "a.test/admin/api")).endsWith(remedy));
    assertTrue(refusal(() -> shop.serve("copy", "a.test/admin")).endsWith("open=a.test/admin"));
    assertEquals("", shop.serve("api", "a.test/admin/api", "allow=192.0.2.1"));
  }

  @Test
  void secondServiceOfTheSameApplicationMustNameItsWaysToAProtectedPath() {
    ServiceSpec.Builder admin = shop.site("admin", "a.test/admin", "basic-auth=users").toBuilder();
    admin.getTaskBuilder().getContainerBuilder().setArgs(0, "web");
    shop.serve(admin.build());
    assertEquals("", shop.serve("web", "a.test"));

    assertTrue(refusal(() -> shop.serve("web", "a.test,b.test")).endsWith("open=b.test"));
    assertTrue(
        refusal(() -> shop.serve(publish(shop.site("web", "a.test"), "", 8080, 80)))
            .endsWith("open=8080"));
    assertEquals("", shop.serve("blog", "a.test/blog,c.test"));
  }

  @Test
  void authServicesOwnRouteNeedsNoLabel() {
    shop.serve("login", "a.test/oauth2");
    assertEquals("", shop.serve("web", "a.test", "forward-auth=login/oauth2/auth"));
  }

  @Test
  void renamedServicesRulesApplyWhileTheOldServiceKeepsTheRoute() {
    shop.serve("old", "a.test", "allow=10.0.0.0/8");
    shop.cluster.advanceTime(Duration.ofSeconds(1));
    shop.serve("new", "a.test", "allow=10.1.0.0/16");

    Backend backend = Backend.byDomain(shop.cluster.snapshot()).firstEntry().getValue().getFirst();
    assertEquals("shop_old", backend.service().name());
    assertEquals(
        List.of(List.of("10.0.0.0/8"), List.of("10.1.0.0/16")), backend.access().allowed());
  }

  @ParameterizedTest
  @ValueSource(strings = {"open=8080:8000", "open=all", "open=true", "open@a.test=8080"})
  void malformedConsentIsRefused(String option) {
    assertTrue(refusal(() -> shop.serve("web", "a.test", option)).startsWith("invalid label"));
  }

  @Test
  void storedWayIsAProblemAndPreventsNoUpdate() {
    String routes = "a.test,a.test/admin,www.test";
    shop.store("web", routes, ADMIN);
    shop.serve(shop.version(2, false, routes, ADMIN));
    assertTrue(shop.config().contains("www.test"));

    Problem problem = problems(ProblemKind.ROUTE_EXPOSED).getFirst();
    assertEquals(
        "the route www.test of service shop_web reaches a.test/admin without its access checks",
        problem.getSummary());
    assertTrue(problem.getRemedy().contains("--label-add dev.swarm.domain.open=www.test shop_web"));
    assertTrue(refusal(() -> shop.serve("web", routes + ",b.test", ADMIN)).endsWith("open=b.test"));
  }

  private ServiceSpec labelled(String key, boolean onContainers) {
    ServiceSpec.Builder spec = shop.site("web", "a.test,a.test/admin").toBuilder();
    if (onContainers) {
      spec.getTaskBuilder().getContainerBuilder().putLabels(key, "users");
    } else {
      spec.getAnnotationsBuilder().putLabels(key, "users");
    }
    return spec.build();
  }

  private List<String> served() {
    return new ProxyDeployment(shop.cluster.snapshot(), shop.cluster.now())
        .served().values().stream()
            .flatMap(List::stream)
            .map(backend -> backend.route().address())
            .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "dev.swarm.domain.basic-auth, true",
    "dev.swarm.domain.allow, true",
    "dev.swarm.domain.forward_auth, true",
    "dev.swarm.domain.basicauth, false",
    "dev.swarm.domain.basic-auth.users, false",
    "dev.swarm.domian.basic-auth, false",
    "dev.swarm.domain-allowlist, false",
    "dev.swarm.basic-auth, false",
    "swarm.domain.forward-auth, false",
    "Dev.Swarm.Domain.Basic-Auth, false"
  })
  void strayAccessLabelIsRefusedAndClosesAStoredRoute(String key, boolean onContainers) {
    shop.serve("web", "a.test,a.test/admin");
    assertTrue(refusal(() -> shop.serve(labelled(key, onContainers))).contains(key));

    shop.store(labelled(key + "@a.test/admin", onContainers));
    assertEquals(List.of("a.test"), served());
    assertTrue(problems(ProblemKind.DOMAIN_FAILED).getFirst().getSummary().contains(key));

    shop.store(labelled(key + "@a.test/amdin", onContainers));
    assertEquals(List.of(), served());
    shop.serve(ServiceSpecFixtures.replicas(shop.service("web").spec(), 2));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"traefik.http.middlewares.a.basicauth.users", "allow", "dev.swarm.domain.sticky"})
  void otherLabelsCloseNothing(String key) {
    shop.serve(labelled(key, true));
    assertEquals(List.of("a.test/admin", "a.test"), served());
  }

  @Test
  void removedServicesProtectedPathStaysClosedUntilItIsReleased() {
    shop.serve("web", "a.test", "open=8080");
    shop.serve("admin", "a.test/admin", "basic-auth=users");
    assertEquals(
        "a.test/admin was protected, and now answers 404: to let service shop_web serve it without"
            + " those checks, run 'swarm service update --label-add"
            + " dev.swarm.domain.open=8080,a.test/admin shop_web'",
        shop.remove("admin"));
    shop.cluster.failOver();
    shop.serve(shop.version(2, false, "a.test"));
    assertEquals(List.of("a.test/admin"), closed());

    shop.serve("web", "a.test", "open=a.test/admin");
    shop.serve("web", "a.test");
    assertEquals(List.of(), closed());
  }

  @Test
  void droppedRouteIsClosedWhileAWeakerRouteWouldTakeIt() {
    shop.serve("web", "a.test", "allow=10.0.0.0/8");
    shop.serve("admin", "a.test/admin,a.test/api", "allow=10.0.0.0/8", ADMIN);
    assertTrue(shop.serve("admin", "b.test", "allow=10.0.0.0/8").contains("answers 404"));
    assertEquals(List.of("a.test/admin"), closed());

    shop.remove("web");
    shop.serve("blog", "a.test");
    assertEquals(List.of(), closed());
  }

  @Test
  void waitingRedirectServesNoProtectedPageThroughAnotherServicesDomain() {
    shop.serve("web", "a.test,www.test");
    shop.cluster.submit(shop.site("blog", "c.test"));
    shop.cluster.submit(
        shop.site("web", "a.test,a.test/admin,www.test", ADMIN, "redirect@www.test=c.test"));
    assertFalse(
        Backend.byDomain(shop.cluster.snapshot())
            .getOrDefault("www.test", List.of())
            .getFirst()
            .redirect()
            .isEmpty());
  }
}

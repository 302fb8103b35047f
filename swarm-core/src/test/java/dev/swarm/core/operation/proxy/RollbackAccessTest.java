package dev.swarm.core.operation.proxy;

import static dev.swarm.core.operation.proxy.RouteOptionFixture.publish;
import static dev.swarm.core.operation.proxy.RouteOptionFixture.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.service.ServiceAdmission;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.network.route.OpenWay;
import dev.swarm.core.network.route.Site;
import dev.swarm.core.network.route.SiteRoutes;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.RollbackAccess;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a rollback opens no page without consent. */
class RollbackAccessTest {
  private final RouteOptionFixture shop = new RouteOptionFixture();

  private ServiceSpec version(int number, String labels) {
    List<String> words = List.of(labels.split(" +", -1));
    return shop.version(
        number, false, words.getFirst(), words.stream().skip(1).toArray(String[]::new));
  }

  private String image() {
    return shop.service("web").spec().getTask().getContainer().getImage();
  }

  /** Describes each route by its address, its port, its stripped prefix and its checks. */
  private String routes() {
    SiteRoutes routes = SiteRoutes.of(shop.cluster.snapshot(), shop.service("web").spec());
    return routes
        .all()
        .map(route ->
            Stream.concat(
                    Stream.of(
                        route.address() + ":" + route.port(),
                        routes.options(route).strippedPrefix()),
                    routes.options(route).checks().stream())
                .filter(word -> !word.isEmpty() && !word.startsWith("cors"))
                .collect(Collectors.joining(" ")))
        .collect(Collectors.joining("; "))
        .replace("basic-auth=shop_users", "password");
  }

  private void rollBackAutomatically() throws RejectedException {
    shop.cluster.apply(
        ServiceAdmission.rollBack(
                shop.cluster.snapshot(), shop.service("web"), "failed", "", shop.cluster.now())
            .toArray(Change[]::new));
    shop.settle();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.test:81                           | a.test:82 basic-auth=users                              | a.test:81 password
          a.test:81 allow=10.0.0.0/8          | a.test:82 basic-auth=users                              | a.test:81 allow=10.0.0.0/8 password
          a.test:81 allow=10.0.0.0/8          | a.test:82 allow=10.1.0.0/16                             | a.test:81 allow=10.1.0.0/16
          a.test:81                           | a.test:82,a.test/in:82 basic-auth@a.test/in=users       | a.test:81; a.test/in:81 password
          a.test,b.test                       | c.test,c.test/in basic-auth@c.test/in=users             | a.test:80; b.test:80; a.test/in:80 password; b.test/in:80 password
          a.test/app strip-prefix=true        | a.test/app,a.test/app/in allow@a.test/app/in=10.0.0.0/8 | a.test/app:80 /app; a.test/app/in:80 /app allow=10.0.0.0/8
          a.test strip-prefix=true            | a.test,a.test/in allow@a.test/in=10.0.0.0/8             | a.test:80; a.test/in:80 allow=10.0.0.0/8
          a.test                              | a.test,a.test/x basic-auth=users basic-auth@a.test/x=false | a.test:80 password; a.test/x:80
          a.test,a.test/x basic-auth=users basic-auth@a.test/x=false | a.test basic-auth=users          | a.test:80 password; a.test/x:80 password
          a.test,a.test/x basic-auth@a.test/x=users | a.test,a.test/y basic-auth@a.test/y=users         | a.test:80; a.test/x:80 password; a.test/y:80 password
          a.test forward-auth=old/check       | a.test forward-auth=new/check                           | a.test:80 forward-auth=new/check
          """)
  void automaticRollbackKeepsTheCurrentRulesAndAManualOneAsks(
      String earlier, String current, String kept) throws RejectedException {
    shop.serve(version(1, earlier));
    shop.serve(version(2, current));
    String refusal = refusal(() -> shop.rollBack(RollbackAccess.ROLLBACK_ACCESS_REFUSE));
    assertTrue(refusal.contains("'swarm service rollback --keep-access shop_web'"), refusal);

    rollBackAutomatically();
    assertEquals("web:1", image());
    assertEquals(kept, routes());
  }

  @Test
  void rollbackThatOnlyRestrictsNeedsNoConsent() {
    shop.serve(version(1, "a.test basic-auth=users"));
    shop.serve(version(2, "a.test"));
    assertEquals("", shop.rollBack(RollbackAccess.ROLLBACK_ACCESS_REFUSE));
    assertEquals("a.test:80 password", routes());
  }

  @Test
  void consentRestoresTheEarlierRules() {
    shop.serve(version(1, "a.test"));
    shop.serve(version(2, "a.test basic-auth=users"));
    assertTrue(
        shop.rollBack(RollbackAccess.ROLLBACK_ACCESS_WIDEN).contains("no password is required"));
    assertEquals("a.test:80", routes());
  }

  @Test
  void keptPasswordBringsItsSecretAndClosesTheEarlierPort() {
    ServiceSpec.Builder earlier = publish(version(1, "a.test"), "", 8080, 80).toBuilder();
    earlier.getTaskBuilder().getContainerBuilder().clearSecrets();
    shop.serve(earlier.build());
    shop.serve(version(2, "a.test basic-auth=users"));

    assertTrue(
        shop.rollBack(RollbackAccess.ROLLBACK_ACCESS_KEEP).contains("keeps its current access"));
    assertEquals("a.test:80 password", routes());
    assertEquals(List.of(), shop.service("web").endpoint().getPortsList());
  }

  @Test
  void returnToAPortWithoutARouteWidensAccess() {
    ServiceSpec.Builder earlier = publish(version(1, "a.test"), "", 8080, 80).toBuilder();
    earlier.getAnnotationsBuilder().removeLabels(DomainRoute.LABEL);
    shop.serve(earlier.build());
    shop.serve(version(2, "a.test basic-auth=users"));
    assertTrue(
        refusal(() -> shop.rollBack(RollbackAccess.ROLLBACK_ACCESS_REFUSE))
            .contains("the published port 8080 avoids the checks at a.test"));
  }

  @Test
  void openedPortStaysOpen() throws RejectedException {
    shop.serve(publish(version(1, "a.test"), "", 8080, 80));
    shop.serve(publish(version(2, "a.test basic-auth=users open=8080"), "", 8080, 80));
    rollBackAutomatically();
    assertEquals(1, shop.service("web").endpoint().getPortsCount());
    assertEquals(List.of(), OpenWay.withoutConsent(Site.all(shop.cluster.snapshot())));
  }

  @Test
  void failedRotationReadmitsNoUser() throws RejectedException {
    shop.serve(version(1, "a.test basic-auth=users"));
    shop.rotate("bob:" + RouteOptionFixture.HASH);
    rollBackAutomatically();
    AccessRules access =
        Backend.byDomain(shop.cluster.snapshot()).firstEntry().getValue().getFirst().access();
    assertEquals(
        List.of(Set.of("bob")),
        access.passwords().stream().map(file -> file.hashes().keySet()).toList());
  }

  @Test
  void rollbackIsRefusedIfTheCurrentRulesCannotCoverTheEarlierRoutes() {
    shop.serve(version(1, "a.test,a.test/x strip-prefix@a.test/x=true"));
    shop.serve(version(2, "a.test,a.test/in basic-auth@a.test/in=users"));
    assertTrue(
        refusal(() -> shop.rollBack(RollbackAccess.ROLLBACK_ACCESS_KEEP))
            .contains("would open a.test/in"));
    assertEquals("web:2", image());
  }
}

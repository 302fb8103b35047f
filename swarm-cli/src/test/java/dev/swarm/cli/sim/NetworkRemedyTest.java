package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.swarm.cli.remedy.Remedy;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.RevisionsGrpc;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.worker.engine.EngineOffer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Follows the remedies for overlay networks and the HTTPS proxy. */
class NetworkRemedyTest extends SimRemedyScenario {
  private static final String SITE =
      "swarm service create --name=web --network=front --domain=%s web:0 serve &\nidle\n";

  @Test
  @Repairs(ProblemKind.NETWORK_FULL)
  void servicesMoveToALargerNetwork() {
    simulate(
        "--networks",
        () -> {
          run(
              "swarm network create --subnet=10.50.0.0/29 small\n"
                  + "swarm service create --name=web --replicas=4 --network=small web:0 serve");
          repair(remedy ->
              remedy.obey(
                  "move its services to a network with a larger --subnet",
                  () -> run("swarm service update --network-add=back --network-rm=small web")));
        });
  }

  @Test
  @Repairs(ProblemKind.SUBNET_OVERLAP)
  void servicesMoveToANetworkWithAnUnusedSubnet() {
    simulate(
        "--networks",
        () -> {
          run(DATABASE.formatted("--network=front"));
          host(0).dataPlane().hostNetworks = List.of("10.101.0.7/24");
          repair(remedy ->
              remedy
                  .with("UNUSED_SUBNET", "10.200.0.0/24")
                  .with("NEW", "fresh")
                  .with("SERVICE", "db")
                  .run());
        });
  }

  @Test
  @Repairs(ProblemKind.SUBNET_OVERLAP)
  void ingressNetworkIsCreatedAgain() {
    simulate(
        "--networks",
        () -> {
          run(DATABASE.formatted("--publish=80:80"));
          host(0).dataPlane().hostNetworks = List.of("10.100.0.7/24");
          repair(remedy ->
              remedy
                  .with("UNUSED_SUBNET", "10.200.0.0/24")
                  .with("PORT", 80)
                  .with("SERVICE", "db")
                  .run());
        });
  }

  @Test
  @Repairs(ProblemKind.DOMAIN_FAILED)
  void enablingTheProxyServesTheDomain() {
    simulate(
        "--networks",
        () -> {
          run("swarm proxy enable\n" + SITE.formatted("shop.test") + "swarm proxy disable\nidle");
          repair(Remedy::run);
        });
  }

  @Test
  @Repairs(ProblemKind.DOMAIN_FAILED)
  void renewalSucceedsOnceTheNameLeadsToTheSwarm() {
    simulate(
        "--networks",
        () -> {
          run("swarm proxy enable\n" + SITE.formatted("shop.late.test"));
          repair(remedy -> {
            remedy.obey("remove the cause", () -> simulation.runFor(SimProxyHost.DNS_CHANGE));
            remedy.run();
          });
        });
  }

  @Test
  @Repairs(ProblemKind.ROUTE_EXPOSED)
  void labelAcceptsAnOpenRouteBelowAProtectedOne() {
    simulate(
        "--networks",
        () -> {
          run(
              """
              swarm proxy enable
              swarm service create --name=web --network=front --domain=shop.test --label=%1$s web:0 serve
              swarm service create --name=api --network=front --domain=shop.test/api --label=%1$s web:0 serve
              swarm service update --label-rm=dev.swarm.domain.allow api
              idle
              """
                  .formatted("dev.swarm.domain.allow=192.0.2.0/24"));
          repair(Remedy::run);
        });
  }

  @Test
  @Repairs(ProblemKind.PROXY_OUTDATED)
  void proxyIsUpdatedOnceItsNodeTakesTasksAgain() {
    simulate(
        "--networks",
        () -> {
          run("swarm proxy enable\n" + SITE.formatted("shop.test"));
          host(0).engine().setDefect(EngineOffer::away);
          run("idle");
          run("swarm proxy update --health-path=/up");
          repair(remedy -> {
            remedy.run();
            host(0).engine().setDefect(UnaryOperator.identity());
          });
        });
  }

  @Test
  @Repairs(ProblemKind.DOMAIN_CERTIFICATE_EXPIRING)
  void rotatedSecretRenewsASuppliedCertificate() {
    simulate(
        "--networks",
        () -> {
          run(
              "swarm proxy enable\n"
                  + SITE.formatted("*.test")
                  + "swarm proxy certificate *.test\nidle");
          leap(Duration.between(simulation.time().now(), Instant.parse("2044-12-20T00:00:00Z")));
          repair(
              remedy -> remedy.obey("rotate the secret wildcard-chain", this::rotateCertificate));
        });
  }

  /** The renewed certificate has the same key. */
  private void rotateCertificate() {
    try (InputStream chain =
        Objects.requireNonNull(getClass().getResourceAsStream("wildcard-renewed-chain.pem"))) {
      RotateDataRequest request =
          RotateDataRequest.newBuilder()
              .setKind(DataKind.DATA_KIND_SECRET)
              .setName("wildcard-chain")
              .setData(ByteString.readFrom(chain))
              .build();
      var reply =
          simulation
              .leader()
              .orElseThrow()
              .api()
              .call(RevisionsGrpc.getRotateDataMethod(), request)
              .toCompletableFuture();
      run("idle");
      assertEquals(Future.State.SUCCESS, reply.state(), reply::toString);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

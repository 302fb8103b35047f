package dev.swarm.core.operation.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeFile;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.revision.StackRevisionControl;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.network.route.SiteRoutes;
import dev.swarm.core.operation.proxy.ProxyControl;
import dev.swarm.core.operation.proxy.ProxyDeployment;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollbackAccess;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteDeployTest {
  private static final String ROUTE = "labels: {dev.swarm.domain: a.example.com}, ";

  private static final String RESTRICTED =
      "labels: {dev.swarm.domain: a.example.com, dev.swarm.domain.allow: 10.0.0.0/8}";

  private final DeployFixture stack = new DeployFixture();

  private static ComposeFile file(String keys) throws IOException {
    return ComposeFile.of(ComposeFixture.project("services: {web: {image: web, " + keys + "}}"));
  }

  private DeployRequest.Builder request(String keys) throws IOException {
    return stack.request().setSpec(file(keys).toSpec(DeployFixture.STACK, false));
  }

  private Service web() {
    return stack.service("shop_web");
  }

  private List<Integer> ports() {
    return DomainRoute.of(web().spec()).stream().map(DomainRoute::port).toList();
  }

  /** Deploys twice, and checks that the second deploy changes nothing. */
  private List<Integer> deploy(String keys) throws IOException {
    stack.deploy(request(keys));
    ServiceSpec stored = web().spec();
    assertEquals(DeployStep.Action.UNCHANGED, stack.plan(request(keys)).getServices(0).getAction());
    stack.deploy(request(keys));
    assertEquals(stored, web().spec());
    return ports();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          init: true                               | 80
          expose: [8000]                           | 8000
          ports: ["1234:8000"]                     | 8000
          expose: [8000/tcp], ports: ["1234:8000"] | 8000
          expose: [22, 443, 53/udp, 3000]          | 3000
          ports: ["8443:443"]                      | 80
          expose: [80], ports: ["9090:9090"]       | 80
          expose: [8000], ports: ["9090:9090"]     | 80
          expose: [8000-8001]                      | 80
          expose: [0, 99999, x, {a: b}]            | 80
          expose: nonsense                         | 80
          """)
  void newRouteUsesTheOnlyExposedPort(String keys, int port) throws IOException {
    assertEquals(List.of(port), deploy(ROUTE + keys));
  }

  @Test
  void storedRouteWithoutAPortKeepsPort80() throws IOException {
    deploy(ROUTE);
    ServiceSpec stored = web().spec();
    assertEquals(List.of("a.example.com"), DomainRoute.entries(stored));

    deploy(ROUTE + "expose: [8000]");
    assertEquals(stored, web().spec());
    assertEquals(
        List.of(80, 80),
        deploy("labels: {dev.swarm.domain: 'a.example.com, b.example.com'}, ports: ['90:90']"));
  }

  @Test
  void chosenPortStaysWhileItIsExposed() throws IOException {
    assertEquals(List.of(8000), deploy(ROUTE + "expose: [8000]"));
    assertEquals(List.of(8000), deploy(ROUTE + "expose: [8000, 9090]"));
    assertEquals(List.of(9000), deploy(ROUTE + "expose: [9000]"));
    assertTrue(
        stack.plan(request(ROUTE)).getWarningsList().toString().contains("80 instead of 9000"));
    assertEquals(List.of(80), deploy(ROUTE));
  }

  @Test
  void serviceUpdateUsesThePublishedPortAndCanBeRepeated() throws IOException {
    deploy("ports: ['1234:8000']");
    for (String label :
        List.of("a.example.com", "a.example.com", "a.example.com:8000,a.example.com")) {
      ServiceSpec.Builder spec = web().spec().toBuilder();
      spec.getAnnotationsBuilder().putLabels(DomainRoute.LABEL, label);
      stack.update("shop_web", spec.build());
      assertEquals(List.of(8000), ports());
    }
  }

  @Test
  void changedPlainLabelRestartsNoTask() throws IOException {
    deploy(ROUTE);
    long version = web().specVersion();

    assertEquals(List.of(81), deploy("labels: ['dev.swarm.domain=b.example.com:81']"));
    assertEquals(version, web().specVersion());
  }

  @Test
  void deployersDeployEndsAsSoonAsItsNewRulesApply() throws IOException {
    stack.cluster.accept(
        ProxyControl.enable(ProxySettings.getDefaultInstance(), AcmeAccount.getDefaultInstance()));
    deploy(ROUTE);
    stack.actAs(Permissions.of(new Principal("ci", Role.DEPLOYER, List.of("shop"), List.of())));
    assertEquals(
        List.of(),
        stack.plan(request(RESTRICTED + ", init: true")).getPrediction().getPendingList());
    stack.start(request(RESTRICTED));
    stack.run(Duration.ofSeconds(10));
    assertTrue(DeployReport.isActive(stack.stored()));

    stack.cluster.accept(ProxyDeployment.update());
    stack.run(Duration.ofSeconds(1));
    assertFalse(DeployReport.isActive(stack.stored()));
  }

  @Test
  void planDeployAndRollbackNameAWiderAccess() throws IOException {
    String warning =
        "access to service shop_web widens: all client addresses are allowed at a.example.com";
    deploy(RESTRICTED);
    assertTrue(stack.plan(request(ROUTE)).getWarningsList().contains(warning));
    assertTrue(stack.start(request(ROUTE)).getWarningsList().contains(warning));
    stack.finish(Deployment.State.SUCCEEDED);

    stack.deploy(request(RESTRICTED));
    String refusal =
        assertThrows(AssertionError.class, () -> rollBack(RollbackAccess.ROLLBACK_ACCESS_REFUSE))
            .toString();
    assertTrue(refusal.contains("'swarm stack rollback --keep-access shop'"), refusal);
    assertTrue(rollBack(RollbackAccess.ROLLBACK_ACCESS_WIDEN).contains(warning));
  }

  private List<String> rollBack(RollbackAccess access) {
    var request = RollBackStackRequest.newBuilder().setStack(DeployFixture.STACK).setAccess(access);
    return stack.cluster.accept(StackRevisionControl.rollBack(request.build())).getWarningsList();
  }

  /** Returns a project whose site needs the password of one of {@code users}. */
  private DeployRequest.Builder withPasswords(String image, String... users) throws IOException {
    String file =
        """
        services:
          web:
            image: %s
            secrets: [staff]
            labels: {dev.swarm.domain: a.example.com, dev.swarm.domain.basic-auth: staff}
        secrets: {staff: {content: "%s"}}
        """
            .formatted(
                image,
                Stream.of(users)
                    .map(user -> user + ":$$2a$$04$$" + "a".repeat(53))
                    .collect(Collectors.joining("\\n")));
    return stack
        .guarded()
        .setSpec(ComposeFile.of(ComposeFixture.project(file)).toSpec(DeployFixture.STACK, false));
  }

  private Set<String> users() {
    SiteRoutes routes = SiteRoutes.of(stack.snapshot(), web().spec());
    return routes
        .options(routes.all().findAny().orElseThrow())
        .passwords()
        .orElseThrow()
        .hashes()
        .keySet();
  }

  @Test
  void failedDeployReturnsToItsImageButReadmitsNoUser() throws IOException {
    stack.deploy(withPasswords("web", "ann", "bob"));
    stack.start(withPasswords(DeployFixture.BROKEN, "ann"));
    stack.runUntil(deploy -> !DeployReport.isActive(deploy));

    assertEquals(Map.of("shop_web", "web"), stack.images());
    assertEquals(Set.of("ann"), users());
    assertEquals("shop_staff", web().spec().getTask().getContainer().getSecrets(0).getSecretName());
    assertTrue(
        stack.snapshot().secrets().stream()
            .anyMatch(secret ->
                secret.name().equals("shop_staff")
                    && !secret.data().toStringUtf8().contains("bob")));
  }

  @Test
  void rollbackThatRecreatesAnOpenServiceNeedsConsent() throws IOException {
    deploy(ROUTE);
    ComposeFile renamed =
        ComposeFile.of(
            ComposeFixture.project("services: {site: {image: web, " + RESTRICTED + "}}"));
    stack.deploy(
        stack.request().setPrune(true).setSpec(renamed.toSpec(DeployFixture.STACK, false)));
    stack.cluster.accept(ProxyDeployment.update());

    String refusal =
        assertThrows(AssertionError.class, () -> rollBack(RollbackAccess.ROLLBACK_ACCESS_REFUSE))
            .toString();
    assertTrue(refusal.contains("the checks of service shop_site no longer apply"), refusal);
  }

  @Test
  void deployProtectsAndOpensTwoServicesOfASiteTogether() throws IOException {
    for (String rule : List.of("", "dev.swarm.domain.allow: 10.0.0.0/8", "")) {
      String file =
          """
          services:
            web: {image: web, depends_on: [api], labels: {dev.swarm.domain: a.example.com, %1$s}}
            api: {image: api, labels: {dev.swarm.domain: a.example.com/api, %1$s}}
          """
              .formatted(rule);
      ComposeFile project = ComposeFile.of(ComposeFixture.project(file));
      stack.deploy(stack.request().setSpec(project.toSpec(DeployFixture.STACK, false)));
      assertEquals(!rule.isEmpty(), RouteOption.anyIn(web().spec()));
    }
  }

  @Test
  void plainLabelNeedsTheDeployersGrant() throws IOException {
    stack.actAs(Permissions.of(new Principal("ci", Role.DEPLOYER, List.of("shop"), List.of())));

    String message = stack.rejection(request(ROUTE)).orElseThrow().message();
    assertTrue(message.contains("domains=a.example.com"), message);
  }

  @Test
  void deployWarnsOfTheLabelsOfAllItsObjects() throws IOException {
    String file =
        """
        services:
          web:
            image: web
            labels: {dev.swarm.domian: a.example.com, dev.swarm.with: db, dev.swarm.task-socket: "false"}
            volumes: ["data:/data"]
            secrets: [key]
            shm_size: 128m
            deploy: {labels: {dev.swarm.conflict: db}}
        volumes: {data: {labels: {dev.swarm.volume.backups: live}}}
        networks: {default: {labels: {dev.swarm.volume.kind: single}}}
        secrets: {key: {content: a, labels: {dev.swarm.system: "true"}}}
        """;
    StackSpec spec =
        ComposeFile.of(ComposeFixture.project(file)).toSpec(DeployFixture.STACK, false);

    assertLinesMatch(
        List.of(
            "the label dev.swarm.conflict has no effect on service shop_web: did you mean"
                + " dev.swarm.conflicts?",
            ".*domian .* containers of service shop_web: did you mean dev.swarm.domain on the"
                + " service .*",
            ".*system .* shop_key: set it on the service .*",
            ".*backups .* /data of service shop_web: did you mean dev.swarm.volume.backup.",
            ".*kind .* network shop_default: set it on a volume",
            ".*with .* containers of service shop_web: set it on the service .deploy.labels.*"),
        stack.start(stack.request().setSpec(spec)).getWarningsList().stream()
            .filter(warning -> warning.startsWith("the label"))
            .sorted()
            .toList());
  }
}

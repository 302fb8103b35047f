package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeFile;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StacksTest {
  private static final DeployOptions OPTIONS = DeployOptions.defaults();
  @AutoClose private final TestCluster cluster = TestCluster.start(0, node -> new ImageEngine());
  private final FaultyChannel faults = new FaultyChannel(cluster.channel());
  private final SwarmClient client = SwarmClient.of(faults);
  private final Stacks stacks = client.stacks();

  @AfterEach
  void everyFaultWasInjected() {
    assertTrue(faults.injectedAll());
  }

  private static ServiceBuilder service(String name, String image) {
    return container(name, image)
        .spec(spec -> spec.getUpdateBuilder().setMonitor(Durations.toWire(Duration.ofMillis(1))));
  }

  private List<String> services() {
    return client.services().list().stream()
        .map(service -> service.getSpec().getAnnotations().getName())
        .sorted()
        .toList();
  }

  @Test
  void planHasValuesOnlyOnRequest() {
    StackBuilder shop =
        Specs.stack().service(Specs.container("web", "web").env("SMTP_PW", "hunter2"));
    String plan = stacks.plan("shop", shop).toString();
    assertTrue(plan.contains("SMTP_PW=(hidden)") && !plan.contains("hunter2"), plan);
    DeployOptions shown = DeployOptions.defaults().showValues().prune();
    assertTrue(stacks.plan("shop", shop, shown).toString().contains("SMTP_PW=hunter2"));
  }

  @Test
  void stackBuiltInCodeIsPlannedAndDeployedInOrder() {
    cluster.addNode("worker");
    StackBuilder shop =
        Specs.stack()
            .secret("key", new byte[] {1})
            .service(service("web", "web").secret("key"))
            .service(service("db", "db"))
            .dependsOn("web", "db", Goal.CONVERGED);

    assertEquals(2, stacks.plan("shop", shop).getServicesCount());
    assertEquals(List.of(), services());
    stacks.deploy("shop", shop).await(TIMEOUT);

    Service web = client.services().get("web");
    assertTrue(
        web.getMeta().getVersion().getIndex()
            > client
                .services()
                .rollout("db")
                .awaitRunning(TIMEOUT)
                .getFirst()
                .getMeta()
                .getVersion()
                .getIndex());
    assertEquals(
        Deployment.State.SUCCEEDED,
        stacks.latestDeploy("shop").status().getDeployment().getState());
  }

  @Test
  void timeoutOfAWaitSaysWhatTheDeployWaitsFor() {
    StackDeploy deploy = stacks.deploy("shop", Specs.stack().service(service("web", "web")));
    String message =
        assertThrows(WaitTimeoutException.class, () -> deploy.await(Duration.ofMillis(1)))
            .getMessage();
    assertTrue(String.valueOf(message).contains("service web: "), message);
  }

  @Test
  void supersededDeployFailsItsWaitAndDoesNotRollBack() {
    cluster.addNode("worker");
    stacks.deploy("shop", Specs.stack().service(service("web", "web:1"))).await(TIMEOUT);
    ServiceBuilder stuck = service("stuck", "web").constraint("node.id==none");
    StackDeploy first =
        stacks.deploy(
            "shop",
            Specs.stack().service(stuck),
            OPTIONS.rollbackOnFailure().timeout(Duration.ofHours(1)));

    stacks.deploy("shop", Specs.stack().service(service("new", "web"))).await(TIMEOUT);

    String message =
        assertThrows(RolloutFailedException.class, () -> first.await(TIMEOUT)).getMessage();
    assertTrue(String.valueOf(message).contains("superseded"), message);
    assertEquals(List.of("new", "stuck", "web"), services());
  }

  @Test
  void retryAfterALostResponseDoesNotUndoANewerDeploy() {
    faults.loseResponse(
        "Deploy",
        () ->
            cluster
                .client()
                .stacks()
                .deploy("shop", Specs.stack().service(service("web", "web:2"))));
    stacks.deploy("shop", Specs.stack().service(service("web", "web:1")));
    assertEquals(
        "web:2", client.services().get("web").getSpec().getTask().getContainer().getImage());
  }

  @Test
  void projectStartsExitedServicesAgainKeepsInactiveOnesAndIsRemoved(@TempDir Path folder)
      throws IOException {
    cluster.addNode("worker");
    ComposeFixture.write(
        folder,
        """
        == compose.yaml
        services:
          web: {image: web, network_mode: host, volumes: ["./site.conf:/site.conf"], deploy: {update_config: {monitor: 1ms}}}
          reset: {image: exit, network_mode: host, profiles: [tools]}
        == site.conf
        one
        """);
    DeployOptions options = OPTIONS.prune().resolveImage(ResolveImage.NEVER);
    ComposeFile all = ComposeFile.project(folder).profile("tools").read();
    assertTrue(stacks.plan("shop", all, options).getWarnings(0).startsWith("./site.conf: sent as"));
    stacks.deploy("shop", all, options).await(TIMEOUT);
    stacks.deploy("shop", all, options).await(TIMEOUT);
    assertEquals(1, client.tasks().ofService("shop_web").size());
    assertEquals(2, client.tasks().ofService("shop_reset").size());

    Files.writeString(folder.resolve("site.conf"), "two");
    stacks.deploy("shop", ComposeFile.project(folder).read(), options).await(TIMEOUT);
    assertEquals(2, client.tasks().ofService("shop_web").size());
    assertEquals(2, client.tasks().ofService("shop_reset").size());

    stacks.remove("shop", TIMEOUT);
    assertEquals(List.of(), services());
    assertEquals(List.of(), client.configs().list());
  }
}

package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static dev.swarm.node.client.Specs.overlay;
import static dev.swarm.node.client.Specs.stack;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.ProxySettings;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.Meta;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.UpdateClusterRequest;
import docker.swarmkit.v1.UpdateConfigRequest;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.UpdateSecretRequest;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class UnchangedWritesTest {
  @AutoClose private final TestCluster cluster = TestCluster.start(1, node -> new ImageEngine());
  private final SwarmClient client = cluster.client();
  private final Services services = client.services();
  private final String node = cluster.nodes().getFirst().id();

  private void assertNoEvent(Runnable write) {
    try (Feed<Event<Message>> events = client.events()) {
      write.run();
      var marker = client.configs().create("marker" + client.configs().list().size(), new byte[1]);
      assertEquals(new Event.Created<>(marker), events.poll(TIMEOUT).orElseThrow());
    }
  }

  private void assertRepetitionCausesNoEvent(Runnable write) {
    write.run();
    cluster.advance(Duration.ofSeconds(30));
    assertNoEvent(write);
  }

  private UpdateState updateState() {
    return services.get("web").getUpdateStatus().getState();
  }

  @Test
  void repeatedWriteOfANodeOrTheClusterCausesNoEvent() {
    assertRepetitionCausesNoEvent(() -> client.nodes().setLabel(node, "zone", "a"));
    assertRepetitionCausesNoEvent(
        () -> client.nodes().setAvailability(node, NodeSpec.Availability.DRAIN));
    assertNoEvent(() -> client.nodes().demote(node));
    assertNoEvent(() -> client.updateCluster(spec -> {}));
    assertRepetitionCausesNoEvent(() -> client.setRescheduleAfter("10m"));
    assertRepetitionCausesNoEvent(() -> client.images().setPruneAfter("48h"));
    assertRepetitionCausesNoEvent(() -> client.limitFeatureLevel(99));
    assertRepetitionCausesNoEvent(() ->
        client
            .proxy()
            .enable(ProxySettings.newBuilder().setAcmeDirectory("https://127.0.0.1:1/").build()));
  }

  @Test
  void repeatedWriteOfASecretOrConfigCausesNoEvent() {
    client.secrets().create("key", new byte[1]);
    client.configs().create("site", new byte[1]);
    services.create(container("web", "nginx").secret("key").config("site", "/site"));
    assertRepetitionCausesNoEvent(() -> client.secrets().setLabels("key", Map.of("a", "b")));
    assertRepetitionCausesNoEvent(() -> client.configs().setLabels("site", Map.of("a", "b")));
    assertRepetitionCausesNoEvent(() -> client.secrets().rotate("key", new byte[2], false));
    assertRepetitionCausesNoEvent(() -> client.configs().rotate("site", new byte[2], false));
    assertNoEvent(() -> client.configs().apply(client.configs().get("site").getSpec(), false));
    assertNoEvent(() -> services.update("web", web -> web.secret("key")));
  }

  @Test
  void repeatedDeployOrScheduleChangeCausesNoEvent() {
    for (String image : List.of("nginx:1", "nginx:2")) {
      var shop =
          stack()
              .secret("key", new byte[1])
              .network(overlay("net"))
              .service(container("web", image).secret("key"));
      assertRepetitionCausesNoEvent(() -> {
        client
            .stacks()
            .deploy("shop", shop, DeployOptions.defaults().resolveImage(ResolveImage.NEVER));
        cluster.advance(Duration.ofSeconds(10));
      });
    }
    services.create(container("job", "exit").job(1, 1).schedule(JobSchedule.cron("@daily")));
    cluster.advance(Duration.ofSeconds(1));
    assertNoEvent(() -> client.jobs().resume("job"));
    assertRepetitionCausesNoEvent(() -> client.jobs().suspend("job"));
  }

  @Test
  void unchangedSpecLeavesARunningOrCompletedUpdateAndCanariesAlone() {
    services
        .create(
            container("web", "nginx:1")
                .spec(spec -> spec.getUpdateBuilder().getMonitorBuilder().setSeconds(600)))
        .awaitRunning(TIMEOUT);
    Runnable update = () -> services.update("web", web -> web.image("nginx:2"));
    assertRepetitionCausesNoEvent(update);
    assertEquals(UpdateState.UPDATING, updateState());
    cluster.advance(Duration.ofMinutes(11));
    assertNoEvent(update);
    assertEquals(UpdateState.COMPLETED, updateState());
    assertRepetitionCausesNoEvent(
        () -> services.update("web", web -> web.image("nginx:3").canaries(1)));
  }

  @Test
  void updateAndScaleResumeAPausedUpdate() {
    services
        .create(
            container("web", "nginx:1")
                .replicas(2)
                .spec(spec ->
                    spec.getUpdateBuilder().setParallelism(1).getDelayBuilder().setSeconds(600)))
        .awaitRunning(TIMEOUT);
    services.update("web", web -> web.image("nginx:2"));
    assertRepetitionCausesNoEvent(() -> client.updates().pause("web"));
    assertNoEvent(() -> services.updateIfChanged("web", web -> web.replicas(2)));
    services.update("web", web -> {});
    assertNotEquals(UpdateState.PAUSED, updateState());
    client.updates().pause("web");
    assertRepetitionCausesNoEvent(() -> services.scale("web", 2));
    assertNotEquals(UpdateState.PAUSED, updateState());
  }

  @Test
  void unchangedWritesOfDockersClientsRaiseTheVersion() {
    var control = ControlGrpc.newBlockingStub(cluster.channel());
    var secret = client.secrets().create("key", new byte[1]);
    var config = client.configs().create("site", new byte[1]);
    var self = client.nodes().get(node);
    var swarm = client.cluster();

    assertRaised(
        secret.getMeta(),
        control
            .updateSecret(
                UpdateSecretRequest.newBuilder()
                    .setSecretId(secret.getId())
                    .setSecretVersion(secret.getMeta().getVersion())
                    .setSpec(secret.getSpec())
                    .setDockerClient(true)
                    .build())
            .getSecret()
            .getMeta());
    assertRaised(
        config.getMeta(),
        control
            .updateConfig(
                UpdateConfigRequest.newBuilder()
                    .setConfigId(config.getId())
                    .setConfigVersion(config.getMeta().getVersion())
                    .setSpec(config.getSpec())
                    .setDockerClient(true)
                    .build())
            .getConfig()
            .getMeta());
    assertRaised(
        self.getMeta(),
        control
            .updateNode(
                UpdateNodeRequest.newBuilder()
                    .setNodeId(node)
                    .setNodeVersion(self.getMeta().getVersion())
                    .setSpec(self.getSpec())
                    .setDockerClient(true)
                    .build())
            .getNode()
            .getMeta());
    assertRaised(
        swarm.getMeta(),
        control
            .updateCluster(
                UpdateClusterRequest.newBuilder()
                    .setClusterId(swarm.getId())
                    .setClusterVersion(swarm.getMeta().getVersion())
                    .setSpec(swarm.getSpec())
                    .setDockerClient(true)
                    .build())
            .getCluster()
            .getMeta());
  }

  private static void assertRaised(Meta before, Meta after) {
    assertTrue(after.getVersion().getIndex() > before.getVersion().getIndex());
    assertTrue(after.getVersion().getIndex() < Integer.MAX_VALUE, "some clients have 32 bits");
  }

  @Test
  void onlyUpdateRunsAJobAgain() {
    Service job = services.create(container("job", "exit").job(1, 1)).service();
    assertRepetitionCausesNoEvent(
        () -> services.updateIfChanged("job", same -> same.image("exit")));
    assertEquals(job.getJobStatus(), services.get("job").getJobStatus());
    assertNotEquals(
        job.getJobStatus(), services.update("job", same -> {}).service().getJobStatus());
  }

  @Test
  void unchangedWriteWithALostResponseKeepsAnotherClientsChange() {
    FaultyChannel faults = new FaultyChannel(cluster.channel());
    Nodes nodes = SwarmClient.of(faults).nodes();
    nodes.setLabel(node, "zone", "a");
    faults.loseResponse("UpdateNode", () -> {});
    assertRepetitionCausesNoEvent(() -> nodes.setLabel(node, "zone", "a"));
    faults.loseResponse("UpdateNode", () -> client.nodes().setLabel(node, "rack", "1"));
    assertEquals(
        Map.of("zone", "a", "rack", "1"),
        nodes.setLabel(node, "zone", "a").getSpec().getAnnotations().getLabelsMap());
    assertTrue(faults.injectedAll());
  }

  @Test
  void lostRequestThatKeepsTheClusterSpecIsRepeated() {
    FaultyChannel faults = new FaultyChannel(cluster.channel());
    faults.loseRequest("UpdateCluster", () -> client.setRescheduleAfter("1m"));
    assertEquals(99, SwarmClient.of(faults).limitFeatureLevel(99).getFeatureLevelMax());
    assertTrue(faults.injectedAll());
    assertThrows(InvalidRequestException.class, () -> client.limitFeatureLevel(-1));
  }
}

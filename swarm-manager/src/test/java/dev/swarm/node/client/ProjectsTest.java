package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.compose.ComposeFile;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.KeepData;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProjectsTest {
  private static final DeployOptions OPTIONS =
      DeployOptions.defaults().resolveImage(ResolveImage.NEVER);

  private final List<String> history = new CopyOnWriteArrayList<>();

  private final class RecordingEngine extends SimpleEngine {
    RecordingEngine() {
      super("container");
    }

    @Override
    protected void run(TaskContext task) throws InterruptedException {
      String name = task.task().getServiceAnnotations().getName();
      history.add(name + " reads " + new String(task.config("/conf"), StandardCharsets.UTF_8));
      task.onStop(() -> history.add(name + " stops"));
      new CountDownLatch(1).await();
    }

    @Override
    public CompletionStage<EngineOffer> describe() {
      return super.describe()
          .thenApply(offer ->
              new EngineOffer(
                  offer.platform(),
                  offer.resources(),
                  offer.engine().toBuilder().addPlugins(ProjectLabels.PLUGIN).build()));
    }
  }

  @Test
  void servicesStartAndStopInOrderAndGetEditedFiles(@TempDir Path directory) throws IOException {
    Files.writeString(
        directory.resolve("compose.yaml"),
        """
        name: shop
        x-common: &common
          image: app
          network_mode: host
          configs: [{source: conf, target: /conf}]
          deploy: {update_config: {monitor: 100ms}}
        services:
          db: *common
          app: {<<: *common, depends_on: [db]}
        configs: {conf: {file: conf}}
        """);
    Path conf = Files.writeString(directory.resolve("conf"), "1");
    ComposeFile shop = ComposeFile.project(directory).read();
    try (TestCluster cluster = TestCluster.start(1, node -> new RecordingEngine())) {
      Projects projects = cluster.client().withKeepData(KeepData.KEEP_DATA_ALL).projects();
      assertThrows(NotFoundException.class, () -> projects.stop(shop));
      projects.create(shop, OPTIONS).await(TIMEOUT);
      assertEquals(List.of(), history);

      projects.start(shop, OPTIONS, TIMEOUT);
      projects.start(shop, OPTIONS, TIMEOUT);
      Files.writeString(conf, "2");
      projects.restart(ComposeFile.project(directory).service("db").read(), OPTIONS, TIMEOUT);
      projects.stop(shop);
      assertEquals(
          List.of(
              "shop_db reads 1",
              "shop_app reads 1",
              "shop_db stops",
              "shop_db reads 2",
              "shop_app stops",
              "shop_db stops"),
          history);

      assertThrows(InvalidRequestException.class, () -> projects.forget("shop"));
      cluster.client().stacks().remove("shop", TIMEOUT);
      projects.forget("shop");
    }
  }
}

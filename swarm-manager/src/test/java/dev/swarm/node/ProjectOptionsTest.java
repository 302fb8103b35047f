package dev.swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.compose.ComposeFile;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.node.client.DeployOptions;
import dev.swarm.node.client.Stacks;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import dev.swarm.worker.engine.VolumeStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;

/** Deploys a project's directory through the Java client, to a node in this JVM. */
@EnabledForJreRange(min = JRE.JAVA_25)
class ProjectOptionsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path folder;

  private static SimpleEngine engine(VolumeStore store) {
    return new SimpleEngine("container") {
      @Override
      protected void run(TaskContext task) {}

      @Override
      public Optional<VolumeStore> volumes() {
        return Optional.of(store);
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
    };
  }

  @Test
  void replaceKeepsTheOldDataAndInPlaceOutlastsItsDeploy() throws IOException {
    Path shop =
        ComposeFixture.write(
            folder.resolve("shop"),
            """
            == compose.yaml
            services: {db: {image: db, network_mode: host, volumes: ['./data:/data']}}
            == data/rows
            local
            """);
    ComposeFile file = ComposeFile.project(shop).read();
    DeployOptions options = DeployOptions.defaults().resolveImage(ResolveImage.NEVER);
    DirectoryVolumes store = new DirectoryVolumes(folder.resolve("volumes"));
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder)) {
      SwarmNode node =
          nodes.start(
              SwarmNode.builder(nodes.dataDir("one"))
                  .listen(nodes.address("one"))
                  .engine(engine(store)));
      var _ = node.init(nodes.address("one"));
      Stacks stacks = node.client().stacks();

      stacks.deploy("copied", file, options).await(LIMIT);
      Path rows = Files.writeString(store.data("copied_dir-data").resolve("rows"), "written");
      stacks
          .deploy("copied", file, options.replace(shop.resolve("data")).forceRecreate())
          .await(LIMIT);
      assertEquals("local\n", Files.readString(rows));
      assertEquals(
          "written", Files.readString(store.data("copied_dir-data-replaced-1").resolve("rows")));

      stacks.deploy("kept", file, options.inPlace().prune()).await(LIMIT);
      stacks.deploy("kept", file, options).await(LIMIT);
      assertEquals(
          shop + "/data",
          node.client()
              .services()
              .get("kept_db")
              .getSpec()
              .getTask()
              .getContainer()
              .getMounts(0)
              .getSource());
    }
  }
}

package dev.swarm.worker.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeCondition;
import dev.swarm.host.SystemClock;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.support.ForwardingEngine;
import dev.swarm.worker.engine.support.NoEngine;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.runtime.DockerRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@Tag("root")
class NodeRuntimeTest {
  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root", disabledReason = "needs root")
  void unusablePluginDirectoryIsReportedWithARemedy(@TempDir Path data) throws IOException {
    DockerRuntime docker =
        DockerRuntime.builder(data.resolve("docker.sock"))
            .overlayNetworks(Files.createFile(data.resolve("plugins")))
            .decorator(engine ->
                new ForwardingEngine(engine) {
                  @Override
                  public CompletionStage<EngineOffer> describe() {
                    return new NoEngine("1").describe();
                  }
                })
            .build();
    try (NodeRuntime runtime =
            new NodeRuntime(data, docker.options(), List.of(), List::of, List.of());
        Engine engine =
            runtime
                .openEngines("n1", new NodeDirectory(data, new SecureRandom()), new SystemClock())
                .all()) {
      NodeCondition condition =
          NodeCondition.of(engine.describe().toCompletableFuture().join().engine()).getFirst();
      assertEquals(NodeCondition.Kind.NETWORK_FAILED, condition.kind());
      assertTrue(condition.detail().contains("restart the swarm daemon"), condition.detail());
    }
  }
}

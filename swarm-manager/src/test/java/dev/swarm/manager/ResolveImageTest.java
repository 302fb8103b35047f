package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeId;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ImagesGrpc;
import dev.swarm.v1.InspectImagesRequest;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.v1.ResolveImageRequest;
import dev.swarm.worker.Worker;
import dev.swarm.worker.engine.ImageStore;
import dev.swarm.worker.engine.support.Engines;
import dev.swarm.worker.engine.support.ForwardingEngine;
import dev.swarm.worker.engine.support.NoEngine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class ResolveImageTest {
  private static final class EchoingEngine extends ForwardingEngine implements ImageStore {
    EchoingEngine() {
      super(new NoEngine("1"));
    }

    @Override
    public Optional<ImageStore> images() {
      return Optional.of(this);
    }

    @Override
    public CompletionStage<ImageLookup> resolve(ResolveImageRequest request) {
      return CompletableFuture.completedFuture(
          ImageLookup.newBuilder()
              .setDigest(request.getImage() + request.getRegistryAuth())
              .build());
    }

    @Override
    public CompletionStage<InspectImagesResponse> inspect(InspectImagesRequest request) {
      return CompletableFuture.completedFuture(InspectImagesResponse.getDefaultInstance());
    }
  }

  @Test
  void inProcessCallReachesTheEngineOfTheManagersOwnNode() {
    try (Manager manager = Manager.inMemory()) {
      manager.ready().toCompletableFuture().join();
      var images = ImagesGrpc.newBlockingStub(manager.localChannel());
      var request = ResolveImageRequest.newBuilder().setImage("web").setRegistryAuth("e30").build();
      assertEquals(ImageLookup.getDefaultInstance(), images.resolveImage(request));
      NodeId self =
          manager.upToDate().toCompletableFuture().join().nodes().stream()
              .findFirst()
              .orElseThrow()
              .id();
      try (Worker worker =
          Worker.builder()
              .nodeId(self::value)
              .hostname("m")
              .engine(new Engines(List.of(new NoEngine("1"), new EchoingEngine())))
              .manager(() -> manager.link(self))
              .build()) {
        worker.start();
        worker.registered().toCompletableFuture().join();
        assertEquals("webe30", images.resolveImage(request).getDigest());
      }
    }
  }
}

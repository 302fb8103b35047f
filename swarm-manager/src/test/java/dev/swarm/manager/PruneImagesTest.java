package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Timestamp;
import dev.swarm.core.model.NodeId;
import dev.swarm.node.client.Images;
import dev.swarm.node.client.NotFoundException;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ImageReport;
import dev.swarm.v1.InspectImagesRequest;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.v1.NodeImage;
import dev.swarm.v1.NodeImages;
import dev.swarm.v1.RemoveImageRequest;
import dev.swarm.v1.RemoveImageResponse;
import dev.swarm.v1.ResolveImageRequest;
import dev.swarm.worker.Worker;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.engine.ImageStore;
import dev.swarm.worker.engine.support.ForwardingEngine;
import dev.swarm.worker.engine.support.NoEngine;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Cleans up images through the Java client, a real leader and a real agent. */
@Timeout(120)
final class PruneImagesTest {
  private static final long NOW = 1_000_000;

  /** Each image fills 10% of the disk. */
  private static final class Store extends ForwardingEngine implements ImageStore {
    final Map<String, NodeImage> images = new ConcurrentHashMap<>();
    final BlockingQueue<String> removed = new LinkedBlockingQueue<>();
    volatile Runnable afterRemoval = () -> {};

    Store() {
      super(new NoEngine("1"));
    }

    void add(String name, int hoursUnused) {
      images.put(
          name,
          NodeImage.newBuilder()
              .setId(name)
              .addNames(name)
              .setPulled(true)
              .setLastUsedAt(Timestamp.newBuilder().setSeconds(NOW - 3600L * hoursUnused))
              .build());
    }

    @Override
    public Optional<ImageStore> images() {
      return Optional.of(this);
    }

    @Override
    public CompletionStage<ImageLookup> resolve(ResolveImageRequest request) {
      return CompletableFuture.completedStage(ImageLookup.getDefaultInstance());
    }

    @Override
    public CompletionStage<InspectImagesResponse> inspect(InspectImagesRequest request) {
      return CompletableFuture.completedStage(InspectImagesResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<NodeImages> listImages() {
      return CompletableFuture.completedStage(
          NodeImages.newBuilder()
              .addAllImages(images.values())
              .setDiskUsedPercent(10 * images.size())
              .setNow(Timestamp.newBuilder().setSeconds(NOW))
              .build());
    }

    @Override
    public CompletionStage<RemoveImageResponse> removeImage(RemoveImageRequest request) {
      return CompletableFuture.supplyAsync(
          () -> {
            boolean existed = images.remove(request.getId()) != null;
            afterRemoval.run();
            removed.add(request.getId());
            return RemoveImageResponse.newBuilder()
                .setRemoved(existed)
                .setDiskUsedPercent(10 * images.size())
                .build();
          },
          Thread::startVirtualThread);
    }
  }

  private final Manager manager = Manager.inMemory();
  private final Store store = new Store();
  private SwarmClient swarm;
  private Worker worker;

  @BeforeEach
  void start() {
    manager.ready().toCompletableFuture().join();
    swarm = SwarmClient.of(manager.localChannel());
    NodeId id = manager.admitWorker().toCompletableFuture().join();
    worker =
        Worker.builder()
            .nodeId(id::value)
            .hostname("w")
            .engine(store)
            .manager(() -> manager.link(id))
            .build();
    worker.start();
    worker.registered().toCompletableFuture().join();
    for (int hours = 1; hours <= 4; hours++) {
      store.add("app:" + hours, hours);
    }
  }

  @AfterEach
  void stop() {
    worker.close();
    manager.close();
  }

  private void createService(String image) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(0);
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    var _ = swarm.services().create(spec.build());
  }

  private static List<String> ids(ImageReport report) {
    return report.getImagesList().stream().map(NodeImage::getId).toList();
  }

  @Test
  void pruneRemovesWhatTheDryRunListsAndNamesTheNodeWithoutAgent() {
    createService("app:3");
    assertEquals("service web", swarm.images().list().getImages(2).getKeptFor());
    assertEquals(List.of("app:4", "app:2", "app:1"), ids(swarm.images().planPrune()));
    assertEquals(4, store.images.size());

    ImageReport report = swarm.images().prune();
    assertEquals(List.of("app:4", "app:2", "app:1"), ids(report));
    assertEquals(Set.of("app:3"), store.images.keySet());
    assertTrue(
        report.getWarnings(0).endsWith("the node is not connected to the leader"),
        report::toString);
    assertEquals(0, swarm.images().onNode("w").list().getWarningsCount());
    assertThrows(NotFoundException.class, () -> swarm.images().onNode("no such").prune());
  }

  @Test
  void serviceThatIsCreatedDuringAPruneKeepsItsImage() {
    store.afterRemoval =
        () -> {
          store.afterRemoval = () -> {};
          createService("app:2");
        };
    assertEquals(List.of("app:4", "app:3", "app:1"), ids(swarm.images().prune()));
  }

  @Test
  void turningOnAPolicyStartsACleanUp() throws InterruptedException {
    Images images = swarm.images();
    assertThrows(InvalidRequestException.class, () -> images.setPruneThreshold("100"));
    assertThrows(InvalidRequestException.class, () -> images.setPruneAfter("never"));
    images.setPruneAfter("210m");
    assertEquals("app:4", store.removed.take());
    images.setPruneThreshold("30");
    assertEquals("app:3", store.removed.take());
  }
}

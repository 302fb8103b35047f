package dev.swarm.core.operation.image;

import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.ImageBlob;
import dev.swarm.v1.ImageContent;
import dev.swarm.v1.NodeImage;
import dev.swarm.v1.RemovePushedImageRequest;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PushControlTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId node = cluster.node("a");

  @BeforeEach
  void initialize() {
    cluster.historyLimit(5);
  }

  private static String digest(int version) {
    return "sha256:%064d".formatted(version);
  }

  private ServiceSpec push(int version) {
    ImageContent content =
        ImageContent.newBuilder()
            .setManifest(ImageBlob.newBuilder().setDigest(digest(version)))
            .build();

    return image(
        replicated("web", 1), cluster.accept(PushControl.store("", "web", content)).getReference());
  }

  private List<String> keptAfter(Duration time) {
    cluster.run();
    cluster.advanceTime(time);
    cluster.run();
    return PushControl.all(cluster.snapshot())
        .map(image -> image.content().getManifest().getDigest())
        .sorted()
        .toList();
  }

  @Test
  void rollbackImagesAreKeptAndOthersAreCollected() {
    ServiceId web = cluster.service(push(1));
    cluster.update(web, push(2));
    cluster.update(web, push(3));
    assertEquals(3, keptAfter(Duration.ofMinutes(9)).size());
    assertEquals(List.of(digest(2), digest(3)), keptAfter(Duration.ofDays(30)));

    cluster.apply(new Change.RemoveService(web));
    assertEquals(2, keptAfter(Duration.ofMinutes(9)).size());
    assertEquals(List.of(digest(3)), keptAfter(PushedImageCollector.INTERVAL));
    assertEquals(List.of(), keptAfter(PushedImageCollector.CURRENT_UNUSED_MAX));
    assertEquals(Plan.NOTHING, cluster.reconcileKey(new PushedImageCollector.AllImages()));
  }

  @Test
  void removedStacksImageIsRemovableAlthoughAnotherStackRunsTheSameContent() {
    ImageContent content =
        ImageContent.newBuilder().setManifest(ImageBlob.newBuilder().setDigest(digest(1))).build();
    cluster.accept(PushControl.store("pr-1", "web", content));
    String reference = cluster.accept(PushControl.store("shop", "web", content)).getReference();
    ServiceSpec.Builder web = image(replicated("shop_web", 1), reference).toBuilder();
    web.getAnnotationsBuilder().putLabels(StackLabel.KEY, "shop");
    cluster.service(web.build());
    RemovePushedImageRequest.Builder removal =
        RemovePushedImageRequest.newBuilder().setName(reference);

    cluster.accept(PushControl.remove(removal.setStack("pr-1").build()));

    var ofShop = PushControl.remove(removal.setStack("shop").build());
    String refusal = assertThrows(AssertionError.class, () -> cluster.accept(ofShop)).toString();
    assertTrue(refusal.contains("kept for service shop_web"), refusal);
    assertEquals(List.of(digest(1)), keptAfter(Duration.ofDays(2)));
  }

  @Test
  void onlyACapableNodeGetsTheTaskAndMayReadOnlyThatImage() {
    cluster.running(push(1));
    push(2);

    assertTrue(
        cluster
            .tasks()
            .getFirst()
            .status()
            .toString()
            .contains("pushed images are not supported on 1 node"));
    assertEquals(Optional.empty(), read(1, digest(1)));

    Node old = cluster.node(node);
    cluster.apply(
        new Change.PutNode(
            old.withDescription(
                old.description().toBuilder().setFeatureLevel(FeatureLevel.MINIMUM).build())));
    cluster.run();
    assertEquals(Optional.of(digest(1)), read(1, digest(1)));
    assertEquals(Optional.of(digest(1)), read(1, PushedImage.publicDigest(digest(1))));
    assertEquals(Optional.empty(), read(1, digest(2)));
    assertEquals(Optional.empty(), read(2, digest(2)));
    assertEquals(Optional.empty(), read(2, PushedImage.publicDigest(digest(2))));
  }

  private Optional<String> read(int version, String blob) {
    return PushControl.readableBlob(
        cluster.snapshot(),
        node,
        GetBlobRequest.newBuilder()
            .setImage(PushedImage.publicDigest(digest(version)))
            .setDigest(blob)
            .build());
  }

  @Test
  void aSpecKeepsTheNodesCopyWithoutNamingItsContent() {
    ServiceSpec spec = push(1);
    cluster.service(spec);
    assertFalse(spec.toString().contains(digest(1)));
    NodeImage copy =
        NodeImage.newBuilder().addNames("127.0.0.1:40000/pushed.swarm/web@" + digest(1)).build();
    assertEquals(
        "service web",
        NeededImages.NONE
            .in(cluster.snapshot())
            .judge(cluster.node(node), List.of(copy))
            .getFirst()
            .getKeptFor());
  }

  @Test
  void anImageForNoNodesPlatformIsRejected() {
    Platform.Builder platform = Platform.newBuilder().setOs("linux");
    assertEquals(
        Optional.empty(),
        PushControl.refusalOfPlatform(
            cluster.snapshot(), "web", platform.setArchitecture("amd64").build()));
    assertTrue(
        PushControl.refusalOfPlatform(
                cluster.snapshot(), "web", platform.setArchitecture("arm64").build())
            .orElseThrow()
            .message()
            .contains("it is for linux/arm64, but the nodes run linux/amd64"));
  }

  @ParameterizedTest
  @CsvSource({"5, 1", "50, 5", "1000, 10"})
  void aReserveStaysFreeForTheRaftLog(long diskGib, long reserveGib) {
    ImageSpace space = new ImageSpace(0, (reserveGib << 30) + 100, diskGib << 30);
    assertEquals(Optional.empty(), space.refusal(cluster.snapshot(), 100));
    assertTrue(space.refusal(cluster.snapshot(), 101).isPresent());
  }

  @ParameterizedTest
  @CsvSource({
    "docker.io/library/web, web:latest",
    "pushed.swarm/web:1, web:1",
    "Host:5000/a/web:1, host_5000/a/web:1"
  })
  void anyImageNameHasOnePushedName(String name, String pushed) {
    assertEquals(PushedReference.PREFIX + pushed, PushedReference.of(name));
    assertEquals(Optional.empty(), PushControl.refusal(cluster.snapshot(), "shop", name));
  }
}

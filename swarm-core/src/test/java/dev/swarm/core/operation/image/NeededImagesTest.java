package dev.swarm.core.operation.image;

import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.DeployPart;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.NodeImage;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NeededImagesTest {
  private static final String DIGEST = "sha256:" + "d".repeat(64);
  private static final String ID = "sha256:" + "1".repeat(64);
  private static final ServiceSpec WEB = replicated("web", 0);

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId node = cluster.node("a");
  private NeededImages needed = NeededImages.NONE;

  private static NodeImage.Builder pulled(String... names) {
    return NodeImage.newBuilder().setId(ID).setPulled(true).addAllNames(List.of(names));
  }

  private String keptFor(NodeImage.Builder image) {
    needed = needed.in(cluster.snapshot());
    return needed.judge(cluster.node(node), List.of(image.build())).getFirst().getKeptFor();
  }

  @Test
  void imageIsKeptUntilItLeavesThePreviousSpec() {
    ServiceId id = cluster.service(image(WEB, "app:1"));
    assertEquals("service web", keptFor(pulled("app:1")));
    cluster.update(id, image(WEB, "app:2"));
    assertEquals("previous spec of service web", keptFor(pulled("app:1")));
    cluster.update(id, image(WEB, "app:3"));
    assertEquals("", keptFor(pulled("app:1")));
  }

  @ParameterizedTest
  @CsvSource({
    "nginx, docker.io/library/nginx:latest, true",
    "app:1@DIGEST, mirror.example/app@DIGEST, true",
    "app:1@ID, other:1, true",
    "ID, other:1, true",
    "app:1@DIGEST, app:1, false",
    "app:1, r.example/app:1, false"
  })
  void referenceMatchesTheImagesOnWhichItsTaskCanStart(String spec, String name, boolean kept) {
    cluster.service(image(WEB, spec.replace("DIGEST", DIGEST).replace("ID", ID)));
    assertEquals(kept ? "service web" : "", keptFor(pulled(name.replace("DIGEST", DIGEST))));
  }

  @Test
  void mountedImageIsKept() {
    cluster.service(
        with(
            WEB,
            spec ->
                spec.getTaskBuilder()
                    .getContainerBuilder()
                    .addMountsBuilder()
                    .setType(Mount.Type.IMAGE)
                    .setSource("data:1")));
    assertEquals("service web", keptFor(pulled("data:1")));
  }

  @Test
  void stackRevisionAndRunningDeployKeepTheirImages() {
    assertEquals("", keptFor(pulled("app:1")));
    cluster.apply(
        new Change.PutStackRevision(
            StackRevision.newBuilder()
                .setStack("shop")
                .setNumber(1)
                .addServices(image(WEB, "app:1"))
                .build()));
    assertEquals("revision 1 of stack shop", keptFor(pulled("app:1")));

    StackSpec.Builder part = StackSpec.newBuilder();
    part.addServicesBuilder()
        .setSpec(image(WEB, "app:2"))
        .getImageLookupBuilder()
        .setDigest(DIGEST);
    cluster.apply(
        new Change.Put<>(
            StoredKinds.DEPLOY_PARTS, new DeployPart("p", Meta.NONE, "shop", part.build())));
    assertEquals("deploy of stack shop", keptFor(pulled("app:2")));
    assertEquals("deploy of stack shop", keptFor(pulled("app@" + DIGEST)));
  }

  @Test
  void taskThatIsOlderThanThePreviousSpecKeepsItsImage() {
    ServiceId id = cluster.running(image(replicated("web", 1), "app:1"));
    cluster.update(id, image(replicated("web", 1), "app:2"));
    cluster.update(id, image(replicated("web", 1), "app:3"));
    assertEquals("container", keptFor(pulled("app:1")));
  }

  @Test
  void foreignAndUsedImagesAreKept() {
    assertEquals("not pulled by Swarm", keptFor(pulled("app:1").setPulled(false)));
    assertEquals("container", keptFor(pulled("app:1").setInUse(true)));
  }

  @Test
  void restoredStateKeepsEveryImage() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    cluster.restore(cluster.snapshot(), new NodeId("m"));
    assertEquals("paused orchestration", keptFor(pulled("app:1")));
  }
}

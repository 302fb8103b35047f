package dev.swarm.manager;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.PushProgress;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.host.image.ImageSource;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.node.client.PushedImages;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.PushedImageInfo;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Pushes images through the Java client to one real manager, and names them in services. */
@Timeout(120)
final class PushImageTest {
  private static final String LARGE = "x".repeat(2 * PushProtocol.CHUNK_BYTES_MAX);
  private static final String REGISTRY_DIGEST = ImageArchives.digest("registry");

  private final Manager manager = Manager.inMemory();
  private SwarmClient swarm;
  private PushedImages shared;
  private ImageArchives archives;

  @BeforeEach
  void start(@TempDir Path directory) {
    archives = new ImageArchives(directory);
    LoopbackCluster.done(manager.when(state -> state.featureLevel() >= FeatureLevel.MINIMUM));
    LoopbackCluster.done(manager.ready());
    swarm = SwarmClient.of(manager.localChannel());
    shared = swarm.images().pushed();
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  private static long sentLayers(PushedImages images, ImageSource source) {
    List<PushProgress> progress = new ArrayList<>();
    images.push("web", source, progress::add);
    return progress.stream().filter(layer -> layer.state() == PushProgress.State.PUSHED).count();
  }

  private static void assertFails(String words, Executable call) {
    String message = String.valueOf(assertThrows(RuntimeException.class, call).getMessage());
    assertTrue(message.contains(words), message);
  }

  private static ServiceSpec spec(String name, String image) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    if (name.startsWith("shop_")) {
      spec.getAnnotationsBuilder().putLabels(StackLabel.KEY, "shop");
    }
    spec.getReplicatedBuilder().setReplicas(0);
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    return spec.build();
  }

  private String create(String name, String image) {
    return ControlGrpc.newBlockingStub(manager.localChannel())
        .createService(CreateServiceRequest.newBuilder().setSpec(spec(name, image)).build())
        .getWarningsList()
        .toString();
  }

  private dev.swarm.core.model.Service service(String name) {
    return manager.requests().snapshot().serviceNamed(name).orElseThrow();
  }

  private String imageOf(String name) {
    return service(name).spec().getTask().getContainer().getImage();
  }

  /** Deploys {@code web}, which a registry has too, and returns the warnings. */
  private String deploy() {
    DeployRequest.Builder request = DeployRequest.newBuilder().setStack("shop");
    request
        .getSpecBuilder()
        .addServicesBuilder()
        .setSpec(spec("shop_web", "web"))
        .getImageLookupBuilder()
        .setDigest(REGISTRY_DIGEST);
    return swarm.stacks().deploy(request.build()).response().getWarningsList().toString();
  }

  @Test
  void onlyMissingLayersTravelAndCompressionKeepsTheDigest() throws IOException {
    assertEquals(2, sentLayers(shared, archives.image(LARGE, "one", LARGE)));
    assertEquals(1, sentLayers(shared, archives.image(LARGE, "two")));
    byte[] compressed =
        ImageArchives.gzip(
            ImageArchives.tar(
                ImageArchives.config("three"),
                List.of(ImageArchives.gzip("three".getBytes(UTF_8)))));
    assertEquals(
        shared.push("web", archives.file(compressed)).getReference(),
        shared.push("web", archives.image("three")).getReference());
    assertEquals(
        List.of(true, false, false),
        shared.list().stream().map(PushedImageInfo::getCurrent).toList());
  }

  @Test
  void invalidImagesAreRejectedWithTheCause() {
    String config = ImageArchives.config("one");
    List<byte[]> other = List.of("other".getBytes(UTF_8));
    Map.of(
            "is damaged",
            ImageArchives.tar(config, other),
            "lacks layer 1",
            ImageArchives.tar(config, List.of()),
            "zstd",
            ImageArchives.tar(config, List.of(HexFormat.of().parseHex("28b52ffd"))),
            "not valid JSON",
            ImageArchives.tar("{", other),
            "rootfs twice",
            ImageArchives.tar(config.replace("}}", "},\"RootFS\":{}}"), other),
            "SHA-256 digests",
            ImageArchives.tar(config.replace("sha256:", "../"), other),
            "ends too early",
            Arrays.copyOf(ImageArchives.tar(config, other), 700),
            "lacks manifest.json",
            new byte[1024],
            "is not a tar file",
            LARGE.getBytes(UTF_8))
        .forEach((cause, archive) ->
            assertFails(cause, () -> shared.push("web", archives.file(archive))));
    assertFails("lower case", () -> shared.push("Web", archives.image("one")));
    assertEquals(List.of(), shared.list());
  }

  @Test
  void anInterruptedPushChangesNothingAndKeepsItsCompleteLayers() throws IOException {
    shared.push("web", archives.image("old"));
    List<PushedImageInfo> before = shared.list();
    ImageSource image = archives.image("base", LARGE);
    assertFails(
        "interrupted",
        () ->
            shared.push(
                "web",
                image,
                progress -> {
                  if (progress.bytes() == LARGE.length()) {
                    throw new IllegalStateException("interrupted");
                  }
                }));
    assertEquals(before, shared.list());
    assertEquals(1, sentLayers(shared, image));
  }

  @Test
  void aPushBeyondTheLimitFailsAndFreesItsSpace() throws IOException {
    swarm.images().setPushLimit("1m");
    assertFails("limit of 1 MiB", () -> shared.push("web", archives.image(LARGE.repeat(3))));
    assertEquals(1, sentLayers(shared, archives.image(LARGE)));
  }

  @Test
  void aPushNeverSilentlyReplacesARegistrysImage() throws IOException {
    create("earlier", "web");
    String pushed = shared.push("web", archives.image("one")).getReference();
    var _ = swarm.services().restart("earlier");
    assertEquals("web", imageOf("earlier"));
    assertTrue(
        create("pinned", "web:latest@" + REGISTRY_DIGEST)
            .contains("write pushed.swarm/web:latest"));
    assertEquals("web:latest@" + REGISTRY_DIGEST, imageOf("pinned"));
    assertTrue(create("plain", "web").contains(PushedReference.CHOSEN));
    assertEquals("[]", create("explicit", "pushed.swarm/web"));
    assertEquals(List.of(pushed, pushed), List.of(imageOf("plain"), imageOf("explicit")));
    assertTrue(deploy().contains("uses the registry's image"));
    assertEquals("web:latest@" + REGISTRY_DIGEST, imageOf("shop_web"));
  }

  @Test
  void aDeployTakesItsStacksNewestPushAndARepeatChangesNothing() throws IOException {
    String first = shared.inStack("shop").push("web", archives.image("one")).getReference();
    assertTrue(deploy().contains(PushedReference.CHOSEN));
    long version = service("shop_web").specVersion();
    assertEquals("[]", deploy());
    assertEquals(version, service("shop_web").specVersion());
    String second = shared.inStack("shop").push("web", archives.image("two")).getReference();
    var _ = swarm.services().restart("shop_web");
    assertEquals(first, imageOf("shop_web"));
    deploy();
    assertEquals(second, imageOf("shop_web"));
    assertFails("is kept for", () -> shared.inStack("shop").remove(first));
  }

  @Test
  void aDeployerCanNeitherReadNorShadowAnotherStacksImage() throws Exception {
    ImageSource image = archives.image("private");
    String foreign = shared.inStack("bank").push("web", image).getReference();
    CallingUser.as(new Principal("ci", Role.DEPLOYER, List.of("shop"), List.of()))
        .run(() -> {
          assertFails("all stacks share", () -> shared.push("web", image));
          assertFails(
              "may not operate stack bank", () -> shared.inStack("bank").push("web", image));
          assertFails("may not operate stack bank", () -> shared.inStack("bank").remove("web"));
          assertFails("was not pushed for stack shop", () -> create("shop_web", foreign));
          assertEquals(1, sentLayers(shared.inStack("shop"), image));
          assertEquals(0, sentLayers(shared.inStack("shop"), image));
        });
    assertEquals("[]", create("outside", "web"));
    assertEquals("web", imageOf("outside"));
  }
}

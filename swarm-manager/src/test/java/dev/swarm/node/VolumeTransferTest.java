package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.EmbeddedNodes.join;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.manager.operation.volume.ArchiveCall;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainsGrpc;
import dev.swarm.v1.ExportVolumeRequest;
import dev.swarm.v1.GetDrainStatusRequest;
import dev.swarm.v1.ImportVolumeRequest;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.VolumeMove;
import dev.swarm.v1.VolumeReference;
import dev.swarm.v1.VolumesGrpc;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.VolumeStore.Use;
import dev.swarm.worker.engine.VolumeStore.Volume;
import dev.swarm.worker.node.WorkerNode;
import docker.swarmkit.v1.NodeSpec.Availability;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** One scenario, because starting three managers and a worker takes most of the time. */
@EnabledForJreRange(min = JRE.JAVA_25)
class VolumeTransferTest {
  private static final Map<String, String> LABELS = Map.of("backup", "daily");
  private static final VolumeReference DATA = VolumeReference.newBuilder().setName("data").build();

  private final Path directory;
  private final EmbeddedNodes nodes;
  private final Map<String, DirectoryVolumes> stores = new HashMap<>();
  private final List<SwarmNode> managers = new ArrayList<>();

  /** Larger than all the flow control windows on its way. */
  private final byte[] content = new byte[9 << 20];

  VolumeTransferTest(@TempDir Path directory) {
    this.directory = directory;
    nodes = new EmbeddedNodes(directory);
    new Random(1).nextBytes(content);
  }

  @AfterEach
  void closeNodes() {
    nodes.close();
  }

  /** Its tasks log their start and their end in volume "data". */
  private SimpleEngine engine(String node) {
    DirectoryVolumes store = new DirectoryVolumes(directory.resolve(node + "-volumes"));
    stores.put(node, store);
    return new SimpleEngine("container") {
      @Override
      protected void run(TaskContext task) throws Exception {
        Use use = new Use("data", "db", true, true);
        store.create("data", LABELS);
        log("start " + node);
        store.running.add(use);
        try {
          new CountDownLatch(1).await();
        } finally {
          log("stop " + node);
          store.running.remove(use);
        }
      }

      private void log(String line) throws IOException {
        Path file = store.data("data").resolve("log");
        Files.write(file, List.of(line), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      }

      @Override
      public Optional<VolumeStore> volumes() {
        return Optional.of(store);
      }
    };
  }

  private DirectoryVolumes on(String node) {
    return Objects.requireNonNull(stores.get(node));
  }

  /** Calls through the last manager, which is a follower at first. */
  private VolumesGrpc.VolumesBlockingStub volumes() {
    return VolumesGrpc.newBlockingStub(managers.getLast().channel());
  }

  @Test
  void volumeSurvivesExportImportCancelledMoveLeaderChangeAndDrain() throws Exception {
    startCluster();
    byte[] archive = exportWithAndWithoutStopping();
    importOnlyCompleteArchivesIntoEmptyVolumes(archive);
    missingVolumeIsNotFoundOnANamedNode();
    deployerExportsOnlyItsOwnVolume();
    cancelledMoveLeavesNothingBehind();
    moveContinuesUnderANewLeader();
    drainMovesTheVolumeBackOverItsOldCopy();
    clonedDiskRaisesAConflict();
  }

  private SwarmNode startManager(String name) throws IOException {
    return nodes.start(
        SwarmNode.builder(nodes.dataDir(name))
            .hostname(name)
            .listen(nodes.address(name))
            .engine(engine(name)));
  }

  private void startCluster() throws IOException {
    SwarmNode first = startManager("m1");
    first.init(nodes.address("m1"));
    managers.add(first);
    var tokens = first.client().joinTokens();
    for (String name : List.of("m2", "m3")) {
      SwarmNode node = startManager(name);
      join(() -> node.join(tokens.manager(), nodes.address("m1")), node::status);
      await("the manager is a voter", () -> node.status().controlAvailable());
      managers.add(node);
    }
    WorkerNode worker = nodes.startWorker("w", engine("w"));
    join(() -> worker.join(tokens.worker(), nodes.address("m2")), worker::status);
    var services = first.client().withTimeout(TIMEOUT).services();
    var db =
        container("db", "postgres")
            .volume("data", "/data")
            .constraint("node.hostname!=m1")
            .constraint("node.hostname!=m3");
    first.client().nodes().setAvailability("m2", Availability.PAUSE);
    services.create(db).awaitRunning(TIMEOUT);
    first.client().nodes().setAvailability("m2", Availability.ACTIVE);
    awaitTaskOn("w");
    Files.write(on("w").data("data").resolve("table"), content);
  }

  private void awaitTaskOn(String node) {
    await("the task runs on " + node, () -> !on(node).running.isEmpty());
  }

  private ArchiveCall export(boolean stop) {
    return ArchiveCall.export(
        managers.getLast().channel(),
        ExportVolumeRequest.newBuilder()
            .setVolume(DATA)
            .setStopWriters(stop)
            .setLive(!stop)
            .build());
  }

  private byte[] exportWithAndWithoutStopping() throws IOException {
    var paused = ExportVolumeRequest.newBuilder().setVolume(DATA).build();
    assertRefused(
        () -> ArchiveCall.export(managers.getLast().channel(), paused), "cannot pause db");
    try (ArchiveCall abandoned = export(false)) {
      assertEquals(List.of("db"), abandoned.started().getWritersList());
    }
    byte[] archive;
    try (ArchiveCall call = export(true)) {
      assertEquals(List.of(), on("w").running);
      archive = call.input().readAllBytes();
    }
    awaitTaskOn("w");
    return archive;
  }

  private void importTo(String node, byte[] archive, int length) throws IOException {
    VolumeReference volume = VolumeReference.newBuilder().setName("restored").setNode(node).build();
    try (ArchiveCall call =
        ArchiveCall.importInto(
            managers.getLast().channel(),
            ImportVolumeRequest.newBuilder().setVolume(volume).build())) {
      call.upload(new ByteArrayInputStream(archive, 0, length));
    }
  }

  private void importOnlyCompleteArchivesIntoEmptyVolumes(byte[] archive) throws IOException {
    assertRefused(() -> importTo("m1", archive, archive.length / 2), "it is truncated");
    assertRefused(() -> importTo("m1", archive, 0), "it is truncated");
    assertRefused(() -> importTo("m1", content, content.length), "not a tar or tar.gz archive");
    await("the partial data is gone", () -> on("m1").list().isEmpty());
    importTo("m1", archive, archive.length);
    assertArrayEquals(content, Files.readAllBytes(on("m1").data("restored").resolve("table")));
    assertRefused(() -> importTo("m1", archive, archive.length), "has other data");
  }

  private void missingVolumeIsNotFoundOnANamedNode() {
    VolumeReference typo = VolumeReference.newBuilder().setName("dtaa").setNode("w").build();
    var move = MoveVolumeRequest.newBuilder().setVolume(typo).setDestination("m2").build();
    var export = ExportVolumeRequest.newBuilder().setVolume(typo).build();
    assertRefused(() -> volumes().moveVolume(move), "NOT_FOUND");
    assertRefused(() -> ArchiveCall.export(managers.getLast().channel(), export), "NOT_FOUND");
  }

  private static void assertRefused(Executable call, String expected) {
    String message = String.valueOf(assertThrows(StatusRuntimeException.class, call).getMessage());
    assertTrue(message.contains(expected), message);
  }

  private VolumeMove moveTo(String node) {
    return volumes()
        .moveVolume(MoveVolumeRequest.newBuilder().setVolume(DATA).setDestination(node).build());
  }

  private VolumeMove awaitEnd() {
    await("the move has ended", () -> volumes().getVolumeMove(DATA).getEnded());
    return volumes().getVolumeMove(DATA);
  }

  private void cancelledMoveLeavesNothingBehind() {
    Use standalone = new Use("data", "shell", false, false);
    on("w").running.add(standalone);
    moveTo("m2");
    assertTrue(awaitEnd().getMessage().startsWith("node w: container shell is running"));
    on("w").running.remove(standalone);

    CompletableFuture<Void> held = on("m2").hold();
    moveTo("m2");
    await("the destination is preparing", on("m2")::isHeld);
    assertEquals(VolumeMove.State.CANCELLED, volumes().cancelVolumeMove(DATA).getState());
    held.complete(null);
    await("the staging volume is gone", () -> on("m2").list().isEmpty());
    assertFalse(on("w").running.isEmpty());
  }

  private void moveContinuesUnderANewLeader() throws IOException {
    CompletableFuture<Void> held = on("m2").hold();
    moveTo("m2");
    await("the destination is preparing", on("m2")::isHeld);
    managers.getFirst().close();
    held.complete(null);

    VolumeMove move = awaitEnd();
    assertEquals(VolumeMove.State.DONE, move.getState(), move::toString);
    assertTrue(move.getSentBytes() >= content.length, move::toString);
    awaitTaskOn("m2");
    assertArrayEquals(content, Files.readAllBytes(on("m2").data("data").resolve("table")));
    assertEquals(
        List.of("start w", "stop w", "start w", "stop w", "start m2"),
        Files.readAllLines(on("m2").data("data").resolve("log")));
    await("only the volume is left", () -> on("m2").list().size() == 1);
    assertEquals(List.of(LABELS), on("m2").list().stream().map(Volume::labels).toList());
  }

  private void drainMovesTheVolumeBackOverItsOldCopy() throws IOException {
    assertEquals(
        List.of("m2 CURRENT true", "w LEFT_BEHIND false"),
        volumes()
            .listVolumes(ListVolumesRequest.newBuilder().setName("data").build())
            .getCopiesList()
            .stream()
            .map(copy -> copy.getNodeName() + " " + copy.getState() + " " + copy.getInUse())
            .toList());
    var drains = DrainsGrpc.newBlockingStub(managers.getLast().channel());
    String node = managers.get(1).id();
    drains.drainNode(DrainNodeRequest.newBuilder().setNodeId(node).setMoveVolumes(true).build());
    var status = GetDrainStatusRequest.newBuilder().setNodeId(node).build();
    await("the drain is complete", () -> drains.getDrainStatus(status).getComplete());
    awaitTaskOn("w");
    assertTrue(awaitEnd().getSentBytes() < content.length / 10, "the old copy was not reused");
    assertArrayEquals(content, Files.readAllBytes(on("w").data("data").resolve("table")));

    try (ArchiveCall call = export(true)) {
      volumes().cancelVolumeMove(DATA);
      awaitTaskOn("w");
      assertThrows(
          IOException.class, () -> call.input().transferTo(OutputStream.nullOutputStream()));
    }
  }

  private void clonedDiskRaisesAConflict() throws IOException {
    SimpleEngine engine = engine("clone");
    on("clone").create("data", LABELS);
    Path image = on("w").data("data").resolve("..").normalize();
    Instant written = Instant.parse("2020-01-02T03:04:05Z");
    try (Stream<Path> files = Files.walk(image)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = on("clone").data("data").resolveSibling(image.relativize(file));
        Files.setLastModifiedTime(Files.copy(file, copy), FileTime.from(written));
      }
    }
    Files.setLastModifiedTime(on("clone").data("data"), FileTime.from(written));
    List<Use> writers = List.copyOf(on("w").running);

    var client = managers.getLast().client();
    WorkerNode clone = nodes.startWorker("clone", engine);
    join(() -> clone.join(client.joinTokens().worker(), nodes.address("m3")), clone::status);

    String expected = "node w (being written now) and node clone (last written " + written;
    await(
        "health names both copies",
        () -> managers.getLast().health().problems().toString().contains(expected));
    assertEquals(writers, on("w").running);
  }

  private void deployerExportsOnlyItsOwnVolume() throws Exception {
    on("w").create("shop_data", Map.of());
    Files.write(on("w").data("shop_data").resolve("table"), content);

    var deployer = CallingUser.as(new Principal("ci", Role.DEPLOYER, List.of("shop"), List.of()));
    var own =
        ExportVolumeRequest.newBuilder().setVolume(DATA.toBuilder().setName("shop_data")).build();
    try (ArchiveCall call =
        deployer.call(() -> ArchiveCall.export(managers.getLast().channel(), own))) {
      assertTrue(call.input().readAllBytes().length > content.length);
    }
    assertRefused(() -> deployer.call(() -> export(false)), "may not export volume data");
  }
}

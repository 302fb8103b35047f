package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.json.ClusterVolumeJsonMappings;
import dev.swarm.node.client.ClusterVolumes;
import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.RemoveVolumeRequest;
import docker.swarmkit.v1.Volume;
import docker.swarmkit.v1.VolumePublishStatus;
import docker.swarmkit.v1.VolumeSpec.VolumeAvailability;
import io.grpc.Status;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests Docker's volume routes and the Java client against a fake leader and engine. */
@Timeout(60)
class ClusterVolumeRoutesTest {
  private static final String ID = "abcdefghijklmnopqrstuvwxy";
  private static final Volume DATA =
      Volume.newBuilder()
          .setId(ID)
          .setSpec(Specs.clusterVolume("data", "disks").label("team", "a").build())
          .build();

  private ApiServerFixture api;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    api = new ApiServerFixture(directory);
    api.leader.clusterVolumes.put(ID, DATA);
  }

  @AfterEach
  void stop() throws IOException {
    api.close();
  }

  /** Sends a request, for which the engine gets one call for each status. */
  private String exchange(String request, int... engineStatuses) throws Exception {
    try (SocketChannel client = api.send(request + " HTTP/1.1\nHost: x\nConnection: close")) {
      for (int status : engineStatuses) {
        try (FakeEngine.Call call = api.engine.next()) {
          call.write(
              "HTTP/1.1 %d Engine\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}"
                  .formatted(status));
        }
      }
      return FakeEngine.readAll(client);
    }
  }

  @Test
  void aListHasBothKindsAndFiltersTheClusterVolumes() throws IOException {
    api.engine.reply("/volumes", "{\"Volumes\":[{\"Name\":\"plain\"}],\"Warnings\":null}");
    String all = api.client.get("/volumes").text();
    assertTrue(all.contains("plain") && all.contains(ID), all);
    assertFalse(api.client.get("/volumes?cluster=1").text().contains("plain"));
    for (String filter : List.of("label%22:[%22team=b", "dangling%22:[%221", "name%22:[%22x")) {
      String listed = api.client.get("/volumes?filters=%7B%22" + filter + "%22]%7D").text();
      assertTrue(listed.contains("plain") && !listed.contains(ID), listed);
    }
  }

  @Test
  void aRemovalReachesTheClusterVolumeOnlyIfTheEngineLacksTheName() throws Exception {
    assertTrue(exchange("DELETE /volumes/data?force=1", 200, 200).contains("200 Engine"));
    assertTrue(exchange("DELETE /volumes/data", 500, 500).contains("500 Engine"));
    assertTrue(exchange("DELETE /volumes/abc", 404, 404).contains("404 Engine"));
    assertEquals(List.of(DATA), List.copyOf(api.leader.clusterVolumes.values()));

    assertTrue(exchange("DELETE /volumes/data", 404).startsWith("HTTP/1.1 204"));
    assertEquals(ID, api.leader.last(RemoveVolumeRequest.class).getVolumeId());
  }

  @Test
  void theEngineAnswersWithoutALeader() throws Exception {
    api.leader.listsVolumes = Status.DEADLINE_EXCEEDED;
    assertTrue(exchange("GET /volumes/absent", 404, 404).contains("404 Engine"));
    assertTrue(exchange("GET /volumes", 200).contains("cannot list cluster volumes"));
    assertEquals(503, api.client.get("/volumes/data?cluster=1").status());
    assertTrue(exchange("DELETE /volumes/data?force=1", 404).startsWith("HTTP/1.1 503"));
  }

  @Test
  void theJsonHasDockersNamesAndTheExtensions() {
    Volume.Builder volume = DATA.toBuilder().setPendingDelete(true).setError("failed");
    volume.getMetaBuilder().getVersionBuilder().setIndex(3);
    volume
        .addPublishStatusBuilder()
        .setState(VolumePublishStatus.State.PENDING_UNPUBLISH)
        .setMessage("busy");
    var json = ClusterVolumeJsonMappings.VOLUME.write(volume.build());
    assertEquals(
        "[{\"State\":\"pending-controller-unpublish\",\"Message\":\"busy\"}]",
        json.at("/ClusterVolume/PublishStatus").toString());
    assertEquals(
        volume.clearMeta().build(),
        ClusterVolumeJsonMappings.read(json).toBuilder().clearMeta().build());
  }

  @Test
  void theJavaClientWaitsForTheDriver() {
    Duration limit = Duration.ofSeconds(30);
    ClusterVolumes volumes = SwarmClient.of(api.leader::channel).clusterVolumes();
    var logs = Specs.clusterVolume("logs", "disks");
    assertTrue(volumes.create(logs, limit).hasVolumeInfo());
    var refused = Specs.clusterVolume("big", "disks").option("refuse", "quota exceeded");
    String error =
        assertThrows(SwarmException.class, () -> volumes.create(refused, limit)).toString();
    assertTrue(error.contains("quota exceeded"), error);

    assertEquals(
        VolumeAvailability.DRAIN,
        volumes.setAvailability("logs", VolumeAvailability.DRAIN).getSpec().getAvailability());
    volumes.remove("logs", limit);
    volumes.forget("big");
    assertTrue(api.leader.last(RemoveVolumeRequest.class).getForce());
    assertEquals(List.of(DATA), volumes.list());
  }
}

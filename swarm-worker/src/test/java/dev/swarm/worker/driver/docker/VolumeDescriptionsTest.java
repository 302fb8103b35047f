package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import docker.swarmkit.v1.VolumeDescription;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class VolumeDescriptionsTest {
  private static final String REPLY =
      """
      {"Volumes": [
        {"Name": "plain", "Driver": "local", "Options": null},
        {"Name": "share", "Driver": "local",
         "Options": {"type": "cifs", "device": "//files/share", "o": "addr=files,password=hunter2"}},
        {"Name": "block", "Driver": "ceph:latest", "Options": {"key": "hunter2"}}]}
      """;

  @Test
  void sharedVolumesAreDescribedWithoutTheirSecrets() throws IOException {
    List<VolumeDescription> volumes = VolumeDescriptions.of(EngineApi.JSON.readTree(REPLY));
    assertEquals(
        List.of("block", "share"), volumes.stream().map(VolumeDescription::getName).toList());
    assertFalse(volumes.toString().contains("hunter2"));
  }

  @Test
  void localVolumeWithADeviceIsDescribedAfterTheSharedOnes() throws IOException {
    String reply = REPLY.replace("null", "{\"type\": \"ext4\", \"device\": \"/dev/sdb\"}");
    assertEquals(
        List.of("block", "share", "plain"),
        VolumeDescriptions.of(EngineApi.JSON.readTree(reply)).stream()
            .map(VolumeDescription::getName)
            .toList());
  }

  @Test
  void failedOrUnansweredListingGivesTheLastKnownVolumes() throws IOException {
    Queue<CompletableFuture<JsonNode>> replies = new ArrayDeque<>();
    replies.add(CompletableFuture.completedFuture(EngineApi.JSON.readTree(REPLY)));
    replies.add(CompletableFuture.failedFuture(new IOException("plugin not found")));
    replies.add(new CompletableFuture<>());
    VolumeDescriptions descriptions = new VolumeDescriptions(replies::remove);
    for (int i = 0; i < 3; i++) {
      assertEquals(2, descriptions.get().size());
    }
  }

  @Test
  void onlyVolumesThatAreBoundInsideASharedMountAreReportedAsShared() throws IOException {
    JsonNode reply =
        EngineApi.JSON.readTree(
            """
            {"Volumes": [
              {"Name": "far", "Driver": "local", "Options": {"o": "bind", "device": "/mnt/nfs/a"}},
              {"Name": "near", "Driver": "local", "Options": {"o": "bind", "device": "/srv/a"}}]}
            """);
    var descriptions = new VolumeDescriptions(() -> CompletableFuture.completedFuture(reply));
    assertEquals(List.of(), descriptions.get());
    assertEquals(List.of("far"), descriptions.boundTo(Map.of("/mnt/nfs", true)));
  }
}

package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.manager.LoopbackCluster.Machine;
import dev.swarm.node.client.PushedImages;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeRole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that real managers copy, repair and delete the blobs of pushed images. */
@Timeout(300)
final class ImageReplicationTest {
  @TempDir Path directory;

  private static Path blob(Machine manager, String layer) {
    return manager
        .home
        .resolve("images")
        .resolve(ImageArchives.digest(layer).replace("sha256:", ""));
  }

  private static PushedImages images(Machine manager) {
    return SwarmClient.of(manager.running().localChannel()).images().pushed();
  }

  @Test
  void anAcknowledgedImageSurvivesChangesOfTheManagers() throws Exception {
    ImageArchives archives = new ImageArchives(directory);
    try (LoopbackCluster swarm = new LoopbackCluster(directory)) {
      Machine first = swarm.bootstrap("m1");
      Machine second = swarm.join("m2");
      Machine third = swarm.join("m3");
      swarm.promote(second);
      swarm.awaitState(state -> state.featureLevel() >= FeatureLevel.MINIMUM);
      assertEquals(List.of(), images(first).list());
      assertFalse(Files.exists(first.home.resolve("images")));

      // A push fails if no majority can store it.
      Machine follower = swarm.leading().equals(first) ? second : first;
      Path obstacle = Files.createFile(follower.home.resolve("images"));
      assertThrows(
          InvalidRequestException.class, () -> images(first).push("web", archives.image("one")));
      assertEquals(List.of(), images(first).list());
      Files.delete(obstacle);
      images(follower).push("web", archives.image("one"));
      assertTrue(Files.exists(blob(first, "one")) && Files.exists(blob(second, "one")));

      // A new manager copies the image, and the leader replaces its damaged copy.
      Path damaged = blob(swarm.leading(), "one");
      Files.setLastModifiedTime(Files.writeString(damaged, "eno"), FileTime.fromMillis(0));
      swarm.promote(third);
      LoopbackCluster.until(() ->
          Files.exists(blob(third, "one")) && images(third).list().getFirst().getCopies() == 3);
      assertEquals("one", Files.readString(damaged));

      // A push continues with the next leader.
      Machine leader = swarm.leading();
      Machine survivor = leader.equals(third) ? second : third;
      images(survivor)
          .push(
              "web",
              archives.image("two"),
              progress -> leader.manager.ifPresent(manager -> swarm.stop(leader)));
      swarm.start(leader);
      LoopbackCluster.until(() -> Files.exists(blob(leader, "two")));

      swarm.demote(leader);
      assertEquals(2, images(survivor).remove("web").size());
      LoopbackCluster.until(() ->
          Stream.of(first, second, third).noneMatch(manager -> Files.exists(blob(manager, "two"))));
    }
  }

  @Test
  void healthReportsAServiceWhoseImageNoManagerHas() throws Exception {
    try (LoopbackCluster swarm = new LoopbackCluster(directory)) {
      Machine only = swarm.bootstrap("m1");
      swarm.awaitState(state -> state.featureLevel() >= FeatureLevel.MINIMUM);
      var archive = new ImageArchives(directory).image("one");
      images(only).push("web", archive);
      CreateServiceRequest.Builder web = CreateServiceRequest.newBuilder();
      web.getSpecBuilder().getAnnotationsBuilder().setName("web");
      web.getSpecBuilder().getReplicatedBuilder().setReplicas(0);
      web.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("pushed.swarm/web");
      var _ = ControlGrpc.newBlockingStub(only.running().localChannel()).createService(web.build());
      assertFalse(reportsMissingImage(only));

      // A restore brings back the image's record without its layers.
      swarm.stop(only);
      Files.delete(blob(only, "one"));
      swarm.start(only);
      LoopbackCluster.until(() -> reportsMissingImage(only));

      images(only).push("web", archive);
      assertFalse(reportsMissingImage(only));
    }
  }

  private static boolean reportsMissingImage(Machine manager) {
    return manager.running().diagnose().toCompletableFuture().join().problems().stream()
        .anyMatch(ProblemKind.IMAGE_MISSING::matches);
  }

  @Test
  void aManagerWithTheOnlyCopyStaysUntilAnotherHasCopiedIt() throws Exception {
    try (LoopbackCluster swarm = new LoopbackCluster(directory)) {
      Machine first = swarm.bootstrap("m1");
      Machine second = swarm.join("m2");
      swarm.awaitState(state -> state.featureLevel() >= FeatureLevel.MINIMUM);
      images(first).push("web", new ImageArchives(directory).image("one"));
      SwarmClient.of(first.running().localChannel()).images().setPushLimit("1");
      swarm.promote(second);
      var node = swarm.node(first);
      swarm.commit(
          new dev.swarm.core.store.Change.PutNode(
              node.withSpec(node.spec().toBuilder().setDesiredRole(NodeRole.WORKER).build())));
      LoopbackCluster.until(() -> second.running().leads());

      SwarmClient.of(second.running().localChannel()).images().setPushLimit("off");
      swarm.awaitState(
          state -> state.nodes().find(first.id()).orElseThrow().role() == NodeRole.WORKER);
      assertEquals("one", Files.readString(blob(second, "one")));
    }
  }
}

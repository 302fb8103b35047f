package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.agent.task.AssignmentSet;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.docker.FakeDocker.Request;
import dev.swarm.worker.driver.secret.SecretFiles;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AttachmentEngineTest {
  private static final String HOLDER =
      """
      [{"Id": "c1", "NetworkSettings": {"Networks": {"x": {"IPAMConfig": {"IPv4Address": "10.0.1.5"}}}}}]
      """;

  @TempDir Path directory;
  private FakeDocker docker;
  private DockerEngine tasks;
  private AttachmentEngine attachments;

  @BeforeEach
  void start() throws IOException {
    docker = new FakeDocker(directory);
    docker.answer = this::answer;
    SecretFiles secrets = new SecretFiles(directory.resolve("secrets"));
    tasks =
        new DockerEngine(
            docker.address(), () -> "n1", secrets, new VirtualTime(), true, Optional.empty());
    attachments = tasks.attachments(Optional.empty());
  }

  @AfterEach
  void stop() throws IOException {
    attachments.close();
    tasks.close();
    docker.close();
  }

  private Optional<Reply> answer(Request request) {
    if (request.is("GET", "/networks")) {
      return Optional.of(Reply.ok("[{\"Id\":\"b1\",\"Name\":\"x\"}]"));
    }
    return Optional.of(request.is("DELETE", "/") ? new Reply(204, "") : Reply.ok("[]"));
  }

  private static Task attachment() {
    Task.Builder task = Task.newBuilder().setId("t1").setNodeId("n1");
    task.getSpecBuilder().getAttachmentBuilder().setContainerId("c1");
    var attachment = task.addNetworksBuilder().addAddresses("10.0.1.5/24");
    attachment
        .getNetworkBuilder()
        .setId("nx")
        .getSpecBuilder()
        .getAnnotationsBuilder()
        .setName("x");
    attachment.getNetworkBuilder().getDriverStateBuilder().setName("overlay");
    return task.build();
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private List<String> removedNetworks() {
    return docker.requests.stream()
        .filter(request -> request.is("DELETE", "/networks/"))
        .map(Request::target)
        .toList();
  }

  @Test
  void overlayNetworkCreatedUnderEarlierNodeIdIsNotReused() {
    String former =
        "[{\"Name\":\"x\",\"Driver\":\"swarm\",\"Labels\":{\"dev.swarm.node.id\":\"n0\"}}]";
    docker.answer =
        request -> Optional.of(Reply.ok(request.is("GET", "/networks") ? former : "[]"));

    var _ = done(attachments.prepare(attachment(), AssignmentSet.EMPTY));

    assertEquals("x-nx", done(attachments.place("t1")).network());
  }

  @Test
  void networkIsKeptWhileAttachmentReservesIt() {
    var _ = done(attachments.prepare(attachment(), AssignmentSet.EMPTY));
    var _ = tasks.remove("another").toCompletableFuture().join();
    assertEquals(List.of(), removedNetworks());
    var _ = attachments.remove("t1").toCompletableFuture().join();
    assertEquals(List.of("/networks/b1"), removedNetworks());
  }

  @Test
  void delayedEmptyContainerListDoesNotReleaseAttachmentInUse() {
    var asked = new CompletableFuture<Boolean>();
    var late = new CompletableFuture<Reply>();
    docker.answer =
        request -> {
          if (!request.is("GET", "/containers/json")) {
            return answer(request);
          }
          return Optional.of(asked.complete(true) ? late.join() : Reply.ok(HOLDER));
        };
    CompletableFuture<?> over = attachments.await(attachment()).toCompletableFuture();
    asked.join();
    lookAgain(over);
    late.complete(Reply.ok("[]"));
    lookAgain(over);
    assertFalse(over.isDone(), "its address would be given to another");

    docker.answer = this::answer;
    var _ = done(attachments.await(attachment()));
  }

  private static Task bridgeAttachment(String id) {
    Task.Builder task = attachment().toBuilder().setId(id);
    task.getNetworksBuilder(0)
        .clearAddresses()
        .getNetworkBuilder()
        .getDriverStateBuilder()
        .setName("bridge");
    return task.build();
  }

  private void listContainers(String list) {
    docker.answer =
        request ->
            request.is("GET", "/containers/json") ? Optional.of(Reply.ok(list)) : answer(request);
  }

  @Test
  void stoppingABridgeAttachmentDisconnectsNoContainer() {
    listContainers("[{\"Id\": \"c2\", \"NetworkSettings\": {\"Networks\": {\"x\": {}}}}]");
    var _ = done(attachments.stop(bridgeAttachment("t1")));
    assertFalse(docker.requests.stream().anyMatch(request -> request.is("POST", "/networks/")));
  }

  @Test
  void oneContainerKeepsOnlyOneBridgeAttachment() {
    listContainers(HOLDER);
    CompletableFuture<?> first = attachments.await(bridgeAttachment("t1")).toCompletableFuture();
    CompletableFuture<?> second = attachments.await(bridgeAttachment("t2")).toCompletableFuture();
    attachments.expire("t1");
    attachments.expire("t2");
    second.join();
    assertFalse(first.isDone());

    listContainers("[{\"Id\": \"c2\", \"Labels\": {\"com.docker.swarm.task.id\": \"web\"}}]");
    var _ = done(attachments.await(bridgeAttachment("t1")));
  }

  /** Triggers enough further checks that earlier replies have been processed. */
  private void lookAgain(CompletableFuture<?> over) {
    var answer = docker.answer;
    for (int i = 0; i < 20; i++) {
      var listed = new CompletableFuture<Boolean>();
      docker.answer =
          request -> {
            if (request.is("GET", "/containers/json")) {
              listed.complete(true);
            }
            return answer.apply(request);
          };
      var _ = attachments.await(attachment());
      CompletableFuture.anyOf(listed, over).join();
    }
    docker.answer = answer;
  }
}

package dev.swarm.manager.dispatcher;

import static dev.swarm.manager.dispatcher.DispatcherFixture.SOON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.store.Change;
import dev.swarm.manager.operation.image.ClusterImages;
import dev.swarm.manager.operation.image.ImagesService;
import dev.swarm.manager.operation.image.OutdatedImages;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.v1.AgentAnswer;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.v1.LocalImage;
import dev.swarm.v1.ResolveImageRequest;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Tests {@link ImagesService} and {@link OutdatedImages} with scripted agents. */
final class ImageRequestsTest {
  private static final ImageLookup NOTHING = ImageLookup.getDefaultInstance();

  private final DispatcherFixture manager = new DispatcherFixture();
  private final Agent a = new Agent("a");
  private final Agent b = new Agent("b");

  private final class Agent implements StreamReceiver<SessionMessage> {
    final NodeId node;
    final List<SessionMessage> requests = new ArrayList<>();

    Agent(String name) {
      node = manager.node(name);
      SessionRequest.Builder request = SessionRequest.newBuilder().setAcceptsRequests(true);
      request
          .getDescriptionBuilder()
          .setHostname(name)
          .setFeatureLevel(FeatureLevel.MINIMUM)
          .getEngineBuilder()
          .addPluginsBuilder()
          .setType(Node.RUNTIME_PLUGIN)
          .setName("container");
      manager.dispatcher.session(node, "127.0.0.1", NodeId.NONE, request.build(), this);
      manager.time.pass(SOON);
    }

    @Override
    public void next(SessionMessage message) {
      if (message.hasRequest()) {
        requests.add(message);
      }
    }

    @Override
    public void closed(String cause) {}

    void answer(Message payload) {
      AgentAnswer.Builder answer =
          AgentAnswer.newBuilder()
              .setSessionId(requests.getLast().getSessionId())
              .setRequestId(requests.getLast().getRequest().getId())
              .setPayload(payload.toByteString());
      var _ = manager.dispatcher.requests().answer(node, answer.build());
      manager.time.pass(SOON);
    }
  }

  @Test
  void onlyTheCallersAgentIsAskedAndItsErrorIsShortened() {
    CompletableFuture<ImageLookup> lookup = resolve(b.node, "web:1");
    b.answer(ImageLookup.newBuilder().setError("denied\n".repeat(1000)).build());
    String error = lookup.resultNow().getError();
    assertTrue(error.startsWith("denied") && error.length() <= 500, error);
    assertEquals(List.of(), a.requests);
  }

  @Test
  void callerWithoutAgentOrImageWithDigestGetsAnEmptyLookup() {
    assertEquals(NOTHING, resolve(manager.node("alone"), "web:1").resultNow());
    assertEquals(NOTHING, resolve(a.node, "web@sha256:" + "0".repeat(64)).resultNow());
    assertEquals(List.of(), a.requests);
  }

  @Test
  void unresponsiveOrDisconnectedAgentIsAnError() {
    CompletableFuture<ImageLookup> lookup = resolve(a.node, "web:1");
    manager.time.pass(Duration.ofMillis(8500));
    assertTrue(!lookup.resultNow().getError().isEmpty());
    manager.time.pass(Duration.ofMinutes(1));
    assertEquals(
        "the node is not connected to the leader", resolve(a.node, "web:1").resultNow().getError());
  }

  @Test
  void unresponsiveNodeDoesNotHideTheWarningOfAnother() {
    var id = manager.service("web", 2, 0);
    manager.time.pass(Duration.ofMillis(500));
    InspectImagesResponse.Builder answer =
        InspectImagesResponse.newBuilder()
            .putTags("nginx", LocalImage.newBuilder().setId("new").build());
    for (Task task : manager.snapshot().tasks().stream().toList()) {
      manager.commit(
          Change.AdvanceTask.report(
              task.id(), TaskStatus.of(TaskState.RUNNING, manager.time.now(), "started")));
      answer.putTasks(task.id().value(), LocalImage.newBuilder().setId("old").build());
    }
    List<Service> services = List.of(manager.snapshot().services().find(id).orElseThrow());
    var warnings =
        new OutdatedImages(manager.dispatcher.requests(), Runnable::run)
            .warnings(manager.snapshot(), services)
            .toCompletableFuture();
    manager.time.pass(SOON);
    a.answer(answer.build());
    manager.time.pass(Duration.ofMillis(1800));
    assertEquals(List.of(1, 1), List.of(a.requests.size(), b.requests.size()));
    assertTrue(warnings.resultNow().getFirst().startsWith("service web: 1 task runs an older"));
  }

  @Test
  void stoppedExecutorGivesNoWarningsInsteadOfAFailure() {
    var images =
        new OutdatedImages(
            manager.dispatcher.requests(),
            work -> {
              throw new RejectedExecutionException();
            });
    assertEquals(
        List.of(),
        images.warnings(manager.snapshot(), List.of()).toCompletableFuture().resultNow());
  }

  private CompletableFuture<ImageLookup> resolve(NodeId node, String image) {
    CompletableFuture<ImageLookup> lookup = new CompletableFuture<>();
    StreamObserver<ImageLookup> observer =
        new StreamObserver<>() {
          @Override
          public void onNext(ImageLookup value) {
            lookup.complete(value);
          }

          @Override
          public void onError(Throwable error) {
            lookup.completeExceptionally(error);
          }

          @Override
          public void onCompleted() {}
        };
    var identity = new PeerIdentity("cluster", NodeRole.MANAGER, node.value());
    ImagesService service =
        new ImagesService(
            manager.dispatcher.requests(),
            manager::snapshot,
            new ClusterImages(
                manager.control, manager.dispatcher.requests(), manager.time, Runnable::run));
    Context.current()
        .withValue(
            Caller.KEY, new Caller.Node(new PeerCertificate(identity, "1"), NodeRole.MANAGER))
        .run(() ->
            service.resolveImage(
                ResolveImageRequest.newBuilder().setImage(image).build(), observer));
    manager.time.pass(SOON);
    return lookup;
  }
}

package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.UpdateReader;
import dev.swarm.core.network.view.ViewChange;
import dev.swarm.testing.TestSuite;
import dev.swarm.v1.AppliedRequest;
import dev.swarm.v1.FollowRequest;
import dev.swarm.v1.NodeUpdate;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Simulates a node that runs the Swarm daemon, and asserts that its updates are consistent and in
 * order.
 */
final class FakeNodeUpdateReceiver implements StreamReceiver<NodeUpdate> {
  final NodeId node;
  private final DispatcherFixture fixture;
  private final String addr;
  private UpdateReader reader = new UpdateReader();
  private Optional<FakeAgent> agent = Optional.empty();
  private Dispatcher.Following stream = NONE;
  String session = "";
  NetworkView view = NetworkView.EMPTY;
  final Set<String> withdrawn = new TreeSet<>();
  final List<NodeUpdate> messages = new ArrayList<>();
  boolean busy;
  boolean follows = true;

  /** Takes effect with the next stream. False stands for release 0.3.0 or older. */
  boolean readsPacked = true;

  String closed = "";

  private boolean checksEachUpdate = true;

  private static final Dispatcher.Following NONE =
      new Dispatcher.Following() {
        @Override
        public void resume() {}

        @Override
        public void cancel() {}
      };

  FakeNodeUpdateReceiver(DispatcherFixture fixture, NodeId node, String addr) {
    this.fixture = fixture;
    this.node = node;
    this.addr = addr;
  }

  /**
   * Connects one node of a large cluster. A comparison of its view takes time in proportion to the
   * cluster's size, so by default only every tenth node compares after each update.
   */
  static FakeNodeUpdateReceiver oneOfMany(DispatcherFixture fixture, int number) {
    var receiver =
        new FakeNodeUpdateReceiver(fixture, fixture.node("n" + number), "192.0.2." + number);
    receiver.checksEachUpdate = TestSuite.FULL || number % 10 == 1;
    return receiver.connect();
  }

  static NodeDescription description() {
    NodeDescription.Builder description = NodeDescription.newBuilder();
    description
        .getEngineBuilder()
        .addPluginsBuilder()
        .setType(Node.NETWORK_PLUGIN)
        .setName(Node.OVERLAY_AS_TOLD);
    description
        .getEngineBuilder()
        .addPluginsBuilder()
        .setType(Node.RUNTIME_PLUGIN)
        .setName("container");
    return description.build();
  }

  FakeNodeUpdateReceiver connect() {
    SessionRequest.Builder request = SessionRequest.newBuilder().setDescription(description());
    Cancellable _ =
        fixture.dispatcher.session(
            node,
            addr,
            request.build(),
            new StreamReceiver<SessionMessage>() {
              @Override
              public void next(SessionMessage message) {
                session = message.getSessionId();
              }

              @Override
              public void closed(String cause) {}
            });
    fixture.time.pass(DispatcherFixture.SOON);
    follow();
    return this;
  }

  /** Reopens the stream, which resends the full state. */
  void follow() {
    stream.cancel();
    reader = new UpdateReader();
    agent = Optional.empty();
    closed = "";
    view = NetworkView.EMPTY;
    stream =
        fixture.dispatcher.follow(
            node,
            FollowRequest.newBuilder()
                .setSessionId(session)
                .setAcceptsPackedEndpoints(readsPacked)
                .build(),
            this);
    fixture.time.pass(DispatcherFixture.SOON);
  }

  void busy(boolean now) {
    busy = now;
    if (!busy) {
      stream.resume();
      fixture.time.pass(DispatcherFixture.SOON);
    }
  }

  void stop() {
    stream.cancel();
    fixture.time.pass(DispatcherFixture.SOON);
  }

  @Override
  public boolean isReady() {
    return !busy;
  }

  @Override
  public void next(NodeUpdate message) {
    assertTrue(!busy, "it has no room");
    messages.add(message);
    assertTrue(
        readsPacked
            || message.getNetworks().getPiecesList().stream()
                .allMatch(piece -> piece.getPackedEndpoints().isEmpty()),
        "it cannot read packed endpoints");
    switch (message.getUpdateCase()) {
      case NETWORKS -> reader.take(message.getNetworks(), view).ifPresent(this::apply);
      case ASSIGNMENTS -> take(message.getAssignments());
      case WITHDRAWN -> withdrawn.addAll(message.getWithdrawn().getTaskIdsList());
      case UPDATE_NOT_SET -> throw new AssertionError("nothing is said");
    }
  }

  private void take(AssignmentsMessage message) {
    if (agent.isEmpty()) {
      agent = Optional.of(FakeAgent.of(message));
    } else {
      agent.get().take(message);
    }
    // A task that should run must already have an endpoint on each of its networks.
    for (var change : message.getChangesList()) {
      var task = change.getAssignment().getTask();
      if (change.getAssignment().hasTask()
          && task.getDesiredState().getNumber() <= TaskState.RUNNING.number()) {
        task.getNetworksList()
            .forEach(attachment ->
                assertTrue(
                    endpoints(attachment.getNetwork().getId()).stream()
                        .anyMatch(at -> at.task().value().equals(task.getId())),
                    () -> task.getId() + " is not on " + view));
      }
    }
  }

  List<NetworkEndpoint> endpoints(String network) {
    return view.networks().containsKey(network)
        ? List.copyOf(view.networks().get(network).endpoints().values())
        : List.of();
  }

  private void apply(ViewChange change) {
    assertTrue(change.index() >= view.index(), "it went back");
    view = view.apply(change);
    if (checksEachUpdate) {
      assertIs(fixture.view(node, change.index()));
    }
    if (follows) {
      apply(change.index());
    }
  }

  void apply(long index) {
    var _ =
        fixture.dispatcher.applied(
            node, AppliedRequest.newBuilder().setSessionId(session).setIndex(index).build());
  }

  void assertIs(NetworkView wanted) {
    assertEquals(wanted.networks().keySet(), view.networks().keySet());
    assertTrue(ViewChange.between(wanted, view).networks().isEmpty(), () -> wanted + "\n" + view);
    assertTrue(ViewChange.between(view, wanted).networks().isEmpty());
  }

  void assertUpToDate() {
    assertIs(fixture.view(node, fixture.snapshot().index()));
  }

  Set<String> tasks() {
    return agent.orElseThrow().tasks.keySet();
  }

  @Override
  public void closed(String cause) {
    closed = cause;
  }
}

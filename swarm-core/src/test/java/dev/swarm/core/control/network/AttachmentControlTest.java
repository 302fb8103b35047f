package dev.swarm.core.control.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.control.task.TaskControl;
import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.Kind;
import docker.swarmkit.v1.AttachNetworkRequest;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.DetachNetworkRequest;
import docker.swarmkit.v1.ListTasksRequest;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.RemoveNetworkRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class AttachmentControlTest {
  private final ControlApiFixture controlApiFixture = new ControlApiFixture();
  private final NodeId node = controlApiFixture.node("n1", Node.State.READY, NodeRole.WORKER);
  private final NodeId other =
      controlApiFixture.node("n2", Node.State.READY, NodeRole.WORKER, "bridge");

  @Test
  void attachedContainerHoldsAddressUntilDetached() {
    Network net = network("open", true);
    TaskId id = attach(request("open"));
    Task task = controlApiFixture.snapshot.tasks().find(id).orElseThrow();
    assertEquals(node, task.node());
    assertEquals(TaskState.ASSIGNED, task.state());
    assertTrue(task.isDispatched());
    docker.swarmkit.v1.Task wire = ToWire.task(task, controlApiFixture.snapshot.networks()::find);
    assertEquals("abc", wire.getSpec().getAttachment().getContainerId());
    assertEquals(net, wire.getNetworks(0).getNetwork());
    assertEquals("10.0.0.2/24", wire.getNetworks(0).getAddresses(0));
    assertEquals(
        "network 'open' is in use by task "
            + id
            + ", which is container abc on node host-n1: disconnect or remove the container on that"
            + " node",
        controlApiFixture
            .reject(
                NetworkControl.remove(
                    RemoveNetworkRequest.newBuilder().setNetworkId(net.getId()).build()))
            .message());

    DetachNetworkRequest detach =
        DetachNetworkRequest.newBuilder().setAttachmentId(id.value()).build();
    assertEquals(
        Kind.PERMISSION_DENIED,
        controlApiFixture.reject(AttachmentControl.detach(other, detach)).kind());
    controlApiFixture.accept(AttachmentControl.detach(node, detach));
    assertEquals(
        Kind.NOT_FOUND, controlApiFixture.reject(AttachmentControl.detach(node, detach)).kind());
    assertEquals(
        1,
        controlApiFixture.snapshot.addressesOf(net.getId()).taken().size(),
        "the node's, for a moment");
  }

  @Test
  void requestedAddressIsGrantedOnlyIfFreeAndInSubnet() {
    network("open", true);
    AttachNetworkRequest.Builder request = request("open").toBuilder();
    request.getConfigBuilder().addAddresses("10.0.0.77");
    assertEquals("10.0.0.77/24", address(attach(request.build())));
    assertEquals("10.0.0.79/24", address(attach(request("open"))), "the node has one, too");
    assertEquals(
        new Rejection(
            Kind.FAILED_PRECONDITION, "address 10.0.0.77 is already in use on network open"),
        controlApiFixture.reject(AttachmentControl.attach(node, request.build())));
    request.getConfigBuilder().setAddresses(0, "10.0.1.1");
    assertEquals(
        new Rejection(
            Kind.FAILED_PRECONDITION, "address 10.0.1.1 is not in any subnet of network open"),
        controlApiFixture.reject(AttachmentControl.attach(node, request.build())));
  }

  @Test
  void attachToNonAttachableOrUnknownNetworkIsRejected() {
    network("closed", false);
    assertEquals(
        "network closed not manually attachable",
        controlApiFixture.reject(AttachmentControl.attach(node, request("closed"))).message());
    assertEquals(
        Kind.NOT_FOUND,
        controlApiFixture.reject(AttachmentControl.attach(node, request("none"))).kind());
    assertEquals(
        Kind.INVALID,
        controlApiFixture
            .reject(AttachmentControl.attach(node, AttachNetworkRequest.getDefaultInstance()))
            .kind());
  }

  @Test
  void nodeWithGossipDisabledCannotShareANetworkWithADockerEngineNode() {
    controlApiFixture.node("n2", Node.State.READY, NodeRole.WORKER, Node.OVERLAY_AS_TOLD);
    network("open", true);
    TaskId id = attach(request("open"));
    assertEquals(
        "cannot attach to network open: Docker Engine nodes can share a network with 'swarm daemon'"
            + " nodes only if those have network gossip enabled; on each 'swarm daemon' node,"
            + " remove --no-gossip and free port 7946 (see 'swarm info')",
        controlApiFixture.reject(AttachmentControl.attach(other, request("open"))).message());
    attach(request("open"));
    controlApiFixture.accept(
        AttachmentControl.detach(
            node, DetachNetworkRequest.newBuilder().setAttachmentId(id.value()).build()));
    assertEquals(
        Kind.FAILED_PRECONDITION,
        controlApiFixture.reject(AttachmentControl.attach(other, request("open"))).kind());
  }

  @Test
  void nodeWithoutOverlaySupportCannotAttach() {
    controlApiFixture.node("n2", Node.State.READY, NodeRole.WORKER, "bridge");
    network("open", true);
    assertEquals(
        "cannot attach to network open: overlay networking is not available on this node",
        controlApiFixture.reject(AttachmentControl.attach(other, request("open"))).message());
  }

  @Test
  void aNodeThatCannotEncryptCannotAttachToAnEncryptedNetwork() {
    controlApiFixture.node("n2", Node.State.READY, NodeRole.WORKER, Node.OVERLAY_AS_TOLD);
    CreateNetworkRequest.Builder create = CreateNetworkRequest.newBuilder();
    create.getSpecBuilder().setAttachable(true).getAnnotationsBuilder().setName("vault");
    create.getSpecBuilder().getDriverConfigBuilder().setName("overlay").putOptions("encrypted", "");
    controlApiFixture.accept(NetworkControl.create(create.build()));
    assertEquals(
        "cannot attach to network vault: the network is encrypted, but this node cannot"
            + " encrypt traffic; run 'swarm doctor' for the reason",
        controlApiFixture.reject(AttachmentControl.attach(other, request("vault"))).message());
    attach(request("vault"));
  }

  @Test
  void attachmentToANodeLocalNetworkNeedsNeitherAnAddressNorOverlaySupport() {
    CreateNetworkRequest.Builder create = CreateNetworkRequest.newBuilder();
    create.getSpecBuilder().getAnnotationsBuilder().setName("closed");
    create.getSpecBuilder().getDriverConfigBuilder().setName("bridge");
    controlApiFixture.accept(NetworkControl.create(create.build()));
    create.getSpecBuilder().setAttachable(true).getAnnotationsBuilder().setName("back");
    String back =
        controlApiFixture.accept(NetworkControl.create(create.build())).getNetwork().getId();

    String id =
        controlApiFixture
            .accept(AttachmentControl.attach(other, request("back")))
            .getAttachmentId();

    assertEquals(
        List.of(new Attachment(back, List.of())),
        controlApiFixture.snapshot.tasks().find(new TaskId(id)).orElseThrow().networks());
    assertEquals(
        Kind.PERMISSION_DENIED,
        controlApiFixture.reject(AttachmentControl.attach(other, request("closed"))).kind());

    Node current = controlApiFixture.snapshot.nodes().find(other).orElseThrow();
    controlApiFixture.apply(
        new Change.PutNode(
            current.withDescription(
                current.description().toBuilder().setFeatureLevel(10).build())));
    assertEquals(
        "cannot attach to node-local network back: upgrade the Swarm daemon on this node",
        controlApiFixture.reject(AttachmentControl.attach(other, request("back"))).message());
  }

  @Test
  void containerTaskListExcludesAttachmentTasks() {
    network("open", true);
    attach(request("open"));
    Snapshot snapshot = controlApiFixture.snapshot;
    ListTasksRequest.Builder containers = ListTasksRequest.newBuilder();
    containers.getFiltersBuilder().addRuntimes("container");
    assertEquals(0, TaskControl.list(snapshot, containers.build()).getTasksCount());
  }

  private String address(TaskId id) {
    return controlApiFixture
        .snapshot
        .tasks()
        .find(id)
        .orElseThrow()
        .networks()
        .getFirst()
        .addresses()
        .getFirst();
  }

  private TaskId attach(AttachNetworkRequest request) {
    return new TaskId(
        controlApiFixture.accept(AttachmentControl.attach(node, request)).getAttachmentId());
  }

  private static AttachNetworkRequest request(String target) {
    AttachNetworkRequest.Builder request = AttachNetworkRequest.newBuilder().setContainerId("abc");
    request.getConfigBuilder().setTarget(target);
    return request.build();
  }

  private Network network(String name, boolean attachable) {
    CreateNetworkRequest.Builder request = CreateNetworkRequest.newBuilder();
    request.getSpecBuilder().setAttachable(attachable).getAnnotationsBuilder().setName(name);
    return controlApiFixture.accept(NetworkControl.create(request.build())).getNetwork();
  }
}

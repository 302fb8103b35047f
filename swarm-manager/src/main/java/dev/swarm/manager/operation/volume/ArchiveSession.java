package dev.swarm.manager.operation.volume;

import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.operation.backup.ExportPlanner;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.host.VolumeStream;
import dev.swarm.manager.operation.volume.TransferBroker.Transfer;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.ExportVolumeRequest;
import dev.swarm.v1.SyncVolumeRequest;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeFrame.KindCase;
import dev.swarm.v1.VolumeInvitation;
import dev.swarm.v1.VolumeInvitation.Role;
import dev.swarm.v1.VolumeReference;
import dev.swarm.v1.VolumeTransferStarted;
import io.grpc.Status;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one client's export, import or sync on the leader. Blocks. */
record ArchiveSession(
    Requests state,
    VolumeFinder finder,
    MoveRunner moves,
    IdSource ids,
    Transfer transfer,
    PeerStream client) {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveSession.class);

  /** Expects a first frame of the given kind, and ends the client's call. */
  void run(KindCase request) {
    Status outcome = Status.INTERNAL.withDescription("internal error; see the leader's daemon log");
    String verb =
        request == KindCase.EXPORT_REQUEST
            ? "export"
            : request == KindCase.SYNC_REQUEST ? "send files to" : "import";
    String volume = "a volume";
    client.frames.ended().thenAccept(transfer::abort);
    transfer.ended().thenAccept(client.frames::closed);
    try {
      VolumeFrame first = client.frames.receive(request);
      if (first.hasExportRequest()) {
        volume = "volume " + first.getExportRequest().getVolume().getName();
        export(first.getExportRequest());
      } else if (first.hasImportRequest()) {
        volume = "volume " + first.getImportRequest().getVolume().getName();
        importArchive(first.getImportRequest().getVolume(), Role.IMPORT);
        client.frames.send(VolumeProtocol.DONE);
      } else {
        volume = "volume " + first.getSyncRequest().getVolume().getName();
        sync(first.getSyncRequest());
        client.frames.send(VolumeProtocol.DONE);
      }
      outcome = Status.OK;
    } catch (RejectedException | CompletionException e) {
      outcome = Replies.status(e);
    } catch (IOException e) {
      String why = transfer.abort(Reason.of(e));
      Status kind = transfer.wasInterrupted() ? Status.ABORTED : Status.FAILED_PRECONDITION;
      outcome = kind.withDescription("cannot %s %s: %s".formatted(verb, volume, why));
    } finally {
      transfer.close();
      client.close(outcome);
    }
  }

  private void export(ExportVolumeRequest request) throws IOException, RejectedException {
    Refuse.ifPresent(ExportPlanner.refusal(request));
    VolumeControl copy = finder.currentCopy(finder.read(), request.getVolume());
    Refuse.ifPresent(copy.refusalOfExport(state.snapshot()));
    if (request.getStopWriters()) {
      moves.freezeForExport(copy, ids.next(), transfer);
    }
    VolumeInvitation.Builder invitation =
        ExportPlanner.invitation(state.snapshot(), request, copy.node());
    TransferBroker.relay(start(copy, invitation), client.frames, _ -> {});
    LOG.info("exported volume {} from node {}", copy.name(), nodeName(copy));
  }

  private void sync(SyncVolumeRequest request) throws IOException, RejectedException {
    if (request.getCreate()) {
      importArchive(request.getVolume(), Role.CREATE);
      client.frames.send(VolumeProtocol.END);
      return;
    }
    Snapshot snapshot = finder.read();
    VolumeControl copy = finder.currentCopy(snapshot, request.getVolume());
    Refuse.ifPresent(copy.refusalOfSync(snapshot));
    VolumeStream node = start(copy, VolumeInvitation.newBuilder().setRole(Role.SYNC));
    TransferBroker.relay(client.frames, node, _ -> {});
    TransferBroker.relay(node, client.frames, _ -> {});
    Refuse.ifPresent(copy.refusalOfSync(finder.read()));
  }

  private void importArchive(VolumeReference volume, Role role)
      throws IOException, RejectedException {
    Snapshot snapshot = finder.read();
    if (volume.getNode().isEmpty()) {
      throw new RejectedException(Rejection.invalid("specify the node to import the volume to"));
    }
    VolumeControl copy = finder.onlyCopy(snapshot, volume);
    Refuse.ifPresent(copy.refusalOfImport(snapshot));
    VolumeStream node = start(copy, VolumeInvitation.newBuilder().setRole(role));
    TransferBroker.relay(client.frames, node, _ -> {});
    node.receive(KindCase.DONE);
    Refuse.ifPresent(copy.refusalOfImport(finder.read()));
    node.send(VolumeProtocol.INSTALL);
    node.receive(KindCase.DONE);
    state.submit(copy.imported()).toCompletableFuture().join();
    LOG.info("imported volume {} to node {}", copy.name(), nodeName(copy));
  }

  private VolumeStream start(VolumeControl copy, VolumeInvitation.Builder invitation)
      throws IOException {
    VolumeStream node = transfer.invite(copy.node(), invitation.setName(copy.name()));
    VolumeTransferStarted started = node.receive(KindCase.STARTED).getStarted();
    client.frames.send(
        VolumeFrame.newBuilder()
            .setStarted(started.toBuilder().setNodeName(nodeName(copy)))
            .build());
    return node;
  }

  private String nodeName(VolumeControl copy) {
    return state.snapshot().nodeName(copy.node());
  }
}

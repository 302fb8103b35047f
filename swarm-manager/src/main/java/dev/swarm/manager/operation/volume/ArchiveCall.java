package dev.swarm.manager.operation.volume;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.host.VolumeStream;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.v1.ExportVolumeRequest;
import dev.swarm.v1.ImportVolumeRequest;
import dev.swarm.v1.SyncVolumeRequest;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeFrame.KindCase;
import dev.swarm.v1.VolumeTransferStarted;
import dev.swarm.v1.VolumesGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;

/**
 * The client's side of a volume export or import, with blocking streams. One thread uses the call,
 * and any thread may close it. The factory methods wait until the node is ready, and throw a {@link
 * io.grpc.StatusRuntimeException} if the request is rejected.
 */
public final class ArchiveCall implements AutoCloseable {
  private final ClientCall<VolumeFrame, VolumeFrame> call;
  private final VolumeStream stream = new VolumeStream(this::send);
  private final InputStream input = stream.input();
  private boolean closed; // guarded by this
  private volatile Status status = Status.CANCELLED;
  private VolumeTransferStarted started = VolumeTransferStarted.getDefaultInstance();

  private ArchiveCall(ClientCall<VolumeFrame, VolumeFrame> call) {
    this.call = call;
  }

  /** Starts an export. Read the archive from {@link #input}. */
  public static ArchiveCall export(Channel managers, ExportVolumeRequest request) {
    VolumeFrame first = VolumeFrame.newBuilder().setExportRequest(request).build();
    return open(managers, VolumesGrpc.getExportVolumeMethod(), first);
  }

  /** Starts an import. Send the archive with {@link #upload}. */
  public static ArchiveCall importInto(Channel managers, ImportVolumeRequest request) {
    VolumeFrame first = VolumeFrame.newBuilder().setImportRequest(request).build();
    return open(managers, VolumesGrpc.getImportVolumeMethod(), first);
  }

  /** Sends the data of a sync, and returns the node's result. */
  public static ByteString sync(Channel managers, SyncVolumeRequest request, InputStream data)
      throws IOException {
    VolumeFrame first = VolumeFrame.newBuilder().setSyncRequest(request).build();
    try (ArchiveCall call = open(managers, VolumesGrpc.getSyncVolumeMethod(), first)) {
      return call.exchange(data, true);
    }
  }

  private static ArchiveCall open(
      Channel managers, MethodDescriptor<VolumeFrame, VolumeFrame> method, VolumeFrame first) {
    ArchiveCall archive;
    // A caller that is itself serving an RPC must not propagate that RPC's cancellation.
    Context detached = CallingUser.detached();
    Context callers = detached.attach();
    try {
      archive = new ArchiveCall(managers.newCall(method, CallOptions.DEFAULT));
      archive.call.start(archive.new LeaderFrames(), new Metadata());
    } finally {
      detached.detach(callers);
    }
    archive.call.request(Integer.MAX_VALUE);
    try {
      archive.stream.send(first);
      archive.started = archive.stream.receive(KindCase.STARTED).getStarted();
      return archive;
    } catch (IOException e) {
      Status failure = archive.status.withDescription(e.getMessage());
      archive.close();
      throw failure.asRuntimeException();
    }
  }

  /** Returns the volume's node and, for an export, its size and any writers that keep writing. */
  public VolumeTransferStarted started() {
    return started;
  }

  /** Returns the exported archive. It ends only if it is complete; otherwise a read throws. */
  public InputStream input() {
    return input;
  }

  /**
   * Sends the archive to import, and waits until the volume has its data.
   *
   * @throws io.grpc.StatusRuntimeException if the archive is rejected; the volume is unchanged
   */
  public void upload(InputStream archive) throws IOException {
    var _ = exchange(archive, false);
  }

  private ByteString exchange(InputStream archive, boolean hasResult) throws IOException {
    OutputStream output = stream.output();
    try {
      archive.transferTo(output);
      output.close();
      byte[] result = hasResult ? input.readNBytes(VolumeProtocol.SYNC_BYTES_MAX) : new byte[0];
      stream.receive(KindCase.DONE);
      return ByteString.copyFrom(result);
    } catch (IOException e) {
      if (status.getCode() == Status.Code.FAILED_PRECONDITION) {
        throw status.asRuntimeException();
      }
      throw e;
    }
  }

  private synchronized void send(VolumeFrame frame) {
    if (!closed) {
      call.sendMessage(frame);
    }
  }

  /** Ends the call. An import that was not finished leaves the volume unchanged. */
  @Override
  public synchronized void close() {
    closed = true;
    call.cancel("the client closed the transfer", null);
  }

  private final class LeaderFrames extends ClientCall.Listener<VolumeFrame> {
    @Override
    public void onMessage(VolumeFrame frame) {
      stream.next(frame);
    }

    @Override
    public void onClose(Status end, Metadata trailers) {
      status = end.isOk() ? Status.UNKNOWN : end;
      stream.closed(
          Objects.requireNonNullElse(
              end.getDescription(), "the leader changed or cannot be reached"));
    }
  }
}

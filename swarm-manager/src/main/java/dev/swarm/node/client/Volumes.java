package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.progress.MoveProgress;
import dev.swarm.manager.operation.volume.ArchiveCall;
import dev.swarm.v1.ExportVolumeRequest;
import dev.swarm.v1.ImportVolumeRequest;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.VolumeMove;
import dev.swarm.v1.VolumeReference;
import dev.swarm.v1.VolumeTransferStarted;
import dev.swarm.v1.VolumesGrpc;
import dev.swarm.v1.VolumesGrpc.VolumesBlockingStub;
import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Manages the named volumes of all nodes, like {@code swarm volume}. Several nodes can have a copy
 * of a volume, and {@link #onNode} selects one. A node is given by name, ID or ID prefix. A method
 * that needs a volume throws {@link NotFoundException} if the volume does not exist.
 *
 * {@snippet :
 * VolumeMove move = swarm.volumes().move("pgdata", "host-2");
 * swarm.volumes().awaitMove(move, ofHours(1), now -> System.out.println(now.getSentBytes()));
 * swarm.volumes().onNode(move.getSourceNodeId()).remove("pgdata");
 * }
 */
@PublicApi
public final class Volumes {
  private final RetryingManagerConnection connection;
  private final String node;
  private final boolean sparse;

  /** An empty {@code node} selects all nodes. */
  Volumes(RetryingManagerConnection connection, String node) {
    this(connection, node, false);
  }

  private Volumes(RetryingManagerConnection connection, String node, boolean sparse) {
    this.connection = connection;
    this.node = node;
    this.sparse = sparse;
  }

  /** Returns the operations on one node's copies. */
  public Volumes onNode(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    if (nameOrId.isBlank()) {
      throw new IllegalArgumentException("the node's name or ID must not be blank");
    }
    return new Volumes(connection, nameOrId, sparse);
  }

  /**
   * Returns operations whose exports omit the holes of sparse files. BusyBox tar misreads such
   * archives.
   */
  public Volumes withSparseExports() {
    return new Volumes(connection, node, true);
  }

  /** Returns the copies of all volumes, and warnings about the nodes that did not report. */
  public ListVolumesResponse list() {
    return list(false);
  }

  /**
   * Like {@link #list}, but the nodes measure their copies, which reads every directory. Large
   * volumes may need a longer {@linkplain SwarmClient#withTimeout timeout}.
   */
  public ListVolumesResponse listWithSizes() {
    return list(true);
  }

  private ListVolumesResponse list(boolean sizes) {
    ListVolumesRequest request =
        ListVolumesRequest.newBuilder().setNode(node).setSizes(sizes).build();
    // A slow node must not look like an unreachable leader, because a retry repeats the work.
    Deadline deadline = connection.deadline();
    return call(connection, stub -> stub.withDeadline(deadline).listVolumes(request));
  }

  /**
   * Deletes a copy.
   *
   * @throws InvalidRequestException if the copy is in use, or is an existing service's current copy
   */
  public void remove(String name) {
    Arguments.notNull("name", name);
    remove(name, false);
  }

  /**
   * Like {@link #remove}, but also deletes the current copy of an existing service, or forgets a
   * copy on an unreachable node.
   */
  public void forceRemove(String name) {
    Arguments.notNull("name", name);
    remove(name, true);
  }

  private void remove(String name, boolean force) {
    RemoveVolumeRequest request =
        RemoveVolumeRequest.newBuilder().setVolume(reference(name)).setForce(force).build();
    AtomicBoolean maybeRemoved = new AtomicBoolean();
    Deadline deadline = connection.deadline();
    try {
      var _ =
          connection.retry(
              VolumesGrpc::newBlockingStub,
              stub -> stub.withDeadline(deadline).removeVolume(request),
              () -> maybeRemoved.set(true));
    } catch (NotFoundException e) {
      if (!maybeRemoved.get()) {
        throw e;
      }
    }
  }

  /**
   * Ends the health warning about tasks that run without a volume's earlier data. The copy that
   * {@link #onNode} selects becomes the current one, and its tasks return to it. Without a node,
   * the tasks keep the copies that they use now.
   *
   * <p>If a restore from the last backup would undo the choice, this method waits until the backup
   * repository has the choice, for at most the client's {@linkplain SwarmClient#withTimeout
   * timeout}.
   *
   * @return what changed, for users
   * @throws InvalidRequestException if the choice is impossible, or is in effect but not saved
   */
  public String resolve(String name) {
    Arguments.notNull("name", name);
    ResolveVolumeRequest request =
        ResolveVolumeRequest.newBuilder().setName(name).setKeepNode(node).build();
    // A slow repository must not look like an unreachable leader.
    Deadline deadline = connection.deadline();
    return call(connection, stub -> stub.withDeadline(deadline).resolveVolume(request))
        .getMessage();
  }

  /**
   * Starts to move a volume's data and its tasks to another node. The old copy stays. If the same
   * move is running, returns that move.
   *
   * @throws InvalidRequestException if the tasks or the data cannot move to the destination
   */
  public VolumeMove move(String name, String destination) {
    Arguments.notNull("name", name, "destination", destination);
    MoveVolumeRequest request =
        MoveVolumeRequest.newBuilder()
            .setVolume(reference(name))
            .setDestination(destination)
            .build();
    return call(connection, stub -> stub.moveVolume(request));
  }

  /** Returns a volume's running move, or else its last one. */
  public VolumeMove moveStatus(String name) {
    Arguments.notNull("name", name);
    return call(connection, stub -> stub.getVolumeMove(reference(name)));
  }

  /** Cancels a volume's move, and returns its status. */
  public VolumeMove cancelMove(String name) {
    Arguments.notNull("name", name);
    return call(connection, stub -> stub.cancelVolumeMove(reference(name)));
  }

  /**
   * Waits until a move is done. The move continues after a timeout.
   *
   * @param progress receives each new status, on the calling thread
   * @throws SwarmException if the move fails or is cancelled
   * @throws ConflictException if a later move of the same copy hides the outcome
   * @throws WaitTimeoutException if the timeout expires; the message says what the move waits for
   */
  public VolumeMove awaitMove(VolumeMove move, Duration timeout, Consumer<VolumeMove> progress) {
    Arguments.notNull("move", move, "timeout", timeout, "progress", progress);
    VolumeReference source = onNode(move.getSourceNodeId()).reference(move.getName());
    String goal = "volume " + move.getName() + " to move to " + move.getDestinationNodeName();
    AtomicReference<VolumeMove> last = new AtomicReference<>(VolumeMove.getDefaultInstance());
    return ConditionPoller.await(
        connection,
        timeout,
        goal,
        poll -> {
          VolumeMove now = call(poll, stub -> stub.getVolumeMove(source));
          if (!now.equals(last.getAndSet(now)) && now.getId().equals(move.getId())) {
            progress.accept(now);
          }
          return now;
        },
        now -> MoveProgress.of(move, now),
        why ->
            last.get().getId().equals(move.getId())
                ? new SwarmException(why)
                : new ConflictException(why));
  }

  /**
   * Writes a volume as a tar archive of one instant. If containers write the volume, its node
   * stages a copy, and pauses them briefly, as for a backup. Does not close {@code out}.
   *
   * @return the volume's node and size
   * @throws IOException if the transfer fails; discard what was written
   */
  public VolumeTransferStarted exportTo(String name, OutputStream out) throws IOException {
    Arguments.notNull("name", name, "out", out);
    return export(exportRequest(name).build(), out);
  }

  /** Like {@link #exportTo}, but stops the tasks that use the volume until the export ends. */
  public VolumeTransferStarted exportStoppedTo(String name, OutputStream out) throws IOException {
    Arguments.notNull("name", name, "out", out);
    return export(exportRequest(name).setStopWriters(true).build(), out);
  }

  /**
   * Like {@link #exportTo}, but neither stages a copy nor pauses a container.
   *
   * @return the volume's node and running writers; with a writer, the archive may be inconsistent
   */
  public VolumeTransferStarted exportLiveTo(String name, OutputStream out) throws IOException {
    Arguments.notNull("name", name, "out", out);
    return export(exportRequest(name).setLive(true).build(), out);
  }

  private ExportVolumeRequest.Builder exportRequest(String name) {
    return ExportVolumeRequest.newBuilder().setVolume(reference(name)).setSparse(sparse);
  }

  private VolumeTransferStarted export(ExportVolumeRequest request, OutputStream out)
      throws IOException {
    try (ArchiveCall call =
        call(connection, stub -> ArchiveCall.export(stub.getChannel(), request))) {
      call.input().transferTo(out);
      return call.started();
    }
  }

  /**
   * Fills a new or empty volume from a plain or gzipped tar archive, on the node that {@link
   * #onNode} selects. Does not close {@code archive}.
   *
   * @throws InvalidRequestException if no node is selected, the volume has data, or the node cannot
   *     extract the archive
   * @throws IOException if the transfer fails; the volume then has either none or all of the data
   */
  public void importFrom(String name, InputStream archive) throws IOException {
    Arguments.notNull("name", name, "archive", archive);
    ImportVolumeRequest request =
        ImportVolumeRequest.newBuilder().setVolume(reference(name)).build();
    try (ArchiveCall call =
        call(connection, stub -> ArchiveCall.importInto(stub.getChannel(), request))) {
      call.upload(archive);
    } catch (StatusRuntimeException e) {
      throw new InvalidRequestException(
          Objects.requireNonNullElse(e.getStatus().getDescription(), "the archive was rejected"),
          e);
    }
  }

  private VolumeReference reference(String name) {
    return VolumeReference.newBuilder().setName(name).setNode(node).build();
  }

  private static <R> R call(
      RetryingManagerConnection connection, Function<VolumesBlockingStub, R> request) {
    return connection.callService(VolumesGrpc::newBlockingStub, request);
  }
}

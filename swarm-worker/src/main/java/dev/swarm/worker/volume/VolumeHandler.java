package dev.swarm.worker.volume;

import dev.swarm.core.port.AgentLink;
import dev.swarm.core.port.Reason;
import dev.swarm.core.port.StreamReceiver;
import dev.swarm.core.text.Printable;
import dev.swarm.core.wire.AgentMethod;
import dev.swarm.core.wire.Excerpt;
import dev.swarm.core.wire.VolumeProtocol;
import dev.swarm.host.VolumeStream;
import dev.swarm.v1.VolumeAnswer;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeInvitation;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.session.RequestHandlers;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the leader's requests about volumes, each on its own thread. */
public final class VolumeHandler {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeHandler.class);

  private final Executor threads;
  private final Optional<NodeVolumes> volumes;
  private final Set<StreamReceiver<VolumeFrame>> calls = ConcurrentHashMap.newKeySet();

  public VolumeHandler(Engine engine, RequestHandlers requests, Executor threads) {
    this.threads = threads;
    volumes = engine.volumes().map(NodeVolumes::new);
    requests.register(VolumeProtocol.LIST, request -> async(() -> volumes().list(request)));
    requests.register(VolumeProtocol.REMOVE, volume -> async(() -> remove(volume.getName())));
    requests.registerWithLink(VolumeProtocol.INVITE, this::accept);
  }

  /** Removes the data of transfers that the daemon's previous run did not finish. */
  public void start() {
    volumes.ifPresent(present -> threads.execute(present::removeLeftovers));
  }

  /** Ends all transfers. */
  public void close() {
    calls.forEach(call -> call.closed("the node's daemon is stopping"));
  }

  private NodeVolumes volumes() {
    return volumes.orElseThrow(() -> new EngineException("the node's engine has no volumes"));
  }

  private static void checkName(String name) {
    Optional<String> problem = VolumeProtocol.nameProblem(name);
    if (problem.isPresent()) {
      throw new EngineException(problem.get());
    }
  }

  private VolumeAnswer remove(String name) throws IOException {
    checkName(name);
    volumes().remove(name);
    LOG.info("removed volume {} at the leader's request", name);
    return VolumeAnswer.getDefaultInstance();
  }

  private CompletionStage<VolumeAnswer> accept(AgentLink link, VolumeInvitation invitation) {
    checkName(invitation.getName());
    NodeVolumes present = volumes();
    CompletableFuture<StreamReceiver<VolumeFrame>> opened = new CompletableFuture<>();
    VolumeStream stream = new VolumeStream(frame -> opened.join().next(frame));
    StreamReceiver<VolumeFrame> call = link.attachVolume(stream);
    opened.complete(call);
    calls.add(call);
    var _ = stream.ended().thenRun(() -> calls.remove(call));
    call.next(VolumeFrame.newBuilder().setAttach(invitation.getTransferId()).build());
    threads.execute(() -> run(new VolumeTransfer(present, invitation, stream), call));
    return CompletableFuture.completedFuture(VolumeAnswer.getDefaultInstance());
  }

  /** The leader ends the call, after the last frame or an error. */
  private static void run(VolumeTransfer transfer, StreamReceiver<VolumeFrame> call) {
    String what =
        "%s of volume %s"
            .formatted(transfer.invitation().getRole(), transfer.invitation().getName());
    String why = "internal error; see the node's daemon log";
    try {
      transfer.run();
      why = "";
      LOG.info("{} is complete", what);
    } catch (IOException | RuntimeException e) {
      why = Excerpt.of(Reason.of(e), AgentMethod.ERROR_BYTES_MAX);
      LOG.info("{} failed: {}", what, Printable.of(why));
    } finally {
      if (!why.isEmpty()) {
        call.next(VolumeFrame.newBuilder().setError(why).build());
      }
    }
  }

  private <R> CompletionStage<R> async(Callable<R> work) {
    CompletableFuture<R> result = new CompletableFuture<>();
    threads.execute(
        () -> {
          try {
            result.complete(work.call());
          } catch (Exception e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }
}

package dev.swarm.manager.operation.volume;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.host.VolumeStream;
import dev.swarm.manager.dispatcher.AgentRequestException;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.rpc.stream.DuplexCalls;
import dev.swarm.manager.rpc.stream.StreamPeer;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeFrame.KindCase;
import dev.swarm.v1.VolumeInvitation;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Invites agents to volume transfers on the leader, and accepts their streams. Transfers end with
 * the leadership. Frames pass through an event loop that is not the dispatcher's.
 */
public final class TransferBroker implements CommitListener {
  private static final Duration ATTACH_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RECONNECT_POLL = Duration.ofMillis(200);

  private final EventLoop events;
  private final IdSource ids;
  private final Requests state;
  private final AgentRequests agents;
  private final Set<Transfer> transfers = ConcurrentHashMap.newKeySet();
  private final Map<Invited, Expected> invitations = new ConcurrentHashMap<>();

  private record Invited(NodeId node, String transferId) {}

  private record Expected(Transfer transfer, PeerStream stream) {}

  public TransferBroker(EventLoop events, IdSource ids, Requests state, AgentRequests agents) {
    this.events = events;
    this.ids = ids;
    this.state = state;
    this.agents = agents;
  }

  EventLoop events() {
    return events;
  }

  AgentRequests agents() {
    return agents;
  }

  Transfer open() {
    Transfer transfer = new Transfer();
    transfers.add(transfer);
    return transfer;
  }

  /** Accepts a stream from an agent in this JVM. The result is thread-safe. */
  public StreamReceiver<VolumeFrame> attach(NodeId node, StreamReceiver<VolumeFrame> receiver) {
    return DuplexCalls.acceptLocal(events, receiver, peer -> agent(node, NodeId.NONE, peer));
  }

  /**
   * Accepts a stream from the agent of {@code node}. The result is confined to the event loop.
   *
   * @param relay the manager that forwards the stream, or {@link NodeId#NONE}
   */
  StreamReceiver<VolumeFrame> agent(NodeId node, NodeId relay, StreamPeer<VolumeFrame> peer) {
    return new StreamReceiver<>() {
      private @Nullable Expected attached;
      private boolean closed;

      @Override
      public void next(VolumeFrame frame) {
        if (attached != null) {
          if (frame.hasStarted() || frame.hasError()) {
            attached.transfer().underway = frame.hasStarted();
          }
          attached.stream().frames.next(frame);
          return;
        }
        attached = closed ? null : invitations.remove(new Invited(node, frame.getAttach()));
        if (attached == null) {
          closed("no volume transfer is waiting for this node");
        } else {
          attached.stream().connect(peer);
          attached.transfer().passesThrough(relay);
        }
      }

      @Override
      public void closed(String cause) {
        closed = true;
        peer.close(Status.NOT_FOUND.withDescription(cause));
        if (attached != null) {
          attached.stream().frames.closed("the connection to the leader ended");
        }
      }
    };
  }

  /**
   * Aborts the transfers whose nodes are Down. Their streams would otherwise stay open until the
   * connections time out.
   */
  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    transfers.forEach(transfer -> transfer.abortIfLost(snapshot));
  }

  @Override
  public void leading(boolean leads) {
    if (!leads) {
      close();
    }
  }

  /** Ends all transfers, because this manager is about to stop leading. */
  public void close() {
    transfers.forEach(transfer -> transfer.abort("the leader changed"));
  }

  /** Explains why a request to an agent failed, without naming its node. */
  public static String explain(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    String why = Reason.of(failure);
    if (!(cause instanceof AgentRequestException known)) {
      return why;
    }
    return switch (known.kind()) {
      case DOCKER_ENGINE -> why + ", so use 'docker volume' on the node";
      case OLDER_VERSION -> why + "; upgrade it";
      case NOT_CONNECTED, TIMEOUT, FAILED -> why;
    };
  }

  /** Forwards data frames and their end frame. The slower side sets the pace. */
  static void relay(VolumeStream from, VolumeStream to, LongConsumer progress) throws IOException {
    VolumeFrame frame;
    do {
      frame = from.receive(KindCase.DATA, KindCase.END);
      to.send(frame);
      progress.accept(frame.getData().size());
    } while (!frame.hasEnd());
  }

  /**
   * The streams of one export, import or move. If one of them ends, all do. One thread runs the
   * transfer, and any thread may abort it.
   */
  final class Transfer implements AutoCloseable {
    private final Set<NodeId> nodes = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    /** Whether a node has started its part, and has not reported an error of its own since. */
    private volatile boolean underway;

    /** Whether a failure was caused by a lost peer, and not by the request or its data. */
    boolean wasInterrupted() {
      return underway;
    }

    /** Ends the transfer if this manager, which carries one of its streams, goes Down. */
    void passesThrough(NodeId manager) {
      if (state.snapshot().nodes().find(manager).filter(node -> !node.isDown()).isPresent()) {
        nodes.add(manager);
      }
    }

    /**
     * Asks a node to join the transfer, and returns its stream. The caller must receive the node's
     * first frame, {@code STARTED}, before it sends anything.
     */
    VolumeStream invite(NodeId node, VolumeInvitation.Builder invitation) {
      Invited invited = new Invited(node, ids.next());
      String prefix = "node %s: ".formatted(state.snapshot().nodeName(node));
      PeerStream stream = new PeerStream(events, prefix);
      nodes.add(node);
      abortIfLost(state.snapshot());
      invitations.put(invited, new Expected(this, stream));
      Cancellable timer =
          events.schedule(
              ATTACH_TIMEOUT,
              () -> {
                if (invitations.containsKey(invited)) {
                  abort(prefix + "the node did not start the transfer in time");
                }
              });
      var _ = stream.frames.ended().thenAccept(this::abort);
      var _ =
          ended.thenAccept(why -> {
            timer.cancel();
            invitations.remove(invited);
            stream.close(Status.ABORTED.withDescription(why));
          });
      ask(node, invitation.setTransferId(invited.transferId()).build(), prefix);
      return stream.frames;
    }

    /**
     * Sends the invitation. Retries while the node is not connected, as is the case for every node
     * just after an election.
     */
    private void ask(NodeId node, VolumeInvitation invitation, String prefix) {
      Invited invited = new Invited(node, invitation.getTransferId());
      if (!invitations.containsKey(invited)) {
        return;
      }
      agents
          .ask(node, VolumeProtocol.INVITE, invitation, ATTACH_TIMEOUT)
          .whenComplete((answer, failure) -> {
            if (failure == null || !invitations.containsKey(invited)) {
              // An agent that has attached its stream has accepted, even if its answer was lost.
              return;
            }
            if (failure.getCause() instanceof AgentRequestException known
                && known.kind() == AgentRequestException.Kind.NOT_CONNECTED) {
              events.schedule(RECONNECT_POLL, () -> ask(node, invitation, prefix));
            } else {
              abort(prefix + explain(failure));
            }
          });
    }

    private void abortIfLost(Snapshot snapshot) {
      for (NodeId node : nodes) {
        if (snapshot.nodes().find(node).map(Node::isDown).orElse(true)) {
          abort("node %s is Down".formatted(snapshot.nodeName(node)));
        }
      }
    }

    /** Completes with the cause when the transfer ends. */
    CompletionStage<String> ended() {
      return ended;
    }

    /** Waits for {@code stage}, unless the transfer ends first. */
    <T> T await(CompletionStage<T> stage) throws IOException {
      CompletableFuture<T> result = stage.toCompletableFuture().copy();
      var _ = ended.thenAccept(why -> result.completeExceptionally(new IOException(why)));
      try {
        return result.get();
      } catch (ExecutionException e) {
        throw new IOException(Reason.of(e), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("the leader is shutting down", e);
      }
    }

    /** Ends the transfer, and returns the first cause that was given. */
    String abort(String why) {
      ended.complete(why);
      return ended.join();
    }

    @Override
    public void close() {
      abort("the transfer has ended");
      transfers.remove(this);
    }
  }
}
